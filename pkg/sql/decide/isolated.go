package decide

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// portClosedGracePeriod is how long a primary may stay isolated, after SQL Server's session timeout, when no other
	// replica can connect to its endpoint's port.
	portClosedGracePeriod = 4 * second
	// portOpenGracePeriod applies instead when that port accepts connections, as it does behind a proxy. The replicas
	// may also just have restarted, and the repair steps get time to reconnect them.
	portOpenGracePeriod = 30 * second
	// isolationPause is the least time between two failovers for this reason, so that a network that fails in
	// changing ways does not pass the primary role around.
	isolationPause = 10 * time.Minute
)

// ruleIsolatedPrimary replaces a primary that cannot commit because the network cuts it off from most replicas, while
// those still reach each other. After a grace period, it starts a failover in which the primary is no candidate.
func ruleIsolatedPrimary(v *view, d *draft) verdict {
	primary := v.leaseHolder()

	mayFailOver := v.policy.IsClusterTypeExternal && v.policy.AutoFailover
	if primary == nil || !mayFailOver || !v.holderIsIsolated(primary) {
		return tryNextRule
	}

	elected := v.holdElection(electionOptions{assumeLost: []string{primary.Name}})

	gracePeriod, haveMajority := v.successorsReachMajority(primary, elected.countedReplicas)
	if !haveMajority {
		return tryNextRule
	}

	// With an open port, the secondaries may only be slow to follow a new primary. A successor would have to do the
	// same recovery from its start.
	if gracePeriod == portOpenGracePeriod && primary.Manager.Backlog.Advancing() {
		return tryNextRule
	}

	// The first pass that sees the isolation starts the grace period, and each later one carries that time forward.
	isolatedSince := cmp.Or(v.watchSoFar.IsolatedSince, v.input.Clock.Ended)
	d.nextWatch.IsolatedSince = isolatedSince

	if remaining := gracePeriod - v.timeSince(isolatedSince); remaining > 0 {
		d.checkAgainIn(remaining, "a failover away from %s, which is cut off from its secondaries", primary.Name)
		return tryNextRule
	}

	// Such failovers must be some time apart, or an unstable network would pass the role around.
	if lastFailover := v.previousMemory.IsolatedAt; !lastFailover.IsZero() &&
		timeBetween(lastFailover, v.now) < isolationPause {
		pauseEnds := humanize.RFC3339(lastFailover.Add(isolationPause))

		return v.reportIsolatedPrimaryStays(d, primary,
			"before "+pauseEnds+", ten minutes after the last failover for this reason")
	}

	return v.replaceIsolatedPrimary(d, primary, elected)
}

// replaceIsolatedPrimary moves the role away from a primary that is cut off from its secondaries. It fails over to the
// winner of the election, which was held without that primary. If there is no winner, it tries a switchover, and
// otherwise reports why the primary stays.
func (v *view) replaceIsolatedPrimary(d *draft, primary *ag.Replica, elected election) verdict {
	cause := fmt.Sprintf("%s is cut off from its secondaries (port %s) and cannot commit",
		primary.Name, v.policy.EndpointPort())

	if elected.winner != "" {
		// With true, one more renewal by the old primary would make the grant to the winner fail. But an isolated
		// primary still renews the Lease.
		const forMissedRenewals = false

		d.nextMemory.IsolatedAt = v.now

		return v.nominateWinner(d, elected, ag.OperationFailover, cause, nil /* no request */, forMissedRenewals)
	}

	// No replica has won, which can happen if commits waited for no secondary. Only a comparison with the primary
	// itself can then prove that another replica has them all. A switchover repeats that comparison when the primary is
	// offline (R20).
	if target := v.secondaryEqualToPrimary(primary); target != nil {
		d.nextMemory.IsolatedAt = v.now

		return v.startSwitchover(d, ag.OperationHandover, target.Name, cause,
			v.policy.MaxSwitchoverDelay, nil /* no request */)
	}

	return v.reportIsolatedPrimaryStays(d, primary, "because no other replica is proven to have every commit")
}

// secondaryEqualToPrimary returns a secondary that has every commit of the primary and may take over automatically, or
// nil. It compares each secondary with the primary directly, so the primary must respond.
func (v *view) secondaryEqualToPrimary(primary *ag.Replica) *ag.Replica {
	if !isPrimary(primary) {
		return nil
	}

	for _, secondary := range v.countedSecondaries(primary) {
		// The primary is disputed if a manual promotion may have left two replicas with different commits.
		mayTakeOver := v.canWinAutomatically(secondary) && !v.isPrimaryDisputed()
		if mayTakeOver &&
			notFailoverReadyDatabase(secondary) == "" &&
			v.whyTargetIsIncomplete(secondary, primary) == "" {
			return secondary
		}
	}

	return nil
}

// reportIsolatedPrimaryStays adds a block that tells people why an isolated primary is not replaced.
func (v *view) reportIsolatedPrimaryStays(d *draft, primary *ag.Replica, why string) verdict {
	d.addExplainedBlock(ag.ReasonCommitsWait, noSafetyRule, primary.Name,
		explainf("it is cut off from its secondaries, so commits wait, and it is not replaced %s", why).
			with(checkNetwork(v.policy)))

	return tryNextRule
}

// holderIsIsolated reports whether the holder of the Lease is cut off from a majority of the voters, and so cannot
// commit. A holder that responds reports that itself. For an unreachable holder, the instance managers of the voters
// must report it.
func (v *view) holderIsIsolated(holder *ag.Replica) bool {
	if v.holderState() == holderUnreachable {
		return v.votersReportIsolation(holder)
	}

	voters := v.votingReplicas()
	disconnected := 0

	for _, voter := range voters {
		if voter.Name != holder.Name && voter.SeenByPrimary != nil && !voter.SeenByPrimary.Connected {
			disconnected++
		}
	}

	lacksMajority := len(voters)-disconnected <= len(voters)/2
	waitsForQuorum := holder.Local.CommitPendingFor > 0

	return v.confirmedPrimary() != nil && waitsForQuorum && lacksMajority
}

// votersReportIsolation reports whether an unreachable holder of the Lease should be replaced as isolated. It must
// still renew the Lease, while the instance managers of a majority of the voters say that they are cut off from it.
func (v *view) votersReportIsolation(holder *ag.Replica) bool {
	voters := v.votingReplicas()
	cutOff := 0

	for _, voter := range voters {
		if voter.Manager.CutOffFrom == holder.Name || isWitnessLeftUntold(voter, holder, voters) {
			cutOff++
		}
	}

	// Each renewal of the Lease resets this count of readings to 1. It grows when the holder stops renewing.
	stillRenews := v.watchSoFar.Reads.Counted == 1

	// Only the expiry of a write lease can stop an unreachable primary. And the cut blocks commits only if they wait
	// for a secondary, or if leaving that behind needs the vote of a witness.
	cutBlocksCommits := v.authority.CommitRule.RequiredSecondaries > 0 || v.witnessReplica() != nil
	canBeReplaced := !v.authority.NoWriteLease && cutBlocksCommits

	return stillRenews && canBeReplaced && cutOff > len(voters)/2
}

// isWitnessLeftUntold reports whether a witness has not learned that a secondary has lost the primary. A primary that
// reached the witness would have sent it a newer configuration. A witness receives no log, so it notices no cut itself.
func isWitnessLeftUntold(witness, primary *ag.Replica, voters []*ag.Replica) bool {
	hasLostPrimary := func(secondary *ag.Replica) bool {
		return secondary.Manager.CutOffFrom == primary.Name && isReachable(secondary) &&
			secondary.Local.Sequence == witness.Local.Sequence && notFailoverReadyDatabase(secondary) == ""
	}

	return witness.Mode == ag.ModeConfigurationOnly && isReachable(witness) &&
		slices.ContainsFunc(voters, hasLostPrimary)
}

// successorsReachMajority reports whether every possible successor of an isolated primary can reach a majority of the
// voters without that primary. Otherwise a failover would not help. It is false if there is no successor.
//
// It also returns how long the primary gets to reconnect before it is replaced.
func (v *view) successorsReachMajority(primary *ag.Replica, successors []string) (gracePeriod time.Duration, ok bool) {
	voters := v.votingReplicas()
	gracePeriod = portClosedGracePeriod

	for _, name := range successors {
		manager := v.snapshot.Find(name).Manager

		votes := 1 // The successor votes for itself.
		for _, voter := range voters {
			if voter.Name != primary.Name &&
				respondsAsNonPrimary(voter) &&
				slices.Contains(manager.ReachablePeers, voter.Name) {
				votes++
			}
		}

		if votes <= len(voters)/2 {
			return 0, false
		}

		// CutOffFrom names the primary if the successor's pod cannot connect to the primary's endpoint port. Otherwise
		// the port may be open, and the replicas get more time to reconnect.
		if manager.CutOffFrom != primary.Name {
			gracePeriod = portOpenGracePeriod
		}
	}

	return gracePeriod, len(successors) > 0
}

// votingReplicas returns the replicas that vote on changes of the group's configuration: the synchronous ones and the
// witness.
func (v *view) votingReplicas() []*ag.Replica {
	var voters []*ag.Replica
	for i := range v.snapshot.Replicas {
		if replica := &v.snapshot.Replicas[i]; replica.Mode != ag.ModeAsynchronous {
			voters = append(voters, replica)
		}
	}

	return voters
}

// withSharedIsolation adds to an explanation of blocked commits that the operator seems to be cut off together with the
// primary, and reports whether that is so. Both then miss a majority of the voters, whose pods are ready all the same.
func withSharedIsolation(why explanation, snapshot ag.Snapshot) (explanation, bool) {
	var missed []string

	voters := 0

	for i := range snapshot.Replicas {
		replica := &snapshot.Replicas[i]
		if replica.Mode == ag.ModeAsynchronous {
			continue
		}

		voters++

		isSilent := replica.Local.Reach != ag.ReachOK && replica.Manager.Reach != ag.ReachOK
		if replica.Pod.Ready && isSilent && !isConnectedToPrimary(replica) {
			missed = append(missed, replica.Name)
		}
	}

	if len(missed) <= voters/2 {
		return why, false
	}

	why.sentence += "; neither the primary nor the operator reaches " + strings.Join(missed, " and ") +
		", whose pods are ready"

	return why.with(instruct("Unless their nodes have just failed, repair the network of the primary's node, " +
		"or run a controller on a node that reaches them")), true
}
