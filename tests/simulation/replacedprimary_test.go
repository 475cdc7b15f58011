//go:build linux

package simulation

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The machine of the primary is paused, and another replica is promoted. Then that one is cut off, and the Lease is
// deleted. The paused server wakes up as the only PRIMARY that the operator sees, and lacks its successor's commits.
func TestALostLeaseIsNotGivenToAReplacedPrimary(t *testing.T) {
	t.Parallel()

	p := ordinaryPlanWith(2,
		fault{at: faultsBeginAt, kind: "stand", target: "node:0", length: time.Minute},
		// No other server tells it of the later promotion.
		fault{at: faultsBeginAt, kind: "cut-endpoints", target: "node:0", length: 90 * time.Second},
		fault{at: faultsBeginAt + 55*time.Second, kind: "isolate", target: "primary", length: 35 * time.Second},
		fault{at: faultsBeginAt + 56*time.Second, kind: "lease-delete"},
		fault{at: faultsBeginAt + 66*time.Second, kind: "tell-blocks"})

	r := simulate(t, p, writePasswordFiles(t), true)
	if r.hasFailed() {
		t.Fatal(r.fullReport())
	}

	if strings.Contains(r.fullReport(), "holder ag1-0-run-1, epoch 3") {
		t.Fatalf("the replaced primary got the new Lease\n%s", r.fullReport())
	}

	if !strings.Contains(r.fullReport(), "ag1-0 is PRIMARY, but another replica may have been promoted after it") {
		t.Errorf("the operator did not wait for the successor\n%s", r.fullReport())
	}
}

// The primary and a secondary are cut off, and the third replica is forced and commits. It has just restarted when the
// Lease is deleted. So once the network is back, only the old primary is PRIMARY.
func TestALostLeaseIsNotGivenToAPrimaryWhoseSuccessorHasRestarted(t *testing.T) {
	t.Parallel()

	const s = time.Second

	for name, c := range map[string]struct {
		killAt              time.Duration
		isFlat, losesStatus bool
	}{
		"numbers count promotions":                     {killAt: 75 * s},
		"numbers count promotions, the status is lost": {killAt: 75 * s, losesStatus: true},
		"numbers do not":                               {killAt: 75 * s, isFlat: true},
		"numbers do not, the status is lost":           {killAt: 75 * s, isFlat: true, losesStatus: true},
		"the successor's server is still starting":     {killAt: 93 * s, losesStatus: true},
	} {
		p := blockedPlan(threeSync, 150*s,
			fault{kind: "island", target: "node:0", argument: "node:1", length: 95 * s},
			fault{at: 20 * s, kind: "order-force", target: "node:2"},
			fault{at: c.killAt, kind: "kill", target: "node:2"},
			fault{at: c.killAt + s, kind: "lease-delete"})
		p.readings.FlatSequence = c.isFlat

		if c.losesStatus {
			p.addFaults(fault{at: settledAt + c.killAt + s, kind: "status-delete"})
		}

		t.Run(name, func(t *testing.T) {
			t.Parallel()

			r := simulate(t, p, writePasswordFiles(t), testing.Verbose())
			if r.hasFailed() || r.lastSnapshot.Find("ag1-2").Local.Role != ag.RolePrimary {
				t.Errorf("want ag1-2 as the primary, and no violation\n%s", r.fullReport())
			}
		})
	}
}
