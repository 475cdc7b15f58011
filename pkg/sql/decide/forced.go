package decide

import (
	"cmp"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// forcible is why this replica cannot even be forced.
func (v *view) forcible(t *ag.Replica) refusal {
	switch {
	case t == nil:
		return refuse("R12", "it is not in the spec")
	case t.Mode == ag.ModeConfigurationOnly:
		return refuse("R12", "it is %s", modeText(t.Mode))
	case !reached(t):
		return refuse("R12", "%s", reachText(t))
	case !v.itself(t).none():
		return v.itself(t)
	case t.Fenced:
		return refuse("R12", "it is fenced")
	case runOf(t).Zero():
		return refuse("R12", "its instance manager does not answer: no run can be granted the Lease")
	}

	for _, d := range t.Local.Databases {
		if d.Sync == ag.SyncReverting || d.Sync == ag.SyncInitializing {
			return refuse("R12", "database %s is %s: forcing it now can leave it unable to start (FG 4.9)",
				d.Name, d.Sync)
		}

		if !grouped(t, d.Name) {
			return refuse("R12",
				"its copy of database %s does not belong to the group: it would be PRIMARY without that database",
				d.Name)
		}
	}

	return refusal{}
}

// grouped: this server's copy of a database of the group belongs to the group. One that is
// being seeded, or was left behind by DROP and has not joined again, does not (FG 1.7).
func grouped(t *ag.Replica, name string) bool {
	for _, u := range t.Local.UserDatabases {
		if u.Name == name {
			return u.Grouped
		}
	}

	return false
}

// startForced is FORCE, by a person's word or by the policy's: the loss was stated
// before. It still takes the whole fence.
func (v *view) startForced(d *draft, t *ag.Replica, cause string, req *ag.Request) bool {
	g := grant{to: t}
	if v.dead(v.auth.Holder) != "" {
		g.previous = ag.ProofDeath
	}

	next := v.grant(g)
	next.Operation = v.newOperation(
		ag.OperationForced, ag.PhaseFencing, v.auth.LastPrimary, t.Name, cause, v.tm.D()+recoverySlack*second, req,
	)
	seal := v.seal(t, next.Epoch, true)
	d.do(seal)
	d.do(ag.Swap{Next: next, Why: "force " + t.Name + ": " + cause, Result: v.running(next.Operation)})
	d.event(ag.EventWarning, ag.EventGranted, "Forcing %s to primary; what it lacks is lost: %s", t.Name, cause)

	if why := v.livesOn(); why != "" {
		d.event(ag.EventWarning, ag.ReasonTwoPrimaries,
			"While it is cut off, %s, beside %s: stop its server or its node to end that", why, t.Name)
	}

	d.soon("the fence")

	return true
}

// finishForced promotes the target of an unfinished FORCE that has won an election since. FAILOVER
// would lose the same commits, but suspend no copy and record no loss.
func (v *view) finishForced(d *draft, t *ag.Replica, req *ag.Request) bool {
	cause := "the forced failover to " + t.Name + " was interrupted"
	if req != nil { // one that accepts no loss
		return d.answer(req, ResultRefused, ag.ReasonNoSafeCandidate, "%s, and cannot be finished without data loss%s",
			cause, v.force(t.Name))
	}

	if x := v.forcible(t); !x.none() {
		d.block(ag.ReasonNoSafeCandidate, x.rule, t.Name, "%s, and cannot be finished: %s", cause, x.why)
		return true
	}

	return v.startForced(d, t, cause, nil)
}

// fencingForced waits for the fence, without an election.
func (v *view) fencingForced(d *draft, op *ag.Operation) bool {
	t := v.snap.Find(op.Target)
	if x := v.forcible(t); !x.none() || !certainlyRun(t, v.auth.Holder) {
		if !v.overdue(op) {
			d.find(op.Target, ag.SymptomNone, "%s", cmp.Or(x.why, "it restarted"))
			d.soon("%s to be ready", op.Target)

			return true
		}

		return v.cancelForced(d, op, t, cmp.Or(x.why, "the target restarted"))
	}

	if v.recordEarlyForce(d, op, t) {
		return true
	}

	fences := v.fences()
	if v.offlineOld(d, fences, t.Name) || v.lapse(d, op) {
		return true
	}

	if v.awaitFence(d, fences) {
		return true
	}

	return v.promote(d, op, t, true, fences)
}

// forcedByPolicy is the only automatic road to FORCE: allowDataLoss, after no client could
// write and no replica could be promoted for forceFailoverGracePeriodSeconds.
func (v *view) forcedByPolicy(d *draft) bool {
	if !v.pol.AllowDataLoss ||
		v.in.Memory.BlockedSince.IsZero() ||
		(v.auth.Operation != nil && v.onlyAgain(v.auth.Operation)) {
		return false
	}

	if v.awaitChoiceOfHistory(d) {
		return false
	}

	// The status keeps whole seconds: what it remembers may have been up to one later.
	if left := v.pol.ForceAfter + second - v.now.Sub(v.writtenUntil(d)); left > 0 {
		d.wait(left, "the grace period before a forced failover")
		return false
	}

	if v.snap.Partial() {
		d.soon("the replicas with slow views, which may make a loss unnecessary")
		return false
	}

	if why := v.livesOn(); why != "" {
		d.block(ag.ReasonOldPrimaryNotFenced, "R22", v.auth.Holder.Replica, "no replica is forced to primary: %s", why)
		return false
	}

	var best *ag.Replica
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if p := v.policyOf(r.Name); p == nil || !v.forcible(r).none() {
			continue
		}

		if v.wasNewest(r) {
			best = r
			break
		}

		if why := v.tooFarBehind(r); why != "" {
			d.block(ag.ReasonDataLossNotBounded, "", r.Name, "it is not forced: %s", why)
			continue
		}

		if best == nil || v.lessLoss(r, best) {
			best = r
		}
	}

	if best == nil {
		return false
	}

	return v.startForced(d, best,
		"allowDataLoss: no replica could be promoted without data loss for "+humanize.Duration(v.pol.ForceAfter), nil)
}

// wasNewest: this replica was, or may have been, primary last, and is on its own volume. It lacks nothing that
// another one has, whatever its mode, its number and how far the others are.
func (v *view) wasNewest(r *ag.Replica) bool {
	names := v.mayHaveWritten()

	return len(names) > 0 && r.Name == names[len(names)-1] && !v.overtaken(r.Local.Sequence) &&
		(r.Mode == ag.ModeAsynchronous || v.answersOwnVolume(r).none())
}

// writtenUntil is the latest moment at which anybody can have acknowledged a commit: a promotion may
// have come through unseen after the group was found blocked, and its target have died since.
func (v *view) writtenUntil(d *draft) time.Time {
	m := &d.d.Memory

	until := latest(v.in.Memory.BlockedSince, v.vouchedUntil())
	op := v.auth.Operation
	switch {
	case !m.HeadlessSince.IsZero():
		return latest(until, m.HeadlessSince)
	case op != nil && op.Phase != ag.PhasePromoting:
		return v.now // an earlier holder is not fenced yet
	case op != nil && len(op.Steps) > 0:
		until = latest(until, op.Steps[len(op.Steps)-1].At) // FAILOVER was sent then
	}

	if v.standing() != holderSilent {
		return until
	}

	renewed := v.now.Add(-v.since(v.watch.Seen))
	if f := m.PrimaryFailure; f != nil && f.Renewals == v.auth.Renewals && f.Since.Before(renewed) {
		renewed = f.Since // known from before this process began
	}

	return latest(until, renewed.Add(v.tm.D()))
}

// vouchedUntil is how long a holder that the API server does not hear may have written on the word of its
// peers, also one that has died since. A peer that has started since does not remember its word, which counts
// until that start where nothing else tells when the holder ended.
func (v *view) vouchedUntil() time.Time {
	var until time.Time
	ended := v.standing() == holderDead
	for i := range v.snap.Replicas {
		switch m := v.snap.Replicas[i].Manager; {
		case m.Reach != ag.ReachOK:
		case m.Answered():
			until = latest(until, v.now.Add(v.tm.A-m.LastFailsafeAgo))
		case !ended:
			until = latest(until, v.now.Add(v.tm.A-m.StartedAgo))
		}
	}

	return until
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}

	return b
}

// livesOn is why the end of the present holder could not be proven, or nothing: it is not dead, and
// too few managers answer that could refuse it.
func (v *view) livesOn() string {
	if v.auth.Holder.Zero() || v.standing() != holderSilent || v.without("R22 force") {
		return ""
	}

	var open []string
	for _, name := range v.auth.Rule.Names() {
		if r := v.snap.Find(name); name != v.auth.Holder.Replica && (r == nil || r.Manager.Reach != ag.ReachOK) {
			open = append(open, name)
		}
	}

	return v.together(v.auth.Holder.Replica, open)
}

// lessLoss: synchronous before asynchronous, then one that has followed the last primary before one whose
// own promotion was passed over (its number may be the higher one), then the higher number, then the one
// that is not behind.
func (v *view) lessLoss(a, b *ag.Replica) bool {
	if sa, sb := a.Mode == ag.ModeSynchronous, b.Mode == ag.ModeSynchronous; sa != sb {
		return sa
	}

	if sa, sb := slices.Contains(v.auth.Stale, a.Name), slices.Contains(v.auth.Stale, b.Name); sa != sb &&
		v.auth.LastPrimary != a.Name &&
		v.auth.LastPrimary != b.Name {
		return sb
	}

	if a.Mode == ag.ModeSynchronous && a.Local.Sequence != b.Local.Sequence {
		return a.Local.Sequence > b.Local.Sequence
	}

	return b.Behind(a) && !a.Behind(b)
}
