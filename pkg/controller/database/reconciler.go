// Package database reconciles SQLServerDatabase objects. The primary's instance manager does the work on the server;
// this package sends it the task and reports the result in the status.
//
// Begin reading at reconcileDatabase, which chooses the work of a pass.
package database

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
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

// slowPollInterval is the delay between polls of a task whose replica does not respond or has reported an error.
const slowPollInterval = 3 * taskPollInterval

// Reconciler reconciles databases.
type Reconciler struct {
	client.Client
	// Live reads from the API server directly. The cache holds only the operator's Secrets and ConfigMaps.
	Live     client.Reader
	Tasks    tasks.Sender
	Clock    clock.PassiveClock
	Recorder events.EventRecorder
	// Start and Changes may be nil.
	Start   *declared.Start
	Changes *declared.ServerWatch

	turns declared.Turns
}

func newList() client.ObjectList { return &v1alpha1.SQLServerDatabaseList{} }

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	return declared.NewControllerBuilder(mgr, &v1alpha1.SQLServerDatabase{}, newList).
		WatchesRawSource(r.Changes.Source(r.Client, newList)).
		WatchesRawSource(r.turns.Source()).
		Complete(leader.OnlyWhileLeading(r))
}

// Reconcile runs one pass over one database.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	return declared.Reconcile(
		ctx, r.Client, &r.turns, req, &v1alpha1.SQLServerDatabase{}, newList(), r.reconcileDatabase, r.finalizeDatabase,
	)
}

// reconcileDatabase chooses the work that is due for an object that is not being deleted: a replacement, a restore or
// import, the init scripts, or the ordinary database task. It returns the delay until the next pass.
func (r *Reconciler) reconcileDatabase(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	server declared.Server,
) (time.Duration, error) {
	// A newly started operator checks its groups first.
	if delay := r.Start.Delay(db, server); delay > 0 {
		return delay, nil
	}

	if isSystemDatabase(server, db.DatabaseName()) {
		why := db.DatabaseName() +
			" is a system database of the contained group, and no object can declare it. Delete this object"
		conflict := outcome{ready: declared.NotReady(v1alpha1.ReasonConflict, why), requeueAfter: declared.IdleDelay}

		return r.writeOutcome(ctx, db, server, conflict)
	}

	switch why, err := r.explainNoRoom(ctx, db, server); {
	case err != nil:
		return 0, err
	case why.Sentence != "":
		return r.writeOutcome(ctx, db, server, noRoomOutcome(db, why))
	}

	if db.Replacing() || pendingReplaceRequest(db) != nil {
		return r.reconcileReplacement(ctx, db, server)
	}

	if db.RestoreAsked() || db.ImportAsked() || db.Restoring() {
		return r.reconcileRestore(ctx, db, server)
	}

	if request, err := declared.PendingRequest(db); err == nil && isInitDue(db, server, request) {
		return r.reconcileInit(ctx, db, server, request)
	}

	// Routine checks take turns, so they use one of the instance manager's two places. Other work does not wait here.
	if isUrgent := false; canCheckWait(db, server) && !server.TakeTurn(isUrgent) {
		return declared.IdleDelay, nil
	}

	return r.writeOutcome(ctx, db, server, r.ensureDatabase(ctx, db, server))
}

// canCheckWait reports whether the check of a database is routine: it exists, it asks for nothing, and neither its own
// status nor that of its server shows a fault of it.
func canCheckWait(db *v1alpha1.SQLServerDatabase, server declared.Server) bool {
	isThisDatabase := func(d v1alpha1.UnavailableDatabase) bool { return strings.EqualFold(d.Name, db.DatabaseName()) }

	isUnavailable := server.WhyUnavailable != "" || slices.ContainsFunc(server.UnavailableDatabases(), isThisDatabase)
	if isUnavailable || !declared.IsUnchanged(db) || server.IsCheckDue() {
		return false
	}

	isComplete := !isMissingOnSomeReplica(server, db.DatabaseName()) || staysOutsideOnPurpose(server, db)

	// Joining is also the reason after a new primary has turned a check away.
	ready := storedReadyCondition(db)
	hasFault := ready.Status == metav1.ConditionFalse && ready.Reason != v1alpha1.ReasonJoining

	return db.Status.Found && isComplete && !hasFault
}

// outcomeIfBlocked returns an outcome and true if the object cannot send a task now, because an older object declares
// the same database or the server is unavailable.
func outcomeIfBlocked(db *v1alpha1.SQLServerDatabase, server declared.Server) (outcome, bool) {
	switch {
	case server.OlderDuplicate != "":
		return outcome{
			ready: declared.NotReady(v1alpha1.ReasonConflict,
				fmt.Sprintf("the object %s is older and declares database %s too",
					server.OlderDuplicate, db.DatabaseName())),
			requeueAfter: declared.IdleDelay,
		}, true
	case server.WhyUnavailable != "":
		return outcome{
			ready:        server.ReadyWhileUnavailable(db),
			requeueAfter: server.UnavailableDelay(),
		}, true
	}

	return outcome{}, false
}

// ensureDatabase has the primary create or check the database, unless something prevents that, and returns the result
// for the status. The only request that it accepts is a join, which is the user's consent to add the database.
func (r *Reconciler) ensureDatabase(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	server declared.Server,
) outcome {
	request, err := declared.PendingRequest(db)
	switch {
	case err != nil:
		return outcome{
			ready:        declared.NotReady(v1alpha1.ReasonInvalidAnnotation, err.Error()),
			requeueAfter: declared.IdleDelay,
		}
	case request != nil && request.Kind == v1alpha1.RequestCutover:
		return outcome{
			ready:         storedReadyCondition(db),
			requeueAfter:  taskPollInterval,
			requestResult: refuseCutover(db, request),
		}
	case request != nil && request.Kind != v1alpha1.RequestJoin:
		return outcome{
			ready:        storedReadyCondition(db),
			requeueAfter: taskPollInterval,
			requestResult: declared.RequestResult(request, v1alpha1.RequestRefused, v1alpha1.ReasonInvalidAnnotation,
				fmt.Sprintf("a database has no request %q; it has %q and %q",
					request.Kind, v1alpha1.RequestJoin, v1alpha1.RequestRestore)),
		}
	}

	if result, held := outcomeIfHeldByRestore(db, server, request); held {
		return result
	}

	if result, blocked := outcomeIfBlocked(db, server); blocked {
		return result
	}

	// If the server already reports the database as unavailable, send a task only when a user requests it.
	for _, unavailable := range server.UnavailableDatabases() {
		if request == nil && strings.EqualFold(unavailable.Name, db.DatabaseName()) {
			return outcome{
				ready:          declared.NotReady(unavailable.Reason, unavailable.Message()),
				databaseExists: true,
				requeueAfter:   declared.IdleDelay,
			}
		}
	}

	return r.runDatabaseTask(ctx, db, server, request)
}

// runDatabaseTask sends the database task to the primary or polls it, and converts the response into an outcome.
// joinRequest can be nil.
func (r *Reconciler) runDatabaseTask(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	server declared.Server,
	joinRequest *v1alpha1.Request,
) outcome {
	task := newDatabaseTask(db, server)
	task.Collation = db.Spec.Collation
	task.StaysOutsideGroup = db.Spec.JoinMode == v1alpha1.JoinManual
	// A database that was to be restored counts as seen, so that no empty database takes its place.
	task.SeenBefore = db.Status.Found || db.Status.Restore != nil
	task.Imported = wasImported(db)
	// Ask for a report on the init scripts (Object), and on the master key if the spec has one (Keyed).
	task.Object = true
	task.Keyed = db.Spec.MasterKeyPasswordSecretRef != nil

	certificateFaults := r.ensureCertificatesOnAllReplicas(ctx, db, server)

	idSuffix := ""
	if joinRequest != nil {
		task.PersonAgreed = true // the request is the user's consent to add or recreate the database
		idSuffix = "/" + joinRequest.ID
	}

	answer, err := server.SendCheck(ctx, r.Tasks, db, idSuffix, ag.Task{Kind: ag.TaskDatabase, Database: &task})

	// Every check starts as a running task, even if nothing has changed, so keep the condition until there is a result.
	isRoutineCheck := err == nil && answer.State == ag.TaskRunning && !isNewRequest(db, joinRequest)
	if isRoutineCheck && isStoredConditionValid(db, server, answer.Step) {
		return outcome{ready: storedReadyCondition(db), requeueAfter: taskPollInterval}
	}

	result := databaseTaskOutcome(answer, err, server, task)
	result = addPastRestoreToOutcome(result, db, server, answer)
	result.backupToKeep = answer.Backup
	result.taskEnded = answer.State == ag.TaskDone || answer.State == ag.TaskFailed

	result.differences = append(r.initDifferences(ctx, db, answer.Init), answer.Differences...)
	if len(certificateFaults) > 0 {
		result.differences = append(certificateFaults, result.differences...)
		result.requeueAfter = min(result.requeueAfter, declared.UserActionDelay)
	}

	if task.Keyed && result.taskEnded {
		result = r.withMasterKey(ctx, result, db, server, answer.MasterKey)
	}

	if joinRequest != nil {
		result.requestResult = joinRequestResult(joinRequest, result)
	}

	return result
}

// isNewRequest reports whether there is a request that the status does not mention yet.
func isNewRequest(db *v1alpha1.SQLServerDatabase, request *v1alpha1.Request) bool {
	return request != nil && (db.Status.LastRequest == nil || db.Status.LastRequest.ID != request.ID)
}

// isStoredConditionValid reports whether the stored condition Ready can stay while a routine check of the database is
// running, so that the status does not flicker. The condition must be of the current generation. True stays while every
// replica has the database that is meant to. A failure stays until the check gets past its first step.
func isStoredConditionValid(db *v1alpha1.SQLServerDatabase, server declared.Server, step string) bool {
	ready := storedReadyCondition(db)
	if ready.ObservedGeneration != db.Generation {
		return false
	}

	if ready.Status == metav1.ConditionTrue {
		return !isMissingOnSomeReplica(server, db.DatabaseName()) || staysOutsideOnPurpose(server, db)
	}

	hasFailed := needsPerson(ready) || meta.IsStatusConditionTrue(db.Status.Conditions, v1alpha1.ConditionDegraded)

	return hasFailed && step == ag.StepBeginning
}

// finalizeDatabase cleans up for a deleted object: it cancels a running restore or replacement, or drops the database.
// It returns the delay until the next pass, or 0 when the finalizer can be removed.
func (r *Reconciler) finalizeDatabase(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	server declared.Server,
) (time.Duration, error) {
	switch {
	case db.Replacing() && !server.IsGone:
		return r.reconcileReplacement(ctx, db, server)
	case db.Restoring() && !server.IsGone:
		return r.reconcileRestore(ctx, db, server)
	case server.IsGone, isSystemDatabase(server, db.DatabaseName()), isListedInGroupSpec(server, db.DatabaseName()),
		!hasManagedDatabase(db), isForeignDatabase(db, server):
		return 0, nil // there is no database that this object may drop
	case server.IsProtected():
		r.recordDatabaseKept(db, server)
		return 0, nil
	case server.WhyUnavailable != "":
		return r.writeOutcome(ctx, db, server, outcome{
			ready:        declared.NotReady(v1alpha1.ReasonServerUnavailable, server.WhyDeletionWaits(db)),
			requeueAfter: server.UnavailableDelay(),
		})
	}

	task := newDatabaseTask(db, server)

	task.Delete = true
	answer, err := server.SendTask(ctx, r.Tasks, db, "/delete", ag.Task{Kind: ag.TaskDatabase, Database: &task})
	if err != nil || answer.State != ag.TaskDone {
		result := databaseTaskOutcome(answer, err, server, task)
		result.ready.Status = metav1.ConditionFalse // with Unknown, hasManagedDatabase could be false next time

		return r.writeOutcome(ctx, db, server, result)
	}

	message := fmt.Sprintf("dropped database %s on %s", db.DatabaseName(), server.Key.Name)
	if answer.Backup != "" {
		message += "; its last log backup is " + answer.Backup + " on " + server.Primary
	}

	r.Recorder.Eventf(db, nil, corev1.EventTypeNormal, v1alpha1.EventDatabaseDropped, "Reconcile", "%s", message)

	return 0, nil
}

// hasManagedDatabase reports whether the primary has ever responded to a task of this object. If it has not, deleting
// the object must not drop the database. The status shows a response: either the database was found, or Ready is False
// for a reason that came from a task.
func hasManagedDatabase(db *v1alpha1.SQLServerDatabase) bool {
	if db.Status.Found {
		return true
	}

	ready := storedReadyCondition(db)
	sentNoTask := slices.Contains([]string{
		v1alpha1.ReasonConflict, v1alpha1.ReasonInvalidAnnotation, v1alpha1.ReasonOneDatabaseOnly,
	}, ready.Reason)

	return ready.Status == metav1.ConditionFalse && !sentNoTask
}

// writeOutcome stores an outcome in the status, and returns the delay until the next pass. It records events only if
// the status has changed, so that repeated passes do not repeat them.
func (r *Reconciler) writeOutcome(
	ctx context.Context,
	db *v1alpha1.SQLServerDatabase,
	server declared.Server,
	result outcome,
) (time.Duration, error) {
	before := db.DeepCopy()
	result.fillStatus(db, r.Clock.Now())

	written, err := declared.WriteStatus(ctx, r.Client, before, db)
	if event := result.event; written && event.reason != "" {
		message := fmt.Sprintf("%.900s", event.message) // the API server refuses longer ones
		r.Recorder.Eventf(db, nil, event.kind, event.reason, "Reconcile", "%s", message)

		if server.Group != nil {
			r.Recorder.Eventf(server.Group, db, event.kind, event.reason, "Reconcile", "%s", message)
		}
	}

	if written && result.backupToKeep != "" {
		const keepBackupFormat = "keep %s on %s until there is a newer full backup of database %s"
		r.Recorder.Eventf(db, nil, corev1.EventTypeNormal, v1alpha1.EventBackupKept, "Reconcile", keepBackupFormat,
			result.backupToKeep,
			server.Primary, db.DatabaseName())

		if server.Group != nil { // `kubectl mssql events` shows the events of the group
			r.Recorder.Eventf(server.Group, db, corev1.EventTypeNormal, v1alpha1.EventBackupKept, "Reconcile",
				keepBackupFormat,
				result.backupToKeep, server.Primary, db.DatabaseName())
		}
	}

	return result.requeueAfter, err
}
