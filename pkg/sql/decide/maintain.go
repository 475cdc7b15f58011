package decide

import (
	"cmp"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ruleRecord keeps the record true while a primary writes and no operation runs: who was
// last confirmed primary, whose copies have caught up, which volumes they are on.
func ruleRecord(v *view, d *draft) bool {
	p := v.confirmedPrimary()
	if p == nil || v.authority.Operation != nil || d.swapped || !v.authority.Exists {
		return false
	}

	next := v.withConfirmedPrimary(p)
	next.Manual, next.MaybePrimary = v.openManualPromotions(p)
	why := ""

	note := func(s string) {
		if why != "" {
			why += ", "
		}

		why += s
	}
	if len(next.Manual) != len(v.authority.Manual) {
		note("no other has commits of its own")
	}

	if v.authority.LastPrimary != next.LastPrimary || len(v.authority.MaybePrimary) > len(next.MaybePrimary) {
		note(p.Name + " is the last primary")
	}

	if run := runOf(p); next.Holder.ContainerID == "" && run.ContainerID != "" && next.Holder.Same(run) {
		next.Holder.ContainerID = run.ContainerID // its end will be proof (R8)
		note("its container")
	}

	if run := runOf(p); next.Holder.BootID != run.BootID && run.BootID != "" && next.Holder.Same(run) {
		next.Holder.BootID = run.BootID
		note("the boot of its node")
	}

	if next.GroupID == "" && p.Local.GroupID != "" {
		next.GroupID = p.Local.GroupID
		note("group_id")
	}

	if next.NoWriteLease == p.Local.LeaseEnabled && v.policy.External {
		next.NoWriteLease = !p.Local.LeaseEnabled
		note("write lease")
	}

	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if r.Name != p.Name && !v.hasCaughtUp(r) {
			continue
		}

		if contains(next.Stale, r.Name) {
			next.Stale = withoutName(next.Stale, r.Name)
			note(r.Name + " has caught up")
		}

		next.Sequences = lowerRecordedSequence(next.Sequences, r)
		for j := range next.Rule.Set {
			if m := &next.Rule.Set[j]; m.Replica == r.Name && m.PVCUID != r.Pod.PVCUID && r.Pod.PVCUID != "" {
				m.PVCUID = r.Pod.PVCUID
				note("the volume of " + r.Name)
			}
		}
	}

	var settled bool
	next.Abandoned, settled = v.updateAbandonedPromotions(p, next.Abandoned)
	if settled {
		note("promotions that were given up")
	}

	next.Unfenced = nil
	for _, f := range v.fencesOfOldHolders() {
		if f.proof == ag.ProofNone {
			next.Unfenced = append(next.Unfenced, f.grant)
			continue
		}

		note(cmp.Or(f.grant.Run.Replica, "an unknown holder") + " is fenced")
	}

	if !slices.Equal(next.Sequences, v.authority.Sequences) {
		note("sequence numbers")
	}

	switch n := v.notesUnderPrimary(p); {
	case !v.authority.Noted():
		next.Notes = n
		note("which copies may hold lost commits")
	case len(n.MayHoldMore) < len(v.authority.Notes.MayHoldMore):
		next.Notes = n
		note("copies that hold no more lost commits")
	case !slices.Equal(n.MayHoldMore, v.authority.Notes.MayHoldMore),
		len(n.Unchecked) < len(v.authority.Notes.Unchecked):
		next.Notes = n
		note("which copies may hold lost commits")
	case why == "" && !slices.Equal(v.leftOutAt(next.Sequences), v.authority.Notes.LeftOut):
		note("which replicas are synchronized")
	case v.positionsExpired():
		note("log positions that backups no longer need")
	}

	if why != "" {
		d.addAction(ag.Swap{Next: next, Why: why})
	}

	return false
}

// ruleEndpoints opens endpoints again that were left stopped, once the primary is
// serving and no earlier holder is unfenced.
func ruleEndpoints(v *view, d *draft) bool {
	p := v.confirmedPrimary()
	if p == nil || !v.isServing(p) || v.authority.Operation != nil || len(v.authority.Unfenced) > 0 {
		return false
	}

	var stopped []string
	for i := range v.snapshot.Replicas {
		r := &v.snapshot.Replicas[i]
		if isReachable(r) && r.Local.Endpoint == ag.EndpointStopped && !r.Fenced && !p.Omits(r.Name) {
			stopped = append(stopped, r.Name)
		}
	}

	if len(stopped) > 0 {
		d.addAction(ag.StartEndpoints{Replicas: stopped})
	}

	return false
}

// ruleMemory keeps what the status shows of blocks, and clears what has passed.
func ruleMemory(v *view, d *draft) bool {
	m := &d.result.Memory
	writing := v.confirmedPrimary() != nil && !d.hasBlock(ag.ReasonCommitPending)
	if v.policy.AllowDataLoss && len(v.primariesWithoutLease()) > 0 {
		m.HeadlessSince = time.Time{} // a PRIMARY without the Lease may write too, so the grace period begins after it
	}

	var blocks []ag.Block
	if !writing {
		for _, b := range d.result.Blocks {
			// Cut off is not blocked: its primary keeps writing.
			if b.Reason != ag.ReasonPaused && b.Reason != ag.ReasonPrimaryCutOff {
				blocks = append(blocks, b)
			}
		}
	}

	m.Blocks = slices.DeleteFunc(m.Blocks, delaysElection) // unlike other blocks, it is not kept once it is over
	switch delay := slices.IndexFunc(blocks, delaysElection); {
	case delay >= 0:
		m.BlockedSince = time.Time{} // the grace period before a forced failover begins after the delay

		if !slices.ContainsFunc(v.input.Memory.Blocks, delaysElection) {
			d.addEvent(ag.EventWarning, ag.ReasonCrashLoopDelay, "%s: %s", blocks[delay].Replica, blocks[delay].Message)
		}
	case len(blocks) > 0 && m.BlockedSince.IsZero():
		m.BlockedSince = v.now
		d.addEvent(ag.EventWarning, ag.EventBlocked, "Clients cannot write, and no replica is promoted: %s",
			blocks[0].Message)
	case writing && !m.BlockedSince.IsZero():
		m.BlockedSince = time.Time{}
		d.addEvent(ag.EventNormal, ag.EventUnblocked, "The group can be written again")
	}

	if len(blocks) > 0 || writing {
		m.Blocks = blocks
	}

	var keep []ag.Refusal
	for _, r := range m.Refusals {
		if rep := v.snapshot.Find(r.Replica); !writing &&
			(rep == nil || !isReachable(rep) || rep.Local.Sequence == r.Sequence) &&
			timeBetween(r.At, v.now) < serverRefusalTimeout {
			keep = append(keep, r)
		}
	}

	m.Refusals = keep
	if writing && v.authority.Operation == nil {
		m.Promotion = nil
	}

	return false
}
