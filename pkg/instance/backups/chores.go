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

// backgroundJobs is the work beside the backups.
type backgroundJobs struct {
	// replicas has other software's backups. They were read after the survey foreignSurvey, and foreignPlanned is true
	// once the plan has considered them.
	foreignJob      backgroundJob
	factsOfReplicas []replicaFacts
	foreignSurvey   int
	foreignScope    surveyScope
	foreignAt       time.Duration
	foreignPlanned  bool

	traceFlagJob, historyJob, hooksJob, retentionJob, unrestoredJob backgroundJob
	// traceFlagSetAtStart is the start of sqlservr that has the trace flag.
	traceFlagSetAtStart int64
	// deletedUntil is the end of the last slice of history that was deleted from msdb.
	deletedUntil time.Time
	// fullTaken is true if a full backup has reached the store since the hooks last ran.
	fullTaken bool

	certificateState
	storeRights
}

// hook is work that belongs to each round of full backups.
type hook struct {
	reason, what string
	run          func(context.Context, spool.Own) error
}

// OnRound registers work for the instance manager of an instance or of the primary. It runs when that takes over, after
// each round of full backups, and at each log interval. A failure is shown with the reason as "cannot WHAT: …", and is
// tried again. Call OnRound before Rounds.
func (s *Scheduler) OnRound(reason, what string, run func(context.Context, spool.Own) error) {
	s.hooks = append(s.hooks, hook{reason: reason, what: what, run: run})
}

func (a *archiver) startBackgroundJobs() {
	a.checkRightsIfDue()

	if a.currentSurvey == 0 || a.serverState.disruption != "" {
		return
	}

	if a.isDue(&a.foreignJob) && len(a.active) > 0 {
		a.readForeign()
	}

	if starts := a.Starts.Load(); starts != a.traceFlagSetAtStart && a.isDue(&a.traceFlagJob) {
		a.traceFlagSetAtStart = starts
		a.startBackgroundJob(&a.traceFlagJob, 0, time.Hour, func(ctx context.Context) func() {
			a.LogOnce("backups: trace flag 3226", a.WithSysadmin(ctx, func(c mssql.Conn) error {
				return c.Exec(ctx, tsql.QuietBackups())
			}))

			return func() {}
		})
	}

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

func (a *archiver) runHooks() {
	roundEnded := a.fullTaken && len(a.wantedData) == 0 && a.dataJob() == nil && a.dataEntry() == nil
	if len(a.hooks) == 0 || a.hooksJob.busy || (!roundEnded && !a.isDue(&a.hooksJob)) {
		return
	}

	a.fullTaken = false
	own := a.own
	a.startBackgroundJob(&a.hooksJob, min(a.policy.LogInterval(), maxHookInterval), time.Hour,
		func(ctx context.Context) func() {
			failures := make([]error, len(a.hooks))
			for i, h := range a.hooks {
				failures[i] = h.run(ctx, own)
			}

			return func() {
				for i, h := range a.hooks {
					a.recordProblem(h.reason, backup.SeverityNote, "cannot "+h.what, "", failures[i])
				}
			}
		})
}
