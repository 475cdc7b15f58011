//go:build linux

package backups

import (
	"context"
	"errors"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// historyDays is how long msdb keeps its backup history. Detecting the backups of other software needs 14 days (B7),
// and the condition DatabasesBackedUp needs 8.
const historyDays = 36

// deleteHistory deletes the oldest hour of the expired backup history in msdb. It runs daily, and more often while
// expired rows remain.
func (a *archiver) deleteHistory() {
	began := a.monotonicNow()
	a.startBackgroundJob(&a.historyJob, daily, time.Hour, func(ctx context.Context) func() {
		var rows []mssql.Row

		err := a.WithSysadmin(ctx, func(conn mssql.Conn) (err error) {
			rows, err = mssql.Rows(conn.Query(ctx, tsql.DeleteBackupHistory(historyDays)))
			return err
		})

		return func() {
			if mayHaveMore := len(rows) > 0; mayHaveMore {
				until := rows[0].Time(tsql.BackupFinish)
				if until.Equal(a.deletedUntil) {
					err = errors.New("sp_delete_backuphistory has left the oldest rows")
				}

				a.deletedUntil = until

				// Pause for as long as this run took, so that msdb is busy for only half of the time.
				now := a.monotonicNow()
				a.historyJob.next = now + (now - began)
			}

			if err != nil {
				a.historyJob.next = a.monotonicNow() + startupDelay
			}

			a.recordProblem("HistoryNotDeleted", backup.SeverityNote, "cannot delete old backup history from msdb",
				"check that msdb has space, and that no session blocks it", err)
		}
	})
}
