//go:build linux

package simulation

import (
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// scripted is a plan with these faults and nothing that is drawn.
func scripted(topology int, faults ...fault) plan {
	return plan{
		seed:      1,
		topology:  topologies()[topology],
		timings:   engine.DefaultTimings(),
		hold:      300,
		threshold: 30,
		heal:      400 * time.Second,
		end:       420 * time.Second,
		limit:     600 * time.Second,
		faults:    faults,
	}
}

// A restart replaces the reason of a suspension with SUSPEND_FROM_RESTART. Only a copy that its own instance
// manager suspended for the stop is resumed afterwards.
func TestSlow_ARestartResumesOnlyWhatWasSuspendedForIt(t *testing.T) {
	t.Parallel()
	long.OnlySlow(t, takesSeconds)

	const at = settledAt

	of020 := scripted(threeSync, fault{at: at, what: "delete-pod", who: "node:1"})
	of020.of020 = []int{0, 1, 2}
	for name, tt := range map[string]struct {
		plan      plan
		replica   int
		suspended bool
	}{
		"the old primary after a forced failover": {
			plan: scripted(twoSync,
				fault{at: at, what: "cast-off", who: "node:0", length: 50 * time.Second},
				fault{at: at + 40*time.Second, what: "poweroff", who: "node:0", length: 80 * time.Second},
				fault{at: at + 45*time.Second, what: "order-force", who: "node:1"},
				fault{at: at + 200*time.Second, what: "kill", who: "node:0"}),
			replica:   0,
			suspended: true,
		},
		"a person's suspension, and a crash": {
			plan: scripted(threeSync,
				fault{at: at, what: "hand-suspend", who: "node:1"}, fault{
					at:   at + 20*time.Second,
					what: "kill",
					who:  "node:1",
				}),
			replica:   1,
			suspended: true,
		},
		"a person's suspension, and a clean stop": {
			plan: scripted(threeSync,
				fault{at: at, what: "hand-suspend", who: "node:1"}, fault{
					at:   at + 20*time.Second,
					what: "delete-pod",
					who:  "node:1",
				}),
			replica:   1,
			suspended: true,
		},
		"a clean stop": {
			plan:      scripted(threeSync, fault{at: at, what: "delete-pod", who: "node:1"}),
			replica:   1,
			suspended: false,
		},
		"a clean stop under a manager of 0.2.0": {plan: of020, replica: 1, suspended: false},
		"a clean stop, and a failover meanwhile": {
			plan: scripted(fiveSync,
				fault{at: at, what: "delete-pod", who: "node:1"}, fault{
					at:     at + 2*time.Second,
					what:   "poweroff",
					who:    "node:1",
					length: time.Minute,
				},
				fault{at: at + 10*time.Second, what: "kill", who: "primary"}),
			replica:   1,
			suspended: false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			r := simulate(t, tt.plan, passwords(t), testing.Verbose())
			if r.failed() {
				t.Fatal(r.text())
			}

			replica := r.seen.Replicas[tt.replica]
			suspended := slices.ContainsFunc(replica.Local.Databases, func(db ag.Database) bool { return db.Suspended })
			if suspended != tt.suspended || replica.Local.Role != ag.RoleSecondary {
				t.Errorf("%s is %s, suspended: %t; want SECONDARY, %t\n%s",
					replica.Name, replica.Local.Role, suspended, tt.suspended, r.text())
			}
		})
	}
}
