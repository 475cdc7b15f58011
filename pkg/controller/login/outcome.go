package login

import (
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/declared"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/passwordflaw"
)

// outcome is the result of one pass, from which the status is filled.
type outcome struct {
	ready metav1.Condition
	// usable is true if the login has everything that is declared. refused is true if the login was not
	// changed and a person must act.
	usable, refused bool
	// published is true if the connection Secret has the login's password.
	published bool
	// taskResult is the task's result, or nil. applied is true if everything that the spec declares was applied.
	taskResult   *ag.LoginResult
	applied      bool
	step         string
	request      *v1alpha1.LastRequestStatus
	requeueAfter time.Duration
}

// storedReadyCondition returns the object's stored condition Ready.
func storedReadyCondition(l *v1alpha1.SQLServerLogin) metav1.Condition {
	return declared.Current(l,
		declared.Unknown(v1alpha1.ReasonLoginInProgress, "the operator has not checked the login yet"))
}

// loginTaskOutcome converts the instance manager's response to a task into an outcome.
func loginTaskOutcome(
	a ag.TaskAnswer,
	err error,
	l *v1alpha1.SQLServerLogin,
	s declared.Server,
	p passwordState,
) outcome {
	switch {
	case l.IsWindows() && tasks.TooOld(a, err):
		return outcome{
			ready: declared.Unknown(v1alpha1.ReasonServerUnavailable,
				s.Primary+" has yet to restart with spec.activeDirectory"),
			requeueAfter: declared.AfterFailure,
		}
	case managerapi.Unsupported(err):
		return outcome{
			ready: declared.Unknown(v1alpha1.ReasonServerUnavailable, fmt.Sprintf(
				"%s runs an older instance manager, which does not know logins: %s",
				s.Primary, advice.For(l.Namespace, s.Key.Name).RestartReplica(s.Primary))),
			requeueAfter: declared.ForPerson,
		}
	case err != nil:
		return outcome{
			ready: declared.Unknown(v1alpha1.ReasonServerUnavailable,
				fmt.Sprintf("the instance manager of %s does not respond: %v", s.Primary, err)),
			requeueAfter: declared.AfterFailure,
		}
	case a.State == ag.TaskRunning:
		// Every check starts as a running task, even if nothing has changed, so keep the condition until
		// there is a result.
		if c := storedReadyCondition(l); c.ObservedGeneration == l.Generation &&
			(c.Status != metav1.ConditionTrue || p.isPublished()) {
			return outcome{ready: c, step: l.Status.Step, requeueAfter: taskPollInterval}
		}

		return outcome{
			ready:        declared.No(v1alpha1.ReasonLoginInProgress, "in progress on "+s.Primary),
			step:         a.Step,
			requeueAfter: taskPollInterval,
		}
	case a.State == ag.TaskDone && a.Login != nil:
		return succeededOutcome(*a.Login, l, s, p)
	case a.Error == nil:
		return outcome{
			ready:        declared.No(v1alpha1.ReasonStatementFailed, s.Primary+" gave no reason"),
			requeueAfter: declared.AfterFailure,
		}
	}

	o := outcome{taskResult: a.Login, requeueAfter: declared.AfterFailure}
	reason, message := ag.PersonNeeded(a.Error.Message)
	switch {
	case reason != "":
		o.ready = declared.No(reason, message+remedyFor(reason, l, s))
		o.refused = a.Login == nil
		o.requeueAfter = declared.ForPerson
	case a.Error.Kind == ag.ErrMsg:
		o.ready = declared.No(v1alpha1.ReasonStatementFailed, a.Error.Error())
	default:
		o.ready = declared.Unknown(v1alpha1.ReasonServerUnavailable, a.Error.Message)
	}

	return o
}

// remedyFor returns the advice to append to the message for a reason that requires a person to act, or "".
func remedyFor(reason string, l *v1alpha1.SQLServerLogin, s declared.Server) string {
	secret, key, ours := l.PasswordSecret()
	rotate := advice.For(l.Namespace, s.Key.Name).RotatePassword(l.LoginName())
	switch {
	case reason == ag.ReasonPasswordDiffers && ours && l.Status.SID != "":
		return fmt.Sprintf(". Put its password into the key %s of Secret %s, or set a new one: %s", key, secret, rotate)
	case reason == ag.ReasonPasswordDiffers:
		return fmt.Sprintf(". Put its password into the key %s of Secret %s", key, secret)
	case reason == ag.ReasonDropped && ours && !l.IsWindows():
		return ". To create it again with a new password: " + rotate
	case reason == ag.ReasonDropped:
		return ". To create it again, delete this object and apply it again"
	case reason == ag.ReasonAccountNotFound && len(domainNameWarnings(l)) > 0:
		return ". SQL Server on Linux supports only the short name of a domain, which has no dot"
	case reason == ag.ReasonWeakPassword:
		return " Change it in Secret " + secret
	}

	return ""
}

// succeededOutcome returns the outcome of a task that has succeeded on the primary.
func succeededOutcome(r ag.LoginResult, l *v1alpha1.SQLServerLogin, s declared.Server, p passwordState) outcome {
	o := outcome{taskResult: &r, applied: true, requeueAfter: declared.AtRest}
	switch {
	case r.LookedUp:
		return outcome{
			taskResult:   &r,
			ready:        declared.No(v1alpha1.ReasonLoginInProgress, "in progress on "+s.Primary),
			requeueAfter: taskPollInterval,
		}
	case len(r.Missing) > 0:
		o.ready = declared.No(v1alpha1.ReasonWaitingForDatabase,
			fmt.Sprintf("waiting for database %s %s", strings.Join(r.Missing, ", "), describeDatabaseLocation(s)))
		o.requeueAfter = databaseWaitInterval

		return o
	case p.mustWaitFor(r.Behind):
		o.ready = declared.No(v1alpha1.ReasonLoginInProgress,
			"waiting for "+strings.Join(r.Behind, ", ")+" to copy the login")
		o.requeueAfter = taskPollInterval

		return o
	case len(r.Silent) > 0:
		o.requeueAfter = declared.ForPerson
	}

	o.usable = true
	if r.Rights == nil && hasUnrevokedGrants(l) {
		o.ready = declared.No(v1alpha1.ReasonManagerOutdated,
			fmt.Sprintf("login %s keeps roles that are no longer declared, because %s runs an older instance manager, "+
				"which revokes nothing: %s",
				l.LoginName(), s.Primary, advice.For(l.Namespace, s.Key.Name).RestartReplica(s.Primary)))
		o.requeueAfter = declared.ForPerson

		return o
	}

	message := fmt.Sprintf("login %s can be used on %s", l.LoginName(), s.Key.Name)
	if len(r.Silent) > 0 {
		n := 0
		for _, replica := range s.Group.Replicas() {
			if replica.AvailabilityMode != v1alpha1.ConfigurationOnly {
				n++
			}
		}

		message = fmt.Sprintf("login %s is on %d of %d replicas: %s does not respond, and gets it later",
			l.LoginName(), n-len(r.Silent), n, strings.Join(r.Silent, ", "))
	}

	if g := s.Group; g != nil &&
		g.Spec.ServerObjects != nil &&
		g.Spec.ServerObjects.Logins == v1alpha1.ServerObjectsReport {
		message = fmt.Sprintf("login %s is on %s only, because serverObjects.logins of %s is Report",
			l.LoginName(), s.Primary, s.Key.Name)
	}

	o.ready = usableCondition(message, p.flaw)

	return o
}

// usableCondition returns the condition for a login that can be used. flaw is that of its password, or nil.
func usableCondition(message string, flaw *passwordflaw.Flaw) metav1.Condition {
	if flaw == nil {
		return declared.Yes(message)
	}

	ready := declared.Yes(message + "; " + flaw.InUse("the login"))
	ready.Reason = v1alpha1.ReasonInvisibleCharacter

	return ready
}

// shouldPublish reports whether to write the password to the connection Secret now. The first write waits
// until the login is usable, including its databases. Later writes follow the login's password, whatever
// the state of the databases.
func (o *outcome) shouldPublish(p passwordState) bool {
	switch {
	case o.taskResult == nil, o.taskResult.LookedUp, !o.usable && p.connection == nil:
		return false
	case p.mustWaitFor(o.taskResult.Behind):
		o.requeueAfter = taskPollInterval
		return false
	}

	return true
}

// withRequestResult adds the result of a rotate request, if there is one. The request keeps running until the new
// password is published or the login is refused.
func (o outcome) withRequestResult(q *v1alpha1.Request, p passwordState) outcome {
	switch {
	case q == nil:
	case o.published && hasRotationBegun(p.passwordSecret, q):
		o.request = declared.Answer(q, v1alpha1.RequestDone, "", "the login and its Secrets have the new password")
	case o.refused:
		o.request = declared.Answer(q, v1alpha1.RequestFailed, o.ready.Reason, o.ready.Message)
	default:
		o.request = declared.Answer(q, v1alpha1.RequestRunning, "", o.ready.Message)
		if o.published {
			o.requeueAfter = taskPollInterval // the login was adopted in this pass; the next one rotates its password
		}
	}

	return o
}

// fillStatus writes the outcome into the status.
func (o outcome) fillStatus(l *v1alpha1.SQLServerLogin, now time.Time) {
	s := &l.Status
	s.Step = o.step
	if o.taskResult != nil {
		s.Rights = rightsStatus(l, o.taskResult.Rights)
		differences := append(domainNameWarnings(l), o.taskResult.Differences...)
		s.SID = o.taskResult.SID
		s.Differences = differences[:min(len(differences), maxDifferences)]
	}

	if o.applied {
		s.AppliedGeneration = l.Generation
	}

	if o.published {
		s.Binding = &v1alpha1.LoginBinding{Name: l.ConnectionSecretName()}
	}

	declared.Fill(l, o.ready, o.request, now)
}

// maxDifferences is the maximum length of status.differences.
const maxDifferences = 50
