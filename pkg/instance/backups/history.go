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

// historyDays is how long msdb keeps its history. B7 needs 14 days, and the condition DatabasesBackedUp 8.
const historyDays = 36

// deleteHistory deletes the oldest hour of msdb's expired history. While more is left, it works for half of the time.
func (a *archiver) deleteHistory() {
	began := a.monotonicNow()
	a.startBackgroundJob(&a.historyJob, daily, time.Hour, func(ctx context.Context) func() {
		var more []mssql.Row
		err := a.WithSysadmin(ctx, func(c mssql.Conn) (err error) {
			more, err = mssql.Rows(c.Query(ctx, tsql.DeleteBackupHistory(historyDays)))
			return err
		})

		return func() {
			if len(more) > 0 {
				until := more[0].Time(tsql.BackupFinish)
				if until.Equal(a.deletedUntil) {
					err = errors.New("sp_delete_backuphistory has left the oldest rows")
				}

				a.deletedUntil, a.historyJob.next = until, 2*a.monotonicNow()-began
			}

			if err != nil {
				a.historyJob.next = a.monotonicNow() + startupDelay
			}

			a.recordProblem("HistoryNotDeleted", backup.SeverityNote, "cannot delete old backup history from msdb",
				"check that msdb has space, and that no session blocks it", err)
		}
	})
}
