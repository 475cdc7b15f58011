package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// unmarkedDatabase names a copy that the replica's own configuration does not mark as synchronized, or nothing. A
// secondary that was suspended or stopped by order learns that it has been left out. Where only the witness
// speaks beside it, their numbers are equal then, and no other replica is there to tell what it lacks. Nor does
// the comparison among candidates tell it where those that have more may not win.
func unmarkedDatabase(r *ag.Replica) string {
	for _, db := range r.Local.Databases {
		if !db.FailoverReady {
			return db.Name
		}
	}

	return ""
}

func refuseNotFailoverReady(r *ag.Replica) refusal {
	return newRefusal("R13",
		"by its own configuration database %s is not synchronized here: the last primary continued without it",
		unmarkedDatabase(r))
}

// isLeftOut: r is not marked as synchronized, and one of the others has more log, was primary, or is marked.
// Positions do not clear it: they may be of two recovery forks, and a former primary may show that of its
// slowest secondary.
func (v *view) isLeftOut(r *ag.Replica, others []*ag.Replica) bool {
	wrote := v.possiblePrimaries()
	newest := len(wrote) > 0 && wrote[len(wrote)-1] == r.Name

	return unmarkedDatabase(r) != "" && slices.ContainsFunc(others, func(o *ag.Replica) bool {
		complete := o.Name != r.Name &&
			(contains(wrote, o.Name) || (unmarkedDatabase(o) == "" && o.Local.Sequence >= r.Local.Sequence))

		return isStrictlyBehind(r, o) || (complete && !newest)
	})
}

// leftOutAt lists the replicas that these recorded numbers do not mark as synchronized. Of one that does not
// show that configuration now, the notes have told it before.
func (v *view) leftOutAt(numbers []ag.ReplicaSequence) []string {
	var names []string
	for _, s := range numbers {
		out := v.wasLeftOut(s.Replica)
		if r := v.snapshot.Find(s.Replica); isReachable(r) &&
			v.whyNotThisReplica(r).isZero() &&
			r.Local.Sequence == s.Sequence &&
			len(r.Local.Databases) > 0 {
			out = unmarkedDatabase(r) != ""
		}

		if out {
			names = append(names, s.Replica)
		}
	}

	return names
}

// noteLeftOut keeps that list beside the numbers of the next record.
func (v *view) noteLeftOut(next *ag.Authority) {
	next.Notes = next.Notes.Clone()
	if next.Notes != nil {
		next.Notes.LeftOut = v.leftOutAt(next.Sequences)
	}
}

// wasLeftOut: the primary went on without this replica, though its recorded number may be the newest. A promotion
// replaces the configuration that tells so.
func (v *view) wasLeftOut(name string) bool {
	return v.authority.Notes != nil && contains(v.authority.Notes.LeftOut, name) && !v.omits("left out")
}

// positionsAreIncomparable: a copy of o shows no position, or one of another recovery fork than r's.
func positionsAreIncomparable(r, o *ag.Replica) bool {
	return slices.ContainsFunc(o.Local.Databases, func(db ag.Database) bool {
		return db.HardenedLSN == "" || ag.OtherFork(findDatabase(r.Local.Databases, db.Name), &db)
	})
}
