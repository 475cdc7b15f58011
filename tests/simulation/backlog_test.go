//go:build linux

package simulation

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// Only the instance manager sees the transaction: the secondaries keep up with it.
func TestACordonWaitsForALargeTransaction(t *testing.T) {
	t.Parallel()
	sample(t, 1, 2)
	p := oneLarge(
		fault{what: "transaction", who: "primary", other: "25", length: 100 * time.Second},
		fault{at: 45 * time.Second, what: "cordon", who: "primary", other: marks()[0], length: 90 * time.Second})
	p.faults = p.faults[1:] // no burst

	r := simulate(t, p, passwords(t), true)
	if r.failed() ||
		r.promotions != 2 ||
		slices.ContainsFunc(r.trace, func(l string) bool { return strings.Contains(l, "reverting app") }) {
		t.Errorf("want one switchover and no revert, got %d promotions\n%s", r.promotions, r.text())
	}
}

// The secondaries are synchronized long before the new primary has rolled the transaction back.
func TestADeletedPVCWaitsForTheRecoveryOfItsPrimary(t *testing.T) {
	t.Parallel()
	const s = time.Second
	p := oneLarge(
		fault{at: -19 * s, what: "transaction", who: "primary", other: "100", length: 30 * s},
		fault{what: "kill", who: "primary"}, fault{at: 10 * s, what: "delete-pvc", who: "primary"})
	p.topology.secondDatabase = true

	p.size.gigabytes = 1
	p.readings.UndoBeforeOnline = true
	if r := simulate(t, p, passwords(t), true); r.failed() ||
		r.promotions != 3 ||
		strings.Contains(r.text(), "recovery app is interrupted") {
		t.Errorf("want a failover, a whole recovery and then a switchover, got %d promotions\n%s",
			r.promotions, r.text())
	}
}
