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
	Follow func(restore.Follow) (ag.TaskAnswer, restore.Standing)
	// Lost records a database that existed and is not restored, so that no empty one is created in its place.
	Lost func(name, family string) error
}

// Recoverer carries out the task recover. It is safe for concurrent use.
type Recoverer struct {
	*local.Server
	deps Deps
	wake local.Wake
	// record is nil unless the volume has one. A record is not changed once it is here.
	record atomic.Pointer[record]
	times  atomic.Pointer[standbyTimes]

	mu sync.Mutex
	// task is the newest one. report is the result of the last step, which was for a task of the kind answered.
	task         ag.RecoverTask
	reportedStep ag.RecoverStep
	// reportedSet is the Set of that task.
	reportedSet string
	report      backup.RecoveryReport
	// keptOutside has the databases whose declarations keep them outside the group.
	keptOutside []string

	// Only the loop uses the rest.
	recordErr error
	// objects is nil until they were read in this run, and again when they are no longer needed.
	objects *serverplan.Objects
	// prepared is true once this run has restored the certificates and logins, and settled once it has
	// done the rest of the objects.
	prepared, dependentsRestored bool
	// progress has, by index, the last answer about each database that this run has asked for.
	progress map[int]*ag.TaskAnswer
	follower follower
}

// New returns a Recoverer that makes progress only while Rounds runs.
func New(server *local.Server, deps Deps) *Recoverer {
	r := &Recoverer{Server: server, deps: deps, wake: local.NewWake(), progress: map[int]*ag.TaskAnswer{}}
	r.follower = follower{standings: map[string]restore.Standing{}, failedAt: map[string]time.Time{}}
	if deps.Site.Disk != nil {
		found, err := readRecord(deps.Site.Disk)
		r.record.Store(found)
		r.recordErr = err
	}

	return r
}

// Ask passes a task to the loop, and returns the newest report. It does not wait.
func (r *Recoverer) Ask(t ag.RecoverTask) ag.TaskAnswer {
	r.mu.Lock()
	defer r.mu.Unlock()

	installed := t.Step == ag.RecoverCertificates &&
		r.reportedStep == t.Step &&
		r.reportedSet == t.Set &&
		r.report.Stage == backup.RecoveryDone
	if t.Step == ag.RecoverCheck || (!installed && !reflect.DeepEqual(t, r.task)) {
		r.task = t
		r.wake.Signal()
	}

	report := r.report
	if r.reportedStep != t.Step || r.reportedSet != t.Set {
		report = planningReport("reading the backups")
	}

	return ag.TaskAnswer{State: ag.TaskRunning, Step: report.Step, Recovery: &report}
}

// Loop works until ctx ends. It does nothing on a server that is not asked to recover, or has finished.
func (r *Recoverer) Loop(ctx context.Context) {
	for {
		r.mu.Lock()
		t := r.task
		r.mu.Unlock()
		limited, cancel := context.WithTimeout(ctx, stepTimeout)
		report, pause := r.runStep(limited, t)
		cancel()
		r.mu.Lock()
		r.reportedStep = t.Step

		r.reportedSet = t.Set
		r.report = report
		if t.Step == ag.RecoverCertificates &&
			r.task.Step == t.Step &&
			r.task.Set == t.Set &&
			report.Stage == backup.RecoveryDone {
			r.task = ag.RecoverTask{} // the key is no longer needed
		}

		r.mu.Unlock()

		again := time.NewTimer(pause)
		if pause == 0 {
			again.Stop()
		}

		select {
		case <-ctx.Done():
			return
		case <-r.wake:
		case <-again.C:
		}
	}
}

// runStep does what is due. It returns the pause before the next step, or zero to wait for another task.
func (r *Recoverer) runStep(ctx context.Context, t ag.RecoverTask) (backup.RecoveryReport, time.Duration) {
	rec := r.record.Load()
	if t.Step == "" && (rec == nil || rec.Stage != backup.RecoveryJoining) {
		return backup.RecoveryReport{}, 0
	}

	if v := r.View.Snapshot(); !v.Accepted || !v.Serving() || (r.Config.Group != "" && !v.LocalKnown) {
		return planningReport("waiting for SQL Server on " + r.Identity.Pod), pauseWhileWaiting
	}

	report, err := r.dispatchTask(ctx, t, rec)
	r.LogOnce("restore of the server", err)

	if refusal, ok := errors.AsType[*serverplan.Refusal](err); ok {
		// With a newer archive, the report names that one.
		report = r.buildReport()
		report.Obstacles = []backup.Obstacle{refusal.Obstacle}
		report.Archive = cmp.Or(report.Archive, refusal.Newer)

		return report, pauseAfterObstacle
	}

	if err != nil {
		report = r.buildReport()
		report.Step = "trying again after an error: " + err.Error()

		return report, pauseWhileWaiting
	}

	rec = r.record.Load()
	if rec != nil && rec.UID != r.Config.UID && !rec.isRestoring() && t.Step == ag.RecoverRestore {
		report = backup.RecoveryReport{Stage: backup.RecoveryHasData}
	}

	switch {
	case rec == nil,
		rec.Stage == backup.RecoveryDone,
		rec.isRestoring() && t.Step != ag.RecoverRestore && t.Step != ag.RecoverFinish:
		return report, 0
	case report.Stage == backup.RecoveryRestoring &&
		(!rec.isFollowing() || t.Cutover != nil || report.Standby.State == backup.StandbyLoading):
		return report, pauseWhileRestoring
	}

	return report, pauseWhileWaiting
}

func (r *Recoverer) dispatchTask(ctx context.Context, t ag.RecoverTask, rec *record) (backup.RecoveryReport, error) {
	var err error
	switch {
	case t.Step == ag.RecoverCheck:
		return r.checkForData(ctx)
	case t.Step == ag.RecoverCertificates:
		return r.installCertificates(ctx, t)
	case rec == nil && t.Step == ag.RecoverFinish:
		return backup.RecoveryReport{Stage: backup.RecoveryEmpty}, nil
	case rec == nil:
		return r.beginRecovery(ctx, t)
	case rec.Stage == backup.RecoveryJoining:
		err = r.finishAfterJoin(ctx)
	case !rec.isRestoring():
	case t.Step == ag.RecoverFinish && rec.isFollowing():
		err = newObstacle(backup.ObstacleVolume, "",
			"the data volume of %s is that of a standby, which opens only with a cutover", r.Identity.Pod)
	case t.Step == ag.RecoverFinish:
		err = r.cancelUnfinished(ctx)
	default:
		err = r.advanceRestore(ctx, t)
	}

	return r.buildReport(), err
}

// updateRecord stores a changed copy of the record.
func (r *Recoverer) updateRecord(f func(*record)) error {
	next := r.record.Load().clone()
	f(next)

	return r.storeRecord(next)
}

func (r *Recoverer) storeRecord(rec *record) error {
	err := writeRecord(r.deps.Site.Disk, rec)
	if err == nil {
		r.record.Store(rec)
	}

	return err
}

// withSetWriter calls f with a session, and returns what SQL Server has refused.
func (r *Recoverer) withSetWriter(
	ctx context.Context,
	f func(*serverobjects.SetWriter) error,
) (refused []string, err error) {
	session := r.NewSysadminSession()
	defer session.Close()

	c, err := session.Open(ctx)
	if err != nil {
		return nil, err
	}

	w := serverobjects.SetWriter{Conn: c, Dial: r.DialSysadmin}
	err = f(&w)

	return w.Refused, err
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

// Consents reports whether the task is about a restored database that may join whatever its size: the person who asked
// for the recovery has asked for that. It notes a declaration that keeps the database outside.
func (r *Recoverer) Consents(t ag.DatabaseTask) bool {
	rec := r.record.Load()
	if rec == nil ||
		!slices.ContainsFunc(rec.indexesToJoin(), func(i int) bool {
			return strings.EqualFold(rec.Plan.Databases[i].Name, t.Name)
		}) {
		return false
	}

	if t.Outside && !t.Agreed {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.keptOutside = append(r.keptOutside, t.Name)
	}

	return !t.Outside
}

// ObjectOf returns the name of the SQLServerLogin that had a restored login, or "".
func (r *Recoverer) ObjectOf(sid string) string {
	if rec := r.record.Load(); rec != nil {
		return rec.Objects[sid]
	}

	return ""
}
