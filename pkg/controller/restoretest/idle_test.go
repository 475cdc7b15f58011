package restoretest

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared/declaredtest"
)

func TestIdle_NoCallToTheAPIServerBetweenTests(t *testing.T) {
	t.Parallel()

	for name, edit := range map[string]func(*sqlGroup){
		"before the slot":              func(*sqlGroup) {},
		"before the first full backup": func(g *sqlGroup) { g.Status.Backup.LastFullTime = nil },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			cost := &declaredtest.Meter{}
			w.edit(edit)
			w.passes("demo", 1)

			w.Client.Client, w.Live = cost.Cached(w.Client.Client), cost.Live(w.Client.Client)
			if w.after(time.Hour); cost.Cost != (declaredtest.Cost{}) {
				t.Errorf("five passes cost %+v", cost.Cost)
			}

			w.request()

			if s := w.passes("demo", 1); cost.Reads == 0 || (s.Current == nil && s.Waiting == "") {
				t.Errorf("a request has led to %+v after %d reads", s, cost.Reads)
			}
		})
	}
}
