package overview

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/web"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// pageCounter is a tab that counts its updates, and keeps none.
type pageCounter struct {
	*httptest.ResponseRecorder
	pages *atomic.Int64
}

func (c pageCounter) Write(p []byte) (int, error) {
	if bytes.HasPrefix(p, []byte("event: page")) {
		c.pages.Add(1)
	}

	return len(p), nil
}

// It is not parallel, because it measures the whole process.
func TestOpenPages_DoNotGrow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newFakeCluster(3)
		w.fail("g000-1", errHangs)
		c := w.collector()
		fleet := Fleet(c)
		fleet.Open = func(ctx context.Context, t web.Target) web.Look { return openFleet(ctx, c, w.watch, t).readView }
		s := web.NewServer(t.Context(), web.Site{Fleet: fleet, Pages: []web.Page{Group(c)}}, 1)
		login := httptest.NewRecorder()
		s.ServeHTTP(login, httptest.NewRequest(http.MethodGet, s.Address(web.Root), nil))

		var pages atomic.Int64
		for _, path := range []string{web.Root, target("g000").Path("")} {
			r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://127.0.0.1:1"+path+"?stream", nil)
			r.AddCookie(login.Result().Cookies()[0])
			go s.ServeHTTP(pageCounter{ResponseRecorder: httptest.NewRecorder(), pages: &pages}, r)
		}

		after := func(seconds int) (heap int64, goroutines int) {
			for i := range seconds {
				w.do(func() { w.lag = int64(i % 50) })
				w.change(0, func(g *v1alpha1.SQLServerAvailabilityGroup) {
					g.Status.ReplicaStatuses[2].Node = fmt.Sprint("node", i/60)
				})
				time.Sleep(time.Second)
			}

			synctest.Wait()
			var m runtime.MemStats
			runtime.GC()
			runtime.GC() // the second empties the pools
			runtime.ReadMemStats(&m)

			return int64(m.HeapAlloc), runtime.NumGoroutine()
		}
		seconds := long.Pick(60, 3600)
		heap, goroutines := after(10)
		laterHeap, laterGoroutines := after(seconds)
		t.Logf("%d updates: heap %+d bytes, goroutines %+d", pages.Load(), laterHeap-heap, laterGoroutines-goroutines)

		if pages.Load() < int64(seconds/2) || laterHeap-heap > 200<<10 || laterGoroutines-goroutines > 5 {
			t.Error("the pages grow, or do not change")
		}
	})
}
