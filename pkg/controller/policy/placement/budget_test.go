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
	one, two := []string{"a-2"}, []string{"a-2", "a-3"}
	pending := BudgetFacts{Replicas: 3, Missing: one, Behind: one, Drained: true}
	idle := BudgetFacts{Replicas: 3, Missing: one, Behind: one}
	for name, steps := range map[string][]step{
		"healthy": {{0, BudgetFacts{Replicas: 3, Drained: true}, 2, ""}},
		"a switchover": {
			{0, BudgetFacts{Replicas: 3, Operation: "switchover", Unknown: true}, 3, "during the switchover"},
			{time.Second, BudgetFacts{Replicas: 3}, 2, ""},
		},
		"a replica that never catches up": {
			{0, BudgetFacts{Replicas: 3, Behind: one}, 3, "until a-2 can take over"},
			{HoldLimit - time.Second, BudgetFacts{Replicas: 3, Behind: one}, 3, "until a-2 can take over"},
			{time.Second, BudgetFacts{Replicas: 3, Behind: one}, 2, ""},
		},
		"a group that stays without a primary": {
			{0, BudgetFacts{Replicas: 3, Unknown: true}, kept, "no primary"},
			{HoldLimit, BudgetFacts{Replicas: 3, Unknown: true}, 2, ""},
		},
		"a replica that stays pending": {
			{0, idle, 3, "a-2 is not ready"},
			{time.Hour, pending, 3, "another eviction after 10m"},
			{HoldLimit - time.Second, pending, 3, "a-2 is not ready"},
			{time.Second, pending, 1, ""},
			{time.Second, idle, 3, "a-2 is not ready"},
			{time.Second, pending, 3, "a-2 is not ready"},
		},
		"an asynchronous replica that stays pending": {
			{0, BudgetFacts{Replicas: 3, Missing: one, Drained: true}, 2, "a-2 is not ready"},
			{HoldLimit, BudgetFacts{Replicas: 3, Missing: one, Drained: true}, 1, ""},
		},
		"each further eviction waits again": {
			{0, BudgetFacts{Replicas: 5, Missing: one, Drained: true}, 4, "a-2 is not ready"},
			{HoldLimit, BudgetFacts{Replicas: 5, Missing: one, Drained: true}, 3, ""},
			{time.Second, BudgetFacts{Replicas: 5, Missing: two, Drained: true}, 4, "a-2 and a-3 are not ready"},
			{HoldLimit, BudgetFacts{Replicas: 5, Missing: two, Drained: true}, 2, ""},
		},
		"the last pod": {
			{0, BudgetFacts{Replicas: 2, Missing: one, Drained: true}, 1, "never allows"},
			{time.Hour, BudgetFacts{Replicas: 2, Missing: one, Drained: true}, 1, "never allows"},
		},
		"the last replica with data, beside a witness": {
			{0, BudgetFacts{Replicas: 3, Missing: one, Drained: true, Last: true}, 2, "never allows"},
			{time.Hour, BudgetFacts{Replicas: 3, Missing: one, Drained: true, Last: true}, 2, "never allows"},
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
			if b.MinAvailable != s.stay || !strings.Contains(b.Blocked, s.blocked) || (b.Blocked == "") != (s.blocked == "") {
				t.Errorf("%s, step %d: got %+v, want %d and %q", name, i, b, s.stay, s.blocked)
			}
		}
	}
}
