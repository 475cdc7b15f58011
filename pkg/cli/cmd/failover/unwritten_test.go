package failover_test

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/verbtest"
)

// The status still has sales-0 as the primary, and lacks the answer to the request that has promoted sales-1.
func TestFailover_GoesByTheLeaseWhileTheStatusIsUnwritten(t *testing.T) {
	t.Parallel()

	for result, want := range map[string]exit.Code{
		v1alpha1.RequestDone:    exit.OK,
		v1alpha1.RequestRefused: exit.Refused,
	} {
		earlier := v1alpha1.Request{ID: "fo-1", Kind: v1alpha1.RequestFailover, Target: "sales-1"}
		group := verbtest.Sales(verbtest.WithRequest(earlier))
		group.UID = "sales-uid"

		record := ag.Authority{
			Holder:      verbtest.RunOf("sales-1"),
			LastPrimary: "sales-1",
			LastRequest: &ag.Result{ID: earlier.ID, Result: v1alpha1.RequestDone},
		}

		api := clitest.Start(t)
		api.Add(t, group, verbtest.GroupLease(t, group, record, 0), verbtest.StatusNotice(group, "frozen by policy"))

		sent := make(chan *v1alpha1.Request, 1)
		verbtest.AfterEachWrite(t, api, func(written *v1alpha1.SQLServerAvailabilityGroup) {
			sent <- server.Request(written)
		})

		go func() {
			request := <-sent
			if request.ExpectedPrimary != "sales-1" || request.ExpectedSequence != 0 {
				t.Errorf("the request is %s", request)
			}

			record.LastRequest = &ag.Result{ID: request.ID, Target: request.Target, Result: result}
			verbtest.SetRecord(t, api, group, record)
		}()

		outcome := verbtest.Run(t, api, "failover", "sales", "--to", "sales-0", "--yes", "--timeout=20s")
		outcome.Want(t, want, "sales-1 -> sales-0", "frozen by policy")
		verbtest.Run(t, api, "failover", "sales", "--dry-run").Want(t, exit.OK, "would ask the operator")
	}
}
