package decide

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// recoveryAdvice returns the safest way out of an election without a winner, as a suffix for its message. The first
// choice is to bring back the unreachable replicas that were or may have been primary. It advises a forced failover if
// all of them are back already, or if one is asynchronous.
func (v *view) recoveryAdvice(options electionOptions) string {
	if options.primaryIsLive {
		return "" // A healthy primary is writing, so there is nothing to recover.
	}

	var missing []string

	// No election can tell which commits an asynchronous former primary has.
	anyIsAsynchronous := false

	for _, name := range v.possiblePrimaries() {
		replica := v.snapshot.Find(name)
		isAsynchronous := replica != nil && replica.Mode == ag.ModeAsynchronous

		switch {
		case isAsynchronous && !isReachable(replica):
			return fmt.Sprintf("; %s was primary last and is %s: when it is back it can only be forced%s%s",
				name, modeText(replica.Mode), v.forceAdvice(name), v.lastResortAdvice())
		case isAsynchronous:
			anyIsAsynchronous = true
		case !isReachable(replica):
			missing = append(missing, name)
		}
	}

	if len(missing) == 0 || anyIsAsynchronous {
		return v.forcedRecoveryAdvice()
	}

	return v.bringBackAdvice(strings.Join(missing, " and "))
}

// bringBackAdvice asks a person to bring back the missing former primaries, and says what happens then.
func (v *view) bringBackAdvice(missing string) string {
	holder := v.authority.Holder.Replica
	if !v.isForceUnfinished(holder) {
		return "; bring back " + missing + ": that unblocks this without data loss" + v.lastResortAdvice()
	}

	// The holder of the Lease was sent a forced FAILOVER, but has not been seen PRIMARY. That failover will continue,
	// so the advice must not say that no data is lost.
	text := fmt.Sprintf(
		"; the forced failover to %s was interrupted, and continues with data loss when you bring back %s",
		holder, missing,
	)
	if v.canBeForced(v.snapshot.Find(holder)) {
		text += "; to continue now" + v.forceAdvice(holder)
	}

	return text
}

// forcedRecoveryAdvice says which replica to force when no former primary's return can help: the newest former primary
// that still has its data, or else the most complete replica. It first asks for any unreachable synchronous replica.
func (v *view) forcedRecoveryAdvice() string {
	prefix := "; "
	force := "; only a forced failover can unblock this"

	if unreachable := v.unreachableRecordedReplicas(); len(unreachable) > 0 {
		prefix = "; first bring back " + strings.Join(unreachable, " or ") + "; if that does not help, "
		force = prefix + "force a failover"
	}

	// The list has the newest primary last.
	for _, name := range slices.Backward(v.possiblePrimaries()) {
		replica := v.snapshot.Find(name)
		if v.canBeForced(replica) && v.isAsynchronousOrOnOwnVolume(replica) {
			return force + v.forceAdvice(name)
		}
	}

	if best := v.mostCompleteReplica(); best != nil {
		return force + v.forceAdvice(best.Name)
	}

	return v.ungroupedCopyAdvice(prefix)
}

// lastResortAdvice tells a person what to do if the replicas that a block waits for are gone for good.
func (v *view) lastResortAdvice() string {
	if r := v.mostCompleteReplica(); r != nil {
		return "; if that is not possible, force a failover" + v.forceAdvice(r.Name)
	}

	return v.ungroupedCopyAdvice("; if that is not possible, ")
}

// ungroupedCopyAdvice returns the advice for a group in which no replica can be forced, but a replica has database
// copies outside the group, as in the middle of a rejoin. Such copies can join only under a primary, so the advice is
// to move the data to a new group. The text begins with prefix, and is "" if there are no such copies.
func (v *view) ungroupedCopyAdvice(prefix string) string {
	const maxNamedDatabases = 3

	var copies []string

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]

		var names []string

		for _, db := range replica.Local.UserDatabases {
			// A server without the group does not tell which of its databases belonged to it.
			mayBeOfGroup := findDatabase(replica.Local.Databases, db.Name) != nil || replica.Local.Role == ag.RoleNone
			if !db.InGroup && mayBeOfGroup {
				names = append(names, db.Name)
			}
		}

		if len(names) > 0 && !v.mayHaveOutdatedVolume(replica) {
			copies = append(copies, replica.Name+" has a copy of "+humanize.Some(names, maxNamedDatabases))
		}
	}

	if len(copies) == 0 {
		return ""
	}

	return fmt.Sprintf("%sno replica can be forced now, but %s outside the group, which may lack commits. "+
		"To move the data to a new group: %s",
		prefix, strings.Join(copies, " and "), advice.Explain(ag.ReasonNoSafeCandidate))
}

// mostCompleteReplica returns the replica that can be forced and probably lacks the fewest commits, or nil. It serves
// the advice when the last primary is unknown or its data is gone.
func (v *view) mostCompleteReplica() *ag.Replica {
	var best *ag.Replica

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]

		mayBeSuggested := v.canBeForced(replica) && !v.mayHaveOutdatedVolume(replica)
		if !mayBeSuggested {
			continue
		}

		if !v.countsInElection(replica) && len(replica.Local.Databases) == 0 {
			continue
		}

		if best == nil || v.looksMoreComplete(replica, best) {
			best = replica
		}
	}

	return best
}

// looksMoreComplete reports whether the replica probably has more commits than other. A replica that counts in an
// election comes first, then the higher sequence number, then fewer suspended copies, and then more transaction log.
func (v *view) looksMoreComplete(replica, other *ag.Replica) bool {
	counts := v.countsInElection(replica)
	if counts != v.countsInElection(other) {
		return counts // Exactly one of the two counts, and that one is preferred.
	}

	if replica.Local.Sequence != other.Local.Sequence {
		return replica.Local.Sequence > other.Local.Sequence
	}

	if countSuspendedCopies(replica) != countSuspendedCopies(other) {
		return countSuspendedCopies(replica) < countSuspendedCopies(other)
	}

	return other.Behind(replica)
}

func countSuspendedCopies(replica *ag.Replica) int {
	count := 0

	for _, db := range replica.Local.Databases {
		if db.Suspended {
			count++
		}
	}

	return count
}

// unreachableRecordedReplicas returns the names of the replicas in the commit rule that do not respond.
func (v *view) unreachableRecordedReplicas() []string {
	var names []string
	for _, name := range v.authority.CommitRule.Names() {
		if !isReachable(v.snapshot.Find(name)) {
			names = append(names, name)
		}
	}

	return names
}

// forceAdvice returns the command that forces a failover to the named replica and what that loses, as a suffix for a
// message.
func (v *view) forceAdvice(name string) string {
	replica := v.snapshot.Find(name)
	cost := "what it lacks is lost"

	switch {
	case v.isOnlyPossiblePrimary(name) && !v.hasUnknownLaterPromotion(replica.Local.Sequence):
		cost = "it is the last primary itself, and lacks nothing"
	case replica != nil && v.hasAbandonedHistory(replica):
		cost = abandonedHistoryCost
	}

	return fmt.Sprintf(": %s (%s)", v.commands().ForceFailover(name), cost)
}

// commands returns the builder of the kubectl commands that messages suggest for this group.
func (v *view) commands() advice.Server { return v.policy.Commands() }
