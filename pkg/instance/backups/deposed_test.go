//go:build linux

package backups

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
)

func TestStoppedPrimary_ReportsTheGroupsDatabasesUntilItIsFencedOrDeposed(t *testing.T) {
	for name, depose := range map[string]func(*world, *node){
		"fenced": func(_ *world, n *node) {
			n.server.View.Update(func(v *local.View) { v.Phase = local.PhaseFenced })
		},
		"deposed": func(w *world, _ *node) {
			w.change(func() { w.record.LastPrimary = w.nodes[1].name })
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{replicas: 2}, func(w *world) {
				const restorable = "mssql_backup_restorable_timestamp_seconds"

				n := w.ready("orders")
				n.server.View.Update(func(v *local.View) { v.Alive = false })
				w.until("the stop is noticed", time.Minute, func() bool { return !n.summary().Known })

				if n.metric(restorable, "orders") <= 0 {
					w.t.Error("no alert can tell that the backups of a stopped primary are late")
				}

				depose(w, n)
				w.until("no database is reported", time.Minute, func() bool { return n.summary().Databases == 0 })

				if got := n.metric(restorable, "orders"); got != -1 {
					w.t.Errorf("the metric is still exported: %v", got)
				}
			})
		})
	}
}
