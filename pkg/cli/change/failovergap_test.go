package change_test

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
)

func TestAddFailoverGap_WarnsUnlessAnotherSecondaryHasEveryCommit(t *testing.T) {
	t.Parallel()

	all := []string{"a", "b", "c", "d", "e"}
	for _, c := range []struct {
		rule     *v1alpha1.CommitRuleStatus
		restarts []string
		rows     int
	}{
		{rule: nil, restarts: all, rows: 0},
		{rule: &v1alpha1.CommitRuleStatus{Set: all[:1]}, restarts: all, rows: 0},
		{rule: &v1alpha1.CommitRuleStatus{Set: all[:2], K: 1}, restarts: all, rows: 1},
		{rule: &v1alpha1.CommitRuleStatus{Set: all[:3], K: 1}, restarts: all, rows: 1},
		{rule: &v1alpha1.CommitRuleStatus{Set: all[:3], K: 1}, restarts: []string{"d"}, rows: 0}, // asynchronous
		{rule: &v1alpha1.CommitRuleStatus{Set: all, K: 2}, restarts: all, rows: 0},
	} {
		var g v1alpha1.SQLServerAvailabilityGroup

		var p change.Plan
		g.Status.CommitRule = c.rule
		if change.AddFailoverGap(&p, &g, c.restarts); len(p.Lines) != c.rows {
			t.Errorf("%+v, restart of %v: %v", c.rule, c.restarts, p.Lines)
		}
	}
}
