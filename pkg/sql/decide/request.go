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
	q := v.in.Request
	if q == nil || q.Kind != requestFailover || q.ID == v.in.Memory.HandledRequest {
		return false
	}

	if last := v.in.Memory.LastResult; last != nil && last.ID == q.ID && last.Result == ResultRunning {
		return v.settle(d, q)
	}

	p := v.primary()
	if (p == nil &&
		v.auth.Holder.Replica != "" &&
		q.ExpectedPrimary != "" &&
		q.ExpectedPrimary != v.auth.Holder.Replica) ||
		(p != nil && q.ExpectedPrimary != "" && q.ExpectedPrimary != p.Name) {
		return d.answer(q, ResultRefused, ag.ReasonStaleView, "the primary is %s, not %s",
			cmp.Or(v.auth.Holder.Replica, "unknown"), q.ExpectedPrimary)
	}

	if p != nil && q.ExpectedSequence > 0 && p.Local.Sequence > 0 && q.ExpectedSequence != p.Local.Sequence {
		return d.answer(q, ResultRefused, ag.ReasonStaleView,
			"the group's configuration has sequence number %d now, not %d: look again",
			p.Local.Sequence, q.ExpectedSequence)
	}

	if q.Target != "" && v.snap.Find(q.Target) == nil {
		return d.answer(q, ResultRefused, ag.ReasonUnknownReplica, "there is no replica %s", q.Target)
	}

	if p != nil &&
		q.Target == p.Name &&
		q.AllowDataLoss &&
		(v.acknowledgesNothing(p) || v.openByHand()) &&
		v.pol.External {
		return v.startRenewal(d, p, ag.OperationForced, requestCause(q), q)
	}

	if p != nil && q.Target == p.Name {
		return d.answer(q, ResultDone, ag.ReasonAlreadyPrimary, "%s is primary already", p.Name)
	}

	if q.AllowDataLoss {
		if why := v.outdatedConsent(p); why != "" {
			d.d.Memory.Blocks = nil // they are over, and must not refuse the next request too
			return d.answer(q, ResultRefused, ag.ReasonStaleView, "%s. %s", why, lookAgain(v))
		}

		return v.requestForced(d, q, p)
	}

	if p != nil {
		return !v.in.FailoverOnly && v.requestPlanned(d, q, p)
	}

	return v.requestNow(d, q)
}

// orderedForce is a person's order that accepts data loss and has not been begun, or nil.
func (v *view) orderedForce() *ag.Request {
	q := v.in.Request
	m := v.in.Memory
	if q == nil ||
		q.Kind != requestFailover ||
		!q.AllowDataLoss ||
		q.ID == m.HandledRequest ||
		(m.LastResult != nil && m.LastResult.ID == q.ID) {
		return nil
	}

	return q
}

// settle: the order was begun and no operation runs any more, but its end was not
// recorded: the process that drove it was interrupted.
func (v *view) settle(d *draft, q *ag.Request) bool {
	p := v.primary()
	target := v.in.Memory.LastResult.Target
	if p != nil && (p.Name == q.Target || p.Name == target) {
		return d.answer(q, ResultDone, "", "%s is primary", p.Name)
	}

	if p == nil && v.standing() == holderSilent {
		return false // cannot tell yet
	}

	return d.answer(q, ResultFailed, ag.ReasonNoSafeCandidate, "the switchover to %s was aborted",
		cmp.Or(target, q.Target))
}

// requestPlanned moves a live primary.
func (v *view) requestPlanned(d *draft, q *ag.Request, p *ag.Replica) bool {
	target := q.Target
	if target == "" {
		target = v.plannedTarget()
	}

	if target == "" {
		return d.answer(q, ResultRefused, ag.ReasonNoSafeCandidate,
			"no replica can take over without data loss now: %s", v.readinessText(p.Name))
	}

	if x := v.plannedRefusal(v.snap.Find(target)); !x.none() {
		return d.answer(q, ResultRefused, ag.ReasonNoSafeCandidate, "%s: %s: %s", target, x.rule, x.why)
	}

	return v.startSwitchover(d, ag.OperationSwitchover, target, requestCause(q), v.pol.SwitchoverMax, q)
}

// plannedTarget is the replica to which a live primary would be moved, or nothing. One on a node that
// is being drained comes late, because the primary would have to move again; an upgrade comes last.
func (v *view) plannedTarget() string {
	if name := v.lastingTarget(); name != "" {
		return name
	}

	same := func(r *ag.Replica) bool { return !r.Upgrades(v.holder()) }
	for _, fits := range []func(*ag.Replica) bool{same, staying} {
		if name := v.targetAmong(fits); name != "" {
			return name
		}
	}

	return v.targetAmong(func(*ag.Replica) bool { return true })
}

// targetAmong is the best target of a switchover among the replicas that pass the test, or nothing.
func (v *view) targetAmong(fits func(*ag.Replica) bool) string {
	p := v.holder()

	b := v.elect(question{without: []string{p.Name}, live: true})
	best := ""
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if r.Name == p.Name || r.Mode != ag.ModeSynchronous || !fits(r) || !v.plannedRefusal(r).none() {
			continue
		}

		if pol := v.policyOf(r.Name); pol == nil || !pol.Auto {
			continue
		}

		if r.Name == b.winner && !r.Upgrades(p) {
			return r.Name
		}

		if was := v.snap.Find(best); was == nil ||
			was.Upgrades(r) ||
			((r.Name == b.winner || was.RedoesLonger(r)) && !r.Upgrades(was)) {
			best = r.Name
		}
	}

	return best
}

// requestNow: the primary does not answer, or there is none, and a person does not want
// to wait for the suspicion to ripen. All other rules hold.
func (v *view) requestNow(d *draft, q *ag.Request) bool {
	if !v.pol.External {
		return d.answer(q, ResultRefused, ag.ReasonAutomaticFailoverOff,
			"clusterType NONE moves only a primary that answers; without one only a failover that accepts data "+
				"loss is possible")
	}

	b := v.elect(question{planned: true})
	if b.winner == "" {
		return d.answer(q, ResultRefused, b.reason, "%s: %s", b.rule, b.why)
	}

	if q.Target != "" && q.Target != b.winner {
		x, _ := b.refusalOf(q.Target)

		return d.answer(
			q, ResultRefused, ag.ReasonNoSafeCandidate, "%s would win, not %s%s", b.winner, q.Target, colon(x),
		)
	}

	return v.startFailover(d, b, ag.OperationFailover, requestCause(q), q)
}

// requestForced: a person accepts the loss.
func (v *view) requestForced(d *draft, q *ag.Request, p *ag.Replica) bool {
	t := v.snap.Find(q.Target)
	if q.Target == "" {
		return d.answer(q, ResultRefused, ag.ReasonUnknownReplica,
			"a failover that accepts data loss must name its target")
	}

	if x := v.forcible(t); !x.none() {
		if p == nil && v.fullest() == nil {
			x.why += v.saveCopy("; bring back another replica; if that is not possible, ")
		}

		return d.answer(q, ResultRefused, ag.ReasonNoSafeCandidate, "%s: %s: %s", q.Target, x.rule, x.why)
	}

	if p != nil && v.plannedRefusal(t).none() {
		// Nothing need be lost: the planned path.
		return v.startSwitchover(d, ag.OperationSwitchover, t.Name, requestCause(q), v.pol.SwitchoverMax, q)
	}

	if q.MaxLossSeconds > 0 {
		lag, known := lagOf(t)
		if !known {
			return d.answer(q, ResultRefused, ag.ReasonDataLossNotBounded,
				"%s: how far it is behind is not known, and at most %ds may be lost", t.Name, q.MaxLossSeconds)
		}

		if lag > int64(q.MaxLossSeconds) {
			return d.answer(q, ResultRefused, ag.ReasonDataLossNotBounded,
				"%s is %ds behind, and at most %ds may be lost", t.Name, lag, q.MaxLossSeconds)
		}
	}

	return v.startForced(d, t, requestCause(q), q)
}

// lagOf is how far the primary says that the replica is behind, at worst.
func lagOf(t *ag.Replica) (int64, bool) {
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

func colon(r refusal) string {
	if r.none() {
		return ""
	}

	return ": " + string(r.rule) + ": " + r.why
}

// answer ends an order.
func (d *draft) answer(q *ag.Request, result, reason, format string, args ...any) bool {
	events := answer(&d.d.Memory, q, result, reason, fmt.Sprintf(format, args...), d.v.now)
	d.d.Events = append(d.d.Events, events...)

	return false
}

func answer(m *ag.Memory, q *ag.Request, result, reason, message string, now time.Time) []ag.Event {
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
		return answer(m, q, ResultRefused, ag.ReasonNotInitialized, notCreated, now)
	}

	return answer(m, q, ResultRefused, blocks[0].Reason, blocks[0].Message, now)
}

const notCreated = "the group has not been created yet"
