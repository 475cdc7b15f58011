package expiry

import (
	"cmp"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/rotation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// judgeCertificatesCurrent returns CertificatesCurrent without its type and times. It reports false if the stored one must stay,
// because the pass has not checked a rotation that it reports.
func (f Facts) judgeCertificatesCurrent(list []v1alpha1.CertificateExpiry, stored *metav1.Condition) (metav1.Condition, bool) {
	unchecked := f.Scope.Server.Group != nil && (f.Report == nil || !f.Report.Rotation.Known)
	if len(list) == 0 || (unchecked && stored != nil && stored.Reason != v1alpha1.ReasonAsExpected) {
		return metav1.Condition{}, false
	}

	soon := slices.DeleteFunc(slices.Clone(list), func(e v1alpha1.CertificateExpiry) bool {
		return e.Expires.Sub(f.Now) >= v1alpha1.CertificateWarning
	})
	slices.SortStableFunc(soon, func(a, b v1alpha1.CertificateExpiry) int { return a.Expires.Compare(b.Expires.Time) })

	switch {
	case len(soon) > 0:
		return metav1.Condition{
			Status:  metav1.ConditionFalse,
			Reason:  v1alpha1.ReasonCertificateExpires,
			Message: f.expiryWarning(soon),
		}, true
	case f.rotationFailureText() != "":
		return metav1.Condition{
			Status:  metav1.ConditionFalse,
			Reason:  v1alpha1.ReasonCertificateRotationFailed,
			Message: f.rotationFailureText(),
		}, true
	case f.isRotating():
		return metav1.Condition{
			Status:  metav1.ConditionTrue,
			Reason:  v1alpha1.ReasonRotatingCertificates,
			Message: f.rotationProgressText(),
		}, true
	}

	return metav1.Condition{
		Status:  metav1.ConditionTrue,
		Reason:  v1alpha1.ReasonAsExpected,
		Message: "no certificate expires within 30 days",
	}, true
}

// rotationFailureText describes the last attempt to rotate endpoint certificates, if that has failed.
func (f Facts) rotationFailureText() string {
	if f.Report == nil || f.Report.Memory.Rotation.FailedAt.IsZero() {
		return ""
	}

	r := f.Report.Memory.Rotation

	return fmt.Sprintf("%s. The operator tries again at %s",
		r.Error, humanize.RFC3339(r.FailedAt.Add(rotation.RetryAfter)))
}

func (f Facts) isRotating() bool {
	return f.Report != nil &&
		f.Report.Memory.Rotation.Leftovers &&
		f.Report.Memory.Rotation.ConnectedAt.IsZero() &&
		len(f.Report.Rotation.Pending) > 0
}

func (f Facts) rotationProgressText() string {
	all := len(f.Report.Snapshot.Replicas)

	return fmt.Sprintf("%s (%d of %d endpoints done)",
		cmp.Or(f.Report.Rotation.Doing, "waiting for "+f.Report.Rotation.Pending[0]+" to respond"),
		all-len(f.Report.Rotation.Pending), all)
}

// expiryWarning names the certificate that expires first, and what to do.
func (f Facts) expiryWarning(soon []v1alpha1.CertificateExpiry) string {
	e := soon[0]
	verb := "expires"
	if !e.Expires.After(f.Now) {
		verb = "expired"
	}

	text := fmt.Sprintf("%s %s on %s", describeCertificate(e), verb, humanize.RFC3339(e.Expires.Time))
	if len(soon) > 1 {
		text += fmt.Sprintf(" (%d certificates within 30 days)", len(soon))
	}

	return text + ": " + f.remedyFor(e)
}

func describeCertificate(e v1alpha1.CertificateExpiry) string {
	switch e.Kind {
	case v1alpha1.CertificateEndpoint:
		return "the endpoint certificate of " + e.Name
	case v1alpha1.CertificateTDS:
		return "the TDS certificate of " + e.Name
	case v1alpha1.CertificateManager:
		return "the instance manager's certificate of " + e.Name
	case v1alpha1.CertificatePreviousAuthority:
		return "the previous certificate of the certificate authority"
	case v1alpha1.CertificateAuthority, v1alpha1.CertificateServerAuthority:
	}

	return "the certificate authority in Secret " + e.Name
}

func (f Facts) remedyFor(e v1alpha1.CertificateExpiry) string {
	s := f.Scope.Server
	switch {
	case e.Kind == v1alpha1.CertificatePreviousAuthority:
		return fmt.Sprintf("clients with an old copy of ca.crt need the one in ConfigMap %s. When all have it: %s",
			v1alpha1.CAConfigMapName(s.Name),
			advice.On(s.Namespace, "secret", e.Name).RemoveAnnotation(v1alpha1.AnnotationPreviousExpiry))
	case f.Scope.Paused:
		return "the operator renews nothing during a pause. To end it: " + advice.For(s.Namespace, s.Name).Resume()
	case e.Kind == v1alpha1.CertificateEndpoint:
		return f.endpointRemedy(e.Name)
	case e.Kind == v1alpha1.CertificateTDS &&
		!f.Superseded(e.Name).IsZero() &&
		e.Expires.After(f.Scope.Window.This.End) &&
		!f.Scope.Window.This.End.IsZero():
		return "the renewed one is served after a restart, which the operator begins in a restart window before " +
			"that. To choose the time: " + advice.For(s.Namespace, s.Name).Restart()
	case e.Kind == v1alpha1.CertificateTDS && f.Scope.Expiries.Secrets[e.Name].TDS.After(e.Expires.Time):
		return "the renewed one is served after a restart, which the operator begins 7 days before. " +
			"To choose the time: " + advice.For(s.Namespace, s.Name).Restart()
	case e.Kind == v1alpha1.CertificateTDS && s.HasOwnCertificate():
		return "put a renewed one into Secret " + s.Spec.TLS.SecretName
	case e.Kind == v1alpha1.CertificateServerAuthority,
		e.Kind == v1alpha1.CertificateTDS && s.Spec.AuthoritySecretName() != "":
		return cmp.Or(f.Scope.Expiries.AuthorityProblem,
			"no certificate outlasts its CA. Put a renewed CA into Secret "+s.Spec.AuthoritySecretName())
	case e.Kind == v1alpha1.CertificateAuthority:
		return "the operator renews only an authority that it has created. Put a renewed one into the Secret"
	}

	return "the operator has not renewed it. The condition Configured or the operator's log says why"
}

func (f Facts) endpointRemedy(replica string) string {
	r := f.observedReplica(replica)
	if !rotation.Responds(&r) {
		return "the operator replaces it when " + replica + " responds"
	}

	if _, ours := rotation.Created(r.Local.EndpointCertificate, replica); !ours {
		return "the operator has not created " + r.Local.EndpointCertificate +
			", and does not replace it. Replace it manually"
	}

	return cmp.Or(f.rotationFailureText(), f.Report.Rotation.Doing, "the operator is replacing it")
}
