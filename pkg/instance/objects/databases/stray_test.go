//go:build linux

package databases

import (
	"context"
	"slices"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

func TestReadStrayFiles_FindsADatabaseThatIsNewerThanTheSurvey(t *testing.T) {
	t.Parallel()

	if testing.Short() {
		t.Skip("starts a server")
	}

	node := simserver.StartCluster(t, 1, simserver.ClusterOptions{}).Nodes[0]
	server, _ := instancetest.NewServer(t, t.TempDir())
	m := NewMaintainer(server, Deps{})
	m.Dial = m.Loopback(int32(node.Port)) //nolint:gosec // a port
	m.Options.Ephemeral = []string{"/tmp"}
	write(t, m.Options.SAPasswordFile, simserver.SAPassword)

	m.View.Update(func(v *local.View) { v.HasAcceptedLogin = false })

	if _, err := m.ReadStrayFiles(t.Context()); err == nil {
		t.Error("a server that has not started gives an all-clear")
	}

	m.View.Update(func(v *local.View) {
		v.HasAcceptedLogin = true
		v.Alive = true
		v.Phase = local.PhaseRunning
	})

	const create = "CREATE DATABASE loc ON (NAME = loc, FILENAME = '/tmp/loc.mdf')"
	if _, err := node.Open(t, nil).ExecContext(t.Context(), create); err != nil {
		t.Fatal(err)
	}

	files, err := m.ReadStrayFiles(t.Context())
	if err != nil || !slices.Contains(files, "/tmp/loc.mdf") {
		t.Fatalf("the files are %q: %v", files, err)
	}

	if inStatus := m.View.Snapshot().StrayFiles; !slices.Equal(inStatus, files) {
		t.Errorf("the status has %q", inStatus)
	}
}

// connWithoutRows answers each query with an empty result.
type connWithoutRows struct{ mssql.Conn }

func (connWithoutRows) Query(context.Context, string) ([]mssql.Result, error) {
	return []mssql.Result{{}}, nil
}

func TestStrayFiles_AnEmptyAnswerIsNoAllClear(t *testing.T) {
	t.Parallel()

	server, _ := instancetest.NewServer(t, t.TempDir())
	m := NewMaintainer(server, Deps{})
	m.View.Update(func(v *local.View) { v.StrayFiles = []string{"/tmp/loc.mdf"} })

	err := m.recordStrayFiles(t.Context(), connWithoutRows{})
	if files := m.View.Snapshot().StrayFiles; err == nil || len(files) == 0 {
		t.Errorf("the files are %q: %v", files, err)
	}
}
