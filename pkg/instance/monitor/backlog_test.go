//go:build linux

package monitor

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	simserver "github.com/kubectl-mssql/kubectl-mssql/tests/mssqlsim/server"
)

// The simulated server rolls back one transaction at a time, so a table stands in for the view.
func TestBacklog_ARollbackAdvancesWhileOthersWait(t *testing.T) {
	t.Parallel()

	if testing.Short() {
		t.Skip("starts a server")
	}

	db := simserver.StartCluster(t, 1, simserver.ClusterOptions{}).Nodes[0].Open(t, nil)
	query, _, _ := strings.Cut(
		strings.NewReplacer("sys.dm_tran_database_transactions", "dbo.transactions", "d.replica_id IS NOT NULL AND ",
			"").Replace(tsql.Backlog()),
		"ORDER BY",
	)
	after := func(statement string) (p position) {
		t.Helper()
		var ignored string

		if _, err := db.ExecContext(t.Context(), statement); err != nil {
			t.Fatal(err)
		}

		if err := db.QueryRowContext(t.Context(), query).Scan(&ignored, &ignored, &ignored, &p.undoLSN); err != nil {
			t.Fatal(err)
		}

		return p
	}

	first := after(`CREATE TABLE dbo.transactions (database_id int, database_transaction_begin_time datetime,
  database_transaction_log_bytes_used bigint, database_transaction_next_undo_lsn numeric(25, 0));
INSERT dbo.transactions VALUES (1, GETDATE(), 1, 4000000000000000000000001), (1, GETDATE(), 2, 5000000000000000000000001), (1, GETDATE(), 3, 6000000000000000000000001)`)
	second := after("UPDATE dbo.transactions SET database_transaction_next_undo_lsn = 5000000000000000000000000 " +
		"WHERE database_transaction_log_bytes_used = 2")
	if !second.isAheadOf(first) {
		t.Errorf("no progress from %s to %s", first.undoLSN, second.undoLSN)
	}
}
