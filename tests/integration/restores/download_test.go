//go:build linux

package restores

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/download"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/clients"
)

// downloadTo puts the backups for a moment into a folder.
func (w *world) downloadTo(path, database string, at time.Time) *download.Download {
	w.t.Helper()

	plan, err := w.Archive.Plan(w.t.Context(), archive.Request{Database: database, At: at})
	w.Must(err)

	folder, err := download.OpenFolder(path)
	w.Must(err)

	planned := &download.Download{Request: download.Request{Archive: ArchiveID, Database: database}, Plan: plan.Restore}
	w.Must(folder.Fetch(w.t.Context(), w.memory, planned, nil))

	return planned
}

// plainServer is a simulated server without an instance manager, to which only Microsoft's sqlcmd talks.
// Its time zone is not that of the backups.
type plainServer struct {
	t    *testing.T
	port int
}

func startPlainServer(t *testing.T) plainServer {
	t.Helper()

	return startPlainServerWith(t, func(c *simserver.Config) { c.Engine.TimeZone = time.FixedZone("", 9*60*60) })
}

func startPlainServerWith(t *testing.T, change func(*simserver.Config)) plainServer {
	t.Helper()

	cluster := simserver.StartCluster(t, 1, simserver.ClusterOptions{
		Name:   "own",
		Change: func(_ int, c *simserver.Config) { change(c) },
	})

	return plainServer{t: t, port: cluster.Nodes[0].Port}
}

func (s plainServer) sqlcmd(args ...string) (string, error) {
	program := filepath.Join(clients.Conda(s.t, clients.Sqlcmd), "sqlcmd")
	connection := []string{"-S", fmt.Sprintf("tcp:127.0.0.1,%d", s.port), "-U", "sa", "-Nm", "-C", "-b"}

	cmd := exec.CommandContext(s.t.Context(), program, append(connection, args...)...)
	cmd.Env = []string{"SQLCMDPASSWORD=" + simserver.SAPassword, "HOME=" + s.t.TempDir()}
	out, err := cmd.CombinedOutput()

	return string(out), err
}

func (s plainServer) runScript(folder string) (string, error) {
	return s.sqlcmd("-i", filepath.Join(folder, download.ScriptName))
}

func (s plainServer) mustRunScript(folder string) {
	s.t.Helper()

	if out, err := s.runScript(folder); err != nil {
		s.t.Fatalf("%v:\n%s", err, out)
	}
}

// wantRows checks that the only user database has the rows from 0 to last.
func (s plainServer) wantRows(last int) {
	s.t.Helper()

	out, err := s.sqlcmd("-h", "-1", "-Q", "SET NOCOUNT ON; DECLARE @query nvarchar(max); "+
		"SELECT @query = N'SELECT COUNT(*), MAX(v) FROM ' + QUOTENAME(name) + N'.dbo.t' "+
		"FROM sys.databases WHERE database_id > 4; EXEC (@query)")
	if got, want := strings.Join(strings.Fields(out), " "), fmt.Sprint(last+1, last); got != want {
		s.t.Errorf("the count and the last of the rows are %q (%v), want %q", got, err, want)
	}
}

func TestDownload_SqlcmdRestoresTheRowsOfEachMoment(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "..L.D..L.L")

	for row, at := range w.moments {
		if row == len(w.moments)-1 {
			at = time.Time{}
		}

		folder := t.TempDir()
		w.downloadTo(folder, "orders", at)

		server := startPlainServer(t)
		server.mustRunScript(folder)
		server.wantRows(row)
	}
}

func TestDownload_ScriptSkipsALogAfterTheOneThatReachedTheMoment(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "..L.L")

	// A plan has a further log if the manifests do not prove in which one the moment lies.
	planned := w.downloadTo(t.TempDir(), "orders", w.moments[0])
	planned.Plan.Steps = append(planned.Plan.Steps, chain.Step{Set: w.Sets[2], StopAt: planned.Plan.Steps[1].StopAt})
	folder := &download.Folder{Path: t.TempDir()}
	w.Must(folder.Fetch(t.Context(), w.memory, planned, nil))

	server := startPlainServer(t)
	server.mustRunScript(folder.Path)
	server.wantRows(0)
}

func TestDownload_ScriptOpensNoDatabaseThatMayHavePassedTheMoment(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "..L")

	folder := t.TempDir()
	w.downloadTo(folder, "orders", w.moments[0])

	server := startPlainServerWith(t, func(c *simserver.Config) {
		c.Engine.TimeZone = time.FixedZone("", -8*60*60)
		c.Engine.Readings.StopAtInOwnZone = true
	})

	if out, err := server.runScript(folder); err == nil || !strings.Contains(out, "time zone") {
		t.Errorf("%v:\n%s", err, out)
	}

	state, _ := server.sqlcmd("-Q", "SELECT state_desc FROM sys.databases WHERE name = 'orders'")
	if !strings.Contains(state, "RESTORING") {
		t.Errorf("the database is %s", state)
	}
}

func TestDownload_ScriptOpensTheDatabaseIfTheLastLogHasNothingAfterTheMoment(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "..L")

	// The simulated server sends message 4322 only for a moment after the whole backup.
	planned := w.downloadTo(t.TempDir(), "orders", w.moments[1])
	planned.Plan.Until = planned.Plan.Until.Add(time.Minute)
	planned.Plan.Steps[1].StopAt = planned.Plan.Until.UTC().Format("2006-01-02T15:04:05")
	folder := &download.Folder{Path: t.TempDir()}
	w.Must(folder.Fetch(t.Context(), w.memory, planned, nil))

	server := startPlainServer(t)
	if out, err := server.runScript(folder.Path); err != nil || !strings.Contains(out, "left in the restoring state") {
		t.Errorf("want a success after message 4322, got %v:\n%s", err, out)
	}

	server.wantRows(1)
}

func TestDownload_ScriptRestoresBesideTheOriginalOnlyUnderAnotherName(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "..L")

	folder := t.TempDir()
	w.downloadTo(folder, "orders", w.moments[0])
	server := plainServer{t: t, port: w.Node.Port}

	if out, err := server.runScript(folder); err == nil || !strings.Contains(out, "A database of that name exists") {
		t.Errorf("%v:\n%s", err, out)
	}

	path := filepath.Join(folder, download.ScriptName)
	script, err := os.ReadFile(path)
	w.Must(err)
	w.Must(os.WriteFile(path, []byte(strings.Replace(string(script), "N'orders';", "N'copy';", 1)), 0o600))

	server.mustRunScript(folder)
	w.has("copy", 0)
	w.has("orders", 1)
}

func TestDownload_ScriptStopsAtTheFirstError(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L.L.L")

	// Without a check after the last log, the script would open the database at an earlier moment.
	for name, spoil := range map[string]func(first, last string) error{
		"a missing log": func(_, last string) error { return os.Remove(last) },
		"a wrong log":   func(first, last string) error { return errors.Join(os.Remove(last), os.Link(first, last)) },
	} {
		folder := t.TempDir()
		w.downloadTo(folder, "orders", time.Time{})
		w.Must(spoil(folder+"/orders-0002-log.trn", folder+"/orders-0004-log.trn"))

		server := startPlainServer(t)
		if out, err := server.runScript(folder); err == nil {
			t.Errorf("with %s, the script succeeds:\n%s", name, out)
		}

		// Without -b, the client waits for the end of the batch.
		_, _ = server.sqlcmd("-Q", "DROP DATABASE orders")
		_, _ = server.sqlcmd("--exit-on-error=false", "-i", filepath.Join(folder, download.ScriptName))

		state, _ := server.sqlcmd("-Q", "SELECT state_desc FROM sys.databases WHERE name = 'orders'")
		if !strings.Contains(state, "RESTORING") {
			t.Errorf("with %s, the database is %s", name, state)
		}
	}
}

func TestDownload_ScriptKeepsChangeCaptureAndWarnsOfItsJob(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L")
	w.Run("EXEC (N'USE orders; EXEC sys.sp_cdc_enable_db')")
	insideLog := w.Insert("orders", 1)
	w.Insert("orders", 2)
	w.BackUp("orders", chain.Log)

	for _, at := range []time.Time{{}, insideLog} {
		folder := t.TempDir()
		w.downloadTo(folder, "orders", at)

		if out, err := startPlainServer(t).runScript(folder); err != nil || !strings.Contains(out, "sp_cdc_add_job") {
			t.Errorf("at %v: %v:\n%s", at, err, out)
		}
	}
}

func TestDownload_ScriptPrintsHowToTurnServiceBrokerOn(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".L")
	w.Run("ALTER DATABASE orders SET ENABLE_BROKER WITH ROLLBACK IMMEDIATE")
	w.BackUp("orders", chain.Log)

	folder := t.TempDir()
	w.downloadTo(folder, "orders", time.Time{})

	out, err := startPlainServer(t).runScript(folder)
	if err != nil || !strings.Contains(out, "ALTER DATABASE [orders] SET ENABLE_BROKER") {
		t.Errorf("%v:\n%s", err, out)
	}
}

func TestDownload_NamesStayText(t *testing.T) {
	t.Parallel()

	const name = "../é😀'] $(HOME)\\\nGO\n!! echo x\n:r y\n--"

	w := &world{t: t, memory: storetest.New()}
	w.Rig = New(t, w.memory)
	w.Run("CREATE DATABASE %s ON (NAME = %s, FILENAME = N'/var/opt/mssql/data/odd.mdf') "+
		"LOG ON (NAME = N'log', FILENAME = N'/var/opt/mssql/data/odd.ldf')", tsql.Ident(name), tsql.Literal("a', $(b)"))
	w.Run("CREATE TABLE %s.dbo.t (v int)", tsql.Ident(name))
	w.Insert(name, 0)
	w.BackUp(name, chain.Full)

	folder := filepath.Join(t.TempDir(), "o'brien $(HOME) é|")
	w.downloadTo(folder, name, time.Time{})

	// sqlcmd reads variables also in the name of its input, so the script is run from another place.
	script := filepath.Join(t.TempDir(), download.ScriptName)
	w.Must(os.Rename(filepath.Join(folder, download.ScriptName), script))

	other := &world{Rig: New(t, storetest.New()), t: t}
	plainServer{t: t, port: other.Node.Port}.mustRunScript(filepath.Dir(script))
	other.has(name, 0)
}

// importDownload begins a new server, and returns the task that imports the files of a download there.
func importDownload(t *testing.T, folder, stopAt string) (*move, ag.RestoreTask) {
	t.Helper()

	m := &move{world: &world{t: t, memory: storetest.New()}}
	m.Rig = New(t, m.memory)

	choice, err := upload.Choose([]string{folder})
	m.Must(err)

	for _, file := range choice.Files {
		content, err := os.ReadFile(file.Path)
		m.Must(err)
		m.memory.Poke("back/"+file.Name, content)
	}

	task := importOf("back")
	task.Import.StopAt = stopAt

	return m, task
}

func TestDownload_ImportStopsAtTheMoment(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".D.L..L.L")

	// The second folder has a log after the one in which the moment lies.
	exact, longer := t.TempDir(), t.TempDir()
	stopAt := w.downloadTo(exact, "orders", w.moments[2]).StopAt()
	w.downloadTo(longer, "orders", time.Time{})

	for _, folder := range []string{exact, longer} {
		m, task := importDownload(t, folder, stopAt)
		m.await(task, done)
		m.has("back", 2)
	}
}

func TestDownload_ImportRefusesAMomentBeforeItsDataBackup(t *testing.T) {
	t.Parallel()
	w := newWorld(t, ".D")

	folder := t.TempDir()
	w.downloadTo(folder, "orders", time.Time{})

	m, task := importDownload(t, folder, "1999-01-01T00:00:00.000")
	m.says(m.await(task, refused), "cannot stop at")
}
