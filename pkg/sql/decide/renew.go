package decide

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/repair"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// commitPatience is how long a configuration commit may wait before it is called stuck (FG 5.4).
	commitPatience = 60 * second
	// renewPatience is the same for saying that a promotion of the primary onto itself, made to end
	// such a wait, has not: what was true before it is true again.
	renewPatience = 10 * second
	// spurnedPatience is how long a replica that was passed over may take to follow when it was told to.
	spurnedPatience = 30 * second
	// renewPause doubles with each promotion of the primary onto itself that has not helped,
	// of which there are at most maxRenewals in a row.
	renewPause  = 5 * time.Minute
	maxRenewals = 3
	// renewalsCount is how long one of them is held against the next.
	renewalsCount = 2 * time.Hour
	// renewAfterSteps of the ladder: its replicas were re-seated, and both endpoints restarted once.
	renewAfterSteps = repair.OneRound
)

// ruleRenew: the primary waits for a commit of the group's configuration that does not
// come, or for followers that do not follow. It acknowledges nothing then, and a failover
// onto the primary itself loses nothing: with two replicas and k = 0
// recorded, the new promotion needs no other replica (FG 11 no. 34); with more, where a majority
// answers and yet does not follow it: the server may have been told of a later promotion,
// and not believe in its own any more. Where it would not help, the way out is named.
func ruleRenew(v *view, d *draft) bool {
	p := v.primary()
	if p == nil || v.auth.Operation != nil || !v.pol.External || len(v.auth.Unfenced) > 0 || v.openByHand() {
		return false
	}

	hope := v.unfollowed(p)
	cause := fmt.Sprintf("a configuration change has waited for quorum for more than %s",
		humanize.Duration(commitPatience))
	switch {
	case v.commitStuck(p):
		hope = cmp.Or(v.twoAlone(), hope)
	case hope != "" && v.deserted(p):
		cause = fmt.Sprintf("no secondary follows, and commits wait (k=%d)", p.Local.RequiredToCommit)
	case v.spurned(p) && cmp.Or(hope, v.renewable(p)) != "":
		hope = cmp.Or(hope, v.renewable(p))
		cause = "replicas that were promoted manually, or not chosen in a forced failover, never follow, " +
			"and may have told it of later configuration changes"
	case v.waitsAgain(p):
		v.blockCommits(d, p, fmt.Sprintf(
			"a configuration change is waiting for quorum again, and promoting it %s has not helped",
			timesMore(v.renewals()),
		))

		return false
	default:
		return false
	}

	if !v.pol.AutoFailover {
		hope = ""
	}

	if hope == "" {
		v.blockCommits(d, p, cause)
		return false
	}

	if n := v.renewals(); n > 0 {
		left := renewPause<<(n-1) - elapsed(v.in.Memory.LastRoleChangeAt, v.now)
		if v.outnumbered(p) {
			left = 0
		}

		if n >= maxRenewals || left > 0 {
			v.blockCommits(d, p, fmt.Sprintf("%s, and promoting it %s has not helped", cause, timesMore(n)))
		}

		if n >= maxRenewals {
			return false
		}

		if left > 0 {
			d.wait(left, "the next attempt to promote %s again", p.Name)
			return false
		}
	}

	return v.startRenewal(d, p, ag.OperationSwitchover, cause+": "+hope, nil)
}

// blockCommits says for what the primary waits, and which command ends it.
func (v *view) blockCommits(d *draft, p *ag.Replica, cause string) {
	d.block(ag.ReasonCommitPending, "", p.Name,
		"%s: commits are blocked until %s%s. If they cannot come back, promote the current primary again, "+
			"which loses no data "+
			"although it needs the flag: %s",
		cause, cmp.Or(v.quorumMissing(p), "its secondaries follow it again"), disconnected(v.pol, v.snap, p),
		v.commands().ForceFailover(p.Name))
}

func timesMore(n int) string {
	if n == 1 {
		return "once more"
	}

	return fmt.Sprintf("%d more times", n)
}

// commitStuck: it has been waiting for too long.
func (v *view) commitStuck(p *ag.Replica) bool { return p.Local.CommitPendingFor >= commitPatience }

// waitsAgain: the primary has just been promoted onto itself, and waits as before.
func (v *view) waitsAgain(p *ag.Replica) bool {
	return p.Local.CommitPendingFor >= renewPatience &&
		v.renewals() > 0 &&
		elapsed(v.in.Memory.LastRoleChangeAt, v.now) < 2*commitPatience
}

// acknowledgesNothing is when [view.blockCommits] may name the command that promotes the primary onto itself.
func (v *view) acknowledgesNothing(p *ag.Replica) bool {
	return v.commitStuck(p) || v.deserted(p) || v.spurned(p) || v.waitsAgain(p)
}

// deserted: in the primary's own view no secondary is connected, and commits wait for one, or forever:
// a replica of a later promotion may have told the primary of it, also one that has joined again since.
func (v *view) deserted(p *ag.Replica) bool {
	if p.Local.RequiredToCommit < 1 && !slices.ContainsFunc(v.snap.Replicas, func(r ag.Replica) bool {
		return reached(&r) &&
			(repair.Ahead(&r, p) || v.recordedSequence(r.Name) > p.Local.Sequence || v.turnedAway(&r, p))
	}) {
		return false
	}

	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if r.Name != p.Name && r.Mode == ag.ModeSynchronous && (r.Remote == nil || r.Remote.Connected) {
			return false
		}
	}

	return true
}

// turnedAway is what remains of that sign when the record was lost: a synchronous replica has the primary's newest
// configuration and is not known to be cut off, and yet a whole round of the ladder has not let it follow.
func (v *view) turnedAway(r, p *ag.Replica) bool {
	rec := v.in.Memory.Recovery(r.Name)

	return rec != nil && rec.Attempts >= renewAfterSteps && v.unchecked(r) && r.Mode == ag.ModeSynchronous &&
		r.Local.Role == ag.RoleResolving && r.Local.Sequence == p.Local.Sequence && !repair.CutOff(r, p)
}

// twoAlone: a promotion of the primary onto itself needs no other replica.
func (v *view) twoAlone() string {
	if len(v.auth.Rule.Set) == 2 && v.witness() == nil && v.auth.Rule.K == 0 {
		return "with two replicas and no required secondary it needs no other replica"
	}

	return ""
}

// unfollowed: a majority answers, and one round of the ladder has not made it follow.
func (v *view) unfollowed(p *ag.Replica) string {
	return v.majority(p, "%d of %d replicas answer and do not follow it", func(r *ag.Replica) bool {
		rec := v.in.Memory.Recovery(r.Name)
		tried := rec != nil && rec.Attempts >= renewAfterSteps
		// joined again since, with the primary's own number
		return tried || v.recordedSequence(r.Name) > p.Local.Sequence
	})
}

// renewable: another promotion of the primary gets the replicas that it needs, whether they follow it now or not.
func (v *view) renewable(p *ag.Replica) string {
	return cmp.Or(v.twoAlone(), v.majority(p, "%d of %d replicas answer", func(*ag.Replica) bool { return true }))
}

// majority says how many others answer that would take part in another promotion of the primary and that count, if
// that makes a majority with the primary itself. One that was passed over always counts.
func (v *view) majority(p *ag.Replica, text string, counts func(*ag.Replica) bool) string {
	voters := 1
	here := 1
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if r.Name == p.Name || r.Mode == ag.ModeAsynchronous {
			continue
		}

		voters++

		if notPrimary(r) &&
			r.Local.Role != ag.RoleNone &&
			((r.Local.Sequence <= p.Local.Sequence && counts(r)) || v.passedOver(r, p)) {
			here++
		}
	}

	if voters == 1 || here < voters/2+1 {
		return ""
	}

	return fmt.Sprintf(text, here-1, voters-1)
}

// passedOver: a person has chosen the primary over this replica, and both come from promotions of
// the same number, as two that know nothing of each other can. The replica has the later changes
// of the two, so that it never follows, until the primary's number is a later one. Asynchronous replicas and
// witnesses are never called stale.
func (v *view) passedOver(r, p *ag.Replica) bool {
	return (slices.Contains(v.auth.Stale, r.Name) || r.Mode != ag.ModeSynchronous) &&
		r.Local.Sequence > p.Local.Sequence &&
		r.Local.Sequence>>32 == p.Local.Sequence>>32
}

// outnumbered: some replica was passed over, which another promotion of the primary ends for sure.
func (v *view) outnumbered(p *ag.Replica) bool {
	return slices.ContainsFunc(v.snap.Replicas, func(r ag.Replica) bool { return v.passedOver(&r, p) })
}

// spurned: a replica that was passed over, or was promoted manually and has joined again since, was
// told to follow, and has not for a while. It may have told the primary of its own number, after which nothing is
// acknowledged there, though no view shows that anything waits.
func (v *view) spurned(p *ag.Replica) bool {
	return slices.ContainsFunc(v.snap.Replicas, func(r ag.Replica) bool {
		rec := v.in.Memory.Recovery(r.Name)
		if rec == nil || elapsed(rec.Since, v.now) < spurnedPatience {
			return false
		}

		_, promoted := v.byHand(r.Name)

		return (v.passedOver(&r, p) && rec.Attempts > 0) ||
			(promoted && notPrimary(&r) && rec.Attempts >= renewAfterSteps)
	})
}

// quorumMissing names the voters that do not follow the primary.
func (v *view) quorumMissing(p *ag.Replica) string {
	var missing []string
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if r.Name != p.Name && r.Mode != ag.ModeAsynchronous && (r.Remote == nil || !r.Remote.Connected) {
			missing = append(missing, r.Name)
		}
	}

	if len(missing) == 0 {
		return ""
	}

	return "enough of " + strings.Join(missing, ", ") + " follow it again"
}

// renewals counts the newest changes in a row, of the last two hours, that were promotions of a primary onto itself.
func (v *view) renewals() int {
	n := 0
	for _, h := range v.in.Memory.History {
		if h.From != h.To ||
			h.To != v.auth.LastPrimary ||
			h.Kind == ag.ChangeAutomatic ||
			elapsed(h.CompletedAt, v.now) > renewalsCount {
			break
		}

		n++
	}

	return n
}

// startRenewal takes the primary offline, to promote it again: it never loses the Lease.
func (v *view) startRenewal(d *draft, p *ag.Replica, kind ag.OperationKind, cause string, req *ag.Request) bool {
	next := v.auth.Clone()
	next.Operation = v.newOperation(kind, ag.PhaseDemoting, p.Name, p.Name, cause, v.pol.SwitchoverMax, req)
	d.do(ag.Swap{
		Next:   next,
		Why:    fmt.Sprintf("%s is promoted again: %s", p.Name, cause),
		Result: v.running(next.Operation),
	})
	d.event(ag.EventNormal, ag.EventRequested, "Promoting the current primary %s again: %s", p.Name, cause)
	v.demote(d, p, "to be promoted again")

	return true
}

// renewing: this operation promotes the primary onto itself.
func renewing(op *ag.Operation) bool { return op.From != "" && op.From == op.Target }

// renew is its second half: the primary is offline, and no other replica was told to become PRIMARY.
func (v *view) renew(d *draft, op *ag.Operation, p *ag.Replica) bool {
	if v.awaitEarlier(d, p) {
		return true
	}

	next := v.auth.Clone()
	next.Unfenced = nil
	next.Operation = v.step(op, ag.PhasePromoting, "%s is offline; promote it again", p.Name)
	v.extend(op, next.Operation)

	f := v.statement(op, &next, p)
	f.Lossless = len(v.auth.ByHand) == 0
	if op.Kind == ag.OperationForced {
		v.staleButFor(&next, p)
		next.ByHand = nil // a person has chosen this one
	}

	d.do(ag.Swap{Next: next, Why: p.Name + " is offline and is promoted again"})
	d.do(f)
	d.event(ag.EventNormal, ag.EventPromoted, "Promoting %s (epoch %d)", p.Name, v.auth.Epoch)
	d.soon("%s to become PRIMARY", p.Name)

	return true
}
