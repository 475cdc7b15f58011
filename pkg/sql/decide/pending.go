package decide

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// A failover request is begun or refused within seconds. One that waited would be carried out by surprise,
// in a situation that its author has never seen.

const (
	// requestTimeout and minRequestPasses: a request waits this long, and for this many passes at least, for
	// what is about to end anyway, such as the last step of another operation.
	requestTimeout   = 5 * second
	minRequestPasses = 2
)

// rulePending watches a failover request until its operation runs, and refuses one that has waited too long
// or whose situation has changed. The rules after it do not see a request that it has answered.
func rulePending(v *view, d *draft) bool {
	q := v.input.Request
	m := v.input.Memory
	op := v.authority.Operation

	if q == nil || q.Kind != requestFailover || q.ID == m.HandledRequest {
		d.result.Watch.Request = ag.RequestSighting{}
		return false
	}

	begun := op != nil && op.RequestID == q.ID

	running := m.LastResult != nil && m.LastResult.ID == q.ID && m.LastResult.Result == ResultRunning
	w := v.input.Watch.Request
	if w.ID != q.ID {
		w = ag.RequestSighting{
			ID:         q.ID,
			Situation:  v.consentSituation(),
			LossNeeded: v.confirmedPrimary() == nil && v.losslessWinner() == "",
		}
		if begun { // by another process
			w.LossNeeded = v.wasBlocked()
		}
	}

	if w.Passes == 0 {
		w.Seen = v.input.Clock.Ended
	}

	overdue := w.Passes >= minRequestPasses && v.timeSince(w.Seen) >= requestTimeout
	w.Passes++
	switch {
	case begun || (running && op != nil):
		w.Passes = 0
	case running:
		if overdue {
			reason, why := v.requestObstacle()
			d.dismissRequest(q, ResultFailed, reason, "the failover was interrupted: "+why)
		}
	case q.AllowDataLoss && w.Situation != v.consentSituation():
		d.dismissRequest(q, ResultRefused, ag.ReasonStaleView,
			"the primary or the set of replicas that respond has changed since the loss was accepted. "+
				checkGroupAdvice(v))
	case overdue || v.policy.Paused || !v.policy.Initialized:
		reason, why := v.requestObstacle()
		d.dismissRequest(q, ResultRefused, reason, why)
	}

	d.result.Watch.Request = w

	return false
}

// dismissRequest answers a request and hides it from the remaining rules of this pass.
func (d *draft) dismissRequest(q *ag.Request, result, reason, message string) {
	d.answerRequest(q, result, reason, "%s", message)
	d.view.input.Request = nil
}

func checkGroupAdvice(v *view) string {
	return "Nothing was forced. Check the group before you request it again: " + v.commands().Status()
}

// requestObstacle is why a request could not be begun.
func (v *view) requestObstacle() (reason, why string) {
	op := v.authority.Operation
	blocks := v.input.Memory.Blocks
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

// consentSituation is what consent to a loss depends on: the primary, and which replicas respond.
func (v *view) consentSituation() string {
	var b strings.Builder
	if p := v.confirmedPrimary(); p != nil {
		b.WriteString(p.Name)
	}

	for i := range v.snapshot.Replicas {
		if r := &v.snapshot.Replicas[i]; isReachable(r) {
			b.WriteString(" " + r.Name)
		}
	}

	return b.String()
}

// losslessWinner is the replica that the operator would promote by itself without data loss, or nothing.
func (v *view) losslessWinner() string {
	if !v.policy.External || v.whyRecordIsLost() != "" {
		return ""
	}

	winner := v.holdElection(electionOptions{onlyLastPrimary: !v.policy.AutoFailover}).winner
	if winner == "" || v.isForceUnfinished(winner) {
		return ""
	}

	return winner
}

// wasBlocked: the status, which is what people see, says that no replica can be promoted without data loss.
func (v *view) wasBlocked() bool {
	return slices.ContainsFunc(v.input.Memory.Blocks, func(b ag.Block) bool {
		switch b.Reason {
		case ag.ReasonNoSafeCandidate, ag.ReasonNotEnoughAnswers, ag.ReasonAllCandidatesRefused, ag.ReasonAuthorityLost:
			return true
		}

		return b.Reason == ag.ReasonAutomaticFailoverOff && v.holderState() != holderUnreachable
	})
}

// whyConsentIsOutdated is why a new request that accepts a loss rests on a status that is no longer true, or nothing.
// The memory is that status, however long no controller has run since.
func (v *view) whyConsentIsOutdated(p *ag.Replica) string {
	m := v.input.Memory
	if p != nil {
		if !m.HeadlessSince.IsZero() ||
			(m.PrimaryFailure != nil && m.PrimaryFailure.Renewals != storageFailureMarker) ||
			v.wasBlocked() {
			return "the loss was accepted while no primary responded, and " + p.Name + " is the primary now"
		}

		return ""
	}

	if winner := v.losslessWinner(); winner != "" && v.wasBlocked() {
		return noLossNeededText(winner)
	}

	return ""
}

func noLossNeededText(winner string) string {
	return "the loss was accepted while no replica could be promoted without it, and now " + winner + " can"
}

// cancelUnneededForce cancels a requested FORCE that has not been sent yet, if the loss is no longer needed. That takes
// a change of the replicas that respond: the nomination of the target alone can change who would win.
func (v *view) cancelUnneededForce(d *draft, op *ag.Operation) bool {
	w := d.result.Watch.Request
	if op.RequestID == "" || w.ID != op.RequestID || !w.LossNeeded || w.Situation == v.consentSituation() {
		return false
	}

	winner := v.losslessWinner()
	if winner == "" {
		return false
	}

	return v.cancelFor(d, op, ag.ReasonStaleView, noLossNeededText(winner)+". "+checkGroupAdvice(v))
}
