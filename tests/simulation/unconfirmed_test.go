//go:build linux

package simulation

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ag1-0 restarts twice while the others are off, and each promotion raises its sequence number. It is then lost, and
// the others commit under a lower number. Only the Lease says that ag1-0 is stale, and it is deleted with the group.
func TestAPrimaryThatNobodyFollowedDoesNotWinAfterTheLeaseIsLost(t *testing.T) {
	t.Parallel()

	const s = time.Second

	for name, c := range map[string]struct {
		topology        int
		hardenedIsLeast bool
		flatSequence    bool
	}{
		"Preferred":                             {topology: threeSync},
		"Required":                              {topology: threeSyncRequired},
		"a primary shows its slowest secondary": {topology: threeSync, hardenedIsLeast: true},
		"numbers do not count promotions":       {topology: threeSyncRequired, flatSequence: true},
	} {
		p := blockedPlan(c.topology, 330*s,
			fault{kind: "poweroff", target: "node:1", length: 150 * s},
			fault{kind: "poweroff", target: "node:2", length: 150 * s},
			fault{at: 5 * s, kind: "kill", target: "node:0"},
			fault{at: 70 * s, kind: "kill", target: "node:0"},
			fault{at: 140 * s, kind: "poweroff", target: "node:0", length: 143 * s},
			fault{at: 280 * s, kind: "recreate"})
		p.readings.HardenedIsLeast = c.hardenedIsLeast
		p.readings.FlatSequence = c.flatSequence

		t.Run(name, func(t *testing.T) {
			t.Parallel()

			r := simulate(t, p, writePasswordFiles(t), testing.Verbose())
			if r.hasFailed() || r.lastSnapshot.Find("ag1-1").Local.Role != ag.RolePrimary {
				t.Errorf("want ag1-1 as the primary, and no violation\n%s", r.fullReport())
			}
		})
	}
}
