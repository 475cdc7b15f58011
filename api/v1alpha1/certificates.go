package v1alpha1

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// RequestRotateCertificates replaces the endpoint, TDS and instance manager certificates of a group or an instance. It
// restarts nothing, and the certificate authority stays.
const RequestRotateCertificates RequestKind = "rotate-certificates"

// ConditionCertificatesCurrent is false if a certificate expires within [CertificateWarning], or if a
// rotation has failed.
const ConditionCertificatesCurrent = "CertificatesCurrent"

// CertificateWarning is how long before its expiry a certificate is reported.
const CertificateWarning = 30 * 24 * time.Hour

// Reasons of [ConditionCertificatesCurrent] and of the result of [RequestRotateCertificates].
const (
	ReasonCertificateExpires        = "CertificateExpires"
	ReasonCertificateRotationFailed = "CertificateRotationFailed"
	ReasonRotatingCertificates      = "RotatingCertificates"
)

// ReasonCertificateRejected means that the operator cannot verify the TDS certificate that a replica's server presents.
const ReasonCertificateRejected = "CertificateRejected"

// EventAuthorityRenewed reports that the certificate of the authority was issued again, so that clients
// need a new copy.
const EventAuthorityRenewed = "CertificateAuthorityRenewed"

// AnnotationPreviousExpiry on the authority's Secret is when its previous certificate expires, in RFC 3339. A person
// removes it when no client has that certificate any more.
const AnnotationPreviousExpiry = "kubectl-mssql.io/previous-expiry"

// CertificateKind says what a certificate is for.
type CertificateKind string

const (
	// CertificateEndpoint authenticates a mirroring endpoint to the other replicas.
	CertificateEndpoint CertificateKind = "Endpoint"
	// CertificateTDS is the one that the running server presents to clients.
	CertificateTDS CertificateKind = "TDS"
	// CertificateManager authenticates an instance manager.
	CertificateManager CertificateKind = "Manager"
	// CertificateAuthority signs the TDS and instance manager certificates.
	CertificateAuthority CertificateKind = "CA"
	// CertificatePreviousAuthority is the authority's certificate before its last renewal, of which
	// clients may have copies.
	CertificatePreviousAuthority CertificateKind = "PreviousCA"
)

// State of the certificates.
type CertificatesStatus struct {
	// When the operator accepted the newest request rotate-certificates. It replaces older certificates.
	RequestedAt *metav1.Time `json:"requestedAt,omitempty"`
	// When each certificate in use expires.
	// +listType=atomic
	Expiries []CertificateExpiry `json:"expiries,omitempty"`
}

// When a certificate expires.
type CertificateExpiry struct {
	// Kind: Endpoint, TDS, Manager, CA, PreviousCA or ServerCA.
	Kind CertificateKind `json:"kind"`
	// Replica that uses the certificate. For a CA, its Secret.
	Name string `json:"name"`
	// End of its validity.
	Expires metav1.Time `json:"expires"`
}

// Since returns when a rotation of the certificates was last requested, or the zero time. Certificates that were
// created before then must be replaced.
func (s *CertificatesStatus) Since() time.Time {
	if s == nil || s.RequestedAt == nil {
		return time.Time{}
	}

	return s.RequestedAt.UTC()
}

// Rotation of endpoint certificates that is not complete.
type RotationStatus struct {
	// Replica whose new certificate is being tested.
	Replica string `json:"replica,omitempty"`
	// Name of its new certificate.
	Certificate string `json:"certificate,omitempty"`
	// Name of the certificate to which it returns if the test fails.
	Previous string `json:"previous,omitempty"`
	// Secondary that reconnects for the test.
	Via string `json:"via,omitempty"`
	// Number of the Lease's grant that belongs to the test.
	Epoch int64 `json:"epoch,omitempty"`
	// When the test began.
	StartedAt *metav1.Time `json:"startedAt,omitempty"`
	// When the last attempt failed.
	FailedAt *metav1.Time `json:"failedAt,omitempty"`
	// Why it failed.
	Error string `json:"error,omitempty"`
	// Whether certificates remain to be dropped.
	Leftovers bool `json:"leftovers,omitempty"`
	// When all replicas were first connected with their new certificates.
	ConnectedAt *metav1.Time `json:"connectedAt,omitempty"`
}
