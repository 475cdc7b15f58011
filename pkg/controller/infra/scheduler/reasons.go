package scheduler

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/disks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/idle"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// activeInterval is the time between two passes over a group that is not idle.
const activeInterval = 2 * time.Second

// longOverdueFactor makes a Lease long overdue at twice the time at which it is overdue: 6 s after its last renewal by
// default. The write lease of an unreachable primary lasts more than twice as long.
const longOverdueFactor = 2

// Pass is what one pass over a group has found.
type Pass struct {
	status.GroupFacts
	// Complete is true if the findings of the phases are from this pass, and the stored status already
	// says what they show.
	Complete bool
}

// whyNotIdle returns the operator's own reason why a group cannot be idle, or "". The engine's reasons are in package
// idle.
func (p Pass) whyNotIdle() string {
	group := p.Group
	scope := p.Scope
	switch last := group.Status.LastRequest; {
	case p.Report == nil || p.Err != nil:
		return "the last pass has failed"
	case !p.Complete:
		return "its objects or its status are being updated"
	case group.Status.Phase != v1alpha1.PhaseHealthy || p.MissingRoute != nil:
		return "it is not healthy"
	case len(scope.Outdated)+len(scope.Retiring)+len(scope.Draining) > 0:
		return "a pod must be replaced, removed or evicted"
	case last != nil && last.Result == v1alpha1.RequestRunning:
		return "a request is in progress"
	case scope.Server.RestoreUnfinished():
		return "it is being restored"
	// change polls do not compare the lag
	case group.ReadOnlyListenerEnabled() && group.Spec.ReadOnlyListener.MaxLagSeconds != nil:
		return "readOnlyListener.maxLagSeconds is set"
	case scope.RequeueDeadline > 0 && scope.RequeueDeadline <= activeInterval:
		return "one of its objects must be checked again"
	}

	return ""
}

// idleDuration returns how long an idle group waits for its next pass, which is at most limit. lastChange is when its
// spec or an annotation last changed.
//
// A group that changed a minute ago waits at most a minute. So the late effects of a change, such as a first backup,
// reach the status soon, although no event announces them. Failing backups and filling volumes shorten the wait too.
func (p Pass) idleDuration(limit time.Duration, lastChange time.Time) time.Duration {
	for _, c := range p.Group.Status.Conditions {
		if c.LastTransitionTime.After(lastChange) {
			lastChange = c.LastTransitionTime.Time
		}
	}

	limits := []time.Duration{limit, max(p.Now.Sub(lastChange), activeInterval), p.Scope.RequeueDeadline}
	if failing := p.Backups.Failing; failing != nil && *failing { // a person may be correcting the store's Secret
		limits = append(limits, p.Scope.RequeueAfter)
	}

	limits = append(limits, p.urgentDiskRechecks()...)

	// A limit of 0 means that there is none.
	return slices.Min(slices.DeleteFunc(limits, func(d time.Duration) bool { return d <= 0 }))
}

// urgentDiskRechecks returns, for each replica whose volumes must be checked again within a minute, the time until that
// check.
func (p Pass) urgentDiskRechecks() (delays []time.Duration) {
	volumesCanGrow := slices.ContainsFunc(p.Scope.Server.Replicas, func(replica string) bool {
		return slices.ContainsFunc(p.Scope.Server.Volumes(replica), func(v v1alpha1.Volume) bool {
			return v.MaxSize != nil
		})
	})
	for i := range p.Report.Snapshot.Replicas {
		if diskRecheck := disks.RecheckInterval(
			p.Report.Snapshot.Replicas[i].Manager, volumesCanGrow,
		); diskRecheck < time.Minute {
			delays = append(delays, diskRecheck)
		}
	}

	return delays
}

// leaseOverdueAfter is the time after which a renewal of a group's Lease is overdue, or 0 if nothing renews it.
func leaseOverdueAfter(g *v1alpha1.SQLServerAvailabilityGroup) time.Duration {
	if g.Spec.ClusterType == v1alpha1.ClusterTypeNone {
		return 0
	}

	return idle.LeaseOverdue(g.Spec.AutomaticFailover.Timing.Effective().Renew)
}

// isUrgent reports whether the group's next pass must skip the queue, because clients may be waiting for it. That is so
// during a role change, while the primary is cut off or its node is drained, and while writes may be blocked.
func (p Pass) isUrgent() bool {
	if p.Report == nil {
		return false
	}

	watch := &p.Report.Decision.Watch
	if p.Operation() != nil || watch.IsolatedSince != 0 || watch.Drain.Replica != "" {
		return true
	}

	mayBlockWrites := p.Report.Memory.PrimaryFailure != nil || (p.Initialized() && p.Writes().State != ag.WritesOK)

	return mayBlockWrites && !p.isPrimaryOnlySlow()
}

// isPrimaryOnlySlow reports whether the primary has timed out in this pass but is probably alive. It counts as alive
// unless the renewal of its Lease is long overdue. On an overloaded machine, many healthy primaries time out.
func (p Pass) isPrimaryOnlySlow() bool {
	primary := p.Report.Snapshot.Find(p.Report.Authority.Holder.Replica)
	if primary == nil || primary.Local.Reach != ag.ReachTimeout {
		return false
	}

	overdueAfter := leaseOverdueAfter(p.Group)
	watch := &p.Report.Decision.Watch
	unchangedFor := watch.Reads.Last - watch.RenewalSeenAt

	return overdueAfter == 0 || unchangedFor < longOverdueFactor*overdueAfter
}
