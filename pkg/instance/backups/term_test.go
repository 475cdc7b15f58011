//go:build linux

package backups

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// unnoted is a promotion by an older release, which leaves the note of an earlier grant.
func unnoted(s *ag.Succession) { s.Epoch-- }

func TestGroupWithoutALease_ContinuesThroughAFork(t *testing.T) {
	for name, down := range map[string]bool{"the store names the last term": false, "the store is away": true} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{replicas: 2, noLease: true}, func(w *world) {
				w.ready("orders")
				moments := w.writeFor(90*time.Second, "orders")
				w.store.SetFaults(storetest.Faults{Down: down})
				w.failOver(w.nodes[1], 1, false)
				w.store.SetFaults(storetest.Faults{})
				w.caughtUp(4 * time.Minute)
				w.wantData("orders", "FD")

				if !down {
					w.restorable("orders", moments...)
				} else if _, err := w.plan("orders", moments[len(moments)-1]); err == nil {
					w.t.Error("a plan crosses a promotion whose predecessor is unknown")
				}
			})
		})
	}
}

// A copy that has not started shows no hardened LSN.
func TestPrimary_ThatIsPromotedAgainNeedsNoPositions(t *testing.T) {
	inWorld(t, setup{replicas: 1}, func(w *world) {
		n := w.ready("orders")
		moments := w.writeFor(90*time.Second, "orders")
		n.stop()
		w.record.Epoch++
		w.record.Notes.Succession = ag.Succession{
			Epoch:  2,
			Starts: []ag.EpochStart{{Epoch: 2, Previous: 1, Again: true}},
		}
		n.start()
		w.caughtUp(2 * time.Minute)
		w.wantData("orders", "F")
		w.restorable("orders", moments...)
	})
}

// A recreated Lease is granted to the running primary, and does not say how the new term continues the old one.
func TestPrimary_WithARecreatedLeaseKeepsItsLastBackupRestorable(t *testing.T) {
	inWorld(t, setup{replicas: 1}, func(w *world) {
		n := w.ready("orders")
		w.writeFor(time.Minute, "orders")
		w.ends(n.task(ag.BackupTask{}), "")
		offered := n.summary().Until

		w.change(func() {
			w.record.Epoch += 10
			w.record.Notes = &ag.Notes{}
		})
		w.writeFor(3*time.Minute, "orders")

		w.restorable("orders", offered)
	})
}

func TestPrimary_WhoseTermStaysUnknownIsFailing(t *testing.T) {
	inWorld(t, setup{replicas: 1}, func(w *world) {
		w.create("orders")
		w.primary().fault("N'refuse', @text = N'PromotionPoints'")
		w.begin()

		w.problem(time.Minute, backup.SeverityNote, reasonTermUnknown)
		w.problem(20*time.Minute, backup.SeverityFailing, reasonTermUnknown)

		w.primary().fault("N'refuse', @on = N'0'")
		w.caughtUp(2 * time.Minute)
		w.noProblem()
	})
}
