package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The status names a restore and its replica before that replica hears of it, and only that replica is asked about it.
// So a restore that has finished is never repeated, whichever replica is the primary by then.

// nextStepDelay is the delay after a step that only changes the status.
const nextStepDelay = 100 * time.Millisecond

// reconcileRestore takes spec.restoreFrom one step further.
func (r *Reconciler) reconcileRestore(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	s declared.Server,
) (time.Duration, error) {
	if !db.Restoring() {
		o, begun := r.beginRestore(db, s)
		if again, err := r.writeOutcome(ctx, db, s, o); err != nil || !begun {
			return again, err
		}
	}

	o, err := r.pollRestore(ctx, db, s)
	if err != nil {
		return 0, err
	}

	return r.writeOutcome(ctx, db, s, o)
}

// beginRestore returns the status of a restore that is about to start, or why none can.
func (r *Reconciler) beginRestore(db *v1alpha1.SQLServerDatabase, s declared.Server) (o outcome, begun bool) {
	if o, hindered := outcomeIfBlocked(db, s); hindered {
		return o, false
	}

	if db.Spec.ImportFrom != nil {
		return r.beginImport(db, s), true
	}

	from := db.Spec.RestoreFrom
	archive, err := ownArchive(s, from.Archive)
	if err == nil {
		_, err = parseSource(archive, from.Database, from.PointInTime, from.NotBefore)
	}

	if err != nil {
		return outcome{
			ready:        declared.No(v1alpha1.ReasonRestoreBlocked, err.Error()),
			requeueAfter: declared.AfterFailure,
		}, false
	}

	now := metav1.NewTime(r.Clock.Now())

	return outcome{
		ready: declared.No(v1alpha1.ReasonRestoring, "the restore is starting on "+s.Primary),
		restore: &v1alpha1.DatabaseRestoreStatus{
			ID:        fmt.Sprintf("%s-%d", db.UID, db.Generation),
			Phase:     v1alpha1.RestoreRunning,
			Request:   from.DeepCopy(),
			Replica:   s.Primary,
			Database:  from.Database,
			Archive:   archive,
			Beside:    db.Spec.JoinMode == v1alpha1.JoinManual,
			StartedAt: &now,
		},
	}, true
}

// ownArchive returns the archive to read. Other servers can share the store, and the author of a database object must
// not reach their backups.
func ownArchive(s declared.Server, asked string) (string, error) {
	status := s.Status().Backup
	if status == nil || status.Archive == "" {
		return "", fmt.Errorf("%s has no archive to restore from; set spec.backup.store there", s.Key.Name)
	}

	own := append([]string{status.Archive}, status.EarlierArchives...)
	if asked != "" && !slices.Contains(own, asked) {
		return "", fmt.Errorf("%s is not an archive of %s, which has %s", asked, s.Key.Name, strings.Join(own, ", "))
	}

	return cmp.Or(asked, status.Archive), nil
}

// parseSource parses the moments of a request.
func parseSource(archive, database, pointInTime, notBefore string) (backup.Source, error) {
	earliest, err := parseTime("notBefore", notBefore)
	if name, named := strings.CutPrefix(pointInTime, backup.NamePrefix); named {
		return backup.Source{
			Archive:   archive,
			Database:  database,
			Backup:    name,
			At:        backup.NoMoment(),
			NotBefore: earliest,
		}, cmp.Or(backup.CheckName(name), err)
	}

	at, errAt := parseTime("pointInTime", pointInTime)

	return backup.Source{Archive: archive, Database: database, At: at, NotBefore: earliest}, cmp.Or(errAt, err)
}

// parseTime returns zero for an empty field.
func parseTime(field, text string) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}

	at, err := time.Parse(time.RFC3339, text)
	if err != nil || at.IsZero() {
		return at, fmt.Errorf("restoreFrom.%s must be a time such as 2026-12-17T14:00:00Z, got %q", field, text)
	}

	return at, nil
}

// pollRestore asks the replica of a running restore about it, or cancels it there.
func (r *Reconciler) pollRestore(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	s declared.Server,
) (outcome, error) {
	p := restorePass{db: db, server: s, status: db.Status.Restore.DeepCopy(), now: metav1.NewTime(r.Clock.Now())}
	if s.Why != "" {
		return outcome{
			ready:        declared.Unknown(v1alpha1.ReasonServerUnavailable, s.Why),
			requeueAfter: declared.AfterFailure,
		}, nil
	}

	there, err := s.On(ctx, r.Client, p.status.Replica)
	if err != nil {
		return outcome{}, err
	}

	if p.status.Import != nil {
		return r.pollImport(ctx, p, there)
	}

	t, err := p.buildTask()
	if err != nil {
		return outcome{}, err
	}

	a, err := r.sendRestoreTask(ctx, db, there, t)

	return p.outcomeOfAnswer(t.Cancel, a, err), nil
}

func (r *Reconciler) sendRestoreTask(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	there declared.Server,
	t ag.RestoreTask,
) (ag.TaskAnswer, error) {
	if there.Why != "" {
		return ag.TaskAnswer{}, errors.New(there.Why)
	}

	return there.Ask(ctx, r.Tasks, db, "/restore", ag.Task{Kind: ag.TaskRestore, Restore: &t})
}

// restorePass is one pass over a running restore.
type restorePass struct {
	db     *v1alpha1.SQLServerDatabase
	server declared.Server
	// status is a copy, which becomes part of the outcome.
	status *v1alpha1.DatabaseRestoreStatus
	now    metav1.Time
}

// wording are those in which the status speaks of a restore or of an import.
type wording struct{ noun, doing, field, running, blocked, failed string }

func (p restorePass) statusWording() wording {
	if p.status.Import != nil {
		return wording{
			noun:    "import",
			doing:   "importing",
			field:   "importFrom",
			running: v1alpha1.ReasonImporting,
			blocked: v1alpha1.ReasonImportBlocked,
			failed:  v1alpha1.ReasonImportFailed,
		}
	}

	return wording{
		noun:    "restore",
		doing:   "restoring",
		field:   "restoreFrom",
		running: v1alpha1.ReasonRestoring,
		blocked: v1alpha1.ReasonRestoreBlocked,
		failed:  v1alpha1.ReasonRestoreFailed,
	}
}

// isWithdrawn reports whether the object no longer asks for this restore.
func (p restorePass) isWithdrawn() bool {
	if p.status.Import != nil {
		return p.db.DeletionTimestamp != nil || p.db.Spec.ImportFrom == nil || p.db.ImportAsked()
	}

	return p.db.DeletionTimestamp != nil || p.db.Spec.RestoreFrom == nil || p.db.RestoreAsked()
}

func (p restorePass) hasPrimaryChanged() bool { return p.status.Replica != p.server.Primary }

func (p restorePass) buildTask() (ag.RestoreTask, error) {
	t := ag.RestoreTask{Identity: p.status.ID, Name: p.db.DatabaseName(), Outcome: ag.RestoreOrdinary}
	// A database can join the group only from the primary. A copy to look at is as useful on a secondary.
	t.Cancel = p.isWithdrawn() || (p.hasPrimaryChanged() && !p.status.Beside)
	if t.Cancel {
		return t, nil
	}

	if p.status.Beside {
		t.Outcome = ag.RestoreBeside
	}

	var err error
	t.Source, err = parseSource(
		p.status.Archive, p.status.Database, p.status.Request.PointInTime, p.status.Request.NotBefore,
	)

	return t, err
}

// outcomeOfAnswer converts the answer of the restore's replica into an outcome.
func (p restorePass) outcomeOfAnswer(canceling bool, a ag.TaskAnswer, err error) outcome {
	report := cmp.Or(a.Restore, &backup.RestoreReport{})
	switch {
	case tasks.TooOld(a, err) && canceling:
		return p.stoppedOutcome("")
	case tasks.TooOld(a, err):
		return p.blockedOutcome(fmt.Sprintf("%s runs an older instance manager, which cannot restore; to update it: %s",
			p.status.Replica, advice.For(p.server.Key.Namespace, p.server.Key.Name).RestartReplica(p.status.Replica)))
	case err != nil:
		return p.unreachableOutcome(err)
	case a.State == ag.TaskRunning:
		p.recordProgress(report)
		message := fmt.Sprintf("%s database %s on %s", p.statusWording().doing, p.db.DatabaseName(), p.status.Replica)
		ready := unlessStalled(declared.No(p.statusWording().running, message), report)

		return outcome{
			ready:        ready,
			restore:      p.status,
			step:         a.Step,
			percent:      a.Percent,
			requeueAfter: taskPollInterval,
		}
	case a.State == ag.TaskDone && !report.Finished.IsZero():
		return p.finishedOutcome(report)
	case a.State == ag.TaskDone && canceling:
		return p.stoppedOutcome("")
	case len(report.Obstacles) > 0:
		return p.obstructedOutcome(report.Obstacles)
	}

	why := cmp.Or(a.Error, &ag.Error{Message: p.status.Replica + " gave no reason"}).Error()
	if a.State == ag.TaskFailed && !canceling {
		return p.failedOutcome(p.statusWording().failed, why)
	}

	return outcome{ready: declared.No(p.statusWording().running, why), requeueAfter: taskPollInterval}
}

// unreachableOutcome is the outcome when the restore's replica does not respond. A person who has withdrawn the restore
// does not wait for a replica that is no longer the primary.
func (p restorePass) unreachableOutcome(err error) outcome {
	name := p.db.DatabaseName()
	message := fmt.Sprintf("the instance manager of %s does not respond: %v", p.status.Replica, err)
	switch {
	case p.hasPrimaryChanged() && p.isWithdrawn():
		return p.stoppedOutcome(fmt.Sprintf("; %s does not respond, and may still have a database %s",
			p.status.Replica, name))
	case p.hasPrimaryChanged():
		message = fmt.Sprintf("the %s started on %s, which is no longer the primary and does not respond, "+
			"so it is not known whether it has finished. "+
			"To stop waiting: %s", p.statusWording().noun, p.status.Replica,
			advice.On(p.db.Namespace, "sqldb", p.db.Name).RemoveField(p.statusWording().field))
	}

	return outcome{
		ready:        declared.Unknown(v1alpha1.ReasonServerUnavailable, message),
		requeueAfter: 3 * taskPollInterval,
	}
}

func (p restorePass) recordProgress(report *backup.RestoreReport) {
	s := p.status
	s.Bytes = report.Bytes
	s.TotalBytes = report.TotalBytes

	s.SecondsLeft = report.SecondsLeft
	s.Notes = report.Notes[:min(len(report.Notes), 20)]
	if !report.Until.IsZero() {
		s.RestoredTo = report.Until.UTC().Format(time.RFC3339Nano)
	}

	if s.Import != nil {
		p.recordImport(report.Import)
	}
}

func (p restorePass) markEnded(phase v1alpha1.RestorePhase) {
	p.status.Phase = phase

	p.status.CompletedAt = &p.now
	p.status.SecondsLeft = 0
	if phase != v1alpha1.RestoreDone {
		p.status.RestoredTo = ""
		p.status.Beside = false
	}

	if p.status.Import != nil {
		p.status.Import.Stage = ""
	}
}

func (p restorePass) finishedOutcome(report *backup.RestoreReport) outcome {
	p.recordProgress(report)
	p.markEnded(v1alpha1.RestoreDone)

	if p.status.Import != nil {
		return p.importedOutcome(report.Import)
	}

	message := fmt.Sprintf("restored database %s on %s from the backups of %s, to %s",
		p.db.DatabaseName(), p.status.Replica, p.status.Database, p.status.RestoredTo)

	return outcome{
		ready:        declared.No(v1alpha1.ReasonJoining, message),
		restore:      p.status,
		found:        true,
		requeueAfter: nextStepDelay,
		event:        event{kind: corev1.EventTypeNormal, reason: v1alpha1.EventDatabaseRestored, message: message},
	}
}

// stoppedOutcome is the outcome when the restore's replica has nothing of it any more. It starts again on the
// primary, unless it was withdrawn.
func (p restorePass) stoppedOutcome(caveat string) outcome {
	p.recordProgress(&backup.RestoreReport{})

	o := outcome{restore: p.status, requeueAfter: nextStepDelay}
	message := fmt.Sprintf("the %s of database %s on %s ",
		p.statusWording().noun, p.db.DatabaseName(), p.status.Replica)
	if p.isWithdrawn() {
		p.markEnded(v1alpha1.RestoreCanceled)

		p.status.Request = nil
		if p.status.Import != nil {
			p.status.Import.Request = nil
		}

		message += "was canceled" + caveat
		o.ready = declared.No(p.statusWording().failed, message)
	} else {
		p.status.Replica = p.server.Primary
		p.status.RestoredTo = ""
		message += "had not finished when the primary changed, and starts again on " + p.server.Primary
		o.ready = declared.No(p.statusWording().running, message)
	}

	o.event = event{kind: corev1.EventTypeWarning, reason: v1alpha1.EventRestoreStopped, message: message}

	return o
}

// obstructedOutcome is the outcome of a restore that was refused before its first byte. A name that is taken ends it:
// otherwise it waits, perhaps for months, and then brings back old data when a person drops that database.
func (p restorePass) obstructedOutcome(obstacles []backup.Obstacle) outcome {
	var texts []string
	for _, o := range obstacles {
		// see backup.NoMoment
		if q := p.status.Request; o.Reason == backup.ObstacleTime &&
			q != nil &&
			strings.HasPrefix(q.PointInTime, backup.NamePrefix) {
			o.Message = p.status.Replica + " runs an older instance manager, which cannot restore a named backup"
			o.Remedy = "to update it: " + advice.For(p.db.Namespace, p.server.Key.Name).RestartReplica(p.status.Replica)
		}

		texts = append(texts, o.String())
	}

	message := strings.Join(texts, "\n")
	if slices.ContainsFunc(obstacles, func(o backup.Obstacle) bool { return o.Reason == backup.ObstacleName }) {
		return p.failedOutcome(v1alpha1.ReasonDatabaseExists,
			message+"\nTo use that database as it is, remove spec."+p.statusWording().field)
	}

	if p.status.Import != nil && !p.isWithdrawn() && p.db.Spec.ImportFrom.Upload != nil {
		return p.failedOutcome(v1alpha1.ReasonImportFailed, message) // its files are deleted
	}

	return p.blockedOutcome(message)
}

func (p restorePass) blockedOutcome(message string) outcome {
	if p.hasPrimaryChanged() {
		return p.stoppedOutcome("")
	}

	p.recordProgress(&backup.RestoreReport{})

	p.status.RestoredTo = ""
	o := outcome{
		ready:        declared.No(p.statusWording().blocked, message),
		restore:      p.status,
		requeueAfter: declared.AfterFailure,
	}
	if p.status.Import != nil {
		p.status.Import.Stage = v1alpha1.ImportBlocked
		o.requeueAfter = followPollInterval
	}

	return o
}

func (p restorePass) failedOutcome(reason, message string) outcome {
	p.markEnded(v1alpha1.RestoreFailed)

	return outcome{
		ready:        declared.No(reason, message),
		restore:      p.status,
		requeueAfter: nextStepDelay,
		event:        event{kind: corev1.EventTypeWarning, reason: v1alpha1.EventRestoreStopped, message: message},
	}
}
