// Package database reconciles SQLServerDatabase objects. The primary's instance manager does the work on the server;
// this package sends it the task and reports the result in the status.
package database

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/leader"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// taskPollInterval is the delay between polls of a running task.
const taskPollInterval = 2 * time.Second

// Reconciler reconciles databases.
type Reconciler struct {
	client.Client
	// Live reads from the API server directly. The cache holds only the operator's Secrets and ConfigMaps.
	Live     client.Reader
	Tasks    tasks.Sender
	Clock    clock.PassiveClock
	Recorder events.EventRecorder
	// Start may be nil.
	Start *declared.Start
}

func newList() client.ObjectList { return &v1alpha1.SQLServerDatabaseList{} }

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	return declared.Queue(mgr, &v1alpha1.SQLServerDatabase{}, newList).Complete(leader.Only(r))
}

// Reconcile runs one pass over one database.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	return declared.Over(
		ctx, r.Client, req, &v1alpha1.SQLServerDatabase{}, newList(), r.reconcileDatabase, r.finalizeDatabase,
	)
}

func (r *Reconciler) reconcileDatabase(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	s declared.Server,
) (time.Duration, error) {
	if delay := r.Start.Delay(db, s); delay > 0 {
		return delay, nil
	}

	if isSystemDatabase(s, db.DatabaseName()) {
		why := db.DatabaseName() +
			" is a system database of the contained group, and no object can declare it. Delete this object"

		return r.writeOutcome(ctx, db, s, outcome{
			ready:        declared.No(v1alpha1.ReasonConflict, why),
			requeueAfter: declared.AtRest,
		})
	}

	if db.Replacing() || pendingReplaceRequest(db) != nil {
		return r.reconcileReplacement(ctx, db, s)
	}

	if db.RestoreAsked() || db.ImportAsked() || db.Restoring() {
		return r.reconcileRestore(ctx, db, s)
	}

	if q, err := declared.Request(db); err == nil && isInitDue(db, s, q) {
		return r.reconcileInit(ctx, db, s, q)
	}

	return r.writeOutcome(ctx, db, s, r.ensureDatabase(ctx, db, s))
}

// outcomeIfBlocked returns the outcome for an object that cannot send a task now.
func outcomeIfBlocked(db *v1alpha1.SQLServerDatabase, s declared.Server) (outcome, bool) {
	switch {
	case s.Older != "":
		return outcome{
			ready: declared.No(v1alpha1.ReasonConflict,
				fmt.Sprintf("the object %s is older and declares database %s too", s.Older, db.DatabaseName())),
			requeueAfter: declared.AtRest,
		}, true
	case s.Why != "":
		return outcome{
			ready:        declared.Unknown(v1alpha1.ReasonServerUnavailable, s.Why),
			requeueAfter: declared.AfterFailure,
		}, true
	}

	return outcome{}, false
}

// ensureDatabase sends the task to the primary, unless something prevents that, and returns the result for the status.
func (r *Reconciler) ensureDatabase(ctx context.Context, db *v1alpha1.SQLServerDatabase, s declared.Server) outcome {
	request, err := declared.Request(db)
	switch {
	case err != nil:
		return outcome{ready: declared.No(v1alpha1.ReasonInvalidAnnotation, err.Error()), requeueAfter: declared.AtRest}
	case request != nil && request.Kind == v1alpha1.RequestCutover:
		return outcome{
			ready:        storedReadyCondition(db),
			requeueAfter: taskPollInterval,
			request:      refuseCutover(db, request),
		}
	case request != nil && request.Kind != v1alpha1.RequestJoin:
		return outcome{
			ready:        storedReadyCondition(db),
			requeueAfter: taskPollInterval,
			request: declared.Answer(request, v1alpha1.RequestRefused, v1alpha1.ReasonInvalidAnnotation,
				fmt.Sprintf("a database has no request %q; it has %q and %q",
					request.Kind, v1alpha1.RequestJoin, v1alpha1.RequestRestore)),
		}
	}

	if o, is := outcomeIfHeldByRestore(db, s, request); is {
		return o
	}

	if o, hindered := outcomeIfBlocked(db, s); hindered {
		return o
	}

	for _, d := range s.UnavailableDatabases() {
		if request == nil && strings.EqualFold(d.Name, db.DatabaseName()) {
			return outcome{ready: declared.No(d.Reason, d.Message()), found: true, requeueAfter: declared.AtRest}
		}
	}

	t := newDatabaseTask(db, s)
	suffix := ""
	t.Collation = db.Spec.Collation
	t.Outside = db.Spec.JoinMode == v1alpha1.JoinManual
	// no empty database takes the place of one that was to be restored
	t.Seen = db.Status.Found || db.Status.Restore != nil
	t.Imported = wasImported(db)
	t.Object = true
	t.Keyed = db.Spec.MasterKeyPasswordSecretRef != nil
	uncertified := r.spreadCertificate(ctx, db, s)

	if request != nil {
		t.Agreed = true
		suffix = "/" + request.ID
	}

	a, err := s.Ask(ctx, r.Tasks, db, suffix, ag.Task{Kind: ag.TaskDatabase, Database: &t})
	if c := storedReadyCondition(db); err == nil &&
		a.State == ag.TaskRunning &&
		request == nil &&
		c.ObservedGeneration == db.Generation &&
		((c.Status == metav1.ConditionTrue && !isMissingOnSomeReplica(s, t.Name)) ||
			(needsPerson(c) && a.Step == ag.StepBeginning)) {
		// Every check starts as a running task, even if nothing has changed, so keep the condition until
		// there is a result.
		return outcome{ready: c, requeueAfter: taskPollInterval}
	}

	o := applyPastRestore(databaseTaskOutcome(a, err, s, t), db, s, a)
	o.backup = a.Backup
	o.ended = a.State == ag.TaskDone || a.State == ag.TaskFailed

	o.differences = a.Differences
	o.differences = append(r.initDifferences(ctx, db, a.Init), o.differences...)
	if len(uncertified) > 0 {
		o.differences = append(uncertified, o.differences...)
		o.requeueAfter = min(o.requeueAfter, declared.ForPerson)
	}

	if t.Keyed && o.ended {
		o = r.withMasterKey(ctx, o, db, s, a.MasterKey)
	}

	if request != nil {
		o.request = joinRequestResult(request, o)
	}

	return o
}

// finalizeDatabase cancels the restore of a deleted object, or drops its database. It does nothing if the server is
// gone, if the group lists the database in spec.databases, or if the object never managed it.
func (r *Reconciler) finalizeDatabase(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	s declared.Server,
) (time.Duration, error) {
	switch {
	case db.Replacing() && !s.Gone:
		return r.reconcileReplacement(ctx, db, s)
	case db.Restoring() && !s.Gone:
		return r.reconcileRestore(ctx, db, s)
	case s.Gone, isSystemDatabase(s, db.DatabaseName()), isListedInGroupSpec(s, db.DatabaseName()),
		!hasManagedDatabase(db), isForeignDatabase(db, s):
		return 0, nil
	case s.Why != "":
		return r.writeOutcome(ctx, db, s, outcome{
			ready:        declared.No(v1alpha1.ReasonServerUnavailable, s.Why),
			requeueAfter: declared.AfterFailure,
		})
	}

	t := newDatabaseTask(db, s)

	t.Delete = true
	a, err := s.Ask(ctx, r.Tasks, db, "/delete", ag.Task{Kind: ag.TaskDatabase, Database: &t})
	if err != nil || a.State != ag.TaskDone {
		o := databaseTaskOutcome(a, err, s, t)
		o.ready.Status = metav1.ConditionFalse // with Unknown, had could return false in the next pass

		return r.writeOutcome(ctx, db, s, o)
	}

	message := fmt.Sprintf("dropped database %s on %s", db.DatabaseName(), s.Key.Name)
	if a.Backup != "" {
		message += "; its last log backup is " + a.Backup + " on " + s.Primary
	}

	r.Recorder.Eventf(db, nil, corev1.EventTypeNormal, v1alpha1.EventDatabaseDropped, "Reconcile", "%s", message)

	return 0, nil
}

// hasManagedDatabase reports whether the object has managed its database: the primary has responded to a task for it.
// An object in conflict with an older one has not.
func hasManagedDatabase(db *v1alpha1.SQLServerDatabase) bool {
	c := storedReadyCondition(db)

	return db.Status.Found ||
		(c.Status == metav1.ConditionFalse &&
			c.Reason != v1alpha1.ReasonConflict &&
			c.Reason != v1alpha1.ReasonInvalidAnnotation)
}

func (r *Reconciler) writeOutcome(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	s declared.Server,
	o outcome,
) (time.Duration, error) {
	was := db.DeepCopy()
	o.fillStatus(db, r.Clock.Now())

	written, err := declared.Write(ctx, r.Client, was, db)
	if e := o.event; written && e.reason != "" {
		message := fmt.Sprintf("%.900s", e.message) // the API server refuses longer ones
		r.Recorder.Eventf(db, nil, e.kind, e.reason, "Reconcile", "%s", message)

		if s.Group != nil {
			r.Recorder.Eventf(s.Group, db, e.kind, e.reason, "Reconcile", "%s", message)
		}
	}

	if written && o.backup != "" {
		const keep = "keep %s on %s until there is a newer full backup of database %s"
		r.Recorder.Eventf(db, nil, corev1.EventTypeNormal, v1alpha1.EventBackupKept, "Reconcile", keep, o.backup,
			s.Primary, db.DatabaseName())

		if s.Group != nil { // `kubectl mssql events` shows the events of the group
			r.Recorder.Eventf(s.Group, db, corev1.EventTypeNormal, v1alpha1.EventBackupKept, "Reconcile", keep,
				o.backup, s.Primary, db.DatabaseName())
		}
	}

	return o.requeueAfter, err
}
