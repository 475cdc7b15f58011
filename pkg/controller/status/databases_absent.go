package status

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// stray is a database outside the group on a replica that is not the primary.
type stray struct{ database, replica string }

type strays []stray

// strayDatabases returns the databases that exist on a secondary without being in the group. For a replica that does
// not respond, it keeps the entries of the stored status. That matters after a failover, when such a database is
// usually on the replica that is down.
func strayDatabases(f GroupFacts) strays {
	var found strays

	add := func(database, replica string) {
		if !objectsync.MatchesNameList(f.Report.Policy.IgnoredDatabases, database) {
			found = append(found, stray{database: database, replica: replica})
		}
	}
	for _, replica := range f.Report.Snapshot.Replicas {
		switch {
		case replica.Name == f.Holder():
			continue
		case replica.Local.Reach == ag.ReachOK:
			for _, db := range replica.Local.UserDatabases {
				if !db.InGroup && !replica.Manager.Restores.Has(db.Name) {
					add(db.Name, replica.Name)
				}
			}
		default:
			for _, db := range f.Group.Status.OutsideDatabases {
				if slices.Contains(db.Replicas, replica.Name) {
					add(db.Name, replica.Name)
				}
			}
		}
	}

	return found
}

// replicasWith returns the secondaries on which a database of that name exists outside the group.
func (s strays) replicasWith(database string) []string {
	var replicas []string
	for _, entry := range s {
		if strings.EqualFold(entry.database, database) && !slices.Contains(replicas, entry.replica) {
			replicas = append(replicas, entry.replica)
		}
	}

	return replicas
}

// databasesMissingOnPrimary returns the databases that the primary lacks although another replica has them, or although
// a SQLServerDatabase object declares them and they are reported missing.
func databasesMissingOnPrimary(f GroupFacts, primary *ag.Replica, elsewhere strays) []v1alpha1.OutsideDatabase {
	var absent []v1alpha1.OutsideDatabase

	addIfAbsent := func(entry v1alpha1.OutsideDatabase) {
		onPrimary := slices.ContainsFunc(primary.Local.UserDatabases, func(db ag.UserDatabase) bool {
			return strings.EqualFold(db.Name, entry.Name)
		})
		listed := slices.ContainsFunc(absent, func(db v1alpha1.OutsideDatabase) bool {
			return strings.EqualFold(db.Name, entry.Name)
		})
		if !onPrimary && !listed {
			absent = append(absent, entry)
		}
	}
	for _, found := range elsewhere {
		replicas := elsewhere.replicasWith(found.database)
		addIfAbsent(v1alpha1.OutsideDatabase{
			Name:     found.database,
			Reason:   v1alpha1.ReasonStranded,
			Replicas: replicas,
			Message:  "outside the group on " + strings.Join(replicas, ", "),
		})
	}

	// Keep the entries of the previous status: an instance manager that has just started, or whose replica was just
	// promoted, has not checked these databases yet.
	missing := slices.Clone(primary.Manager.MissingDatabases)
	for _, d := range f.Group.Status.OutsideDatabases {
		if d.Reason == v1alpha1.ReasonDropped || d.Reason == v1alpha1.ReasonHistoryUnknown {
			missing = append(missing, ag.MissingDatabase{Name: d.Name, Reason: d.Reason})
		}
	}

	for _, d := range missing {
		if objectsync.HasObject(f.Report.Policy, d.Name) {
			addIfAbsent(v1alpha1.OutsideDatabase{Name: d.Name, Reason: d.Reason})
		}
	}

	slices.SortFunc(absent, func(a, b v1alpha1.OutsideDatabase) int { return strings.Compare(a.Name, b.Name) })

	return absent
}
