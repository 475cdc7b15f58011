package decide

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"reflect"
	"slices"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// input is one pass' input; it is nothing when the controller cannot read the Lease.
func (w *world) input() (Input, bool) {
	if !w.ctlUp || !w.canAPI("controller") {
		return Input{}, false
	}

	up := w.now - w.ctlSince

	return Input{
		Now:          epochStart.Add(w.now),
		Clock:        ag.Clock{Began: up, Ended: up},
		Observer:     w.observer,
		Authority:    w.lease.Clone(),
		Snapshot:     w.snapshot(),
		Policy:       w.policy,
		Memory:       w.memory,
		Watch:        w.watch,
		Request:      w.request,
		Omit:         w.omit,
		FailoverOnly: w.inDoubt,
	}, true
}

// pass is one turn of the controller; it returns what it did, as text.
func (w *world) pass() []string {
	in, ok := w.input()
	if !ok {
		return nil
	}

	if w.standby {
		w.watch = UpdateWatch(in.Watch, in.Authority, in.Clock, in.Policy.Timing.RenewInterval)
		return nil
	}

	d := Decide(in)
	w.invariants(in, d)
	w.memory = d.Memory
	w.watch = d.Watch
	var outcomes []ag.Outcome

	var lines []string
	var asked, answered []string
	for _, a := range d.Actions {
		if x, ok := a.(ag.Swap); ok {
			a = x.WithConfirmedPromises(asked, answered)
		}

		err := w.execute(a)
		line := a.String()
		if err != nil {
			line += " -> " + err.Error()
		}

		lines = append(lines, line)

		outcomes = append(outcomes, ag.Outcome{Action: a, Err: err, StartedAt: in.Now})
		if p, ok := a.(ag.Promise); ok {
			asked, answered = p.Replicas, p.ConfirmedReplicas(err)
			if len(answered) > 0 {
				continue
			}
		}

		if _, isReattach := a.(ag.Reattach); err != nil && !isReattach {
			break
		}
	}

	w.memory = RecordOutcomes(w.memory, outcomes, in.Now)
	w.memory.HighestChangeCount = max(w.memory.HighestChangeCount, w.lease.ChangeCount)

	return lines
}

// execute carries one action out on the model.
func (w *world) execute(a ag.Action) *ag.Error {
	reach := func(name string) (*server, *ag.Error) {
		s := w.find(name)
		if s == nil || !w.alive(s) || s.frozen || !w.linked("controller", name) {
			return nil, &ag.Error{Kind: ag.ErrTimeout, Message: "no answer from " + name}
		}

		return s, nil
	}
	guard := func(s *server, g ag.Guard) *ag.Error {
		if g.Role != "" && g.Role != s.role {
			return &ag.Error{Kind: ag.ErrGuard, Message: "the guard does not hold"}
		}

		return nil
	}
	switch a := a.(type) {
	case ag.Swap:
		if a.Next.Version != w.lease.Version && w.lease.Exists {
			return &ag.Error{Kind: ag.ErrConflict, Message: "the Lease has changed"}
		}

		renewals := w.lease.RenewalStamp
		w.lease = a.Next.Clone()
		w.lease.RenewalStamp = renewals
		w.lease.ChangeCount = max(w.lease.ChangeCount, w.snapshot().HighestChangeCount(), w.memory.HighestChangeCount) +
			1
		w.bumpLeaseVersion()
	case ag.Promote:
		return w.failover(a, reach, guard)
	case ag.TakeOffline:
		s, err := reach(a.Replica)
		if err != nil {
			return err
		}

		if err := guard(s, a.Guard); err != nil {
			return err
		}

		if w.beforeOffline != nil {
			w.beforeOffline(s)
		}

		w.offline(s)
	case ag.Promise:
		var first *ag.Error
		for _, name := range a.Replicas {
			s, err := reach(name)
			if err == nil {
				w.offline(s)
				continue
			}

			if first == nil {
				first = err
			}

			first.Failed = append(first.Failed, name)
		}

		return first
	case ag.Reseat:
		s, err := reach(a.Replica)
		if err != nil {
			return err
		}

		if err := guard(s, a.Guard); err != nil {
			return err
		}

		if s.latchedTill > 0 && w.now >= s.latchedTill {
			s.latched = false
		}

		if s.latched {
			return &ag.Error{
				Kind:    ag.ErrMsg,
				Number:  ag.MsgResourcePreviousError,
				Message: "the resource had an earlier error",
			}
		}

		if s.role == ag.RolePrimary {
			w.violation("a PRIMARY was re-seated: %s", s.name)
		}

		s.role = ag.RoleSecondary
		s.calls = ""
		w.takeBack(s)
	case ag.Reattach:
		var first *ag.Error
		for _, name := range a.Replicas {
			if err := w.execute(ag.Reseat{Replica: name}); first == nil {
				first = err
			}
		}

		return first
	case ag.RestartEndpoints:
		if len(a.Replicas) >= 2 {
			if s := w.find(a.Replicas[0]); s != nil && s.role == ag.RoleResolving {
				s.latched = false
			}
		}
	case ag.StartEndpoints:
		for _, name := range a.Replicas {
			if s := w.find(name); s != nil {
				s.endpoint = ag.EndpointStarted
			}
		}
	case ag.Reseed:
		if s := w.find(a.Replica); s != nil && len(a.Databases) > 0 {
			s.broken = false
			s.log = nil
			s.suspend = false
		}

		return w.execute(ag.Rejoin{Replica: a.Replica, Guard: a.Guard})
	case ag.Rejoin:
		s, err := reach(a.Replica)
		if err != nil {
			return err
		}

		if err := guard(s, a.Guard); err != nil {
			return err
		}

		w.offline(s)
		s.latched = false

		s.role = ag.RoleNone
		s.cfg = config{}
		if !w.join(s) {
			return &ag.Error{Kind: ag.ErrMsg, Number: 47106, Message: "the configuration did not arrive"}
		}
	case ag.SetRoleLabel:
		if w.labelsOff {
			return &ag.Error{Kind: ag.ErrAPI, Message: "denied by policy"}
		}

		w.setLabel(a)
	case ag.Seal:
		return w.seal(a)
	case ag.ResumeDatabase:
		s, err := reach(a.Replica)
		if err != nil {
			return err
		}

		s.suspend = w.held && !a.Held
	}

	return nil
}

func (w *world) offline(s *server) {
	if s.role == ag.RoleNone {
		return
	}

	s.tail = w.tail && (s.role == ag.RolePrimary || (s.tail && s.role == ag.RoleResolving))
	s.role = ag.RoleResolving
	s.becoming = 0
	s.waiting = nil
	s.pending = 0
	s.deaf = false
	s.lostOne = false
}

func (w *world) setLabel(a ag.SetRoleLabel) {
	w.find(a.Replica).label = a.Role
	n := 0
	for _, s := range w.servers {
		if s.label == ag.RolePrimary && !s.gone {
			n++
		}
	}

	if n > 1 {
		w.violation("two pods carry the primary's label")
	}

	if s := w.find(a.Replica); a.Role == ag.RolePrimary && s.role != ag.RolePrimary {
		w.violation("%s carries the primary's label and is %s", s.name, s.role)
	}
}

func (w *world) seal(a ag.Seal) *ag.Error {
	n := 0
	candidate := false
	for i, name := range a.Replicas {
		s := w.find(name)
		if s == nil || !w.alive(s) || !w.linked("controller", name) {
			continue
		}

		var ans lease.SealAnswer
		s.mgr, ans = s.mgr.TakeSeal(lease.Seal{AGUID: crUID, Epoch: a.Epoch, Version: a.Version}, w.now)
		if ans.OK {
			s.mgr = s.mgr.RecordNomination(a.Nominee, a.Epoch)
			s.disk = s.mgr.Persisted
			n++
			candidate = candidate || i == 0
		}
	}

	if n < a.Need || !candidate {
		return &ag.Error{Kind: ag.ErrUnreachable, Message: fmt.Sprintf("%d of %d seals", n, a.Need)}
	}

	return nil
}

// failover is FAILOVER or FORCE on the target (FG 4.1).
func (w *world) failover(
	a ag.Promote,
	reach func(string) (*server, *ag.Error),
	guard func(*server, ag.Guard) *ag.Error,
) *ag.Error {
	if len(w.lease.UnfencedGrants) > 0 {
		w.violation("FAILOVER on %s while %d grants are unfenced", a.Replica, len(w.lease.UnfencedGrants))
	}

	s, err := reach(a.Replica)
	if err != nil {
		return err
	}

	if err := guard(s, a.Guard); err != nil {
		return err
	}

	if w.promoteErr != nil {
		return w.promoteErr
	}

	if !a.Force && s.audit == ag.DatabaseRecoveryPending {
		return &ag.Error{Kind: ag.ErrMsg, Number: 35253, Message: "a database is in the wrong state"}
	}

	if !a.Force && (w.refuseAll || !s.cfg.has(s.name)) {
		return &ag.Error{Kind: ag.ErrMsg, Number: ag.MsgNotSynchronized, Message: "not synchronized"}
	}

	s.leaseEnd = max(s.leaseEnd, w.now+a.Lease)
	// one that is sent again begins anew
	s.becoming = w.now + w.slow
	s.forced = a.Force
	if a.Force && (w.policy.IsClusterTypeExternal || w.held) {
		for _, o := range w.servers {
			if o != s {
				o.suspend = true
			}
		}

		for x := range w.acked {
			if !a.Lossless && !containsInt(s.log, x) {
				w.lost[x] = true
			}
		}
	}

	if s.role == ag.RoleSecondary {
		s.role = ag.RoleResolving
	}

	if w.lateAnswers {
		return &ag.Error{Kind: ag.ErrTimeout, Message: "no answer from " + s.name + " in time"}
	}

	return nil
}

// invariants are checked after every pass of every scenario.
func (w *world) invariants(in Input, d ag.Decision) {
	w.checkOffers(d)
	w.checkOperationFields(in, d)

	disruptive := 0
	for _, a := range d.Actions {
		if a.Disruptive() {
			disruptive++
		}

		if r, ok := a.(ag.Reseat); ok && r.Replica == in.Authority.Holder.Replica {
			w.violation("the holder is re-seated")
		}

		if r, ok := a.(ag.Reattach); ok && slices.Contains(r.Replicas, in.Authority.Holder.Replica) {
			w.violation("the holder is reattached")
		}
	}

	if disruptive > 1 {
		w.violation("%d disruptive steps in one pass", disruptive)
	}

	w.promoteIsCovered(in, d)

	if w.sparse > 1 && int(w.now/beat)%w.sparse != 0 {
		return // random schedules check the costly ones now and then
	}

	if w.skipsIdlePass(d) {
		return
	}

	again := Decide(in)
	if diff := difference(d, again); diff != "" {
		w.violation("the same input gave another decision: %s", diff)
	}

	shuffled := in
	shuffled.Snapshot.Replicas = append([]ag.Replica(nil), in.Snapshot.Replicas...)
	rand.New(rand.NewSource(int64(w.now))).Shuffle(len(shuffled.Snapshot.Replicas), func(i, j int) {
		shuffled.Snapshot.Replicas[i], shuffled.Snapshot.Replicas[j] = shuffled.Snapshot.Replicas[j],
			shuffled.Snapshot.Replicas[i]
	})

	if diff := difference(d, Decide(shuffled)); diff != "" {
		w.violation("the order of the replicas changed the decision: %s", diff)
	}

	trip := Input{Omit: in.Omit}
	before, _ := json.Marshal(in)
	if err := json.Unmarshal(before, &trip); err != nil {
		w.violation("the input does not survive JSON: %v", err)
	} else if a, b := Explain(d), Explain(Decide(trip)); a != b {
		w.violation("after a JSON round trip: %s", cmp.Diff(a, b))
	}

	if after, _ := json.Marshal(in); string(after) != string(before) {
		w.violation("the input was changed")
	}

	forgetful := in
	forgetful.Memory = ag.Memory{}
	forgetful.Watch = ag.Watch{}
	w.promoteIsCovered(forgetful, Decide(forgetful))
}

// checksEveryPass is false in make test, which checks the costly invariants in only some passes without an action.
var checksEveryPass = long.Slow()

// idleSampleBeats is a prime, so that the sample does not keep step with the timers of the decision.
const idleSampleBeats = 47

func (w *world) skipsIdlePass(d ag.Decision) bool {
	isSampled := int(w.now/beat)%idleSampleBeats == 0

	return !checksEveryPass && len(d.Actions) == 0 && !isSampled
}

// difference is cmp.Diff, which is too slow to run on equal decisions in every pass.
func difference(a, b ag.Decision) string {
	if reflect.DeepEqual(a, b) {
		return ""
	}

	return cmp.Diff(a, b)
}

// promoteIsCovered: FAILOVER only behind a swap of the same pass that leaves nobody
// unfenced, to the holder that this swap names.
func (w *world) promoteIsCovered(in Input, d ag.Decision) {
	var swap *ag.Swap
	for _, a := range d.Actions {
		switch a := a.(type) {
		case ag.Swap:
			swap = &a
		case ag.Promote:
			if swap == nil ||
				len(swap.Next.UnfencedGrants) > 0 ||
				swap.Next.Holder.Replica != a.Replica ||
				swap.Next.Operation == nil ||
				swap.Next.Operation.Phase != ag.PhasePromoting ||
				swap.Next.Epoch != a.Epoch {
				w.violation("FAILOVER on %s is not covered by the record", a.Replica)
			}

			if a.Force &&
				in.Policy.IsClusterTypeExternal &&
				(!a.Lossless || a.Replica != in.Authority.LastPrimary) &&
				swap.Next.Operation.Kind != ag.OperationForced {
				w.violation("FORCE on %s without anybody's word", a.Replica)
			}
		}
	}
}

// runFor lets the world and the controller run, and collects what was done.
func (w *world) runFor(d time.Duration, note func(string)) {
	end := w.now + d
	for w.now < end {
		w.step()

		for _, l := range w.pass() {
			note(clock(w.now) + " " + l)
		}

		if len(w.violations) > 0 {
			return
		}
	}
}

// takeBack: where numbers do not tell promotions apart, a primary takes a replica back that was
// PRIMARY beside it, and what that had written goes under.
func (w *world) takeBack(s *server) {
	for _, p := range w.servers {
		if w.flat && p.role == ag.RolePrimary && w.connected(p, s) && s.cfg.seq >= p.cfg.seq {
			s.cfg = p.cfg.clone()
		}
	}
}
