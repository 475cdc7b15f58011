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

// Answer returns the progress or the result of a request to rotate the certificates. The first call accepts the
// request, by storing its time in status.certificates. From then on, every older certificate is rotated, even if
// another request replaces this one.
func (f Facts) Answer(view server.View, requestID string) *v1alpha1.LastRequestStatus {
	certificates := cmp.Or(view.Status().Certificates, &v1alpha1.CertificatesStatus{})
	// A request that has no answer in the status yet is new.
	if view.Answer(requestID) == nil || certificates.RequestedAt == nil {
		certificates.RequestedAt = f.statusTime()
	}

	*view.StatusFields().Certificates = certificates

	return f.requestProgress(requestID, certificates)
}

// Withdraw handles a running rotation whose request has left the annotation, and returns the request's last message. If
// the request was removed, the rotation ends. If another request has replaced it, the rotation continues.
func Withdraw(view server.View, replaced bool) string {
	if replaced {
		return "replaced by another request; the rotation continues"
	}

	if certificates := view.Status().Certificates; certificates != nil {
		certificates.RequestedAt = nil
	}

	return "canceled; certificates that were replaced stay in use"
}

// statusTime returns the time of this pass in whole seconds, as the status stores it.
func (f Facts) statusTime() *metav1.Time { return new(metav1.NewTime(f.Now).Rfc3339Copy()) }

// finalResult returns status.lastRequest for a rotation request that ends in this pass.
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

// requestProgress returns status.lastRequest for an accepted rotation request. It is done when the Secrets have been
// issued again since the request, and every endpoint of a group has a new certificate.
func (f Facts) requestProgress(id string, certificates *v1alpha1.CertificatesStatus) *v1alpha1.LastRequestStatus {
	waiting := func(message string) *v1alpha1.LastRequestStatus {
		return &v1alpha1.LastRequestStatus{ID: id, Kind: requestKind, Result: v1alpha1.RequestRunning, Message: message}
	}

	server := f.Scope.Server

	requestedAt := certificates.Since()
	issuing := slices.ContainsFunc(server.Replicas, func(name string) bool {
		return f.Scope.Expiries.Secrets[name].Issued.Before(requestedAt)
	})
	switch {
	case f.Scope.Paused:
		return waiting(server.Name + " is " + f.Scope.Hold().State)
	case issuing && f.Scope.Expiries.AuthorityProblem != "":
		return f.finalResult(id, v1alpha1.RequestFailed, v1alpha1.ReasonCertificateRotationFailed,
			"the TDS certificates stay until the CA can sign: "+f.Scope.Expiries.AuthorityProblem)
	case issuing:
		return waiting("issuing the TDS and instance manager certificates")
	case server.Group == nil:
		// An instance has no endpoint certificate, so it is done.
	// The engine has not yet checked the endpoints against the time of this request.
	case f.Report == nil || !f.Report.Rotation.Known || !f.Report.Policy.RotateBefore.Equal(requestedAt):
		return waiting("checking the endpoint certificates")
	case len(f.Report.Rotation.Pending) == 0:
		// Every endpoint has its new certificate.
	case !f.Report.Memory.Rotation.FailedAt.Before(requestedAt): // an attempt has failed since the request
		return f.finalResult(
			id, v1alpha1.RequestFailed, v1alpha1.ReasonCertificateRotationFailed, f.rotationFailureText(),
		)
	default:
		return waiting(f.rotationProgressText())
	}

	return f.finalResult(id, v1alpha1.RequestDone, "", f.rotationSummary())
}

// rotationSummary says what a finished rotation has replaced, and what it has not.
func (f Facts) rotationSummary() string {
	parts := []string{"certificates rotated", "clients get the new TDS certificate after the next restart"}
	if server := f.Scope.Server; server.HasOwnCertificate() {
		parts[1] = "the TDS certificate in Secret " + server.Spec.TLS.SecretName + " stays"
	}

	for _, name := range f.Scope.Server.Replicas {
		certificate := f.observedReplica(name).Local.EndpointCertificate
		if _, createdByOperator := rotation.CreationTime(certificate, name); certificate != "" && !createdByOperator {
			parts = append(parts,
				name+" keeps the endpoint certificate "+certificate+", which the operator has not created")
		}
	}

	return strings.Join(parts, "; ")
}
