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
	switch {
	case r.failed():
		t.Errorf("the run has violations\n%s", r.text())
	case len(h) != 2:
		t.Errorf("want the bootstrap and one switchover, got %+v\n%s", h, r.text())
	case h[0].To != "ag1-2":
		t.Errorf("the switchover went to %v, want ag1-2\n%s", h[0].To, r.text())
	case !strings.Contains(h[0].Cause, "is being drained"):
		t.Errorf("the cause is %q, want the drain\n%s", h[0].Cause, r.text())
	}
}
