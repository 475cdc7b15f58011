package archives

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive/archivetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store/storetest"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

func TestRetention_DeletesTheSameBackupsOfADroppedDatabase(t *testing.T) {
	t.Parallel()
	released.Check(t, "retention", func(t *testing.T, r *released.Release) {
		start := time.Date(2026, 11, 1, 1, 0, 0, 0, time.UTC)
		shape := archivetest.Shape{ID: "demo-abc123", Start: start, Days: 1, Databases: 1, LogInterval: 6 * time.Hour}

		a, err := archivetest.Fill(t.Context(), storetest.New(), shape, 1)
		if err != nil {
			t.Fatal(err)
		}

		if _, err := a.Prune(t.Context(), archive.Retention{
			Now:      start.AddDate(0, 2, 0),
			StoreNow: start.AddDate(0, 2, 0),
			Days:     30,
			IsGone:   func(archive.Database) bool { return true },
			Confirm:  confirmPrimary,
		}); err != nil {
			t.Fatal(err)
		}

		if _, err := a.Plan(t.Context(), archive.Request{Database: "db0"}); err == nil {
			r.Broken("old backups go as soon as their database is dropped", "its newest chain stays")
		}
	})
}
