package server

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Request returns the request in the annotation of a server, a database or a login. It returns nil if there is none or
// it cannot be parsed: the operator reports that, and such a request may be replaced.
func Request(o metav1.Object) *v1alpha1.Request {
	q, _ := v1alpha1.ParseRequest(o.GetAnnotations()[v1alpha1.AnnotationRequest])
	return q
}

// Unanswered returns request, or nil if last is its final result.
func Unanswered(request *v1alpha1.Request, last *v1alpha1.LastRequestStatus) *v1alpha1.Request {
	isAboutRequest := request != nil && last != nil && last.ID == request.ID
	if isAboutRequest && last.Result != v1alpha1.RequestRunning {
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
