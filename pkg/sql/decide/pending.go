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

// ruleWaitingRequest keeps a failover request from waiting for long, because it would then be carried out by surprise.
// It ends a request that has not started within a few seconds. It also refuses a request that accepts data loss if the
// group has changed since its author saw it, or since the request was first seen.
func ruleWaitingRequest(v *view, d *draft) verdict {
	request := v.unansweredFailoverRequest()
	if request == nil {
		d.nextWatch.Request = ag.RequestSighting{}
		return tryNextRule
	}

	op := v.authority.Operation
	hasOperation := op != nil && op.RequestID == request.ID
	markedRunning := v.isMarkedRunning(request)

	// The sighting is what this process remembers about the request from one pass to the next.
	sighting := v.input.Watch.Request
	if sighting.ID != request.ID {
		sighting = v.firstSightingOfRequest(request, hasOperation)
	}

	// The wait is measured both in time and in passes.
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
			reason, why := v.whyRequestCannotStart()
			d.dismissRequest(request, ResultFailed, reason, "the failover was interrupted: "+why)
		}
	case request.AllowDataLoss && v.hasPrimaryReturned(request):
		d.dismissRequest(request, ResultRefused, ag.ReasonStaleView,
			v.authority.Holder.Replica+" has taken up the primary role since the loss was accepted. "+
				checkGroupAdvice(v))
	case request.AllowDataLoss && v.wasLeaseLostSince(request):
		d.dismissRequest(request, ResultRefused, ag.ReasonStaleView,
			"the primary Lease was recreated after the loss was accepted, so a primary may have returned in between. "+
				checkGroupAdvice(v))
	case request.AllowDataLoss && sighting.Situation != v.situationFingerprint():
		d.dismissRequest(request, ResultRefused, ag.ReasonStaleView,
			"the primary or the set of replicas that respond has changed since the loss was accepted. "+
				checkGroupAdvice(v))
	case waitedTooLong || v.policy.Paused || !v.policy.Initialized:
		reason, why := v.whyRequestCannotStart()
		d.dismissRequest(request, ResultRefused, reason, why)
	}

	d.nextWatch.Request = sighting

	return tryNextRule
}

// hasPrimaryReturned reports whether the Lease has a primary that the author of a forced failover has not seen in it.
//
// A new epoch alone does not end the consent. Failed promotions raise the epoch too, and a person must be able to force
// a failover then.
func (v *view) hasPrimaryReturned(request *ag.Request) bool {
	if request.ExpectedEpoch == nil || v.whyRecordIsLost() != "" || v.testOmits(ag.RuleConsentEndsWithOutage) {
		return false
	}

	// A promotion can take effect after its operation has ended. The Lease confirms it only at the end of this pass.
	isLatePrimary := v.authority.Operation == nil && v.confirmedPrimary() != nil
	hasPrimary := v.authority.HasConfirmedHolder() || isLatePrimary

	// Forcing that primary itself loses none of its commits.
	if !hasPrimary || request.Target == v.authority.Holder.Replica {
		return false
	}

	return v.authority.Epoch != *request.ExpectedEpoch || v.authority.HasRenewalResumed(request.ExpectedRenewal)
}

// wasLeaseLostSince reports whether the Lease that the author of a forced failover has seen was recreated since. The
// new one does not show whether a primary had returned, or whether the request was refused for that.
func (v *view) wasLeaseLostSince(request *ag.Request) bool {
	hasSeenLease := request.ExpectedEpoch != nil && *request.ExpectedEpoch > 0
	if !hasSeenLease || v.testOmits(ag.RuleConsentEndsWithOutage) {
		return false
	}

	// A recreated Lease lists the unknown holder of the lost one as a grant without a run.
	return slices.ContainsFunc(v.authority.UnfencedGrants, func(grant ag.Grant) bool {
		return grant.Run.IsEmpty() && grant.Epoch >= *request.ExpectedEpoch
	})
}

// firstSightingOfRequest notes the state of the group when this process first sees a failover request.
// Later passes compare with it, to notice that an accepted data loss has become unnecessary. isStarted
// says that the request has an operation already.
func (v *view) firstSightingOfRequest(request *ag.Request, isStarted bool) ag.RequestSighting {
	sighting := ag.RequestSighting{
		ID:         request.ID,
		Situation:  v.situationFingerprint(),
		LossNeeded: v.confirmedPrimary() == nil && v.losslessWinner() == "",
	}
	if isStarted {
		// Another process has started the request, so only the status tells whether the loss was needed then.
		sighting.LossNeeded = v.statusShowedNoSafeCandidate()
	}

	return sighting
}

// dismissRequest gives a request its final result, and removes it from the input so that no later rule of
// this pass carries it out.
func (d *draft) dismissRequest(request *ag.Request, result, reasonCode, message string) {
	d.answerRequest(request, result, reasonCode, "%s", message)
	d.view.input.Request = nil
}

// checkGroupAdvice returns the end of the message for a forced failover that was not carried out, because the group has
// changed since it was requested.
func checkGroupAdvice(v *view) string {
	return "Nothing was forced. Check the group before you request it again: " + v.commands().Status()
}

// whyRequestCannotStart explains why a failover request could not be started. It returns the first obstacle that
// applies, as a reason code and a message for the person who sent the request.
func (v *view) whyRequestCannotStart() (reasonCode, message string) {
	op := v.authority.Operation
	blocks := v.previousMemory.Blocks
	switch {
	case v.policy.Paused:
		hold := v.policy.Hold()
		return ag.ReasonPaused, "the group is " + hold.State + "; " + hold.EndVerb + " it and send the request again"
	case !v.policy.Initialized:
		return ag.ReasonNotInitialized, notCreated
	case v.whyRecordIsLost() != "":
		message = v.whyRecordIsLost() + ", and the operator has not recreated it yet"
		if missing := v.replicaWithUnknownRole(); missing != "" {
			why := explainf("%s because %s does not respond", message, missing)
			message = why.with(v.lostRecordSteps(missing)).String()
		}

		return ag.ReasonAuthorityLost, message
	case op != nil:
		return ag.ReasonOperationInFlight, "a role change to " + cmp.Or(op.Target, "another replica") +
			" is in progress; send the request again when it has ended"
	// FailoverOnly is set while another controller may be the leader. This one then starts no switchover.
	case v.input.FailoverOnly && v.confirmedPrimary() != nil:
		return ag.ReasonStaleView,
			"the operator cannot renew its leader Lease, and begins no switchover meanwhile; " +
				"send the request again when the API server responds in time"
	case len(v.primariesWithoutLease()) > 0 && len(blocks) > 0:
		// A replica is PRIMARY without the Lease. Repeat the block that the status shows, with its
		// replica if it names one.
		return blocks[0].Reason, strings.TrimPrefix(blocks[0].Replica+": "+blocks[0].Message, ": ")
	}

	return ag.ReasonNoSafeCandidate, "the operator could not carry it out within " +
		humanize.Duration(requestTimeout) + "; its log has the cause"
}

// situationFingerprint returns a fingerprint of the group: the name of the primary, and the names of the replicas that
// respond. A person accepts data loss for one such situation. If the fingerprint changes between two passes, that
// consent may no longer hold.
func (v *view) situationFingerprint() string {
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
// with clusterType NONE, or while the Lease record is lost.
func (v *view) losslessWinner() string {
	if !v.policy.IsClusterTypeExternal || v.whyRecordIsLost() != "" {
		return ""
	}

	winner := v.holdElection(electionOptions{onlyLastPrimary: !v.policy.AutoFailover}).winner
	// The target of an unfinished forced failover can win an election although it lacks commits.
	if winner == "" || v.isForceUnfinished(winner) || v.isRetriedAfterRefusal(v.snapshot.Find(winner)) {
		return ""
	}

	return winner
}

// isRetriedAfterRefusal reports whether SQL Server has refused to promote the replica (Msg 41142), and only time has
// passed since. The operator then tries again, but that does not show that the promotion can succeed.
func (v *view) isRetriedAfterRefusal(replica *ag.Replica) bool {
	return slices.ContainsFunc(v.previousMemory.Refusals, func(refused ag.Refusal) bool {
		return isForPresentConfiguration(refused, replica)
	})
}

// statusShowedNoSafeCandidate reports whether the group's stored status says that no replica can be promoted without
// data loss. That status is what a person saw when deciding to force a failover.
func (v *view) statusShowedNoSafeCandidate() bool {
	return slices.ContainsFunc(v.previousMemory.Blocks, func(block ag.Block) bool {
		switch block.Reason {
		case ag.ReasonNoSafeCandidate, ag.ReasonNotEnoughAnswers, ag.ReasonAllCandidatesRefused, ag.ReasonAuthorityLost:
			return true
		case ag.ReasonAutomaticFailoverOff:
			// This block counts only if the primary is known to be gone. An unreachable one may still be running.
			return v.holderState() != holderUnreachable
		}

		return false
	})
}

// whyConsentIsOutdated returns why a new request for a forced failover must be refused, or "". The person
// accepted data loss after reading the stored status, and the group may have recovered since. primary is
// nil if the group has no confirmed primary.
func (v *view) whyConsentIsOutdated(request *ag.Request, primary *ag.Replica) string {
	if primary == nil {
		// The status said that no replica can be promoted without data loss, but now one can.
		if winner := v.losslessWinner(); winner != "" && v.statusShowedNoSafeCandidate() {
			return noLossNeededText(winner)
		}

		return ""
	}

	// There is a primary now. The consent is outdated if the status showed none that worked. A frozen status shows that
	// forever, so it does not count if the person has seen this primary at work in the Lease.
	stale := v.input.StaleStatus
	isFrozenInOutage := stale != nil && (!stale.NoPrimarySince.IsZero() || !stale.BlockedSince.IsZero())
	sawPrimaryAtWork := request.ExpectedEpoch != nil && request.ExpectedRenewal == ag.RenewalOngoing

	if isFrozenInOutage && !sawPrimaryAtWork {
		return "the status still shows an outage because it cannot be saved, and " +
			primary.Name + " is the primary now"
	}

	status := v.previousMemory
	hadNoPrimary := !status.NoPrimarySince.IsZero()
	// A recorded failure means an unreachable primary, unless it is marked as a failure of its storage.
	wasUnreachable := status.PrimaryFailure != nil && status.PrimaryFailure.RenewalStamp != storageFailureMarker

	if hadNoPrimary || wasUnreachable || v.statusShowedNoSafeCandidate() {
		return "the loss was accepted while no primary responded, and " + primary.Name + " is the primary now"
	}

	return ""
}

// noLossNeededText tells a person why a forced failover is no longer needed.
func noLossNeededText(winner string) string {
	return "the loss was accepted while no replica could be promoted without it, and now " + winner + " can"
}

// cancelUnneededForce cancels a requested forced failover if the data loss has become unnecessary, and reports whether
// it did. For example, a replica with every commit has come back before the forced FAILOVER was sent.
func (v *view) cancelUnneededForce(d *draft, op *ag.Operation) bool {
	// This is the state of the group when the request was first seen.
	atRequest := d.nextWatch.Request

	lossWasNeeded := op.RequestID != "" && atRequest.ID == op.RequestID && atRequest.LossNeeded
	if !lossWasNeeded {
		return false
	}

	// The group has recovered only if the primary or the set of responding replicas has changed. A new winner alone
	// proves nothing, because granting the Lease to the forced target can itself change who wins.
	if atRequest.Situation == v.situationFingerprint() {
		return false
	}

	winner := v.losslessWinner()
	if winner == "" {
		return false
	}

	v.cancelWithReasonCode(d, op, ag.ReasonStaleView, noLossNeededText(winner)+". "+checkGroupAdvice(v))

	return true
}
