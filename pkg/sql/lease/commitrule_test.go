package lease

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func rule(k int32, names ...string) ag.CommitRule {
	r := ag.CommitRule{Number: 7, RequiredSecondaries: k}
	for _, n := range names {
		r.Members = append(r.Members, ag.Member{Replica: n, PVCUID: "pvc-" + n})
	}

	return r
}

var all3 = []string{"mssql-0", "mssql-1", "mssql-2"}

func TestTargetK(t *testing.T) {
	t.Parallel()

	for _, tt := range []struct {
		k    int32
		ns   int
		want int32
	}{
		{k: -1, ns: 0, want: 0},
		{k: -1, ns: 1, want: 0},
		{k: -1, ns: 2, want: 1},
		{k: -1, ns: 3, want: 1},
		{k: -1, ns: 4, want: 2},
		{k: -1, ns: 5, want: 2},
		{k: 0, ns: 3, want: 0},
		{k: 2, ns: 3, want: 2},
		{k: 9, ns: 3, want: 2},
		{k: 1, ns: 1, want: 0},
	} {
		if got := TargetK(RuleSpec{ExplicitK: tt.k}, tt.ns); got != tt.want {
			t.Errorf("explicit %d of %d replicas: %d, want %d", tt.k, tt.ns, got, tt.want)
		}
	}
}

func TestPlan_KeepsKWhileASecondaryIsOnItsWay(t *testing.T) {
	t.Parallel()

	const relaxAfter = 15 * time.Second

	for name, c := range map[string]struct {
		replicas int
		change   func(*RuleObservation)
		wait     time.Duration
	}{
		"after a failover": {3, func(o *RuleObservation) {
			o.PromotedKnown, o.Stale, o.Disconnected = true, all3[1:2], all3[1:]
		}, expectedSecondariesGracePeriod},
		"one is connected":        {3, func(o *RuleObservation) { o.NotSuspended = all3 }, expectedSecondariesGracePeriod},
		"all are suspended":       {3, func(*RuleObservation) {}, relaxAfter},
		"all are gone":            {3, func(o *RuleObservation) { o.NotSuspended, o.Disconnected = all3, all3[1:] }, relaxAfter},
		"a pair after a failover": {2, func(o *RuleObservation) { o.PromotedKnown = true }, secondariesGracePeriod},
	} {
		observed := RuleObservation{
			Record:     rule(1, all3[:c.replicas]...),
			ServerK:    1,
			Self:       "mssql-0",
			Configured: three()[:c.replicas],
		}
		c.change(&observed)

		spec := RuleSpec{ExplicitK: -1, RelaxAfter: relaxAfter}
		memory, _ := CommitRuleMemory{}.Plan(spec, observed, 0)
		_, before := memory.Plan(spec, observed, c.wait-time.Millisecond)
		_, after := memory.Plan(spec, observed, c.wait)

		if len(before) > 0 || len(after) == 0 {
			t.Errorf("%s: the plan is %v before %s, and %v then", name, before, c.wait, after)
		}
	}
}

func TestPlan_DoesNotRaiseTheRecordWhileALoweringMayWait(t *testing.T) {
	t.Parallel()

	for isPending, want := range map[bool]int{true: 0, false: 1} {
		observed := RuleObservation{
			Record:                       rule(0, all3[:2]...),
			ServerK:                      1,
			Self:                         "mssql-0",
			Configured:                   three()[:2],
			Synchronized:                 []string{"mssql-1"},
			IsConfigurationChangePending: isPending,
		}

		if _, steps := (CommitRuleMemory{}).Plan(RuleSpec{ExplicitK: -1}, observed, time.Minute); len(steps) != want {
			t.Errorf("a change is pending: %t; got the steps %v, want %d", isPending, steps, want)
		}
	}
}

func TestPlan(t *testing.T) {
	t.Parallel()
	preferred := RuleSpec{ExplicitK: -1, RelaxAfter: 15 * time.Second}
	required := RuleSpec{ExplicitK: -1, DurabilityIsRequired: true, RelaxAfter: 15 * time.Second}
	long := CommitRuleMemory{HasShortage: true, ShortageSince: 0}
	two := three()[:2]
	lowered := []string{
		"record k=0 of [mssql-0 mssql-1 mssql-2]: R14: about to lower",
		"alter k=0: 0 of 1 SYNCHRONIZED",
	}

	tests := map[string]struct {
		keeper CommitRuleMemory
		want   RuleSpec
		seen   RuleObservation
		plan   []string
	}{
		"cut off from both secondaries: the record keeps them electable": {
			keeper: long,
			want:   preferred,
			seen: RuleObservation{
				Record:                       rule(1, all3...),
				ServerK:                      1,
				Configured:                   three(),
				Disconnected:                 all3[1:],
				IsConfigurationChangePending: true,
			},
			plan: nil,
		},
		"alone after a forced promotion, which needs no quorum": {
			keeper: long,
			want:   preferred,
			seen:   RuleObservation{Record: rule(1, all3...), ServerK: 1, Configured: three(), Disconnected: all3[1:]},
			plan:   lowered,
		},
		"cut off, and the others could elect nobody": {
			keeper: long,
			want:   preferred,
			seen: RuleObservation{
				Record:                       rule(1, all3...),
				ServerK:                      1,
				Configured:                   three(),
				Disconnected:                 all3[1:],
				Stale:                        all3[2:],
				IsConfigurationChangePending: true,
			},
			plan: lowered,
		},
		"a majority is connected, and none of it synchronized": {
			keeper: long,
			want:   preferred,
			seen: RuleObservation{
				Record:                       rule(1, all3...),
				ServerK:                      1,
				Configured:                   three(),
				Disconnected:                 all3[2:],
				IsConfigurationChangePending: true,
			},
			plan: lowered,
		},
		"all in order": {
			keeper: CommitRuleMemory{},
			want:   preferred,
			seen: RuleObservation{
				Record:       rule(1, all3...),
				ServerK:      1,
				Configured:   three(),
				Synchronized: []string{"MSSQL-1", "MSSQL-2"},
			},
			plan: nil,
		},
		"a secondary is lost: not yet": {
			keeper: CommitRuleMemory{},
			want:   preferred,
			seen:   RuleObservation{Record: rule(1, all3...), ServerK: 1, Configured: three()},
			plan:   nil,
		},
		"R14: lowered after relaxAfter, recorded first": {
			keeper: long,
			want:   preferred,
			seen:   RuleObservation{Record: rule(1, all3...), ServerK: 1, Configured: three()},
			plan: []string{
				"record k=0 of [mssql-0 mssql-1 mssql-2]: R14: about to lower",
				"alter k=0: 0 of 1 SYNCHRONIZED",
			},
		},
		"R18: recorded again in the same step although it is recorded": {
			keeper: long,
			want:   preferred,
			seen:   RuleObservation{Record: rule(0, all3...), ServerK: 1, Configured: three()},
			plan: []string{
				"record k=0 of [mssql-0 mssql-1 mssql-2]: R14: about to lower",
				"alter k=0: 0 of 1 SYNCHRONIZED",
			},
		},
		"Required never lowers": {
			keeper: long,
			want:   required,
			seen:   RuleObservation{Record: rule(1, all3...), ServerK: 1, Configured: three()},
			plan:   nil,
		},
		"R15: ALTER first": {
			keeper: CommitRuleMemory{},
			want:   preferred,
			seen: RuleObservation{
				Record:       rule(0, all3...),
				ServerK:      0,
				Configured:   three(),
				Synchronized: []string{"MSSQL-1"},
			},
			plan: []string{"alter k=1: R15: 1 SYNCHRONIZED"},
		},
		"R15: recorded when it is in force and met": {
			keeper: CommitRuleMemory{},
			want:   preferred,
			seen: RuleObservation{
				Record:       rule(0, all3...),
				ServerK:      1,
				Configured:   three(),
				Synchronized: []string{"MSSQL-1"},
			},
			plan: []string{"record k=1 of [mssql-0 mssql-1 mssql-2]: R15: in force and met"},
		},
		"R15: not recorded when it is in force and not met": {
			keeper: CommitRuleMemory{},
			want:   preferred,
			seen:   RuleObservation{Record: rule(0, all3...), ServerK: 1, Configured: three()},
			plan:   nil,
		},
		"R16: a replica that joined is recorded before anything else": {
			keeper: CommitRuleMemory{},
			want:   preferred,
			seen: RuleObservation{
				Record:       rule(1, "mssql-0", "mssql-1"),
				ServerK:      1,
				Configured:   three(),
				Synchronized: []string{"MSSQL-1", "MSSQL-2"},
			},
			plan: []string{"record k=1 of [mssql-0 mssql-1 mssql-2]: R16: a synchronous replica joined"},
		},
		"R17: one that left is recorded when the rest meets k": {
			keeper: CommitRuleMemory{UnlistedNames: "mssql-2", UnlistedSince: 50 * time.Second},
			want:   preferred,
			seen: RuleObservation{
				Record:       rule(1, all3...),
				ServerK:      1,
				Configured:   two,
				Synchronized: []string{"MSSQL-1"},
			},
			plan: []string{"record k=1 of [mssql-0 mssql-1]: R17: a replica left"},
		},
		"R17: one that is recorded and not listed may be on its way": {
			keeper: CommitRuleMemory{UnlistedNames: "mssql-2", UnlistedSince: 51 * time.Second},
			want:   preferred,
			seen: RuleObservation{
				Record:       rule(1, all3...),
				ServerK:      1,
				Configured:   two,
				Synchronized: []string{"MSSQL-1"},
			},
			plan: nil,
		},
		"R17: not while the rest does not": {
			keeper: CommitRuleMemory{UnlistedNames: "mssql-2"},
			want:   preferred,
			seen:   RuleObservation{Record: rule(1, all3...), ServerK: 1, Configured: two},
			plan:   nil,
		},
		"one that leaves does not count, whatever the durability": {
			keeper: CommitRuleMemory{},
			want:   RuleSpec{ExplicitK: 2, DurabilityIsRequired: true, RelaxAfter: 15 * time.Second},
			seen: RuleObservation{
				Record:        rule(2, all3...),
				ServerK:       2,
				Configured:    three(),
				Synchronized:  []string{"MSSQL-1", "MSSQL-2"},
				SteppingAside: []string{"mssql-2"},
				Leaving:       []string{"mssql-2"},
			},
			plan: []string{
				"record k=1 of [mssql-0 mssql-1 mssql-2]: R14: about to lower",
				"alter k=1: 1 of 1 SYNCHRONIZED",
			},
		},
		"R19: a value below the record lowers the record first": {
			keeper: CommitRuleMemory{},
			want:   preferred,
			seen: RuleObservation{
				Record:       rule(1, all3...),
				ServerK:      0,
				Configured:   three(),
				Synchronized: []string{"MSSQL-1"},
			},
			plan: []string{"record k=0 of [mssql-0 mssql-1 mssql-2]: R19: the server's value is below the record"},
		},
		"an explicit 0 is kept": {
			keeper: CommitRuleMemory{},
			want:   RuleSpec{ExplicitK: 0},
			seen: RuleObservation{
				Record:       rule(0, all3...),
				ServerK:      0,
				Configured:   three(),
				Synchronized: []string{"MSSQL-1"},
			},
			plan: nil,
		},
		"after a promotion that has left all others behind, k is lowered at once": {
			keeper: CommitRuleMemory{},
			want:   preferred,
			seen: RuleObservation{
				Stale:         all3[1:],
				Record:        rule(1, all3...),
				ServerK:       1,
				Configured:    three(),
				PromotedKnown: true,
				PromotedAt:    109500 * time.Millisecond,
			},
			plan: []string{
				"record k=0 of [mssql-0 mssql-1 mssql-2]: R14: about to lower",
				"alter k=0: 0 of 1 SYNCHRONIZED",
			},
		},
		"followers that are there already get a moment": {
			keeper: CommitRuleMemory{},
			want:   preferred,
			seen: RuleObservation{
				Record:        rule(1, all3...),
				ServerK:       1,
				Configured:    three(),
				PromotedKnown: true,
				PromotedAt:    109800 * time.Millisecond,
			},
			plan: nil,
		},
		"where it was met since, a shortage is a lost secondary": {
			keeper: CommitRuleMemory{
				WasMetSincePromotion: true,
				PromotedAt:           80 * time.Second,
				HasShortage:          true,
				ShortageSince:        100 * time.Second,
			},
			want: preferred,
			seen: RuleObservation{
				Record:        rule(1, all3...),
				ServerK:       1,
				Configured:    three(),
				PromotedKnown: true,
				PromotedAt:    80 * time.Second,
			},
			plan: nil,
		},
		"Required is never lowered, after a promotion either": {
			keeper: CommitRuleMemory{},
			want:   RuleSpec{ExplicitK: -1, DurabilityIsRequired: true, RelaxAfter: 15 * time.Second},
			seen: RuleObservation{
				Record:        rule(1, all3...),
				ServerK:       1,
				Configured:    three(),
				PromotedKnown: true,
				PromotedAt:    80 * time.Second,
			},
			plan: nil,
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tt.seen.Self = "mssql-0"

			_, steps := tt.keeper.Plan(tt.want, tt.seen, 110*time.Second)
			var got []string
			for _, s := range steps {
				got = append(got, s.String())
				// A new number only for what is new: a record that is repeated every round must
				// not make every other swap lose (R1).
				want := int64(8)
				if s.Rule.RequiredSecondaries == tt.seen.Record.RequiredSecondaries &&
					cmp.Equal(s.Rule.Members, tt.seen.Record.Members) {
					want = 7
				}

				if s.Kind == StepRecord && s.Rule.Number != want {
					t.Errorf("rule number %d, want %d", s.Rule.Number, want)
				}
			}

			if diff := cmp.Diff(tt.plan, got); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestPlan_ARecoveringNewPrimaryWaitsForExpectedVoters(t *testing.T) {
	t.Parallel()

	partner := all3[1:2]
	tests := map[string]struct {
		isOnline            bool
		disconnected, stale []string
		wantWait            time.Duration
	}{
		"the partner is expected":  {disconnected: partner, wantWait: 90 * time.Second},
		"the partner has failed":   {disconnected: partner, stale: partner, wantWait: 500 * time.Millisecond},
		"the partner is connected": {wantWait: 500 * time.Millisecond},
		"the recovery has ended":   {isOnline: true, disconnected: partner, wantWait: 500 * time.Millisecond},
	}

	for name, tt := range tests {
		observed := RuleObservation{
			Self:          all3[0],
			Record:        rule(1, all3[:2]...),
			ServerK:       1,
			Configured:    three()[:2],
			PromotedKnown: true,
			IsRecovering:  !tt.isOnline,
			Disconnected:  tt.disconnected,
			Stale:         tt.stale,
		}
		lowersAt := func(now time.Duration) bool {
			_, steps := CommitRuleMemory{}.Plan(RuleSpec{ExplicitK: -1}, observed, now)
			return len(steps) > 0
		}

		if lowersAt(tt.wantWait-time.Millisecond) || !lowersAt(tt.wantWait) {
			t.Errorf("%s: k is not first lowered after %s", name, tt.wantWait)
		}
	}
}

func TestPlan_AShortageIsForgottenWhenItEnds(t *testing.T) {
	t.Parallel()
	want := RuleSpec{ExplicitK: -1, RelaxAfter: 15 * time.Second}
	seen := RuleObservation{Self: "mssql-0", Record: rule(1, all3...), ServerK: 1, Configured: three()}
	k, _ := CommitRuleMemory{}.Plan(want, seen, 0)
	full := seen
	full.Synchronized = []string{"mssql-1"}

	k, _ = k.Plan(want, full, 14*time.Second)
	k, _ = k.Plan(want, seen, 15*time.Second)
	if _, steps := k.Plan(want, seen, 29*time.Second); len(steps) != 0 {
		t.Errorf("14 s after the second shortage began: %v", steps)
	}

	if _, steps := k.Plan(want, seen, 30*time.Second); len(steps) != 2 {
		t.Errorf("15 s after it began: %v", steps)
	}
}

// TestCommitRuleHoldsTheRecord: whatever happens to secondaries, ALTERs and swaps, the record
// never claims more than what is in force, and a raise is recorded only when it is met.
func TestCommitRuleHoldsTheRecord(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		want := RuleSpec{
			ExplicitK:            -1,
			DurabilityIsRequired: rapid.Bool().Draw(t, "required"),
			RelaxAfter:           5 * time.Second,
		}
		seen := RuleObservation{Self: "mssql-0", Record: rule(1, all3...), ServerK: 1, Configured: three()}

		keeper := CommitRuleMemory{}
		var story []string
		for i := range rapid.IntRange(1, 40).Draw(t, "rounds") {
			seen.Synchronized = nil
			for _, n := range all3[1:] {
				if rapid.Bool().Draw(t, n) {
					seen.Synchronized = append(seen.Synchronized, n)
				}
			}

			if rapid.IntRange(0, 9).Draw(t, "hand") == 0 {
				seen.ServerK = rapid.Int32Range(0, 2).Draw(t, "k")
				// The window between a hand's ALTER and the next round is the hand's.
			}

			handed := seen.ServerK < seen.Record.RequiredSecondaries

			var steps []RuleStep
			keeper, steps = keeper.Plan(want, seen, time.Duration(i)*3*time.Second)
			for _, s := range steps {
				story = append(story, s.String())
				if s.Kind == StepRecord {
					if s.Rule.RequiredSecondaries > seen.Record.RequiredSecondaries &&
						(s.Rule.RequiredSecondaries > seen.ServerK ||
							len(seen.Synchronized) < int(s.Rule.RequiredSecondaries)) {
						t.Fatalf("raised record that is not in force or not met: %s\n%s", s, strings.Join(story, "\n"))
					}
				}

				if s.Kind == StepAlter && s.K < seen.Record.RequiredSecondaries {
					t.Fatalf("lowered before it was recorded: %s\n%s", s, strings.Join(story, "\n"))
				}

				if rapid.IntRange(0, 3).Draw(t, "fails") == 0 {
					break
				}

				if s.Kind == StepRecord {
					seen.Record = s.Rule
				} else {
					seen.ServerK = s.K
				}
			}

			if seen.Record.RequiredSecondaries > seen.ServerK && !handed {
				t.Fatalf("the record claims k=%d, in force is %d\n%s",
					seen.Record.RequiredSecondaries, seen.ServerK, strings.Join(story, "\n"))
			}
		}
	})
}
