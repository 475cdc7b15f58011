//go:build linux

package simulation

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/idle"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// neverRests is the interval with which the product makes a pass every two seconds.
const neverRests = 2 * time.Second

// watchedUntil is a plan for three replicas whose controller has watches. It ends at that time, healed or not.
func watchedUntil(end, interval time.Duration, faults ...fault) plan {
	p := ordinaryWith(2, slices.Concat(faults, []fault{{at: end, what: "end"}})...)
	p.rest = interval
	p.strict = false

	return p
}

// onAll is a fault of the glances on all three replicas, from the start.
func onAll(what string) []fault {
	return []fault{{what: what, who: "node:0"}, {what: what, who: "node:1"}, {what: what, who: "node:2"}}
}

// passesFrom are the passes that ended at that time or later.
func (r result) passesFrom(at time.Duration) []passRecord {
	return slices.DeleteFunc(slices.Clone(r.passes), func(p passRecord) bool { return p.ended < at })
}

func TestTenMinutesAtRestCostAPassAMinute(t *testing.T) {
	t.Parallel()

	const from, minutes = 2 * time.Minute, 10
	for i, faults := range [][]fault{nil, onAll("no-number")} {
		t.Run(fmt.Sprint(faults), func(t *testing.T) {
			t.Parallel()
			sample(t, i, 2)

			r := simulate(
				t,
				watchedUntil(from+minutes*time.Minute, idle.DefaultInterval, faults...),
				passwords(t),
				testing.Verbose(),
			)
			passes := r.passesFrom(from)
			if r.failed() || len(passes) < minutes || len(passes) > minutes*12/10 {
				t.Fatalf("%d passes in %d minutes\n%s", len(passes), minutes, r.text())
			}

			before := r.passes[len(r.passes)-len(passes)-1]
			last := passes[len(passes)-1]
			switch {
			case before.logins == 0:
				t.Error("no logins were counted")
			case before.writes == 0:
				t.Error("no writes were counted")
			case last.logins != before.logins:
				t.Errorf("logins went from %v to %v", before.logins, last.logins)
			case last.writes != before.writes:
				t.Errorf("writes other than renewals went from %v to %v", before.writes, last.writes)
			}
		})
	}
}

func TestEveryKindOfGroupRests(t *testing.T) {
	t.Parallel()
	const from, end = 90 * time.Second, 4 * time.Minute

	plans := map[string]plan{}

	add := func(name string, change func(*plan)) {
		p := watchedUntil(end, idle.DefaultInterval)
		change(&p)
		plans[name] = p
	}
	for _, top := range topologies() {
		add(top.name, func(p *plan) { p.topology = top })
	}

	add("clusterType NONE", func(p *plan) { p.topology.none = true })
	add("managers of three releases", func(p *plan) {
		p.released = []int{0}
		p.of020 = []int{1}
	})

	for name, p := range plans {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			sample(t, 1, 2)

			if r := simulate(t, p, passwords(t), testing.Verbose()); r.failed() || len(r.passesFrom(from)) > 3 {
				t.Errorf("%d passes in %s\n%s", len(r.passesFrom(from)), end-from, r.text())
			}
		})
	}
}

// noticed is how long after its fault a pass first found the group not calm, and how long until another
// replica accepted writes.
func noticed(t *testing.T, f fault, interval time.Duration, others []fault) (notice, replaced time.Duration) {
	t.Helper()

	end := f.at + 8*time.Second
	if f.length > time.Minute {
		end = f.at + time.Minute
	}

	r := simulate(t, watchedUntil(end, interval, append(slices.Clone(others), f)...), passwords(t), testing.Verbose())

	passes := r.passesFrom(f.at)
	first := slices.IndexFunc(passes, func(p passRecord) bool { return !p.calm })
	if r.failed() || first < 0 {
		t.Fatalf("the run has failed, or no pass has noticed the fault\n%s", r.text())
	}

	before := r.passes[len(r.passes)-len(passes)-1]
	if !before.calm || (interval > neverRests && f.at-before.ended < 2*neverRests) {
		t.Fatalf("the group was not at rest\n%s", r.text())
	}

	if i := slices.IndexFunc(passes, func(p passRecord) bool {
		return p.primary != "" && p.primary != before.primary
	}); i >= 0 {
		replaced = passes[i].ended - f.at
	}

	return passes[first].ended - f.at, replaced
}

// Passes, glances and the managers' readings all have a period of two seconds, and a fault can strike anywhere in it.
// So the longest times over that period are compared. The short run has one moment, and checks the bounds alone.
func TestARestingGroupNoticesNoFailureLater(t *testing.T) {
	t.Parallel()
	const s, ms = time.Second, time.Millisecond
	// transit is for the packets and the statements of a pass.
	const transit, step = 150 * ms, 250 * ms
	for i, tt := range []struct {
		fault
		within time.Duration
	}{
		{fault: fault{what: "freeze-sql", who: "primary", length: 20 * s}, within: 3900 * ms},
		{fault: fault{what: "kill", who: "secondary:0"}, within: 2 * s},
		{fault: fault{what: "kill", who: "primary", length: 2 * time.Minute}, within: 2 * s},
		{fault: fault{what: "freeze-manager", who: "secondary:0", length: 20 * s}, within: 3900 * ms},
		{fault: fault{what: "poweroff", who: "primary", length: 2 * time.Minute}, within: 3900 * ms},
		{fault: fault{what: "isolate", who: "primary", length: 2 * time.Minute}, within: 3900 * ms},
		{fault: fault{what: "isolate", who: "secondary:0", length: 20 * s}, within: 3900 * ms},
		{fault: fault{what: "cut-endpoints", who: "primary", length: 20 * s}, within: 3*s + idlePace*5/4},
		{fault: fault{what: "hand-suspend", who: "secondary:0"}, within: 2 * s},
		{fault: fault{what: "hand-failover", who: "secondary:0"}, within: 2 * s},
		{fault: fault{what: "hand-offline", who: "primary"}, within: 2 * s},
		{fault: fault{what: "take-out", who: "secondary:0"}, within: 3 * s}, // that pass also joins the copy again
		{fault: fault{what: "stop-endpoint", who: "secondary:0"}, within: 2 * s},
		{fault: fault{what: "hand-k", who: "primary"}, within: 2 * s},
		{fault: fault{what: "suspect", who: "primary"}, within: 2 * s},
		{fault: fault{what: "cut-api", who: "primary", length: 20 * s}, within: 3 * s},
		{fault: fault{what: "move", who: "secondary:0"}, within: 0},
		{fault: fault{what: "delete-pod", who: "secondary:0"}, within: 0},
		{fault: fault{what: "lease-delete"}, within: 0},
	} {
		for j, others := range [][]fault{nil, onAll("no-number")} {
			t.Run(fmt.Sprintf("%s %s, %d without the number", tt.what, tt.who, len(others)), func(t *testing.T) {
				t.Parallel()
				sample(t, 2*i+j, 13)

				var notice, replaced [2]time.Duration
				for tt := tt; tt.at < 2*s; tt.at += step {
					f := tt.fault
					f.at += 65 * s
					for k, interval := range []time.Duration{idle.DefaultInterval, neverRests} {
						n, r := noticed(t, f, interval, others)
						notice[k], replaced[k] = max(notice[k], n), max(replaced[k], r)
						if notice[0] > tt.within+transit {
							t.Fatalf("noticed after %s, want %s at most", notice[0], tt.within)
						}

						if !long.Run() {
							return
						}
					}
				}

				t.Logf("resting and not: noticed after %v, another primary after %v", notice, replaced)
				// These also depend on when a client next writes, or the manager next checks k. One run
				// has one such phase.
				if tt.what == "cut-endpoints" || tt.what == "hand-k" {
					return
				}

				if notice[0] > notice[1]+step ||
					replaced[0] > replaced[1]+step ||
					(replaced[0] == 0) != (replaced[1] == 0) {
					t.Error("the resting group is later")
				}
			})
		}
	}
}

// Only the pass at the end of the rest shows what a manager does not report. A dead primary is noticed at
// once all the same.
func TestAFalseReportCostsOneRest(t *testing.T) {
	t.Parallel()
	sample(t, 1, 2)
	const at = 65 * time.Second
	p := watchedUntil(at+70*time.Second, idle.DefaultInterval, append(onAll("no-change"), fault{
		at:   at,
		what: "hand-suspend",
		who:  "secondary:0",
	})...)

	r := simulate(t, p, passwords(t), testing.Verbose())
	passes := r.passesFrom(at)
	switch {
	case r.failed():
		t.Errorf("the run has violations\n%s", r.text())
	case len(passes) == 0:
		t.Errorf("no pass followed\n%s", r.text())
	case passes[0].calm:
		t.Errorf("the first pass was calm: %v\n%s", passes, r.text())
	case passes[0].ended > at+time.Minute:
		t.Errorf("the first pass ended more than a minute later: %v\n%s", passes, r.text())
	}

	if notice, replaced := noticed(
		t,
		fault{at: at, what: "poweroff", who: "primary", length: 2 * time.Minute},
		idle.DefaultInterval,
		onAll("no-change"),
	); notice > 4*time.Second || replaced == 0 {
		t.Errorf("a lost primary is noticed after %s, and replaced after %s", notice, replaced)
	}
}

// The check is numberExam. A pass every two seconds gives it many readings.
func TestTheNumberRisesWheneverFullReadingsDiffer(t *testing.T) {
	t.Parallel()

	var faults []fault
	for i, f := range []fault{
		{what: "hand-k", who: "primary"},
		{what: "stop-endpoint", who: "secondary:0"},
		{what: "hand-suspend", who: "secondary:0"},
		{what: "take-out", who: "secondary:1"},
		{what: "cut-endpoints", who: "primary", length: 15 * time.Second},
	} {
		f.at = quiet + time.Duration(i)*12*time.Second
		faults = append(faults, f)
	}

	r := simulate(t, watchedUntil(quiet+80*time.Second, neverRests, faults...), passwords(t), testing.Verbose())
	if r.failed() || r.rests.compared < len(faults) {
		t.Errorf("%s\n%s", r.rests, r.text())
	}
}
