//go:build linux

package simulation

import (
	"strings"
	"testing"
	"time"
)

// The machine of the primary is paused, and another replica is promoted. Then that one is cut off, and the Lease is
// deleted. The paused server wakes up as the only PRIMARY that the operator sees, and lacks its successor's commits.
func TestALostLeaseIsNotGivenToAReplacedPrimary(t *testing.T) {
	t.Parallel()

	p := ordinaryWith(2,
		fault{at: quiet, what: "stand", who: "node:0", length: time.Minute},
		// No other server tells it of the later promotion.
		fault{at: quiet, what: "cut-endpoints", who: "node:0", length: 90 * time.Second},
		fault{at: quiet + 55*time.Second, what: "isolate", who: "primary", length: 35 * time.Second},
		fault{at: quiet + 56*time.Second, what: "lease-delete"},
		fault{at: quiet + 66*time.Second, what: "tell-blocks"})

	r := simulate(t, p, passwords(t), true)
	if r.failed() {
		t.Fatal(r.text())
	}

	if strings.Contains(r.text(), "holder ag1-0-run-1, epoch 3") {
		t.Fatalf("the replaced primary got the new Lease\n%s", r.text())
	}

	if !strings.Contains(r.text(), "ag1-0 is PRIMARY, but another replica was promoted after it") {
		t.Errorf("the operator did not wait for the successor\n%s", r.text())
	}
}
