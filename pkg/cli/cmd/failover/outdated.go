package failover

import (
	"context"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// heartbeatCheckTimeout is the most that a dry run spends on how old the operator's word is.
const heartbeatCheckTimeout = 3 * time.Second

// whyStatusOutdated is why the reported state of the replicas may be out of date: there is no heartbeat
// from the operator or the primary. Without the right to read them nothing is reported.
func (o *Options) whyStatusOutdated(ctx context.Context) string {
	ctx, cancel := context.WithTimeout(ctx, heartbeatCheckTimeout)
	defer cancel()

	if lock, err := cluster.ReadLeaderLease(ctx, o.Client, o.OperatorNamespace, o.Factory); err == nil &&
		lock.Silent() {
		return fmt.Sprintf("no heartbeat from the operator for %s", humanize.Age(lock.Age))
	}

	g := o.Group
	if g.Status.PrimaryReplica == "" || g.Status.TargetPrimary != "" {
		return "" // the status already says that there is no primary, or that a promotion is in progress
	}

	var l coordinationv1.Lease
	if err := o.Client.Get(ctx, client.ObjectKey{
		Namespace: g.Namespace,
		Name:      v1alpha1.LeaseName(g.Name),
	}, &l); err != nil {
		return ""
	}

	limit := 2 * g.Spec.AutomaticFailover.Timing.Effective().A
	if silent, known := cluster.LeaseAge(&l, o.Factory); known && silent > limit {
		return fmt.Sprintf("primary %s has not renewed its Lease for %s", g.Status.PrimaryReplica, humanize.Age(silent))
	}

	return ""
}
