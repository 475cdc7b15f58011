package placement

import (
	"strings"
	"testing"
	"time"
)

func TestBudget(t *testing.T) {
	t.Parallel()
	const kept = -1
	type step struct {
		after   time.Duration
		facts   BudgetFacts
		stay    int
		blocked string
	}
	one := []string{"a-2"}
	two := []string{"a-2", "a-3"}

	pending := BudgetFacts{Replicas: 3, Missing: one, Behind: one, HasPodOnDrainingNode: true}
	idle := BudgetFacts{Replicas: 3, Missing: one, Behind: one}
	for name, steps := range map[string][]step{
		"healthy": {{after: 0, facts: BudgetFacts{Replicas: 3, HasPodOnDrainingNode: true}, stay: 2, blocked: ""}},
		"a switchover": {
			{
				after:   0,
				facts:   BudgetFacts{Replicas: 3, Operation: "switchover", SecondariesUnknown: true},
				stay:    3,
				blocked: "during the switchover",
			},
			{after: time.Second, facts: BudgetFacts{Replicas: 3}, stay: 2, blocked: ""},
		},
		"a replica that never catches up": {
			{after: 0, facts: BudgetFacts{Replicas: 3, Behind: one}, stay: 3, blocked: "until a-2 can take over"},
			{
				after:   HoldLimit - time.Second,
				facts:   BudgetFacts{Replicas: 3, Behind: one},
				stay:    3,
				blocked: "until a-2 can take over",
			},
			{after: time.Second, facts: BudgetFacts{Replicas: 3, Behind: one}, stay: 2, blocked: ""},
		},
		"a group that stays without a primary": {
			{after: 0, facts: BudgetFacts{Replicas: 3, SecondariesUnknown: true}, stay: kept, blocked: "no primary"},
			{after: HoldLimit, facts: BudgetFacts{Replicas: 3, SecondariesUnknown: true}, stay: 2, blocked: ""},
		},
		"a replica that stays pending": {
			{after: 0, facts: idle, stay: 3, blocked: "a-2 is not ready"},
			{after: time.Hour, facts: pending, stay: 3, blocked: "another eviction after 10m"},
			{after: HoldLimit - time.Second, facts: pending, stay: 3, blocked: "a-2 is not ready"},
			{after: time.Second, facts: pending, stay: 1, blocked: ""},
			{after: time.Second, facts: idle, stay: 3, blocked: "a-2 is not ready"},
			{after: time.Second, facts: pending, stay: 3, blocked: "a-2 is not ready"},
		},
		"an asynchronous replica that stays pending": {
			{
				after:   0,
				facts:   BudgetFacts{Replicas: 3, Missing: one, HasPodOnDrainingNode: true},
				stay:    2,
				blocked: "a-2 is not ready",
			},
			{
				after:   HoldLimit,
				facts:   BudgetFacts{Replicas: 3, Missing: one, HasPodOnDrainingNode: true},
				stay:    1,
				blocked: "",
			},
		},
		"each further eviction waits again": {
			{
				after:   0,
				facts:   BudgetFacts{Replicas: 5, Missing: one, HasPodOnDrainingNode: true},
				stay:    4,
				blocked: "a-2 is not ready",
			},
			{
				after:   HoldLimit,
				facts:   BudgetFacts{Replicas: 5, Missing: one, HasPodOnDrainingNode: true},
				stay:    3,
				blocked: "",
			},
			{
				after:   time.Second,
				facts:   BudgetFacts{Replicas: 5, Missing: two, HasPodOnDrainingNode: true},
				stay:    4,
				blocked: "a-2 and a-3 are not ready",
			},
			{
				after:   HoldLimit,
				facts:   BudgetFacts{Replicas: 5, Missing: two, HasPodOnDrainingNode: true},
				stay:    2,
				blocked: "",
			},
		},
		"the last pod": {
			{
				after:   0,
				facts:   BudgetFacts{Replicas: 2, Missing: one, HasPodOnDrainingNode: true},
				stay:    1,
				blocked: "never allows",
			},
			{
				after:   time.Hour,
				facts:   BudgetFacts{Replicas: 2, Missing: one, HasPodOnDrainingNode: true},
				stay:    1,
				blocked: "never allows",
			},
		},
		"the last replica with data, beside a witness": {
			{
				after: 0,
				facts: BudgetFacts{
					Replicas:               3,
					Missing:                one,
					HasPodOnDrainingNode:   true,
					LastSynchronizedAtRisk: true,
				},
				stay:    2,
				blocked: "never allows",
			},
			{
				after: time.Hour,
				facts: BudgetFacts{
					Replicas:               3,
					Missing:                one,
					HasPodOnDrainingNode:   true,
					LastSynchronizedAtRisk: true,
				},
				stay:    2,
				blocked: "never allows",
			},
		},
	} {
		var timers Timers
		now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
		for i, s := range steps {
			now = now.Add(s.after)

			b := timers.Budget(s.facts, now)
			if b.Keep {
				b.MinAvailable = kept
			}

			if b.MinAvailable != s.stay ||
				!strings.Contains(b.WhyBlocked, s.blocked) ||
				(b.WhyBlocked == "") != (s.blocked == "") {
				t.Errorf("%s, step %d: got %+v, want %d and %q", name, i, b, s.stay, s.blocked)
			}
		}
	}
}
