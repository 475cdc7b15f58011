package objectsync

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// PeerReport is what another replica reports about a database name.
type PeerReport struct {
	Replica string
	// Silent says why it is unknown what the replica has. It is "" if the replica has responded.
	Silent string
	ag.PeerDatabase
}

// FindNameConflict returns the first replica with a database that keeps the primary from creating one of that name, or
// nil. It also lists the replicas for which that is unknown, each with the reason. An empty database that the operator
// has created is no obstacle, because it is replaced automatically.
func FindNameConflict(others []PeerReport) (taken *PeerReport, unknown []string) {
	for i := range others {
		other := &others[i]
		switch {
		case other.Silent != "":
			unknown = append(unknown, other.Replica+" "+other.Silent)
		case other.Name != "" && !other.Empty && taken == nil:
			taken = other
		}
	}

	return taken, unknown
}

// WasDeleted reports whether a database on another replica is a leftover copy of one that the operator has deleted, and
// so is to be dropped there too.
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

// LastLogBackup returns the newest log backup of all these replicas, and the replica on which it was taken.
func LastLogBackup(others []PeerReport) (replica string, last ag.LogBackup) {
	for _, other := range others {
		if backup := other.LogBackup; backup != nil && backup.At.After(last.At) {
			replica = other.Replica
			last = *backup
		}
	}

	return replica, last
}
