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
	p := v.primary()
	if p == nil || v.auth.Operation != nil || d.swapped || !v.auth.Exists {
		return false
	}

	next := v.confirmed(p)
	next.ByHand, next.MaybePrimary = v.stillByHand(p)
	why := ""

	note := func(s string) {
		if why != "" {
			why += ", "
		}

		why += s
	}
	if len(next.ByHand) != len(v.auth.ByHand) {
		note("no other has commits of its own")
	}

	if v.auth.LastPrimary != next.LastPrimary || len(v.auth.MaybePrimary) > len(next.MaybePrimary) {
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

	if next.NoWriteLease == p.Local.LeaseEnabled && v.pol.External {
		next.NoWriteLease = !p.Local.LeaseEnabled
		note("write lease")
	}

	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if r.Name != p.Name && !v.caughtUp(r) {
			continue
		}

		if contains(next.Stale, r.Name) {
			next.Stale = less(next.Stale, r.Name)
			note(r.Name + " has caught up")
		}

		next.Sequences = reachedNumber(next.Sequences, r)
		for j := range next.Rule.Set {
			if m := &next.Rule.Set[j]; m.Replica == r.Name && m.PVCUID != r.Pod.PVCUID && r.Pod.PVCUID != "" {
				m.PVCUID = r.Pod.PVCUID
				note("the volume of " + r.Name)
			}
		}
	}

	var settled bool
	next.GivenUp, settled = v.settleGivenUp(p, next.GivenUp)
	if settled {
		note("promotions that were given up")
	}

	next.Unfenced = nil
	for _, f := range v.fences() {
		if f.proof == ag.ProofNone {
			next.Unfenced = append(next.Unfenced, f.grant)
			continue
		}

		note(cmp.Or(f.grant.Run.Replica, "an unknown holder") + " is fenced")
	}

	if !slices.Equal(next.Sequences, v.auth.Sequences) {
		note("sequence numbers")
	}

	switch n := v.stillMore(p); {
	case !v.auth.Noted():
		next.Notes = n
		note("which copies may hold lost commits")
	case len(n.MayHoldMore) < len(v.auth.Notes.MayHoldMore):
		next.Notes = n
		note("copies that hold no more lost commits")
	case !slices.Equal(n.MayHoldMore, v.auth.Notes.MayHoldMore), len(n.Unchecked) < len(v.auth.Notes.Unchecked):
		next.Notes = n
		note("which copies may hold lost commits")
	case why == "" && !slices.Equal(v.leftOutAt(next.Sequences), v.auth.Notes.LeftOut):
		note("which replicas are synchronized")
	case v.positionsExpired():
		note("log positions that backups no longer need")
	}

	if why != "" {
		d.do(ag.Swap{Next: next, Why: why})
	}

	return false
}

// ruleEndpoints opens endpoints again that were left stopped, once the primary is
// serving and no earlier holder is unfenced.
func ruleEndpoints(v *view, d *draft) bool {
	p := v.primary()
	if p == nil || !v.serving(p) || v.auth.Operation != nil || len(v.auth.Unfenced) > 0 {
		return false
	}

	var stopped []string
	for i := range v.snap.Replicas {
		r := &v.snap.Replicas[i]
		if reached(r) && r.Local.Endpoint == ag.EndpointStopped && !r.Fenced && !p.Omits(r.Name) {
			stopped = append(stopped, r.Name)
		}
	}

	if len(stopped) > 0 {
		d.do(ag.StartEndpoints{Replicas: stopped})
	}

	return false
}

// ruleMemory keeps what the status shows of blocks, and clears what has passed.
func ruleMemory(v *view, d *draft) bool {
	m := &d.d.Memory
	writing := v.primary() != nil && !d.blocked(ag.ReasonCommitPending)
	if v.pol.AllowDataLoss && len(v.strays()) > 0 {
		m.HeadlessSince = time.Time{} // a PRIMARY without the Lease may write too, so the grace period begins after it
	}

	var blocks []ag.Block
	if !writing {
		for _, b := range d.d.Blocks {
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

		if !slices.ContainsFunc(v.in.Memory.Blocks, delaysElection) {
			d.event(ag.EventWarning, ag.ReasonCrashLoopDelay, "%s: %s", blocks[delay].Replica, blocks[delay].Message)
		}
	case len(blocks) > 0 && m.BlockedSince.IsZero():
		m.BlockedSince = v.now
		d.event(ag.EventWarning, ag.EventBlocked, "Clients cannot write, and no replica is promoted: %s",
			blocks[0].Message)
	case writing && !m.BlockedSince.IsZero():
		m.BlockedSince = time.Time{}
		d.event(ag.EventNormal, ag.EventUnblocked, "The group can be written again")
	}

	if len(blocks) > 0 || writing {
		m.Blocks = blocks
	}

	var keep []ag.Refusal
	for _, r := range m.Refusals {
		if rep := v.snap.Find(r.Replica); !writing &&
			(rep == nil || !reached(rep) || rep.Local.Sequence == r.Sequence) &&
			elapsed(r.At, v.now) < refusalHolds {
			keep = append(keep, r)
		}
	}

	m.Refusals = keep
	if writing && v.auth.Operation == nil {
		m.Promotion = nil
	}

	return false
}
