//go:build linux

package simulation

import (
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestOnlyLaterSeedsChangeTheTiming(t *testing.T) {
	t.Parallel()

	for _, c := range classes() {
		if c.name == classMixed || c.name == classBackups {
			continue
		}

		for _, what := range []string{"lengthen", "crash-loop-delay"} {
			drawn := map[bool]int{}
			for seed := uint64(seedsBeforeTiming - 99); seed <= seedsBeforeTiming+300; seed++ {
				if slices.ContainsFunc(c.plan(seed).faults, func(f fault) bool { return f.what == what }) {
					drawn[seed > seedsBeforeTiming]++
				}
			}

			if drawn[false] > 0 || drawn[true] == 0 {
				t.Errorf("%s: %d earlier and %d later seeds have %s", c.name, drawn[false], drawn[true], what)
			}
		}
	}
}

func TestAPrimaryThatKeepsCrashingTakesItsRoleAgain(t *testing.T) {
	t.Parallel()
	p := ordinaryWith(2, fault{at: quiet, what: "crash-loop-delay", other: "60"}, fault{
		at:   quiet,
		what: "kill",
		who:  "primary",
	},
		fault{at: quiet + 40*time.Second, what: "kill", who: "primary"})

	r := simulate(t, p, passwords(t), testing.Verbose())
	if h := r.status.History; r.failed() || h[0].From != "ag1-1" || h[0].To != "ag1-1" {
		t.Errorf("history %+v\n%s", h, r.text())
	}
}

// A manager of 0.1.0 does not report its timing, and is promoted with a longer write lease than it renews.
func TestALongerTimingWithManagersThatDoNotReportTheirs(t *testing.T) {
	t.Parallel()
	p := ordinaryWith(2, fault{at: quiet, what: "lengthen", other: "lease"}, fault{
		at:   quiet + 5*time.Second,
		what: "move",
		who:  "node:1",
	},
		fault{at: quiet + 25*time.Second, what: "isolate", who: "node:1", length: 90 * time.Second})
	p.released = []int{0, 1, 2}
	p.without = []string{ag.RuleSecondariesPromise}

	r := simulate(t, p, passwords(t), testing.Verbose())
	if h := r.status.History; r.failed() || h[0].From != "ag1-1" {
		t.Errorf("history %+v\n%s", h, r.text())
	}
}
