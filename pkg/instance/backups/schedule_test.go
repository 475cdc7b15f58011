//go:build linux

package backups

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/cron"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/long"
)

func TestInstance_IsBackedUpAtOnceAndRestoresToEveryMoment(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.create("orders")
		w.begin()
		w.caughtUp(2 * time.Second)
		moments := w.writeFor(3*time.Minute, "orders")
		w.caughtUp(time.Minute)
		w.noProblem()
		w.wantData("orders", "F")
		w.restorable("orders", moments...)

		for _, system := range []string{"master", "model", "msdb"} {
			w.wantData(system, "C")
		}

		s := w.primary().summary()
		if s.Databases != 1 {
			w.t.Errorf("want one database: %+v", s)
		}

		if s.From.IsZero() {
			w.t.Errorf("no restorable time: %+v", s)
		}

		if s.LastFull.IsZero() {
			w.t.Errorf("no full backup: %+v", s)
		}

		if s.Store != storetest.Host {
			w.t.Errorf("the store is %q, want %q", s.Store, storetest.Host)
		}

		if left, _ := filepath.Glob(filepath.Join(w.primary().dir, "spool/out/*/*")); len(left) > 0 {
			w.t.Errorf("the spool still has %s", left)
		}
	})
}

func TestGroup_KeepsItsChainThroughFailovers(t *testing.T) {
	for name, c := range map[string]struct {
		readings engine.Readings
		epochs   int64
		noted    func(*ag.Succession)
	}{
		"no fork": {epochs: 1},
		"a fork":  {readings: engine.Readings{FailoverForks: true}, epochs: 1, noted: nil},
		"a fork after the last block": {
			readings: engine.Readings{FailoverForks: true, HardenedIsLastBlock: true},
			epochs:   1,
			noted:    nil,
		},
		"recovery_lsn is stale":     {readings: engine.Readings{RecoveryLSNBehind: true}, epochs: 1, noted: nil},
		"only recovery_lsn":         {readings: engine.Readings{RecoveryLSNShown: true}, epochs: 1, noted: unnoted},
		"a grant without a primary": {epochs: 2, noted: func(s *ag.Succession) { s.Starts[0].Previous-- }},
		"a primary without a document": {
			epochs: 2,
			noted: func(s *ag.Succession) {
				s.Starts = append(s.Starts, s.Starts[0])
				s.Starts[0].Epoch, s.Starts[0].Previous = s.Epoch-1, s.Epoch-2
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, setup{replicas: 2, engine: engine.Config{Readings: c.readings}, noted: c.noted}, func(w *world) {
				w.create("orders")
				w.begin()
				w.caughtUp(5 * time.Second)

				var moments []time.Time
				for _, to := range []int{1, 0} {
					moments = append(moments, w.writeFor(70*time.Second, "orders")...)
					w.failOver(w.nodes[to], c.epochs, false)

					if s := w.primary().summary(); s.Until.Before(moments[len(moments)-1]) {
						w.t.Fatalf("the new primary has not backed up the log at once: %+v", s)
					}
				}

				moments = append(moments, w.write("orders"))
				w.caughtUp(time.Minute)
				w.noProblem()
				w.wantData("orders", "F")
				w.restorable("orders", moments...)

				if s := w.nodes[1].summary(); !s.Known || s.Databases != 0 {
					w.t.Errorf("the secondary reports %+v", s)
				}
			})
		})
	}
}

func TestSchedule_IsReadFromTheStore(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		var rounds atomic.Int64
		w.nodes[0].hook = func(context.Context, spool.OwnStore) error { rounds.Add(1); return nil }
		n := w.ready("orders")
		n.start()
		w.caughtUp(time.Minute)
		w.wantData("orders", "F")

		for _, next := range []struct {
			day  int
			want string
		}{{day: 1, want: "FD"}, {day: 2, want: "FDF"}, {day: 5, want: "FDFD"}} {
			at := w.write("orders")
			rounds.Store(0)
			w.skipTo(next.day, 2)
			w.caughtUp(time.Minute)
			w.wantData("orders", next.want)
			w.restorable("orders", at)

			if rounds.Load() == 0 {
				w.t.Error("the hook has not run")
			}
		}

		w.wantData("master", "CC")
		n.sql("BACKUP DATABASE orders TO " + w.elsewhere("theirs.bak"))
		w.skipTo(6, 2)
		w.caughtUp(time.Minute)
		w.wantData("orders", "FDFDF")
	})
}

func TestAtRest_CostsLittle(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.policy.LogIntervalSeconds = 300
		n := w.ready("orders")
		time.Sleep(15 * time.Minute)
		w.store.ResetRequests()
		before := n.sent("")
		time.Sleep(40 * time.Minute)

		if requests, batches := w.store.Requests(), n.sent("")-before; requests.Total() > 4*5 ||
			requests.Put+requests.Upload+requests.Delete > 0 ||
			batches > 90 {
			w.t.Errorf("in 40 minutes: %+v and %d batches", requests, batches)
		}

		w.noProblem()

		if age := time.Since(n.summary().Until); age > time.Minute {
			w.t.Errorf("nothing is missing, but the summary is %s behind", age)
		}

		logs := n.sent("BACKUP LOG")
		time.Sleep(6 * time.Minute)

		if more := n.sent("BACKUP LOG") - logs; more != 1 || n.sent("TRACEON (3226") != 1 {
			w.t.Errorf("%d log backups at the full hour", more)
		}
	})
}

func TestDatabases_OfEveryKind(t *testing.T) {
	odd := []string{"orders", "a]b'c/d 😀", strings.Repeat("数", 128)}
	inWorld(t, setup{engine: engine.Config{Edition: "Express Edition (64-bit)"}}, func(w *world) {
		n := w.nodes[0]
		w.create("excluded", "simple", "closed", "looked_at", "frozen")
		n.sql("ALTER DATABASE simple SET RECOVERY SIMPLE",
			"ALTER DATABASE closed SET OFFLINE", "ALTER DATABASE frozen SET READ_ONLY",
			"USE looked_at; EXEC sp_addextendedproperty @name = N'kubectl-mssql.restored', @value = N'x'",
			"BACKUP DATABASE simple TO DISK = "+tsql.Literal(n.dir+"/s.bak"),
			"RESTORE DATABASE half FROM DISK = "+tsql.Literal(n.dir+"/s.bak")+" WITH NORECOVERY, MOVE N'"+
				n.ask("SELECT name FROM simple.sys.database_files WHERE type = 0")+
				"' TO N'/var/opt/mssql/data/h.mdf', MOVE N'"+n.ask(
				"SELECT name FROM simple.sys.database_files WHERE type = 1",
			)+"' TO N'/var/opt/mssql/data/h.ldf'")
		w.policy.Excluded = []string{"excluded"}
		w.ready(odd...)
		w.write(odd[0])
		at := w.write(odd...)
		w.caughtUp(2 * time.Minute)

		for _, name := range odd {
			w.restorable(name, at)
		}

		for name, want := range map[string]string{
			"excluded":  "",
			"simple":    "F",
			"closed":    "",
			"looked_at": "",
			"frozen":    "F",
			"half":      "",
		} {
			w.wantData(name, want)
		}

		w.problem(0, backup.SeverityNote, rules.ReasonSimple, "simple")
		w.problem(0, backup.SeverityNote, rules.ReasonNotOnline, "closed is OFFLINE on "+w.primary().name)

		if s := n.summary(); len(s.Problems) != 2 ||
			len(w.sets("simple")) != 1 ||
			w.sets("orders")[0].Compression != "" {
			w.t.Errorf("%+v", s)
		}

		if n.metric("mssql_backup_restorable_timestamp_seconds", "simple") != -1 ||
			n.metric("mssql_backup_restorable_timestamp_seconds", odd[1]) < float64(at.Unix()) {
			w.t.Error("only a database with a log chain has a restorable moment")
		}
	})
}

func TestDatabases_RenamedCreatedAgainAndSimpleForAWhile(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.ready("old", "again", "orders")
		first := w.write("old", "again", "orders")
		w.caughtUp(2 * time.Minute)
		w.restorable("again", first)
		n.sql("ALTER DATABASE old MODIFY NAME = renamed",
			"DROP DATABASE again", "ALTER DATABASE orders SET RECOVERY SIMPLE",
			"ALTER DATABASE orders SET RECOVERY FULL")
		w.acknowledged["renamed"] = w.acknowledged["old"]
		w.create("again")
		time.Sleep(65 * time.Second)
		at := w.write("renamed", "again", "orders")
		w.caughtUp(2 * time.Minute)

		for name, want := range map[string]string{"renamed": "F", "again": "FF", "orders": "FD"} {
			w.wantData(name, want)
			w.restorable(name, at)
		}

		w.restorable("old", first)
		w.noProblem()
	})
}

func TestGroup_EachServerBacksUpWhatIsOutside(t *testing.T) {
	inWorld(t, setup{replicas: 2}, func(w *world) {
		w.nodes[1].createOutside("reports")
		n := w.ready("orders")
		n.createOutside("joins")
		n.createOutside("stays")
		time.Sleep(40 * time.Second)
		n.sql(tsql.BackupFull("joins", n.dir+"/joins"+tsql.JoiningFile+"20000101T000000.bak"),
			tsql.BackupDifferential("joins", n.dir+"/joins"+tsql.JoiningFile+"20000101T000000.dif"),
			tsql.AddDatabase("ag1", "joins"))
		time.Sleep(90 * time.Second)

		for name, server := range map[string]string{"reports": "ag1-1", "stays": "ag1-0", "joins": ""} {
			w.wantData(name, "F")

			if s := w.sets(name)[0]; s.Server != server || (s.Epoch == 0) != (server != "") {
				w.t.Errorf("%+v", s)
			}
		}

		w.noProblem()
	})
}

func TestClockChange_KeepsTheDoubledHourRestorable(t *testing.T) {
	zone, _ := cron.Zone("Europe/Berlin")
	inWorld(t, setup{engine: engine.Config{TimeZone: zone}}, func(w *world) {
		w.policy.Zone = "Europe/Berlin"
		w.policy.LogIntervalSeconds = 3500
		change := cron.NextClockChange(zone, time.Date(2000, 7, 1, 0, 0, 0, 0, time.UTC))
		time.Sleep(time.Until(change.Add(-time.Minute)))
		w.ready("orders")

		moments := w.writeFor(2*time.Minute, "orders")
		if _, err := w.primary().BackUpLog(w.t.Context(), "orders", false); err != nil {
			w.t.Fatal(err)
		}

		w.restorable("orders", slices.DeleteFunc(moments, func(at time.Time) bool {
			return at.Sub(change).Abs() < 7*time.Second
		})...)
	})
}

func TestRequests(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		w.policy.Excluded = []string{"LEFT_OUT"}
		n := w.ready("orders", "left_out")
		if a := n.task(ag.BackupTask{}); a.State != ag.TaskDone {
			w.t.Fatalf("%+v", a.Error)
		}

		w.wantData("orders", "FC")

		at := w.write("orders")
		if a := n.task(ag.BackupTask{Database: "ORDERS", Log: true}); a.State != ag.TaskDone ||
			n.summary().Until.Before(at) {
			w.t.Fatalf("%+v", a.Error)
		}

		for name, want := range map[string]string{"left_out": "excludedDatabases", "none": "a database named none"} {
			if a := n.task(ag.BackupTask{Database: name}); a.State != ag.TaskFailed ||
				!strings.Contains(a.Error.Message, want) {
				w.t.Errorf("%s: %+v", name, a.Error)
			}
		}

		set, err := n.BackUp(w.t.Context(), "left_out", chain.Full, false)
		if err != nil {
			w.t.Fatal(err)
		}

		if set.CopyOnly {
			w.t.Errorf("the backup is copy-only: %+v", set)
		}

		if len(set.Files) != 1 {
			w.t.Fatalf("want one file: %+v", set)
		}

		if stored := w.sets("left_out")[0]; stored.ID != set.ID {
			w.t.Errorf("the store has the backup %s, want %s", stored.ID, set.ID)
		}

		w.store.SetFaults(storetest.Faults{Down: true})

		if a := n.task(ag.BackupTask{}); a.State != ag.TaskFailed ||
			!strings.Contains(a.Error.Message, "start the store") {
			w.t.Errorf("without the store: %+v", a.Error)
		}

		w.store.SetFaults(storetest.Faults{})

		at = w.write("orders")
		n.fault("'suspect', @database = 'orders', @on = 1")

		if _, err := n.BackUpLog(w.t.Context(), "orders", false); err == nil ||
			!strings.Contains(err.Error(), "SUSPECT") {
			w.t.Errorf("an ordinary log backup: %v", err)
		}

		if _, err := n.BackUpLog(w.t.Context(), "orders", true); err != nil {
			w.t.Fatal(err)
		}

		w.restorable("orders", at)
		w.problem(6*time.Minute, backup.SeverityFailing, rules.ReasonNotOnline, "SUSPECT")

		n.server.View.Update(func(v *local.View) { v.Phase = local.PhaseHandover })

		if _, err := n.BackUp(w.t.Context(), "left_out", chain.Full, false); err == nil ||
			!strings.Contains(err.Error(), "the server stops") {
			w.t.Errorf("on a server that stops: %v", err)
		}
	})
}

func TestTimeline_BoundsWhatCallersCause(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		n := w.ready("orders")
		time.Sleep(time.Minute) // A listing is repeated after an upload, so the first log backup must be in the store.

		get := func() (timeline backup.Timeline, code int) {
			answer := httptest.NewRecorder()
			n.ServeTimeline(answer, httptest.NewRequest(http.MethodGet, managerapi.PathBackups, nil))
			_ = json.Unmarshal(answer.Body.Bytes(), &timeline)

			return timeline, answer.Code
		}
		if timeline, code := get(); code != http.StatusOK ||
			timeline.Archive != archiveID ||
			len(timeline.Databases) != 4 {
			w.t.Fatalf("%d: %+v", code, timeline)
		}

		synctest.Wait() // for the check of the files that follows a listing
		w.store.ResetRequests()

		for range 100 {
			get()
			time.Sleep(100 * time.Millisecond)
		}

		if r := w.store.Requests(); r.Total() > 0 {
			w.t.Errorf("%+v", r)
		}

		at := w.write("orders")
		n.task(ag.BackupTask{Log: true})

		if timeline, _ := get(); timeline.Databases[3].Windows[0].Until.Before(at) {
			w.t.Errorf("after a backup: %+v", timeline)
		}

		w.change(func() { w.policy = nil })
		time.Sleep(policyInterval + time.Second)

		if _, code := get(); code != http.StatusServiceUnavailable {
			w.t.Errorf("without a store: %d", code)
		}
	})
}

func TestManyDatabases(t *testing.T) {
	inWorld(t, setup{}, func(w *world) {
		names := make([]string, long.Pick(manyDatabases/10, 3*manyDatabases))
		for i := range names {
			names[i] = fmt.Sprint("tenant", i)
		}

		w.create(names...)
		w.begin()
		w.caughtUp(time.Minute)
		at := w.write(names...)
		w.caughtUp(3 * time.Minute)
		w.restorable(names[len(names)-1], at)

		if s := w.primary().summary(); s.Databases != len(names) {
			w.t.Errorf("%+v", s)
		}
	})
}
