package controller

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/workload"
)

// volumeStatus is a replica's data volume for people; nil while it has no claim.
func volumeStatus(sc *scope.Scope, replica string) *v1alpha1.VolumeStatus {
	claim := sc.Claims[replica]
	if claim == nil {
		return nil
	}
	s := &v1alpha1.VolumeStatus{Message: sc.VolumeNotes[replica]}
	if q, ok := claim.Spec.Resources.Requests[corev1.ResourceStorage]; ok {
		s.Requested = q.String()
	}
	if q, ok := claim.Status.Capacity[corev1.ResourceStorage]; ok {
		s.Capacity = q.String()
	}
	if why := workload.ResizeError(claim); why != "" && s.Message != "" {
		s.Message += ": " + events.Shorten(why)
	}
	return s
}
