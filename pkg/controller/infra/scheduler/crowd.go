package scheduler

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// maxStatusDeferral is how late the status of a group can be while many groups have lost their primaries.
const maxStatusDeferral = 5 * time.Second

// outage is a group that has lost its primary.
type outage struct {
	// since is when it was lost, or when its status was last written.
	since time.Time
	// reported is true once a status was written during the promotion.
	reported bool
}

// DefersStatus reports whether a pass must leave the write of the group's status to a later pass.
//
// When a zone is lost, the API server is the bottleneck, and status writes are its largest cost. So while more than
// maxActiveTurns groups have lost their primaries, each writes its status only once its server is being promoted, when
// it must wait anyway, or after maxStatusDeferral. A switchover, a block and the end of a failover are never deferred,
// nor is the engine's memory.
func (p *Scheduler) DefersStatus(key ag.Key, report *agops.Report, now time.Time) bool {
	if p == nil {
		return false
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	if report == nil || !isFailingOver(report) {
		delete(p.outages, key)
		return false
	}

	if p.outages == nil {
		p.outages = map[ag.Key]*outage{}
	}

	if p.outages[key] == nil {
		p.outages[key] = &outage{since: now}
	}

	current := p.outages[key]
	op := report.Authority.Operation

	promoting := op != nil && op.Phase == ag.PhasePromoting
	isMassFailover := len(p.outages) > maxActiveTurns
	isFirstPromotionReport := promoting && !current.reported

	if isMassFailover && now.Sub(current.since) < maxStatusDeferral && !isFirstPromotionReport {
		return true
	}

	current.since = now
	current.reported = current.reported || promoting

	return false
}

// isFailingOver reports whether an automatic failover is running or about to start, and nothing blocks it.
func isFailingOver(report *agops.Report) bool {
	isBlocked := len(report.Decision.Blocks) > 0
	if operation := report.Authority.Operation; operation != nil {
		return operation.Kind == ag.OperationFailover && !isBlocked
	}

	// A primary whose requests time out is replaced only after a long wait, so deferring that news gains nothing.
	primary := report.Snapshot.Find(report.Authority.Holder.Replica)
	timesOut := primary != nil && primary.Local.Reach == ag.ReachTimeout

	return report.Memory.PrimaryFailure != nil && !isBlocked && !timesOut
}
