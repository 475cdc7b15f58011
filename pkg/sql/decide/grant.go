package decide

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// grantOptions makes the next record: the Lease passes to this replica's run in a new epoch.
// What is left of the previous holder is proof, or an entry in unfenced; a replica that was, or
// may have been, primary and is not handing over as planned becomes stale.
type grantOptions struct {
	to *ag.Replica
	// previousEndedBy is the proof that the present holder has ended, ProofNone when there is none.
	previousEndedBy ag.Proof
	// planned: the present holder hands over, confirmed: it does not become stale.
	planned bool
	// forMissedRenewals: the reason is missing renewals, so that a renewal in between makes the swap fail.
	forMissedRenewals bool
}

func (v *view) grantLease(g grantOptions) ag.Authority {
	next := v.authority.Clone()

	prev := v.authority.Holder
	promoted := false
	if op := v.authority.Operation; op != nil {
		promoted = op.Phase == ag.PhasePromoting || op.Phase == ag.PhasePublishing
	}

	for i, f := range v.fencesOfOldHolders() {
		next.Unfenced[i].Proven = f.proof
	}

	if !prev.Zero() && !(g.previousEndedBy == ag.ProofDemoted && g.planned) && g.previousEndedBy != ag.ProofRefused {
		e := ag.Grant{
			Epoch:    v.authority.Epoch,
			Run:      prev,
			TakenAt:  v.now,
			Promoted: promoted,
			Proven:   g.previousEndedBy,
		}
		if g.forMissedRenewals {
			e.Renewals = v.authority.Renewals
		}

		if promoted {
			e.Before = v.authority.Operation.Before
		}

		if v.omits("R9") {
			e.Proven = ag.ProofTime
		}

		next.Unfenced = append(next.Unfenced, e)
		if promoted {
			next.Abandoned = append(withoutAbandonedPromotion(next.Abandoned, prev.Replica), ag.AbandonedPromotion{
				Epoch:  v.authority.Epoch,
				Run:    prev,
				Before: v.recordedSequence(prev.Replica),
				Ended:  g.previousEndedBy == ag.ProofDeath,
			})
		}
	}

	if !g.planned {
		for _, name := range append([]string{v.authority.LastPrimary}, v.authority.MaybePrimary...) {
			if name != g.to.Name {
				next.Stale = withName(next.Stale, name)
			}
		}
	}

	next.Holder = runOf(g.to)
	next.Epoch = v.authority.Epoch + 1
	next.Sequences = v.highestSequences()

	return next
}

// weakerCommitRule is the record with which a candidate is promoted: min k and the union of the
// sets of the recorded rule and the candidate's own configuration. It takes effect with
// phase promoting, the first in which the candidate could acknowledge anything: until
// then the commits to be found were made under the recorded rule.
func (v *view) weakerCommitRule(r *ag.Replica) ag.CommitRule {
	rule := ag.CommitRule{
		Number: v.authority.Rule.Number,
		K:      v.authority.Rule.K,
		Set:    append([]ag.Member(nil), v.authority.Rule.Set...),
	}
	changed := false
	if r.Local.RequiredToCommit < rule.K && !v.omits("weaker") {
		rule.K = r.Local.RequiredToCommit
		changed = true
	}

	for _, c := range r.Local.Configured {
		if c.Mode != ag.ModeSynchronous {
			continue
		}

		for i := range v.snapshot.Replicas {
			o := &v.snapshot.Replicas[i]
			if isSameServer(o.Name, c.Server) && !rule.Has(o.Name) {
				rule.Set = append(rule.Set, ag.Member{Replica: o.Name, PVCUID: o.Pod.PVCUID})
				changed = true
			}
		}
	}

	if changed {
		rule.Number++
	}

	return rule
}

// sealManagers is R22: every manager that answers is sealed below the epoch, before the swap
// that grants it; at least Ns − k of them, and with k = 0 the candidate. The last primary
// itself needs no others.
func (v *view) sealManagers(to *ag.Replica, epoch int64, lastPrimary bool) ag.Seal {
	s := ag.Seal{Epoch: epoch, Version: v.authority.Version}
	s.Replicas = append(s.Replicas, to.Name)
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Name != to.Name && r.Manager.Reach == ag.ReachOK {
			s.Replicas = append(s.Replicas, r.Name)
		}
	}

	s.Need = v.sealsNeeded(lastPrimary)

	return s
}

func (v *view) sealsNeeded(lastPrimary bool) int {
	ns := len(v.authority.Rule.Set)
	k := int(v.authority.Rule.K)
	if lastPrimary || k <= 0 || v.omits("R22") {
		return 1
	}

	return max(ns-k, 1)
}

// whySealsAreMissing is why a promotion cannot have its seals on this snapshot, or nothing.
func (v *view) whySealsAreMissing(to *ag.Replica, epoch int64, lastPrimary bool) string {
	need := v.sealsNeeded(lastPrimary)
	have := 0
	missing := ""

	if v.omits("R22") {
		return ""
	}

	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		// An asynchronous one that is forced needs no other than itself, as any that is forced.
		if r.Mode != ag.ModeSynchronous && (r.Name != to.Name || !lastPrimary) {
			continue
		}

		if isSealed(r.Manager, epoch) {
			have++
		} else {
			missing += " " + r.Name
		}
	}

	if !isSealed(to.Manager, epoch) {
		return fmt.Sprintf("the manager of the candidate %s is not sealed", to.Name)
	}

	if have >= need {
		return ""
	}

	return fmt.Sprintf("%d of %d needed managers are sealed, not:%s", have, need, missing)
}

// newOperation is the record of an operation before its first effect.
func (v *view) newOperation(
	kind ag.OperationKind,
	phase ag.OperationPhase,
	from, target, cause string,
	limit time.Duration,
	req *ag.Request,
) *ag.Operation {
	op := &ag.Operation{
		ID:        fmt.Sprintf("%s-%d-%d", kind, v.authority.Epoch, v.now.Unix()),
		Kind:      kind,
		Phase:     phase,
		From:      from,
		Target:    target,
		First:     target,
		Owner:     v.input.Observer,
		Cause:     cause,
		StartedAt: v.now,
		Deadline:  v.now.Add(limit),
	}
	if req != nil {
		op.RequestID = req.ID
	}

	op.Steps = []ag.Step{{At: v.now, What: cause}}

	return op
}

// withStep is a copy of an operation in its next phase, with a line in its timeline.
func (v *view) withStep(op *ag.Operation, phase ag.OperationPhase, format string, args ...any) *ag.Operation {
	c := *op
	c.Phase = phase

	c.Owner = v.input.Observer
	c.Steps = append(append([]ag.Step(nil), op.Steps...), ag.Step{At: v.now, What: fmt.Sprintf(format, args...)})
	if len(c.Steps) > maxOperationSteps {
		c.Steps = append(c.Steps[:1:1], c.Steps[len(c.Steps)-maxOperationSteps+1:]...)
	}

	return &c
}

// maxOperationSteps bounds a timeline: the first line and the newest are kept.
const maxOperationSteps = 30
