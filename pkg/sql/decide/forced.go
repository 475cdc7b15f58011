package decide

import (
	"cmp"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// whyCannotForce is why this replica cannot even be forced.
func (v *view) whyCannotForce(t *ag.Replica) refusal {
	switch {
	case t == nil:
		return newRefusal("R12", "it is not in the spec")
	case t.Mode == ag.ModeConfigurationOnly:
		return newRefusal("R12", "it is %s", modeText(t.Mode))
	case !isReachable(t):
		return newRefusal("R12", "%s", unreachableText(t))
	case !v.whyNotThisReplica(t).isZero():
		return v.whyNotThisReplica(t)
	case t.Fenced:
		return newRefusal("R12", "it is fenced")
	case runOf(t).Zero():
		return newRefusal("R12", "its instance manager does not answer: no run can be granted the Lease")
	}

	for _, d := range t.Local.Databases {
		if d.Sync == ag.SyncReverting || d.Sync == ag.SyncInitializing {
			return newRefusal("R12", "database %s is %s: forcing it now can leave it unable to start (FG 4.9)",
				d.Name, d.Sync)
		}

		if !isInGroup(t, d.Name) {
			return newRefusal("R12",
				"its copy of database %s does not belong to the group: it would be PRIMARY without that database",
				d.Name)
		}
	}

	return refusal{}
}

// isInGroup: this server's copy of a database of the group belongs to the group. One that is
// being seeded, or was left behind by DROP and has not joined again, does not (FG 1.7).
func isInGroup(t *ag.Replica, name string) bool {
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
	g := grantOptions{to: t}
	if v.proofOfDeath(v.authority.Holder) != "" {
		g.previousEndedBy = ag.ProofDeath
	}

	next := v.grantLease(g)
	next.Operation = v.newOperation(
		ag.OperationForced, ag.PhaseFencing, v.authority.LastPrimary, t.Name, cause, v.timing.D()+recoverySlack*second,
		req,
	)
	seal := v.sealManagers(t, next.Epoch, true)
	d.addAction(seal)
	d.addAction(ag.Swap{Next: next, Why: "force " + t.Name + ": " + cause, Result: v.runningResult(next.Operation)})
	d.addEvent(ag.EventWarning, ag.EventGranted, "Forcing %s to primary; what it lacks is lost: %s", t.Name, cause)

	if why := v.whyHolderMayStillWrite(); why != "" {
		d.addEvent(ag.EventWarning, ag.ReasonTwoPrimaries,
			"While it is cut off, %s, beside %s: stop its server or its node to end that", why, t.Name)
	}

	d.checkAgainSoon("the fence")

	return true
}

// finishForced promotes the target of an unfinished FORCE that has won an election since. FAILOVER
// would lose the same commits, but suspend no copy and record no loss.
func (v *view) finishForced(d *draft, t *ag.Replica, req *ag.Request) bool {
	cause := "the forced failover to " + t.Name + " was interrupted"
	if req != nil { // one that accepts no loss
		return d.answerRequest(req, ResultRefused, ag.ReasonNoSafeCandidate,
			"%s, and cannot be finished without data loss%s",
			cause, v.forceAdvice(t.Name))
	}

	if x := v.whyCannotForce(t); !x.isZero() {
		d.addBlock(ag.ReasonNoSafeCandidate, x.rule, t.Name, "%s, and cannot be finished: %s", cause, x.why)
		return true
	}

	return v.startForced(d, t, cause, nil)
}

// continueForcedFencing waits for the fence, without an election.
func (v *view) continueForcedFencing(d *draft, op *ag.Operation) bool {
	t := v.snapshot.Find(op.Target)
	if x := v.whyCannotForce(t); !x.isZero() || !isCertainlyRun(t, v.authority.Holder) {
		if !v.isOverdue(op) {
			d.reportFinding(op.Target, ag.SymptomNone, "%s", cmp.Or(x.why, "it restarted"))
			d.checkAgainSoon("%s to be ready", op.Target)

			return true
		}

		return v.cancelForced(d, op, t, cmp.Or(x.why, "the target restarted"))
	}

	if v.recordEarlyForce(d, op, t) {
		return true
	}

	fences := v.fencesOfOldHolders()
	if v.takeOldPrimaryOffline(d, fences, t.Name) || v.cancelUnneededForce(d, op) {
		return true
	}

	if v.awaitFence(d, fences) {
		return true
	}

	return v.sendPromotion(d, op, t, true, fences)
}

// forceByPolicy is the only automatic road to FORCE: allowDataLoss, after no client could
// write and no replica could be promoted for forceFailoverGracePeriodSeconds.
func (v *view) forceByPolicy(d *draft) bool {
	if !v.policy.AllowDataLoss ||
		v.input.Memory.BlockedSince.IsZero() ||
		(v.authority.Operation != nil && v.mayOnlyRepromote(v.authority.Operation)) {
		return false
	}

	if v.awaitChoiceOfHistory(d) {
		return false
	}

	// The status keeps whole seconds: what it remembers may have been up to one later.
	if left := v.policy.ForceAfter + second - v.now.Sub(v.lastPossibleCommit(d)); left > 0 {
		d.checkAgainIn(left, "the grace period before a forced failover")
		return false
	}

	if v.snapshot.Partial() {
		d.checkAgainSoon("the replicas with slow views, which may make a loss unnecessary")
		return false
	}

	if why := v.whyHolderMayStillWrite(); why != "" {
		d.addBlock(ag.ReasonOldPrimaryNotFenced, "R22", v.authority.Holder.Replica,
			"no replica is forced to primary: %s", why)

		return false
	}

	var best *ag.Replica
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if p := v.policyOf(r.Name); p == nil || !v.whyCannotForce(r).isZero() {
			continue
		}

		if v.wasNewestPrimary(r) {
			best = r
			break
		}

		if why := v.whyLossExceedsLimit(r); why != "" {
			d.addBlock(ag.ReasonDataLossNotBounded, "", r.Name, "it is not forced: %s", why)
			continue
		}

		if best == nil || v.losesLess(r, best) {
			best = r
		}
	}

	if best == nil {
		return false
	}

	return v.startForced(d, best,
		"allowDataLoss: no replica could be promoted without data loss for "+humanize.Duration(v.policy.ForceAfter),
		nil)
}

// wasNewestPrimary: this replica was, or may have been, primary last, and is on its own volume. It lacks nothing that
// another one has, whatever its mode, its number and how far the others are.
func (v *view) wasNewestPrimary(r *ag.Replica) bool {
	names := v.possiblePrimaries()

	return len(names) > 0 && r.Name == names[len(names)-1] && !v.hasUnknownLaterPromotion(r.Local.Sequence) &&
		(r.Mode == ag.ModeAsynchronous || v.whyNotOnOwnVolume(r).isZero())
}

// lastPossibleCommit is the latest moment at which anybody can have acknowledged a commit: a promotion may
// have come through unseen after the group was found blocked, and its target have died since.
func (v *view) lastPossibleCommit(d *draft) time.Time {
	m := &d.result.Memory

	until := laterOf(v.input.Memory.BlockedSince, v.failsafeValidUntil())
	op := v.authority.Operation
	switch {
	case !m.HeadlessSince.IsZero():
		return laterOf(until, m.HeadlessSince)
	case op != nil && op.Phase != ag.PhasePromoting:
		return v.now // an earlier holder is not fenced yet
	case op != nil && len(op.Steps) > 0:
		until = laterOf(until, op.Steps[len(op.Steps)-1].At) // FAILOVER was sent then
	}

	if v.holderState() != holderUnreachable {
		return until
	}

	renewed := v.now.Add(-v.timeSince(v.watch.Seen))
	if f := m.PrimaryFailure; f != nil && f.Renewals == v.authority.Renewals && f.Since.Before(renewed) {
		renewed = f.Since // known from before this process began
	}

	return laterOf(until, renewed.Add(v.timing.D()))
}

// failsafeValidUntil is how long a holder that the API server does not hear may have written on the word of its
// peers, also one that has died since. A peer that has started since does not remember its word, which counts
// until that start where nothing else tells when the holder ended.
func (v *view) failsafeValidUntil() time.Time {
	var until time.Time
	ended := v.holderState() == holderDead
	for i := range v.snapshot.Replicas {
		switch m := v.snapshot.Replicas[i].Manager; {
		case m.Reach != ag.ReachOK:
		case m.Answered():
			until = laterOf(until, v.now.Add(v.timing.A-m.LastFailsafeAgo))
		case !ended:
			until = laterOf(until, v.now.Add(v.timing.A-m.StartedAgo))
		}
	}

	return until
}

func laterOf(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}

	return b
}

// whyHolderMayStillWrite is why the end of the present holder could not be proven, or nothing: it is not dead, and
// too few managers answer that could refuse it.
func (v *view) whyHolderMayStillWrite() string {
	if v.authority.Holder.Zero() || v.holderState() != holderUnreachable || v.omits("R22 force") {
		return ""
	}

	var open []string
	for _, name := range v.authority.Rule.Names() {
		if r := v.snapshot.Find(name); name != v.authority.Holder.Replica &&
			(r == nil || r.Manager.Reach != ag.ReachOK) {
			open = append(open, name)
		}
	}

	return v.mayWriteWithText(v.authority.Holder.Replica, open)
}

// losesLess: synchronous before asynchronous, then one that has followed the last primary before one whose
// own promotion was passed over (its number may be the higher one), then the higher number, then the one
// that is not behind.
func (v *view) losesLess(a, b *ag.Replica) bool {
	if sa, sb := a.Mode == ag.ModeSynchronous, b.Mode == ag.ModeSynchronous; sa != sb {
		return sa
	}

	if sa, sb := slices.Contains(v.authority.Stale, a.Name), slices.Contains(v.authority.Stale, b.Name); sa != sb &&
		v.authority.LastPrimary != a.Name &&
		v.authority.LastPrimary != b.Name {
		return sb
	}

	if a.Mode == ag.ModeSynchronous && a.Local.Sequence != b.Local.Sequence {
		return a.Local.Sequence > b.Local.Sequence
	}

	return b.Behind(a) && !a.Behind(b)
}
