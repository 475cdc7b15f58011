package decide

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleReadiness reports for every replica whether it would be promoted now, and if not, which rule refuses it. It uses
// the code that decides a real failover, and assumes that a running primary is lost.
func ruleReadiness(v *view, d *draft) {
	primary := v.confirmedPrimary()

	options := electionOptions{}
	if primary != nil {
		options = electionOptions{assumeLost: []string{primary.Name}, primaryIsLive: true}
	}

	elected := v.holdElection(options)
	d.result.Elected = elected.winner

	for i := range v.snapshot.Replicas {
		d.result.Readiness = append(d.result.Readiness, v.readinessOf(&v.snapshot.Replicas[i], primary, elected))
	}

	d.result.Successor = v.handoverTarget(primary, d.result.Readiness)
}

// handoverTarget returns the replica that would take over if the primary's pod were deleted, or "". None would with
// clusterType NONE (External is false).
//
// With preStopFailover (policy.Handover), the primary first switches over, so the result is the target of a switchover.
// Otherwise it is the first replica that is ready to be promoted once SQL Server has stopped.
func (v *view) handoverTarget(primary *ag.Replica, readiness []ag.Readiness) string {
	if primary == nil || !v.policy.IsClusterTypeExternal {
		return ""
	}

	if v.policy.HandsOverOnStop {
		return v.switchoverTarget()
	}

	for _, r := range readiness {
		if r.CanBePromoted {
			return r.Replica
		}
	}

	return ""
}

// readinessOf returns whether the replica would be promoted automatically, and whether it can be forced. primary is nil
// if no primary is confirmed. elected is the result of an election that assumes the primary to be lost.
func (v *view) readinessOf(replica, primary *ag.Replica, elected election) ag.Readiness {
	readiness := ag.Readiness{Replica: replica.Name}
	if refused := v.whyCannotForce(replica); refused.applies() {
		readiness.ForceRule = refused.rule
		readiness.ForceMessage = refused.why
	}

	if primary != nil && replica.Name == primary.Name {
		readiness.Message = "it is the primary"
		return readiness
	}

	refused := v.whyReplicaIsNotReady(replica, primary, elected)
	if refused.isNone() {
		refused = v.whyGroupWouldNotPromote(replica, primary, elected)
	}

	readiness.CanBePromoted = refused.isNone()
	readiness.Rule = refused.rule
	readiness.Message = refused.why

	return readiness
}

// whyReplicaIsNotReady returns what about the replica itself keeps it from being promoted automatically, or a zero
// refusal. Of several reasons it returns the one that is most useful to a person.
func (v *view) whyReplicaIsNotReady(replica, primary *ag.Replica, elected election) refusal {
	// A fenced replica does not respond either, but the fence is what people need to know.
	if replica.Fenced {
		return newRefusal("R12", "it is fenced")
	}

	if refused := v.whyNotCounted(replica); refused.applies() {
		if isReachable(replica) && v.hasAbandonedHistory(replica) {
			refused.why += ". If it is forced, mind that " + abandonedHistoryCost
		}

		return refused
	}

	if why := v.promotionError(replica); why != "" {
		return refusal{why: why}
	}

	if refused := v.whyCannotWinOnRequest(replica); refused.applies() {
		return refused
	}

	// A replica may be one that only a person can choose, for example with failoverMode Manual. That reason is kept for
	// last, because it suggests that the replica lacks nothing else. The automatic election refuses such a replica in
	// any case, so its verdict is used only for the others.
	onlyOnRequest := v.whyCannotWinAutomatically(replica)
	if onlyOnRequest.isNone() {
		if refused, _ := elected.refusalOf(replica.Name); refused.applies() {
			return refused
		}
	}

	if primary != nil {
		if refused := v.whyNotSynchronized(replica); refused.applies() {
			return refused
		}
	}

	return onlyOnRequest
}

// whyGroupWouldNotPromote returns why a replica that is ready in itself would still not be promoted automatically, or a
// zero refusal.
func (v *view) whyGroupWouldNotPromote(replica, primary *ag.Replica, elected election) refusal {
	if !elected.hasQuorum {
		refused := refusal{rule: elected.rule, why: elected.why}
		if primary != nil && elected.reason == ag.ReasonNotEnoughAnswers && len(v.authority.CommitRule.Members) > 0 {
			refused.why = v.whyNoQuorumWithout(elected)
		}

		return refused
	}

	// Without a primary the election is a real one, and only its winner would be promoted.
	if primary == nil && elected.winner != replica.Name {
		return newRefusal("R12", "%s", cmp.Or(wouldWinText(elected.winner), elected.why))
	}

	if primary != nil && v.authority.NoWriteLease {
		return newRefusal("R9",
			"the group has no working write lease: only proof of the primary's end would let it be promoted")
	}

	if !v.policy.IsClusterTypeExternal || !v.policy.AutoFailover {
		return newRefusal("", "%s", advice.AutomaticFailoverOff)
	}

	return refusal{}
}

// NoLongerReady checks the decision against p.Snapshot, which must be newer than the decision. It returns the corrected
// readiness of each replica that was ready, but that the primary no longer shows as synchronized. It returns none if
// the primary does not respond.
func (p Pass) NoLongerReady() []ag.Readiness {
	primary := p.Snapshot.Find(p.Holder())
	if primary == nil || primary.Local.Reach != ag.ReachOK || primary.Local.Role != ag.RolePrimary {
		return nil
	}

	var changed []ag.Readiness
	for _, readiness := range p.Decision.Readiness {
		replica := p.Snapshot.Find(readiness.Replica)

		// With automatic failover off, this message marks a replica that is otherwise ready.
		wasReady := readiness.CanBePromoted || readiness.Message == advice.AutomaticFailoverOff
		if replica == nil || !wasReady {
			continue
		}

		if refused := whyNotSynchronizedWith(primary, replica); refused.applies() {
			readiness.CanBePromoted = false
			readiness.Rule = refused.rule
			readiness.Message = refused.why
			changed = append(changed, readiness)
		}
	}

	return changed
}

// whyNoQuorumWithout returns why too few replicas would be left if the running primary were lost. It does not name the
// missing secondaries, because they have refusals of their own.
func (v *view) whyNoQuorumWithout(elected election) string {
	witness, witnessRefusal := v.countedWitness()
	if witness == nil && v.authority.CommitRule.RequiredSecondaries == 0 {
		return "commits do not wait for a secondary at present, so it may lack the newest ones"
	}

	why := fmt.Sprintf("no quorum without the primary: %d of %d required synchronous replicas available",
		len(elected.counted), elected.quorum)
	if witness != nil && witnessRefusal.applies() {
		why += "; " + witness.Name + ": " + witnessRefusal.why
	}

	return why
}

// wouldWinText names the winner of an election for a message. It returns "" if there is none.
func wouldWinText(winner string) string {
	if winner == "" {
		return ""
	}

	return winner + " would win"
}

// readinessText says in one line why the secondaries could not replace the named primary. Secondaries that are ready
// are left out.
func (v *view) readinessText(primaryName string) string {
	primary := v.confirmedPrimary()
	elected := v.holdElection(electionOptions{assumeLost: []string{primaryName}, primaryIsLive: true})

	var reasons []string
	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Name == primaryName {
			continue
		}

		if readiness := v.readinessOf(replica, primary, elected); !readiness.CanBePromoted {
			reasons = append(reasons, replica.Name+": "+readiness.Message)
		}
	}

	return strings.Join(reasons, "; ")
}
