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

// beyond: this replica's number is of another promotion than that of the primary, which
// writes. Its number before is what tells later whether it was complete.
func (v *view) beyond(r *ag.Replica) bool {
	p := v.primary()

	return p != nil &&
		v.auth.Operation == nil &&
		v.pol.External &&
		r.Name != p.Name &&
		r.Local.Sequence > p.Local.Sequence
}

// laterPromotion: it says PRIMARY, or did, in a promotion that the record does not know, on
// its own recorded volume, and the Lease was never taken from it. Its number tells: it is
// of a later promotion than the holder's. Where numbers do not tell promotions apart (FG 11
// no. 8), it is above the one recorded for it, and the replica calls itself the primary.
func (v *view) laterPromotion(x *ag.Replica) bool {
	if !v.pol.External || !v.auth.Exists || !v.answersOwnVolume(x).none() || v.unfenced(x.Name) {
		return false
	}

	h := v.holder()
	if h == nil || h.Name == x.Name || v.forcedEvidence(x) != "" {
		return false
	}

	number := v.recordedSequence(h.Name)
	if reached(h) {
		number = h.Local.Sequence
	}

	later := x.Local.Sequence>>32 > number>>32
	if contains(v.auth.Stale, x.Name) {
		if v.givenUp(x.Name) {
			return false
		}

		return (isPrimary(x) && later) || (v.marked(x) && (isPrimary(x) || later))
	}

	before := v.recordedSequence(x.Name)

	return later || (x.Local.Sequence>>32 == number>>32 && before > 0 && x.Local.Sequence > before &&
		(isPrimary(x) || x.NamesItself()))
}

// marked: in the configuration of the primary, which writes, every copy of this replica is
// marked as synchronised (sys.dm_hadr_database_replica_cluster_states.is_failover_ready). So
// long as that stands the primary has acknowledged nothing without it.
func (v *view) marked(x *ag.Replica) bool {
	p := v.primary()
	if p == nil || x.Remote == nil || len(p.Local.Databases) == 0 {
		return false
	}

	for _, db := range p.Local.Databases {
		if o := database(x.Remote.Databases, db.Name); o == nil || !o.FailoverReady {
			return false
		}
	}

	return true
}

// chosenByHand deals with strays that a person has made PRIMARY; not known when there is
// none, or the holder is out and ruleTwoPrimaries follows it.
func (v *view) chosenByHand(d *draft, strays []*ag.Replica) (claimed, known bool) {
	var x *ag.Replica
	for _, r := range strays {
		if _, entered := v.byHand(r.Name); entered || v.laterPromotion(r) {
			if len(strays) > 1 {
				d.block(ag.ReasonTwoPrimaries, "", r.Name,
					"%d replicas report PRIMARY without the Lease, one of them in a later promotion: "+
						"take the wrong one offline manually", len(strays))

				return true, true
			}

			x = r
		}
	}

	st := v.standing()
	if x == nil || v.holderIsOut(st) {
		return false, false
	}

	if _, entered := v.byHand(x.Name); !entered {
		v.enterByHand(d, x, "was promoted manually, in a later promotion than that of "+v.auth.Holder.Replica)
		d.event(ag.EventWarning, ag.ReasonTwoPrimaries, "%s was promoted manually; %s still holds the Lease",
			x.Name, v.auth.Holder.Replica)

		return true, true
	}

	if op := v.auth.Operation; op != nil {
		switch op.Phase {
		case ag.PhaseDemoting:
			return v.cancel(d, op, x.Name+" was promoted manually"), true
		case ag.PhaseFencing:
			// The election chooses again, and its number is the highest.
			d.do(ag.TakeOffline{
				Replica: x.Name,
				Why:     "it was promoted manually while another replica is being promoted",
				Guard:   ag.Guard{Role: ag.RolePrimary},
			})
			d.soon("%s to be offline", x.Name)

			return true, true
		case ag.PhasePromoting, ag.PhasePublishing, ag.PhaseCreating:
		}

		return false, true
	}

	if st != holderWriting {
		d.block(ag.ReasonPrimaryNotFollowed, "R9", x.Name, "it was promoted manually while %s holds the Lease: %s",
			v.auth.Holder.Replica, reachText(v.holder()))

		return false, true
	}

	return v.overtake(d, x), true
}

// enterByHand records a person's choice, with the number of the primary's configuration in
// which it is still marked as synchronised; or else the number that it had before itself. A
// stale one has none, unless it is marked: then it has caught up.
func (v *view) enterByHand(d *draft, x *ag.Replica, why string) {
	next := v.auth.Clone()
	e := v.choice(x)
	switch {
	case v.marked(x):
		e = choiceAfter(x, v.primary().Local.Sequence)
		next.Stale = less(next.Stale, x.Name)
	case contains(v.auth.Stale, x.Name):
		e = choiceAfter(x, 0)
	}

	next.ByHand = append(next.ByHand, e)
	next.MaybePrimary = append(less(next.MaybePrimary, x.Name), x.Name)
	d.do(ag.Swap{Next: next, Why: x.Name + " " + why})
	d.soon("the holder to be taken offline")
}

// choice is the entry for x by the record alone. The number of one that was left out orders the promotions,
// and proves no more than none.
func (v *view) choice(x *ag.Replica) ag.ByHand {
	e := choiceAfter(x, v.recordedSequence(x.Name))
	if v.wasLeftOut(x.Name) {
		e.Before = 0
	}

	return e
}

func choiceAfter(x *ag.Replica, before int64) ag.ByHand {
	e := ag.ByHand{Replica: x.Name, Before: before}
	e.Unordered = !later(x, e)

	return e
}

// wasByHand is a replica that was promoted manually and is no longer PRIMARY when it is first
// seen: its write lease was not renewed, for instance. It is RESOLVING, its configuration is
// of a later promotion than the primary's, and no promotion of the record explains that. Of
// several, which follow one another's promotion, it is the one that calls itself the primary. Where
// none does, and the replica that was promoted must be among them, it is one that is behind none of them: if
// the primary has acknowledged nothing without any, that replica lacked nothing.
func (v *view) wasByHand() *ag.Replica {
	if len(v.auth.ByHand) > 0 {
		return nil
	}

	for _, g := range v.auth.GivenUp {
		if g.After == 0 {
			return nil // how far our own promotion has come is not known yet
		}
	}

	var found []*ag.Replica
	for i := range v.snap.Replicas {
		x := &v.snap.Replicas[i]
		if x.Mode == ag.ModeSynchronous && reached(x) && x.Local.Role == ag.RoleResolving && v.beyond(x) &&
			v.recordedSequence(x.Name) > 0 && v.laterPromotion(x) && !v.explained(x) {
			if x.NamesItself() {
				return x
			}

			found = append(found, x)
		}
	}

	if len(found) == 1 {
		return found[0]
	}

	if slices.ContainsFunc(found, func(x *ag.Replica) bool { return !v.marked(x) }) || !v.noOther(found) {
		return nil
	}

	for _, x := range found {
		if !behindAny(x, found) {
			return x
		}
	}

	return nil
}

// noOther: no replica but the holder and the found ones can have been promoted. Each says so itself: its own
// configuration, on its recorded volume, is not later than the primary's.
func (v *view) noOther(found []*ag.Replica) bool {
	for _, name := range v.auth.Rule.Names() {
		r := v.snap.Find(name)
		if name == v.auth.Holder.Replica || slices.Contains(found, r) {
			continue
		}

		if !v.answersOwnVolume(r).none() || v.beyond(r) {
			return false
		}
	}

	return true
}

// handSettles is how long a holder that was taken out of office, alive and by no operation
// of ours, is not followed by an election: a person's FAILOVER on another replica may be
// under way there, and its statement does not show until it has taken effect.
const handSettles = 3 * second

// handMayCome is what is left of it.
func (v *view) handMayCome(st standing, since time.Time) time.Duration {
	if st != holderNotPrimary || !v.pol.External || !sameRun(v.holder(), v.auth.Holder) {
		return 0
	}

	return handSettles - elapsed(since, v.now)
}

// settleByHand: no replica says PRIMARY but the holder. Where it has been overtaken, it gives
// way all the same: its secondaries are the other's, and what that has acknowledged counts.
func (v *view) settleByHand(d *draft) bool {
	if v.auth.Operation != nil || v.standing() != holderWriting {
		return false
	}

	if x := v.wasByHand(); x != nil {
		v.enterByHand(d, x,
			"was primary for a while after a manual promotion: its configuration is of a later promotion than that of "+
				v.auth.Holder.Replica)

		return true
	}

	for _, e := range v.auth.ByHand {
		x := v.snap.Find(e.Replica)
		if !notPrimary(x) || (!v.beyond(x) && !v.contested(x)) {
			continue
		}

		why := v.notOvertaken(x, e)
		if why == "" {
			return v.overtake(d, x)
		}

		d.find(x.Name, ag.SymptomNone, "it was promoted manually, and may have commits that %s lacks: %s",
			v.auth.Holder.Replica, why)

		if v.contested(x) || v.deserted(v.holder()) {
			d.block(ag.ReasonTwoPrimaries, "R12", x.Name,
				"it was promoted manually, and following %s would discard commits that it may have "+
					"acknowledged (%s): %s",
				v.auth.Holder.Replica, why, v.choose(x.Name, v.auth.Holder.Replica))
		}
	}

	return false
}

// choose is what a person does about two that may each have acknowledged what the other lacks.
func (v *view) choose(x, other string) string {
	if r := v.snap.Find(x); reached(r) && !v.forcible(r).none() && v.forcible(v.snap.Find(other)).none() {
		return fmt.Sprintf("%s cannot be promoted now (%s); to keep %s, and lose the commits that only %s has: %s",
			x, v.forcible(r).why, other, x, v.commands().ForceFailover(other))
	}

	if !reached(v.snap.Find(other)) {
		other += " when it is back"
	}

	return "choose which replica to keep; commits that only the other one has are lost: " +
		advice.OrTo(v.commands().ForceFailover(x), other)
}

// refuseUntilChosen is a refusal that a person ends with a forced failover to one of two replicas.
func (v *view) refuseUntilChosen(x, other, format string, args ...any) refusal {
	return refusal{
		rule:   "R12",
		why:    fmt.Sprintf(format, args...) + ": " + v.choose(x, other),
		offers: []string{x, other},
	}
}

// contested: a person's choice whose number does not tell its promotion apart, and that
// follows no other. The primary would take it back without a word, and undo in its copies what
// it has acknowledged (FG 4.8): where no proof settles it, it is left alone.
func (v *view) contested(x *ag.Replica) bool {
	e, entered := v.byHand(x.Name)
	return entered && e.Unordered && notPrimary(x) && x.Local.Role != ag.RoleSecondary
}

// overtake takes the holder offline, whose office the person's choice then gets; or the
// other one, where the holder has gone on without it. Neither becomes stale.
func (v *view) overtake(d *draft, x *ag.Replica) bool {
	p := v.holder()

	e, _ := v.byHand(x.Name)
	why := v.notOvertaken(x, e)
	switch {
	case why == "":
		v.demote(d, p, x.Name+" was promoted manually, and its secondaries follow it")
		d.event(ag.EventWarning, ag.EventDemoted, "%s was promoted manually and is followed: %s is taken offline",
			x.Name, p.Name)

		return true
	case p.Local.Sequence > e.Before && !v.wroteNothingWithout(x, p.Name, e):
		d.block(ag.ReasonTwoPrimaries, "R12", x.Name,
			"it was promoted manually, and %s: it is taken offline, and what it has acknowledged is on it alone", why)
		d.do(ag.TakeOffline{
			Replica: x.Name,
			Why:     "it is PRIMARY without the Lease",
			Guard:   ag.Guard{Role: ag.RolePrimary},
		})
		d.soon("%s to be offline", x.Name)

		return true
	}

	d.block(ag.ReasonTwoPrimaries, "R13", x.Name,
		"it was promoted manually beside %s, which holds the Lease, and is not followed: %s", p.Name, why)
	d.soon("the secondaries to follow one of them")

	return true
}

// notOvertaken is why the holder, which is PRIMARY, does not give way to x, or nothing: it
// has changed nothing of the configuration since x was synchronized with it, so that it has
// acknowledged nothing without x; and so many follow x that it cannot any more (R13).
func (v *view) notOvertaken(x *ag.Replica, e ag.ByHand) string {
	p := v.holder()
	if r := v.answers(x); !r.none() {
		return r.why
	}

	switch {
	case x.Fenced:
		return "it is fenced"
	case runOf(x).Zero():
		return "its instance manager does not answer"
	case (e.Before == 0 || p.Local.Sequence != e.Before) && !v.wroteNothingWithout(x, p.Name, e):
		return fmt.Sprintf("%s has continued without it (sequence number %d, that of %s was %d)",
			p.Name, p.Local.Sequence, x.Name, e.Before)
	}

	ns := len(v.auth.Rule.Set)

	need := max(min(ns-int(v.auth.Rule.K), ns-1), 1)
	have := 0
	for _, name := range v.auth.Rule.Names() {
		if r := v.snap.Find(name); name != p.Name && reached(r) && v.withChoice(r, x, p) {
			have++
		}
	}

	if have < need {
		return fmt.Sprintf("%d of %d needed synchronous replicas follow it", have, need)
	}

	return ""
}

// withChoice: r has x's configuration, or a later one, and not p's, which is an earlier one.
func (v *view) withChoice(r, x, p *ag.Replica) bool {
	if x.Local.Sequence>>32 > p.Local.Sequence>>32 {
		return r.Local.Sequence>>32 >= x.Local.Sequence>>32
	}

	return x.Local.Sequence > p.Local.Sequence && r.Local.Sequence >= x.Local.Sequence
}

// disputed is why no replica is elected, or nothing: one was promoted manually beside the
// last primary, and it is not proven that the one holds all that the other has acknowledged.
// It is proven where the last primary is no longer PRIMARY and stopped at the number at
// which the other left it: a synchronous secondary is dropped by a change of the
// configuration before anything is acknowledged without it. Or where it could not
// acknowledge anything without the other, or has become its secondary since.
func (v *view) disputed() refusal {
	for _, e := range v.auth.ByHand {
		x := v.snap.Find(e.Replica)
		last := v.snap.Find(v.auth.LastPrimary)
		if target := v.besideTarget(x, e); target != "" {
			return v.refuseUntilChosen(e.Replica, target,
				"%s was promoted manually while %s was being promoted, which may have acknowledged "+
					"commits that it lacks",
				e.Replica, target)
		}

		if e.Replica == v.auth.LastPrimary {
			continue
		}

		switch {
		case !v.answersOwnVolume(x).none():
			return refuse("R12", "%s was promoted manually, and what it has acknowledged may be on it alone: %s",
				e.Replica, v.answersOwnVolume(x).why)
		case v.deadLast() && e.Before >= v.recordedSequence(v.auth.LastPrimary) && !e.Unordered:
		case isPrimary(last):
			return refuse("R12", "%s was promoted manually beside %s, which is PRIMARY", e.Replica, v.auth.LastPrimary)
		case v.answers(last).none() &&
			e.Unordered &&
			last.Local.Sequence >= x.Local.Sequence &&
			!v.followed(last, x, e):
			return v.refuseUntilChosen(e.Replica, v.auth.LastPrimary,
				"%s was promoted manually beside %s, and their sequence numbers (%d and %d) do not tell which "+
					"is the later one",
				e.Replica, v.auth.LastPrimary, x.Local.Sequence, last.Local.Sequence)
		case v.wroteNothingWithout(x, v.auth.LastPrimary, e):
		case !v.answersOwnVolume(last).none():
			return refuse("R12",
				"%s was promoted manually beside %s, which must respond first, "+
					"because it may have continued to write: %s",
				e.Replica, v.auth.LastPrimary, v.answersOwnVolume(last).why)
		case v.followed(last, x, e):
		case e.Before == 0 || last.Local.Sequence != e.Before:
			return v.refuseUntilChosen(e.Replica, v.auth.LastPrimary,
				"%s was promoted manually beside %s, and each may have acknowledged what the other lacks%s",
				e.Replica, v.auth.LastPrimary, v.witnesses(x, v.auth.LastPrimary))
		}
	}

	return refusal{}
}

// besideTarget names a replica that the operator had told to become PRIMARY before x was promoted manually,
// and that may have acknowledged what x lacks; or nothing. The record does not call it the last primary yet.
func (v *view) besideTarget(x *ag.Replica, e ag.ByHand) string {
	if !reached(x) {
		return ""
	}

	for _, name := range v.auth.MaybePrimary[:max(slices.Index(v.auth.MaybePrimary, x.Name), 0)] {
		if _, manual := v.byHand(name); manual || v.wroteNothingWithout(x, name, e) {
			continue
		}

		if t := v.snap.Find(name); !v.answersOwnVolume(t).none() || x.Behind(t) || incomparable(x, t) {
			return name
		}
	}

	return ""
}

// wroteNothingWithout: h was primary when x was promoted manually, and has acknowledged
// nothing since that x lacks. Every commit waits for k secondaries, and so many are left only
// if x is among them: of the others, fewer than k may have taken a configuration of h
// without x, which would have a higher number than x's last one before (FG 5.1). That x's
// number before is of an earlier promotion tells that it is one from before.
func (v *view) wroteNothingWithout(x *ag.Replica, h string, e ag.ByHand) bool {
	k := int(v.auth.Rule.K)
	if r := v.snap.Find(h); reached(r) {
		k = min(k, int(r.Local.RequiredToCommit))
	}

	if len(less(less(v.auth.Rule.Names(), h), x.Name)) < k && v.answers(x).none() {
		return true // there is no other replica
	}

	if e.Before <= 0 || !later(x, e) {
		return false
	}

	return len(v.mayHaveHelped(x, h, e)) < k
}

// later: x's number is of a later promotion than the one in which it was synchronized.
func later(x *ag.Replica, e ag.ByHand) bool { return x.Local.Sequence>>32 > e.Before>>32 }

// mayHaveHelped are the synchronous replicas that may have hardened commits of h without x.
func (v *view) mayHaveHelped(x *ag.Replica, h string, e ag.ByHand) []string {
	var names []string
	for _, name := range v.auth.Rule.Names() {
		if z := v.snap.Find(name); name != h &&
			name != x.Name &&
			(!v.answersOwnVolume(z).none() || z.Local.Sequence > e.Before) {
			names = append(names, name)
		}
	}

	return names
}

// witnesses names the replicas whose answer might settle the dispute.
func (v *view) witnesses(x *ag.Replica, h string) string {
	s := ""
	for _, name := range v.auth.Rule.Names() {
		if z := v.snap.Find(name); name != h && name != x.Name && !v.answersOwnVolume(z).none() {
			s += fmt.Sprintf(", and %s, which might tell, does not count as an answer (%s)",
				name, v.answersOwnVolume(z).why)
		}
	}

	return s
}

// followed: the last primary has become a secondary of x since. It has x's configuration, and
// every copy is on the recovery fork that began with x's promotion.
func (v *view) followed(last, x *ag.Replica, e ag.ByHand) bool {
	if last.Local.Sequence != x.Local.Sequence || e.Before <= 0 || !later(x, e) || len(x.Local.Databases) == 0 {
		return false
	}

	for _, db := range x.Local.Databases {
		if o := database(last.Local.Databases, db.Name); o == nil ||
			db.RecoveryFork == "" ||
			o.RecoveryFork != db.RecoveryFork {
			return false
		}
	}

	return true
}

// deadLast: the last primary is the holder, and its run is proven dead.
func (v *view) deadLast() bool {
	return v.auth.Holder.Replica == v.auth.LastPrimary &&
		v.dead(v.auth.Holder) != "" &&
		!reached(v.snap.Find(v.auth.LastPrimary))
}

// openByHand: a person's choice may still be ahead of the primary, whose number must then
// stay what it is, as the proofs compare it. One that has none of a later promotion any
// more, as it was rejoined for instance, does not mind.
func (v *view) openByHand() bool {
	for _, e := range v.auth.ByHand {
		if x := v.snap.Find(e.Replica); !notPrimary(x) || v.beyond(x) || v.contested(x) {
			return true
		}
	}

	return false
}
