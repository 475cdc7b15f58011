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
	whileWorking  = 250 * time.Millisecond
	whileWaiting  = 2 * time.Second
	afterObstacle = 20 * time.Second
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
	task     ag.RecoverTask
	answered ag.RecoverStep
	// answeredSet is the Set of that task.
	answeredSet string
	report      backup.RecoveryReport
	// apart has the databases whose declarations keep them outside the group.
	apart []string

	// Only the loop uses the rest.
	unreadable error
	// objects is nil until they were read in this run, and again when they are no longer needed.
	objects *serverplan.Objects
	// prepared is true once this run has restored the certificates and logins, and settled once it has
	// done the rest of the objects.
	prepared, settled bool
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
		r.unreadable = err
	}

	return r
}

// Ask passes a task to the loop, and returns the newest report. It does not wait.
func (r *Recoverer) Ask(t ag.RecoverTask) ag.TaskAnswer {
	r.mu.Lock()
	defer r.mu.Unlock()

	installed := t.Step == ag.RecoverCertificates &&
		r.answered == t.Step &&
		r.answeredSet == t.Set &&
		r.report.Stage == backup.RecoveryDone
	if t.Step == ag.RecoverCheck || (!installed && !reflect.DeepEqual(t, r.task)) {
		r.task = t
		r.wake.Signal()
	}

	report := r.report
	if r.answered != t.Step || r.answeredSet != t.Set {
		report = waiting("reading the backups")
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
		report, pause := r.step(limited, t)
		cancel()
		r.mu.Lock()
		r.answered = t.Step

		r.answeredSet = t.Set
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

// step does what is due. It returns the pause before the next step, or zero to wait for another task.
func (r *Recoverer) step(ctx context.Context, t ag.RecoverTask) (backup.RecoveryReport, time.Duration) {
	rec := r.record.Load()
	if t.Step == "" && (rec == nil || rec.Stage != backup.RecoveryJoining) {
		return backup.RecoveryReport{}, 0
	}

	if v := r.View.Snapshot(); !v.Accepted || !v.Serving() || (r.Config.Group != "" && !v.LocalKnown) {
		return waiting("waiting for SQL Server on " + r.Identity.Pod), whileWaiting
	}

	report, err := r.dispatch(ctx, t, rec)
	r.LogOnce("restore of the server", err)

	if refusal, ok := errors.AsType[*serverplan.Refusal](err); ok {
		// With a newer archive, the report names that one.
		report = r.describe()
		report.Obstacles = []backup.Obstacle{refusal.Obstacle}
		report.Archive = cmp.Or(report.Archive, refusal.Newer)

		return report, afterObstacle
	}

	if err != nil {
		report = r.describe()
		report.Step = "trying again after an error: " + err.Error()

		return report, whileWaiting
	}

	rec = r.record.Load()
	if rec != nil && rec.UID != r.Config.UID && !rec.open() && t.Step == ag.RecoverRestore {
		report = backup.RecoveryReport{Stage: backup.RecoveryHasData}
	}

	switch {
	case rec == nil,
		rec.Stage == backup.RecoveryDone,
		rec.open() && t.Step != ag.RecoverRestore && t.Step != ag.RecoverFinish:
		return report, 0
	case report.Stage == backup.RecoveryRestoring &&
		(!rec.following() || t.Cutover != nil || report.Standby.State == backup.StandbyLoading):
		return report, whileWorking
	}

	return report, whileWaiting
}

func (r *Recoverer) dispatch(ctx context.Context, t ag.RecoverTask, rec *record) (backup.RecoveryReport, error) {
	var err error
	switch {
	case t.Step == ag.RecoverCheck:
		return r.check(ctx)
	case t.Step == ag.RecoverCertificates:
		return r.installCertificates(ctx, t)
	case rec == nil && t.Step == ag.RecoverFinish:
		return backup.RecoveryReport{Stage: backup.RecoveryEmpty}, nil
	case rec == nil:
		return r.begin(ctx, t)
	case rec.Stage == backup.RecoveryJoining:
		err = r.follow(ctx)
	case !rec.open():
	case t.Step == ag.RecoverFinish && rec.following():
		err = block(backup.ObstacleVolume, "",
			"the data volume of %s is that of a standby, which opens only with a cutover", r.Identity.Pod)
	case t.Step == ag.RecoverFinish:
		err = r.withdraw(ctx)
	default:
		err = r.advance(ctx, t)
	}

	return r.describe(), err
}

// change stores a changed copy of the record.
func (r *Recoverer) change(f func(*record)) error {
	next := r.record.Load().copy()
	f(next)

	return r.store(next)
}

func (r *Recoverer) store(rec *record) error {
	err := writeRecord(r.deps.Site.Disk, rec)
	if err == nil {
		r.record.Store(rec)
	}

	return err
}

// write calls f with a session, and returns what SQL Server has refused.
func (r *Recoverer) write(ctx context.Context, f func(*serverobjects.SetWriter) error) (refused []string, err error) {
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
		all := rec.toJoin()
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
		!slices.ContainsFunc(rec.toJoin(), func(i int) bool {
			return strings.EqualFold(rec.Plan.Databases[i].Name, t.Name)
		}) {
		return false
	}

	if t.Outside && !t.Agreed {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.apart = append(r.apart, t.Name)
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
