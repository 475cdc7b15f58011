package scheduler

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// maxStatusDeferral is how late the status of a group that has lost its primary can be while many have.
const maxStatusDeferral = 5 * time.Second

// outage is a group that has lost its primary.
type outage struct {
	// since is when it was lost, or when its status was last written.
	since time.Time
	// reported is true once a status was written during the promotion.
	reported bool
}

// Defers reports whether a pass leaves the group's status to a later one. When a zone is lost, the API server is the
// limit, and a write of the status costs it most. So while more than maxActiveTurns groups have lost their primaries,
// each writes its status when it must wait for its server's promotion anyway. A switchover, a block and the end of a
// failover are never deferred, nor is the engine's memory.
func (p *Scheduler) Defers(key ag.Key, r *agops.Report, now time.Time) bool {
	if p == nil {
		return false
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	if r == nil || !isFailingOver(r) {
		delete(p.outages, key)
		return false
	}

	if p.outages == nil {
		p.outages = map[ag.Key]*outage{}
	}

	if p.outages[key] == nil {
		p.outages[key] = &outage{since: now}
	}

	o := p.outages[key]
	op := r.Authority.Operation

	promoting := op != nil && op.Phase == ag.PhasePromoting
	if len(p.outages) > maxActiveTurns && now.Sub(o.since) < maxStatusDeferral && (o.reported || !promoting) {
		return true
	}

	o.since = now
	o.reported = o.reported || promoting

	return false
}

func isFailingOver(r *agops.Report) bool {
	if op := r.Authority.Operation; op != nil {
		return op.Kind == ag.OperationFailover && len(r.Decision.Blocks) == 0
	}

	// A silent primary is replaced only after a long wait, so deferring that news gains nothing.
	primary := r.Snapshot.Find(r.Authority.Holder.Replica)

	return r.Memory.PrimaryFailure != nil &&
		len(r.Decision.Blocks) == 0 &&
		(primary == nil || primary.Local.Reach != ag.ReachTimeout)
}
