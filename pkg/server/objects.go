package server

import (
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// ProblemsOfObject returns the problems of a SQLServerDatabase or a SQLServerLogin: it is degraded, its master key is
// not ready, its Secret is missing, or its password has an invisible character.
func ProblemsOfObject(object v1alpha1.Declaration) (problems []Problem) {
	topic := object.What + " " + object.Name

	for _, c := range *object.Conditions {
		isDegraded := c.Type == v1alpha1.ConditionDegraded && c.Status == metav1.ConditionTrue

		isKeyNotReady := c.Type == v1alpha1.ConditionMasterKeyReady && c.Status == metav1.ConditionFalse
		hasUnusableSecret := c.Type == v1alpha1.ConditionReady && IsAboutSecret(c.Reason)
		if isDegraded || isKeyNotReady || hasUnusableSecret {
			problems = append(problems, Problem{
				Condition: c.Type,
				Reason:    c.Reason,
				Message:   topic + ": " + c.Message,
				Topic:     topic,
				WaitsFor:  whatEndsProblemOf(object, c.Reason),
			})
		}
	}

	return problems
}

// IsAboutSecret reports whether a reason says that a Secret, or the password in it, is missing or flawed.
func IsAboutSecret(reason string) bool {
	return reason == v1alpha1.ReasonSecretMissing ||
		reason == v1alpha1.ReasonSecretKeyMissing ||
		reason == v1alpha1.ReasonInvisibleCharacter
}

// whatEndsProblemOf returns WaitsForUser if only a person can end the object's problem with that reason, or else "".
func whatEndsProblemOf(object v1alpha1.Declaration, reason string) v1alpha1.WaitsFor {
	stalled := meta.FindStatusCondition(*object.Conditions, v1alpha1.ConditionStalled)

	isStalled := stalled != nil && stalled.Reason == reason
	if isStalled || reason == v1alpha1.ReasonMasterKeyBlocked {
		return v1alpha1.WaitsForUser
	}

	return ""
}

// ProblemsOfObjects returns the problems of those databases and logins that belong to this server.
func (v View) ProblemsOfObjects(
	databases []v1alpha1.SQLServerDatabase,
	logins []v1alpha1.SQLServerLogin,
) (problems []Problem) {
	addProblemsOf := func(namespace string, object v1alpha1.Declaration) {
		if namespace == v.Meta().Namespace && object.Server == v.Meta().Name {
			problems = append(problems, ProblemsOfObject(object)...)
		}
	}

	for i := range databases {
		addProblemsOf(databases[i].Namespace, databases[i].Declaration())
	}

	for i := range logins {
		addProblemsOf(logins[i].Namespace, logins[i].Declaration())
	}

	return problems
}

// SetObjectProblems records the reasons of the problems of the server's databases and logins in the condition
// ObjectProblemFound, and so in ProblemFound.
func (v View) SetObjectProblems(reasons []string, now time.Time) {
	v.setReasonList(v1alpha1.ConditionObjectProblemFound, reasons, now)
	v.SetProblemCondition(now)
}

// ObjectProblems returns the reasons that SetObjectProblems has recorded.
func (v View) ObjectProblems() []string {
	condition := meta.FindStatusCondition(v.Status().Conditions, v1alpha1.ConditionObjectProblemFound)
	if condition == nil {
		return nil
	}

	return strings.Split(condition.Message, ",")
}
