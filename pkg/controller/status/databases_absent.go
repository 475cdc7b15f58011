package status

import (
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
)

// stray is a database outside the group on a replica that is not the primary.
type stray struct {
	database, replica string
	// isLeftover is true for a copy that cannot be opened, and so was not in use on that replica.
	isLeftover bool
}

type strays []stray

// strayDatabases returns the databases that exist on a secondary without being in the group. For a replica that does
// not respond, it keeps the entries of the stored status. That matters after a failover, when such a database is
// usually on the replica that is down.
func strayDatabases(f GroupFacts) strays {
	var found strays

	add := func(entry stray) {
		if !ag.NameList(f.Report.Policy.IgnoredDatabases).Matches(entry.database) {
			found = append(found, entry)
		}
	}
	for _, replica := range f.Report.Snapshot.Replicas {
		switch {
		case replica.Name == f.Holder():
			continue
		case replica.Local.Reach == ag.ReachOK:
			for _, db := range replica.Local.UserDatabases {
				if !db.InGroup && !belongsToRestore(f, &replica, db.Name) {
					add(stray{database: db.Name, replica: replica.Name, isLeftover: db.State == ag.DatabaseRestoring})
				}
			}
		default:
			for _, db := range f.Group.Status.OutsideDatabases {
				if slices.Contains(db.Replicas, replica.Name) {
					add(stray{database: db.Name, replica: replica.Name, isLeftover: db.Leftover})
				}
			}
		}
	}

	// Advice names the first replica of a database, so a copy that can be opened comes first.
	isLeftover := func(entry stray) bool { return entry.isLeftover }
	isUsable := func(entry stray) bool { return !entry.isLeftover }

	return append(slices.DeleteFunc(slices.Clone(found), isLeftover), slices.DeleteFunc(found, isUsable)...)
}

// belongsToRestore reports whether a replica's database is a restored copy, or was kept by a replacement. Only the
// instance manager knows that. While it does not respond, that is assumed of a known database that was not stranded.
func belongsToRestore(f GroupFacts, replica *ag.Replica, database string) bool {
	entry := server.UnreplicatedOn(f.Group, replica.Name)
	if replica.Manager.Reach == ag.ReachOK || entry == nil {
		return replica.Manager.Restores.Has(database)
	}

	wasMissed := slices.ContainsFunc(f.Group.Status.OutsideDatabases, func(db v1alpha1.OutsideDatabase) bool {
		return strings.EqualFold(db.Name, database)
	})

	return slices.Contains(entry.Databases, database) && !wasMissed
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

// areLeftovers reports whether no secondary has a copy of the database that can be opened.
func (s strays) areLeftovers(database string) bool {
	return !slices.ContainsFunc(s, func(entry stray) bool {
		return strings.EqualFold(entry.database, database) && !entry.isLeftover
	})
}

// databasesMissingOnPrimary returns the databases that the primary should have but lacks, sorted by name. Either a
// secondary has such a database outside the group, or a SQLServerDatabase object declares it.
func databasesMissingOnPrimary(f GroupFacts, primary *ag.Replica, onSecondaries strays) []v1alpha1.OutsideDatabase {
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
	for _, found := range onSecondaries {
		replicas := onSecondaries.replicasWith(found.database)
		addIfAbsent(v1alpha1.OutsideDatabase{
			Name:     found.database,
			Reason:   v1alpha1.ReasonStranded,
			Replicas: replicas,
			Message:  "outside the group on " + strings.Join(replicas, ", "),
			Leftover: onSecondaries.areLeftovers(found.database),
		})
	}

	for _, db := range databasesReportedMissing(f, primary) {
		if objectsync.HasDatabaseObject(f.Report.Policy, db.Name) {
			addIfAbsent(v1alpha1.OutsideDatabase{Name: db.Name, Reason: db.Reason})
		}
	}

	slices.SortFunc(absent, func(a, b v1alpha1.OutsideDatabase) int { return strings.Compare(a.Name, b.Name) })

	return absent
}

// databasesReportedMissing returns the databases that the primary's instance manager reports as missing, and those
// that the stored status lists as missing. The stored ones count because an instance manager that has just started, or
// whose replica was just promoted, has not checked them yet.
func databasesReportedMissing(f GroupFacts, primary *ag.Replica) []ag.MissingDatabase {
	missing := slices.Clone(primary.Manager.MissingDatabases)
	for _, stored := range f.Group.Status.OutsideDatabases {
		if stored.Reason == v1alpha1.ReasonDropped || stored.Reason == v1alpha1.ReasonHistoryUnknown {
			missing = append(missing, ag.MissingDatabase{Name: stored.Name, Reason: stored.Reason})
		}
	}

	return missing
}
