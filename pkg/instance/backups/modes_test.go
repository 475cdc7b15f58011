//go:build linux

package backups

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

// fill writes about so many MiB to the transaction log of orders.
func (n *node) fill(mib int) {
	n.w.t.Helper()
	n.sql("USE orders; IF OBJECT_ID(N'big') IS NULL CREATE TABLE big (v varchar(max))")
	n.sql(slices.Repeat([]string{
		"INSERT INTO orders.dbo.big VALUES (REPLICATE(CONVERT(varchar(max), 'x'), 1048576))",
	}, mib)...)
}

// limitLog keeps the transaction log of orders from growing. The simulated file has 8 MiB more than is used.
func (n *node) limitLog() { n.free.Store(0) }

func TestExternal_WatchesForALogThatNoSoftwareBacksUp(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.nodes[0]
		w.policy = nil
		w.create("orders", "never_backed_up")
		w.theirData(n, "")
		w.theirLog(n)
		time.Sleep(25 * time.Hour)
		n.limitLog()
		w.begin()
		time.Sleep(time.Hour)
		w.noProblem()

		if batches := n.sent(""); batches > 15 || n.summary().Mode != backup.ModeExternal {
			w.t.Errorf("%d batches in an hour", batches)
		}

		n.fill(1)

		p := w.problem(
			externalSurveyInterval+policyInterval, backup.SeverityMissing, rules.ReasonLogNotBackedUp, "orders",
		)
		if p.LogPercent == 0 ||
			!p.LogFullAt.After(time.Now()) ||
			n.metric("mssql_log_until_full_seconds", "orders") <= 0 {
			w.t.Errorf("%+v", p)
		}

		w.theirLog(n)
		time.Sleep(externalSurveyInterval + policyInterval)
		w.noProblem()

		if _, err := os.Stat(filepath.Join(n.dir, "spool")); err == nil ||
			w.store.Requests().Total() > 0 ||
			n.task(ag.BackupTask{}).State != ag.TaskFailed {
			w.t.Error("the spool or the store was used")
		}
	})
}

func TestDiscardLog_AboveHalfOfTheLog(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.nodes[0]
		w.policy = &backup.Policy{Mode: backup.ModeDiscardLog}
		w.create("orders")
		n.sql(tsql.BackupToNull("orders"))
		w.begin()
		w.writeFor(2*time.Minute, "orders")

		if n.sent("BACKUP LOG") > 0 {
			w.t.Fatal("a log that is nearly empty was discarded")
		}

		n.fill(9)
		time.Sleep(3 * surveyInterval)

		if discarded := n.sent("BACKUP LOG [orders] TO DISK = N'NUL'"); discarded != 1 ||
			w.store.Requests().Total() > 0 {
			w.t.Errorf("it was discarded %d times", discarded)
		}

		w.noProblem()
	})
}

func TestDiscardLog_BesideADatabaseThatItsSingleUserHolds(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.nodes[0]
		w.policy = &backup.Policy{Mode: backup.ModeDiscardLog}
		w.create("held", "orders")
		n.sql(tsql.BackupToNull("orders"))

		user, err := n.login("sa", saPassword)
		if err == nil {
			defer user.Close()
			err = user.Exec(w.t.Context(), "ALTER DATABASE held SET SINGLE_USER; USE held")
		}

		if err != nil {
			w.t.Fatal(err)
		}

		w.begin()
		n.fill(9)
		w.until("the log is discarded", 3*surveyInterval, func() bool {
			return n.sent("BACKUP LOG [orders] TO DISK = N'NUL'") > 0
		})
	})
}

func TestFillingLog_DoesNotWaitForItsSlot(t *testing.T) {
	long.Only(t, "it backs up 20 MiB")
	inWorld(t, setup{}, func(w *world) {
		w.policy.LogIntervalSeconds = 3600
		n := w.ready("orders")
		time.Sleep(time.Minute)
		n.limitLog()
		logs := len(w.sets("orders"))
		n.fill(20)
		time.Sleep(surveyInterval + time.Second)

		if len(w.sets("orders")) != logs+1 {
			w.t.Error("no log backup was taken")
		}
	})
}

// expire lets a retention of two days run on the 12th, with a full backup of the 1st and one of the 9th.
func expire(w *world, before func()) {
	w.policy.RetentionDays = 2
	w.policy.Differential = backup.Never
	w.policy.LogIntervalSeconds = 3600
	n := w.ready("orders", "dropped", "excluded")
	n.stop()
	n.sql("DROP DATABASE dropped")
	w.change(func() { w.policy.Excluded = []string{"excluded"} })
	w.skipTo(9, 2)
	w.caughtUp(time.Minute)
	n.stop()
	before()
	w.write("orders")
	w.skipTo(12, 2)
	time.Sleep(startupDelay + 2*time.Minute)
}

func TestRetention_DeletesWhatNoRestoreNeeds(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		expire(w, func() {})
		w.wantData("orders", "F")
		w.restorable("orders", time.Now().Add(-47*time.Hour))
		w.noProblem()

		// The period of the dropped database begins when a retention finds it gone.
		w.skipTo(time.Now().Day()+3, 2)
		time.Sleep(startupDelay + 2*time.Minute)
		w.wantData("dropped", "")
		w.wantData("excluded", "F")

		if w.store.Requests().Abort == 0 {
			w.t.Error("unfinished uploads stay")
		}
	})
}

func TestRetention_ARefusedDeleteIsANote(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		expire(w, func() { w.store.SetFaults(storetest.Faults{RefuseDeletes: true}) })
		w.wantData("orders", "FF")
		w.problem(0, backup.SeverityNote, "RetentionHeld", "refuses to delete")
	})
}

func TestRetention_FindsObjectsThatARuleOfTheBucketRemoved(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		expire(w, func() {
			for _, s := range w.sets("orders") {
				if s.Kind == chain.Full && s.Start.Day() == 9 {
					w.store.Remove(archiveID + "/" + s.Files[0].Key)
				}
			}
		})
		w.problem(0, backup.SeverityNote, "ObjectsLost")
		at := w.write("orders")
		w.primary().task(ag.BackupTask{Log: true})
		w.restorable("orders", at)
	})
}

func TestRetention_NeedsProof(t *testing.T) {
	for name, c := range map[string]struct {
		doubt           func(w *world)
		orders, dropped string
		omit            []string
	}{
		"none": {doubt: func(*world) {}, orders: "F", dropped: "", omit: nil},
		"without B10": {
			doubt: func(w *world) {
				w.change(func() {
					w.failsafe = true
					w.nodes[1].Scheduler = nil
				})
			},
			orders:  "F",
			dropped: "",
			omit:    []string{ag.RuleDeleteOnlyUnneededBackups},
		},
		"on failsafe": {
			doubt:   func(w *world) { w.change(func() { w.failsafe = true }) },
			orders:  "FF",
			dropped: "F",
			omit:    nil,
		},
		"a silent replica": {
			doubt:   func(w *world) { w.change(func() { w.nodes[1].Scheduler = nil }) },
			orders:  "F",
			dropped: "F",
			omit:    nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			// A group is costly in virtual time, so the test writes the old backups itself.
			inWorld(t, setup{replicas: 2, omit: c.omit}, func(w *world) {
				w.policy.RetentionDays = 2
				w.policy.LogIntervalSeconds = 3600
				w.create("orders")
				family := w.primary().ask("SELECT CONVERT(nvarchar(36), " +
					"family_guid) FROM sys.database_recovery_status WHERE database_id = DB_ID(N'orders')")
				w.oldFull("orders", family, 20)
				w.oldFull("orders", family, 10)
				w.oldFull("dropped", "6F9619FF-8B86-D011-B42D-00C04FC964FF", 20)

				// An earlier retention has found the database gone.
				folder := archive.DatabaseOf(w.sets("dropped")[0]).Folder()
				w.store.Poke(archiveID+"/named/"+folder+"_19991225T000000.000Z.gone", nil)

				w.ready()
				c.doubt(w)
				time.Sleep(startupDelay + 2*time.Minute)
				w.wantData("orders", c.orders+"F")
				w.wantData("dropped", c.dropped)
			})
		})
	}
}

// oldFull puts a full backup in SIMPLE recovery into the archive.
func (w *world) oldFull(database, family string, daysAgo int) {
	at := time.Now().AddDate(0, 0, -daysAgo)
	w.put(chain.Set{
		ID:            fmt.Sprint("old", daysAgo),
		Kind:          chain.Full,
		Database:      database,
		Family:        family,
		SetGUID:       fmt.Sprint(daysAgo),
		FirstFork:     "f",
		LastFork:      "f",
		LastLSN:       chain.NewLSN(1, uint32(100-daysAgo), 1),
		Start:         at,
		End:           at,
		Finish:        at,
		RecoveryModel: chain.Simple,
	})
}

// put adds a set with a file of one byte.
func (w *world) put(s chain.Set) {
	s.Files = []chain.File{{Key: archive.DataKey(s), Bytes: 1}}
	w.store.Poke(archiveID+"/"+s.Files[0].Key, []byte{0})

	a, err := archive.Create(w.t.Context(), w.store, archive.Info{ID: archiveID})
	if err == nil {
		err = a.PutSet(w.t.Context(), s)
	}

	if err != nil {
		w.t.Fatal(err)
	}
}
