//go:build linux

package backups

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

func TestStoreAway_LogsWaitInTheSpool(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.ready("orders")
		w.store.SetFaults(storetest.Faults{Down: true})
		away := time.Now()
		w.store.ResetRequests()
		w.create("late")
		moments := w.writeFor(long.Pick(6*time.Minute, 6*time.Hour), "orders")
		before := w.problem(0, backup.SeverityFailing, string(store.ReasonUnreachable),
			"orders cannot be restored to any time after", "start the store")
		n.start()

		moments = append(moments, w.writeFor(time.Minute, "orders")...)
		s := n.summary()
		if s.Known {
			w.t.Fatalf("the backups count as known without the store: %+v", s)
		}

		if s.Until.After(away) {
			w.t.Fatalf("the restorable time has advanced without the store: %+v", s)
		}

		if s.SpoolFiles < 6 {
			w.t.Fatalf("want at least 6 files in the spool: %+v", s)
		}

		if s.SpoolBytes == 0 {
			w.t.Fatalf("the spool has no size: %+v", s)
		}

		if !s.NextTry.After(away) {
			w.t.Fatalf("no retry is scheduled: %+v", s)
		}

		if before.Since.Sub(away) > time.Second {
			w.t.Fatalf("the problem began at %s, want %s", before.Since, away)
		}

		w.problem(0, backup.SeverityFailing, string(store.ReasonUnreachable))

		if got := n.metric("mssql_backup_restorable_timestamp_seconds", "late"); got != 0 {
			w.t.Errorf("the restorable time of late is %v, want 0", got)
		}

		if n.metric("mssql_backup_spool_bytes") <= 0 {
			w.t.Error("the metrics show an empty spool")
		}

		if n.metric("mssql_backup_failures_total", "Unreachable", "store") < 1 {
			w.t.Error("the metrics count no failure of the store")
		}

		if got := n.metric("mssql_backup_tolerance_seconds"); got != 240 {
			w.t.Errorf("the tolerance is %v, want 240", got)
		}

		if tries := w.store.Requests().Total(); tries > 12+int(time.Since(away)/rules.LongestCheapPause) ||
			n.sent("BACKUP DATABASE [late]") > 0 {
			w.t.Errorf("%d requests to a store that is away, or a data backup", tries)
		}

		n.free.Store(9 << 30)
		time.Sleep(surveyInterval)

		logs := n.sent("BACKUP LOG")
		moments = append(moments, w.writeFor(2*time.Minute, "orders")...)
		if n.sent("BACKUP LOG") > logs {
			w.t.Error("a log backup has taken the last tenth of the volume")
		}

		w.store.SetFaults(storetest.Faults{})
		w.change(func() { w.credentials.AccessKeyID = "corrected" })
		w.until("the spool is empty", policyInterval+2*time.Second, func() bool { return n.summary().SpoolFiles == 0 })
		w.caughtUp(2 * time.Minute)
		w.noProblem()
		w.wantData("orders", long.Pick("F", "FD")) // six hours include a slot
		w.restorable("orders", moments[0], moments[len(moments)/2], moments[len(moments)-1])
	})
}

func TestStoreAway_TheRestorableTimeStaysKnown(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.ready("orders")
		w.store.SetFaults(storetest.Faults{Down: true})
		lost := w.write("orders")
		w.problem(2*time.Minute, backup.SeverityNote, string(store.ReasonUnreachable))

		if s := n.summary(); !s.Known || s.Until.IsZero() || s.Until.After(lost) {
			w.t.Errorf("%+v", s)
		}
	})
}

func TestStoreAway_EndsAlthoughWhatWaitedHasVanished(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.policy.LogIntervalSeconds = 3600
		n := w.ready("orders")
		w.store.SetFaults(storetest.Faults{Down: true})
		n.task(ag.BackupTask{Log: true})

		if err := os.RemoveAll(filepath.Join(n.dir, "spool")); err != nil {
			w.t.Fatal(err)
		}

		w.store.SetFaults(storetest.Faults{})
		time.Sleep(time.Minute)

		if s := n.summary(); !s.NextTry.IsZero() {
			w.t.Errorf("%+v", s)
		}
	})
}

func TestStore_ThatRefusesFromTheStart(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.credentials.For = backup.Location{S3: &backup.S3{Bucket: "another"}}
		w.create("orders")
		w.begin()
		w.problem(time.Second, backup.SeverityNote, string(spool.ReasonNoCredentials))

		if r := w.store.Requests(); r.Total() > 0 {
			w.t.Fatalf("the credentials of another store were used: %+v", r)
		}

		w.store.SetFaults(storetest.Faults{ReadOnly: true})
		w.change(func() { w.credentials.For = w.policy.Store })
		first := w.problem(5*time.Minute, backup.SeverityFailing, string(store.ReasonReadOnly),
			"make the store writable")
		time.Sleep(3 * time.Minute)

		if again := w.problem(
			0,
			backup.SeverityFailing,
			string(store.ReasonReadOnly),
		); !reflect.DeepEqual(
			again,
			first,
		) {
			w.t.Errorf("the problem has changed from %+v to %+v", first, again)
		}

		w.store.SetFaults(storetest.Faults{})
		w.caughtUp(rules.LongestPause + time.Minute)
		w.noProblem()
	})
}

func TestUploads_ALargeOneHoldsUpNoLog(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.ready("orders")
		release := make(chan struct{})
		w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
			if op == storetest.OpUpload && strings.HasSuffix(key, ".bak") {
				<-release
			}

			return nil
		}})
		defer close(release)
		n.StartOrPollTask(ag.Task{ID: "full", Kind: ag.TaskBackup})
		at := w.write("orders")
		w.until("the log is in the store", 2*time.Minute, func() bool { return n.summary().Until.After(at) })

		if s := n.summary(); s.Running == nil || !strings.Contains(s.Running.Step, "upload") || s.SpoolFiles != 1 {
			w.t.Errorf("%+v", s)
		}
	})
}

func TestLogBackup_WhoseEndIsNotPlain(t *testing.T) {
	lose := func(error) error { return errLost }
	for name, disturb := range map[string]func(w *world, n *node){
		"no row in msdb":  func(_ *world, n *node) { n.fault("'nohistory', @on = 1") },
		"connection lost": func(_ *world, n *node) { n.once("BACKUP LOG", lose) },
		"connection lost, and no row": func(_ *world, n *node) {
			n.fault("'nohistory', @on = 1")
			n.once("BACKUP LOG", lose)
		},
		"the manager dies after the statement": func(w *world, n *node) {
			var dead atomic.Bool
			n.after.Store(new(func(batch string, err error) error {
				if strings.Contains(batch, "BACKUP LOG") || dead.Load() {
					dead.Store(true)
					return errLost
				}

				return err
			}))
			w.until("the statement", 2*time.Minute, dead.Load)
			n.stop()
			n.after.Store(nil)
			n.start()
		},
		"silence about the manifest": func(w *world, _ *node) {
			w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
				if op == storetest.OpPut && strings.Contains(key, "/catalog/") {
					return &store.Error{Reason: store.ReasonTimeout}
				}

				return nil
			}})
			w.problem(2*time.Minute, backup.SeverityNote, string(store.ReasonTimeout))

			if w.primary().summary().SpoolFiles == 0 {
				w.t.Error("the backup has left the spool")
			}

			w.store.SetFaults(storetest.Faults{})
		},
		"the manager dies before the manifest": func(w *world, n *node) {
			w.refuseManifests()
			w.problem(2*time.Minute, backup.SeverityNote, string(store.ReasonUnavailable))
			n.stop()
			w.store.SetFaults(storetest.Faults{})
			n.start()
		},
		"the volume is lost before the manifest": func(w *world, n *node) {
			w.refuseManifests()
			w.problem(2*time.Minute, backup.SeverityNote, string(store.ReasonUnavailable))
			n.stop()

			if err := os.RemoveAll(filepath.Join(n.dir, "spool")); err != nil {
				w.t.Fatal(err)
			}

			w.store.SetFaults(storetest.Faults{})
			n.fault("'nohistory', @on = 1")
			n.sql("EXEC msdb.dbo.sp_delete_backuphistory @oldest_date = '20300101'")
			n.start()
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{}, func(w *world) {
				n := w.ready("orders")
				first := w.write("orders")
				disturb(w, n)
				last := w.writeFor(80*time.Second, "orders")
				w.caughtUp(2 * time.Minute)
				w.noProblem()
				w.wantData("orders", "F")
				w.restorable("orders", first, last[len(last)-1])
			})
		})
	}
}

func (w *world) refuseManifests() {
	w.store.SetFaults(storetest.Faults{Before: func(op storetest.Op, key string) error {
		if op == storetest.OpPut && strings.Contains(key, "/catalog/") {
			return &store.Error{Reason: store.ReasonUnavailable, Message: "busy"}
		}

		return nil
	}})
}

func TestFullBackup_WaitsForThatOfOtherSoftware(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.nodes[0]
		n.once("BACKUP DATABASE [orders]", func(error) error {
			return &ag.Error{Kind: ag.ErrMsg, Number: 3013, All: []int32{3023, 3013}}
		})
		w.create("orders")
		w.begin()
		time.Sleep(5 * time.Second)

		s := n.summary()
		if s.Waiting != 1 {
			w.t.Errorf("want one database that waits for its first backup: %+v", s)
		}

		if len(s.Problems) > 0 {
			w.t.Errorf("want no problem: %+v", s)
		}

		if !s.Until.IsZero() {
			w.t.Errorf("want no restorable time: %+v", s)
		}

		if got := n.metric("mssql_backup_timestamp_seconds", "orders", "full"); got != 0 {
			w.t.Errorf("the time of the full backup is %v, want 0", got)
		}

		w.caughtUp(2 * time.Minute)
	})
}

func TestFullBackup_WithoutSpaceOrWithDamagedPages(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.nodes[0]
		n.free.Store(1 << 30)
		w.create("orders")
		w.begin()
		w.problem(5*time.Minute, backup.SeverityFailing, rules.ReasonNoSpace, "orders has no full backup",
			"needs about", "0B to spare", "kubectl mssql resize ag1")
		n.free.Store(50 << 30)
		w.caughtUp(rules.LongestPause)
		n.fault("'damage', @database = 'orders', @on = 1")
		w.skipTo(2, 2)
		w.problem(time.Minute, backup.SeverityFailing, rules.ReasonDamagedPages, "orders has damaged pages")
		at := w.write("orders")
		w.caughtUp(2 * time.Minute)
		w.restorable("orders", at)

		if left, _ := filepath.Glob(filepath.Join(n.dir, "spool/out/*/*")); len(left) > 0 ||
			n.metric("mssql_backup_failures_total", rules.ReasonDamagedPages, "full") < 1 {
			w.t.Errorf("in the spool: %s", left)
		}
	})
}

// running counts the BACKUP statements on a server.
func (n *node) running(what string) string {
	return n.ask("SELECT COUNT(*) FROM sys.dm_exec_requests WHERE command = N'BACKUP " + what + "'")
}

func TestBackups_GiveWay(t *testing.T) {
	view := func(f func(*local.View)) func(*world) { return func(w *world) { w.primary().server.View.Update(f) } }
	for name, trouble := range map[string]func(*world){
		"a switchover": func(w *world) {
			w.change(func() {
				w.record.Operation = &ag.Operation{Kind: ag.OperationSwitchover, Phase: ag.PhaseDemoting}
			})
		},
		"SIGTERM": view(func(v *local.View) { v.Phase = local.PhaseHandover }),
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{replicas: 1}, func(w *world) {
				w.create("a", "b", "c", "d", "orders")
				n := w.ready()
				n.fault("'slowbackup', @rate = '1'")
				w.write("a", "b", "c", "d", "orders")
				n.StartOrPollTask(ag.Task{ID: "full", Kind: ag.TaskBackup})
				time.Sleep(time.Minute)

				if logs, data := n.running("LOG"), n.running("DATABASE"); logs != "4" ||
					data != "1" ||
					n.summary().Running == nil {
					w.t.Fatalf("%s log and %s data backups run", logs, data)
				}

				trouble(w)
				time.Sleep(2 * busyTick)

				if logs, data := n.running("LOG"), n.running("DATABASE"); logs != "4" || data != "0" {
					w.t.Fatalf("at once, %s log and %s data backups run", logs, data)
				}

				time.Sleep(logGrace)

				if logs := n.running("LOG"); logs != "0" {
					w.t.Fatalf("%s log backups still run", logs)
				}

				n.fault("'slowbackup', @rate = '0'")
				w.change(func() { w.record.Operation = nil })
				n.server.View.Update(func(v *local.View) { v.Phase = local.PhaseRunning })
				at := w.write("orders")
				w.caughtUp(2 * time.Minute)
				w.noProblem()
				w.restorable("orders", at)
			})
		})
	}
}

func TestDataBackup_IsCanceledBeforeItFillsTheVolume(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.nodes[0]
		n.fault("'slowbackup', @rate = '1'")
		w.create("orders")
		w.begin()
		time.Sleep(time.Second)
		n.free.Store(100 << 20)
		w.problem(2*time.Second, backup.SeverityNote, rules.ReasonNoSpace, "canceled before it filled the data volume")
	})
}

func TestFailover_WithFilesInTheOldPrimarysSpool(t *testing.T) {
	for name, returns := range map[string]bool{"it uploads them": true, "it is gone": false} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{replicas: 2}, func(w *world) {
				old := w.ready("orders")
				w.store.SetFaults(storetest.Faults{Down: true})
				during := w.writeFor(80*time.Second, "orders")[0]

				if old.stop(); !returns {
					old.crash()
				}

				w.store.SetFaults(storetest.Faults{})
				w.failOver(w.nodes[1], 1, false)
				w.problem(time.Minute, backup.SeverityNote, rules.ReasonHole, "a log backup is missing")

				if until := w.primary().summary().Until; until.After(during) {
					w.t.Fatalf("the summary passes the hole: %s", until)
				}

				if returns {
					old.start()
				}

				w.caughtUp(4 * time.Minute)
				at := w.write("orders")
				w.caughtUp(2 * time.Minute)
				w.noProblem()
				w.restorable("orders", at)

				if returns {
					w.wantData("orders", "F")
					w.restorable("orders", during)
				} else {
					w.wantData("orders", "FD")
				}
			})
		})
	}
}

func TestFailover_WhosePredecessorIsUnproven(t *testing.T) {
	for name, c := range map[string]struct {
		setup
		epochs   int64
		forced   bool
		previous int64
	}{
		"a grant in between": {setup: setup{replicas: 2}, epochs: 2, forced: false, previous: 2},
		"forced": {
			setup:    setup{replicas: 2, engine: engine.Config{Readings: engine.Readings{ForkNeedsDataBackup: true}}},
			epochs:   1,
			forced:   true,
			previous: 1,
		},
		"logs that only touch": {setup: setup{replicas: 2, noted: unnoted}, epochs: 1, forced: false, previous: 1},
		"recovery_lsn is stale": {
			setup: setup{
				replicas: 2,
				noted:    unnoted,
				engine:   engine.Config{Readings: engine.Readings{RecoveryLSNBehind: true}},
			},
			epochs:   1,
			forced:   false,
			previous: 1,
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, c.setup, func(w *world) {
				w.ready("orders")
				before := w.write("orders")
				w.caughtUp(2 * time.Minute)
				w.failOver(w.nodes[1], c.epochs, c.forced)
				w.caughtUp(4 * time.Minute)
				after := w.write("orders")
				w.caughtUp(2 * time.Minute)
				w.noProblem()
				w.wantData("orders", "FD")
				w.restorable("orders", before, after)

				sets := w.sets("orders")
				if last := sets[len(sets)-1]; last.PreviousEpoch != c.previous || last.TermForced != c.forced {
					w.t.Errorf("%+v", last)
				}
			})
		})
	}
}

func TestGroupWithoutALease_ContinuesAfterARestart(t *testing.T) {
	inWorld(t, setup{replicas: 1, noLease: true}, func(w *world) {
		n := w.ready("orders")
		first := w.sets("orders")[0].Epoch
		w.write("orders")
		n.start()
		time.Sleep(5 * time.Second)

		if sets := w.sets("orders"); sets[len(sets)-1].PreviousEpoch != first || sets[len(sets)-1].Epoch <= first {
			w.t.Errorf("%+v", sets[len(sets)-1])
		}
	})
}

func TestPrimary_WithoutAuthorityTakesNothing(t *testing.T) {
	inWorld(t, setup{replicas: 1}, func(w *world) {
		n := w.ready("orders")
		w.change(func() { w.unproven = true })
		time.Sleep(2 * time.Second)
		logs := n.sent("BACKUP LOG [")
		w.writeFor(5*time.Minute, "orders")
		w.problem(0, backup.SeverityFailing, rules.ReasonLate)

		if n.sent("BACKUP LOG [") > logs || len(w.sets("orders")) > 2 {
			w.t.Error("it took a backup")
		}
	})
}

// The other rules are removed in the tests of package rules and of the retention.
func TestWithoutARule_ItsHarmShows(t *testing.T) {
	for rule, harm := range map[string]func(w *world, n *node) bool{
		ag.RuleBackupCountsOnceUploaded: func(w *world, n *node) bool {
			w.store.SetFaults(storetest.Faults{Down: true})
			at := w.writeFor(70*time.Second, "orders")[0]
			n.stop()
			w.store.SetFaults(storetest.Faults{})
			w.record.Epoch++ // each run needs a grant of its own
			n.start()
			time.Sleep(time.Minute)
			_, err := w.plan("orders", at)

			return err != nil
		},
		ag.RuleOneWriterPerArchive: func(w *world, n *node) bool {
			n.stop()
			n.start() // another run in the same epoch
			time.Sleep(5 * time.Second)

			return n.summary().Known && !n.summary().NeedsNewArchive
		},
		ag.RuleBackupYieldsToFailover: func(w *world, n *node) bool {
			n.fault("'slowbackup', @rate = '1'")
			n.StartOrPollTask(ag.Task{ID: "full", Kind: ag.TaskBackup})
			time.Sleep(time.Second)
			n.server.View.Update(func(v *local.View) { v.Phase = local.PhaseHandover })
			time.Sleep(time.Second)

			return n.running("DATABASE") == "1"
		},
		ag.RuleBackupsSpareResources: func(w *world, n *node) bool {
			n.fault("'slowbackup', @rate = '1'")
			n.StartOrPollTask(ag.Task{ID: "full", Kind: ag.TaskBackup})
			time.Sleep(time.Second)

			return n.running("DATABASE") != "1"
		},
	} {
		for _, omit := range [][]string{nil, {rule}} {
			t.Run(fmt.Sprint(rule, omit), func(t *testing.T) {
				inWorld(t, setup{replicas: 1, omit: omit}, func(w *world) {
					if got := harm(w, w.ready("orders")); got != (omit != nil) {
						w.t.Errorf("the harm shows: %t", got)
					}
				})
			})
		}
	}
}
