package status

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// commitRuleOfPrimary returns the commit rule as the primary's SQL Server reports it. If there is no primary, it
// returns storedRule. A group with cluster type NONE needs this, because its Lease does not record the commit rule.
func commitRuleOfPrimary(f GroupFacts, storedRule *v1alpha1.CommitRuleStatus) *v1alpha1.CommitRuleStatus {
	primary := f.Report.Snapshot.Find(f.Holder())
	if primary == nil || primary.Local.Role != ag.RolePrimary {
		return storedRule
	}

	rule := &v1alpha1.CommitRuleStatus{K: primary.Local.RequiredToCommit}
	for _, member := range primary.Local.ConfiguredReplicas {
		if member.Mode == ag.ModeSynchronous {
			rule.Set = append(rule.Set, strings.ToLower(member.Server))
		}
	}

	return rule
}
