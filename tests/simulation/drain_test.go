//go:build linux

package simulation

import (
	"strings"
	"testing"
	"time"
)

// The primary's node and that of the first secondary are marked a second apart. One switchover is enough.
func TestThePrimaryLeavesAMarkedNodeOnce(t *testing.T) {
	t.Parallel()
	p := ordinaryWith(2,
		fault{at: quiet, what: "cordon", who: "node:0", other: "karpenter.sh/disrupted", length: 30 * time.Second},
		fault{at: quiet + time.Second, what: "cordon", who: "node:1", other: marks()[0], length: 30 * time.Second})

	r := simulate(t, p, passwords(t), testing.Verbose())
	h := r.status.History
	if r.failed() || len(h) != 2 || h[0].To != "ag1-2" || !strings.Contains(h[0].Cause, "is being drained") {
		t.Errorf("want one switchover to ag1-2 after the bootstrap, got %+v\n%s", h, r.text())
	}
}
