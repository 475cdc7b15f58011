//go:build linux

package backups

import (
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
)

// The live heap is measured during every twentieth request to the store, while the scheduler starts, lists the timeline
// and applies the retention.
func TestMemory_DoesNotGrowWithTheArchive(t *testing.T) {
	if os.Getenv("KUBECTL_MSSQL_BENCH_BACKUP") != "1" {
		t.Skip("it must run alone: make bench-backup")
	}

	inWorld(t, setup{}, func(w *world) {
		month := archivetest.Month(time.Now())
		month.ID = archiveID
		if _, err := archivetest.Fill(w.t.Context(), w.store, month, 4); err != nil {
			w.t.Fatal(err)
		}

		var mu sync.Mutex
		before := liveHeap()
		filled := w.store.Requests()
		peak := before
		requests := 0
		w.store.SetFaults(storetest.Faults{Before: func(storetest.Op, string) error {
			mu.Lock()
			defer mu.Unlock()

			if requests++; requests%20 == 0 {
				peak = max(peak, liveHeap())
			}

			return nil
		}})
		n := w.ready("orders")
		answer := httptest.NewRecorder()
		n.ServeTimeline(answer, httptest.NewRequestWithContext(w.t.Context(), http.MethodGet, "/", nil))
		w.writeFor(startupDelay+5*time.Minute, "orders")

		if !strings.Contains(answer.Body.String(), `"db9"`) || w.store.Requests().Abort == filled.Abort {
			w.t.Fatalf("the timeline or the retention has not run: %s", answer.Body)
		}

		mu.Lock()
		defer mu.Unlock()
		w.t.Logf("the live heap has grown by %.1f MiB at most, during %d requests",
			float64(peak-before)/(1<<20), requests)
		// The collector lets the heap grow to twice what is live.
		if 2*(peak-before) > 10<<20 {
			w.t.Error("that can take more than 10 MiB")
		}
	})
}

func liveHeap() uint64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)

	return m.HeapAlloc
}
