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
	alone := fault{at: at, kind: "cast-off", target: "node:0", length: 50 * time.Second}
	for name, tt := range map[string]struct {
		plan           plan
		result, reason string
	}{
		"the Lease is lost with the primary": {
			plan: scriptedPlan(threeSync,
				fault{at: at, kind: "poweroff", target: "node:0", length: 20 * time.Second},
				fault{at: at + 2*time.Second, kind: "lease-delete"},
				fault{at: at + 15*time.Second, kind: "order-force", target: "node:1"}),
			result: v1alpha1.RequestFailed,
			reason: ag.ReasonStaleView,
		},
		"the primary returns while the operator stands still": {
			plan: scriptedPlan(twoSync, alone,
				fault{at: at + 40*time.Second, kind: "poweroff", target: "node:0", length: 70 * time.Second},
				fault{at: at + 100*time.Second, kind: "api-away", length: time.Minute},
				fault{at: at + 101*time.Second, kind: "order-force", target: "node:1"}),
			result: v1alpha1.RequestRefused,
			reason: ag.ReasonStaleView,
		},
		"the primary returns during the wait for its write lease": {
			plan: scriptedPlan(twoSync, alone,
				fault{at: at + 40*time.Second, kind: "isolate", target: "node:0", length: 12 * time.Second},
				fault{at: at + 42*time.Second, kind: "order-force", target: "node:1"}),
			result: v1alpha1.RequestFailed,
			reason: ag.ReasonStaleView,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			r := simulate(t, tt.plan, writePasswordFiles(t), testing.Verbose())

			forced := slices.ContainsFunc(r.status.History, func(c v1alpha1.RoleChange) bool {
				return c.Kind == ag.ChangeForced
			})
			a := r.status.LastRequest
			switch {
			case r.hasFailed():
				t.Errorf("the run has violations\n%s", r.fullReport())
			case forced:
				t.Errorf("a failover was forced\n%s", r.fullReport())
			case a == nil:
				t.Errorf("the request has no result\n%s", r.fullReport())
			case a.Result != tt.result:
				t.Errorf("the result is %v, want %v\n%s", a.Result, tt.result, r.fullReport())
			case a.Reason != tt.reason:
				t.Errorf("the reason is %v, want %v\n%s", a.Reason, tt.reason, r.fullReport())
			}
		})
	}
}

// The status is frozen while the group is healthy. The primary is back at work when the request arrives.
func TestConsentEndsWithItsOutageBehindAFrozenStatus(t *testing.T) {
	t.Parallel()

	const s = time.Second

	for name, faults := range map[string][]fault{
		"in a new epoch": {
			{at: 50 * s, kind: "poweroff", target: "node:0", length: 40 * s},
			{at: 80 * s, kind: lateForce, target: "node:1", length: 60 * s},
		},
		"in the same epoch": {
			{at: 50 * s, kind: "isolate", target: "node:0", length: 13 * s},
			{at: 62 * s, kind: lateForce, target: "node:1", length: 60 * s},
		},
		"under a recreated Lease": {
			{at: 50 * s, kind: "poweroff", target: "node:0", length: 40 * s},
			{at: 60 * s, kind: "lease-delete"},
			{at: 80 * s, kind: lateForce, target: "node:1", length: 60 * s},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			p := blockedPlan(twoSync, 170*s, append(faults,
				fault{kind: refusedStatus, argument: "forbidden", length: forGood},
				fault{at: 5 * s, kind: "cast-off", target: "node:1", length: forGood})...)
			p.boundsAPIRequests = true

			r := simulate(t, p, writePasswordFiles(t), testing.Verbose())
			if answer := r.status.LastRequest; r.hasFailed() || answer == nil || answer.Reason != ag.ReasonStaleView {
				t.Errorf("the answer is %+v\n%s", answer, r.fullReport())
			}

			p.omittedRules = []string{ag.RuleConsentEndsWithOutage}
			if r := simulate(t, p, writePasswordFiles(t), testing.Verbose()); !r.hasFailed() {
				t.Errorf("the checker accepts the forced failover\n%s", r.fullReport())
			}
		})
	}
}
