package server

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Request returns the request in the annotation of a server, a database or a login. It returns nil if there is none or
// it cannot be parsed: the operator reports that, and such a request may be replaced.
func Request(o metav1.Object) *v1alpha1.Request {
	request, _ := v1alpha1.ParseRequest(o.GetAnnotations()[v1alpha1.AnnotationRequest])
	return request
}

// Unanswered returns the request if it still awaits its final result, and otherwise nil. lastResult is
// status.lastRequest.
func Unanswered(request *v1alpha1.Request, lastResult *v1alpha1.LastRequestStatus) *v1alpha1.Request {
	isAboutRequest := request != nil && lastResult != nil && lastResult.ID == request.ID
	if isAboutRequest && lastResult.Result != v1alpha1.RequestRunning {
		return nil
	}

	return request
}

// PendingRequest returns the server's request if it has no final result yet, or nil.
func (v View) PendingRequest() *v1alpha1.Request {
	request := Unanswered(Request(v.Object()), v.Status().LastRequest)
	if request == nil || v.Group == nil {
		return request
	}

	if memory := v.Group.Status.Memory; memory != nil && memory.HandledRequest == request.ID {
		return nil
	}

	return request
}

// Answer returns the operator's answer to a request, or nil if there is none yet.
func (v View) Answer(id string) *v1alpha1.LastRequestStatus {
	if last := v.Status().LastRequest; last != nil && last.ID == id {
		return last
	}

	return nil
}
