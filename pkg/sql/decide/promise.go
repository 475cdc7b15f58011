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
// It must have confirmed an OFFLINE in this epoch (docs/adr/0012-promise.md) and be RESOLVING, which it remains across
// a restart (FG 0.3 no. 2).
//
// RESOLVING alone is no promise. A secondary may enter that role when it loses its primary, and leave it when the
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

// checkPromises returns whether the promises allow the nominee's promotion, and which replicas to ask next (R11).
// The nominee and enough synchronous replicas must have promised, a witness that responds must have promised too, and
// no replica that responds may have broken its promise.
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

	// The first round asks only the RESOLVING replicas if they suffice, so that readers on the others keep their
	// connections.
	isFirstRound := v.authority.Operation.Promises.Epoch != v.authority.Epoch
	if isFirstRound && v.wouldPromisesSuffice(nominee, resolving) {
		status.toAsk = resolving
	}

	return status
}

// oldPrimaryThatMayRun returns a name, for messages, of the newest earlier holder other than the nominee that may have
// been PRIMARY and is not proven dead. It returns "" if there is none.
func (v *view) oldPrimaryThatMayRun(nominee *ag.Replica, fences []fence) string {
	name := ""

	for _, old := range fences {
		isHarmless := old.proof == ag.ProofDeath || old.proof == ag.ProofRefused
		if !isHarmless && old.grant.Run.Replica != nominee.Name && v.mayHaveBeenPrimary(old.grant) {
			name = cmp.Or(old.grant.Run.Replica, "the old primary")
		}
	}

	return name
}

// promisesNeeded returns how many synchronous secondaries must stop following a primary so that fewer than k are left
// to commit with it (R11). That is Ns − k, but at least one, and otherwise no more than there are secondaries.
func (v *view) promisesNeeded() int {
	synchronous := len(v.authority.Rule.Set)
	required := int(v.authority.Rule.K)

	return max(min(synchronous-required, synchronous-1), 1)
}

// wouldPromisesSuffice reports whether no other replica needs to be asked once the named RESOLVING ones have promised.
func (v *view) wouldPromisesSuffice(nominee *ag.Replica, resolving []string) bool {
	promised := 0

	for _, follower := range v.possibleFollowers() {
		if v.hasPromised(follower) || slices.Contains(resolving, follower.Name) {
			if follower.Mode == ag.ModeSynchronous {
				promised++
			}

			continue
		}

		// Whatever the count, the nominee, the witness and a replica that has broken its promise must be asked.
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

		isInCommitRule := replica.Mode == ag.ModeSynchronous && v.authority.Rule.Has(replica.Name)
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

// requestPromises takes the replicas in status.toAsk offline, all at once, and records in the Lease which have
// confirmed that. It runs during the failover wait, and does not wait for its end.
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

	// When the swap is carried out, it records only those of the asked replicas that have confirmed.
	d.addAction(ag.Promise{Replicas: status.toAsk})
	d.addAction(ag.Swap{Next: next, Why: "stopped following " + status.oldPrimary})

	if v.timeInPhase() > offlineTimeout {
		d.addBlock(ag.ReasonPromiseMissing, "R11", "", "%s", status.why)
	}

	d.checkAgainSoon("%s", status.waitingFor)
}

// witnessMayStillFollow reports whether there is a witness that responds, may follow a primary and has not promised.
func (v *view) witnessMayStillFollow() bool {
	witness := v.witnessReplica()
	return mayFollow(witness) && !v.hasPromised(witness)
}

// rivalPrimary returns the name of an old primary that a RESOLVING replica might follow if it were
// re-seated now, or "".
//
// SET (ROLE = SECONDARY) names no primary, so a replica that cannot reach the new primary follows whichever it finds.
// An old primary can still write after the failover wait if its machine was paused together with its clocks.
func (v *view) rivalPrimary(replica, primary *ag.Replica) string {
	if replica.Local.Role != ag.RoleResolving ||
		!repair.IsCutOff(replica, primary) ||
		v.omits(ag.RulePromiseLastsUntilReachable) {
		return ""
	}

	for _, name := range v.authority.Stale {
		if old := v.snapshot.Find(name); old != nil && name != primary.Name && !hasOtherRole(old) {
			return name
		}
	}

	return ""
}
