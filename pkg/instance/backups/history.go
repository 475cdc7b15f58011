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

// deleteHistory deletes, in a worker, the oldest hour of the expired backup history in msdb. Such small steps keep msdb
// available. It runs daily, and is repeated soon while expired rows remain.
func (a *archiver) deleteHistory() {
	began := a.monotonicNow()
	a.startBackgroundJob(&a.historyJob, oneDay, time.Hour, func(ctx context.Context) func() {
		var rows []mssql.Row

		err := a.WithSysadmin(ctx, func(conn mssql.Conn) (err error) {
			rows, err = mssql.Rows(conn.Query(ctx, tsql.DeleteBackupHistory(historyDays)))
			return err
		})

		return func() {
			// The statement returns a row if more may be left, with the time up to which it has deleted. If that time
			// is the same as in the last run, nothing was deleted.
			if mayHaveMore := len(rows) > 0; mayHaveMore {
				until := rows[0].Time(tsql.BackupFinish)
				if until.Equal(a.historyDeletedUntil) {
					err = errors.New("sp_delete_backuphistory has left the oldest rows")
				}

				a.historyDeletedUntil = until

				// Pause for as long as this run took, so that msdb is busy for only half of the time.
				now := a.monotonicNow()
				a.historyJob.dueAt = now + (now - began)
			}

			if err != nil {
				a.historyJob.dueAt = a.monotonicNow() + startupDelay
			}

			a.recordProblem("HistoryNotDeleted", backup.SeverityNote, "cannot delete old backup history from msdb",
				"check that msdb has space, and that no session blocks it", err)
		}
	})
}
