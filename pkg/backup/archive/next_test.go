package archive_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain/chaintest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

func (f fixture) next(from chain.Position, refused ...string) string {
	c := must(f.Next(f.t.Context(), from, refused))
	return fmt.Sprintf("[%s] %s %s", ids(chain.Restore{Steps: c.Steps}), c.Head.ID, c.Reason)
}

func TestNext(t *testing.T) {
	t.Parallel()
	of := func(id string, at int, first, last uint32) chain.Set { return set(id, "db", "A", at, first, last) }
	differential := func(id, base string, at int, last uint32) chain.Set {
		s := of(id, at, last, last)
		s.BaseGUID = base

		return s
	}
	simple := of("f2", 2, 25, 25)
	replaced := of("f2", 2, 15, 15)
	simple.RecoveryModel = chain.Simple

	replaced.FirstFork = "B"
	replaced.LastFork = "B"
	for name, c := range map[string]struct {
		sets    []chain.Set
		refused []string
		want    string
	}{
		"nothing new": {want: "[] l1 "},
		"new logs": {
			sets: []chain.Set{of("l2", 2, 20, 30), of("l3", 3, 30, 40)},
			want: "[l2 l3] l3 ",
		},
		"an empty log moves the time": {sets: []chain.Set{of("l2", 2, 20, 20)}, want: "[] l2 "},
		"a newer full backup is skipped": {
			sets: []chain.Set{of("f2", 2, 25, 25), differential("d3", "f2", 3, 28)},
			want: "[] l1 ",
		},
		"a gap": {sets: []chain.Set{of("l3", 3, 30, 40)}, want: "[] l1 MissingLog"},
		"a differential bridges it": {
			sets: []chain.Set{of("l3", 3, 30, 40), differential("d4", "f0", 4, 45), of("l5", 5, 40, 50)},
			want: "[d4 l5] l5 ",
		},
		"also with a base that the logs have passed": {
			sets: []chain.Set{
				of("f2", 2, 25, 25),
				of("l3", 3, 20, 30),
				of("l5", 5, 40, 50),
				differential("d6", "f2", 6, 55),
			},
			want: "[l3 d6] d6 ",
		},
		"but not with a base in the gap": {
			sets: []chain.Set{of("f2", 2, 25, 25), of("l5", 5, 40, 50), differential("d6", "f2", 6, 55)},
			want: "[] l1 MissingLog",
		},
		"a refused newest log is a gap": {
			sets:    []chain.Set{of("l2", 2, 20, 30)},
			refused: []string{"l2"},
			want:    "[] l1 MissingLog",
		},
		"SIMPLE recovery from now on": {sets: []chain.Set{simple}, want: "[] l1 MissingLog"},
		"the database was replaced":   {sets: []chain.Set{replaced}, want: "[] l1 BrokenLine"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := empty(t)
			f.put(of("f0", 0, 10, 10))

			from := chain.Position{Last: f.put(of("l1", 1, 10, 20)), Base: "f0"}
			for _, s := range c.sets {
				f.put(s)
			}

			expect(t, "continuation", f.next(from, c.refused...), c.want)
		})
	}
}

func TestNext_CostsTwoListingsAtRest_AndOutlivesRetention(t *testing.T) {
	t.Parallel()
	f := filled(t, 12)
	steps := must(f.plan("db0", time.Time{})).Steps
	f.store.ResetRequests()
	f.next(chain.Position{Last: steps[len(steps)-1].Set})
	expect(t, "requests", f.store.Requests(), storetest.Requests{List: 2})

	steps = must(f.plan("db0", hour(6*9))).Steps
	old := steps[len(steps)-1].Set
	f.store.Remove(f.key("catalog", old.ID))

	c := must(f.Next(t.Context(), chain.Position{Last: old}, nil))
	if !c.Newer.IsZero() ||
		!c.Head.RestorableUntil().Equal(must(f.plan("db0", time.Time{})).Until) ||
		c.Head.Epoch <= old.Epoch {
		t.Errorf("from %s through failovers: %s, %s", old.ID, c.Head.ID, c.Reason)
	}
}

// A standby looks after each backup of a history with crashes, forced failovers, replacements and lost objects.
func TestModel_AFollowerNeverMixesHistories(t *testing.T) {
	t.Parallel()

	var applied, left int
	for seed := range long.Pick(25, 2000) {
		w := chaintest.New(rand.New(rand.NewPCG(uint64(seed), 3)).IntN, 50)
		f := empty(t)

		terms := w.Archive.Terms
		at := map[string]*chain.Position{}
		for _, s := range w.Archive.Sets {
			for ; len(terms) > 0 && terms[0].Epoch <= s.Epoch; terms = terms[1:] {
				check(f.PutTerm(t.Context(), terms[0]))
			}

			if s.Kind == chain.Differential && s.BaseGUID == "" {
				continue
			}

			f.put(s)

			if from := at[s.Database]; from != nil {
				c := must(f.Next(t.Context(), *from, nil))
				for _, step := range slices.Concat(c.Steps, []chain.Step{{Set: c.Head}}) {
					if !w.Continues(from.Last, step.Set) {
						t.Fatalf("seed %d: %s is of another history than %s", seed, step.Set.ID, from.Last.ID)
					}

					from.Last = step.Set
				}

				applied += len(c.Steps)
				if c.Newer.IsZero() {
					continue
				}

				if c.Reason == chain.BrokenLine {
					left++
				}
			}

			if plan, err := f.plan(s.Database, time.Time{}); err == nil {
				at[s.Database] = &chain.Position{
					Last: plan.Steps[len(plan.Steps)-1].Set,
					Base: plan.Steps[0].Set.SetGUID,
				}
			}
		}
	}

	if t.Logf("%d steps, %d positions left behind", applied, left); applied == 0 || left == 0 {
		t.Error("the histories do not cover both cases")
	}
}
