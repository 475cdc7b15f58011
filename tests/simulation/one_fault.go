//go:build linux

package simulation

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/idle"
)

// The class one-fault takes the primary from a healthy group of three, once, and measures what clients notice.

// oneFaultAt leaves the group time to become idle.
const oneFaultAt = 2 * time.Minute

func lossesOfThePrimary() []fault {
	return []fault{
		{kind: "kill", target: "primary"},
		{kind: "delete-pod", target: "primary"},
		{kind: "freeze-sql", target: "primary", length: time.Minute},
		{kind: "poweroff", target: "primary", length: time.Minute},
		{kind: "move", target: "secondary:0"},
	}
}

func oneFaultPlan(seed uint64) plan {
	losses := lossesOfThePrimary()
	loss := losses[seed%uint64(len(losses))]
	loss.at = oneFaultAt + drawDuration(plan{seed: seed}.diceFor("moment").Rand, 0, 10*time.Second)

	p := ordinaryPlanWith(seed, loss)
	p.class = classOneFault
	p.topology = allTopologies()[threeSync]
	p.idleInterval = idle.DefaultInterval
	p.shortensTimeouts = true
	p.boundsAPIRequests = true

	return p
}

// lossMeasurement is what one loss of the primary has cost.
type lossMeasurement struct {
	// outage is the sum of all pauses of writes.
	outage time.Duration
	// untilSynchronized counts from the fault.
	untilSynchronized time.Duration
	hasLoweredK       bool
}

func measureLoss(r result) lossMeasurement {
	measured := lossMeasurement{
		untilSynchronized: r.lastUnsynchronizedAt - r.plan.faults[0].at,
		hasLoweredK:       r.hasRecordedZeroK,
	}
	for _, pause := range r.outages {
		measured.outage += pause.to - pause.from
	}

	return measured
}

// lossTally has the measurements of a run of the class, by the kind of fault.
type lossTally map[string][]lossMeasurement

func (t lossTally) add(r result) {
	if r.plan.class == classOneFault && len(r.plan.faults) > 0 {
		kind := r.plan.faults[0].kind
		t[kind] = append(t[kind], measureLoss(r))
	}
}

// String returns a line for each kind of fault, with the median and the range of each time.
func (t lossTally) String() string {
	var lines []string

	for _, kind := range slices.Sorted(maps.Keys(t)) {
		var outages, untilSynchronized []time.Duration
		lowered := 0

		for _, measured := range t[kind] {
			outages = append(outages, measured.outage)
			untilSynchronized = append(untilSynchronized, measured.untilSynchronized)

			if measured.hasLoweredK {
				lowered++
			}
		}

		lines = append(lines, fmt.Sprintf("%-10s no writes for %s, all synchronized after %s, k = 0 in %d of %d",
			kind, describeSpread(outages), describeSpread(untilSynchronized), lowered, len(outages)))
	}

	return strings.Join(lines, "\n")
}

func describeSpread(times []time.Duration) string {
	slices.Sort(times)

	return fmt.Sprintf("%.1f s (%.1f to %.1f)",
		times[len(times)/2].Seconds(), times[0].Seconds(), times[len(times)-1].Seconds())
}
