package server_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/engine"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

func TestABackupThatItsClientCancelsLeavesAnIncompleteFile(t *testing.T) {
	t.Parallel()

	db := simserver.StartCluster(t, 1, simserver.ClusterOptions{}).Nodes[0].Open(t, nil)
	file := filepath.Join(t.TempDir(), "model.bak")
	if _, err := db.ExecContext(t.Context(), "EXEC mssqlsim.fault @kind = N'slowbackup', @rate = N'1000'"); err != nil {
		t.Fatal(err)
	}

	running := func(want int) {
		t.Helper()

		if err := simserver.Poll(t.Context(), "the backup", func(ctx context.Context) (bool, error) {
			n := 0
			err := db.QueryRowContext(ctx,
				"SELECT COUNT(*) FROM sys.dm_exec_requests WHERE command = N'BACKUP DATABASE' AND "+
					"percent_complete > 0").Scan(&n)

			return n == want, err
		}); err != nil {
			t.Fatal(err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() {
		_, err := db.ExecContext(ctx, "BACKUP DATABASE model TO DISK = N'"+file+"'")
		ended <- err
	}()
	running(1)
	cancel()

	if <-ended == nil {
		t.Error("it has succeeded")
	}

	running(0)

	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	if m, err := engine.ReadMedia(engine.Device{Content: content}); err != nil || !m.Sets[0].Header.Incomplete {
		t.Errorf("%+v, %v", m, err)
	}
}
