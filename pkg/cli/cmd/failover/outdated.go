package failover

import (
	"context"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/forecast"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// heartbeatCheckTimeout limits how long the command spends on checking whether the status is current.
const heartbeatCheckTimeout = 3 * time.Second

// lookForActiveOperator sets LacksOperator if no operator runs, or if it has stopped renewing its leader Lease.
func (o *Options) lookForActiveOperator(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, change.OperatorCheckTimeout)
	defer cancel()

	leaderLease, err := cluster.ReadLeaderLease(ctx, o.Client, o.OperatorNamespace, o.Factory)
	if err == nil && leaderLease.IsExpired() {
		o.LacksOperator = true
		return
	}

	o.LookForOperator(ctx)
}

// whyVerdictsInDoubt returns why the status cannot tell how the operator would answer a request, or "".
func (o *Options) whyVerdictsInDoubt(ctx context.Context) string {
	if why := o.whyStatusOutdated(ctx); why != "" {
		return why
	}

	if !forecast.HasVerdicts(o.Group) {
		return "it does not say which replicas can take over"
	}

	return ""
}

// whyStatusOutdated returns why the status of the replicas may be out of date, or "". The status is in doubt if the
// operator or the primary has stopped renewing its Lease. A Lease that cannot be read gives no reason.
func (o *Options) whyStatusOutdated(ctx context.Context) string {
	if o.Direct {
		return "" // The group was observed a moment ago.
	}

	ctx, cancel := context.WithTimeout(ctx, heartbeatCheckTimeout)
	defer cancel()

	leaderLease, err := cluster.ReadLeaderLease(ctx, o.Client, o.OperatorNamespace, o.Factory)
	if err == nil && leaderLease.IsExpired() {
		return fmt.Sprintf("no heartbeat from the operator for %s", humanize.Age(leaderLease.Age))
	}

	if o.evidence.WhyUnwritten != "" {
		return o.evidence.WhyUnwritten
	}

	if o.evidence.IsBlind() {
		return "neither the events nor the Lease can be read"
	}

	// Without a primary, or during a promotion, the status says already that there are no renewals.
	status := &o.Group.Status
	if silence := o.evidence.Lease.SilentFor; silence > 0 && status.PrimaryReplica != "" && status.TargetPrimary == "" {
		return fmt.Sprintf("primary %s has not renewed its Lease for %s", status.PrimaryReplica, humanize.Age(silence))
	}

	return ""
}
