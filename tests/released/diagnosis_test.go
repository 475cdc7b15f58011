package released

import (
	"slices"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

// A stored finding counts only while its digest is that of a message in the status.
func TestFindings_StillBelongToTheirMessages(t *testing.T) {
	t.Parallel()
	CheckSince(t, "0.7.0", "stored findings", func(t *testing.T, r *Release) {
		// The group far has had a forced failover to an asynchronous replica.
		group := Object[v1alpha1.SQLServerAvailabilityGroup](r, "objects/resources.yaml", desired.KindGroup, "far")

		stored := group.Status.Diagnosis.DeepCopy()
		if stored == nil || len(stored.Findings) == 0 {
			t.Fatalf("the findings of release %s are not read", r.Version)
		}

		diagnosis.Store(server.Of(group), group.CreationTimestamp.Time)

		for _, then := range stored.Findings {
			isSame := func(now v1alpha1.ReportedFinding) bool {
				return now.Reason == then.Reason && now.TextDigest == then.TextDigest
			}
			if now := group.Status.Diagnosis; now == nil || !slices.ContainsFunc(now.Findings, isSame) {
				r.Broken("the finding "+then.Reason, "its message is shown without its steps")
			}
		}
	})
}
