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
	// folder is the archive's folder in the spool.
	folder   string
	schedule rules.Schedule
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

func newArchiver(ctx context.Context, scheduler *Scheduler) *archiver {
	a := &archiver{
		Scheduler:        scheduler,
		policy:           scheduler.policy,
		folder:           path.Join(outFolder, scheduler.policy.Archive),
		problemsByReason: map[string]backup.Problem{},
		needsReplan:      true,
	}
	a.ctx, a.cancel = context.WithCancel(ctx)

	return a
}

func (a *archiver) isManaged() bool { return a.policy.Mode == backup.ModeManaged }

// shutDown cancels all work of the archiver and fails its requests. The files in the spool stay there.
func (a *archiver) shutDown() {
	a.cancel()
	a.timeline.setArchive(nil)
	a.failRequests(errPolicyChanged)
	a.published.Store(&report{Summary: backup.Summary{Mode: a.Scheduler.policy.Mode, SpoolFiles: len(a.entries)}})
}

// applyPolicy takes over the settings that can change without a new archiver.
func (a *archiver) applyPolicy(policy backup.Policy) {
	if !reflect.DeepEqual(policy, a.policy) {
		a.surveyJob.next = 0
	}

	// A change of the policy has just made the survey due, so a due survey also renews the schedule.
	hasNoSchedule := a.schedule == (rules.Schedule{})
	if a.isManaged() && (hasNoSchedule || a.surveyJob.next == 0) {
		var err error
		a.schedule, err = rules.NewSchedule(policy)
		a.recordProblem("InvalidSchedule", backup.SeverityFailing, "cannot read the schedule of backups",
			"correct spec.backup", err)
	}

	// The certificates must be saved again for a new recovery key.
	if policy.Recipient != a.policy.Recipient {
		a.saveResults = nil
		a.saveCertificatesJob.next = 0
	}

	a.policy = policy
	if a.isManaged() {
		a.refreshCredentials()
	}
}

// startDueWork starts the work that is due, and returns the pause before the loop's next step.
func (a *archiver) startDueWork() time.Duration {
	if a.ctx.Err() != nil {
		return busyTick
	}

	a.cancelJobsThatMustYield()
	a.closeStalledRequests()
	a.surveyIfDue()
	a.forgetGroupIfDeposed()
	a.scanIfDue()

	if a.isManaged() {
		a.beginTerm()
		a.startStoreWork()
		a.recoverEntries()
	}

	// Both the cost of a plan and the number of events that ask for one grow with the number of databases. A server
	// with many databases therefore pauses between two plans.
	hasFewDatabases := len(a.databases) < manyDatabases
	if a.needsReplan && (hasFewDatabases || a.monotonicNow()-a.plannedAt >= shortPause) {
		a.needsReplan = false
		a.plannedAt = a.monotonicNow()
		a.judgeCertificates()
		a.planBackups()
		a.publishReport()
	}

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
	busy bool
	// next is the earliest monotonic time of the next run. Setting it to zero makes the job due at once.
	next time.Duration
}

func (a *archiver) isDue(job *backgroundJob) bool { return !job.busy && a.monotonicNow() >= job.next }

// startBackgroundJob runs work in a worker, and marks the job as busy until the loop has the result. The job is due
// again after the pause, unless the function that work returns sets another time.
func (a *archiver) startBackgroundJob(
	job *backgroundJob,
	pause, timeout time.Duration,
	work func(context.Context) (then func()),
) {
	job.busy = true
	job.next = a.monotonicNow() + pause

	a.startWorker(timeout, func(ctx context.Context) func() {
		then := work(ctx)

		return func() {
			job.busy = false
			then()
		}
	})
}

// recordProblem records a problem that concerns no single database, with the message "WHAT: ERROR". If err is nil, it
// clears the problem with that reason. A problem that persists keeps the time at which it began.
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

// currentSituation collects the facts about the server and the store that package rules decides on.
func (a *archiver) currentSituation() rules.Situation {
	spoolVolume := a.space.SpaceFor(v1alpha1.VolumeBackup)
	certificate, awaitsCertificate := a.currentEncryptor()

	return rules.Situation{
		Free:       a.space.SpaceFor(v1alpha1.VolumeLog).Free,
		SpoolFree:  spoolVolume.Free,
		SpoolTotal: spoolVolume.Total,
		Backlog:    a.logBacklog() > a.slots.Interval,
		Conflict:   a.hasConflict(),
		Now:        a.now(),
		Mode:       a.policy.Mode,
		Commands:   advice.For(a.Config.Namespace, a.Config.Name),
		Slots:      a.slots,
		Epoch:      a.term.Epoch,
		Store:      a.storeFailure,
		Forced:     a.lastForcedTerm,
		Omits:      a.Omit.Has,
		Encrypts:   certificate != "",
		Held:       awaitsCertificate,
	}
}
