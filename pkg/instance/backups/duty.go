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

// archiver is the work under one mode, store and archive. Only the loop uses it, unless a method takes a context: those
// run in workers and read nothing that changes.
type archiver struct {
	*Scheduler
	ctx    context.Context
	cancel context.CancelFunc
	// pendingWorkers counts the workers whose result the loop has not seen yet.
	pendingWorkers int
	// policy is the newest one with this duty's mode, store and archive. folder is the archive's folder in the spool.
	policy   backup.Policy
	folder   string
	schedule rules.Schedule
	// needsReplan is true if the plan and the report are out of date, and plannedAt is when they were made.
	needsReplan bool
	plannedAt   time.Duration
	// problemsByReason are the problems that concern no single database, by reason.
	problemsByReason map[string]backup.Problem

	inventory
	jobQueue
	outbox
	storeState
	backgroundJobs
	requests []*request
}

func newArchiver(ctx context.Context, k *Scheduler) *archiver {
	d := &archiver{
		Scheduler:        k,
		policy:           k.policy,
		folder:           path.Join(outFolder, k.policy.Archive),
		problemsByReason: map[string]backup.Problem{},
		needsReplan:      true,
	}
	d.ctx, d.cancel = context.WithCancel(ctx)

	return d
}

func (a *archiver) isManaged() bool { return a.policy.Mode == backup.ModeManaged }

// shutDown cancels all work. What is in the spool stays there.
func (a *archiver) shutDown() {
	a.cancel()
	a.timeline.setArchive(nil)
	a.failRequests(errPolicyChanged)
	a.published.Store(&report{Summary: backup.Summary{Mode: a.Scheduler.policy.Mode, SpoolFiles: len(a.entries)}})
}

// applyPolicy takes over the settings that can change within a duty.
func (a *archiver) applyPolicy(p backup.Policy) {
	if !reflect.DeepEqual(p, a.policy) {
		a.surveyJob.next = 0
	}

	if first := a.schedule == (rules.Schedule{}); a.isManaged() && (first || a.surveyJob.next == 0) {
		var err error
		a.schedule, err = rules.NewSchedule(p)
		a.recordProblem("InvalidSchedule", backup.SeverityFailing, "cannot read the schedule of backups",
			"correct spec.backup", err)
	}

	if p.Recipient != a.policy.Recipient { // the certificates must be saved for the new recovery key
		a.saveResults = nil
		a.saveCertificatesJob.next = 0
	}

	a.policy = p
	if a.isManaged() {
		a.refreshCredentials()
	}
}

// startDueWork starts the work that is due, and returns the pause before the next step.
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

	// Both take time in proportion to the number of databases, and so does the number of events.
	if n := len(a.databases); a.needsReplan && (n < manyDatabases || a.monotonicNow()-a.plannedAt >= shortPause) {
		a.needsReplan, a.plannedAt = false, a.monotonicNow()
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

// startWorker runs work in a worker. The loop then calls the function that work returns, unless the duty has ended.
func (a *archiver) startWorker(limit time.Duration, work func(context.Context) (then func())) {
	a.pendingWorkers++
	a.workerCount++
	id := a.workerCount

	a.workers.Go(func() {
		a.Stagger(id)

		ctx, cancel := context.WithTimeout(a.ctx, limit)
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

// backgroundJob is work of which one run is underway at a time.
type backgroundJob struct {
	busy bool
	// next is the earliest time of its next run.
	next time.Duration
}

func (a *archiver) isDue(c *backgroundJob) bool { return !c.busy && a.monotonicNow() >= c.next }

// startBackgroundJob runs a chore, and allows its next run after the pause, unless the result sets another time.
func (a *archiver) startBackgroundJob(
	c *backgroundJob,
	pause, limit time.Duration,
	work func(context.Context) (then func()),
) {
	c.busy, c.next = true, a.monotonicNow()+pause
	a.startWorker(limit, func(ctx context.Context) func() {
		then := work(ctx)

		return func() {
			c.busy = false
			then()
		}
	})
}

// recordProblem records the failure of work that concerns no single database, or its end if err is nil.
func (a *archiver) recordProblem(reason string, severity backup.Severity, what, remedy string, err error) {
	a.LogOnce("backups: "+reason, err)

	old, known := a.problemsByReason[reason]
	if err == nil {
		delete(a.problemsByReason, reason)
		return
	}

	if !known {
		old.Since = a.now()
	}

	a.problemsByReason[reason] = backup.Problem{
		Severity: severity,
		Reason:   reason,
		Message:  what + ": " + err.Error(),
		Remedy:   cmp.Or(store.RemedyOf(err), remedy),
		Since:    old.Since,
	}
}

// currentSituation is the input of the rules.
func (a *archiver) currentSituation() rules.Situation {
	room := a.space.Of(v1alpha1.VolumeBackup)
	certificate, held := a.currentEncryptor()

	return rules.Situation{
		Free:       a.space.Of(v1alpha1.VolumeLog).Free,
		SpoolFree:  room.Free,
		SpoolTotal: room.Total,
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
		Held:       held,
	}
}
