package decide

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// A failover request is started or refused within seconds. A request that waited longer would be carried out by
// surprise, in a situation that its author has never seen.

const (
	// A request waits for requestTimeout, and for at least minRequestPasses passes, so that an obstacle can pass that
	// is about to end anyway, such as the last step of another operation.
	requestTimeout   = 5 * second
	minRequestPasses = 2
)

// rulePending refuses or fails a failover request that has waited too long for its operation to start. It also refuses
// a request that accepts data loss if the group has changed meanwhile. The later rules do not see a request that was
// answered here.
func rulePending(v *view, d *draft) verdict {
	request := v.unansweredFailoverRequest()
	if request == nil {
		d.nextWatch.Request = ag.RequestSighting{}
		return tryNextRule
	}

	op := v.authority.Operation
	hasOperation := op != nil && op.RequestID == request.ID
	markedRunning := v.isMarkedRunning(request)

	// The sighting is what this process remembers about the request: the state of the group when the request was first
	// seen, and how long the request has waited.
	sighting := v.input.Watch.Request
	if sighting.ID != request.ID {
		sighting = ag.RequestSighting{
			ID:         request.ID,
			Situation:  v.consentSituation(),
			LossNeeded: v.confirmedPrimary() == nil && v.losslessWinner() == "",
		}
		if hasOperation {
			// Another process has started the request, so only the status tells whether the loss was needed then.
			sighting.LossNeeded = v.wasBlocked()
		}
	}

	if sighting.Passes == 0 {
		sighting.Seen = v.input.Clock.Ended
	}

	waitedTooLong := sighting.Passes >= minRequestPasses && v.timeSince(sighting.Seen) >= requestTimeout
	sighting.Passes++

	switch {
	case hasOperation || (markedRunning && op != nil):
		sighting.Passes = 0 // An operation is running, so the request is not waiting.
	case markedRunning:
		// The status says Running, but the operation is gone. ruleRequest gets some time to find out how it ended.
		if waitedTooLong {
			reason, why := v.requestObstacle()
			d.dismissRequest(request, ResultFailed, reason, "the failover was interrupted: "+why)
		}
	case request.AllowDataLoss && sighting.Situation != v.consentSituation():
		d.dismissRequest(request, ResultRefused, ag.ReasonStaleView,
			"the primary or the set of replicas that respond has changed since the loss was accepted. "+
				checkGroupAdvice(v))
	case waitedTooLong || v.policy.Paused || !v.policy.Initialized:
		reason, why := v.requestObstacle()
		d.dismissRequest(request, ResultRefused, reason, why)
	}

	d.nextWatch.Request = sighting

	return tryNextRule
}

// dismissRequest answers a request and hides it from the remaining rules of this pass.
func (d *draft) dismissRequest(request *ag.Request, result, reason, message string) {
	d.answerRequest(request, result, reason, "%s", message)
	d.view.input.Request = nil
}

// checkGroupAdvice returns the end of the message for a forced failover that was not carried out, because the group has
// changed since it was requested.
func checkGroupAdvice(v *view) string {
	return "Nothing was forced. Check the group before you request it again: " + v.commands().Status()
}

// requestObstacle returns the reason code and the message that say why a request could not be started.
func (v *view) requestObstacle() (reason, why string) {
	op := v.authority.Operation
	blocks := v.previousMemory.Blocks
	switch {
	case v.policy.Paused:
		return ag.ReasonPaused, "the group is paused; resume it and send the request again"
	case !v.policy.Initialized:
		return ag.ReasonNotInitialized, notCreated
	case v.whyRecordIsLost() != "":
		why = v.whyRecordIsLost() + ", and the operator has not recreated it yet"
		if missing := v.replicaWithUnknownRole(); missing != "" {
			why += " because " + missing + " does not respond" + v.lostRecordAdvice(missing)
		}

		return ag.ReasonAuthorityLost, why
	case op != nil:
		return ag.ReasonOperationInFlight, "a role change to " + cmp.Or(op.Target, "another replica") +
			" is in progress; send the request again when it has ended"
	case v.input.FailoverOnly && v.confirmedPrimary() != nil:
		return ag.ReasonStaleView,
			"the operator cannot renew its leader Lease, and begins no switchover meanwhile; " +
				"send the request again when the API server responds in time"
	case len(v.primariesWithoutLease()) > 0 && len(blocks) > 0:
		return blocks[0].Reason, strings.TrimPrefix(blocks[0].Replica+": "+blocks[0].Message, ": ")
	}

	return ag.ReasonNoSafeCandidate, "the operator could not carry it out within " +
		humanize.Duration(requestTimeout) + "; its log has the cause"
}

// consentSituation describes what a person's consent to data loss depends on: which replica is the primary, and which
// replicas respond. The text is only compared with that of an earlier pass.
func (v *view) consentSituation() string {
	var situation strings.Builder
	if primary := v.confirmedPrimary(); primary != nil {
		situation.WriteString(primary.Name)
	}

	for i := range v.snapshot.Replicas {
		if replica := &v.snapshot.Replicas[i]; isReachable(replica) {
			situation.WriteString(" " + replica.Name)
		}
	}

	return situation.String()
}

// losslessWinner returns the replica that the operator would promote by itself without data loss, or "". There is none
// with clusterType NONE (External is false), or while the Lease record is lost.
func (v *view) losslessWinner() string {
	if !v.policy.IsClusterTypeExternal || v.whyRecordIsLost() != "" {
		return ""
	}

	winner := v.holdElection(electionOptions{onlyLastPrimary: !v.policy.AutoFailover}).winner
	// The target of an unfinished forced failover can win an election although it lacks commits.
	if winner == "" || v.isForceUnfinished(winner) {
		return ""
	}

	return winner
}

// wasBlocked reports whether the stored status, which is what people see, says that no replica can be promoted without
// data loss.
func (v *view) wasBlocked() bool {
	return slices.ContainsFunc(v.previousMemory.Blocks, func(block ag.Block) bool {
		switch block.Reason {
		case ag.ReasonNoSafeCandidate, ag.ReasonNotEnoughAnswers, ag.ReasonAllCandidatesRefused, ag.ReasonAuthorityLost:
			return true
		case ag.ReasonAutomaticFailoverOff:
			// A primary that is merely unreachable may still be running, so this block does not count then.
			return v.holderState() != holderUnreachable
		}

		return false
	})
}

// whyConsentIsOutdated checks a new request that accepts data loss. The person decided on the basis of the stored
// status (previousMemory), which may be old. If the group has recovered since, the function returns how, and otherwise
// "". primary is nil if no primary is confirmed.
func (v *view) whyConsentIsOutdated(primary *ag.Replica) string {
	if primary == nil {
		if winner := v.losslessWinner(); winner != "" && v.wasBlocked() {
			return noLossNeededText(winner)
		}

		return ""
	}

	// There is a primary now. The consent is outdated if the status showed none that worked.
	memory := v.previousMemory
	hadNoPrimary := !memory.NoPrimarySince.IsZero()
	wasUnreachable := memory.PrimaryFailure != nil && memory.PrimaryFailure.RenewalStamp != storageFailureMarker

	if hadNoPrimary || wasUnreachable || v.wasBlocked() {
		return "the loss was accepted while no primary responded, and " + primary.Name + " is the primary now"
	}

	return ""
}

func noLossNeededText(winner string) string {
	return "the loss was accepted while no replica could be promoted without it, and now " + winner + " can"
}

// cancelUnneededForce cancels a requested forced failover before its FAILOVER is sent, if the data loss has become
// unnecessary. For example, a replica with every commit has come back. It reports whether it has canceled the
// operation.
func (v *view) cancelUnneededForce(d *draft, op *ag.Operation) bool {
	// rulePending has noted the state of the group when the request was first seen.
	sighting := d.nextWatch.Request

	lossWasNeeded := op.RequestID != "" && sighting.ID == op.RequestID && sighting.LossNeeded
	if !lossWasNeeded {
		return false
	}

	// The primary or the set of responding replicas must have changed. A new winner alone is no sign of recovery,
	// because giving the Lease to the forced target can itself change who wins.
	if sighting.Situation == v.consentSituation() {
		return false
	}

	winner := v.losslessWinner()
	if winner == "" {
		return false
	}

	v.cancelFor(d, op, ag.ReasonStaleView, noLossNeededText(winner)+". "+checkGroupAdvice(v))

	return true
}
