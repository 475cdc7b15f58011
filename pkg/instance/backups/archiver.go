//go:build linux

package backups

import (
	"cmp"
	"context"
	"path"
	"reflect"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

const reasonInvalidSchedule = "InvalidSchedule"

// archiver does the backup work for one combination of mode, store and archive. The Scheduler replaces it when one of
// the three changes. Only the loop uses it, except that methods with a context run in workers and read no field that
// changes.
type archiver struct {
	*Scheduler
	ctx    context.Context
	cancel context.CancelFunc
	// pendingWorkers counts the workers whose result the loop has not seen yet.
	pendingWorkers int
	// policy is the newest policy that has this archiver's mode, store and archive.
	policy backup.Policy
	// spoolFolder is the archive's folder in the spool.
	spoolFolder string
	schedule    rules.Schedule
	// needsReplan is true if the plan and the report are out of date. plannedAt is when they were computed.
	needsReplan bool
	plannedAt   time.Duration
	// problemsByReason holds the problems that concern no single database.
	problemsByReason map[string]backup.Problem

	inventory
	jobQueue
	outbox
	storeState
	backgroundJobs
	requests []*request
}

// newArchiver returns an archiver for the scheduler's current policy. Its work ends with ctx or with shutDown.
func newArchiver(ctx context.Context, scheduler *Scheduler) *archiver {
	a := &archiver{
		Scheduler:        scheduler,
		policy:           scheduler.policy,
		spoolFolder:      path.Join(outFolder, scheduler.policy.Archive),
		problemsByReason: map[string]backup.Problem{},
		needsReplan:      true,
	}
	a.ctx, a.cancel = context.WithCancel(ctx)

	return a
}

// isManaged reports whether the operator takes backups and keeps them in a store.
func (a *archiver) isManaged() bool { return a.policy.Mode == backup.ModeManaged }

// shutDown cancels all work of the archiver and fails its requests. The files in the spool stay there.
func (a *archiver) shutDown() {
	a.cancel()
	a.timeline.setArchive(nil)
	a.failRequests(errPolicyChanged)
	a.publishedReport.Store(&report{
		Summary: backup.Summary{Mode: a.Scheduler.policy.Mode, SpoolFiles: len(a.spooledBackups)},
	})
}

// applyPolicy takes over a backup policy that has the same mode, store and archive as the current one. If anything else
// has changed, it has the databases surveyed again and rebuilds the schedule.
func (a *archiver) applyPolicy(policy backup.Policy) {
	if !reflect.DeepEqual(policy, a.policy) {
		a.surveyJob.dueAt = 0
	}

	// A dueAt of zero means "due at once". Every change of the policy causes that, and so renews the schedule.
	if a.isManaged() && (a.schedule.IsZero() || a.surveyJob.dueAt == 0) {
		var err error
		a.schedule, err = rules.NewSchedule(policy)
		a.recordProblem(reasonInvalidSchedule, backup.SeverityFailing, "cannot read the schedule of backups",
			"correct spec.backup", err)
	}

	// The certificates must be saved again for a new recovery key.
	if policy.Recipient != a.policy.Recipient {
		a.certificateSaveErrors = nil
		a.saveCertificatesJob.dueAt = 0
	}

	a.policy = policy
	if a.isManaged() {
		a.refreshCredentials()
	}
}

// startDueWork is one step of the backup loop. It cancels work that must stop, refreshes what is known about the server
// and the store, and starts the backups and background jobs that are due. It returns the pause before the next step.
func (a *archiver) startDueWork() time.Duration {
	// The archiver was shut down. The loop checks again soon, to replace it once its workers have ended.
	if a.ctx.Err() != nil {
		return busyTick
	}

	a.cancelJobsThatMustYield()
	a.reviewRequests()
	a.surveyIfDue()
	a.forgetGroupIfDeposed()
	a.scanSpoolIfDue()

	if a.isManaged() {
		a.beginTerm()
		a.startStoreWork()
		a.resolveUnfinishedBackup()
	}

	// Both the cost of a plan and the number of events that ask for one grow with the number of databases. A server
	// with many databases therefore pauses between two plans.
	hasFewDatabases := len(a.databases) < manyDatabases
	if a.needsReplan && (hasFewDatabases || a.monotonicNow()-a.plannedAt >= shortPause) {
		a.needsReplan = false
		a.plannedAt = a.monotonicNow()
		a.updateCertificateVerdicts()
		a.planBackups()
		a.publishReport()
	}

	// In the mode External, other software takes the backups, so there is nothing to start.
	if a.policy.Mode == backup.ModeExternal {
		return policyInterval
	}

	a.beginJobs()
	a.startBackgroundJobs()

	if len(a.jobs) > 0 {
		return busyTick
	}

	return idleTick
}

const manyDatabases = 100

// startWorker runs work in a new goroutine, with a timeout. The loop then calls the function that work returns, unless
// the archiver was shut down in the meantime. Only that function may change the archiver's state.
func (a *archiver) startWorker(timeout time.Duration, work func(context.Context) (then func())) {
	a.pendingWorkers++
	a.workerCount++
	id := a.workerCount

	a.workers.Go(func() {
		a.Stagger(id)

		ctx, cancel := context.WithTimeout(a.ctx, timeout)
		defer cancel()
		then := work(ctx)
		a.postToLoop(func() {
			a.pendingWorkers--
			a.needsReplan = true
			if a.ctx.Err() == nil {
				then()
			}
		})
	})
}

// backgroundJob is the state of recurring work that never runs twice at the same time.
type backgroundJob struct {
	isRunning bool
	// dueAt is the earliest monotonic time of the next run. Setting it to zero makes the job due at once.
	dueAt time.Duration
}

// isDue reports whether a background job may start: it is not running, and its pause is over.
func (a *archiver) isDue(job *backgroundJob) bool {
	return !job.isRunning && a.monotonicNow() >= job.dueAt
}

// startBackgroundJob runs one round of a recurring job in a worker goroutine, and makes the job due again after pause.
// work does the slow part, and returns a function that the loop then calls to record the result. The job counts as
// running until that call.
func (a *archiver) startBackgroundJob(
	job *backgroundJob,
	pause, timeout time.Duration,
	work func(context.Context) (then func()),
) {
	job.isRunning = true
	job.dueAt = a.monotonicNow() + pause

	a.startWorker(timeout, func(ctx context.Context) func() {
		then := work(ctx)

		return func() {
			job.isRunning = false
			then()
		}
	})
}

// recordProblem shows a problem of the backups as a whole in the status, with the message "WHAT: ERROR". If err is nil,
// it removes the problem instead. reason identifies the problem, so one that persists keeps the time at which it began.
func (a *archiver) recordProblem(reason string, severity backup.Severity, what, remedy string, err error) {
	a.LogOnce("backups: "+reason, err)

	previous, existed := a.problemsByReason[reason]
	if err == nil {
		delete(a.problemsByReason, reason)
		return
	}

	if !existed {
		previous.Since = a.now()
	}

	a.problemsByReason[reason] = backup.Problem{
		Severity: severity,
		Reason:   reason,
		Message:  what + ": " + err.Error(),
		Remedy:   cmp.Or(store.RemedyOf(err), remedy),
		Since:    previous.Since,
	}
}

// currentSituation collects the facts about the server and the store from which package rules decides which backups are
// due.
func (a *archiver) currentSituation() rules.Situation {
	spoolVolume := a.volumes.SpaceFor(v1alpha1.VolumeBackup)
	certificate, awaitsCertificate := a.currentEncryptor()

	return rules.Situation{
		LogVolumeFree:        a.volumes.SpaceFor(v1alpha1.VolumeLog).Free,
		SpoolFree:            spoolVolume.Free,
		SpoolTotal:           spoolVolume.Total,
		Backlog:              a.logBacklog() > a.slots.Interval,
		ArchiveHasOtherOwner: a.hasConflict(),
		Now:                  a.now(),
		Mode:                 a.policy.Mode,
		Commands:             advice.For(a.Config.Namespace, a.Config.Name),
		Slots:                a.slots,
		Epoch:                a.term.Epoch,
		StoreFailure:         a.storeFailure,
		LastForcedTerm:       a.lastForcedTerm,
		Omits:                a.Omit.Has,
		Encrypts:             certificate != "",
		WaitsForEncryption:   awaitsCertificate,
	}
}
