package decide

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleTwoPrimaries deals with strays: replicas that report PRIMARY but do not hold the Lease. It discards no data.
//
//   - A stray from a later promotion than the holder's was promoted by a person (see [view.handleManualPrimaries]).
//   - A stray that is the only PRIMARY gets the Lease if the rules allow it, and is reported otherwise.
//   - A stray beside a holder that is, or may be, PRIMARY becomes stale and is taken offline.
func ruleTwoPrimaries(v *view, d *draft) bool {
	strays := v.primariesWithoutLease()
	if len(strays) == 0 {
		return v.settleManualPromotion(d)
	}

	if v.areHandledByFencing(strays) || v.restartedDuringDemotion(strays) {
		return false
	}

	if claimed, handled := v.handleManualPrimaries(d, strays); handled {
		return claimed
	}

	state := v.holderState()
	if len(strays) == 1 && state != holderWriting && v.holderIsNotPrimary(state) {
		return v.acceptManualPrimary(d, strays[0])
	}

	stray := v.primaryToDemote(strays)
	if stray == nil {
		d.addBlock(ag.ReasonTwoPrimaries, "", "",
			"%d replicas report PRIMARY with equal sequence numbers and none holds the Lease: "+
				"take the wrong one offline manually", len(strays))

		return true
	}

	if !slices.Contains(v.authority.Stale, stray.Name) && v.authority.Exists {
		next := v.authority.Clone()
		next.Stale = withName(next.Stale, stray.Name)
		d.addAction(ag.Swap{Next: next, Why: stray.Name + " reports PRIMARY without the Lease: stale"})
	}

	v.demotePrimaryWithoutLease(d, stray)

	return true
}

// demotePrimaryWithoutLease removes the role label of a replica that is PRIMARY without the Lease, takes the replica
// offline, and reports that.
func (v *view) demotePrimaryWithoutLease(d *draft, stray *ag.Replica) {
	d.setLabel(stray.Name, ag.RoleUnknown)
	d.reportFinding(stray.Name, ag.SymptomStalePrimary, "it reports PRIMARY but does not hold the Lease (holder: %s)",
		cmp.Or(v.authority.Holder.Replica, "none"))
	d.addAction(ag.TakeOffline{
		Replica: stray.Name,
		Why:     "it is PRIMARY without the Lease",
		Guard:   ag.Guard{Role: ag.RolePrimary},
	})
	d.addEvent(ag.EventWarning, ag.EventDemoted,
		"%s reports PRIMARY but does not hold the Lease: it is taken offline, no data is discarded", stray.Name)
	d.checkAgainSoon("%s to be offline", stray.Name)
}

// areHandledByFencing reports whether an operation in phase fencing already deals with all these replicas, which are
// PRIMARY without the Lease. It deals with earlier holders, and with any replica if an earlier holder is unknown.
func (v *view) areHandledByFencing(strays []*ag.Replica) bool {
	op := v.authority.Operation
	if op == nil || op.Phase != ag.PhaseFencing {
		return false
	}

	for _, stray := range strays {
		if !v.isUnfenced(stray.Name) && !v.hasUnknownHolder() {
			return false
		}
	}

	return true
}

// restartedDuringDemotion reports whether the primary of a switchover has restarted and is PRIMARY again, as it is
// with clusterType NONE. The switchover is then canceled first, so that this replica is followed. If it were taken
// offline instead, only a forced failover could give the group a primary.
func (v *view) restartedDuringDemotion(strays []*ag.Replica) bool {
	op := v.authority.Operation
	if op == nil || op.Phase != ag.PhaseDemoting || v.policy.External {
		return false
	}

	return len(strays) == 1 && strays[0].Name == v.authority.Holder.Replica && v.holderState() == holderDead
}

// holderIsNotPrimary reports whether the holder is known not to be PRIMARY, and no operation is about to change that.
// A replica that is PRIMARY without the Lease is then not a second primary.
func (v *view) holderIsNotPrimary(state primaryState) bool {
	if v.authority.Operation != nil {
		return false
	}

	return state == holderNone || state == holderDead || state == holderNotPrimary
}

// primaryToDemote chooses which of the replicas that are PRIMARY without the Lease is taken offline in this pass.
// Beside a holder that is PRIMARY, all of them are in turn. Otherwise it chooses the one with the lowest sequence
// number, and returns nil for a tie.
func (v *view) primaryToDemote(strays []*ag.Replica) *ag.Replica {
	if len(strays) == 1 || v.holderState() == holderWriting {
		return strays[0]
	}

	lowest := strays[0]
	tie := false

	for _, stray := range strays[1:] {
		switch {
		case stray.Local.Sequence < lowest.Local.Sequence:
			lowest = stray
			tie = false
		case stray.Local.Sequence == lowest.Local.Sequence:
			tie = true
		}
	}

	if tie {
		return nil
	}

	return lowest
}

// acceptManualPrimary decides about a replica that a person has promoted with T-SQL, while the holder is not PRIMARY.
// The replica gets the Lease if it has the highest sequence number among a quorum (R12, R13) and was not forced, or if
// a person confirms it by requesting a forced failover to it.
func (v *view) acceptManualPrimary(d *draft, promoted *ag.Replica) bool {
	forceEvidence := v.evidenceOfForce(promoted)
	if !v.policy.External && v.isCompleteLastPrimary(promoted) {
		// With clusterType NONE every promotion is forced, so the operator's own promotions leave the same traces.
		forceEvidence = ""
	}

	refused := v.whyNotAccepted(promoted)
	needsConfirmation := forceEvidence != "" || !refused.isZero()

	if request := v.pendingForceRequest(); request != nil && request.Target != promoted.Name && needsConfirmation {
		// The person has chosen another replica. The promoted one becomes stale, so that its copies are kept, and the
		// forced failover takes it offline first.
		withStale := v.withRecord(func(a *ag.Authority) { a.Stale = withName(a.Stale, promoted.Name) })
		withStale.startRequestedForce(d, request, nil)

		return true
	}

	if runOf(promoted).Zero() {
		d.addBlock(ag.ReasonPrimaryNotFollowed, "R12", promoted.Name,
			"it was promoted manually, and its instance manager does not answer")

		return true
	}

	if request := v.unansweredFailoverRequest(); request != nil {
		if request.AllowDataLoss && request.Target == promoted.Name {
			return v.grantLeaseToManualPrimary(d, promoted, request)
		}
	}

	if forceEvidence != "" {
		d.addBlock(ag.ReasonForcedByHand, "R12", promoted.Name,
			"it was forced to PRIMARY manually (%s); to confirm it%s", forceEvidence, v.forceAdvice(promoted.Name))

		return v.markOthersStale(d, promoted)
	}

	if !refused.isZero() {
		hint := ""
		if !promoted.Fenced && !slices.Contains(refused.forceTargets, promoted.Name) {
			hint = "; to follow it all the same" + v.forceAdvice(promoted.Name)
		}

		d.addBlock(ag.ReasonPrimaryNotFollowed, refused.rule, promoted.Name,
			"it was promoted manually and is not followed: %s%s", refused.why, hint)

		return true
	}

	return v.grantLeaseToManualPrimary(d, promoted, nil)
}

// grantLeaseToManualPrimary grants the Lease to a replica that is PRIMARY already, and adds the role change to the
// history. confirmation is the request with which a person has accepted data loss for that replica, or nil.
func (v *view) grantLeaseToManualPrimary(d *draft, promoted *ag.Replica, confirmation *ag.Request) bool {
	options := grantOptions{to: promoted, previousEndedBy: ag.ProofDemoted}
	if v.proofOfDeath(v.authority.Holder) != "" {
		options.previousEndedBy = ag.ProofDeath
	}

	next := v.grantLease(options)
	next.Operation = nil
	next.LastPrimary = promoted.Name
	next.MaybePrimary = nil
	next.Stale = withoutName(next.Stale, promoted.Name)
	next.Manual = nil
	v.markRivalsStale(&next, promoted)

	cause := "manual FAILOVER"
	if promoted.Name == v.authority.LastPrimary {
		cause = "it restarted and came back PRIMARY" // A primary does that with clusterType NONE (FG 4.1).
	}

	// This operation never ran. It only describes the role change for the history.
	op := &ag.Operation{
		Kind:      ag.OperationFailover,
		From:      v.authority.LastPrimary,
		Target:    promoted.Name,
		Cause:     cause,
		StartedAt: v.now,
	}
	change := v.historyEntry(op, promoted.Name, ag.ChangeDone, next.Epoch)
	change.Kind = ag.ChangeManual

	var result *ag.Result

	if confirmation != nil {
		change.Kind = ag.ChangeForced
		change.RequestID = confirmation.ID
		v.markAllStaleExcept(&next, promoted)
		v.noteForce(&next, promoted)
		result = &ag.Result{
			ID:          confirmation.ID,
			Kind:        requestFailover,
			Target:      promoted.Name,
			Result:      ResultDone,
			Message:     promoted.Name + " is primary",
			CompletedAt: v.now,
		}
	} else if change.From == change.To {
		change = nil // The primary has not changed, so the history gets no row.
	}

	d.addAction(ag.Swap{
		Next:   next,
		Why:    promoted.Name + " is PRIMARY and is followed: " + cause,
		Change: change,
		Result: result,
	})
	d.addEvent(ag.EventNormal, ag.EventPublished, "%s is PRIMARY and is followed: %s (epoch %d)",
		promoted.Name, cause, next.Epoch)
	d.checkAgainSoon("the labels")

	return true
}

// whyNotAccepted returns why a replica that is PRIMARY already may not get the Lease, or a zero refusal. As in an
// election, no replica may have a higher sequence number (R12), and enough replicas must respond (R13).
func (v *view) whyNotAccepted(promoted *ag.Replica) refusal {
	if v.isCompleteLastPrimary(promoted) {
		return refusal{}
	}

	if refused := v.whyNotCounted(promoted); !refused.isZero() {
		return refused
	}

	if refused := v.whyPersonMustChoose(promoted); !refused.isZero() {
		return refused
	}

	if promoted.Fenced {
		return newRefusal("R12", "it is fenced")
	}

	counted := 0
	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Mode != ag.ModeSynchronous || !v.whyNotCounted(replica).isZero() {
			continue
		}

		counted++

		if replica.Local.Sequence > promoted.Local.Sequence {
			return newRefusal("R12", "the sequence number of %s is %d, above its %d",
				replica.Name, replica.Local.Sequence, promoted.Local.Sequence)
		}
	}

	_, witnessRefusal := v.countedWitness()
	if needed, ok := v.checkQuorum(counted, witnessRefusal.isZero()); !ok {
		return newRefusal("R13", "no quorum: %d of %d required replicas available", counted, needed)
	}

	return refusal{}
}

// isCompleteLastPrimary reports whether the replica is the last primary, on its recorded volume, and no manual
// promotion is recorded. It then has every commit by definition.
func (v *view) isCompleteLastPrimary(replica *ag.Replica) bool {
	last := v.lastPrimaryOnOwnVolume(electionOptions{})
	return last != nil && last.Name == replica.Name && len(v.authority.Manual) == 0
}

// evidenceOfForce returns a sign that the replica was promoted by a forced failover, or "". A forced failover suspends
// the copies on the other replicas (FG 4.9).
func (v *view) evidenceOfForce(promoted *ag.Replica) string {
	for i := range v.snapshot.Replicas {
		other := &v.snapshot.Replicas[i]
		if other.Name == promoted.Name {
			continue
		}

		for _, db := range other.Local.Databases {
			own := findDatabase(promoted.Local.Databases, db.Name)
			sameFork := own != nil && own.RecoveryFork != "" && own.RecoveryFork == db.RecoveryFork

			// A restart hides why a copy was suspended. Only an equal recovery fork then rules out a forced failover.
			mayHideForce := suspendReasonIsHidden(other, db) && !sameFork
			if (db.Suspended && isSuspendedByFork(db)) || mayHideForce {
				return fmt.Sprintf("database %s on %s is suspended: %s", db.Name, other.Name, db.SuspendReason)
			}
		}
	}

	return ""
}

// markOthersStale records all other replicas as stale after a person has forced this one with T-SQL, while that forced
// failover awaits confirmation. It writes the Lease only if that makes another replica stale.
func (v *view) markOthersStale(d *draft, forced *ag.Replica) bool {
	next := v.authority.Clone()
	v.markAllStaleExcept(&next, forced)

	if len(next.Stale) != len(v.authority.Stale) {
		v.noteForce(&next, forced)
		next.Notes.Term.Forced = false // The current epoch itself did not begin with a forced failover.
		d.addAction(ag.Swap{Next: next, Why: forced.Name + " was forced manually: the others are stale"})
	}

	return true
}
