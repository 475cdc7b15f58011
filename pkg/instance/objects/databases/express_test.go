//go:build linux

package databases

import (
	"context"
	"database/sql"
	"fmt"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

// onExpress starts a standalone server of Express 2022, and runs batches on it.
func onExpress(t *testing.T, batches ...string) (*Maintainer, *sql.DB) {
	t.Helper()

	if testing.Short() {
		t.Skip("starts a server")
	}

	node := simserver.StartCluster(t, 1, simserver.ClusterOptions{Change: func(_ int, c *simserver.Config) {
		c.Engine.Edition = "Express Edition (64-bit)"
	}}).Nodes[0]
	server, _ := instancetest.NewServer(t, t.TempDir())
	m := NewMaintainer(server, Deps{})
	m.Config.Group = ""
	m.Config.Replicas = nil
	m.Dial = m.Loopback(int32(node.Port)) //nolint:gosec // a port
	write(t, m.Options.SAPasswordFile, simserver.SAPassword)

	db := node.Open(t, nil)
	for _, b := range batches {
		if _, err := db.ExecContext(t.Context(), b); err != nil {
			t.Fatalf("%s: %v", b, err)
		}
	}

	return m, db
}

func TestExpress_ANewDatabaseStaysOpenAndCanHaveLogBackups(t *testing.T) {
	t.Parallel()

	m, db := onExpress(t, "CREATE DATABASE [theirs]", "CREATE LOGIN [init] WITH PASSWORD = N'Init;Passw0rd'",
		"GRANT CREATE ANY DATABASE TO [init]")
	managed := &backup.Policy{Mode: backup.ModeManaged, Excluded: []string{"Excluded"}}
	for name, c := range map[string]struct {
		policy *backup.Policy
		owner  func(context.Context) (string, error)
		want   string
	}{
		"declared": {policy: managed, owner: nil, want: "FULL false"},
		"scripted": {
			policy: managed,
			owner:  func(context.Context) (string, error) { return "init", nil },
			want:   "FULL false",
		},
		"excluded": {policy: managed, owner: nil, want: "SIMPLE false"},
		"external": {policy: &backup.Policy{Mode: backup.ModeExternal}, owner: nil, want: "SIMPLE false"},
		"unsaved":  {policy: nil, owner: nil, want: "SIMPLE false"},
		"theirs":   {policy: managed, owner: nil, want: "SIMPLE true"},
	} {
		m.Config.Backup = c.policy
		if err := m.Create(t.Context(), ag.DatabaseTask{Name: name}, c.owner, func(string, int) {}); err != nil {
			t.Fatalf("%s: %v", name, err)
		}

		var model, closes string
		err := db.QueryRowContext(t.Context(),
			"SELECT recovery_model_desc, is_auto_close_on FROM sys.databases WHERE name = N'"+name+
				"'").Scan(&model, &closes)
		if got := model + " " + closes; err != nil || got != c.want {
			t.Errorf("%s: %s, %v; want %s", name, got, err, c.want)
		}
	}
}

func TestExpress_TheSurveyNamesLargeAndClosingDatabases(t *testing.T) {
	t.Parallel()
	m, _ := onExpress(t, "CREATE DATABASE [large]", "ALTER DATABASE [large] MODIFY FILE (NAME = large, SIZE = 8192MB)",
		"ALTER DATABASE [large] SET AUTO_CLOSE OFF",
		"CREATE DATABASE [less]", "ALTER DATABASE [less] MODIFY FILE (NAME = less, SIZE = 8191MB)",
		"ALTER DATABASE [less] MODIFY FILE (NAME = less_log, SIZE = 4096MB)")
	m.View.Update(func(v *local.View) {
		v.HasAcceptedLogin = true
		v.Alive = true
		v.Phase = local.PhaseRunning
	})
	survey := newSurvey(m)
	defer survey.session.Close()
	survey.runRound(t.Context())

	if p := m.View.Snapshot().Product; p == nil || fmt.Sprint(p.NearLimit, p.AutoClose) != "[large] [less]" {
		t.Errorf("%+v", p)
	}
}
