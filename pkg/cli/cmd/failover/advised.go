package failover

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// isAwaitedForcedFailover tells whether this call is a forced failover, and the group waits for one. It is then sent
// although another failover is in progress: that one cannot end without it.
func (o *Options) isAwaitedForcedFailover() bool {
	return o.maxLossSeconds != 0 && len(o.forceTargets) > 0
}

// isTargetOffered tells whether a block names this very call. Its target may be the primary itself.
func (o *Options) isTargetOffered() bool {
	return o.maxLossSeconds != 0 && slices.Contains(o.forceTargets, o.To)
}

// forceTargetsInStatus are the replicas to which the status offers a forced failover.
func forceTargetsInStatus(g *v1alpha1.SQLServerAvailabilityGroup) []string {
	var names []string
	if c := meta.FindStatusCondition(g.Status.Conditions, v1alpha1.ConditionFailoverBlocked); c != nil {
		names = advice.ForceTargets(c.Message)
	}

	if m := g.Status.Memory; m != nil { // the message of a condition may be cut short
		for _, b := range m.Blocks {
			names = append(names, advice.ForceTargets(b.Message)...)
		}
	}

	return names
}

// forceTargetsInBlocks are the replicas to which the blocks of a pass offer a forced failover.
func forceTargetsInBlocks(blocks []ag.Block) []string {
	var names []string
	for _, b := range blocks {
		names = append(names, advice.ForceTargets(b.Message)...)
	}

	return names
}
