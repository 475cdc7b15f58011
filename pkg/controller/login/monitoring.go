package login

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/leader"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/objectsync"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/passwordflaw"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// Monitoring reconciles spec.monitoringLogin of groups and instances, and writes their condition MonitoringLoginReady.
// That condition is also the record that a login may exist, so it is written before the first task.
type Monitoring struct {
	client.Client
	// Live reads users' Secrets, which the cache does not hold.
	Live  client.Reader
	Tasks tasks.Sender
	Clock clock.PassiveClock

	secrets secretWatch
}

// SetupWithManager registers the reconciler.
func (r *Monitoring) SetupWithManager(mgr ctrl.Manager) error {
	return declared.ServerQueue(mgr, "monitoring-login", v1alpha1.ConditionMonitoringLoginReady).
		WatchesRawSource(r.secrets.asSource(r.Live)).
		Complete(leader.Only(r))
}

// Reconcile runs one pass over one server.
func (r *Monitoring) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	r.secrets.stopWatching(req.NamespacedName)

	s, err := declared.FindServer(ctx, r.Client, req.NamespacedName)
	if err != nil || s.Gone {
		return ctrl.Result{}, err
	}

	stored := meta.FindStatusCondition(s.Status().Conditions, v1alpha1.ConditionMonitoringLoginReady)
	if stored == nil && s.ServerSpec().MonitoringLogin == nil {
		return ctrl.Result{}, nil
	}

	ready := declared.Unknown(v1alpha1.ReasonLoginInProgress, "the operator has not checked the monitoring login yet")
	again := taskPollInterval
	if stored != nil && stored.ObservedGeneration == s.Meta().Generation {
		if ready, again, err = r.ensureLogin(ctx, s, *stored); err != nil {
			return ctrl.Result{}, err
		}
	}

	next := s.Copy()
	now := r.Clock.Now()

	ready.Type, ready.ObservedGeneration, ready.LastTransitionTime = v1alpha1.ConditionMonitoringLoginReady,
		s.Meta().Generation, metav1.NewTime(now)
	if list := next.StatusFields().Conditions; ready.Status == "" {
		meta.RemoveStatusCondition(list, ready.Type)
	} else {
		meta.SetStatusCondition(list, ready)
	}

	if equality.Semantic.DeepEqual(s.Status().Conditions, next.Status().Conditions) {
		return ctrl.Result{RequeueAfter: again}, nil
	}

	next.NoteProblems(now)
	// The patch replaces all conditions, so it must not undo what the server's own reconciler has just written.
	err = r.Status().Patch(
		ctx,
		next.Object(),
		client.MergeFromWithOptions(s.Object(), client.MergeFromWithOptimisticLock{}),
		client.FieldOwner(declared.FieldOwner),
	)
	if apierrors.IsConflict(err) {
		return ctrl.Result{RequeueAfter: taskPollInterval}, nil
	}

	return ctrl.Result{RequeueAfter: again}, client.IgnoreNotFound(err)
}

func monitoringBlocked(format string, args ...any) (metav1.Condition, time.Duration, error) {
	return declared.No(v1alpha1.ReasonMonitoringLoginBlocked, fmt.Sprintf(format, args...)), declared.ForPerson, nil
}

// ensureLogin sends the task, and returns the condition and the delay until the next pass. Both are zero once
// the login is dropped.
func (r *Monitoring) ensureLogin(
	ctx context.Context,
	s declared.Server,
	stored metav1.Condition,
) (metav1.Condition, time.Duration, error) {
	spec := s.ServerSpec().MonitoringLogin
	version := ""
	t := ag.LoginTask{Delete: true}

	failed := "cannot drop the monitoring login: "
	var flaw *passwordflaw.Flaw
	if spec != nil {
		secret, why, err := r.readPasswordSecret(ctx, s, spec)
		if err != nil {
			return stored, 0, err
		}

		failed = "cannot apply spec.monitoringLogin: "
		if why != "" {
			return monitoringBlocked("%s%s", failed, why)
		}

		key := spec.PasswordSecretRef.Key
		t = ag.LoginTask{Name: spec.Name, Password: ag.Password(textfile.SharedPassword(secret.Data[key]))}
		version = secret.ResourceVersion
		flaw = passwordflaw.InSecret(s.Key.Namespace, secret.Name, key, secret.Data[key])
		r.secrets.watchSecret(client.ObjectKeyFromObject(s.Object()), seenSecret{name: secret.Name, version: version})
	}

	unavailable := func(why string) (metav1.Condition, time.Duration, error) {
		return declared.Unknown(v1alpha1.ReasonServerUnavailable,
			"cannot check the monitoring login: "+why), declared.AfterFailure, nil
	}
	if s.Why != "" {
		return unavailable(s.Why)
	}

	a, err := tasks.Ask(ctx, r.Tasks, tasks.Target{Key: s.Key, Replica: s.Primary, Pod: s.Pod}, ag.Task{
		ID:    fmt.Sprintf("monitoring login/%d/%d/%s", s.Meta().Generation, s.Epoch, version),
		Kind:  ag.TaskMonitoringLogin,
		AGUID: s.UID,
		Epoch: s.Epoch,
		Login: &t,
	})
	switch {
	case tasks.TooOld(a, err):
		return monitoringBlocked("%s%s runs an older instance manager. To update it: %s",
			failed, s.Primary, advice.For(s.Key.Namespace, s.Key.Name).RestartReplica(s.Primary))
	case err != nil:
		return unavailable("the instance manager of " + s.Primary + " does not respond")
	case a.Error != nil && (a.Error.Kind == ag.ErrPerson || a.Error.Kind == ag.ErrMsg):
		_, message := ag.PersonNeeded(a.Error.Message)
		return monitoringBlocked("%s%s", failed, message)
	case a.Error != nil:
		return unavailable(a.Error.Message)
	case a.State != ag.TaskDone || a.Login == nil: // every check starts as a running task
		return stored, taskPollInterval, nil
	case len(a.Login.Behind) > 0:
		return declared.Unknown(v1alpha1.ReasonLoginInProgress,
			"waiting for "+strings.Join(a.Login.Behind, ", ")+
				" to copy the monitoring login"), databaseWaitInterval, nil
	case spec == nil:
		return metav1.Condition{}, 0, nil
	}

	message := "monitoring tools can log in as " + spec.Name
	again := declared.AtRest
	if silent := a.Login.Silent; len(silent) > 0 {
		message = message + "; " + strings.Join(silent, ", ") + " does not respond, and gets the login later"
		again = declared.ForPerson
	}

	return usableCondition(message, flaw), again, nil
}

// readPasswordSecret returns the Secret with the password, or why the spec cannot be applied.
func (r *Monitoring) readPasswordSecret(
	ctx context.Context,
	s declared.Server,
	spec *v1alpha1.MonitoringLoginSpec,
) (secret *corev1.Secret, why string, err error) {
	ref := spec.PasswordSecretRef
	secret = &corev1.Secret{}
	if err := r.Live.Get(
		ctx, client.ObjectKey{Namespace: s.Key.Namespace, Name: ref.Name}, secret,
	); client.IgnoreNotFound(err) != nil {
		return nil, "", fmt.Errorf("read Secret %s: %w", ref.Name, err)
	}

	var ours corev1.SecretList
	if err := r.List(ctx, &ours, client.InNamespace(s.Key.Namespace),
		client.MatchingLabels{v1alpha1.LabelManagedBy: v1alpha1.ManagedBy}, client.UnsafeDisableDeepCopy); err != nil {
		return nil, "", fmt.Errorf("list the operator's Secrets: %w", err)
	}

	password := textfile.SharedPassword(secret.Data[ref.Key])
	// A login object may have named the Secret before the server did. Its author then has the password.
	copied := slices.IndexFunc(ours.Items, func(x corev1.Secret) bool {
		return x.Annotations[v1alpha1.AnnotationLogin] != "" && string(x.Data[keyPassword]) == password
	})
	switch g := s.Group; {
	case objectsync.ReservedLogin(spec.Name):
		why = "the name " + spec.Name + " belongs to SQL Server or to the operator. Choose another one"
	case g != nil && g.Spec.ServerObjects != nil && g.Spec.ServerObjects.Logins == v1alpha1.ServerObjectsReport:
		why = "no secondary gets the login while serverObjects.logins is Report. Set that to Sync"
	case len(password) == 0:
		why = fmt.Sprintf("there is no Secret %s with the key %s. Create it with the password", ref.Name, ref.Key)
	case secret.Labels[v1alpha1.LabelManagedBy] == v1alpha1.ManagedBy,
		secret.Labels[v1alpha1.LabelUsable] == v1alpha1.UsableAsAuthority,
		declared.IsRecoveryKey(secret.Data[ref.Key]):
		why = "Secret " + ref.Name +
			" belongs to the operator, or holds a certificate authority or a recovery key. Name another one"
	case !isText(password):
		flaw := passwordflaw.InSecret(s.Key.Namespace, ref.Name, ref.Key, secret.Data[ref.Key])
		why = fmt.Sprintf("the password in Secret %s is not text: it %s. "+
			"The login gets the password when you correct the Secret. %s", ref.Name, flaw.Cause, flaw.Remedy())
	case copied >= 0:
		why = fmt.Sprintf("the SQLServerLogin %s has the same password. Put a new one into Secret %s",
			ours.Items[copied].Annotations[v1alpha1.AnnotationLogin], ref.Name)
	}

	return secret, why, nil
}
