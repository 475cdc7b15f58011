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
	// whileWorking is the delay between polls of a running task.
	whileWorking = time.Second
	// forDatabase is the delay while a database of the login does not exist yet.
	forDatabase = 5 * time.Second
)

// copying is how long a new password is withheld from applications while a responding replica has not copied the login.
const copying = 30 * time.Second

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

func list() client.ObjectList { return &v1alpha1.SQLServerLoginList{} }

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	return declared.Queue(mgr, &v1alpha1.SQLServerLogin{}, list).
		Watches(&corev1.Secret{}, handler.EnqueueRequestsFromMapFunc(ofSecret)).
		WatchesRawSource(r.secrets.source(r.Live)).
		Complete(leader.Only(r))
}

// ofSecret maps a Secret to the login for which the operator created it.
func ofSecret(_ context.Context, o client.Object) []reconcile.Request {
	name := o.GetAnnotations()[v1alpha1.AnnotationLogin]
	if name == "" {
		return nil
	}

	return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: o.GetNamespace(), Name: name}}}
}

// Reconcile runs one pass over one login.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	r.secrets.remove(req.NamespacedName)
	return declared.Over(ctx, r.Client, req, &v1alpha1.SQLServerLogin{}, list(), r.look, r.drop)
}

func (r *Reconciler) look(ctx context.Context, l *v1alpha1.SQLServerLogin, s declared.Server) (time.Duration, error) {
	if delay := r.Start.Delay(l, s); delay > 0 && r.secretsAgree(ctx, l) {
		return delay, nil
	}

	o, err := r.outcome(ctx, l, s)
	if err != nil {
		return 0, err
	}

	return r.write(ctx, l, o)
}

// outcome validates the object, sends the task to the primary, updates the Secrets, and returns the
// result for the status.
func (r *Reconciler) outcome(ctx context.Context, l *v1alpha1.SQLServerLogin, s declared.Server) (outcome, error) {
	request, err := declared.Request(l)
	if err != nil {
		return outcome{ready: declared.No(v1alpha1.ReasonInvalidAnnotation, err.Error()), again: declared.AtRest}, nil
	}

	if why := refuses(l, request); why != "" {
		return outcome{
			ready:   current(l),
			again:   whileWorking,
			request: declared.Answer(request, v1alpha1.RequestRefused, v1alpha1.ReasonInvalidAnnotation, why),
		}, nil
	}

	if why := cmp.Or(
		reserved(l), lacksDirectory(l, s), namesMonitoringLogin(l, s), namesSystemDatabase(l, s),
	); why != "" {
		return outcome{
			ready:   declared.No(v1alpha1.ReasonLoginRefused, why),
			refused: true,
			again:   declared.AtRest,
		}.answers(request, passwords{}), nil
	}

	if s.Older != "" {
		conflict := declared.No(v1alpha1.ReasonConflict,
			fmt.Sprintf("the object %s is older and declares login %s too", s.Older, l.LoginName()))

		return outcome{ready: conflict, refused: true, again: declared.AtRest}.answers(request, passwords{}), nil
	}

	if s.Why != "" {
		return outcome{
			ready: declared.Unknown(v1alpha1.ReasonServerUnavailable, s.Why),
			again: declared.AfterFailure,
		}, nil
	}

	if name, err := r.initializing(ctx, l); err != nil || name != "" {
		return outcome{
			ready: declared.No(v1alpha1.ReasonInitializing, "waiting for the init scripts of database "+name),
			again: forDatabase,
		}, err
	}

	p, problem, err := r.passwords(ctx, l, request)
	if err != nil {
		return outcome{}, err
	}

	if problem != nil {
		return outcome{ready: *problem, refused: true, again: declared.ForPerson}.answers(request, p), nil
	}

	if name, _, ours := l.PasswordSecret(); !ours {
		r.secrets.add(client.ObjectKeyFromObject(l), seenSecret{name: name, version: p.version})
	}

	c := current(l)

	p.late = c.Status == metav1.ConditionFalse &&
		c.Reason == v1alpha1.ReasonLoginInProgress &&
		r.Clock.Since(c.LastTransitionTime.Time) >= copying
	a, err := r.ask(ctx, l, s, p.version, ag.LoginTask{
		Name:       l.LoginName(),
		Password:   p.wanted,
		Earlier:    p.earlier,
		SID:        l.Status.SID,
		Asked:      p.next,
		Unused:     p.own == nil && p.connection == nil && l.Status.Binding == nil,
		Apply:      l.Status.AppliedGeneration != l.Generation,
		Databases:  databases(l),
		EarlierSID: p.sid(l, s),
		Granted:    granted(l),
		Exact:      l.Spec.Rights == v1alpha1.RightsExact,
	})
	if a.Login != nil && a.Login.SID == ag.SIDOfSA {
		// An older instance manager has adopted sa under this name. Once its SID is in the status, later
		// passes send no task.
		return outcome{
			ready:   declared.No(v1alpha1.ReasonLoginRefused, isSA(l)),
			result:  a.Login,
			refused: true,
			again:   declared.AtRest,
		}.answers(request, p), nil
	}

	o := told(a, err, l, s, p)
	switch {
	case o.refused && p.next:
		err = r.giveUp(ctx, p)
	case o.publishes(p):
		err = r.publish(ctx, l, s, p, &o)
	default:
		err = nil
	}

	return o.answers(request, p), err
}

// refuses returns why a request is invalid for this login, or "".
func refuses(l *v1alpha1.SQLServerLogin, q *v1alpha1.Request) string {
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

// ask sends or polls a login task. version identifies the password, so that the result for one password
// is never taken for that of another.
func (r *Reconciler) ask(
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

// drop drops the login of a deleted object, if its server still exists, and then deletes its Secrets. If the login is
// kept, so are the Secrets.
func (r *Reconciler) drop(ctx context.Context, l *v1alpha1.SQLServerLogin, s declared.Server) (time.Duration, error) {
	switch {
	case reserved(l) != "":
		return 0, r.forget(ctx, l)
	case l.Status.SID == "":
		// This object never had a login. If its connection Secret exists, applications use the login of an earlier
		// object, so keep the Secrets.
		if connection, err := r.secret(ctx, l, l.ConnectionSecretName()); err != nil ||
			(connection != nil && owns(l, connection)) {
			return 0, err
		}

		return 0, r.forget(ctx, l)
	case s.Gone:
		r.kept(l, s.Why+", and the login stays on its volumes")
		return 0, nil
	case s.Why != "":
		return r.write(ctx, l, outcome{
			ready: declared.Unknown(v1alpha1.ReasonServerUnavailable, s.Why),
			again: declared.AfterFailure,
		})
	}

	a, err := r.ask(ctx, l, s, "delete", ag.LoginTask{
		Name:      l.LoginName(),
		SID:       l.Status.SID,
		Delete:    true,
		Databases: databases(l),
		Granted:   granted(l),
	})
	if err != nil || a.State != ag.TaskDone {
		return r.write(ctx, l, told(a, err, l, s, passwords{}))
	}

	var left []string
	switch {
	case a.Login != nil && a.Login.Kept != "":
		r.kept(l, a.Login.Kept)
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

	return 0, r.forget(ctx, l)
}

func (r *Reconciler) kept(l *v1alpha1.SQLServerLogin, why string) {
	r.Recorder.Eventf(l, nil, corev1.EventTypeWarning, eventKept, "Reconcile",
		"did not drop login %s: %s. Its Secrets stay too, so that the object finds its login when it is applied again",
		l.LoginName(), why)
}

func (r *Reconciler) write(ctx context.Context, l *v1alpha1.SQLServerLogin, o outcome) (time.Duration, error) {
	was := l.DeepCopy()
	o.fill(l, r.Clock.Now())
	_, err := declared.Write(ctx, r.Client, was, l)

	return o.again, err
}
