package archive_test

import (
	"context"
	"iter"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// heapMeasuringStore measures the live heap during listings. Like a real store, it gives each listed key
// memory of its own.
type heapMeasuringStore struct {
	store.Store
	every, listed int
	peak          uint64
}

func liveHeap() uint64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)

	return m.HeapAlloc
}

func (w *heapMeasuringStore) List(ctx context.Context, q store.Query) iter.Seq2[store.Object, error] {
	return func(yield func(store.Object, error) bool) {
		for o, err := range w.Store.List(ctx, q) {
			if w.listed++; w.listed%w.every == 0 {
				w.peak = max(w.peak, liveHeap())
			}

			o.Key = strings.Clone(o.Key)
			if !yield(o, err) {
				return
			}
		}
	}
}

// It is not parallel, because it weighs the heap.
func TestScale_RequestsAndMemory(t *testing.T) {
	ctx := t.Context()
	m := storetest.New()
	shape := archivetest.Month(start)
	shape.Days, shape.Databases = long.Pick(12, 30), long.Pick(1, 10)
	must(archivetest.Fill(ctx, m, shape, 2))
	end := shape.Start.Add(time.Duration(shape.Days) * day)
	sets := shape.Days * shape.Databases * 288
	m.Keys()
	w := &heapMeasuringStore{Store: m, every: sets/8 + 1}
	a := must(archive.Open(ctx, w, shape.ID))
	measure := func(what string, reads int, do func()) {
		m.ResetRequests()
		before := liveHeap()
		w.peak = before
		do()
		r := m.Requests()
		grown := w.peak - before
		t.Logf("%s in %d sets: %+v, the live heap grew by %d KiB", what, sets, r, grown>>10)

		if r.Total()-r.Delete > reads || grown > 1<<20 {
			t.Errorf("%s: want at most %d reads and 1 MiB", what, reads)
		}
	}
	const steps = 2 + 144
	measure("a plan", 2*steps+10, func() {
		p := must(a.Plan(ctx, archive.Request{
			Database: "db0",
			At:       shape.Start.Add(10*day + 12*time.Hour).Add(-time.Minute),
		}))
		expect(t, "steps", len(p.Steps), steps)
	})
	measure("a tail", 12, func() { expect(t, "until", must(a.Tail(ctx, archivetest.Database(0))).Until(), end) })
	listing := 2*sets/1000 + 15*shape.Databases + 10
	measure("the time line", listing, func() {
		timeline, _, err := a.Timeline(ctx)
		check(err)
		expect(t, "windows", len(timeline.Databases[0].Windows), 1)
	})
	measure("retention", 2*listing, func() {
		expect(t, "sets deleted", must(a.Prune(ctx, retention(end, shape.Days-3))).Sets > shape.Databases*288, true)
	})
}
