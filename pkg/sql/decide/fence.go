package decide

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// statusUnknown is the reason of a termination that the kubelet has inferred and not observed. It proves nothing.
const statusUnknown = "ContainerStatusUnknown"

// proofOfDeath returns the evidence that this run has stopped for good, as text for people, or "" if there is none.
// Only an exited container, a newer run with the lock on the data volume, or a rebooted or out-of-service node counts.
// A pod that has disappeared and a node that is unreachable prove nothing, because SQL Server may still run (R8).
func (v *view) proofOfDeath(run ag.Run) string {
	if run.IsEmpty() || v.omits(ag.RuleDeathEndsWait) {
		return ""
	}

	replica := v.snapshot.Find(run.Replica)
	// Only tests take this branch, to show why being unreachable must not count as death.
	if v.omits(ag.RuleUnreachableIsNotDead) && !isReachable(replica) {
		return "it does not respond"
	}

	if replica != nil && replica.Pod.UID == run.PodUID && replica.Pod.UID != "" {
		container := replica.Pod.Container
		manager := replica.Manager

		switch {
		case manager.Reach == ag.ReachOK && manager.Nonce == run.Nonce:
			return "" // The run itself responds, which outweighs any status of its pod or node.
		case run.ContainerID != "" &&
			container.TerminatedID == run.ContainerID &&
			container.TerminatedReason != statusUnknown:
			cause := cmp.Or(container.TerminatedReason, fmt.Sprintf("exit code %d", container.ExitCode))
			return "its container has ended (" + cause + ")"
		// The first case did not match, so this is a newer run in the same pod, and it has the lock.
		case hasKnownNonce(manager) && manager.PodUID == run.PodUID && manager.HasVolumeLock:
			return "its container has restarted"
		}
	}

	if v.laterPodHoldsVolume(run) {
		return "its pod was replaced, and the new pod has taken over the data volume"
	}

	for _, node := range v.snapshot.Nodes {
		if why := node.WhyRunEnded(run); why != "" {
			return why
		}
	}

	return ""
}

// laterPodHoldsVolume reports whether a newer pod of the same replica holds the lock on the recorded data volume. That
// proves that this run (one lifetime of the SQL Server container) has ended. A newer pod is created only after the old
// one is proven to have stopped, or on the same node, where the lock keeps two servers apart
// (docs/adr/0014-pods-and-volumes.md).
func (v *view) laterPodHoldsVolume(run ag.Run) bool {
	replica := v.snapshot.Find(run.Replica)
	if replica == nil {
		return false
	}

	pod := replica.Pod
	manager := replica.Manager

	isAnotherPod := pod.UID != "" && pod.UID != run.PodUID
	isAnotherRun := hasKnownNonce(manager) && manager.Nonce != run.Nonce

	if !isAnotherPod || !isAnotherRun {
		return false
	}

	pvc, recorded := v.recordedPVC(replica.Name)
	hasRecordedVolume := recorded && pvc != "" && pvc == pod.PVCUID

	return hasRecordedVolume && manager.PodUID == pod.UID && manager.HasVolumeLock
}

// fence says whether the run of one revoked grant is proven unable to write (R9). It is open while there is no proof.
type fence struct {
	grant ag.Grant
	proof ag.Proof
	// why describes the proof for people, or says why there is none.
	why string
	// remaining is the rest of the failover wait. It is 0 if there is a proof, or if waiting cannot give one.
	remaining time.Duration
}

// formerHolder is a run whose grant of the Lease was revoked. Its methods look for proof that it cannot write.
type formerHolder struct {
	view  *view
	grant ag.Grant
	// sighting says when this process first saw that the grant was revoked.
	sighting ag.GrantSighting
}

// fencesOfOldHolders returns the fence of each grant in the Lease's Unfenced list, in the same order.
func (v *view) fencesOfOldHolders() []fence {
	var fences []fence
	for _, grant := range v.authority.UnfencedGrants {
		former := formerHolder{view: v, grant: grant, sighting: v.sightingOf(grant.Epoch)}
		fences = append(fences, former.checkFence())
	}

	return fences
}

// checkFence looks for a proof that the former holder can no longer write. The proofs are
// its death (R8), one that the Lease has recorded, its report of another role, and the end of the failover wait (R9).
// Without a proof, the result says why there is none. (omits is true only in tests.)
func (h formerHolder) checkFence() fence {
	// Death is checked before a recorded proof, because it is stronger: the secondaries then need not confirm that they
	// have stopped following the old primary (R11).
	if why := h.view.proofOfDeath(h.grant.Run); why != "" {
		return fence{grant: h.grant, proof: ag.ProofDeath, why: why}
	}

	if h.grant.ProofOfEnd != ag.ProofNone {
		return fence{grant: h.grant, proof: h.grant.ProofOfEnd, why: "proven before"}
	}

	if h.view.omits(ag.RuleFullFailoverWait) {
		return fence{grant: h.grant, proof: ag.ProofTime, why: "not asked"}
	}

	if why := h.proofOfDemotion(); why != "" {
		return fence{grant: h.grant, proof: ag.ProofDemoted, why: why}
	}

	// Only the failover wait is left. In the next three cases it proves nothing.
	if h.view.abandonedFailoverWaits(h.grant) {
		return fence{grant: h.grant, why: "its FAILOVER still waits"}
	}

	if !h.view.canFenceByWaiting() {
		return fence{grant: h.grant, why: "the group has no working write lease: only proof of death counts"}
	}

	if why := h.whyWaitProvesNothing(); why != "" {
		return fence{grant: h.grant, why: why}
	}

	return h.fenceByFailoverWait()
}

// fenceByFailoverWait returns whether the former holder has been waited out, or how much of the failover
// wait remains (R9). The wait counts from the later of two moments: its last possible renewal of the Lease
// (sighting.From), and its last confirmation by another instance manager (the failsafe).
func (h formerHolder) fenceByFailoverWait() fence {
	wait := h.view.timing.FailoverWait()
	lastConfirmation := h.lastFailsafeConfirmation()

	// The new holder's instance manager times its own grant, so a controller that has just started need not wait
	// all over again.
	holder := h.view.leaseHolder()
	successorHasWaited := isCertainlyRun(holder, h.view.authority.Holder) && holder.Manager.GrantedAgo >= wait

	if successorHasWaited && h.view.timeSince(lastConfirmation) >= wait {
		return fence{
			grant: h.grant,
			proof: ag.ProofTime,
			why:   "its successor has been granted the Lease for longer than the full wait",
		}
	}

	remaining := wait - h.view.timeSince(max(h.sighting.From, lastConfirmation))
	if remaining <= 0 {
		return fence{
			grant: h.grant,
			proof: ag.ProofTime,
			why:   fmt.Sprintf("the full wait of %s is over", humanize.Duration(wait)),
		}
	}

	return fence{
		grant:     h.grant,
		why:       fmt.Sprintf("the full wait of %s is not over", humanize.Duration(wait)),
		remaining: remaining,
	}
}

// sightingOf returns when this process first saw that the holder of this epoch had lost the Lease. If it has not seen
// that before, the result is the end of this pass, so that no time counts as waited yet.
func (v *view) sightingOf(epoch int64) ag.GrantSighting {
	for _, sighting := range v.watchSoFar.UnfencedGrants {
		if sighting.Epoch == epoch {
			return sighting
		}
	}

	return ag.GrantSighting{Epoch: epoch, Seen: v.input.Clock.Ended, From: v.input.Clock.Ended}
}

// isProvenNeverPrimary reports whether the FAILOVER that was sent to this former holder of the Lease has not taken
// effect and never will. A promotion raises the sequence number (FG 5.1). So the target must still have its earlier
// number (grant.Before), after an OFFLINE or the death of its server has ended the statement.
func (v *view) isProvenNeverPrimary(grant ag.Grant) bool {
	if !grant.MayBePromoted || grant.SequenceBefore <= 0 {
		return false
	}

	target := v.snapshot.Find(grant.Run.Replica)
	if !hasOtherRole(target) || target.Local.FailoverWaits || target.Local.Sequence != grant.SequenceBefore {
		return false
	}

	wasTakenOffline := grant.TakenOffline && isCertainlyRun(target, grant.Run)

	// The death must be recorded in the Lease, so that it happened before this snapshot. The sequence number was then
	// read from the restarted server, when the FAILOVER could no longer change it.
	return wasTakenOffline || (grant.ProofOfEnd == ag.ProofDeath && v.respondsOnOwnVolume(target))
}

// proofOfDemotion returns the evidence that the former holder is not PRIMARY and cannot become it, or "".
// Its server must report another role, after every statement that was sent to it as the holder has expired (R5).
// grant.Promoted means that one of those statements was a FAILOVER.
func (h formerHolder) proofOfDemotion() string {
	// An extension of the write lease expires one statement timeout after it was sent. A FAILOVER lasts longer,
	// because it can be sent up to one timeout after its swap.
	expiry := h.view.timing.StatementTimeout
	if h.grant.MayBePromoted {
		expiry = h.view.statementExpiry()
	}

	if h.view.timeSince(h.sighting.Seen) < expiry {
		return ""
	}

	if h.grant.Run.IsEmpty() {
		// The holder of a lost Lease is unknown, so every replica that it can be must report another role.
		for _, spec := range h.view.policy.Replicas {
			if spec.Mode == ag.ModeSynchronous && !hasOtherRole(h.view.snapshot.Find(spec.Name)) {
				return ""
			}
		}

		return "every synchronous replica says that it is not PRIMARY"
	}

	replica := h.view.snapshot.Find(h.grant.Run.Replica)
	if !isCertainlyRun(replica, h.grant.Run) || !hasOtherRole(replica) {
		return ""
	}

	if h.grant.MayBePromoted && (!h.grant.TakenOffline || replica.Local.FailoverWaits) {
		return "" // A FAILOVER that the server has accepted can still change the role.
	}

	return "its server says " + string(replica.Local.Role)
}

// lastFailsafeConfirmation returns the latest moment, on the clock of this process, at which a responding instance
// manager can have confirmed the former holder. Such a confirmation (the failsafe) lets a primary keep
// writing without the API server.
func (h formerHolder) lastFailsafeConfirmation() time.Duration {
	const longAgo = time.Duration(math.MinInt64 / 2) // This is before the process began, and cannot overflow.

	latest := longAgo

	for i := range h.view.snapshot.Replicas {
		replica := &h.view.snapshot.Replicas[i]
		if replica.Manager.Reach != ag.ReachOK {
			continue
		}

		// LastFailsafeAgo is negative if the manager has confirmed nothing since it started. It may have done so just
		// before that start, so the start counts as a confirmation.
		ago := replica.Manager.StartedAgo
		if replica.Manager.LastFailsafeAgo >= 0 {
			ago = replica.Manager.LastFailsafeAgo
		}

		// A sealed manager refuses to confirm this holder, so it cannot have done so after it was seen sealed.
		confirmedAt := h.view.input.Clock.Ended - ago
		for _, seal := range h.sighting.Sealed {
			if seal.Replica == replica.Name {
				confirmedAt = min(confirmedAt, seal.Seen)
			}
		}

		latest = max(latest, confirmedAt)
	}

	return latest
}

// trackSeals remembers, for each former holder of the Lease, when each instance manager was first seen sealed against
// it. A sealed manager no longer confirms that holder, so its later confirmations do not prolong the failover wait.
func (v *view) trackSeals() {
	for i := range v.watchSoFar.UnfencedGrants {
		sighting := &v.watchSoFar.UnfencedGrants[i]
		sighting.Sealed = slices.Clone(sighting.Sealed) // The input must not change.

		for j := range v.snapshot.Replicas {
			replica := &v.snapshot.Replicas[j]
			isTracked := slices.ContainsFunc(sighting.Sealed, func(seal ag.SealSighting) bool {
				return seal.Replica == replica.Name
			})

			// A seal refuses the epochs below its own, so it takes the next epoch to refuse this holder.
			if !isTracked && isSealed(replica.Manager, sighting.Epoch+1) {
				sighting.Sealed = append(sighting.Sealed, ag.SealSighting{
					Replica: replica.Name,
					Seen:    v.input.Clock.Ended,
				})
			}
		}
	}
}

// whyWaitProvesNothing returns why the former holder may still write after the failover wait, or "" if the
// wait is enough. A primary keeps writing for as long as enough other instance managers confirm it. A manager stops
// doing so once it is sealed with a later epoch (R22). (omits is true only in tests.)
func (h formerHolder) whyWaitProvesNothing() string {
	// A person who requests a forced failover accepts this risk, which the plan of the request states.
	op := h.view.authority.Operation
	isForced := op != nil && op.Kind == ag.OperationForced

	if isForced && (op.RequestID != "" || h.view.omits(ag.RuleAutomaticForceNeedsSeals)) {
		return ""
	}

	// There is no old primary to stop if this holder never was primary, or holds the Lease again.
	if !h.view.mayHaveBeenPrimary(h.grant) ||
		h.grant.Run.IsSameRun(h.view.authority.Holder) ||
		h.view.omits(ag.RuleSealBeforePromotion) {
		return ""
	}

	var unsealed []string

	for _, name := range h.view.authority.CommitRule.Names() {
		replica := h.view.snapshot.Find(name)
		if name != h.grant.Run.Replica && (replica == nil || !isSealed(replica.Manager, h.grant.Epoch+1)) {
			unsealed = append(unsealed, name)
		}
	}

	return h.view.failsafePartnersText(cmp.Or(h.grant.Run.Replica, "an unknown holder"), unsealed)
}

// failsafePartnersText returns a sentence that names the replicas whose confirmations let a holder keep writing without
// the API server (the failsafe). unsealed are the replicas that may still confirm it. The result is "" if they are too
// few.
func (v *view) failsafePartnersText(holder string, unsealed []string) string {
	// The holder needs as many confirmations as secondaries that a commit waits for (K). If K is 0, it needs those of
	// all other synchronous replicas.
	needed := int(v.authority.CommitRule.RequiredSecondaries)
	if needed <= 0 {
		needed = len(withoutName(v.authority.CommitRule.Names(), holder))
	}

	if len(unsealed) < needed {
		return ""
	}

	if len(unsealed) == 0 {
		return holder + " can keep writing without any other replica"
	}

	return fmt.Sprintf("%s can keep writing together with %s", holder, strings.Join(unsealed, ", "))
}

// isSealed reports whether the instance manager is known to refuse failsafe confirmations to holders below this epoch.
//
// A manager refuses them after it was told to (SealedEpoch), or has seen that epoch itself (HighestEpoch).
func isSealed(manager ag.ManagerStatus, epoch int64) bool {
	return manager.Reach == ag.ReachOK && max(manager.SealedEpoch, manager.HighestEpoch) >= epoch
}
