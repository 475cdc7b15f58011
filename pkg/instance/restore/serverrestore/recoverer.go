//go:build linux

package serverrestore

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/objects/serverobjects"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/restore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// The pauses between two steps: while databases are restored, while the server or the group is waited
	// for, and after an obstacle.
	pauseWhileRestoring = 250 * time.Millisecond
	pauseWhileWaiting   = 2 * time.Second
	pauseAfterObstacle  = 20 * time.Second
	// stepTimeout bounds one step. The longest is the plan for thousands of databases.
	stepTimeout = 30 * time.Minute
	// maxToJoin bounds [Recoverer.ToJoin].
	maxToJoin = 10
)

// Deps holds what a Recoverer needs from the rest of the instance manager.
type Deps struct {
	Site *spool.Site
	// Restore starts, continues or cancels the restore of one database, and does not wait.
	Restore func(ag.RestoreTask) ag.TaskAnswer
	// Follow is Restore for a database of a standby.
	Follow func(restore.Follow) (ag.TaskAnswer, restore.FollowStatus)
	// RecordLostDatabase records a database that existed and is not restored, so that no empty one is
	// created in its place.
	RecordLostDatabase func(name, family string) error
}

// Recoverer carries out the task recover. It is safe for concurrent use.
type Recoverer struct {
	*local.Server
	deps Deps
	wake local.Wake
	// record is nil unless the volume has one. A record is not changed once it is stored here.
	record      atomic.Pointer[record]
	metricTimes atomic.Pointer[standbyTimes]

	mu sync.Mutex
	// task is the newest one.
	task ag.RecoverTask
	// report is the result of the last step. reportedStep and reportedSet are the Step and the Set of the task that the
	// step has worked on.
	report       backup.RecoveryReport
	reportedStep ag.RecoverStep
	reportedSet  string
	// keptOutside has the databases whose declarations keep them outside the group.
	keptOutside []string
	// passwords are those that return to the operator, once this run has read them. They never reach the volume.
	passwords map[string]ag.Password

	// Only the loop uses the remaining fields. recordErr is why the volume's record could not be read.
	recordErr error
	// objects is nil until they were read in this run, and again when they are no longer needed.
	objects *serverplan.Objects
	// prerequisitesRestored is true once this run has restored the certificates and logins, and dependentsRestored once
	// it has restored the objects that refer to databases.
	prerequisitesRestored, dependentsRestored bool
	// lastAnswers has, by index, the last answer about each database that this run has asked for.
	lastAnswers map[int]*ag.TaskAnswer
	follower    follower
}

// New returns a Recoverer that makes progress only while Loop runs.
func New(server *local.Server, deps Deps) *Recoverer {
	r := &Recoverer{Server: server, deps: deps, wake: local.NewWake(), lastAnswers: map[int]*ag.TaskAnswer{}}
	r.follower = follower{statuses: map[string]restore.FollowStatus{}, failedAt: map[string]time.Time{}}
	if deps.Site.Disk != nil {
		found, err := readRecord(deps.Site.Disk)
		r.record.Store(found)
		r.recordErr = err
	}

	return r
}

// Ask hands a task for the restore of a whole server to the loop, and returns the newest report. It does not wait.
func (r *Recoverer) Ask(task ag.RecoverTask) ag.TaskAnswer {
	r.mu.Lock()
	defer r.mu.Unlock()

	// The last report can be about an earlier task, with another step or another set of server objects.
	reportIsForTask := r.reportedStep == task.Step && r.reportedSet == task.Set
	certificatesInstalled := task.Step == ag.RecoverCertificates && reportIsForTask &&
		r.report.Stage == backup.RecoveryDone
	// Wake the loop for every check, and for a changed task. Certificates that are installed need no second run.
	if task.Step == ag.RecoverCheck || (!certificatesInstalled && !reflect.DeepEqual(task, r.task)) {
		r.task = task
		r.wake.Signal()
	}

	report := r.report
	if !reportIsForTask {
		report = planningReport("reading the backups")
	}

	return ag.TaskAnswer{State: ag.TaskRunning, Step: report.Step, Recovery: &report, Passwords: r.passwords}
}

// Loop runs the steps of a server's restore until ctx ends. It publishes a report after each step, and then waits for
// the step's pause or for a new task.
func (r *Recoverer) Loop(ctx context.Context) {
	for {
		r.mu.Lock()
		task := r.task
		r.mu.Unlock()

		limited, cancel := context.WithTimeout(ctx, stepTimeout)
		report, pause := r.runStep(limited, task)
		cancel()

		r.publishReport(task, report)

		nextStep := time.NewTimer(pause)
		if pause == 0 {
			nextStep.Stop() // Only a new task causes another step.
		}

		select {
		case <-ctx.Done():
			return
		case <-r.wake:
		case <-nextStep.C:
		}
	}
}

// publishReport stores the report of a step, along with the task that it answers, for Ask to return. It also forgets a
// task whose certificates are installed, so that its recovery key does not stay in memory.
func (r *Recoverer) publishReport(task ag.RecoverTask, report backup.RecoveryReport) {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.reportedStep = task.Step
	r.reportedSet = task.Set
	r.report = report

	isStillNewest := r.task.Step == task.Step && r.task.Set == task.Set
	if task.Step == ag.RecoverCertificates && isStillNewest && report.Stage == backup.RecoveryDone {
		r.task = ag.RecoverTask{} // The recovery key in the task is no longer needed.
	}
}

// runStep does the next piece of a server's restore, and turns its result or error into a report. The duration is the
// pause before the next step. Zero means that the loop waits for another task.
func (r *Recoverer) runStep(ctx context.Context, task ag.RecoverTask) (backup.RecoveryReport, time.Duration) {
	// Only the last stage, in which the databases join the group, continues without a task.
	rec := r.record.Load()
	if task.Step == "" && (rec == nil || rec.Stage != backup.RecoveryJoining) {
		return backup.RecoveryReport{}, 0
	}

	view := r.View.Snapshot()
	roleIsUnknown := r.Config.Group != "" && !view.LocalKnown
	if !view.HasAcceptedLogin || !view.Serving() || roleIsUnknown {
		return planningReport("waiting for SQL Server on " + r.Identity.Pod), pauseWhileWaiting
	}

	report, err := r.dispatchTask(ctx, task, rec)
	r.LogOnce("restore of the server", err)

	if refusal, ok := errors.AsType[*serverplan.Refusal](err); ok {
		report = r.buildReport()
		report.Obstacles = []backup.Obstacle{refusal.Obstacle}
		// If the refusal is about a newer archive, the report names that archive.
		report.Archive = cmp.Or(report.Archive, refusal.Newer)
		report.Archives = refusal.Archives

		return report, pauseAfterObstacle
	}

	if err != nil {
		report = r.buildReport()
		report.Step = "trying again after an error: " + err.Error()

		return report, pauseWhileWaiting
	}

	// To a new resource, the data that a deleted one has restored on this volume is existing data.
	rec = r.record.Load()

	restoredForOtherResource := rec != nil && rec.UID != r.Config.UID && !rec.isRestoring()
	if restoredForOtherResource && task.Step == ag.RecoverRestore {
		report = backup.RecoveryReport{Stage: backup.RecoveryHasData}
	}

	return report, pauseAfterStep(rec, task, report)
}

// pauseAfterStep returns how long the loop of a server's restore waits after a successful step. The pause is short
// while databases are being restored. Zero means that it waits for another task. rec is nil if no restore has begun.
func pauseAfterStep(rec *record, task ag.RecoverTask, report backup.RecoveryReport) time.Duration {
	if rec == nil || rec.Stage == backup.RecoveryDone {
		return 0
	}

	taskDrivesRestores := task.Step == ag.RecoverRestore || task.Step == ag.RecoverFinish
	if rec.isRestoring() && !taskDrivesRestores {
		return 0
	}

	if report.Stage != backup.RecoveryRestoring {
		return pauseWhileWaiting
	}

	// A standby that has loaded its databases only waits for new backups, until its cutover.
	isIdleStandby := rec.isFollowing() && task.Cutover == nil && report.Standby.State != backup.StandbyLoading
	if isIdleStandby {
		return pauseWhileWaiting
	}

	return pauseWhileRestoring
}

// dispatchTask chooses the work for a task by its step and the stage of the record, and does it. rec is nil if no
// recovery has begun on this volume.
func (r *Recoverer) dispatchTask(ctx context.Context, task ag.RecoverTask, rec *record) (backup.RecoveryReport, error) {
	var err error
	switch {
	case task.Step == ag.RecoverCheck:
		return r.checkForData(ctx)
	case task.Step == ag.RecoverCertificates:
		return r.installCertificates(ctx, task)
	// RecoverFinish asks to end the restore with the databases that it has so far.
	case rec == nil && task.Step == ag.RecoverFinish:
		return backup.RecoveryReport{Stage: backup.RecoveryEmpty}, nil
	case rec == nil:
		return r.beginRecovery(ctx, task)
	case rec.Stage == backup.RecoveryJoining:
		err = r.finishAfterJoin(ctx)
	case !rec.isRestoring(): // The recovery is done.
	case task.Step == ag.RecoverFinish && rec.isFollowing():
		err = newObstacle(backup.ObstacleVolume, "",
			"the data volume of %s is that of a standby, which opens only with a cutover", r.Identity.Pod)
	case task.Step == ag.RecoverFinish:
		err = r.cancelUnfinished(ctx)
	default:
		err = r.advanceRestore(ctx, task)
	}

	return r.buildReport(), err
}

// updateRecord applies a change to a copy of the restore's record, saves that on the disk, and makes it the current
// record.
func (r *Recoverer) updateRecord(change func(*record)) error {
	next := r.record.Load().clone()
	change(next)

	return r.storeRecord(next)
}

func (r *Recoverer) storeRecord(rec *record) error {
	err := writeRecord(r.deps.Site.Disk, rec)
	if err == nil {
		r.record.Store(rec)
	}

	return err
}

// withSetWriter opens a sysadmin session, and calls work with a writer for server objects such as logins and jobs.
// refused has a message for each object that SQL Server has refused.
func (r *Recoverer) withSetWriter(
	ctx context.Context,
	work func(*serverobjects.SetWriter) error,
) (refused []string, err error) {
	session := r.NewSysadminSession()
	defer session.Close()

	conn, err := session.Open(ctx)
	if err != nil {
		return nil, err
	}

	writer := serverobjects.SetWriter{Conn: conn, Dial: r.DialSysadmin}
	err = work(&writer)

	return writer.Refused, err
}

// ToJoin returns the next restored databases that are to join the group.
func (r *Recoverer) ToJoin() (names []string) {
	if rec := r.record.Load(); rec != nil {
		all := rec.indexesToJoin()
		for _, i := range all[:min(len(all), maxToJoin)] {
			names = append(names, rec.Plan.Databases[i].Name)
		}
	}

	return names
}

// AllowsJoin reports whether the task's database was restored with the server, and may join the group whatever its
// size. The user's request for the restore counts as consent to that.
func (r *Recoverer) AllowsJoin(task ag.DatabaseTask) bool {
	rec := r.record.Load()
	if rec == nil {
		return false
	}

	awaitsJoin := slices.ContainsFunc(rec.indexesToJoin(), func(i int) bool {
		return strings.EqualFold(rec.Plan.Databases[i].Name, task.Name)
	})
	if !awaitsJoin {
		return false
	}

	// The database is declared to stay outside, and no user has asked for it by name (PersonAgreed). Remember that, so
	// that the restore stops waiting for it to join.
	if task.StaysOutsideGroup && !task.PersonAgreed {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.keptOutside = append(r.keptOutside, task.Name)
	}

	return !task.StaysOutsideGroup
}

// LoginObjectName returns the name of the SQLServerLogin that had a restored login, or "".
func (r *Recoverer) LoginObjectName(sid string) string {
	if rec := r.record.Load(); rec != nil {
		return rec.Objects[sid]
	}

	return ""
}
