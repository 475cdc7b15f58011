package secrets

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// pendingRotation returns the request to rotate the password if it has no answer yet, or nil.
func pendingRotation(sc *scope.Scope) *v1alpha1.Request {
	q := server.Request(sc.Resource)
	if q == nil || q.Kind != v1alpha1.RequestRotatePassword || sc.Server.Answer(q.ID) != nil {
		return nil
	}

	return q
}

func isRotatingPassword(secret *corev1.Secret) bool {
	return len(secret.Data[v1alpha1.PreviousPasswordKey]) > 0
}

// rotationProgress returns the rotation that the Secret records, with the replicas that are still to be checked. Those
// that the status no longer lists are not asked again: an absent replica can make a rotation last for days.
func rotationProgress(
	secret *corev1.Secret,
	shown *v1alpha1.PasswordRotationStatus,
	replicas []string,
) *v1alpha1.PasswordRotationStatus {
	p := &v1alpha1.PasswordRotationStatus{Since: secret.CreationTimestamp, WaitingFor: slices.Clone(replicas)}
	if at, err := time.Parse(time.RFC3339, secret.Annotations[v1alpha1.AnnotationRotatedAt]); err == nil {
		p.Since = metav1.NewTime(at)
	}

	if shown != nil && shown.Since.Equal(&p.Since) {
		p.WaitingFor = slices.DeleteFunc(p.WaitingFor, func(name string) bool {
			return !slices.Contains(shown.WaitingFor, name)
		})
	}

	return p
}

// whyRotationRefused returns why the password is not rotated now and what to do, or "". A replica that does
// not respond is no reason: a leaked password must be replaceable during an outage, and that replica's
// instance manager sets the new one when it returns.
func whyRotationRefused(s desired.Server, q *v1alpha1.Request, secret *corev1.Secret, servers []ag.Replica) string {
	switch {
	case q.Target != "":
		return "the request names a target, but all servers have the same password: remove the target"
	case !scope.Started(s):
		return "the servers have not finished their first start: try again when they run"
	case len(secret.Data[desired.KeyPassword]) == 0 || secret.Annotations[v1alpha1.AnnotationLogin] != "":
		return "Secret " + secret.Name + " is not usable: see the condition Configured"
	case isRotatingPassword(secret):
		return "the previous rotation has not reached " +
			strings.Join(rotationProgress(secret, s.Status().PasswordRotation, s.Replicas).WaitingFor, ", ") +
			": try again when every server runs and has the new password"
	}

	for _, r := range servers {
		if r.Manager.Reach == ag.ReachOK && r.Manager.Level < ag.LevelDayTwo {
			return fmt.Sprintf(
				"%s runs an older instance manager, which cannot log in while the password changes. Restart first: %s",
				r.Name, advice.For(s.Namespace, s.Name).Restart(),
			)
		}

		if why := whyNoSysadminLogin(r.Manager); why != "" {
			return r.Name + " cannot set a new password: " + why
		}
	}

	return ""
}

// whyNoSysadminLogin returns the instance manager's report that it cannot log in as sysadmin, or "".
func whyNoSysadminLogin(m ag.ManagerStatus) string {
	problems := slices.Clone(m.Problems)
	if m.Objects != nil {
		problems = append(problems, m.Objects.Problem)
	}

	for _, p := range problems {
		if why, found := strings.CutPrefix(p, advice.OwnLoginFailed); found {
			return why
		}
	}

	return ""
}
