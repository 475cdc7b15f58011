package decide

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// recoveryAdvice names the safest way out that a person has: the return of those that were, or
// may have been, primary. Where they are back and it is not enough, as SQL Server itself
// refuses them or they are asynchronous, only FORCE is left, and which replica to force.
func (v *view) recoveryAdvice(q electionOptions) string {
	if q.primaryIsLive {
		return ""
	}

	names := v.possiblePrimaries()

	var away []string
	forced := false // an asynchronous one among them: what it holds, no election can tell
	for _, name := range names {
		switch r := v.snapshot.Find(name); {
		case r != nil && r.Mode == ag.ModeAsynchronous && !isReachable(r):
			return fmt.Sprintf("; %s was primary last and is %s: when it is back it can only be forced%s%s",
				name, modeText(r.Mode), v.forceAdvice(name), v.lastResortAdvice())
		case r == nil || !isReachable(r):
			away = append(away, name)
		default:
			forced = forced || r.Mode == ag.ModeAsynchronous
		}
	}

	if t := v.authority.Holder.Replica; len(away) > 0 && !forced && v.isForceUnfinished(t) {
		way := fmt.Sprintf(
			"; the forced failover to %s was interrupted, and continues with data loss when you bring back %s",
			t, strings.Join(away, " and "),
		)
		if v.whyCannotForce(v.snapshot.Find(t)).isZero() {
			way += "; to continue now" + v.forceAdvice(t)
		}

		return way
	}

	if len(away) > 0 && !forced {
		return "; bring back " + strings.Join(away, " and ") + ": that unblocks this without data loss" +
			v.lastResortAdvice()
	}

	lead := "; "
	only := "; only a forced failover can unblock this"
	if others := v.unreachableRecordedReplicas(); len(others) > 0 {
		lead = "; first bring back " + strings.Join(others, " or ") + "; if that does not help, "
		only = lead + "force a failover"
	}

	for i := len(names) - 1; i >= 0; i-- {
		if r := v.snapshot.Find(names[i]); v.whyCannotForce(r).isZero() &&
			(r.Mode == ag.ModeAsynchronous || v.whyNotOnOwnVolume(r).isZero()) {
			return only + v.forceAdvice(names[i])
		}
	}

	if r := v.mostCompleteReplica(); r != nil {
		return only + v.forceAdvice(r.Name)
	}

	return v.ungroupedCopyAdvice(lead)
}

// lastResortAdvice is the way out when the replicas that a block waits for are gone for good.
func (v *view) lastResortAdvice() string {
	if r := v.mostCompleteReplica(); r != nil {
		return "; if that is not possible, force a failover" + v.forceAdvice(r.Name)
	}

	return v.ungroupedCopyAdvice("; if that is not possible, ")
}

// ungroupedCopyAdvice is the way out when no replica can be forced and one has copies outside the group, as in the
// middle of a rejoin:
// these join only under a primary. It returns "" if there is no such replica.
func (v *view) ungroupedCopyAdvice(lead string) string {
	var copies []string
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		var names []string
		for _, u := range r.Local.UserDatabases {
			if !u.Grouped && (findDatabase(r.Local.Databases, u.Name) != nil || r.Local.Role == ag.RoleNone) {
				names = append(names, u.Name)
			}
		}

		if len(names) > 0 && !v.mayHaveOutdatedVolume(r) {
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

// mostCompleteReplica is, when it is not known which replica was primary, or what that held is gone, the replica that
// can be forced and most likely lacks least: one whose numbers count, of the latest promotion, its copies not
// suspended, none of them behind.
func (v *view) mostCompleteReplica() *ag.Replica {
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
		if v.whyNotCounted(r).isZero() {
			return 0
		}

		return 1
	}
	var best *ag.Replica
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if !v.whyCannotForce(r).isZero() ||
			v.mayHaveOutdatedVolume(r) ||
			(silent(r) == 1 && len(r.Local.Databases) == 0) {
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

// unreachableRecordedReplicas are those of the recorded set that do not answer.
func (v *view) unreachableRecordedReplicas() []string {
	var names []string
	for _, name := range v.authority.Rule.Names() {
		if !isReachable(v.snapshot.Find(name)) {
			names = append(names, name)
		}
	}

	return names
}

// forceAdvice is the command, and what it costs.
func (v *view) forceAdvice(name string) string {
	cost := "what it lacks is lost"

	switch r := v.snapshot.Find(name); {
	case name == v.authority.LastPrimary &&
		len(v.authority.MaybePrimary) == 0 &&
		!v.hasUnknownLaterPromotion(r.Local.Sequence):
		cost = "it is the last primary itself, and lacks nothing"
	case r != nil && v.hasAbandonedHistory(r):
		cost = abandonedHistoryCost
	}

	return fmt.Sprintf(": %s (%s)", v.commands().ForceFailover(name), cost)
}

// commands builds the commands that a decision suggests.
func (v *view) commands() advice.Server { return v.policy.Commands() }
