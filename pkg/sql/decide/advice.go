package decide

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// wayOut names the safest way out that a person has: the return of those that were, or
// may have been, primary. Where they are back and it is not enough, as SQL Server itself
// refuses them or they are asynchronous, only FORCE is left, and which replica to force.
func (v *view) wayOut(q question) string {
	if q.live {
		return ""
	}

	names := v.mayHaveWritten()

	var away []string
	forced := false // an asynchronous one among them: what it holds, no election can tell
	for _, name := range names {
		switch r := v.snap.Find(name); {
		case r != nil && r.Mode == ag.ModeAsynchronous && !reached(r):
			return fmt.Sprintf("; %s was primary last and is %s: when it is back it can only be forced%s%s",
				name, modeText(r.Mode), v.force(name), v.lastResort())
		case r == nil || !reached(r):
			away = append(away, name)
		default:
			forced = forced || r.Mode == ag.ModeAsynchronous
		}
	}

	if t := v.auth.Holder.Replica; len(away) > 0 && !forced && v.forceUnfinished(t) {
		way := fmt.Sprintf(
			"; the forced failover to %s was interrupted, and continues with data loss when you bring back %s",
			t, strings.Join(away, " and "),
		)
		if v.forcible(v.snap.Find(t)).none() {
			way += "; to continue now" + v.force(t)
		}

		return way
	}

	if len(away) > 0 && !forced {
		return "; bring back " + strings.Join(away, " and ") + ": that unblocks this without data loss" + v.lastResort()
	}

	lead := "; "
	only := "; only a forced failover can unblock this"
	if others := v.silentMembers(); len(others) > 0 {
		lead = "; first bring back " + strings.Join(others, " or ") + "; if that does not help, "
		only = lead + "force a failover"
	}

	for i := len(names) - 1; i >= 0; i-- {
		if r := v.snap.Find(names[i]); v.forcible(r).none() &&
			(r.Mode == ag.ModeAsynchronous || v.answersOwnVolume(r).none()) {
			return only + v.force(names[i])
		}
	}

	if r := v.fullest(); r != nil {
		return only + v.force(r.Name)
	}

	return v.saveCopy(lead)
}

// lastResort is the way out when the replicas that a block waits for are gone for good.
func (v *view) lastResort() string {
	if r := v.fullest(); r != nil {
		return "; if that is not possible, force a failover" + v.force(r.Name)
	}

	return v.saveCopy("; if that is not possible, ")
}

// saveCopy is the way out when no replica can be forced and one has copies outside the group, as in the
// middle of a rejoin:
// these join only under a primary. It returns "" if there is no such replica.
func (v *view) saveCopy(lead string) string {
	var copies []string
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		var names []string
		for _, u := range r.Local.UserDatabases {
			if !u.Grouped && (database(r.Local.Databases, u.Name) != nil || r.Local.Role == ag.RoleNone) {
				names = append(names, u.Name)
			}
		}

		if len(names) > 0 && !v.outdated(r) {
			copies = append(copies, r.Name+" has a copy of "+humanize.Some(names, 3))
		}
	}

	if len(copies) == 0 {
		return ""
	}

	return fmt.Sprintf("%sno replica can be forced now, but %s outside the group, which may lack commits. "+
		"To move the data to a new group: %s",
		lead, strings.Join(copies, " and "), advice.Explain(ag.ReasonNoSafeCandidate))
}

// fullest is, when it is not known which replica was primary, or what that held is gone, the replica that can be forced
// and most likely lacks least: one whose numbers count, of the latest promotion, its copies not suspended,
// none of them behind.
func (v *view) fullest() *ag.Replica {
	suspended := func(r *ag.Replica) int {
		n := 0
		for _, db := range r.Local.Databases {
			if db.Suspended {
				n++
			}
		}

		return n
	}

	silent := func(r *ag.Replica) int {
		if v.answers(r).none() {
			return 0
		}

		return 1
	}
	var best *ag.Replica
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if !v.forcible(r).none() || v.outdated(r) || (silent(r) == 1 && len(r.Local.Databases) == 0) {
			continue
		}

		order := -1
		if best != nil {
			order = cmp.Or(
				cmp.Compare(silent(r), silent(best)),
				cmp.Compare(best.Local.Sequence, r.Local.Sequence),
				cmp.Compare(suspended(r), suspended(best)),
			)
		}

		if order < 0 || (order == 0 && best.Behind(r)) {
			best = r
		}
	}

	return best
}

// silentMembers are those of the recorded set that do not answer.
func (v *view) silentMembers() []string {
	var names []string
	for _, name := range v.auth.Rule.Names() {
		if !reached(v.snap.Find(name)) {
			names = append(names, name)
		}
	}

	return names
}

// force is the command, and what it costs.
func (v *view) force(name string) string {
	cost := "what it lacks is lost"

	switch r := v.snap.Find(name); {
	case name == v.auth.LastPrimary && len(v.auth.MaybePrimary) == 0 && !v.overtaken(r.Local.Sequence):
		cost = "it is the last primary itself, and lacks nothing"
	case r != nil && v.hasAbandonedHistory(r):
		cost = abandonedHistoryCost
	}

	return fmt.Sprintf(": %s (%s)", v.commands().ForceFailover(name), cost)
}

// commands builds the commands that a decision suggests.
func (v *view) commands() advice.Server { return v.pol.Commands() }
