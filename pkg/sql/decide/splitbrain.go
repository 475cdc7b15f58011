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
func ruleTwoPrimaries(v *view, d *draft) verdict {
	strays := v.primariesWithoutLease()
	if len(strays) == 0 {
		return v.settleManualPromotion(d)
	}

	// The role change in progress deals with these strays, and its rule runs next.
	if v.areHandledByFencing(strays) || v.restartedDuringDemotion(strays) {
		return tryNextRule
	}

	if result, handled := v.handleManualPrimaries(d, strays); handled {
		return result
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

		return claimPass
	}

	// The stray may have log that the real primary lacks. Marking it stale keeps it out of elections.
	if !slices.Contains(v.authority.StaleReplicas, stray.Name) && v.authority.Exists {
		next := v.authority.Clone()
		next.StaleReplicas = withName(next.StaleReplicas, stray.Name)
		d.addAction(ag.Swap{Next: next, Why: stray.Name + " reports PRIMARY without the Lease: stale"})
	}

	v.demotePrimaryWithoutLease(d, stray)

	return claimPass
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

// areHandledByFencing reports whether the failover in progress will itself stop all strays, the replicas that are
// PRIMARY without the Lease. Its phase fencing stops the former holders of the Lease (isUnfenced). If one former holder
// is unknown, any stray could be that holder, so the phase covers them all.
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

// restartedDuringDemotion reports whether the old primary of a switchover has restarted and come back as PRIMARY. That
// happens with clusterType NONE (not External). strays are the replicas that are PRIMARY without the Lease.
//
// The caller then lets the switchover be canceled, so that this replica can stay primary. If it were taken offline
// instead, only a forced failover could give the group a primary.
func (v *view) restartedDuringDemotion(strays []*ag.Replica) bool {
	op := v.authority.Operation
	if op == nil || op.Phase != ag.PhaseDemoting || v.policy.IsClusterTypeExternal {
		return false
	}

	// The Lease belongs to one lifetime of a container. So after a restart the holder is dead, and the
	// same replica is a stray.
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

// primaryToDemote chooses which stray (a replica that is PRIMARY without the Lease) to take offline in this pass.
//
// If the Lease holder is PRIMARY too, every stray must go, so the order does not matter. Otherwise the stray with the
// oldest configuration (the lowest sequence number) goes. For a tie the result is nil, and a person must choose.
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

// acceptManualPrimary decides about a replica that a person has promoted with T-SQL, while the Lease holder is not
// PRIMARY.
//
// The replica gets the Lease if it would pass an election (R12, R13) and shows no sign of a forced failover. Otherwise
// it may lack commits, and a person must confirm it by requesting a forced failover to it.
func (v *view) acceptManualPrimary(d *draft, promoted *ag.Replica) verdict {
	forceEvidence := v.evidenceOfForce(promoted)
	if !v.policy.IsClusterTypeExternal && v.isCompleteLastPrimary(promoted) {
		// With clusterType NONE (not External) every promotion is forced, even the operator's own. So on the last
		// primary, the signs of force prove nothing.
		forceEvidence = ""
	}

	refused := v.whyNotAccepted(promoted)
	needsConfirmation := forceEvidence != "" || refused.applies()

	if request := v.pendingForceRequest(); request != nil && request.Target != promoted.Name && needsConfirmation {
		// The person has chosen another replica. The promoted one becomes stale, so that its copies are kept, and the
		// forced failover takes it offline first.
		withStale := v.withRecord(func(a *ag.Authority) { a.StaleReplicas = withName(a.StaleReplicas, promoted.Name) })
		withStale.startRequestedForce(d, request, nil)

		return claimPass
	}

	// The Lease names one lifetime of a container (a run), which only the instance manager can identify.
	if runOf(promoted).IsEmpty() {
		d.addBlock(ag.ReasonPrimaryNotFollowed, "R12", promoted.Name,
			"it was promoted manually, and its instance manager does not answer")

		return claimPass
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

	if refused.applies() {
		hint := ""
		if !promoted.Fenced && !slices.Contains(refused.forceTargets, promoted.Name) {
			hint = "; to follow it all the same" + v.forceAdvice(promoted.Name)
		}

		d.addBlock(ag.ReasonPrimaryNotFollowed, refused.rule, promoted.Name,
			"it was promoted manually and is not followed: %s%s", refused.why, hint)

		return claimPass
	}

	return v.grantLeaseToManualPrimary(d, promoted, nil)
}

// grantLeaseToManualPrimary grants the Lease to a replica that is PRIMARY already, and adds the role change to the
// history. confirmation is the request with which a person has accepted data loss for that replica, or nil.
func (v *view) grantLeaseToManualPrimary(d *draft, promoted *ag.Replica, confirmation *ag.Request) verdict {
	// The previous holder can no longer write: it has either lost the primary role or died.
	options := grantOptions{to: promoted, previousEndedBy: ag.ProofDemoted}
	if v.proofOfDeath(v.authority.Holder) != "" {
		options.previousEndedBy = ag.ProofDeath
	}

	next := v.grantLease(options)
	next.Operation = nil
	next.LastPrimary = promoted.Name
	next.MaybePrimary = nil
	next.StaleReplicas = withoutName(next.StaleReplicas, promoted.Name)
	next.ManualPromotions = nil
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

	return claimPass
}

// whyNotAccepted returns why a replica that is PRIMARY already may not get the Lease, or a zero refusal if it may. As
// in an election, no replica may have a newer configuration, that is, a higher sequence number (R12). And enough
// replicas must respond (R13).
func (v *view) whyNotAccepted(promoted *ag.Replica) refusal {
	// The last primary has every commit, so it needs no comparison and no quorum.
	if v.isCompleteLastPrimary(promoted) {
		return refusal{}
	}

	if refused := v.whyNotCounted(promoted); refused.applies() {
		return refused
	}

	if refused := v.whyPersonMustChoose(promoted); refused.applies() {
		return refused
	}

	if promoted.Fenced {
		return newRefusal("R12", "it is fenced")
	}

	counted := 0
	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Mode != ag.ModeSynchronous || !v.countsInElection(replica) {
			continue
		}

		counted++

		if replica.Local.Sequence > promoted.Local.Sequence {
			return newRefusal("R12", "the sequence number of %s is %d, above its %d",
				replica.Name, replica.Local.Sequence, promoted.Local.Sequence)
		}
	}

	_, witnessRefusal := v.countedWitness()
	if needed, ok := v.checkQuorum(counted, witnessRefusal.isNone()); !ok {
		return newRefusal("R13", "no quorum: %d of %d required replicas available", counted, needed)
	}

	return refusal{}
}

// isCompleteLastPrimary reports whether the replica is certain to have every acknowledged commit. That is so if it was
// the last primary, still has the same volume, and no person is recorded to have promoted a replica with T-SQL.
func (v *view) isCompleteLastPrimary(replica *ag.Replica) bool {
	last := v.lastPrimaryOnOwnVolume(electionOptions{})
	return last != nil && last.Name == replica.Name && len(v.authority.ManualPromotions) == 0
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

			// After a restart, SQL Server no longer shows why a copy was suspended. A forced failover begins a new
			// branch of the log (a recovery fork), so it is ruled out only if both copies are on the same branch.
			mayHideForce := suspendReasonIsHidden(other, db) && !sameFork
			if (db.Suspended && isSuspendedByFork(db)) || mayHideForce {
				return fmt.Sprintf("database %s on %s is suspended: %s", db.Name, other.Name, db.SuspendReason)
			}
		}
	}

	return ""
}

// markOthersStale marks all other replicas as stale after a person has forced this one to PRIMARY with T-SQL. They may
// have commits that it lacks. The Lease is written only if a replica becomes stale.
func (v *view) markOthersStale(d *draft, forced *ag.Replica) verdict {
	next := v.authority.Clone()
	v.markAllStaleExcept(&next, forced)

	if len(next.StaleReplicas) != len(v.authority.StaleReplicas) {
		v.noteForce(&next, forced)

		// noteForce also marks the current holder's period (Term) as begun by force. That is wrong here, because the
		// forced replica does not get the Lease until a person confirms it.
		next.Notes.UpdatedInEpoch.Forced = false

		d.addAction(ag.Swap{Next: next, Why: forced.Name + " was forced manually: the others are stale"})
	}

	return claimPass
}
