package decide

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// grantOptions says to which replica grantLease passes the Lease, and what is known about the present holder.
type grantOptions struct {
	to *ag.Replica
	// previousEndedBy is the proof that the present holder cannot write, or ProofNone.
	previousEndedBy ag.Proof
	// planned is set if the present holder gives up the Lease in an orderly way, as in a switchover. No replica
	// becomes stale then.
	planned bool
	// forMissedRenewals is set if the holder loses the Lease because it has stopped renewing it. The swap must then
	// fail if a renewal comes in between.
	forMissedRenewals bool
}

// grantLease returns the next Lease record, in which options.to holds the Lease in a new epoch. It does not write the
// record.
//
// The present holder is listed as unfenced, so that the next promotion waits for a proof that it cannot write (R9).
// Unless the change is planned, every other replica that was or may have been primary becomes stale: it counts in no
// election until it has caught up.
func (v *view) grantLease(options grantOptions) ag.Authority {
	next := v.authority.Clone()

	// A proof is recorded, so that it still holds after its evidence has disappeared.
	for i, old := range v.fencesOfOldHolders() {
		next.UnfencedGrants[i].ProofOfEnd = old.proof
	}

	// Two kinds of holder need no such wait: one that a switchover has taken offline, and one that SQL Server has
	// refused to promote.
	wasDemotedAsPlanned := options.previousEndedBy == ag.ProofDemoted && options.planned
	neverWasPrimary := options.previousEndedBy == ag.ProofRefused

	if !v.authority.Holder.IsEmpty() && !wasDemotedAsPlanned && !neverWasPrimary {
		v.recordRevokedGrant(&next, options)
	}

	if !options.planned {
		for _, name := range v.possiblePrimaries() {
			if name != options.to.Name {
				next.StaleReplicas = withName(next.StaleReplicas, name)
			}
		}
	}

	next.Holder = runOf(options.to)
	next.Epoch = v.authority.Epoch + 1
	next.Sequences = v.highestSequences()

	return next
}

// recordRevokedGrant lists the present holder in the next record as unfenced: it loses the Lease, but may still be able
// to write. If it was already sent FAILOVER, that promotion is also recorded as abandoned, because the statement may
// still take effect (R21). (omits is true only in tests.)
func (v *view) recordRevokedGrant(next *ag.Authority, options grantOptions) {
	holder := v.authority.Holder
	revoked := ag.Grant{
		Epoch:         v.authority.Epoch,
		Run:           holder,
		RevokedAt:     v.now,
		MayBePromoted: v.wasFailoverSentToHolder(),
		ProofOfEnd:    options.previousEndedBy,
	}

	if options.forMissedRenewals {
		revoked.RenewalStamp = v.authority.RenewalStamp
	}

	if v.omits(ag.RuleFullFailoverWait) {
		revoked.ProofOfEnd = ag.ProofTime
	}

	if revoked.MayBePromoted {
		revoked.SequenceBefore = v.authority.Operation.SequenceBefore
		next.AbandonedPromotions = append(withoutAbandonedPromotion(next.AbandonedPromotions, holder.Replica),
			ag.AbandonedPromotion{
				Epoch:          v.authority.Epoch,
				Run:            holder,
				SequenceBefore: v.recordedSequence(holder.Replica),
				Ended:          options.previousEndedBy == ag.ProofDeath,
			})
	}

	next.UnfencedGrants = append(next.UnfencedGrants, revoked)
}

// weakerCommitRule returns the commit rule to record when the target is promoted. The rule names the synchronous
// replicas (Set), and how many secondaries each commit waits for (K).
//
// The target will commit by its own configuration, which may differ from the recorded rule. The Lease must never claim
// more copies of a commit than exist. So the result takes the lower K of the two, and the replicas of both.
//
// It is not recorded before the promoting phase, because until then an election looks for commits that were made under
// the old rule.
func (v *view) weakerCommitRule(target *ag.Replica) ag.CommitRule {
	rule := ag.CommitRule{
		Number:              v.authority.CommitRule.Number,
		RequiredSecondaries: v.authority.CommitRule.RequiredSecondaries,
		Members:             append([]ag.Member(nil), v.authority.CommitRule.Members...),
	}
	changed := false

	if target.Local.RequiredToCommit < rule.RequiredSecondaries && !v.omits(ag.RuleGrantTakesLowerK) {
		rule.RequiredSecondaries = target.Local.RequiredToCommit
		changed = true
	}

	for _, configured := range target.Local.ConfiguredReplicas {
		if configured.Mode != ag.ModeSynchronous {
			continue
		}

		for i := range v.snapshot.Replicas {
			replica := &v.snapshot.Replicas[i]
			if isSameServer(replica.Name, configured.Server) && !rule.Has(replica.Name) {
				rule.Members = append(rule.Members, ag.Member{Replica: replica.Name, PVCUID: replica.Pod.PVCUID})
				changed = true
			}
		}
	}

	if changed {
		rule.Number++
	}

	return rule
}

// sealManagers returns the action that tells every responding instance manager, the target's first, to stop confirming
// the holders below this epoch (R22). The action belongs before the swap that grants the epoch: if fewer managers than
// sealsNeeded accept it, it fails, and the swap is not made.
func (v *view) sealManagers(target *ag.Replica, epoch int64, onlyOwnSeal bool) ag.Seal {
	seal := ag.Seal{
		Replicas: []string{target.Name},
		Need:     v.sealsNeeded(onlyOwnSeal),
		Epoch:    epoch,
		Version:  v.authority.Version,
	}

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Name != target.Name && replica.Manager.Reach == ag.ReachOK {
			seal.Replicas = append(seal.Replicas, replica.Name)
		}
	}

	return seal
}

// sealsNeeded returns how many instance managers must be sealed, that is, refuse to confirm the old primary (R22). The
// old primary needs the required number of confirmations to keep writing. With three synchronous replicas and one
// required, both others must refuse. With none required, it needs all others, so one seal is enough.
//
// Callers set onlyOwnSeal if the target needs no other replica, as when the election relies on the last primary or the
// failover is forced.
func (v *view) sealsNeeded(onlyOwnSeal bool) int {
	synchronous := len(v.authority.CommitRule.Members)
	required := int(v.authority.CommitRule.RequiredSecondaries)

	if onlyOwnSeal || required <= 0 || v.omits(ag.RuleSealBeforePromotion) {
		return 1
	}

	return max(synchronous-required, 1)
}

// whySealsAreMissing returns why too few instance managers are sealed for the target's promotion, or "". A sealed
// manager no longer confirms a primary of an earlier epoch. The target's own manager must be sealed, and in total as
// many managers of synchronous replicas as sealsNeeded returns (R22).
func (v *view) whySealsAreMissing(target *ag.Replica, epoch int64, onlyOwnSeal bool) string {
	if v.omits(ag.RuleSealBeforePromotion) {
		return ""
	}

	if !isSealed(target.Manager, epoch) {
		return fmt.Sprintf("the manager of the candidate %s is not sealed", target.Name)
	}

	sealed := 0
	unsealedNames := ""

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]

		// A forced target needs only its own seal, which therefore counts even if the target is asynchronous.
		counts := replica.Mode == ag.ModeSynchronous || (onlyOwnSeal && replica.Name == target.Name)
		if !counts {
			continue
		}

		if isSealed(replica.Manager, epoch) {
			sealed++
		} else {
			unsealedNames += " " + replica.Name
		}
	}

	needed := v.sealsNeeded(onlyOwnSeal)
	if sealed >= needed {
		return ""
	}

	return fmt.Sprintf("%d of %d needed managers are sealed, not:%s", sealed, needed, unsealedNames)
}

// newOperation returns the operation to record in the Lease before a role change has its first effect. After the time
// limit, any controller may end it (R2). request is nil for a role change that the operator starts by itself.
func (v *view) newOperation(
	kind ag.OperationKind,
	phase ag.OperationPhase,
	from, target, cause string,
	timeLimit time.Duration,
	request *ag.Request,
) *ag.Operation {
	op := &ag.Operation{
		ID:          fmt.Sprintf("%s-%d-%d", kind, v.authority.Epoch, v.now.Unix()),
		Kind:        kind,
		Phase:       phase,
		From:        from,
		Target:      target,
		FirstTarget: target,
		Owner:       v.input.Observer,
		Cause:       cause,
		StartedAt:   v.now,
		Deadline:    v.now.Add(timeLimit),
		Steps:       []ag.Step{{At: v.now, What: cause}},
	}
	if request != nil {
		op.RequestID = request.ID
	}

	return op
}

// withStep returns a copy of the operation in the given phase, owned by this process, with one more step in its
// timeline.
func (v *view) withStep(op *ag.Operation, phase ag.OperationPhase, format string, args ...any) *ag.Operation {
	next := *op
	next.Phase = phase
	next.Owner = v.input.Observer
	next.Steps = append(slices.Clone(op.Steps), ag.Step{At: v.now, What: fmt.Sprintf(format, args...)})

	if excess := len(next.Steps) - maxOperationSteps; excess > 0 {
		next.Steps = slices.Delete(next.Steps, 1, 1+excess) // The first step states the cause, and stays.
	}

	return &next
}

// maxOperationSteps limits the timeline of an operation. The first step and the newest ones are kept.
const maxOperationSteps = 30
