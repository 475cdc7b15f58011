package declared

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Yes is the condition Ready of an object whose declaration is in force.
func Yes(message string) metav1.Condition {
	return metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonAsExpected, Message: message}
}

// No is the condition Ready of one whose declaration is not.
func No(reason, message string) metav1.Condition {
	return metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: reason, Message: message}
}

// Unknown is the condition Ready while the server cannot be asked.
func Unknown(reason, message string) metav1.Condition {
	return metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionUnknown, Reason: reason, Message: message}
}

// Current is the condition as it stands, or first before there is one.
func Current(o Object, first metav1.Condition) metav1.Condition {
	if c := meta.FindStatusCondition(*o.Declaration().Conditions, v1alpha1.ConditionReady); c != nil {
		return *c
	}
	return first
}

// Request is what a person asks for in the annotation, nil once it was answered.
func Request(o Object) (*v1alpha1.Request, error) {
	q, err := v1alpha1.ParseRequest(o.GetAnnotations()[v1alpha1.AnnotationRequest])
	if last := *o.Declaration().LastRequest; q != nil && last != nil && last.ID == q.ID && last.Result != v1alpha1.RequestRunning {
		return nil, err
	}
	return q, err
}

// Answer to a request.
func Answer(q *v1alpha1.Request, result, reason, message string) *v1alpha1.LastRequestStatus {
	return &v1alpha1.LastRequestStatus{ID: q.ID, Kind: string(q.Kind), Result: result, Reason: reason, Message: message}
}

// Fill writes into the status what every object says: its condition Ready, and the answer to a request if there is one.
func Fill(o Object, ready metav1.Condition, answer *v1alpha1.LastRequestStatus, now time.Time) {
	d, at := o.Declaration(), metav1.NewTime(now)
	*d.ObservedGeneration = o.GetGeneration()
	if answer != nil {
		if answer.Result != v1alpha1.RequestRunning {
			answer.CompletedAt = &at
		}
		*d.LastRequest = answer
	}
	ready.ObservedGeneration, ready.LastTransitionTime = o.GetGeneration(), at
	meta.SetStatusCondition(d.Conditions, ready)
}

// Write writes the status when it says something new. written is false when it does not, or the object is gone.
func Write(ctx context.Context, c client.Client, was, now client.Object) (written bool, err error) {
	if equality.Semantic.DeepEqual(was, now) {
		return false, nil
	}
	err = c.Status().Patch(ctx, now, client.MergeFrom(was), client.FieldOwner(FieldOwner))
	return err == nil, client.IgnoreNotFound(err)
}
