package failover

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// blockedFor tells whether this call is a forced failover, and the group waits for one. It is then sent
// although another failover is in progress: that one cannot end without it.
func (o *Options) blockedFor() bool { return o.maxLoss != 0 && len(o.offered) > 0 }

// advised tells whether a block names this very call. Its target may be the primary itself.
func (o *Options) advised() bool { return o.maxLoss != 0 && slices.Contains(o.offered, o.To) }

// offeredByStatus are the replicas to which the status offers a forced failover.
func offeredByStatus(g *v1alpha1.SQLServerAvailabilityGroup) []string {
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

// offeredBy are the replicas to which the blocks of a pass offer a forced failover.
func offeredBy(blocks []ag.Block) []string {
	var names []string
	for _, b := range blocks {
		names = append(names, advice.ForceTargets(b.Message)...)
	}

	return names
}
