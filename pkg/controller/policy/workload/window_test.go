package workload

import (
	"slices"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

func TestPostponeToWindow_HoldsChangesButNoRequestsOrRepairs(t *testing.T) {
	t.Parallel()

	all := []string{"shop-0", "shop-1", "shop-2"}
	primary, secondaries := all[:1], all[1:]
	manual := advice.Say("a person must act")

	for name, c := range map[string]struct {
		f                    RolloutFacts
		closedFor, postponed []string
		next                 string
	}{
		"an open window":       {f: RolloutFacts{Outdated: all}, next: "shop-2"},
		"a closed window":      {f: RolloutFacts{Outdated: all}, closedFor: all, postponed: all},
		"closed halfway":       {f: RolloutFacts{Outdated: primary}, closedFor: primary, postponed: primary},
		"a change that failed": {f: RolloutFacts{Outdated: all, TrialFailure: "no node"}, closedFor: all},
		"a requested restart of the primary": {
			f:         RolloutFacts{Outdated: all, RestartTarget: "shop-0", PrimaryRestartRequested: true},
			closedFor: secondaries, postponed: secondaries, next: "shop-0",
		},
		"a broken secondary": {
			f:         RolloutFacts{Outdated: all, Broken: all[2:]},
			closedFor: all, postponed: all[:2], next: "shop-2",
		},
		"a secondary that cannot follow": {
			f:         RolloutFacts{Outdated: all[2:], TooOldForPrimary: all[2:]},
			closedFor: all[2:], next: "shop-2",
		},
		"an upgrade that waits for a person": {
			f:         RolloutFacts{Outdated: primary, AwaitingPerson: map[string]advice.Explanation{"shop-0": manual}},
			closedFor: primary,
		},
		"no switchover, before the secondaries": {
			f:         RolloutFacts{Outdated: all, WhyNoSwitchover: manual},
			closedFor: all, postponed: secondaries,
		},
		"no switchover, after the secondaries": {
			f:         RolloutFacts{Outdated: primary, WhyNoSwitchover: manual},
			closedFor: primary,
		},
		"the only replica": {
			f:         RolloutFacts{Outdated: primary, PrimaryIsOnlyDataReplica: true, WhyNoSwitchover: manual},
			closedFor: primary, postponed: primary,
		},
	} {
		c.f.Replicas, c.f.Holder = all, "shop-0"
		if c.f.WhyNoSwitchover.Sentence == "" {
			c.f.Successor = "shop-1"
		}

		remaining, postponed := PostponeToWindow(c.f, c.closedFor)
		if next, _ := NextRollout(remaining); next != c.next || !slices.Equal(postponed, c.postponed) {
			t.Errorf("%s: next is %q and %v wait, want %q and %v", name, next, postponed, c.next, c.postponed)
		}
	}
}
