package status

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// commitRuleOfPrimary returns the required secondaries and the synchronous replicas as the primary reports them, or
// before if there is no primary. A group with clusterType NONE needs this, because no instance manager records its
// commit rule in the Lease.
func commitRuleOfPrimary(f GroupFacts, before *v1alpha1.CommitRuleStatus) *v1alpha1.CommitRuleStatus {
	primary := f.Report.Snapshot.Find(f.Holder())
	if primary == nil || primary.Local.Role != ag.RolePrimary {
		return before
	}

	rule := &v1alpha1.CommitRuleStatus{K: primary.Local.RequiredToCommit}
	for _, member := range primary.Local.ConfiguredReplicas {
		if member.Mode == ag.ModeSynchronous {
			rule.Set = append(rule.Set, strings.ToLower(member.Server))
		}
	}

	return rule
}
