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

// strayDatabases returns the stray databases of all secondaries. For a replica that does not respond, it
// keeps the entries of the previous status: after a failover, the replica with the stranded database is
// usually the one that is down.
func strayDatabases(f GroupFacts) strays {
	var out strays

	add := func(database, replica string) {
		if !objectsync.Ignored(f.Report.Policy.IgnoredDatabases, database) {
			out = append(out, stray{database: database, replica: replica})
		}
	}
	for _, r := range f.Report.Snapshot.Replicas {
		switch {
		case r.Name == f.Holder():
		case r.Local.Reach == ag.ReachOK:
			for _, d := range r.Local.UserDatabases {
				if !d.Grouped && !r.Manager.Restores.Has(d.Name) {
					add(d.Name, r.Name)
				}
			}
		default:
			for _, d := range f.Group.Status.OutsideDatabases {
				if slices.Contains(d.Replicas, r.Name) {
					add(d.Name, r.Name)
				}
			}
		}
	}

	return out
}

// replicasWith returns the replicas that have a stray database of that name.
func (s strays) replicasWith(database string) []string {
	var out []string
	for _, x := range s {
		if strings.EqualFold(x.database, database) && !slices.Contains(out, x.replica) {
			out = append(out, x.replica)
		}
	}

	return out
}

// absentDatabases returns the databases that the primary lacks although another replica has them, or although a
// SQLServerDatabase object declares them and they are reported missing.
func absentDatabases(f GroupFacts, primary *ag.Replica, elsewhere strays) []v1alpha1.OutsideDatabase {
	var out []v1alpha1.OutsideDatabase

	add := func(x v1alpha1.OutsideDatabase) {
		if !slices.ContainsFunc(primary.Local.UserDatabases, func(d ag.UserDatabase) bool {
			return strings.EqualFold(d.Name, x.Name)
		}) &&
			!slices.ContainsFunc(out, func(d v1alpha1.OutsideDatabase) bool {
				return strings.EqualFold(d.Name, x.Name)
			}) {
			out = append(out, x)
		}
	}
	for _, s := range elsewhere {
		replicas := elsewhere.replicasWith(s.database)
		add(v1alpha1.OutsideDatabase{
			Name:     s.database,
			Reason:   v1alpha1.ReasonStranded,
			Replicas: replicas,
			Message:  "outside the group on " + strings.Join(replicas, ", "),
		})
	}

	// Keep the entries of the previous status: an instance manager that has just started, or whose replica was just
	// promoted, has not checked these databases yet.
	missing := slices.Clone(primary.Manager.Missing)
	for _, d := range f.Group.Status.OutsideDatabases {
		if d.Reason == v1alpha1.ReasonDropped || d.Reason == v1alpha1.ReasonHistoryUnknown {
			missing = append(missing, ag.MissingDatabase{Name: d.Name, Reason: d.Reason})
		}
	}

	for _, d := range missing {
		if objectsync.HasObject(f.Report.Policy, d.Name) {
			add(v1alpha1.OutsideDatabase{Name: d.Name, Reason: d.Reason})
		}
	}

	slices.SortFunc(out, func(a, b v1alpha1.OutsideDatabase) int { return strings.Compare(a.Name, b.Name) })

	return out
}
