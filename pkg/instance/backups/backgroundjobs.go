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
	daily = 24 * time.Hour
	// maxHookInterval keeps a long log interval from leaving a new login out of the store for that long.
	maxHookInterval = 5 * time.Minute
	// startupDelay is how long the daily work waits after a start or a promotion.
	startupDelay = 10 * time.Minute
)

// backgroundJobs is the state of the recurring work other than backups and uploads.
type backgroundJobs struct {
	// foreignJob reads the backups of other software from all replicas into factsOfReplicas.
	foreignJob      backgroundJob
	factsOfReplicas []replicaFacts
	// foreignSurvey and foreignScope are the number and the scope of the survey that preceded the last reading.
	foreignSurvey int
	foreignScope  surveyScope
	// foreignAt is when that reading ended, and foreignPlanned is true once the plan has considered it.
	foreignAt      time.Duration
	foreignPlanned bool

	traceFlagJob, historyJob, hooksJob, retentionJob, unrestoredJob backgroundJob
	// traceFlagSetAtStart is the number of the start of sqlservr in which trace flag 3226 was set.
	traceFlagSetAtStart int64
	// deletedUntil is the end of the last slice of history that was deleted from msdb.
	deletedUntil time.Time
	// fullTaken is true if a full backup has reached the store since the hooks last ran.
	fullTaken bool

	certificateState
	storeRights
}

// Hook is work of another package for the instance manager of an instance or of the primary. The work runs when the
// server takes over, after each round of full backups, and at each log interval.
type Hook struct {
	// A failure is shown under Reason as "cannot WHAT: …", and the work is tried again.
	Reason, What string
	Run          func(context.Context, spool.Own) error
}

// startBackgroundJobs starts the background jobs that are due. Most of them wait for a current survey, and do not start
// during a shutdown or a change of the primary.
func (a *archiver) startBackgroundJobs() {
	a.checkRightsIfDue()

	if a.currentSurvey == 0 || a.serverState.disruption != "" {
		return
	}

	if a.isDue(&a.foreignJob) && len(a.active) > 0 {
		a.readForeign()
	}

	a.setTraceFlagIfDue()

	if a.historyJob.next == 0 {
		a.historyJob.next = a.monotonicNow() + startupDelay
	}

	if a.isDue(&a.historyJob) {
		a.deleteHistory()
	}

	a.inspectCertificatesIfDue()

	if a.isManaged() && a.ownsArchive() && a.isStoreReady() {
		a.noteUnrestored(&a.unrestoredJob)
		a.runHooks()
		a.saveCertificatesIfDue()
		a.expireIfDue()
	}
}

// setTraceFlagIfDue sets trace flag 3226 once after each start of sqlservr. The flag keeps successful
// backups out of the error log.
func (a *archiver) setTraceFlagIfDue() {
	starts := a.Starts.Load()
	if starts == a.traceFlagSetAtStart || !a.isDue(&a.traceFlagJob) {
		return
	}

	a.traceFlagSetAtStart = starts
	a.startBackgroundJob(&a.traceFlagJob, 0, time.Hour, func(ctx context.Context) func() {
		err := a.WithSysadmin(ctx, func(conn mssql.Conn) error {
			return conn.Exec(ctx, tsql.QuietBackups())
		})
		a.LogOnce("backups: trace flag 3226", err)

		return func() {}
	})
}

// runHooks runs the registered hooks when their interval has passed, or when a round of full backups has just ended.
func (a *archiver) runHooks() {
	if len(a.deps.Hooks) == 0 || a.hooksJob.busy {
		return
	}

	hasPendingDataBackup := len(a.wantedData) > 0 || a.dataJob() != nil || a.dataEntry() != nil
	roundEnded := a.fullTaken && !hasPendingDataBackup
	if !roundEnded && !a.isDue(&a.hooksJob) {
		return
	}

	a.fullTaken = false
	own := a.own
	pause := min(a.policy.LogInterval(), maxHookInterval)

	a.startBackgroundJob(&a.hooksJob, pause, time.Hour, func(ctx context.Context) func() {
		failures := make([]error, len(a.deps.Hooks))
		for i, hook := range a.deps.Hooks {
			failures[i] = hook.Run(ctx, own)
		}

		return func() {
			for i, hook := range a.deps.Hooks {
				a.recordProblem(hook.Reason, backup.SeverityNote, "cannot "+hook.What, "", failures[i])
			}
		}
	})
}
