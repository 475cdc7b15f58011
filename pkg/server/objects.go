package server

import (
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// ProblemsOfObject returns the problems of a SQLServerDatabase or a SQLServerLogin: it is degraded, its master key is
// not ready, or its password has an invisible character.
func ProblemsOfObject(object v1alpha1.Declaration) (problems []Problem) {
	topic := object.What + " " + object.Name

	for _, c := range *object.Conditions {
		isDegraded := c.Type == v1alpha1.ConditionDegraded && c.Status == metav1.ConditionTrue
		isKeyNotReady := c.Type == v1alpha1.ConditionMasterKeyReady && c.Status == metav1.ConditionFalse
		hasFlawedPassword := c.Type == v1alpha1.ConditionReady && c.Reason == v1alpha1.ReasonInvisibleCharacter

		if isDegraded || isKeyNotReady || hasFlawedPassword {
			problems = append(problems, Problem{
				Condition: c.Type,
				Reason:    c.Reason,
				Message:   topic + ": " + c.Message,
				Topic:     topic,
			})
		}
	}

	return problems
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
