package change

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// FollowRequest follows a request of the group or the instance. It calls look with each answer of the operator, until
// look returns true or an error. It returns an error if the request is replaced or removed before it has a result, or
// if the operator does not know its kind.
func (c *Call) FollowRequest(
	ctx context.Context,
	t *Progress,
	q *v1alpha1.Request,
	look func(v1alpha1.LastRequestStatus) (bool, error),
) error {
	return c.FollowServer(ctx, t, func(s server.View) (bool, error) {
		last := s.Answer(q.ID)
		if isUnknownKind(q, last, s.Status().Conditions) {
			return true, exit.Errorf(exit.Incompatible,
				"remove the request: "+c.Command("cancel", q.ID)+" && "+c.Factory.Program().Elsewhere("upgrade"),
				"the operator is too old for requests of the kind %s", q.Kind)
		}

		if last == nil || last.Result == v1alpha1.RequestRunning {
			if err := c.checkNotWithdrawn(q, server.Request(s.Object())); err != nil {
				return true, err
			}
		}

		if last == nil {
			t.Step(waitingForOperator+"accept request %s", q.ID)
			return false, nil
		}

		return look(*last)
	})
}

// checkNotWithdrawn returns a Conflict error if the annotation no longer holds the request.
func (c *Call) checkNotWithdrawn(q, now *v1alpha1.Request) error {
	switch {
	case now == nil:
		return exit.Errorf(exit.Conflict, "run the command again", "the %s %s was canceled", q.Kind, q.ID)
	case now.ID != q.ID:
		return exit.Errorf(exit.Conflict,
			"run the command again when that has finished: "+c.Command("status", c.Name, "-w"),
			"the %s %s was replaced by a %s requested by %s (%s)",
			q.Kind, q.ID, now.Kind, cmp.Or(now.By, "an unknown user"), now.ID)
	}

	return nil
}

// isUnknownKind reports whether the operator does not know the request's kind. For an instance it refuses the request.
// For a group it never answers, and only names the kind in the condition Configured.
func isUnknownKind(q *v1alpha1.Request, last *v1alpha1.LastRequestStatus, conditions []metav1.Condition) bool {
	if last != nil {
		return last.Result == v1alpha1.RequestRefused && last.Reason == v1alpha1.ReasonInvalidAnnotation
	}

	configured := meta.FindStatusCondition(conditions, v1alpha1.ConditionConfigured)

	return configured != nil &&
		configured.Status == metav1.ConditionFalse &&
		strings.Contains(configured.Message, fmt.Sprintf("%q", q.Kind)) &&
		strings.Contains(configured.Message, v1alpha1.AnnotationRequest)
}
