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
	// deferredSince is when it was lost, or when its status was last written.
	deferredSince time.Time
	// promotionReported is true once a status was written during the promotion.
	promotionReported bool
}

// DefersStatus reports whether a pass must skip writing the group's status, to spare the API server. That happens only
// while many groups fail over at once, as after the loss of a zone.
//
// Such a group writes its status when its promotion begins, because it must then wait anyway, and otherwise once in
// maxStatusDeferral. A switchover, a block, the end of a failover and the engine's memory are never deferred.
func (s *Scheduler) DefersStatus(key ag.Key, report *agops.Report, now time.Time) bool {
	if s == nil {
		return false
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	if report == nil || !isFailingOver(report) {
		delete(s.outages, key)
		return false
	}

	if s.outages == nil {
		s.outages = map[ag.Key]*outage{}
	}

	if s.outages[key] == nil {
		s.outages[key] = &outage{deferredSince: now}
	}

	current := s.outages[key]
	op := report.Authority.Operation

	promoting := op != nil && op.Phase == ag.PhasePromoting
	isMassFailover := len(s.outages) > maxActiveTurns
	isFirstPromotionReport := promoting && !current.promotionReported

	if isMassFailover && now.Sub(current.deferredSince) < maxStatusDeferral && !isFirstPromotionReport {
		return true
	}

	current.deferredSince = now
	current.promotionReported = current.promotionReported || promoting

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
