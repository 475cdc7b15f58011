package decide

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// leaseUpdate is the next Lease record, with a description of each change that is worth a write.
type leaseUpdate struct {
	next    ag.Authority
	changes []string
}

func (u *leaseUpdate) addChange(description string) { u.changes = append(u.changes, description) }

// ruleRecord keeps the Lease record up to date while a primary writes and no operation runs. A later failover depends
// on it: which replica was the primary, which replicas have caught up, and which volumes they are on.
func ruleRecord(v *view, d *draft) {
	primary := v.confirmedPrimary()

	// d.swapped means that an earlier rule already writes the Lease in this pass.
	mayWriteLease := v.authority.Exists && v.authority.Operation == nil && !d.swapped
	if primary == nil || !mayWriteLease {
		return
	}

	update := &leaseUpdate{next: v.withConfirmedPrimary(primary)}
	v.updateRecordedPrimary(update, primary)
	v.updateRecordedMembers(update, primary)
	v.updateRecordedOldHolders(update, primary)

	if !slices.Equal(update.next.Sequences, v.authority.Sequences) {
		update.addChange("sequence numbers")
	}

	v.updateRecordedNotes(update, primary)

	if len(update.changes) > 0 {
		d.addAction(ag.Swap{Next: update.next, Why: strings.Join(update.changes, ", ")})
	}
}

// updateRecordedPrimary records that this replica is the last primary, and adds what has become known about it.
func (v *view) updateRecordedPrimary(update *leaseUpdate, primary *ag.Replica) {
	next := &update.next

	// A manual promotion stays in the record only while its replica may have commits that this primary lacks.
	next.ManualPromotions, next.MaybePrimary = v.openManualPromotions(primary)
	if len(next.ManualPromotions) != len(v.authority.ManualPromotions) {
		update.addChange("no other has commits of its own")
	}

	if v.authority.LastPrimary != next.LastPrimary || len(v.authority.MaybePrimary) > len(next.MaybePrimary) {
		update.addChange(primary.Name + " is the last primary")
	}

	// With these two IDs, an exit of the container or a reboot of the node proves that the primary has stopped (R8).
	if run := runOf(primary); next.Holder.IsSameRun(run) {
		if next.Holder.ContainerID == "" && run.ContainerID != "" {
			next.Holder.ContainerID = run.ContainerID
			update.addChange("its container")
		}

		if next.Holder.BootID != run.BootID && run.BootID != "" {
			next.Holder.BootID = run.BootID
			update.addChange("the boot of its node")
		}
	}

	if next.GroupID == "" && primary.Local.GroupID != "" {
		next.GroupID = primary.Local.GroupID
		update.addChange("group_id")
	}

	noWriteLease := !primary.Local.LeaseEnabled
	if next.NoWriteLease != noWriteLease && v.policy.IsClusterTypeExternal {
		next.NoWriteLease = noWriteLease
		update.addChange("write lease")
	}
}

// updateRecordedMembers records the primary and each replica that has caught up with it as no longer stale, with its
// current sequence number and volume.
func (v *view) updateRecordedMembers(update *leaseUpdate, primary *ag.Replica) {
	next := &update.next

	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]
		if replica.Name != primary.Name && !v.hasCaughtUp(replica) {
			continue
		}

		if slices.Contains(next.StaleReplicas, replica.Name) {
			next.StaleReplicas = withoutName(next.StaleReplicas, replica.Name)
			update.addChange(replica.Name + " has caught up")
		}

		next.Sequences = lowerRecordedSequence(next.Sequences, replica)

		volume := replica.Pod.PVCUID
		for j := range next.CommitRule.Members {
			member := &next.CommitRule.Members[j]
			if member.Replica == replica.Name && member.PVCUID != volume && volume != "" {
				member.PVCUID = volume
				update.addChange("the volume of " + replica.Name)
			}
		}
	}
}

// updateRecordedOldHolders updates the abandoned promotions, and removes each earlier holder that is now proven unable
// to write.
func (v *view) updateRecordedOldHolders(update *leaseUpdate, primary *ag.Replica) {
	next := &update.next

	abandoned, changed := v.updateAbandonedPromotions(primary, next.AbandonedPromotions)
	next.AbandonedPromotions = abandoned

	if changed {
		update.addChange("promotions that were given up")
	}

	next.UnfencedGrants = nil
	for _, old := range v.fencesOfOldHolders() {
		if old.proof == ag.ProofNone {
			next.UnfencedGrants = append(next.UnfencedGrants, old.grant)
			continue
		}

		update.addChange(cmp.Or(old.grant.Run.Replica, "an unknown holder") + " is fenced")
	}
}

// updateRecordedNotes updates the notes, which list the replicas that may hold commits that a forced failover lost.
func (v *view) updateRecordedNotes(update *leaseUpdate, primary *ag.Replica) {
	recorded := v.authority.Notes
	current := v.notesUnderPrimary(primary)

	// MayHoldMore lists those replicas, and Unchecked the ones for which it is not known yet. The first three cases
	// store the same notes, and differ only in the description of the change.
	switch {
	case !v.authority.HasCurrentNotes():
		update.next.Notes = current
		update.addChange("which copies may hold lost commits")
	case len(current.LostCommitHolders) < len(recorded.LostCommitHolders):
		update.next.Notes = current
		update.addChange("copies that hold no more lost commits")
	case !slices.Equal(current.LostCommitHolders, recorded.LostCommitHolders),
		len(current.UncheckedReplicas) < len(recorded.UncheckedReplicas):
		update.next.Notes = current
		update.addChange("which copies may hold lost commits")

	// The last two cases assign nothing. Every write of the Lease refreshes these parts of the notes (see
	// [draft.addAction]), so it is enough to cause a write.
	case len(update.changes) == 0 && !slices.Equal(v.leftOutAt(update.next.Sequences), recorded.LeftOut):
		update.addChange("which replicas are synchronized")
	case v.positionsExpired():
		update.addChange("log positions that backups no longer need")
	}
}

// ruleEndpoints starts mirroring endpoints that were left stopped, once the primary serves clients and every earlier
// holder is fenced.
func ruleEndpoints(v *view, d *draft) {
	primary := v.confirmedPrimary()

	roleChangeIsOver := v.authority.Operation == nil && len(v.authority.UnfencedGrants) == 0
	if primary == nil || !v.isServing(primary) || !roleChangeIsOver {
		return
	}

	var stopped []string
	for i := range v.snapshot.Replicas {
		replica := &v.snapshot.Replicas[i]

		isStopped := isReachable(replica) && replica.Local.Endpoint == ag.EndpointStopped
		wasRemoved := primary.IsMissingFromConfiguration(replica.Name)

		if isStopped && !replica.Fenced && !wasRemoved {
			stopped = append(stopped, replica.Name)
		}
	}

	if len(stopped) > 0 {
		d.addAction(ag.StartEndpoints{Replicas: stopped})
	}
}

// ruleMemory stores the blocks that the status shows, and forgets what no longer applies.
func ruleMemory(v *view, d *draft) {
	memory := &d.nextMemory
	isWritable := v.confirmedPrimary() != nil && !d.hasBlock(ag.ReasonCommitPending)

	if v.policy.AllowDataLoss && len(v.primariesWithoutLease()) > 0 {
		// A PRIMARY without the Lease may write too, so the grace period before a forced failover begins after it.
		memory.NoPrimarySince = time.Time{}
	}

	v.rememberBlocks(d, isWritable)

	if isWritable {
		// These are the FAILOVER statements that SQL Server has refused. They no longer matter under a working primary.
		memory.Refusals = nil
	} else {
		memory.Refusals = v.unexpiredServerRefusals(memory.Refusals)
	}

	if isWritable && v.authority.Operation == nil {
		memory.Promotion = nil
	}
}

// rememberBlocks stores the blocks that keep clients from writing, and since when the group is blocked. It adds an
// event when that begins or ends. A pass that finds neither a block nor a writable primary keeps the earlier blocks.
func (v *view) rememberBlocks(d *draft, isWritable bool) {
	memory := &d.nextMemory

	var blocks []ag.Block
	if !isWritable {
		for _, block := range d.result.Blocks {
			// A pause is no outage, and a primary that is cut off from the API server keeps writing.
			if block.Reason != ag.ReasonPaused && block.Reason != ag.ReasonPrimaryCutOff {
				blocks = append(blocks, block)
			}
		}
	}

	// delaysElection matches the block that delays an election after repeated crashes of the primary. Unlike other
	// blocks, it is not kept once the delay is over.
	memory.Blocks = slices.DeleteFunc(memory.Blocks, delaysElection)
	delayIndex := slices.IndexFunc(blocks, delaysElection)

	switch {
	case delayIndex >= 0:
		memory.BlockedSince = time.Time{} // The grace period before a forced failover begins after the delay.

		if wasDelayed := slices.ContainsFunc(v.previousMemory.Blocks, delaysElection); !wasDelayed {
			delay := blocks[delayIndex]
			d.addEvent(ag.EventWarning, ag.ReasonCrashLoopDelay, "%s: %s", delay.Replica, delay.Message)
		}
	case len(blocks) > 0 && memory.BlockedSince.IsZero():
		memory.BlockedSince = v.now
		d.addEvent(ag.EventWarning, ag.EventBlocked, "Clients cannot write, and no replica is promoted: %s",
			blocks[0].Message)
	case isWritable && !memory.BlockedSince.IsZero():
		memory.BlockedSince = time.Time{}
		d.addEvent(ag.EventNormal, ag.EventUnblocked, "The group can be written again")
	}

	if len(blocks) > 0 || isWritable {
		memory.Blocks = blocks
	}
}

// unexpiredServerRefusals returns the refusals of FAILOVER (Msg 41142) that still apply. One ends after
// serverRefusalTimeout, or when its replica shows another configuration.
func (v *view) unexpiredServerRefusals(refusals []ag.Refusal) []ag.Refusal {
	var unexpired []ag.Refusal
	for _, refused := range refusals {
		replica := v.snapshot.Find(refused.Replica)

		configurationChanged := isReachable(replica) && replica.Local.Sequence != refused.Sequence
		if !configurationChanged && timeBetween(refused.At, v.now) < serverRefusalTimeout {
			unexpired = append(unexpired, refused)
		}
	}

	return unexpired
}
