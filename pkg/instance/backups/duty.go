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
	// running counts the workers whose result the loop has not seen yet.
	running int
	// policy is the newest one with this duty's mode, store and archive. folder is the archive's folder in the spool.
	policy   backup.Policy
	folder   string
	schedule rules.Schedule
	// changed is true if the plan and the report are out of date, and plannedAt is when they were made.
	changed   bool
	plannedAt time.Duration
	// troubles are the problems that concern no single database, by reason.
	troubles map[string]backup.Problem

	inventory
	lanes
	outbox
	catalog
	backgroundJobs
	requests []*request
}

func newArchiver(ctx context.Context, k *Scheduler) *archiver {
	d := &archiver{
		Scheduler: k,
		policy:    k.policy,
		folder:    path.Join(outFolder, k.policy.Archive),
		troubles:  map[string]backup.Problem{},
		changed:   true,
	}
	d.ctx, d.cancel = context.WithCancel(ctx)

	return d
}

func (d *archiver) managed() bool { return d.policy.Mode == backup.ModeManaged }

// end cancels all work. What is in the spool stays there.
func (d *archiver) end() {
	d.cancel()
	d.timeline.use(nil)
	d.failRequests(errPolicyChanged)
	d.published.Store(&report{Summary: backup.Summary{Mode: d.Scheduler.policy.Mode, SpoolFiles: len(d.entries)}})
}

// follow takes over the settings that can change within a duty.
func (d *archiver) follow(p backup.Policy) {
	if !reflect.DeepEqual(p, d.policy) {
		d.survey.next = 0
	}

	if first := d.schedule == (rules.Schedule{}); d.managed() && (first || d.survey.next == 0) {
		var err error
		d.schedule, err = rules.NewSchedule(p)
		d.trouble("InvalidSchedule", backup.SeverityFailing, "cannot read the schedule of backups",
			"correct spec.backup", err)
	}

	if p.Recipient != d.policy.Recipient { // the certificates must be saved for the new recovery key
		d.unsaved = nil
		d.certify.next = 0
	}

	d.policy = p
	if d.managed() {
		d.connect()
	}
}

// step starts the work that is due, and returns the pause before the next step.
func (d *archiver) step() time.Duration {
	if d.ctx.Err() != nil {
		return busyTick
	}

	d.watchJobs()
	d.watchRequests()
	d.surveyIfDue()
	d.forgetGroupIfDeposed()
	d.scanIfDue()

	if d.managed() {
		d.beginTerm()
		d.useStore()
		d.recoverEntries()
	}

	// Both take time in proportion to the number of databases, and so does the number of events.
	if n := len(d.databases); d.changed && (n < manyDatabases || d.mono()-d.plannedAt >= idleTick) {
		d.changed, d.plannedAt = false, d.mono()
		d.judgeCertificates()
		d.plan()
		d.publish()
	}

	if d.policy.Mode == backup.ModeExternal {
		return policyEvery
	}

	d.beginJobs()
	d.startBackgroundJobs()

	if len(d.jobs) > 0 {
		return busyTick
	}

	return restTick
}

const manyDatabases = 100

// spawn runs work in a worker. The loop then calls the function that work returns, unless the duty has ended.
func (d *archiver) spawn(limit time.Duration, work func(context.Context) (then func())) {
	d.running++
	d.spawned++
	id := d.spawned

	d.workers.Go(func() {
		d.Stagger(id)

		ctx, cancel := context.WithTimeout(d.ctx, limit)
		defer cancel()
		then := work(ctx)
		d.post(func() {
			d.running--
			d.changed = true
			if d.ctx.Err() == nil {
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

func (d *archiver) isDue(c *backgroundJob) bool { return !c.busy && d.mono() >= c.next }

// start runs a chore, and allows its next run after the pause, unless the result sets another time.
func (d *archiver) start(c *backgroundJob, pause, limit time.Duration, work func(context.Context) (then func())) {
	c.busy, c.next = true, d.mono()+pause
	d.spawn(limit, func(ctx context.Context) func() {
		then := work(ctx)

		return func() {
			c.busy = false
			then()
		}
	})
}

// trouble records the failure of work that concerns no single database, or its end if err is nil.
func (d *archiver) trouble(reason string, severity backup.Severity, what, remedy string, err error) {
	d.LogOnce("backups: "+reason, err)

	old, known := d.troubles[reason]
	if err == nil {
		delete(d.troubles, reason)
		return
	}

	if !known {
		old.Since = d.now()
	}

	d.troubles[reason] = backup.Problem{
		Severity: severity,
		Reason:   reason,
		Message:  what + ": " + err.Error(),
		Remedy:   cmp.Or(store.RemedyOf(err), remedy),
		Since:    old.Since,
	}
}

// situation is the input of the rules.
func (d *archiver) situation() rules.Situation {
	room := d.space.Of(v1alpha1.VolumeBackup)
	certificate, held := d.encryptor()

	return rules.Situation{
		Free:       d.space.Of(v1alpha1.VolumeLog).Free,
		SpoolFree:  room.Free,
		SpoolTotal: room.Total,
		Backlog:    d.backlog() > d.slots.Interval,
		Conflict:   d.conflicted(),
		Now:        d.now(),
		Mode:       d.policy.Mode,
		Commands:   advice.For(d.Config.Namespace, d.Config.Name),
		Slots:      d.slots,
		Epoch:      d.term.Epoch,
		Store:      d.storeFailure,
		Forced:     d.forced,
		Omits:      d.Omit.Has,
		Encrypts:   certificate != "",
		Held:       held,
	}
}
