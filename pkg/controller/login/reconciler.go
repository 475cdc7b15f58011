// Package login reconciles SQLServerLogin objects. The primary's instance manager creates the login on the server. This
// package sends it the task, and maintains the Secret with the password and the Secret that applications use to
// connect. It also keeps the login that a server declares for monitoring tools.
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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Delays until the next pass.
const (
	// taskPollInterval is the delay between polls of a running task.
	taskPollInterval = time.Second
	// databaseWaitInterval is the delay while a database of the login does not exist yet.
	databaseWaitInterval = 5 * time.Second
)

// loginCopyTimeout is how long a new password is withheld from applications while a responding replica
// has not copied the login.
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
	// Start may be nil.
	Start *declared.Start
	// NewPassword returns a random password that SQL Server accepts.
	NewPassword func() (string, error)

	secrets secretWatch
}

func newList() client.ObjectList { return &v1alpha1.SQLServerLoginList{} }

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	return declared.Queue(mgr, &v1alpha1.SQLServerLogin{}, newList).
		Watches(&corev1.Secret{}, handler.EnqueueRequestsFromMapFunc(loginOfSecret)).
		WatchesRawSource(r.secrets.asSource(r.Live)).
		Complete(leader.Only(r))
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
	r.secrets.stopWatching(req.NamespacedName)
	return declared.Over(ctx, r.Client, req, &v1alpha1.SQLServerLogin{}, newList(), r.reconcileLogin, r.finalizeLogin)
}

func (r *Reconciler) reconcileLogin(
	ctx context.Context,
	l *v1alpha1.SQLServerLogin,
	s declared.Server,
) (time.Duration, error) {
	if delay := r.Start.Delay(l, s); delay > 0 && r.secretsAgree(ctx, l) {
		return delay, nil
	}

	o, err := r.ensureLogin(ctx, l, s)
	if err != nil {
		return 0, err
	}

	return r.writeOutcome(ctx, l, o)
}

// ensureLogin validates the object, sends the task to the primary, updates the Secrets, and returns the
// result for the status.
func (r *Reconciler) ensureLogin(ctx context.Context, l *v1alpha1.SQLServerLogin, s declared.Server) (outcome, error) {
	request, err := declared.Request(l)
	if err != nil {
		return outcome{
			ready:        declared.No(v1alpha1.ReasonInvalidAnnotation, err.Error()),
			requeueAfter: declared.AtRest,
		}, nil
	}

	if why := whyRequestInvalid(l, request); why != "" {
		return outcome{
			ready:        storedReadyCondition(l),
			requeueAfter: taskPollInterval,
			request:      declared.Answer(request, v1alpha1.RequestRefused, v1alpha1.ReasonInvalidAnnotation, why),
		}, nil
	}

	if why := cmp.Or(
		whyReserved(l), whyDirectoryMissing(l, s), whyMonitoringNameTaken(l, s), whySystemDatabaseRefused(l, s),
	); why != "" {
		return outcome{
			ready:        declared.No(v1alpha1.ReasonLoginRefused, why),
			refused:      true,
			requeueAfter: declared.AtRest,
		}.withRequestResult(request, passwordState{}), nil
	}

	if s.Older != "" {
		conflict := declared.No(v1alpha1.ReasonConflict,
			fmt.Sprintf("the object %s is older and declares login %s too", s.Older, l.LoginName()))

		return outcome{
			ready:        conflict,
			refused:      true,
			requeueAfter: declared.AtRest,
		}.withRequestResult(request, passwordState{}), nil
	}

	if s.Why != "" {
		return outcome{
			ready:        declared.Unknown(v1alpha1.ReasonServerUnavailable, s.Why),
			requeueAfter: declared.AfterFailure,
		}, nil
	}

	if name, err := r.findInitializingDatabase(ctx, l); err != nil || name != "" {
		return outcome{
			ready:        declared.No(v1alpha1.ReasonInitializing, "waiting for the init scripts of database "+name),
			requeueAfter: databaseWaitInterval,
		}, err
	}

	p, problem, err := r.loadPasswords(ctx, l, request)
	if err != nil {
		return outcome{}, err
	}

	if problem != nil {
		return outcome{
			ready:        *problem,
			refused:      true,
			requeueAfter: declared.ForPerson,
		}.withRequestResult(request, p), nil
	}

	if name, _, ours := l.PasswordSecret(); !ours {
		r.secrets.watchSecret(client.ObjectKeyFromObject(l), seenSecret{name: name, version: p.version})
	}

	c := storedReadyCondition(l)

	p.copyTimedOut = c.Status == metav1.ConditionFalse &&
		c.Reason == v1alpha1.ReasonLoginInProgress &&
		r.Clock.Since(c.LastTransitionTime.Time) >= loginCopyTimeout
	a, err := r.sendLoginTask(ctx, l, s, p.version, ag.LoginTask{
		Name:       l.LoginName(),
		Password:   p.wanted,
		Earlier:    p.earlier,
		SID:        l.Status.SID,
		Asked:      p.rotating,
		Unused:     p.passwordSecret == nil && p.connection == nil && l.Status.Binding == nil,
		Apply:      l.Status.AppliedGeneration != l.Generation,
		Databases:  taskDatabases(l),
		EarlierSID: p.publishedSID(l, s),
		Granted:    recordedGrants(l),
		Exact:      l.Spec.Rights == v1alpha1.RightsExact,
	})
	if a.Login != nil && a.Login.SID == ag.SIDOfSA {
		// An older instance manager has adopted sa under this name. Once its SID is in the status, later
		// passes send no task.
		return outcome{
			ready:        declared.No(v1alpha1.ReasonLoginRefused, renamedSAMessage(l)),
			taskResult:   a.Login,
			refused:      true,
			requeueAfter: declared.AtRest,
		}.withRequestResult(request, p), nil
	}

	o := loginTaskOutcome(a, err, l, s, p)
	switch {
	case o.refused && p.rotating:
		err = r.abandonRotation(ctx, p)
	case o.shouldPublish(p):
		err = r.publishConnection(ctx, l, s, p, &o)
	default:
		err = nil
	}

	return o.withRequestResult(request, p), err
}

// whyRequestInvalid returns why a request is invalid for this login, or "".
func whyRequestInvalid(l *v1alpha1.SQLServerLogin, q *v1alpha1.Request) string {
	secret, _, ours := l.PasswordSecret()
	switch {
	case q == nil:
		return ""
	case q.Kind != v1alpha1.RequestRotate:
		return fmt.Sprintf("a login has no request %q; it has %q", q.Kind, v1alpha1.RequestRotate)
	case l.IsWindows():
		return "a Windows login has no password in SQL Server: change it in the directory"
	case !ours:
		return "the password is in your Secret " + secret + ": change it there, and the login gets it within a minute"
	}

	return ""
}

// sendLoginTask sends or polls a login task. version identifies the password, so that the result for one password
// is never taken for that of another.
func (r *Reconciler) sendLoginTask(
	ctx context.Context,
	l *v1alpha1.SQLServerLogin,
	s declared.Server,
	version string,
	t ag.LoginTask,
) (ag.TaskAnswer, error) {
	t.Object = string(l.UID)

	t.ObjectName = l.Name
	kind := ag.TaskLogin
	if l.IsWindows() {
		kind = ag.TaskWindowsLogin
		version = version + "/" + t.SID
		t.Unused = l.Status.AppliedGeneration == 0
	}

	return s.Ask(ctx, r.Tasks, l, "/"+version, ag.Task{Kind: kind, Login: &t})
}

// finalizeLogin drops the login of a deleted object, if its server still exists, and then deletes its Secrets. If the
// login is kept, so are the Secrets.
func (r *Reconciler) finalizeLogin(
	ctx context.Context,
	l *v1alpha1.SQLServerLogin,
	s declared.Server,
) (time.Duration, error) {
	switch {
	case whyReserved(l) != "":
		return 0, r.deleteSecrets(ctx, l)
	case l.Status.SID == "":
		// This object never had a login. If its connection Secret exists, applications use the login of an earlier
		// object, so keep the Secrets.
		if connection, err := r.readSecret(ctx, l, l.ConnectionSecretName()); err != nil ||
			(connection != nil && ownsSecret(l, connection)) {
			return 0, err
		}

		return 0, r.deleteSecrets(ctx, l)
	case s.Gone:
		r.recordLoginKept(l, s.Why+", and the login stays on its volumes")
		return 0, nil
	case s.Why != "":
		return r.writeOutcome(ctx, l, outcome{
			ready:        declared.Unknown(v1alpha1.ReasonServerUnavailable, s.Why),
			requeueAfter: declared.AfterFailure,
		})
	}

	a, err := r.sendLoginTask(ctx, l, s, "delete", ag.LoginTask{
		Name:      l.LoginName(),
		SID:       l.Status.SID,
		Delete:    true,
		Databases: taskDatabases(l),
		Granted:   recordedGrants(l),
	})
	if err != nil || a.State != ag.TaskDone {
		return r.writeOutcome(ctx, l, loginTaskOutcome(a, err, l, s, passwordState{}))
	}

	var left []string
	switch {
	case a.Login != nil && a.Login.Kept != "":
		r.recordLoginKept(l, a.Login.Kept)
		return 0, nil
	case a.Login != nil:
		left = a.Login.Differences
	case len(l.Spec.Databases) > 0:
		left = []string{
			"its users stay in their databases with their roles, because " + s.Primary +
				" runs an older instance manager",
		}
	}

	if len(left) == 0 {
		r.Recorder.Eventf(l, nil, corev1.EventTypeNormal, eventDropped, "Reconcile", "dropped login %s on %s",
			l.LoginName(), s.Key.Name)
	} else {
		// The API server refuses an event of more than 1 KiB.
		r.Recorder.Eventf(l, nil, corev1.EventTypeWarning, eventDropped, "Reconcile", "dropped login %s on %s; %.600s",
			l.LoginName(), s.Key.Name, strings.Join(left, "; "))
	}

	return 0, r.deleteSecrets(ctx, l)
}

func (r *Reconciler) recordLoginKept(l *v1alpha1.SQLServerLogin, why string) {
	r.Recorder.Eventf(l, nil, corev1.EventTypeWarning, eventKept, "Reconcile",
		"did not drop login %s: %s. Its Secrets stay too, so that the object finds its login when it is applied again",
		l.LoginName(), why)
}

func (r *Reconciler) writeOutcome(ctx context.Context, l *v1alpha1.SQLServerLogin, o outcome) (time.Duration, error) {
	was := l.DeepCopy()
	o.fillStatus(l, r.Clock.Now())
	_, err := declared.Write(ctx, r.Client, was, l)

	return o.requeueAfter, err
}
