package declared

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/conditions"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// Ready returns a True condition Ready: the server has what the object declares.
func Ready(message string) metav1.Condition {
	return metav1.Condition{
		Type:    v1alpha1.ConditionReady,
		Status:  metav1.ConditionTrue,
		Reason:  v1alpha1.ReasonAsExpected,
		Message: message,
	}
}

// NotReady returns a False condition Ready.
func NotReady(reason, message string) metav1.Condition {
	return metav1.Condition{
		Type:    v1alpha1.ConditionReady,
		Status:  metav1.ConditionFalse,
		Reason:  reason,
		Message: message,
	}
}

// ReadyUnknown returns the condition Ready for an object whose server cannot be checked.
func ReadyUnknown(reason, message string) metav1.Condition {
	return metav1.Condition{
		Type:    v1alpha1.ConditionReady,
		Status:  metav1.ConditionUnknown,
		Reason:  reason,
		Message: message,
	}
}

// StoredReady returns the object's stored condition Ready, or fallback if it has none yet.
func StoredReady(object Object, fallback metav1.Condition) metav1.Condition {
	if c := meta.FindStatusCondition(*object.Declaration().Conditions, v1alpha1.ConditionReady); c != nil {
		return *c
	}

	return fallback
}

// PendingRequest returns the request in the object's annotation, or nil if there is none or it has a final result.
func PendingRequest(object Object) (*v1alpha1.Request, error) {
	request, err := v1alpha1.ParseRequest(object.GetAnnotations()[v1alpha1.AnnotationRequest])
	return server.Unanswered(request, *object.Declaration().LastRequest), err
}

// RequestResult returns the value of status.lastRequest for a request.
func RequestResult(request *v1alpha1.Request, result, reason, message string) *v1alpha1.LastRequestStatus {
	return &v1alpha1.LastRequestStatus{
		ID:      request.ID,
		Kind:    string(request.Kind),
		Result:  result,
		Reason:  reason,
		Message: message,
	}
}

// FillStatus sets the status fields that databases and logins have in common: the observed generation, the conditions
// and, unless requestResult is nil, status.lastRequest.
func FillStatus(object Object, ready metav1.Condition, requestResult *v1alpha1.LastRequestStatus, now time.Time) {
	declaration := object.Declaration()

	at := metav1.NewTime(now)
	*declaration.ObservedGeneration = object.GetGeneration()
	if requestResult != nil {
		if requestResult.Result != v1alpha1.RequestRunning {
			requestResult.CompletedAt = &at
		}

		*declaration.LastRequest = requestResult
	}

	ready.ObservedGeneration = object.GetGeneration()
	ready.LastTransitionTime = at
	meta.SetStatusCondition(declaration.Conditions, ready)
	conditions.SummarizeDeclared(declaration, now) // derives the other conditions from Ready
}

// WriteStatus writes the status if it has changed. written is false if it has not, or if the object no longer exists.
func WriteStatus(ctx context.Context, c client.Client, before, after client.Object) (written bool, err error) {
	if equality.Semantic.DeepEqual(before, after) {
		return false, nil
	}

	err = c.Status().Patch(ctx, after, client.MergeFrom(before), client.FieldOwner(FieldOwner))

	return err == nil, client.IgnoreNotFound(err)
}
