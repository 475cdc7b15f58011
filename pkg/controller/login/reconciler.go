// Package login reconciles SQLServerLogin objects. The primary's instance manager creates the login on the server. This
// package sends it the task, and maintains the Secret with the password and the Secret that applications use to
// connect. It also keeps the login that a server declares for monitoring tools.
//
// Begin reading at ensureLogin of [Reconciler].
package login

import (
	"cmp"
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
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/leader"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// Delays until the next pass.
const (
	// taskPollInterval is the delay between polls of a running task.
	taskPollInterval = time.Second
	// databaseWaitInterval is the delay while a database or schema of the login does not exist yet.
	databaseWaitInterval = 5 * time.Second
)

// loginCopyTimeout is how long a new password is withheld from applications while a responding replica has not copied
// the login.
const loginCopyTimeout = 30 * time.Second

// Event reasons for a deleted object: its login was dropped, or was kept although deletionPolicy is Delete.
const (
	eventDropped = "LoginDropped"
	eventKept    = "LoginKept"
)

// Reconciler reconciles logins.
type Reconciler struct {
	client.Client
	// Live reads from the API server directly. The cache holds only the operator's Secrets, and may be stale.
	Live     client.Reader
	Tasks    tasks.Sender
	Clock    clock.PassiveClock
	Recorder events.EventRecorder
	// Start and Changes may be nil.
	Start   *declared.Start
	Changes *declared.ServerWatch
	// NewPassword returns a random password that SQL Server accepts.
	NewPassword func() (string, error)

	userSecrets secretWatch
	turns       declared.Turns
}

func newList() client.ObjectList { return &v1alpha1.SQLServerLoginList{} }

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	return declared.NewControllerBuilder(mgr, &v1alpha1.SQLServerLogin{}, newList).
		Watches(&corev1.Secret{}, handler.EnqueueRequestsFromMapFunc(loginOfSecret)).
		Watches(&corev1.ConfigMap{}, handler.EnqueueRequestsFromMapFunc(r.loginsOfAuthority)).
		WatchesRawSource(r.userSecrets.asSource(r.Live)).
		WatchesRawSource(r.Changes.Source(r.Client, newList)).
		WatchesRawSource(r.turns.Source()).
		Complete(leader.OnlyWhileLeading(r))
}

// loginOfSecret maps a Secret to the login for which the operator created it.
func loginOfSecret(_ context.Context, o client.Object) []reconcile.Request {
	name := o.GetAnnotations()[v1alpha1.AnnotationLogin]
	if name == "" {
		return nil
	}

	return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: o.GetNamespace(), Name: name}}}
}

// Reconcile runs one pass over one login.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	watched := r.userSecrets.stopWatching(req.NamespacedName)
	reconcileLogin := func(ctx context.Context, l *v1alpha1.SQLServerLogin, s declared.Server) (time.Duration, error) {
		return r.reconcileLogin(ctx, l, s, watched)
	}

	return declared.Reconcile(
		ctx, r.Client, &r.turns, req, &v1alpha1.SQLServerLogin{}, newList(), reconcileLogin, r.finalizeLogin,
	)
}

// reconcileLogin runs the pass over an object that is not being deleted, and returns the delay until the next one. An
// operator that has just started may postpone the check, but only if the login's Secrets need no work. watched is the
// user's Secret that was watched until this pass, or empty.
func (r *Reconciler) reconcileLogin(
	ctx context.Context,
	login *v1alpha1.SQLServerLogin,
	server declared.Server,
	watched seenSecret,
) (time.Duration, error) {
	if err := r.forgetUndeclared(ctx, login); err != nil {
		return 0, err
	}

	if delay := r.Start.Delay(login, server); delay > 0 && r.secretsHaveSamePassword(ctx, login) {
		return delay, nil
	}

	isUrgent := watched.hasChanged || !r.isRoutineCheck(ctx, login, server)
	if server.WhyUnavailable == "" && !server.TakeTurn(isUrgent) {
		if watched.name != "" {
			r.userSecrets.watchSecret(client.ObjectKeyFromObject(login), watched)
		}

		return declared.IdleDelay, nil
	}

	result, err := r.ensureLogin(ctx, login, server)
	if err != nil {
		return 0, err
	}

	return r.writeOutcome(ctx, login, result)
}

// isRoutineCheck reports whether the check of a login can wait: its spec was applied, it asks for nothing, and
// applications have its generated password. The Secret of a user is left to secretWatch.
func (r *Reconciler) isRoutineCheck(ctx context.Context, login *v1alpha1.SQLServerLogin, server declared.Server) bool {
	isApplied := login.Status.AppliedGeneration == login.Generation && login.Status.Binding != nil
	if !isApplied || !declared.IsUnchanged(login) || server.IsCheckDue() {
		return false
	}

	if _, _, isGenerated := login.PasswordSecret(); login.IsWindows() || !isGenerated {
		// A new password is in progress until the replicas have copied it.
		return storedReadyCondition(login).Reason != v1alpha1.ReasonLoginInProgress
	}

	return r.secretsHaveSamePassword(ctx, login)
}

// ensureLogin validates the object, loads its passwords, has the primary apply the login, and returns the result for
// the status.
func (r *Reconciler) ensureLogin(
	ctx context.Context,
	login *v1alpha1.SQLServerLogin,
	server declared.Server,
) (outcome, error) {
	request, err := declared.PendingRequest(login)
	if err != nil {
		return outcome{
			ready:        declared.NotReady(v1alpha1.ReasonInvalidAnnotation, err.Error()),
			requeueAfter: declared.IdleDelay,
		}, nil
	}

	if result, blocked := outcomeIfBlocked(login, server, request); blocked {
		return result, nil
	}

	if name, err := r.findInitializingDatabase(ctx, login); err != nil || name != "" {
		return outcome{
			ready: declared.NotReady(v1alpha1.ReasonInitializing,
				"waiting for the init scripts of database "+name),
			requeueAfter: databaseWaitInterval,
		}, err
	}

	passwords, problem, err := r.loadPasswords(ctx, r.secretReader(ctx, login, server), login, request)
	if err != nil {
		return outcome{}, err
	}

	if problem != nil {
		refusal := outcome{refused: true, requeueAfter: declared.UserActionDelay}
		refusal.explained = explainSecretProblem(problem.Reason, problem.Message, login)
		refusal.ready = refusal.explained.Ready

		return refusal.withRequestResult(request, passwords), nil
	}

	// No event announces a change of a user's Secret, so poll it.
	if name, _, isGenerated := login.PasswordSecret(); !isGenerated {
		r.userSecrets.watchSecret(client.ObjectKeyFromObject(login), seenSecret{
			name:    name,
			version: passwords.secretVersion,
		})
	}

	// The wait for the replicas to copy the login is timed from when the condition Ready became false.
	ready := storedReadyCondition(login)
	isInProgress := ready.Status == metav1.ConditionFalse && ready.Reason == v1alpha1.ReasonLoginInProgress
	passwords.copyTimedOut = isInProgress && r.Clock.Since(ready.LastTransitionTime.Time) >= loginCopyTimeout

	return r.applyLogin(ctx, login, server, request, passwords)
}

// outcomeIfBlocked returns an outcome and true if no task can be sent, because the request is invalid, the login is not
// allowed, an older object declares it, or the server is unavailable. request can be nil.
func outcomeIfBlocked(
	login *v1alpha1.SQLServerLogin,
	server declared.Server,
	request *v1alpha1.Request,
) (outcome, bool) {
	if why := whyRequestInvalid(login, request); why != "" {
		return outcome{
			ready:        storedReadyCondition(login),
			requeueAfter: taskPollInterval,
			request: declared.RequestResult(
				request, v1alpha1.RequestRefused, v1alpha1.ReasonInvalidAnnotation, why,
			),
		}, true
	}

	refuse := func(reason, message string) outcome {
		refusal := outcome{ready: declared.NotReady(reason, message), refused: true, requeueAfter: declared.IdleDelay}
		return refusal.withRequestResult(request, passwordState{})
	}

	whyRefused := cmp.Or(
		whyLoginReserved(login),
		whyDirectoryMissing(login, server),
		whyMonitoringNameTaken(login, server),
		whySystemDatabaseRefused(login, server),
	)

	switch {
	case whyRefused != "":
		return refuse(v1alpha1.ReasonLoginRefused, whyRefused), true
	case server.OlderDuplicate != "":
		conflict := fmt.Sprintf("the object %s is older and declares login %s too",
			server.OlderDuplicate, login.LoginName())

		return refuse(v1alpha1.ReasonConflict, conflict), true
	case server.WhyUnavailable != "": // the primary cannot take a task now
		return outcome{
			ready:        server.ReadyWhileUnavailable(login),
			requeueAfter: server.UnavailableDelay(),
		}, true
	}

	return outcome{}, false
}

// applyLogin sends the login task to the primary or polls it, and then updates the Secrets to match the result. request
// is a rotate request, or nil.
func (r *Reconciler) applyLogin(
	ctx context.Context,
	login *v1alpha1.SQLServerLogin,
	server declared.Server,
	request *v1alpha1.Request,
	passwords passwordState,
) (outcome, error) {
	task := buildLoginTask(login, server, passwords)
	answer, taskErr := r.sendLoginTask(ctx, login, server, passwords.secretVersion, task)
	if answer.Login != nil && answer.Login.SID == ag.SIDOfSA {
		// The password of sa must never be published, whatever the instance manager has accepted. Once the SID
		// is in the status, later passes send no task.
		refusal := outcome{
			ready:        declared.NotReady(v1alpha1.ReasonLoginRefused, renamedSAMessage(login)),
			taskResult:   answer.Login,
			refused:      true,
			requeueAfter: declared.IdleDelay,
		}

		return refusal.withRequestResult(request, passwords), nil
	}

	result := loginTaskOutcome(answer, taskErr, login, server, passwords)

	var err error
	switch {
	case result.refused && passwords.rotating:
		err = r.abandonRotation(ctx, passwords)
	case result.shouldPublish(passwords):
		err = r.publishConnection(ctx, login, server, passwords, &result)
	}

	return result.withRequestResult(request, passwords), err
}

// buildLoginTask returns the task that makes the login on the server match the spec and have the wanted password.
func buildLoginTask(login *v1alpha1.SQLServerLogin, server declared.Server, passwords passwordState) ag.LoginTask {
	// login add requests a check if the spec already has what it adds.
	isCheckRequested := login.Annotations[v1alpha1.AnnotationCheck] != ""

	return ag.LoginTask{
		Name:              login.LoginName(),
		Password:          passwords.wanted,
		IsGenerated:       passwords.passwordSecret != nil && passwords.originSecret == "",
		EarlierPasswords:  passwords.earlier,
		SID:               login.Status.SID,
		PasswordRequested: passwords.rotating,
		Unused: passwords.passwordSecret == nil &&
			passwords.connection == nil &&
			login.Status.Binding == nil,
		AddMissingRoles:  login.Status.AppliedGeneration != login.Generation || isCheckRequested,
		Databases:        taskDatabases(login),
		EarlierSID:       passwords.publishedSID(login, server),
		Granted:          recordedGrants(login),
		Watched:          databasesWithRights(login),
		RevokeUndeclared: login.EffectiveRights() == v1alpha1.RightsExact,
	}
}

// whyRequestInvalid returns why a request is invalid for this login, or "".
func whyRequestInvalid(login *v1alpha1.SQLServerLogin, request *v1alpha1.Request) string {
	secret, _, isGenerated := login.PasswordSecret()
	switch {
	case request == nil:
		return ""
	case request.Kind != v1alpha1.RequestRotate:
		return fmt.Sprintf("a login has no request %q; it has %q", request.Kind, v1alpha1.RequestRotate)
	case login.IsWindows():
		return "a Windows login has no password in SQL Server: change it in the directory"
	case !isGenerated:
		return "the password is in your Secret " + secret + ": change it there, and the login gets it within a minute"
	}

	return ""
}

// sendLoginTask sends a login task to the primary, or polls it if it was sent before. The version of the password
// becomes part of the task's ID, so that a new password starts a new task.
func (r *Reconciler) sendLoginTask(
	ctx context.Context,
	login *v1alpha1.SQLServerLogin,
	server declared.Server,
	passwordVersion string,
	task ag.LoginTask,
) (ag.TaskAnswer, error) {
	task.ObjectUID = string(login.UID)

	task.ObjectName = login.Name
	kind := ag.TaskLogin
	if login.IsWindows() {
		kind = ag.TaskWindowsLogin
		passwordVersion = passwordVersion + "/" + task.SID
		// Until a task has succeeded, the login with this SID may not exist.
		task.Unused = login.Status.AppliedGeneration == 0
	}

	return server.SendCheck(ctx, r.Tasks, login, "/"+passwordVersion, ag.Task{Kind: kind, Login: &task})
}

// finalizeLogin drops the login of a deleted object, if its server still exists, and then deletes its Secrets. If the
// login is kept, so are the Secrets.
func (r *Reconciler) finalizeLogin(
	ctx context.Context,
	login *v1alpha1.SQLServerLogin,
	server declared.Server,
) (time.Duration, error) {
	switch {
	case whyLoginReserved(login) != "":
		return 0, r.deleteSecrets(ctx, login)
	case login.Status.SID == "": // the object never had a login
		return 0, r.deleteUnusedSecrets(ctx, login)
	case server.IsGone:
		r.recordLoginKept(login, server.WhyUnavailable+", and the login stays on its volumes")
		return 0, nil
	case server.IsProtected():
		r.recordLoginProtected(login, server)
		return 0, nil
	case server.WhyUnavailable != "": // the primary cannot take a task now
		return r.writeOutcome(ctx, login, outcome{
			ready:        declared.ReadyUnknown(v1alpha1.ReasonServerUnavailable, server.WhyDeletionWaits(login)),
			requeueAfter: server.UnavailableDelay(),
		})
	}

	if isUrgent := true; !server.TakeTurn(isUrgent) {
		return declared.IdleDelay, nil
	}

	answer, err := r.sendLoginTask(ctx, login, server, "delete", ag.LoginTask{
		Name:      login.LoginName(),
		SID:       login.Status.SID,
		Delete:    true,
		Databases: taskDatabases(login),
		Granted:   append(recordedGrants(login), taskRecord(forgottenGrants(login))...),
	})
	if err != nil || answer.State != ag.TaskDone {
		return r.writeOutcome(ctx, login, loginTaskOutcome(answer, err, login, server, passwordState{}))
	}

	if answer.Login != nil && answer.Login.WhyKept != "" {
		r.recordLoginKept(login, answer.Login.WhyKept)
		return 0, nil
	}

	r.recordLoginDropped(login, server, answer.Login)

	return 0, r.deleteSecrets(ctx, login)
}

// deleteUnusedSecrets deletes the Secrets of an object that never had a login. If the connection Secret exists,
// applications use the login of an earlier object of the same name, so both Secrets stay.
func (r *Reconciler) deleteUnusedSecrets(ctx context.Context, login *v1alpha1.SQLServerLogin) error {
	connection, err := readSecret(ctx, r.Live, login, login.ConnectionSecretName())
	if err != nil {
		return err
	}

	if connection != nil && ownsSecret(login, connection) {
		return nil
	}

	return r.deleteSecrets(ctx, login)
}

// recordLoginDropped records an event for a login that was dropped. The event is a warning if something of the login
// remains in its databases.
func (r *Reconciler) recordLoginDropped(
	login *v1alpha1.SQLServerLogin,
	server declared.Server,
	result *ag.LoginResult,
) {
	leftovers := cmp.Or(result, &ag.LoginResult{}).Differences
	if len(leftovers) == 0 {
		r.Recorder.Eventf(login, nil, corev1.EventTypeNormal, eventDropped, "Reconcile", "dropped login %s on %s",
			login.LoginName(), server.Key.Name)
	} else {
		// The API server refuses an event of more than 1 KiB.
		r.Recorder.Eventf(login, nil, corev1.EventTypeWarning, eventDropped, "Reconcile",
			"dropped login %s on %s; %.600s",
			login.LoginName(), server.Key.Name, strings.Join(leftovers, "; "))
	}
}

// recordLoginKept records a warning event that the login of a deleted object was not dropped.
func (r *Reconciler) recordLoginKept(login *v1alpha1.SQLServerLogin, why string) {
	r.Recorder.Eventf(login, nil, corev1.EventTypeWarning, eventKept, "Reconcile",
		"did not drop login %s: %s. Its Secrets stay too, so that the object finds its login when it is applied again",
		login.LoginName(), why)
}

// recordLoginProtected warns that a protected server keeps the login of a deleted object. The server gets the event
// too, because the object is about to go.
func (r *Reconciler) recordLoginProtected(login *v1alpha1.SQLServerLogin, server declared.Server) {
	drop := tsql.WithoutName(tsql.DropLogin(ag.Login{Name: login.LoginName()}))
	message := fmt.Sprintf("login %s and its Secrets stay, because %s has spec.deletionProtection. To drop it: %s",
		login.LoginName(), server.Key.Name, advice.For(login.Namespace, server.Key.Name).Query("", drop))

	r.Recorder.Eventf(login, nil, corev1.EventTypeWarning, eventKept, "Reconcile", "%s", message)
	r.Recorder.Eventf(server.Object(), login, corev1.EventTypeWarning, eventKept, "Reconcile", "%s", message)
}

// writeOutcome stores the outcome in the login's status, and returns the delay until the next pass.
func (r *Reconciler) writeOutcome(
	ctx context.Context,
	login *v1alpha1.SQLServerLogin,
	result outcome,
) (time.Duration, error) {
	before := login.DeepCopy()
	result.fillStatus(login, r.Clock.Now())
	_, err := declared.WriteStatus(ctx, r.Client, before, login)

	return result.requeueAfter, err
}
