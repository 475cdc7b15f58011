//go:build linux

package simulation

import (
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// A person accepts a loss while the primary is gone. When it is back before the FORCE is sent, nothing has to be lost,
// and nothing is forced.
func TestSlow_ConsentToALossLapses(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	const at = settledAt
	// it acknowledges alone after a while
	alone := fault{at: at, what: "cast-off", who: "node:0", length: 50 * time.Second}
	for name, tt := range map[string]struct {
		plan           plan
		result, reason string
	}{
		"the Lease is lost with the primary": {
			plan: scripted(threeSync,
				fault{at: at, what: "poweroff", who: "node:0", length: 20 * time.Second},
				fault{at: at + 2*time.Second, what: "lease-delete"},
				fault{at: at + 15*time.Second, what: "order-force", who: "node:1"}),
			result: v1alpha1.RequestFailed,
			reason: ag.ReasonStaleView,
		},
		"the primary returns while the operator stands still": {
			plan: scripted(twoSync, alone,
				fault{at: at + 40*time.Second, what: "poweroff", who: "node:0", length: 70 * time.Second},
				fault{at: at + 100*time.Second, what: "api-away", length: time.Minute},
				fault{at: at + 101*time.Second, what: "order-force", who: "node:1"}),
			result: v1alpha1.RequestRefused,
			reason: ag.ReasonStaleView,
		},
		"the primary returns during the wait for its write lease": {
			plan: scripted(twoSync, alone,
				fault{at: at + 40*time.Second, what: "isolate", who: "node:0", length: 12 * time.Second},
				fault{at: at + 42*time.Second, what: "order-force", who: "node:1"}),
			result: v1alpha1.RequestFailed,
			reason: ag.ReasonStaleView,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			r := simulate(t, tt.plan, passwords(t), testing.Verbose())

			forced := slices.ContainsFunc(r.status.History, func(c v1alpha1.RoleChange) bool {
				return c.Kind == ag.ChangeForced
			})
			a := r.status.LastRequest
			switch {
			case r.failed():
				t.Errorf("the run has violations\n%s", r.text())
			case forced:
				t.Errorf("a failover was forced\n%s", r.text())
			case a == nil:
				t.Errorf("the request has no result\n%s", r.text())
			case a.Result != tt.result:
				t.Errorf("the result is %v, want %v\n%s", a.Result, tt.result, r.text())
			case a.Reason != tt.reason:
				t.Errorf("the reason is %v, want %v\n%s", a.Reason, tt.reason, r.text())
			}
		})
	}
}
