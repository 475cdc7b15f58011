package decide

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// A person's FAILOVER on a synchronised secondary (docs/adr/0018-failover-by-hand.md). The
// old primary may not notice: it stays PRIMARY and holds the Lease, and commits nothing, as
// its secondaries follow the other one. What the new one has acknowledged is in no older
// copy, so that it is never made stale: either it gets the Lease, or no replica is promoted.

// isOfAnotherPromotion: this replica's number is of another promotion than that of the primary, which
// writes. Its number before is what tells later whether it was complete.
func (v *view) isOfAnotherPromotion(r *ag.Replica) bool {
	p := v.confirmedPrimary()

	return p != nil &&
		v.authority.Operation == nil &&
		v.policy.External &&
		r.Name != p.Name &&
		r.Local.Sequence > p.Local.Sequence
}

// hasUnrecordedPromotion: it says PRIMARY, or did, in a promotion that the record does not know, on
// its own recorded volume, and the Lease was never taken from it. Its number tells: it is
// of a later promotion than the holder's. Where numbers do not tell promotions apart (FG 11
// no. 8), it is above the one recorded for it, and the replica calls itself the primary.
func (v *view) hasUnrecordedPromotion(x *ag.Replica) bool {
	if !v.policy.External || !v.authority.Exists || !v.whyNotOnOwnVolume(x).isZero() || v.isUnfenced(x.Name) {
		return false
	}

	h := v.leaseHolder()
	if h == nil || h.Name == x.Name || v.evidenceOfForce(x) != "" {
		return false
	}

	number := v.recordedSequence(h.Name)
	if isReachable(h) {
		number = h.Local.Sequence
	}

	later := x.Local.Sequence>>32 > number>>32
	if contains(v.authority.Stale, x.Name) {
		if v.hasAbandonedPromotion(x.Name) {
			return false
		}

		return (isPrimary(x) && later) || (v.isMarkedSynchronized(x) && (isPrimary(x) || later))
	}

	before := v.recordedSequence(x.Name)

	return later || (x.Local.Sequence>>32 == number>>32 && before > 0 && x.Local.Sequence > before &&
		(isPrimary(x) || x.NamesItself()))
}

// isMarkedSynchronized: in the configuration of the primary, which writes, every copy of this replica is
// marked as synchronised (sys.dm_hadr_database_replica_cluster_states.is_failover_ready). So
// long as that stands the primary has acknowledged nothing without it.
func (v *view) isMarkedSynchronized(x *ag.Replica) bool {
	p := v.confirmedPrimary()
	if p == nil || x.Remote == nil || len(p.Local.Databases) == 0 {
		return false
	}

	for _, db := range p.Local.Databases {
		if o := findDatabase(x.Remote.Databases, db.Name); o == nil || !o.FailoverReady {
			return false
		}
	}

	return true
}

// handleManualPrimaries deals with strays that a person has made PRIMARY; not known when there is
// none, or the holder is out and ruleTwoPrimaries follows it.
func (v *view) handleManualPrimaries(d *draft, strays []*ag.Replica) (claimed, known bool) {
	var x *ag.Replica
	for _, r := range strays {
		if _, entered := v.recordedManualPromotion(r.Name); entered || v.hasUnrecordedPromotion(r) {
			if len(strays) > 1 {
				d.addBlock(ag.ReasonTwoPrimaries, "", r.Name,
					"%d replicas report PRIMARY without the Lease, one of them in a later promotion: "+
						"take the wrong one offline manually", len(strays))

				return true, true
			}

			x = r
		}
	}

	st := v.holderState()
	if x == nil || v.holderIsNotPrimary(st) {
		return false, false
	}

	if _, entered := v.recordedManualPromotion(x.Name); !entered {
		v.recordManualPromotion(d, x,
			"was promoted manually, in a later promotion than that of "+v.authority.Holder.Replica)
		d.addEvent(ag.EventWarning, ag.ReasonTwoPrimaries, "%s was promoted manually; %s still holds the Lease",
			x.Name, v.authority.Holder.Replica)

		return true, true
	}

	if op := v.authority.Operation; op != nil {
		switch op.Phase {
		case ag.PhaseDemoting:
			return v.cancelOperation(d, op, x.Name+" was promoted manually"), true
		case ag.PhaseFencing:
			// The election chooses again, and its number is the highest.
			d.addAction(ag.TakeOffline{
				Replica: x.Name,
				Why:     "it was promoted manually while another replica is being promoted",
				Guard:   ag.Guard{Role: ag.RolePrimary},
			})
			d.checkAgainSoon("%s to be offline", x.Name)

			return true, true
		case ag.PhasePromoting, ag.PhasePublishing, ag.PhaseCreating:
		}

		return false, true
	}

	if st != holderWriting {
		d.addBlock(ag.ReasonPrimaryNotFollowed, "R9", x.Name, "it was promoted manually while %s holds the Lease: %s",
			v.authority.Holder.Replica, unreachableText(v.leaseHolder()))

		return false, true
	}

	return v.yieldToManualPrimary(d, x), true
}

// recordManualPromotion records a person's choice, with the number of the primary's configuration in
// which it is still marked as synchronised; or else the number that it had before itself. A
// stale one has none, unless it is marked: then it has caught up.
func (v *view) recordManualPromotion(d *draft, x *ag.Replica, why string) {
	next := v.authority.Clone()
	e := v.manualPromotionOf(x)
	switch {
	case v.isMarkedSynchronized(x):
		e = manualPromotionAfter(x, v.confirmedPrimary().Local.Sequence)
		next.Stale = withoutName(next.Stale, x.Name)
	case contains(v.authority.Stale, x.Name):
		e = manualPromotionAfter(x, 0)
	}

	next.Manual = append(next.Manual, e)
	next.MaybePrimary = append(withoutName(next.MaybePrimary, x.Name), x.Name)
	d.addAction(ag.Swap{Next: next, Why: x.Name + " " + why})
	d.checkAgainSoon("the holder to be taken offline")
}

// manualPromotionOf is the entry for x by the record alone. The number of one that was left out orders the promotions,
// and proves no more than none.
func (v *view) manualPromotionOf(x *ag.Replica) ag.ManualPromotion {
	e := manualPromotionAfter(x, v.recordedSequence(x.Name))
	if v.wasLeftOut(x.Name) {
		e.Before = 0
	}

	return e
}

func manualPromotionAfter(x *ag.Replica, before int64) ag.ManualPromotion {
	e := ag.ManualPromotion{Replica: x.Name, Before: before}
	e.Unordered = !wasPromotedSince(x, e)

	return e
}

// endedManualPromotions is a replica that was promoted manually and is no longer PRIMARY when it is first
// seen: its write lease was not renewed, for instance. It is RESOLVING, its configuration is
// of a later promotion than the primary's, and no promotion of the record explains that. Of
// several, which follow one another's promotion, it is the one that calls itself the primary. Where
// none does, and the replica that was promoted must be among them, it is one that is behind none of them: if
// the primary has acknowledged nothing without any, that replica lacked nothing.
func (v *view) endedManualPromotions() *ag.Replica {
	if len(v.authority.Manual) > 0 {
		return nil
	}

	for _, g := range v.authority.Abandoned {
		if g.After == 0 {
			return nil // how far our own promotion has come is not known yet
		}
	}

	var found []*ag.Replica
	for i := range v.snapshot.Replicas {
		x := &v.snapshot.Replicas[i]
		if x.Mode == ag.ModeSynchronous &&
			isReachable(x) &&
			x.Local.Role == ag.RoleResolving &&
			v.isOfAnotherPromotion(x) &&
			v.recordedSequence(x.Name) > 0 &&
			v.hasUnrecordedPromotion(x) &&
			!v.sequenceIsExplained(x) {
			if x.NamesItself() {
				return x
			}

			found = append(found, x)
		}
	}

	if len(found) == 1 {
		return found[0]
	}

	if slices.ContainsFunc(found, func(x *ag.Replica) bool { return !v.isMarkedSynchronized(x) }) ||
		!v.noOtherWasPromoted(found) {
		return nil
	}

	for _, x := range found {
		if !isBehindAny(x, found) {
			return x
		}
	}

	return nil
}

// noOtherWasPromoted: no replica but the holder and the found ones can have been promoted. Each says so itself: its own
// configuration, on its recorded volume, is not later than the primary's.
func (v *view) noOtherWasPromoted(found []*ag.Replica) bool {
	for _, name := range v.authority.Rule.Names() {
		r := v.snapshot.Find(name)
		if name == v.authority.Holder.Replica || slices.Contains(found, r) {
			continue
		}

		if !v.whyNotOnOwnVolume(r).isZero() || v.isOfAnotherPromotion(r) {
			return false
		}
	}

	return true
}

// manualFailoverGracePeriod is how long a holder that was taken out of office, alive and by no operation
// of ours, is not followed by an election: a person's FAILOVER on another replica may be
// under way there, and its statement does not show until it has taken effect.
const manualFailoverGracePeriod = 3 * second

// remainingWaitForManualFailover is what is left of it.
func (v *view) remainingWaitForManualFailover(st primaryState, since time.Time) time.Duration {
	if st != holderNotPrimary || !v.policy.External || !mayBeRun(v.leaseHolder(), v.authority.Holder) {
		return 0
	}

	return manualFailoverGracePeriod - timeBetween(since, v.now)
}

// settleManualPromotion: no replica says PRIMARY but the holder. Where it has been overtaken, it gives
// way all the same: its secondaries are the other's, and what that has acknowledged counts.
func (v *view) settleManualPromotion(d *draft) bool {
	if v.authority.Operation != nil || v.holderState() != holderWriting {
		return false
	}

	if x := v.endedManualPromotions(); x != nil {
		v.recordManualPromotion(d, x,
			"was primary for a while after a manual promotion: its configuration is of a later promotion than that of "+
				v.authority.Holder.Replica)

		return true
	}

	for _, e := range v.authority.Manual {
		x := v.snapshot.Find(e.Replica)
		if !hasOtherRole(x) || (!v.isOfAnotherPromotion(x) && !v.isContested(x)) {
			continue
		}

		why := v.whyHolderDoesNotYield(x, e)
		if why == "" {
			return v.yieldToManualPrimary(d, x)
		}

		d.reportFinding(x.Name, ag.SymptomNone, "it was promoted manually, and may have commits that %s lacks: %s",
			v.authority.Holder.Replica, why)

		if v.isContested(x) || v.noSecondaryIsConnected(v.leaseHolder()) {
			d.addBlock(ag.ReasonTwoPrimaries, "R12", x.Name,
				"it was promoted manually, and following %s would discard commits that it may have "+
					"acknowledged (%s): %s",
				v.authority.Holder.Replica, why, v.chooseHistoryAdvice(x.Name, v.authority.Holder.Replica))
		}
	}

	return false
}

// chooseHistoryAdvice is what a person does about two that may each have acknowledged what the other lacks.
func (v *view) chooseHistoryAdvice(x, other string) string {
	if r := v.snapshot.Find(x); isReachable(r) &&
		!v.whyCannotForce(r).isZero() &&
		v.whyCannotForce(v.snapshot.Find(other)).isZero() {
		return fmt.Sprintf("%s cannot be promoted now (%s); to keep %s, and lose the commits that only %s has: %s",
			x, v.whyCannotForce(r).why, other, x, v.commands().ForceFailover(other))
	}

	if !isReachable(v.snapshot.Find(other)) {
		other += " when it is back"
	}

	return "choose which replica to keep; commits that only the other one has are lost: " +
		advice.OrTo(v.commands().ForceFailover(x), other)
}

// refuseUntilChosen is a refusal that a person ends with a forced failover to one of two replicas.
func (v *view) refuseUntilChosen(x, other, format string, args ...any) refusal {
	return refusal{
		rule:         "R12",
		why:          fmt.Sprintf(format, args...) + ": " + v.chooseHistoryAdvice(x, other),
		forceTargets: []string{x, other},
	}
}

// isContested: a person's choice whose number does not tell its promotion apart, and that
// follows no other. The primary would take it back without a word, and undo in its copies what
// it has acknowledged (FG 4.8): where no proof settles it, it is left alone.
func (v *view) isContested(x *ag.Replica) bool {
	e, entered := v.recordedManualPromotion(x.Name)
	return entered && e.Unordered && hasOtherRole(x) && x.Local.Role != ag.RoleSecondary
}

// yieldToManualPrimary takes the holder offline, whose office the person's choice then gets; or the
// other one, where the holder has gone on without it. Neither becomes stale.
func (v *view) yieldToManualPrimary(d *draft, x *ag.Replica) bool {
	p := v.leaseHolder()

	e, _ := v.recordedManualPromotion(x.Name)
	why := v.whyHolderDoesNotYield(x, e)
	switch {
	case why == "":
		v.demotePrimary(d, p, x.Name+" was promoted manually, and its secondaries follow it")
		d.addEvent(ag.EventWarning, ag.EventDemoted, "%s was promoted manually and is followed: %s is taken offline",
			x.Name, p.Name)

		return true
	case p.Local.Sequence > e.Before && !v.acknowledgedNothingWithout(x, p.Name, e):
		d.addBlock(ag.ReasonTwoPrimaries, "R12", x.Name,
			"it was promoted manually, and %s: it is taken offline, and what it has acknowledged is on it alone", why)
		d.addAction(ag.TakeOffline{
			Replica: x.Name,
			Why:     "it is PRIMARY without the Lease",
			Guard:   ag.Guard{Role: ag.RolePrimary},
		})
		d.checkAgainSoon("%s to be offline", x.Name)

		return true
	}

	d.addBlock(ag.ReasonTwoPrimaries, "R13", x.Name,
		"it was promoted manually beside %s, which holds the Lease, and is not followed: %s", p.Name, why)
	d.checkAgainSoon("the secondaries to follow one of them")

	return true
}

// whyHolderDoesNotYield is why the holder, which is PRIMARY, does not give way to x, or nothing: it
// has changed nothing of the configuration since x was synchronized with it, so that it has
// acknowledged nothing without x; and so many follow x that it cannot any more (R13).
func (v *view) whyHolderDoesNotYield(x *ag.Replica, e ag.ManualPromotion) string {
	p := v.leaseHolder()
	if r := v.whyNotCounted(x); !r.isZero() {
		return r.why
	}

	switch {
	case x.Fenced:
		return "it is fenced"
	case runOf(x).Zero():
		return "its instance manager does not answer"
	case (e.Before == 0 || p.Local.Sequence != e.Before) && !v.acknowledgedNothingWithout(x, p.Name, e):
		return fmt.Sprintf("%s has continued without it (sequence number %d, that of %s was %d)",
			p.Name, p.Local.Sequence, x.Name, e.Before)
	}

	ns := len(v.authority.Rule.Set)

	need := max(min(ns-int(v.authority.Rule.K), ns-1), 1)
	have := 0
	for _, name := range v.authority.Rule.Names() {
		if r := v.snapshot.Find(name); name != p.Name && isReachable(r) && v.followsManualPrimary(r, x, p) {
			have++
		}
	}

	if have < need {
		return fmt.Sprintf("%d of %d needed synchronous replicas follow it", have, need)
	}

	return ""
}

// followsManualPrimary: r has x's configuration, or a later one, and not p's, which is an earlier one.
func (v *view) followsManualPrimary(r, x, p *ag.Replica) bool {
	if x.Local.Sequence>>32 > p.Local.Sequence>>32 {
		return r.Local.Sequence>>32 >= x.Local.Sequence>>32
	}

	return x.Local.Sequence > p.Local.Sequence && r.Local.Sequence >= x.Local.Sequence
}

// whyPrimaryIsDisputed is why no replica is elected, or nothing: one was promoted manually beside the
// last primary, and it is not proven that the one holds all that the other has acknowledged.
// It is proven where the last primary is no longer PRIMARY and stopped at the number at
// which the other left it: a synchronous secondary is dropped by a change of the
// configuration before anything is acknowledged without it. Or where it could not
// acknowledge anything without the other, or has become its secondary since.
func (v *view) whyPrimaryIsDisputed() refusal {
	for _, e := range v.authority.Manual {
		x := v.snapshot.Find(e.Replica)
		last := v.snapshot.Find(v.authority.LastPrimary)
		if target := v.targetPromotedBefore(x, e); target != "" {
			return v.refuseUntilChosen(e.Replica, target,
				"%s was promoted manually while %s was being promoted, which may have acknowledged "+
					"commits that it lacks",
				e.Replica, target)
		}

		if e.Replica == v.authority.LastPrimary {
			continue
		}

		switch {
		case !v.whyNotOnOwnVolume(x).isZero():
			return newRefusal("R12", "%s was promoted manually, and what it has acknowledged may be on it alone: %s",
				e.Replica, v.whyNotOnOwnVolume(x).why)
		case v.lastPrimaryIsDead() && e.Before >= v.recordedSequence(v.authority.LastPrimary) && !e.Unordered:
		case isPrimary(last):
			return newRefusal("R12", "%s was promoted manually beside %s, which is PRIMARY",
				e.Replica, v.authority.LastPrimary)
		case v.whyNotCounted(last).isZero() &&
			e.Unordered &&
			last.Local.Sequence >= x.Local.Sequence &&
			!v.lastPrimaryHasFollowed(last, x, e):
			return v.refuseUntilChosen(e.Replica, v.authority.LastPrimary,
				"%s was promoted manually beside %s, and their sequence numbers (%d and %d) do not tell which "+
					"is the later one",
				e.Replica, v.authority.LastPrimary, x.Local.Sequence, last.Local.Sequence)
		case v.acknowledgedNothingWithout(x, v.authority.LastPrimary, e):
		case !v.whyNotOnOwnVolume(last).isZero():
			return newRefusal("R12",
				"%s was promoted manually beside %s, which must respond first, "+
					"because it may have continued to write: %s",
				e.Replica, v.authority.LastPrimary, v.whyNotOnOwnVolume(last).why)
		case v.lastPrimaryHasFollowed(last, x, e):
		case e.Before == 0 || last.Local.Sequence != e.Before:
			return v.refuseUntilChosen(e.Replica, v.authority.LastPrimary,
				"%s was promoted manually beside %s, and each may have acknowledged what the other lacks%s",
				e.Replica, v.authority.LastPrimary, v.missingEvidenceText(x, v.authority.LastPrimary))
		}
	}

	return refusal{}
}

// targetPromotedBefore names a replica that the operator had told to become PRIMARY before x was promoted manually,
// and that may have acknowledged what x lacks; or nothing. The record does not call it the last primary yet.
func (v *view) targetPromotedBefore(x *ag.Replica, e ag.ManualPromotion) string {
	if !isReachable(x) {
		return ""
	}

	for _, name := range v.authority.MaybePrimary[:max(slices.Index(v.authority.MaybePrimary, x.Name), 0)] {
		if _, manual := v.recordedManualPromotion(name); manual || v.acknowledgedNothingWithout(x, name, e) {
			continue
		}

		if t := v.snapshot.Find(name); !v.whyNotOnOwnVolume(t).isZero() ||
			x.Behind(t) ||
			positionsAreIncomparable(x, t) {
			return name
		}
	}

	return ""
}

// acknowledgedNothingWithout: h was primary when x was promoted manually, and has acknowledged
// nothing since that x lacks. Every commit waits for k secondaries, and so many are left only
// if x is among them: of the others, fewer than k may have taken a configuration of h
// without x, which would have a higher number than x's last one before (FG 5.1). That x's
// number before is of an earlier promotion tells that it is one from before.
func (v *view) acknowledgedNothingWithout(x *ag.Replica, h string, e ag.ManualPromotion) bool {
	k := int(v.authority.Rule.K)
	if r := v.snapshot.Find(h); isReachable(r) {
		k = min(k, int(r.Local.RequiredToCommit))
	}

	if len(withoutName(withoutName(v.authority.Rule.Names(), h), x.Name)) < k && v.whyNotCounted(x).isZero() {
		return true // there is no other replica
	}

	if e.Before <= 0 || !wasPromotedSince(x, e) {
		return false
	}

	return len(v.possibleCommitPartners(x, h, e)) < k
}

// wasPromotedSince: x's number is of a later promotion than the one in which it was synchronized.
func wasPromotedSince(x *ag.Replica, e ag.ManualPromotion) bool {
	return x.Local.Sequence>>32 > e.Before>>32
}

// possibleCommitPartners are the synchronous replicas that may have hardened commits of h without x.
func (v *view) possibleCommitPartners(x *ag.Replica, h string, e ag.ManualPromotion) []string {
	var names []string
	for _, name := range v.authority.Rule.Names() {
		if z := v.snapshot.Find(name); name != h &&
			name != x.Name &&
			(!v.whyNotOnOwnVolume(z).isZero() || z.Local.Sequence > e.Before) {
			names = append(names, name)
		}
	}

	return names
}

// missingEvidenceText names the replicas whose answer might settle the dispute.
func (v *view) missingEvidenceText(x *ag.Replica, h string) string {
	s := ""
	for _, name := range v.authority.Rule.Names() {
		if z := v.snapshot.Find(name); name != h && name != x.Name && !v.whyNotOnOwnVolume(z).isZero() {
			s += fmt.Sprintf(", and %s, which might tell, does not count as an answer (%s)",
				name, v.whyNotOnOwnVolume(z).why)
		}
	}

	return s
}

// lastPrimaryHasFollowed: the last primary has become a secondary of x since. It has x's configuration, and
// every copy is on the recovery fork that began with x's promotion.
func (v *view) lastPrimaryHasFollowed(last, x *ag.Replica, e ag.ManualPromotion) bool {
	if last.Local.Sequence != x.Local.Sequence ||
		e.Before <= 0 ||
		!wasPromotedSince(x, e) ||
		len(x.Local.Databases) == 0 {
		return false
	}

	for _, db := range x.Local.Databases {
		if o := findDatabase(last.Local.Databases, db.Name); o == nil ||
			db.RecoveryFork == "" ||
			o.RecoveryFork != db.RecoveryFork {
			return false
		}
	}

	return true
}

// lastPrimaryIsDead: the last primary is the holder, and its run is proven dead.
func (v *view) lastPrimaryIsDead() bool {
	return v.authority.Holder.Replica == v.authority.LastPrimary &&
		v.proofOfDeath(v.authority.Holder) != "" &&
		!isReachable(v.snapshot.Find(v.authority.LastPrimary))
}

// manualPromotionIsOpen: a person's choice may still be ahead of the primary, whose number must then
// stay what it is, as the proofs compare it. One that has none of a later promotion any
// more, as it was rejoined for instance, does not mind.
func (v *view) manualPromotionIsOpen() bool {
	for _, e := range v.authority.Manual {
		if x := v.snapshot.Find(e.Replica); !hasOtherRole(x) || v.isOfAnotherPromotion(x) || v.isContested(x) {
			return true
		}
	}

	return false
}
