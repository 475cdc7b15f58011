package objectsync

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// PeerReport is what another replica reports about a database name.
type PeerReport struct {
	Replica string
	// WhyUnknown says why it is unknown what the replica has. It is "" if the replica has responded.
	WhyUnknown string
	ag.PeerDatabase
}

// FindNameConflict checks whether the primary can create a database of some name, given what the other replicas have
// under that name. It returns the first replica that has such a database, or nil. An empty database that the operator
// has created is no conflict, because it is replaced automatically.
//
// uncheckedReplicas names each replica that could not tell, with the reason.
func FindNameConflict(reports []PeerReport) (firstConflict *PeerReport, uncheckedReplicas []string) {
	for i := range reports {
		report := &reports[i]
		switch {
		case report.WhyUnknown != "":
			uncheckedReplicas = append(uncheckedReplicas, report.Replica+" "+report.WhyUnknown)
		case report.Name != "" && !report.Empty && firstConflict == nil:
			firstConflict = report
		}
	}

	return firstConflict, uncheckedReplicas
}

// WasDeleted reports whether a database on another replica is a leftover copy of one that the operator has deleted on
// the primary. Such a copy must be dropped too. The record lists the deleted databases by name and family.
func WasDeleted(record ag.DatabaseRecord, database ag.PeerDatabase) bool {
	// A leftover copy cannot be opened. A database that can be opened was restored by a person.
	if database.IsUsable {
		return false
	}

	for _, entry := range record.Databases {
		// A server may not report the family of a database that it cannot open.
		sameFamily := database.Family == "" || entry.Family == database.Family
		if entry.Deleted && strings.EqualFold(entry.Name, database.Name) && sameFamily {
			return true
		}
	}

	return false
}

// LastLogBackup returns the newest log backup of one database that any of the replicas reports, and the name of that
// replica. The name is "" if none reports a log backup.
func LastLogBackup(reports []PeerReport) (replica string, newest ag.LogBackup) {
	for _, report := range reports {
		if backup := report.LogBackup; backup != nil && backup.At.After(newest.At) {
			replica = report.Replica
			newest = *backup
		}
	}

	return replica, newest
}
