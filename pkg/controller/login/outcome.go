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
	// result is the task's result, or nil. applied is true if everything that the spec declares was applied.
	result  *ag.LoginResult
	applied bool
	step    string
	request *v1alpha1.LastRequestStatus
	again   time.Duration
}

// current returns the object's stored condition Ready.
func current(l *v1alpha1.SQLServerLogin) metav1.Condition {
	return declared.Current(l,
		declared.Unknown(v1alpha1.ReasonLoginInProgress, "the operator has not checked the login yet"))
}

// told converts the instance manager's response to a task into an outcome.
func told(a ag.TaskAnswer, err error, l *v1alpha1.SQLServerLogin, s declared.Server, p passwords) outcome {
	switch {
	case l.IsWindows() && tasks.TooOld(a, err):
		return outcome{
			ready: declared.Unknown(v1alpha1.ReasonServerUnavailable,
				s.Primary+" has yet to restart with spec.activeDirectory"),
			again: declared.AfterFailure,
		}
	case managerapi.Unsupported(err):
		return outcome{
			ready: declared.Unknown(v1alpha1.ReasonServerUnavailable, fmt.Sprintf(
				"%s runs an older instance manager, which does not know logins: %s",
				s.Primary, advice.For(l.Namespace, s.Key.Name).RestartReplica(s.Primary))),
			again: declared.ForPerson,
		}
	case err != nil:
		return outcome{
			ready: declared.Unknown(v1alpha1.ReasonServerUnavailable,
				fmt.Sprintf("the instance manager of %s does not respond: %v", s.Primary, err)),
			again: declared.AfterFailure,
		}
	case a.State == ag.TaskRunning:
		// Every check starts as a running task, even if nothing has changed, so keep the condition until
		// there is a result.
		if c := current(l); c.ObservedGeneration == l.Generation &&
			(c.Status != metav1.ConditionTrue || p.published()) {
			return outcome{ready: c, step: l.Status.Step, again: whileWorking}
		}

		return outcome{
			ready: declared.No(v1alpha1.ReasonLoginInProgress, "in progress on "+s.Primary),
			step:  a.Step,
			again: whileWorking,
		}
	case a.State == ag.TaskDone && a.Login != nil:
		return done(*a.Login, l, s, p)
	case a.Error == nil:
		return outcome{
			ready: declared.No(v1alpha1.ReasonStatementFailed, s.Primary+" gave no reason"),
			again: declared.AfterFailure,
		}
	}

	o := outcome{result: a.Login, again: declared.AfterFailure}
	reason, message := ag.PersonNeeded(a.Error.Message)
	switch {
	case reason != "":
		o.ready = declared.No(reason, message+remedy(reason, l, s))
		o.refused = a.Login == nil
		o.again = declared.ForPerson
	case a.Error.Kind == ag.ErrMsg:
		o.ready = declared.No(v1alpha1.ReasonStatementFailed, a.Error.Error())
	default:
		o.ready = declared.Unknown(v1alpha1.ReasonServerUnavailable, a.Error.Message)
	}

	return o
}

// remedy returns the advice to append to the message for a reason that requires a person to act, or "".
func remedy(reason string, l *v1alpha1.SQLServerLogin, s declared.Server) string {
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

// done returns the outcome of a task that has succeeded on the primary.
func done(r ag.LoginResult, l *v1alpha1.SQLServerLogin, s declared.Server, p passwords) outcome {
	o := outcome{result: &r, applied: true, again: declared.AtRest}
	switch {
	case r.LookedUp:
		return outcome{
			result: &r,
			ready:  declared.No(v1alpha1.ReasonLoginInProgress, "in progress on "+s.Primary),
			again:  whileWorking,
		}
	case len(r.Missing) > 0:
		o.ready = declared.No(v1alpha1.ReasonWaitingForDatabase,
			fmt.Sprintf("waiting for database %s %s", strings.Join(r.Missing, ", "), onServer(s)))
		o.again = forDatabase

		return o
	case p.waitFor(r.Behind):
		o.ready = declared.No(v1alpha1.ReasonLoginInProgress,
			"waiting for "+strings.Join(r.Behind, ", ")+" to copy the login")
		o.again = whileWorking

		return o
	case len(r.Silent) > 0:
		o.again = declared.ForPerson
	}

	o.usable = true
	if r.Rights == nil && unrevoked(l) {
		o.ready = declared.No(v1alpha1.ReasonManagerOutdated,
			fmt.Sprintf("login %s keeps roles that are no longer declared, because %s runs an older instance manager, "+
				"which revokes nothing: %s",
				l.LoginName(), s.Primary, advice.For(l.Namespace, s.Key.Name).RestartReplica(s.Primary)))
		o.again = declared.ForPerson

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

	o.ready = readyWith(message, p.flaw)

	return o
}

// readyWith returns the condition for a login that can be used. flaw is that of its password, or nil.
func readyWith(message string, flaw *passwordflaw.Flaw) metav1.Condition {
	if flaw == nil {
		return declared.Yes(message)
	}

	ready := declared.Yes(message + "; " + flaw.InUse("the login"))
	ready.Reason = v1alpha1.ReasonInvisibleCharacter

	return ready
}

// publishes reports whether to write the password to the connection Secret now. The first write waits until the login
// is usable, including its databases. Later writes follow the login's password, whatever the state of the databases.
func (o *outcome) publishes(p passwords) bool {
	switch {
	case o.result == nil, o.result.LookedUp, !o.usable && p.connection == nil:
		return false
	case p.waitFor(o.result.Behind):
		o.again = whileWorking
		return false
	}

	return true
}

// answers adds the result of a rotate request, if there is one. The request keeps running until the new password is
// published or the login is refused.
func (o outcome) answers(q *v1alpha1.Request, p passwords) outcome {
	switch {
	case q == nil:
	case o.published && rotated(p.own, q):
		o.request = declared.Answer(q, v1alpha1.RequestDone, "", "the login and its Secrets have the new password")
	case o.refused:
		o.request = declared.Answer(q, v1alpha1.RequestFailed, o.ready.Reason, o.ready.Message)
	default:
		o.request = declared.Answer(q, v1alpha1.RequestRunning, "", o.ready.Message)
		if o.published {
			o.again = whileWorking // the login was adopted in this pass; the next one rotates its password
		}
	}

	return o
}

// fill writes the outcome into the status.
func (o outcome) fill(l *v1alpha1.SQLServerLogin, now time.Time) {
	s := &l.Status
	s.Step = o.step
	if o.result != nil {
		s.Rights = rightsStatus(l, o.result.Rights)
		differences := append(domainNameWarnings(l), o.result.Differences...)
		s.SID = o.result.SID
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
