//go:build linux

package restores

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// world is a rig with the database orders, whose row i was the newest at moments[i].
type world struct {
	*Rig
	t       *testing.T
	memory  *storetest.Memory
	moments []time.Time
}

// newWorld takes the backups that history names: F, D and L, and . for a new row. The full backup comes first.
func newWorld(t *testing.T, history string) *world {
	t.Helper()
	w := &world{t: t, memory: storetest.New()}
	w.Rig = New(t, w.memory)
	w.Create("orders")
	w.play("F" + history)

	return w
}

func (w *world) play(history string) {
	w.t.Helper()

	for _, event := range history {
		if event == '.' {
			w.moments = append(w.moments, w.Insert("orders", len(w.moments)))
		} else {
			w.BackUp("orders", map[rune]chain.Kind{'F': chain.Full, 'D': chain.Differential, 'L': chain.Log}[event])
		}
	}
}

func (w *world) task(row int, name string) ag.RestoreTask {
	return Task("orders", w.moments[row], name, ag.RestoreBeside)
}

// has checks that a database has the rows up to one.
func (w *world) has(name string, row int) {
	w.t.Helper()

	var want []int
	for i := range row + 1 {
		want = append(want, i)
	}

	if got := w.Rows(name); !slices.Equal(got, want) {
		w.t.Errorf("%s has the rows %v, want %v", name, got, want)
	}
}

// clean checks that a restore has left nothing behind.
func (w *world) clean(name string) {
	w.t.Helper()

	folders, err := w.Disk.List("")
	d := w.Run("%s", tsql.DatabaseFacts(name))
	switch {
	case len(d) > 0:
		w.t.Errorf("the database %v is left", name)
	case len(folders) > 0:
		w.t.Errorf("folders of %v are left in the spool: %v", name, folders)
	case err != nil:
		w.t.Errorf("cannot list the spool: %v", err)
	case w.Objects.Get().Restores.Names().Has(name):
		w.t.Errorf("the note about %v is left", name)
	}
}

func (w *world) key(set int) string { return w.Archive.Key(w.Sets[set].Files[0].Key) }

// hold makes the download of a set wait until release is called, as it does for a store that is away.
func (w *world) hold(set int) (release func()) {
	key := w.key(set)
	w.memory.SetFaults(storetest.Faults{Before: func(op storetest.Op, k string) error {
		if op == storetest.OpDownload && k == key {
			return &store.Error{Reason: store.ReasonUnavailable, Message: "the store is busy"}
		}

		return nil
	}})

	return func() { w.memory.SetFaults(storetest.Faults{}) }
}

// reach sends a task until all sets before one are restored.
func (w *world) reach(t ag.RestoreTask, set int) {
	w.t.Helper()

	var bytes int64
	for _, s := range w.Sets[:set] {
		bytes += s.Bytes()
	}

	w.Until("the restore waits for a file", func() bool {
		a := w.Ask(t)
		if a.State != ag.TaskRunning {
			w.t.Fatalf("%s: %v", a.State, a.Error)
		}

		return a.Restore.Bytes == bytes && strings.Contains(a.Step, "the store is busy")
	})
}

func wants(t *testing.T, a ag.TaskAnswer, state ag.TaskState, texts ...string) {
	t.Helper()

	for _, text := range texts {
		if a.State != state || a.Error == nil || !strings.Contains(a.Error.Error(), text) {
			t.Errorf("got %s: %v\nwant %s with %q", a.State, a.Error, state, text)
		}
	}
}

func TestRestore_HasWhatWasCommittedAtTheMoment(t *testing.T) {
	t.Parallel()

	w := newWorld(t, "..L.L.D..L.F.L..")
	for row := range w.moments {
		name := fmt.Sprint("orders_", row)
		if report := w.Restored(w.task(row, name)); !report.Until.Equal(w.moments[row]) ||
			report.Bytes != report.TotalBytes ||
			len(report.Notes) > 0 {
			t.Errorf("%s: %+v", name, report)
		}

		w.has(name, row)
	}

	w.play(".")
	w.Restored(Task("orders", time.Time{}, "latest", ag.RestoreBeside))
	w.has("latest", len(w.moments)-1)
	w.has("orders", len(w.moments)-1)
	w.clean("none")
}

func TestRestore_TakesAnyName(t *testing.T) {
	t.Parallel()
	r := New(t, storetest.New())
	const source = "o'r]d/ers 🙂"
	r.Create(source)
	r.BackUp(source, chain.Full)
	r.Insert(source, 7)

	for _, name := range []string{
		"a]; DROP DATABASE x --'/..",
		"a]; DROP DATABASE x --'/._",
		strings.Repeat("é", 128),
	} {
		r.Restored(Task(source, time.Time{}, name, ag.RestoreBeside))

		if got := r.Rows(name); !slices.Equal(got, []int{7}) {
			t.Errorf("%s has %v", name, got)
		}
	}
}

func TestRestore_LeavesWhatTheOutcomeSays(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "")
	w.Run("ALTER DATABASE orders SET TRUSTWORTHY ON; ALTER DATABASE orders SET DB_CHAINING ON")
	w.play(".F.L")

	state := func(name string) string {
		row := w.Run("SELECT state_desc, recovery_model_desc, is_trustworthy_on, is_db_chaining_on, "+
			"SUSER_SNAME(owner_sid) AS o FROM sys.databases WHERE name = N'%s'", name)[0]
		if row.Text("state_desc") != "ONLINE" {
			return row.Text("state_desc")
		}

		return fmt.Sprintln(
			row.Text("recovery_model_desc"),
			row.Text("o"),
			row.Bool("is_trustworthy_on"),
			row.Bool("is_db_chaining_on"),
			len(w.Run("%s", tsql.IsRestoredCopy(name))),
		)
	}
	for outcome, want := range map[ag.RestoreOutcome]string{
		ag.RestoreBeside:   "SIMPLE sa false false 1\n",
		ag.RestoreOrdinary: "FULL sa false false 0\n",
		ag.RestoreCopy:     "RESTORING",
	} {
		w.Restored(Task("orders", w.moments[1], string(outcome), outcome))

		if got := state(string(outcome)); got != want {
			t.Errorf("%s is %q, want %q", outcome, got, want)
		}
	}

	if got := w.Objects.Get().Restores.Names(); !slices.Equal(got.InspectionCopies, []string{"Beside"}) ||
		!slices.Equal(got.Running, []string{"Copy"}) {
		t.Errorf("the manager reports %+v", got)
	}

	if beside, err := w.BeforeTask(t.Context(), ag.DatabaseTask{Name: "beside", StaysOutsideGroup: true}); !beside ||
		err != nil {
		t.Errorf("with joinMode Manual: beside %v, %v", beside, err)
	}

	beside, err := w.BeforeTask(t.Context(), ag.DatabaseTask{
		Name:              "beside",
		StaysOutsideGroup: true,
		PersonAgreed:      true,
	})
	got := state("Beside")
	switch {
	case beside:
		t.Error("after a person has added it: BeforeTask returned true")
	case err != nil:
		t.Errorf("after a person has added it: %v", err)
	case got != "FULL sa false false 0\n":
		t.Errorf("after a person has added it: the database's state is %v", got)
	case w.Objects.Get().Restores.Names().Has("Beside"):
		t.Error("after a person has added it: the note about the restore is left")
	}
}

func TestRestore_RunsNoTriggerOfTheBackupAsSysadmin(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "")
	w.Run("USE orders; EXEC (N'CREATE TRIGGER audit ON DATABASE FOR ALTER_AUTHORIZATION_DATABASE AS CREATE LOGIN " +
		"gained WITH PASSWORD = N''Gained;Passw0rd'''); USE master")
	w.play(".F.L")

	report := w.Restored(w.task(1, "copy"))
	if len(w.Run("SELECT 1 FROM sys.server_principals WHERE name = N'gained'")) > 0 ||
		!strings.Contains(strings.Join(report.Notes, "\n"), "DDL trigger audit") {
		t.Errorf("the trigger ran, or is not named in %q", report.Notes)
	}

	w.has("copy", 1)
}

// A copy of msdb has the text of all jobs, which the author of a SQLServerDatabase has no right to read.
func TestRestore_GivesNoCopyOfASystemDatabase(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "")
	w.BackUp("msdb", chain.Full)

	for i, name := range []string{"msdb", "MSDB", "master"} {
		wants(t, w.Restore(Task(name, time.Time{}, "copy"+strconv.Itoa(i), ag.RestoreBeside)), ag.TaskRefused,
			"is a system database", "RESTORE.txt")
	}
}

func TestRestore_NamesEachFileThatIsMissingCutOrDamaged(t *testing.T) {
	t.Parallel()

	w := newWorld(t, ".L.L.L")
	for set := range w.Sets {
		key := w.key(set)
		whole, _ := w.memory.Peek(key)

		damaged := slices.Clone(whole)
		damaged[len(damaged)/2] ^= 1
		for how, x := range map[string]struct {
			spoil func()
			state ag.TaskState
			text  string
		}{
			"missing": {spoil: func() { w.memory.Remove(key) }, state: ag.TaskRefused, text: "does not exist"},
			"cut": {
				spoil: func() { w.memory.Poke(key, whole[:len(whole)-1]) },
				state: ag.TaskRefused,
				text:  "bytes",
			},
			"damaged": {spoil: func() { w.memory.Poke(key, damaged) }, state: ag.TaskFailed, text: "SHA-256"},
		} {
			x.spoil()
			w.memory.ResetRequests()
			name := fmt.Sprint(how, set)
			task := w.task(2, name)
			// so no new log backup closes the gap
			task.Source.Store = &backup.Location{}
			task.Source.Archive = ArchiveID
			wants(t, w.Restore(task), x.state, key, x.text)

			if n := w.memory.Requests().Download; x.state == ag.TaskRefused && n > 0 {
				t.Errorf("%s: %d downloads before the refusal", name, n)
			}

			w.clean(name)
			w.memory.Poke(key, whole)
		}
	}
}

func TestRestore_GoesAroundADamagedBackup(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L.D.L")
	whole, _ := w.memory.Peek(w.key(2))
	w.memory.Poke(w.key(2), make([]byte, len(whole)))

	if report := w.Restored(w.task(2, "copy")); !strings.Contains(strings.Join(report.Notes, "\n"), w.key(2)) {
		t.Errorf("the notes %q do not name the differential", report.Notes)
	}

	w.has("copy", 2)
}

func TestRestore_GoesAroundABackupThatTheServerRefuses(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L")
	// The differential rests on a full backup of another tool, and its manifest names ours.
	w.Run("BACKUP DATABASE orders TO DISK = N'%s/other.bak'", t.TempDir())
	w.play(".D.L")

	wrong := w.Sets[2]
	for _, key := range w.memory.Keys() {
		if strings.Contains(key, "/catalog/") && strings.Contains(key, wrong.ID) {
			w.memory.Remove(key)
		}
	}

	wrong.BaseGUID = w.Sets[0].SetGUID
	w.Must(w.Archive.PutSet(t.Context(), wrong))

	if report := w.Restored(w.task(2, "copy")); !strings.Contains(strings.Join(report.Notes, "\n"), "Msg 3136") {
		t.Errorf("the notes %q do not name the refusal", report.Notes)
	}

	w.has("copy", 2)
}

func TestRestore_NeverSettlesForLessThanThePlan(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L.L")
	w.Drop("orders")
	whole, _ := w.memory.Peek(w.key(2))
	w.memory.Poke(w.key(2), make([]byte, len(whole)))
	wants(t, w.Restore(Task("orders", time.Time{}, "orders", ag.RestoreOrdinary)), ag.TaskFailed, w.key(2),
		"the latest restorable time is")
	w.clean("orders")
}

func TestRestore_NamesALostLastLogInItsPlan(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L.L")
	w.Drop("orders")
	w.memory.Remove(w.key(2))

	plan, err := w.Plan(t.Context(), managerapi.PlanQuery{Database: "orders", Name: "orders"})
	w.Must(err)

	lostUntil := humanize.Exact(w.Sets[2].End.Truncate(time.Millisecond))
	if len(plan.Notes) != 1 || !strings.Contains(plan.Notes[0], w.key(2)) ||
		!strings.Contains(plan.Notes[0], lostUntil) {
		t.Errorf("the notes %q do not name the file and the time until %s", plan.Notes, lostUntil)
	}
}

func TestRestore_ToThePresentLacksNothingAfterALostLastLog(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L.L")
	w.memory.Remove(w.key(2))

	plan, err := w.Plan(t.Context(), managerapi.PlanQuery{Database: "orders", Name: "copy"})
	w.Must(err)

	report := w.Restored(Task("orders", time.Time{}, "copy", ag.RestoreBeside))
	if notes := fmt.Sprint(plan.Notes, report.Notes); strings.Contains(notes, "lacks") {
		t.Error(notes)
	}

	if got, want := w.Rows("copy"), w.Rows("orders"); !slices.Equal(got, want) {
		t.Errorf("got the rows %v, want %v", got, want)
	}
}

func TestRestore_ContinuesAfterARestart(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L.L.L..L")
	task := w.task(3, "copy")
	release := w.hold(3)
	w.reach(task, 3)

	if _, err := w.BeforeTask(t.Context(), ag.DatabaseTask{Name: "copy"}); err == nil ||
		!strings.Contains(err.Error(), "is being restored") {
		t.Errorf("a task that joins it gets %v", err)
	}

	w.Stop()
	w.Node.Kill()
	w.Must(w.Node.Start())
	w.Start()
	release()
	w.memory.ResetRequests()
	finished := w.Restored(task).Finished
	w.has("copy", 3)

	if n := w.memory.Requests().Download; n != 2 {
		t.Errorf("%d files were downloaded after the restart, want the last 2", n)
	}

	w.Drop("copy")
	w.Stop()
	w.Start()

	if again := w.Restored(task).Finished; !again.Equal(finished) || len(w.Run("%s", tsql.DatabaseFacts("copy"))) > 0 {
		t.Errorf("the restore was repeated at %s", again)
	}
}

func TestRestore_StartsAgainAfterAnInterruptedFullBackup(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L")
	w.Run("EXEC mssqlsim.fault @kind = N'slowbackup', @rate = N'100000'")
	task := w.task(0, "copy")
	w.Until("the full backup is being restored", func() bool {
		return w.Ask(task).State == ag.TaskRunning &&
			len(w.Run("SELECT 1 FROM sys.dm_exec_requests WHERE command = N'RESTORE DATABASE'")) > 0
	})
	w.Stop()
	w.Node.Kill()
	w.Must(w.Node.Start())
	w.Start()
	w.Restored(task)
	w.has("copy", 0)
}

func TestRestore_ACanceledOneLeavesNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L.L")
	w.hold(2)

	for _, restarts := range []bool{false, true} {
		w.reach(w.task(1, "copy"), 2)

		if restarts {
			w.Stop()
			w.Start()
		}

		if a := w.Restore(ag.RestoreTask{Identity: "copy", Cancel: true}); a.State != ag.TaskDone || a.Restore != nil {
			t.Errorf("got %+v", a)
		}

		w.clean("copy")
	}

	w.Restored(w.task(0, "done"))

	if a := w.Restore(ag.RestoreTask{Identity: "done", Cancel: true}); a.Restore == nil || a.Restore.Finished.IsZero() {
		t.Errorf("canceling a finished restore gives %+v", a)
	}

	w.has("done", 0)
}

func TestRestore_NeverTouchesADatabaseThatItDidNotCreate(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L.L")
	wants(t, w.Restore(w.task(0, "ORDERS")), ag.TaskRefused, "never overwrites")
	w.has("orders", 1)

	// SQL Server itself lets a full backup overwrite a RESTORING database of the same family, and
	// continues one with any log.
	file := t.TempDir() + "/own.bak"
	w.Run("BACKUP DATABASE orders TO DISK = N'%s' WITH COPY_ONLY", file)

	logical := w.Run("%s", tsql.BackupFiles([]string{file}, 0))
	ownRestore := func(name string) {
		w.Run("RESTORE DATABASE %[1]s FROM DISK = N'%[2]s' WITH NORECOVERY, MOVE N'%[3]s' TO N'/d/%[1]s.mdf', "+
			"MOVE N'%[4]s' TO N'/d/%[1]s.ldf'",
			name, file, logical[0].Text(tsql.FileLogical), logical[1].Text(tsql.FileLogical))
	}
	for name, set := range map[string]int{"before": 0, "midway": 2} {
		task := w.task(1, name)
		release := w.hold(set)
		w.reach(task, set)
		w.Drop(name)
		ownRestore(name)
		release()
		wants(t, w.Restore(task), ag.TaskFailed, "was not touched")
		w.Run("RESTORE DATABASE %s WITH RECOVERY", name)
		w.has(name, 1)
	}

	task := w.task(1, "opened")
	release := w.hold(2)
	w.reach(task, 2)
	w.Run("RESTORE DATABASE opened WITH RECOVERY")
	release()
	wants(t, w.Restore(task), ag.TaskFailed, "is open, so it was left")
	w.has("opened", 0)
}

func TestRestore_ReportsAllObstaclesTogether(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L")
	w.Disk.Limit.Store(&spool.Space{Total: 1 << 30, Free: 1 << 20})
	w.Others = []objectsync.PeerReport{{Replica: "ag1-1", PeerDatabase: ag.PeerDatabase{Name: "copy", IsUsable: true}}}
	wants(t, w.Restore(w.task(0, "copy")), ag.TaskRefused, "ag1-1 has a database copy",
		"1.0MB are free", "kubectl mssql resize ag1")
	w.Others = nil
	wants(t, w.Restore(Task("order", time.Time{}, "a", ag.RestoreBeside)), ag.TaskRefused, "it has: orders")
	wants(t, w.Restore(Task("orders", time.Now().Add(time.Hour), "b", ag.RestoreBeside)), ag.TaskRefused,
		"in the future: it is about")
	wants(t, w.Restore(Task("orders", time.Now().Add(-time.Hour), "c", ag.RestoreBeside)), ag.TaskRefused,
		"the earliest restorable time is")
	foreign := w.task(0, "d")
	foreign.Source.Archive = "prod-aaaaaa"
	wants(t, w.Restore(foreign), ag.TaskRefused, "not an archive of this server")

	if n := w.memory.Requests().Download; n > 0 || len(w.Sets) != 2 {
		t.Errorf("%d downloads, %d backups", n, len(w.Sets))
	}
}

func TestRestore_DownloadsAheadOnlyAsFarAsThereIsRoom(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L.L.L.L.L")
	var most atomic.Int64
	var mu sync.Mutex
	w.memory.SetFaults(storetest.Faults{Before: func(op storetest.Op, _ string) error {
		mu.Lock()
		defer mu.Unlock()

		folders, _ := w.Disk.List("")
		for _, f := range folders {
			files, _ := w.Disk.List(f.Name)
			most.Store(max(most.Load(), int64(len(files))))
		}

		return nil
	}})
	w.Disk.Limit.Store(&spool.Space{Total: 100 << 30, Free: 9 << 30})
	w.Restored(w.task(4, "tight"))

	if most.Load() != 1 {
		t.Errorf("%d files were in the spool of a volume that is 91 %% full", most.Load())
	}

	w.Disk.Limit.Store(nil)
	w.memory.ResetRequests()
	w.hold(0)
	w.reach(w.task(4, "ample"), 0)
	w.Until("all logs are there before the full backup", func() bool {
		folders, _ := w.Disk.List("")
		files, _ := w.Disk.List(folders[0].Name)

		return len(files) >= 5
	})
}

// A DBA takes a backup after a mistake, and then restores to just before the mistake.
func TestRestore_ReachesAMomentBetweenTheLastLogAndALaterBackup(t *testing.T) {
	t.Parallel()

	for _, history := range []string{".L..F", ".L..D", "...F"} {
		w := newWorld(t, history)

		w.Restored(w.task(1, "before"))
		w.has("before", 1)
	}
}
