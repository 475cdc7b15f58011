//go:build linux

package backups

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// wantAttempts checks how many data backups of orders have begun, and that no write has lacked space.
func (n *node) wantAttempts(want int) {
	n.w.t.Helper()

	if got := n.sent("BACKUP DATABASE [orders]"); got != want || n.files.Refused() > 0 {
		n.w.t.Fatalf("%d data backups, want %d; %d writes had no space; %+v", got, want, n.files.Refused(), n.summary())
	}
}

// growAsAsked gives the volume the size that the instance manager reports, with the reserve for that, and
// waits for the backup.
func (n *node) growAsAsked() {
	n.w.t.Helper()

	size := n.summary().NeededSizes["data"]
	if _, now := n.files.Space(); size <= now || size > 2*now {
		n.w.t.Fatalf("it asks for %d bytes, and has %d", size, now)
	}

	n.files.SetCapacity(size + size/50)
	n.w.until("the problem ends", 20*time.Minute, func() bool { return len(n.summary().Problems) == 0 })
	n.w.caughtUp(10 * time.Minute)
}

func TestSpace_ADifferentialAfterAnIndexRebuild(t *testing.T) {
	inWorld(t, sized(0, 0.4), func(w *world) {
		w.policy.Differential = "10 0 * * *"
		n := w.createLarge(20, 30)
		w.begin()
		w.caughtUp(5 * time.Minute)
		n.load(80, 300, time.Minute, 1)
		time.Sleep(15 * time.Minute)
		n.wantAttempts(1)
		w.problem(0, backup.SeverityNote, rules.ReasonNoSpace, "differential backup of orders needs about")
		n.growAsAsked()
		n.wantAttempts(2)
		w.wantData("orders", "FD")
	})
}

func TestSpace_TheLogThatABackupHoldsCounts(t *testing.T) {
	inWorld(t, sized(0, 0.4), func(w *world) {
		w.policy.Full = "20 0 * * *"
		n := w.createLarge(20, 33)
		n.fault("'slowbackup', @rate = '41943040'")
		w.begin()
		w.caughtUp(12 * time.Minute)
		n.load(8, 1, time.Hour, 0)
		time.Sleep(20 * time.Minute)
		n.wantAttempts(1)
		n.files.SetCapacity(45 * gb)
		time.Sleep(22 * time.Minute)
		n.wantAttempts(2)
		w.wantData("orders", "FF")
	})
}

func TestSpace_AnEstimateThatWasTooLowIsNotUsedAgain(t *testing.T) {
	inWorld(t, sized(0, 0.9), func(w *world) {
		n := w.createLarge(20, 36)
		w.begin()
		time.Sleep(15 * time.Minute)
		n.wantAttempts(1)
		n.growAsAsked()
		n.wantAttempts(2)
	})
}

func TestSpace_ARefusalRaisesNoEstimate(t *testing.T) {
	inWorld(t, sized(0, 0.4), func(w *world) {
		n := w.createLarge(20, 21)
		n.files.SetCapacity(20*gb + 200*mb)
		n.after.Store(new(func(batch string, err error) error {
			if strings.Contains(batch, "dm_db_file_space_usage") {
				time.Sleep(time.Second)
			}

			return err
		}))
		w.begin()
		time.Sleep(5 * time.Minute)

		if size := n.summary().NeededSizes["data"] / gb; size != 28 {
			w.t.Errorf("it asks for %d GiB", size)
		}
	})
}

func TestSpace_ALogWithALimit(t *testing.T) {
	inWorld(t, sized(0, 0.4), func(w *world) {
		n := w.createLarge(100, 500)
		n.rewrite = strings.NewReplacer("m.max_size", "1310720 AS max_size") // 10 GiB; the simulator has no MAXSIZE
		n.load(25, 1, 20*time.Minute, 0)
		w.begin()
		time.Sleep(19 * time.Minute)
		n.wantAttempts(1)
		w.problem(0, backup.SeverityFailing, rules.ReasonLogFull, "its files allow 10", "MAXSIZE")
	})
}

func TestSpace_ABackupInTheSpoolGivesWayToWrites(t *testing.T) {
	for name, faults := range map[string]storetest.Faults{"the store is away": {Down: true}, "during its upload": {}} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, sized(0, 0.4), func(w *world) {
				n := w.createLarge(100, 146)
				w.begin()
				w.until("the upload", 10*time.Minute, func() bool { return n.summary().SpoolBytes > gb })
				w.store.SetFaults(faults)
				n.load(50, 1, 4*time.Minute, 1)
				time.Sleep(5 * time.Minute)
				n.wantAttempts(1)
				w.store.SetFaults(storetest.Faults{})
				n.files.SetCapacity(300 * gb)
				w.caughtUp(30 * time.Minute)
				w.wantData("orders", "F")
				at := w.write("orders")
				w.caughtUp(2 * time.Minute)
				w.restorable("orders", at)
			})
		})
	}
}

func TestFailedHealthChecks_DiscardNoBackup(t *testing.T) {
	inWorld(t, sized(1, 0.4), func(w *world) {
		n := w.createLarge(20, 100)
		w.begin()
		time.Sleep(time.Minute)
		n.server.View.Update(func(v *local.View) {
			v.DiagnosticsKnown = true
			v.Diagnostics.Failures = 1
		})
		w.caughtUp(5 * time.Minute)
		n.wantAttempts(1)

		if a := n.task(ag.BackupTask{Database: "orders"}); a.State != ag.TaskDone {
			w.t.Errorf("while the checks keep failing: %+v", a)
		}
	})
}

func TestCanceledBackup_IsCountedAndShown(t *testing.T) {
	inWorld(t, sized(1, 0.4), func(w *world) {
		n := w.createLarge(20, 100)
		w.begin()
		time.Sleep(time.Minute)
		w.change(func() { w.record.Operation = &ag.Operation{Kind: ag.OperationSwitchover, Phase: ag.PhaseDemoting} })
		w.problem(2*time.Second, backup.SeverityNote, "Canceled",
			"the full backup of orders was canceled because the primary changes")
		w.change(func() { w.record.Operation = nil })
		w.caughtUp(5 * time.Minute)
		w.noProblem()

		if got := n.metric("mssql_backup_failures_total", "Canceled", "full"); got != 1 {
			w.t.Errorf("%v cancellations", got)
		}
	})
}
