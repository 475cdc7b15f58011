package chain_test

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain/chaintest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

type counts struct {
	histories, moments, restores, losses, abandoned, possible, falseGaps, falseGapsUnharmed, refused, deleted, afterKeep int
}

func seeded(seed int) *chaintest.World {
	return chaintest.New(rand.New(rand.NewPCG(uint64(seed), 1)).IntN, 60)
}

func describe(a chain.Archive) string {
	var b strings.Builder
	for _, s := range a.Sets {
		fmt.Fprintf(&b, "%s %s %s %v..%v %s>%s epoch %d start %v end %s base %s\n",
			s.ID, s.Kind, s.Database, s.FirstLSN, s.LastLSN,
			s.FirstFork, s.LastFork, s.Epoch, s.TermStartLSN, s.End.Format(time.DateTime), s.BaseGUID)
	}

	for _, t := range a.Terms {
		fmt.Fprintf(&b, "%v\n", t)
	}

	return b.String()
}

// check asks a world for restores, before and after retention.
func (c *counts) check(w *chaintest.World) error {
	c.histories++
	from := w.RandomMoment()
	kept := chain.Keep(w.Archive, w.Names, from)
	after := chain.Archive{Terms: w.Archive.Terms}
	after.Sets = slices.DeleteFunc(slices.Clone(w.Archive.Sets), func(s chain.Set) bool { return !kept.IDs[s.ID] })

	c.deleted += len(w.Archive.Sets) - len(after.Sets)
	windows := map[string][]chain.Window{}
	for i := range 25 {
		at := w.RandomMoment()
		name := w.RandomNameAt(at)
		if i == 0 {
			at = time.Time{}
		}

		if windows[name] == nil {
			windows[name] = chain.Windows(w.Archive, name)
		}

		got, ok, err := c.restore(w, name, at, windows[name])
		if err == nil && ok && (at.IsZero() || !at.Before(from)) {
			c.afterKeep++
			err = sameAfterKeep(w, after, name, at, got)
		}

		if err != nil {
			return fmt.Errorf("%s at %v, kept from %v: %w\n%s", name, at, from, err, describe(w.Archive))
		}
	}

	return nil
}

func (c *counts) restore(
	w *chaintest.World,
	name string,
	at time.Time,
	windows []chain.Window,
) (commits []int, ok bool, err error) {
	c.moments++

	r, err := chain.Plan(w.Archive, name, at, nil)
	gap, _ := errors.AsType[*chain.Unreachable](err)
	if !at.IsZero() {
		if err := agree(windows, at, r, gap); err != nil {
			return nil, false, err
		}

		if w.CanRestore(name, at) {
			c.possible++
			if gap != nil && gap.Reason != chain.BulkLogged && gap.Reason != chain.DoubledHour {
				c.falseGaps++
				if !w.LostAnything {
					c.falseGapsUnharmed++
				}
			}
		}
	}

	if gap != nil {
		return nil, false, nil //nolint:nilerr // A gap is a valid answer.
	}

	c.restores++
	if r.Loss != nil {
		if c.losses++; r.Loss.Abandoned {
			c.abandoned++
		}
	}

	if commits, err = w.Judge(name, at, r); errors.Is(err, chaintest.ErrRefused) {
		c.refused++
		return nil, false, nil
	} else if err != nil {
		err = fmt.Errorf("%w; steps %s, notes %q", err, ids(r), r.Notes)
	}

	return commits, true, err
}

// agree compares a plan or its error with the windows.
func agree(windows []chain.Window, at time.Time, r chain.Restore, gap *chain.Unreachable) error {
	i := slices.IndexFunc(windows, func(w chain.Window) bool { return !at.Before(w.From) && !at.After(w.Until) })
	switch {
	case (i < 0) != (gap != nil):
		return fmt.Errorf("the windows are %v, and a plan exists: %t", windows, gap == nil)
	case gap == nil && (!r.Until.Equal(at) || windows[i].Abandoned != (r.Loss != nil && r.Loss.Abandoned)):
		return fmt.Errorf("the window is %v, and the plan has %v and %v", windows[i], r.Until, r.Loss)
	}

	return nil
}

func sameAfterKeep(w *chaintest.World, after chain.Archive, name string, at time.Time, want []int) error {
	r, err := chain.Plan(after, name, at, nil)
	if err != nil {
		return fmt.Errorf("after retention: %w", err)
	}

	got, err := w.Judge(name, at, r)
	if err != nil || !slices.Equal(got, want) {
		return fmt.Errorf("after retention, steps %s restore %v instead of %v: %w", ids(r), got, want, err)
	}

	return nil
}

func TestModel_EveryRestoreIsWhatClientsWereTold(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		draw := func(n int) int { return rapid.IntRange(0, n-1).Draw(t, "") }
		if err := new(counts).check(chaintest.New(draw, draw(50))); err != nil {
			t.Fatal(err)
		}
	})
}

// Rates need even draws, which rapid does not give.
func TestModel_FalseGapsAreRare(t *testing.T) {
	t.Parallel()

	var c counts
	for seed := range long.Pick(100, 6000) {
		if err := c.check(seeded(seed)); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}

	t.Logf("%+v", c)
	// One event in eight is a failover, half of the histories lose objects, and no differential is taken
	// to close a hole.
	if c.falseGaps*100 > 6*c.possible || c.falseGapsUnharmed*100 > 2*c.possible {
		t.Errorf("%d of %d possible restores were refused, %d of them although nothing was lost",
			c.falseGaps, c.possible, c.falseGapsUnharmed)
	}

	if c.refused*100 > c.restores {
		t.Errorf("SQL Server refused %d of %d plans", c.refused, c.restores)
	}

	if c.restores < c.moments/2 {
		t.Errorf("the model restores fewer than half of its moments: %+v", c)
	}

	if c.abandoned == 0 {
		t.Errorf("the model never restores an abandoned branch: %+v", c)
	}

	if c.losses == c.abandoned {
		t.Errorf("the model has no loss other than on an abandoned branch: %+v", c)
	}

	if c.deleted < c.histories {
		t.Errorf("retention deletes fewer than one set for each history: %+v", c)
	}

	if c.afterKeep < c.restores/4 {
		t.Errorf("fewer than a quarter of the restores are repeated after retention: %+v", c)
	}
}

func TestModel_CatchesTheRemovalOfEachRule(t *testing.T) {
	t.Parallel()

	for _, rule := range []string{"terms", "forks"} {
		var restores, mixed, wrong, refused int
		for seed := range long.Pick(60, 2000) {
			w := seeded(seed)
			for range 10 {
				at := w.RandomMoment()
				name := w.RandomNameAt(at)
				if r, err := chain.PlanWithout(rule == "terms", rule == "forks", w.Archive, name, at); err == nil {
					restores++

					if _, err := w.Judge(name, at, r); errors.Is(err, chaintest.ErrMixed) {
						mixed++
					} else if errors.Is(err, chaintest.ErrRefused) {
						refused++
					} else if err != nil {
						wrong++
					}
				}
			}
		}

		t.Logf("without the rule of %s: %d mixed, %d wrong and %d refused of %d restores",
			rule, mixed, wrong, refused, restores)

		if mixed+wrong == 0 {
			t.Errorf("no history is mixed or wrong without the rule of %s", rule)
		}
	}
}

func ids(r chain.Restore) string {
	var all []string
	for _, step := range r.Steps {
		all = append(all, strings.TrimSuffix(step.Set.ID+"@"+step.StopAt, "@"))
	}

	return strings.Join(all, " ")
}

// TestMain fixes rapid's seed, so that every run checks the same histories. -rapid.seed chooses others.
func TestMain(m *testing.M) {
	if err := flag.Set("rapid.seed", "1"); err != nil {
		panic(err)
	}

	m.Run()
}
