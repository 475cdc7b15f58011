package decide

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
)

// hasPromised reports whether the replica has stopped following its primary, and will not follow it again by itself.
// This is called a promise (docs/adr/0012-promise.md). The replica must have confirmed an OFFLINE statement in this
// epoch, and be RESOLVING. It then stays RESOLVING even across a restart (FG 0.3 no. 2).
//
// RESOLVING alone is not enough. A secondary may enter that role when it loses its primary, and leave it when the
// primary returns (FG 11 no. 9, docs/adr/0023-promises-are-answers.md).
func (v *view) hasPromised(replica *ag.Replica) bool {
	if !isReachable(replica) || replica.Local.Role != ag.RoleResolving {
		return false
	}

	return v.hasConfirmedOffline(replica) || v.omits(ag.RulePromiseNeedsConfirmation)
}

// hasConfirmedOffline reports whether the operation records that the replica has confirmed an OFFLINE in this epoch.
func (v *view) hasConfirmedOffline(replica *ag.Replica) bool {
	op := v.authority.Operation
	return op != nil && op.Promises.Has(replica.Name, v.authority.Epoch)
}

// promiseStatus says whether enough synchronous secondaries have stopped following an old primary that is not proven
// dead, so that it cannot commit with them after the election (R11).
type promiseStatus struct {
	// toAsk names the replicas to take offline now.
	toAsk []string
	// areSufficient is set if the promises allow the promotion, or if none are needed.
	areSufficient bool
	// oldPrimary names the primary that the replicas must stop following.
	oldPrimary string
	// why states the count of promises, for a block.
	why string
	// waitingFor states the same as the text that follows "waiting for".
	waitingFor string
}

// checkPromises returns whether enough secondaries have left the old primary for the nominee to be promoted, and which
// ones to take offline next (R11). The nominee is the replica that is about to be promoted. A replica "has promised"
// once it has confirmed that it is offline, so that the old primary cannot commit with it.
//
// The nominee and enough synchronous replicas must have promised. So must a witness that responds. And no replica that
// has promised may be following again.
func (v *view) checkPromises(nominee *ag.Replica, fences []fence) promiseStatus {
	oldPrimary := v.oldPrimaryThatMayRun(nominee, fences)
	if oldPrimary == "" || v.omits(ag.RuleSecondariesPromise) {
		return promiseStatus{areSufficient: true}
	}

	status := promiseStatus{oldPrimary: oldPrimary}
	promised := 0
	anyIsBroken := false

	var resolving []string

	for _, follower := range v.possibleFollowers() {
		if v.hasPromised(follower) {
			if follower.Mode == ag.ModeSynchronous {
				promised++
			}

			continue
		}

		if !mayFollow(follower) {
			continue
		}

		status.toAsk = append(status.toAsk, follower.Name)

		if follower.Local.Role == ag.RoleResolving {
			resolving = append(resolving, follower.Name)
		}

		if v.hasConfirmedOffline(follower) {
			anyIsBroken = true // It was taken offline, and is a secondary again.
		}
	}

	needed := v.promisesNeeded()
	enoughHavePromised := v.hasPromised(nominee) && promised >= needed

	status.areSufficient = enoughHavePromised && !v.witnessMayStillFollow() && !anyIsBroken
	status.why = fmt.Sprintf("%d of %d needed synchronous secondaries have stopped following %s",
		promised, needed, oldPrimary)
	status.waitingFor = fmt.Sprintf("synchronous secondaries to stop following %s: %d of %d needed have",
		oldPrimary, promised, needed)

	// In the first round of an epoch, only the RESOLVING replicas are taken offline if that is enough. Readers on the
	// other secondaries then keep their connections.
	isFirstRound := v.authority.Operation.Promises.Epoch != v.authority.Epoch
	if isFirstRound && v.wouldPromisesSuffice(nominee, resolving) {
		status.toAsk = resolving
	}

	return status
}

// oldPrimaryThatMayRun returns the name of a former primary that may still be running, or "" if there is none. fences
// lists the former holders of the Lease, each with the evidence that it cannot write. The nominee, which is about to be
// promoted, does not count. Of several names the newest is returned, because it only serves for messages.
func (v *view) oldPrimaryThatMayRun(nominee *ag.Replica, fences []fence) string {
	name := ""

	for _, old := range fences {
		// A holder is harmless if its container has died, or if SQL Server refused to promote it.
		isHarmless := old.proof == ag.ProofDeath || old.proof == ag.ProofRefused
		if !isHarmless && old.grant.Run.Replica != nominee.Name && v.mayHaveBeenPrimary(old.grant) {
			name = cmp.Or(old.grant.Run.Replica, "the old primary")
		}
	}

	return name
}

// promisesNeeded returns how many synchronous secondaries must be taken offline so that the old primary cannot commit
// (R11). With Ns synchronous replicas, including the primary, and commits that wait for k secondaries, that is Ns − k.
// For example, with Ns = 3 and k = 1 both secondaries are needed.
func (v *view) promisesNeeded() int {
	synchronous := len(v.authority.CommitRule.Members)
	required := int(v.authority.CommitRule.RequiredSecondaries)

	// With k = 0 the formula would ask for more secondaries than exist. At least one is always needed.
	return max(min(synchronous-required, synchronous-1), 1)
}

// wouldPromisesSuffice reports whether it is enough to take only the named RESOLVING replicas offline before the
// nominee is promoted. They count together with the replicas that have already confirmed being offline (have promised).
func (v *view) wouldPromisesSuffice(nominee *ag.Replica, resolving []string) bool {
	promised := 0

	for _, follower := range v.possibleFollowers() {
		if v.hasPromised(follower) || slices.Contains(resolving, follower.Name) {
			if follower.Mode == ag.ModeSynchronous {
				promised++
			}

			continue
		}

		// This replica would stay online. Whatever the count, that is not allowed for the nominee, for the witness, or
		// for a replica that was taken offline and follows again.
		mustBeAsked := follower.Name == nominee.Name ||
			follower.Mode == ag.ModeConfigurationOnly ||
			v.hasConfirmedOffline(follower)
		if mustBeAsked && mayFollow(follower) {
			return false
		}
	}

	return promised >= v.promisesNeeded()
}

// possibleFollowers returns the replicas that can help an old primary to commit: the recorded synchronous replicas,
// which harden its transaction log, and the witness, which votes for its configuration.
func (v *view) possibleFollowers() []*ag.Replica {
	var followers []*ag.Replica

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]

		isInCommitRule := replica.Mode == ag.ModeSynchronous && v.authority.CommitRule.Has(replica.Name)
		if isInCommitRule || replica.Mode == ag.ModeConfigurationOnly {
			followers = append(followers, replica)
		}
	}

	return followers
}

// mayFollow reports whether the replica responds with a role in which it follows a primary, or may do so again.
func mayFollow(replica *ag.Replica) bool {
	return isReachable(replica) && (replica.Local.Role == ag.RoleSecondary || replica.Local.Role == ag.RoleResolving)
}

// requestPromises takes the replicas in status.toAsk offline, all at once, so that the old primary cannot commit with
// them. Each confirmation, called a promise, is recorded in the Lease. This happens during the failover wait, not after
// it.
func (v *view) requestPromises(d *draft, op *ag.Operation, status promiseStatus) {
	promises := ag.Promises{Epoch: v.authority.Epoch}

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if slices.Contains(status.toAsk, replica.Name) || v.hasConfirmedOffline(replica) {
			promises.Replicas = append(promises.Replicas, replica.Name)
		}
	}

	next := v.authority.Clone()
	next.Operation = v.withStep(op, op.Phase, "%s told to stop following %s",
		strings.Join(status.toAsk, ", "), status.oldPrimary)
	next.Operation.Promises = promises

	// The list above assumes that every replica confirms. The actions run in order, and the write of the Lease (the
	// swap) leaves out the replicas that have not confirmed.
	d.addAction(ag.Promise{Replicas: status.toAsk})
	d.addAction(ag.Swap{Next: next, Why: "stopped following " + status.oldPrimary})

	if v.timeInPhase() > offlineTimeout {
		d.addBlock(ag.ReasonPromiseMissing, "R11", "", "%s", status.why)
	}

	d.checkAgainSoon("%s", status.waitingFor)
}

// witnessMayStillFollow reports whether a witness responds and could still vote for the old primary, because it has not
// confirmed being offline (promised). It is false for a group without a witness.
func (v *view) witnessMayStillFollow() bool {
	witness := v.witnessReplica()
	return mayFollow(witness) && !v.hasPromised(witness)
}

// rivalPrimary returns the name of an old primary that a RESOLVING replica might follow by mistake if it were re-seated
// now, or "".
//
// A re-seat runs SET (ROLE = SECONDARY), which names no primary. So a replica that cannot reach the new primary follows
// whichever it finds. An old primary can still write after the failover wait if its machine was paused together with
// its clocks.
func (v *view) rivalPrimary(replica, primary *ag.Replica) string {
	if replica.Local.Role != ag.RoleResolving ||
		!repair.IsCutOff(replica, primary) ||
		v.omits(ag.RulePromiseLastsUntilReachable) {
		return ""
	}

	// Former primaries are listed as stale. One is ruled out only if it responds with a role other than PRIMARY.
	for _, name := range v.authority.StaleReplicas {
		if old := v.snapshot.Find(name); old != nil && name != primary.Name && !hasOtherRole(old) {
			return name
		}
	}

	return ""
}
