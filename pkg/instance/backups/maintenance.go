//go:build linux

package backups

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

const (
	oneDay = 24 * time.Hour
	// maxHookInterval keeps a long log interval from leaving a new login out of the store for that long.
	maxHookInterval = 5 * time.Minute
	// startupDelay is how long the daily work waits after a start or a promotion.
	startupDelay = 10 * time.Minute
)

// maintenance does the small recurring jobs: it sets a trace flag, cleans msdb, runs the hooks of other packages,
// repairs the archive's small objects, and looks for the archives of earlier servers with the same name.
type maintenance struct {
	*loopState

	inventory *inventory
	store     *storeConnection
	queue     *jobQueue

	traceFlagJob, historyJob, hooksJob backgroundJob
	predecessors                       predecessorCheck
	repair                             repairState
	// startCountAtTraceFlag is the number of the start of sqlservr in which trace flag 3226 was set.
	startCountAtTraceFlag int64
	// historyDeletedUntil is the end of the last slice of history that was deleted from msdb.
	historyDeletedUntil time.Time
	// fullStoredSinceHooks is true if a full backup has reached the store since the hooks last ran.
	fullStoredSinceHooks bool
}

// Hook is work of another package for the instance manager of an instance or of the primary. The work runs when the
// server takes over, after each round of full backups, and at each log interval.
type Hook struct {
	// A failure is shown under Reason as "cannot WHAT: …", and the work is tried again.
	Reason, What string
	Run          func(context.Context, spool.OwnStore) error
}

// setTraceFlagIfDue sets trace flag 3226, which keeps successful backups out of the error log. SQL Server forgets the
// flag when it stops, so it is set once after each start.
func (m *maintenance) setTraceFlagIfDue() {
	startCount := m.Starts.Load()
	if startCount == m.startCountAtTraceFlag || !m.isDue(&m.traceFlagJob) {
		return
	}

	m.startCountAtTraceFlag = startCount
	m.startBackgroundJob(&m.traceFlagJob, 0, time.Hour, func(ctx context.Context) func() {
		err := m.WithSysadmin(ctx, func(conn mssql.Conn) error {
			return conn.Exec(ctx, tsql.QuietBackups())
		})
		m.LogOnce("backups: trace flag 3226", err)

		return func() {}
	})
}

// runHooks runs the work that other packages have registered, such as saving the server's logins to the store. It does
// so at intervals, and when the last backup of a round of full backups has reached the store. A hook that fails is
// shown as a problem in the status.
func (m *maintenance) runHooks() {
	if len(m.deps.Hooks) == 0 || m.hooksJob.isRunning {
		return
	}

	roundEnded := m.fullStoredSinceHooks && !m.queue.hasPendingDataBackup()
	if !roundEnded && !m.isDue(&m.hooksJob) {
		return
	}

	m.fullStoredSinceHooks = false
	ownStore := m.store.own
	pause := min(m.policy.LogInterval(), maxHookInterval)

	m.startBackgroundJob(&m.hooksJob, pause, time.Hour, func(ctx context.Context) func() {
		failures := make([]error, len(m.deps.Hooks))
		for i, hook := range m.deps.Hooks {
			failures[i] = hook.Run(ctx, ownStore)
		}

		return func() {
			for i, hook := range m.deps.Hooks {
				m.recordProblem(hook.Reason, backup.SeverityNote, "cannot "+hook.What, "", failures[i])
			}
		}
	})
}
