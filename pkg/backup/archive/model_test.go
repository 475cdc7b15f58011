package archive_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain/chaintest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// Outlines, runs and partial listings are shortcuts. They must give what the chain package gives with all manifests.
func TestModel_ListingsGiveWhatManifestsGive(t *testing.T) {
	t.Parallel()

	var restores, deleted, timelines, narrower int
	for seed := range long.Pick(25, 300) {
		w := chaintest.New(rand.New(rand.NewPCG(uint64(seed), 2)).IntN, 50)
		f := empty(t)
		for _, s := range w.Archive.Sets {
			if s.Kind != chain.Differential || s.BaseGUID != "" { // SQL Server takes no differential without a base.
				f.put(s)
			}
		}

		for _, term := range w.Archive.Terms {
			check(f.PutTerm(t.Context(), term))
		}

		timeline, problems, err := f.Timeline(t.Context())
		if err != nil || len(problems) > 0 {
			t.Fatalf("seed %d: %v, %v", seed, problems, err)
		}

		for _, d := range timeline.Databases {
			want := chain.Windows(w.Archive, d.Name)
			if timelines++; fmt.Sprint(d.Windows) != fmt.Sprint(asListed(want)) {
				narrower++
			}

			for _, got := range d.Windows {
				if !restorable(want, got.From, got.Until) {
					t.Errorf("seed %d: %s has the window %v, which is not within %v", seed, d.Name, got, want)
				}
			}
		}

		from := w.RandomMoment()
		moments := []time.Time{{}}
		for range 8 {
			moments = append(moments, w.RandomMoment())
		}

		for range 2 {
			for _, at := range moments {
				if err := sameRestore(f, w, w.RandomNameAt(at), at); err != nil {
					t.Fatalf("seed %d at %v, kept from %v: %v", seed, at, from, err)
				}

				restores++
			}

			deleted += must(f.Prune(t.Context(), retention(from.Add(day), 1))).Sets
			moments = slices.DeleteFunc(moments, func(at time.Time) bool { return !at.IsZero() && at.Before(from) })
		}
	}

	// Where logs overlap at a rename, a run of the old name can hide a moment of the new one.
	if t.Logf("%d of %d time lines differ", narrower, timelines); narrower*100 > timelines {
		t.Error("too many time lines differ")
	}

	if t.Logf("%d restores, %d sets deleted", restores, deleted); deleted == 0 {
		t.Error("retention deleted nothing")
	}
}

func restorable(windows []chain.Window, from, until time.Time) bool {
	for _, w := range windows {
		if !from.Before(w.From) && !from.After(w.Until) {
			from = w.Until.Add(time.Millisecond)
		}
	}

	return from.After(until)
}

func sameRestore(f fixture, w *chaintest.World, name string, at time.Time) error {
	want, wantErr := chain.Plan(w.Archive, name, at, nil)
	got, err := f.plan(name, at)
	if err != nil {
		if wantErr == nil {
			return fmt.Errorf("want %s: %w", ids(want), err)
		}

		return nil
	}

	if _, err := w.Judge(name, at, got.Restore); err != nil && !errors.Is(err, chaintest.ErrRefused) {
		return fmt.Errorf("%s with %q: %w", ids(got.Restore), got.Notes, err)
	}

	// A part of the archive can lack a doubt that the whole raises. Such a plan was judged above.
	if wantErr == nil && got.Until.Before(want.Until) {
		return fmt.Errorf("got %s, want %s", ids(got.Restore), ids(want))
	}

	return nil
}

// asListed returns windows as a timeline has them.
func asListed(windows []chain.Window) (listed []backup.Window) {
	for _, w := range windows {
		listed = append(listed, backup.Window{From: w.From, Until: w.Until, Abandoned: w.Abandoned})
	}

	return listed
}
