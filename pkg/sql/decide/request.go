package decide

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// requestFailover is the kind of order that is decided here; other kinds are the
// controller's own.
const requestFailover = "failover"

// ruleRequest carries out a person's order to move the primary, or refuses it with the
// rule that does.
func ruleRequest(v *view, d *draft) bool {
	q := v.input.Request
	if q == nil || q.Kind != requestFailover || q.ID == v.input.Memory.HandledRequest {
		return false
	}

	if last := v.input.Memory.LastResult; last != nil && last.ID == q.ID && last.Result == ResultRunning {
		return v.settleInterruptedRequest(d, q)
	}

	p := v.confirmedPrimary()
	if (p == nil &&
		v.authority.Holder.Replica != "" &&
		q.ExpectedPrimary != "" &&
		q.ExpectedPrimary != v.authority.Holder.Replica) ||
		(p != nil && q.ExpectedPrimary != "" && q.ExpectedPrimary != p.Name) {
		return d.answerRequest(q, ResultRefused, ag.ReasonStaleView, "the primary is %s, not %s",
			cmp.Or(v.authority.Holder.Replica, "unknown"), q.ExpectedPrimary)
	}

	if p != nil && q.ExpectedSequence > 0 && p.Local.Sequence > 0 && q.ExpectedSequence != p.Local.Sequence {
		return d.answerRequest(q, ResultRefused, ag.ReasonStaleView,
			"the group's configuration has sequence number %d now, not %d: look again",
			p.Local.Sequence, q.ExpectedSequence)
	}

	if q.Target != "" && v.snapshot.Find(q.Target) == nil {
		return d.answerRequest(q, ResultRefused, ag.ReasonUnknownReplica, "there is no replica %s", q.Target)
	}

	if p != nil &&
		q.Target == p.Name &&
		q.AllowDataLoss &&
		(v.acknowledgesNothing(p) || v.manualPromotionIsOpen()) &&
		v.policy.External {
		return v.startSelfPromotion(d, p, ag.OperationForced, requestCause(q), q)
	}

	if p != nil && q.Target == p.Name {
		return d.answerRequest(q, ResultDone, ag.ReasonAlreadyPrimary, "%s is primary already", p.Name)
	}

	if q.AllowDataLoss {
		if why := v.whyConsentIsOutdated(p); why != "" {
			d.result.Memory.Blocks = nil // they are over, and must not refuse the next request too
			return d.answerRequest(q, ResultRefused, ag.ReasonStaleView, "%s. %s", why, checkGroupAdvice(v))
		}

		return v.startRequestedForce(d, q, p)
	}

	if p != nil {
		return !v.input.FailoverOnly && v.startRequestedSwitchover(d, q, p)
	}

	return v.startRequestedFailover(d, q)
}

// pendingForceRequest is a person's order that accepts data loss and has not been begun, or nil.
func (v *view) pendingForceRequest() *ag.Request {
	q := v.input.Request
	m := v.input.Memory
	if q == nil ||
		q.Kind != requestFailover ||
		!q.AllowDataLoss ||
		q.ID == m.HandledRequest ||
		(m.LastResult != nil && m.LastResult.ID == q.ID) {
		return nil
	}

	return q
}

// settleInterruptedRequest: the order was begun and no operation runs any more, but its end was not
// recorded: the process that drove it was interrupted.
func (v *view) settleInterruptedRequest(d *draft, q *ag.Request) bool {
	p := v.confirmedPrimary()
	target := v.input.Memory.LastResult.Target
	if p != nil && (p.Name == q.Target || p.Name == target) {
		return d.answerRequest(q, ResultDone, "", "%s is primary", p.Name)
	}

	if p == nil && v.holderState() == holderUnreachable {
		return false // cannot tell yet
	}

	return d.answerRequest(q, ResultFailed, ag.ReasonNoSafeCandidate, "the switchover to %s was aborted",
		cmp.Or(target, q.Target))
}

// startRequestedSwitchover moves a live primary.
func (v *view) startRequestedSwitchover(d *draft, q *ag.Request, p *ag.Replica) bool {
	target := q.Target
	if target == "" {
		target = v.switchoverTarget()
	}

	if target == "" {
		return d.answerRequest(q, ResultRefused, ag.ReasonNoSafeCandidate,
			"no replica can take over without data loss now: %s", v.readinessText(p.Name))
	}

	if x := v.whyNoSwitchoverTo(v.snapshot.Find(target)); !x.isZero() {
		return d.answerRequest(q, ResultRefused, ag.ReasonNoSafeCandidate, "%s: %s: %s", target, x.rule, x.why)
	}

	return v.startSwitchover(d, ag.OperationSwitchover, target, requestCause(q), v.policy.SwitchoverMax, q)
}

// switchoverTarget is the replica to which a live primary would be moved, or nothing. One on a node that
// is being drained comes late, because the primary would have to move again; an upgrade comes last.
func (v *view) switchoverTarget() string {
	if name := v.targetOnStayingNode(); name != "" {
		return name
	}

	same := func(r *ag.Replica) bool { return !r.Upgrades(v.leaseHolder()) }
	for _, fits := range []func(*ag.Replica) bool{same, nodeStays} {
		if name := v.targetAmong(fits); name != "" {
			return name
		}
	}

	return v.targetAmong(func(*ag.Replica) bool { return true })
}

// targetAmong is the best target of a switchover among the replicas that pass the test, or nothing.
func (v *view) targetAmong(fits func(*ag.Replica) bool) string {
	p := v.leaseHolder()

	b := v.holdElection(electionOptions{assumeLost: []string{p.Name}, primaryIsLive: true})
	best := ""
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Name == p.Name || r.Mode != ag.ModeSynchronous || !fits(r) || !v.whyNoSwitchoverTo(r).isZero() {
			continue
		}

		if pol := v.policyOf(r.Name); pol == nil || !pol.Auto {
			continue
		}

		if r.Name == b.winner && !r.Upgrades(p) {
			return r.Name
		}

		if was := v.snapshot.Find(best); was == nil ||
			was.Upgrades(r) ||
			((r.Name == b.winner || was.RedoesLonger(r)) && !r.Upgrades(was)) {
			best = r.Name
		}
	}

	return best
}

// startRequestedFailover: the primary does not answer, or there is none, and a person does not want
// to wait for the suspicion to ripen. All other rules hold.
func (v *view) startRequestedFailover(d *draft, q *ag.Request) bool {
	if !v.policy.External {
		return d.answerRequest(q, ResultRefused, ag.ReasonAutomaticFailoverOff,
			"clusterType NONE moves only a primary that answers; without one only a failover that accepts data "+
				"loss is possible")
	}

	b := v.holdElection(electionOptions{requestedByPerson: true})
	if b.winner == "" {
		return d.answerRequest(q, ResultRefused, b.reason, "%s: %s", b.rule, b.why)
	}

	if q.Target != "" && q.Target != b.winner {
		x, _ := b.refusalOf(q.Target)

		return d.answerRequest(
			q, ResultRefused, ag.ReasonNoSafeCandidate, "%s would win, not %s%s", b.winner, q.Target, refusalSuffix(x),
		)
	}

	return v.startFailover(d, b, ag.OperationFailover, requestCause(q), q)
}

// startRequestedForce: a person accepts the loss.
func (v *view) startRequestedForce(d *draft, q *ag.Request, p *ag.Replica) bool {
	t := v.snapshot.Find(q.Target)
	if q.Target == "" {
		return d.answerRequest(q, ResultRefused, ag.ReasonUnknownReplica,
			"a failover that accepts data loss must name its target")
	}

	if x := v.whyCannotForce(t); !x.isZero() {
		if p == nil && v.mostCompleteReplica() == nil {
			x.why += v.ungroupedCopyAdvice("; bring back another replica; if that is not possible, ")
		}

		return d.answerRequest(q, ResultRefused, ag.ReasonNoSafeCandidate, "%s: %s: %s", q.Target, x.rule, x.why)
	}

	if p != nil && v.whyNoSwitchoverTo(t).isZero() {
		// Nothing need be lost: the planned path.
		return v.startSwitchover(d, ag.OperationSwitchover, t.Name, requestCause(q), v.policy.SwitchoverMax, q)
	}

	if q.MaxLossSeconds > 0 {
		lag, known := worstLagOf(t)
		if !known {
			return d.answerRequest(q, ResultRefused, ag.ReasonDataLossNotBounded,
				"%s: how far it is behind is not known, and at most %ds may be lost", t.Name, q.MaxLossSeconds)
		}

		if lag > int64(q.MaxLossSeconds) {
			return d.answerRequest(q, ResultRefused, ag.ReasonDataLossNotBounded,
				"%s is %ds behind, and at most %ds may be lost", t.Name, lag, q.MaxLossSeconds)
		}
	}

	return v.startForced(d, t, requestCause(q), q)
}

// worstLagOf is how far the primary says that the replica is behind, at worst.
func worstLagOf(t *ag.Replica) (int64, bool) {
	if t.Remote == nil {
		return 0, false
	}

	return ag.WorstLag(t.Remote.Databases)
}

func requestCause(q *ag.Request) string {
	s := "requested"
	if q.By != "" {
		s = advice.RequestedBy + q.By
	}

	if q.Reason != "" {
		s += ": " + q.Reason
	}

	return s
}

func refusalSuffix(r refusal) string {
	if r.isZero() {
		return ""
	}

	return ": " + string(r.rule) + ": " + r.why
}

// answerRequest ends an order.
func (d *draft) answerRequest(q *ag.Request, result, reason, format string, args ...any) bool {
	events := recordRequestResult(&d.result.Memory, q, result, reason, fmt.Sprintf(format, args...), d.view.now)
	d.result.Events = append(d.result.Events, events...)

	return false
}

func recordRequestResult(m *ag.Memory, q *ag.Request, result, reason, message string, now time.Time) []ag.Event {
	m.LastResult = &ag.Result{
		ID:          q.ID,
		Kind:        q.Kind,
		Target:      q.Target,
		Result:      result,
		Reason:      reason,
		Message:     message,
		CompletedAt: now,
	}
	m.HandledRequest = q.ID

	if result != ResultRefused {
		return nil
	}

	return []ag.Event{{
		Type:    ag.EventWarning,
		Reason:  ag.EventRefused,
		Message: fmt.Sprintf("Failover request %s was refused: %s", q.ID, message),
	}}
}

// Refuse answers an order to fail over while the group has not been created: there is nothing to promote,
// and the order would be carried out by surprise later.
func Refuse(m *ag.Memory, q *ag.Request, blocks []ag.Block, now time.Time) []ag.Event {
	if q == nil || q.Kind != requestFailover || q.ID == m.HandledRequest {
		return nil
	}

	if len(blocks) == 0 {
		return recordRequestResult(m, q, ResultRefused, ag.ReasonNotInitialized, notCreated, now)
	}

	return recordRequestResult(m, q, ResultRefused, blocks[0].Reason, blocks[0].Message, now)
}

const notCreated = "the group has not been created yet"
