//go:build linux

package simulation

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// As in a rollout, the second secondary stops when the first has just resumed its databases.
func TestASecondaryThatIsBackCountsWhenTheNextOneStops(t *testing.T) {
	t.Parallel()

	for _, delay := range []time.Duration{100 * time.Millisecond, 400 * time.Millisecond} {
		p := ordinaryWith(2, fault{at: quiet, what: "delete-pod", who: "node:2"},
			fault{
				at:    quiet + 4*time.Second,
				what:  "delete-pod",
				who:   "node:1",
				aim:   "certificate",
				nth:   1,
				delay: delay,
			})
		p.topology = topologies()[threeSync]

		r := simulate(t, p, passwords(t), true)
		stop := slices.IndexFunc(r.trace, func(l string) bool { return strings.Contains(l, "ag1-1      SIGTERM") })
		if r.failed() || stop < 0 {
			t.Fatal(r.text())
		}

		if i := slices.IndexFunc(r.trace[stop:], func(l string) bool {
			return strings.Contains(l, ", k 0 of ")
		}); i >= 0 {
			t.Errorf("%s later, commits wait for no secondary:\n%s",
				delay, strings.Join(r.trace[stop-10:stop+i+1], "\n"))
		}
	}
}
