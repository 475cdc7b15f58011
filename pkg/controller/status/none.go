package status

import (
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// commitRuleOfPrimary returns the commit rule of a group with clusterType NONE as its primary has it, or else as it was last
// seen. The Lease does not know it: no instance manager keeps it there.
func commitRuleOfPrimary(f GroupFacts, before *v1alpha1.CommitRuleStatus) *v1alpha1.CommitRuleStatus {
	p := f.Report.Snapshot.Find(f.Holder())
	if p == nil || p.Local.Role != ag.RolePrimary {
		return before
	}

	rule := &v1alpha1.CommitRuleStatus{K: p.Local.RequiredToCommit}
	for _, c := range p.Local.Configured {
		if c.Mode == ag.ModeSynchronous {
			rule.Set = append(rule.Set, strings.ToLower(c.Server))
		}
	}

	return rule
}
