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
	// configurationCommitTimeout is how long a configuration commit may wait before it is called stuck (FG 5.4).
	configurationCommitTimeout = 60 * second
	// selfPromotionTimeout is the same for saying that a promotion of the primary onto itself, made to end
	// such a wait, has not: what was true before it is true again.
	selfPromotionTimeout = 10 * second
	// followTimeout is how long a replica that was passed over may take to follow when it was told to.
	followTimeout = 30 * second
	// selfPromotionPause doubles with each promotion of the primary onto itself that has not helped,
	// of which there are at most maxSelfPromotions in a row.
	selfPromotionPause = 5 * time.Minute
	maxSelfPromotions  = 3
	// selfPromotionWindow is how long one of them is held against the next.
	selfPromotionWindow = 2 * time.Hour
	// repairStepsBeforeSelfPromotion of the ladder: its replicas were re-seated, and both endpoints restarted once.
	repairStepsBeforeSelfPromotion = repair.OneRound
)

// ruleSelfPromotion: the primary waits for a commit of the group's configuration that does not
// come, or for followers that do not follow. It acknowledges nothing then, and a failover
// onto the primary itself loses nothing: with two replicas and k = 0
// recorded, the new promotion needs no other replica (FG 11 no. 34); with more, where a majority
// answers and yet does not follow it: the server may have been told of a later promotion,
// and not believe in its own any more. Where it would not help, the way out is named.
func ruleSelfPromotion(v *view, d *draft) bool {
	p := v.confirmedPrimary()
	if p == nil ||
		v.authority.Operation != nil ||
		!v.policy.External ||
		len(v.authority.Unfenced) > 0 ||
		v.manualPromotionIsOpen() {
		return false
	}

	hope := v.unfollowingMajorityText(p)
	cause := fmt.Sprintf("a configuration change has waited for quorum for more than %s",
		humanize.Duration(configurationCommitTimeout))
	switch {
	case v.configurationCommitIsStuck(p):
		hope = cmp.Or(v.whySelfPromotionNeedsNoOther(), hope)
	case hope != "" && v.noSecondaryIsConnected(p):
		cause = fmt.Sprintf("no secondary follows, and commits wait (k=%d)", p.Local.RequiredToCommit)
	case v.passedOverReplicaDoesNotFollow(p) && cmp.Or(hope, v.whySelfPromotionCanSucceed(p)) != "":
		hope = cmp.Or(hope, v.whySelfPromotionCanSucceed(p))
		cause = "replicas that were promoted manually, or not chosen in a forced failover, never follow, " +
			"and may have told it of later configuration changes"
	case v.waitsAfterSelfPromotion(p):
		v.reportBlockedCommits(d, p, fmt.Sprintf(
			"a configuration change is waiting for quorum again, and promoting it %s has not helped",
			timesMoreText(v.recentSelfPromotions()),
		))

		return false
	default:
		return false
	}

	if !v.policy.AutoFailover {
		hope = ""
	}

	if hope == "" {
		v.reportBlockedCommits(d, p, cause)
		return false
	}

	if n := v.recentSelfPromotions(); n > 0 {
		left := selfPromotionPause<<(n-1) - timeBetween(v.input.Memory.LastRoleChangeAt, v.now)
		if v.anyWasPassedOver(p) {
			left = 0
		}

		if n >= maxSelfPromotions || left > 0 {
			v.reportBlockedCommits(d, p, fmt.Sprintf("%s, and promoting it %s has not helped", cause, timesMoreText(n)))
		}

		if n >= maxSelfPromotions {
			return false
		}

		if left > 0 {
			d.checkAgainIn(left, "the next attempt to promote %s again", p.Name)
			return false
		}
	}

	return v.startSelfPromotion(d, p, ag.OperationSwitchover, cause+": "+hope, nil)
}

// reportBlockedCommits says for what the primary waits, and which command ends it.
func (v *view) reportBlockedCommits(d *draft, p *ag.Replica, cause string) {
	d.addBlock(ag.ReasonCommitPending, "", p.Name,
		"%s: commits are blocked until %s%s. If they cannot come back, promote the current primary again, "+
			"which loses no data "+
			"although it needs the flag: %s",
		cause, cmp.Or(v.missingVotersText(p), "its secondaries follow it again"),
		disconnectedText(v.policy, v.snapshot, p),
		v.commands().ForceFailover(p.Name))
}

func timesMoreText(n int) string {
	if n == 1 {
		return "once more"
	}

	return fmt.Sprintf("%d more times", n)
}

// configurationCommitIsStuck: it has been waiting for too long.
func (v *view) configurationCommitIsStuck(p *ag.Replica) bool {
	return p.Local.CommitPendingFor >= configurationCommitTimeout
}

// waitsAfterSelfPromotion: the primary has just been promoted onto itself, and waits as before.
func (v *view) waitsAfterSelfPromotion(p *ag.Replica) bool {
	return p.Local.CommitPendingFor >= selfPromotionTimeout &&
		v.recentSelfPromotions() > 0 &&
		timeBetween(v.input.Memory.LastRoleChangeAt, v.now) < 2*configurationCommitTimeout
}

// acknowledgesNothing is when [view.reportBlockedCommits] may name the command that promotes the primary onto itself.
func (v *view) acknowledgesNothing(p *ag.Replica) bool {
	return v.configurationCommitIsStuck(p) ||
		v.noSecondaryIsConnected(p) ||
		v.passedOverReplicaDoesNotFollow(p) ||
		v.waitsAfterSelfPromotion(p)
}

// noSecondaryIsConnected: in the primary's own view no secondary is connected, and commits wait for one, or forever:
// a replica of a later promotion may have told the primary of it, also one that has joined again since.
func (v *view) noSecondaryIsConnected(p *ag.Replica) bool {
	if p.Local.RequiredToCommit < 1 && !slices.ContainsFunc(v.snapshot.Replicas, func(r ag.Replica) bool {
		return isReachable(&r) &&
			(repair.Ahead(&r, p) ||
				v.recordedSequence(r.Name) > p.Local.Sequence ||
				v.currentReplicaCannotFollow(&r, p))
	}) {
		return false
	}

	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Name != p.Name && r.Mode == ag.ModeSynchronous && (r.Remote == nil || r.Remote.Connected) {
			return false
		}
	}

	return true
}

// currentReplicaCannotFollow is what remains of that sign when the record was lost: a synchronous replica
// has the primary's newest configuration and is not known to be cut off, and yet a whole round of the
// ladder has not let it follow.
func (v *view) currentReplicaCannotFollow(r, p *ag.Replica) bool {
	rec := v.input.Memory.Recovery(r.Name)

	return rec != nil &&
		rec.Attempts >= repairStepsBeforeSelfPromotion &&
		v.isUnchecked(r) &&
		r.Mode == ag.ModeSynchronous &&
		r.Local.Role == ag.RoleResolving &&
		r.Local.Sequence == p.Local.Sequence &&
		!repair.CutOff(r, p)
}

// whySelfPromotionNeedsNoOther: a promotion of the primary onto itself needs no other replica.
func (v *view) whySelfPromotionNeedsNoOther() string {
	if len(v.authority.Rule.Set) == 2 && v.witnessReplica() == nil && v.authority.Rule.K == 0 {
		return "with two replicas and no required secondary it needs no other replica"
	}

	return ""
}

// unfollowingMajorityText: a majority answers, and one round of the ladder has not made it follow.
func (v *view) unfollowingMajorityText(p *ag.Replica) string {
	return v.respondingMajorityText(p, "%d of %d replicas answer and do not follow it", func(r *ag.Replica) bool {
		rec := v.input.Memory.Recovery(r.Name)
		tried := rec != nil && rec.Attempts >= repairStepsBeforeSelfPromotion
		// joined again since, with the primary's own number
		return tried || v.recordedSequence(r.Name) > p.Local.Sequence
	})
}

// whySelfPromotionCanSucceed: another promotion of the primary gets the replicas that it needs, whether they follow
// it now or not.
func (v *view) whySelfPromotionCanSucceed(p *ag.Replica) string {
	return cmp.Or(v.whySelfPromotionNeedsNoOther(),
		v.respondingMajorityText(p, "%d of %d replicas answer", func(*ag.Replica) bool {
			return true
		}))
}

// respondingMajorityText says how many others answer that would take part in another promotion of the primary and that
// count, if that makes a majority with the primary itself. One that was passed over always counts.
func (v *view) respondingMajorityText(p *ag.Replica, text string, counts func(*ag.Replica) bool) string {
	voters := 1
	here := 1
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Name == p.Name || r.Mode == ag.ModeAsynchronous {
			continue
		}

		voters++

		if hasOtherRole(r) &&
			r.Local.Role != ag.RoleNone &&
			((r.Local.Sequence <= p.Local.Sequence && counts(r)) || v.wasPassedOver(r, p)) {
			here++
		}
	}

	if voters == 1 || here < voters/2+1 {
		return ""
	}

	return fmt.Sprintf(text, here-1, voters-1)
}

// wasPassedOver: a person has chosen the primary over this replica, and both come from promotions of
// the same number, as two that know nothing of each other can. The replica has the later changes
// of the two, so that it never follows, until the primary's number is a later one. Asynchronous replicas and
// witnesses are never called stale.
func (v *view) wasPassedOver(r, p *ag.Replica) bool {
	return (slices.Contains(v.authority.Stale, r.Name) || r.Mode != ag.ModeSynchronous) &&
		r.Local.Sequence > p.Local.Sequence &&
		r.Local.Sequence>>32 == p.Local.Sequence>>32
}

// anyWasPassedOver: some replica was passed over, which another promotion of the primary ends for sure.
func (v *view) anyWasPassedOver(p *ag.Replica) bool {
	return slices.ContainsFunc(v.snapshot.Replicas, func(r ag.Replica) bool { return v.wasPassedOver(&r, p) })
}

// passedOverReplicaDoesNotFollow: a replica that was passed over, or was promoted manually and has joined again since,
// was told to follow, and has not for a while. It may have told the primary of its own number, after which nothing is
// acknowledged there, though no view shows that anything waits.
func (v *view) passedOverReplicaDoesNotFollow(p *ag.Replica) bool {
	return slices.ContainsFunc(v.snapshot.Replicas, func(r ag.Replica) bool {
		rec := v.input.Memory.Recovery(r.Name)
		if rec == nil || timeBetween(rec.Since, v.now) < followTimeout {
			return false
		}

		_, promoted := v.recordedManualPromotion(r.Name)

		return (v.wasPassedOver(&r, p) && rec.Attempts > 0) ||
			(promoted && hasOtherRole(&r) && rec.Attempts >= repairStepsBeforeSelfPromotion)
	})
}

// missingVotersText names the voters that do not follow the primary.
func (v *view) missingVotersText(p *ag.Replica) string {
	var missing []string
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Name != p.Name && r.Mode != ag.ModeAsynchronous && (r.Remote == nil || !r.Remote.Connected) {
			missing = append(missing, r.Name)
		}
	}

	if len(missing) == 0 {
		return ""
	}

	return "enough of " + strings.Join(missing, ", ") + " follow it again"
}

// recentSelfPromotions counts the newest changes in a row, of the last two hours, that were promotions of
// a primary onto itself.
func (v *view) recentSelfPromotions() int {
	n := 0
	for _, h := range v.input.Memory.History {
		if h.From != h.To ||
			h.To != v.authority.LastPrimary ||
			h.Kind == ag.ChangeAutomatic ||
			timeBetween(h.CompletedAt, v.now) > selfPromotionWindow {
			break
		}

		n++
	}

	return n
}

// startSelfPromotion takes the primary offline, to promote it again: it never loses the Lease.
func (v *view) startSelfPromotion(d *draft, p *ag.Replica, kind ag.OperationKind, cause string, req *ag.Request) bool {
	next := v.authority.Clone()
	next.Operation = v.newOperation(kind, ag.PhaseDemoting, p.Name, p.Name, cause, v.policy.SwitchoverMax, req)
	d.addAction(ag.Swap{
		Next:   next,
		Why:    fmt.Sprintf("%s is promoted again: %s", p.Name, cause),
		Result: v.runningResult(next.Operation),
	})
	d.addEvent(ag.EventNormal, ag.EventRequested, "Promoting the current primary %s again: %s", p.Name, cause)
	v.demotePrimary(d, p, "to be promoted again")

	return true
}

// isSelfPromotion: this operation promotes the primary onto itself.
func isSelfPromotion(op *ag.Operation) bool { return op.From != "" && op.From == op.Target }

// completeSelfPromotion is its second half: the primary is offline, and no other replica was told to become PRIMARY.
func (v *view) completeSelfPromotion(d *draft, op *ag.Operation, p *ag.Replica) bool {
	if v.awaitEarlierHolders(d, p) {
		return true
	}

	next := v.authority.Clone()
	next.Unfenced = nil
	next.Operation = v.withStep(op, ag.PhasePromoting, "%s is offline; promote it again", p.Name)
	v.extendDeadline(op, next.Operation)

	f := v.promotionStatement(op, &next, p)
	f.Lossless = len(v.authority.Manual) == 0
	if op.Kind == ag.OperationForced {
		v.markAllStaleExcept(&next, p)
		next.Manual = nil // a person has chosen this one
	}

	d.addAction(ag.Swap{Next: next, Why: p.Name + " is offline and is promoted again"})
	d.addAction(f)
	d.addEvent(ag.EventNormal, ag.EventPromoted, "Promoting %s (epoch %d)", p.Name, v.authority.Epoch)
	d.checkAgainSoon("%s to become PRIMARY", p.Name)

	return true
}
