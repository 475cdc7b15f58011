package expiry

import (
	"cmp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/rotation"
)

const requestKind = string(v1alpha1.RequestRotateCertificates)

// Answer returns the progress or the result of an open request. It accepts the request by storing its time in the
// status: from then on, the rotation follows from the certificates that are older, and continues if another request
// takes the annotation.
func (f Facts) Answer(v server.View, id string) *v1alpha1.LastRequestStatus {
	s := cmp.Or(v.Status().Certificates, &v1alpha1.CertificatesStatus{})
	if v.Answer(id) == nil || s.RequestedAt == nil {
		s.RequestedAt = f.statusTime()
	}

	*v.StatusFields().Certificates = s

	return f.requestProgress(id, s)
}

// Withdraw ends the rotation unless its request was replaced by another, and returns the request's last message.
func Withdraw(v server.View, replaced bool) string {
	if replaced {
		return "replaced by another request; the rotation continues"
	}

	if s := v.Status().Certificates; s != nil {
		s.RequestedAt = nil
	}

	return "canceled; certificates that were replaced stay in use"
}

func (f Facts) statusTime() *metav1.Time { return new(metav1.NewTime(f.Now).Rfc3339Copy()) }

func (f Facts) finalResult(id, result, reason, message string) *v1alpha1.LastRequestStatus {
	return &v1alpha1.LastRequestStatus{
		ID:          id,
		Kind:        requestKind,
		Result:      result,
		Reason:      reason,
		Message:     message,
		CompletedAt: f.statusTime(),
	}
}

// requestProgress returns the progress or the result of the accepted request.
func (f Facts) requestProgress(id string, s *v1alpha1.CertificatesStatus) *v1alpha1.LastRequestStatus {
	waiting := func(message string) *v1alpha1.LastRequestStatus {
		return &v1alpha1.LastRequestStatus{ID: id, Kind: requestKind, Result: v1alpha1.RequestRunning, Message: message}
	}

	server, since := f.Scope.Server, s.Since()
	issuing := slices.ContainsFunc(server.Replicas, func(name string) bool {
		return f.Scope.Expiries.Secrets[name].Issued.Before(since)
	})
	switch {
	case f.Scope.Paused:
		return waiting(server.Name + " is paused")
	case issuing && f.Scope.Expiries.AuthorityProblem != "":
		return f.finalResult(id, v1alpha1.RequestFailed, v1alpha1.ReasonCertificateRotationFailed,
			"the TDS certificates stay until the CA can sign: "+f.Scope.Expiries.AuthorityProblem)
	case issuing:
		return waiting("issuing the TDS and instance manager certificates")
	case server.Group == nil:
	case f.Report == nil || !f.Report.Rotation.Known || !f.Report.Policy.RotateBefore.Equal(since):
		return waiting("checking the endpoint certificates")
	case len(f.Report.Rotation.Pending) == 0:
	case !f.Report.Memory.Rotation.FailedAt.Before(since):
		return f.finalResult(id, v1alpha1.RequestFailed, v1alpha1.ReasonCertificateRotationFailed, f.rotationFailureText())
	default:
		return waiting(f.rotationProgressText())
	}

	return f.finalResult(id, v1alpha1.RequestDone, "", f.rotationSummary())
}

// rotationSummary says what a finished rotation has replaced, and what it has not.
func (f Facts) rotationSummary() string {
	parts := []string{"certificates rotated", "clients get the new TDS certificate after the next restart"}
	if s := f.Scope.Server; s.HasOwnCertificate() {
		parts[1] = "the TDS certificate in Secret " + s.Spec.TLS.SecretName + " stays"
	}

	for _, name := range f.Scope.Server.Replicas {
		offered := f.observedReplica(name).Local.EndpointCertificate
		if _, ours := rotation.Created(offered, name); offered != "" && !ours {
			parts = append(parts,
				name+" keeps the endpoint certificate "+offered+", which the operator has not created")
		}
	}

	return strings.Join(parts, "; ")
}
