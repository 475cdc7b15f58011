//go:build linux

package monitor

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

// inventoryRig is a Monitor with a simulated server.
type inventoryRig struct {
	*Monitor
	t  *testing.T
	db *sql.DB
}

func newInventoryRig(t *testing.T) inventoryRig {
	t.Helper()

	if testing.Short() {
		t.Skip("starts a server")
	}

	node := simserver.StartCluster(t, 1, simserver.ClusterOptions{}).Nodes[0]
	server, _ := instancetest.NewServer(t, t.TempDir())
	server.Dial = server.Loopback(int32(node.Port))

	if err := os.WriteFile(server.Options.SAPasswordFile, []byte(simserver.SAPassword), 0o600); err != nil {
		t.Fatal(err)
	}

	monitor := New(server, Deps{LeaseState: func() lease.State { return lease.State{} }})

	return inventoryRig{Monitor: monitor, t: t, db: node.Open(t, nil)}
}

func (r inventoryRig) exec(batches ...string) {
	r.t.Helper()

	for _, batch := range batches {
		if _, err := r.db.ExecContext(r.t.Context(), batch); err != nil {
			r.t.Fatal(batch, err)
		}
	}
}

// list asks for the inventory as if the pause after the last reading had passed, and returns the databases by name.
func (r inventoryRig) list(query string) map[string]managerapi.ListedDatabase {
	r.t.Helper()
	r.inventory.catalog.nextAt = 0

	w := httptest.NewRecorder()
	r.serveInventory(w, httptest.NewRequest(http.MethodGet, managerapi.PathInventory+query, nil))

	var inventory managerapi.Inventory
	if err := json.Unmarshal(w.Body.Bytes(), &inventory); err != nil || inventory.HistoryProblem != "" {
		r.t.Fatal(w.Code, w.Body)
	}

	byName := map[string]managerapi.ListedDatabase{}
	for _, database := range inventory.Databases {
		byName[database.Name] = database
	}

	return byName
}

func TestInventory_HasTheUserDatabasesInEveryState(t *testing.T) {
	t.Parallel()
	r := newInventoryRig(t)
	file := tsql.Literal(t.TempDir() + "/c.bak")
	r.exec("CREATE DATABASE a", tsql.SetRecoveryFull("a"),
		"CREATE DATABASE b", tsql.SetRecoverySimple("b"), "ALTER DATABASE b SET OFFLINE",
		"CREATE DATABASE c", "BACKUP DATABASE c TO DISK = "+file,
		"DROP DATABASE c", "RESTORE DATABASE c FROM DISK = "+file+" WITH NORECOVERY")

	got := r.list("")
	if len(got) != 3 || got["a"].RecoveryModel != "FULL" || got["b"].RecoveryModel != "SIMPLE" {
		t.Errorf("got %+v", got)
	}

	for name, state := range map[string]ag.DatabaseState{"a": "ONLINE", "b": "OFFLINE", "c": "RESTORING"} {
		if database := got[name]; database.State != state || database.SizeBytes == nil || *database.SizeBytes < 1<<20 {
			t.Errorf("got %+v, want %s with a size", database, state)
		}
	}
}

func TestInventory_LacksADatabaseThatWasJustDropped(t *testing.T) {
	t.Parallel()
	r := newInventoryRig(t)
	r.exec("CREATE DATABASE a")
	r.list("")
	r.exec("DROP DATABASE a")

	if got := r.list(""); len(got) > 0 {
		t.Errorf("got %+v", got)
	}
}

func TestInventory_CountsOnlyRealBackupsOfThePresentDatabase(t *testing.T) {
	t.Parallel()
	r := newInventoryRig(t)
	r.exec("CREATE DATABASE discarded", "BACKUP DATABASE discarded TO DISK = 'NUL'",
		"CREATE DATABASE logged", tsql.SetRecoveryFull("logged"), "BACKUP DATABASE logged TO DISK = 'NUL'",
		"BACKUP LOG logged TO DISK = "+tsql.Literal(t.TempDir()+"/logged.trn"),
		"CREATE DATABASE renewed", "BACKUP DATABASE renewed TO DISK = "+tsql.Literal(t.TempDir()+"/renewed.bak"))
	r.View.Update(func(v *local.View) {
		v.Backups = &ag.BackupHistory{Databases: []ag.DatabaseIdentity{{Name: "renewed", Family: "another"}}}
	})

	got := r.list("?history=true")
	for name, hasBackup := range map[string]bool{"discarded": false, "logged": true, "renewed": false} {
		if got[name].LastBackup.IsZero() == hasBackup {
			t.Errorf("%s has the last backup %v", name, got[name].LastBackup)
		}
	}
}

func TestInventory_ReadsMsdbOnlyOnRequestAndNotEachTime(t *testing.T) {
	t.Parallel()
	r := newInventoryRig(t)

	for i, query := range []string{"", "?history=true", "?history=true"} {
		if r.list(query); r.inventory.history.begun.Load() != int64(min(i, 1)) {
			t.Errorf("request %d: msdb was read %d times", i, r.inventory.history.begun.Load())
		}
	}
}

func TestInventory_MarksAsKeptOnlyWhatARecordNames(t *testing.T) {
	t.Parallel()
	r := newInventoryRig(t)
	at := time.Date(2026, 12, 17, 14, 0, 0, 0, time.UTC)
	task := func(name string) ag.ReplaceTask { return ag.ReplaceTask{Source: backup.Source{Database: name}, At: at} }

	if err := r.Objects.Update(func(o *volume.Objects) {
		o.Replacements = []volume.ReplaceNote{
			{Task: task("done"), Old: "G", KeepsOldDatabase: true, Ended: at},
			{Task: task("running"), Old: "H", KeepsOldDatabase: true},
			{Task: task("released"), Old: "I", Ended: at},
		}
	}); err != nil {
		t.Fatal(err)
	}

	wants := map[string]*managerapi.KeptDatabase{
		"done":     {FormerName: "done", RequestedAt: at, GUID: "G", HasEnded: true},
		"running":  {FormerName: "running", RequestedAt: at, GUID: "H"},
		"released": nil,
		"own":      nil,
	}
	for name := range wants {
		r.exec("CREATE DATABASE " + task(name).KeptName())
	}

	listed := r.list("")
	for name, want := range wants {
		if got := listed[task(name).KeptName()].Kept; !ptr.Equal(got, want) {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
}

func TestInventory_PausesBetweenReadingsAlsoIfTheyFail(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		server, _ := instancetest.NewServer(t, t.TempDir())
		server.Dial = func(context.Context, string, string) (mssql.Conn, error) {
			return nil, errors.New("down")
		}
		m := New(server, Deps{LeaseState: func() lease.State { return lease.State{} }})
		began := time.Now()

		for range 3 {
			w := httptest.NewRecorder()
			m.serveInventory(w, httptest.NewRequest(http.MethodGet, managerapi.PathInventory, nil))

			if w.Code == http.StatusOK {
				t.Errorf("got %s", w.Body)
			}
		}

		if took := time.Since(began); took < 2*catalogPause {
			t.Errorf("three readings took %v", took)
		}
	})
}
