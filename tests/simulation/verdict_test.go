//go:build linux

package simulation

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// The replication traffic of all replicas is dropped, and nothing else. The checker sees to it that
// "writes OK" ends in time.
func TestAPrimaryThatIsCutOffFromItsSecondariesIsNotCalledWritable(t *testing.T) {
	t.Parallel()

	for _, waits := range []bool{false, true} {
		p := scripted(threeSync, fault{at: settledAt, what: "cut-all-endpoints", length: 100 * time.Second})
		p.readings.UnmetWaits = waits

		r := simulate(t, p, passwords(t), testing.Verbose())
		if r.failed() {
			t.Fatal(r.text())
		}

		slow := slices.Index(r.verdicts.states, ag.WritesSlow)
		if slow < 0 {
			t.Fatalf("verdicts %v", r.verdicts.states)
		}

		for i := slow; i < slow+4; i++ {
			if why := r.verdicts.reasons[i]; !strings.Contains(why, "port 5022") {
				t.Errorf("verdict %s does not name the network: %s", r.verdicts.states[i], why)
			}
		}
	}
}

// A pass waits for a secondary whose machine is off, and the primary falls silent too before it has shown
// a waiting commit.
// The checker sees to it that "writes OK" ends in time, wherever in the pass that happens.
func TestWritesAreDoubtedSoonWhenASecondaryAndThePrimaryFallSilent(t *testing.T) {
	t.Parallel()

	for i := range 16 {
		if i%5 != 0 && !long.Run() {
			continue
		}

		at := quiet + 8*time.Second + time.Duration(i/2)*250*time.Millisecond
		second := []fault{
			{at: at + 2300*time.Millisecond, what: "only-api", who: "primary", length: 7 * time.Second},
			{at: at + 80*time.Millisecond, what: "freeze-sql", who: "primary", length: 3 * time.Second},
		}[i%2]

		p := ordinaryWith(2, fault{at: at, what: "poweroff", who: "node:1", length: 15 * time.Second}, second)
		if r := simulate(t, p, passwords(t), testing.Verbose()); r.failed() {
			t.Error(r.text())
		}
	}
}

// A slow API server makes the lookout wait longer before it reads the primary. Then a pass waits for the primary's
// frozen instance manager, and the server freezes too, just after the pass has read it.
func TestWritesAreDoubtedSoonWhenThePrimaryFreezesDuringALongPass(t *testing.T) {
	t.Parallel()

	for _, c := range []struct{ slowAPIFor, serverFreezesAfter time.Duration }{
		{slowAPIFor: 12 * time.Second, serverFreezesAfter: time.Second},
		{slowAPIFor: 16 * time.Second, serverFreezesAfter: 1500 * time.Millisecond},
	} {
		at := quiet + c.slowAPIFor
		p := ordinaryWith(2,
			fault{at: quiet, what: "stale-reads", length: c.slowAPIFor},
			fault{at: at, what: "freeze-manager", who: "primary", length: 12 * time.Second},
			fault{at: at + c.serverFreezesAfter, what: "freeze-sql", who: "primary", length: 8 * time.Second},
		)

		if r := simulate(t, p, passwords(t), testing.Verbose()); r.failed() {
			t.Error(r.text())
		}
	}
}

func TestTheCheckerRejectsAVerdictThatOutlivesTheCommits(t *testing.T) {
	t.Parallel()

	p := scripted(threeSync)
	p.script = func(c *cluster) {
		c.check.watched = true
		c.w.after(settledAt, func() { c.faults.strike(fault{what: "cut-all-endpoints", length: time.Minute}) })
		c.w.after(settledAt+2*noticeWithin, func() { c.check.verdicts.okSince = settledAt })
		c.w.after(settledAt+time.Minute, c.check.finishRun)
	}

	r := simulate(t, p, passwords(t), testing.Verbose())
	if len(r.violations) == 0 || !strings.HasPrefix(r.violations[0], "verdict:") {
		t.Errorf("the check has accepted it\n%s", r.text())
	}
}
