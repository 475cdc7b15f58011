package scope

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/directory"
)

// PodDigest returns the digest that a replica's pod must have; the operator replaces a pod with a
// different one. The resource is an availability group or an instance, certificate is the replica's TLS
// Secret, and domain is nil without Active Directory.
func PodDigest(
	resource server.Object, replica string, certificate *corev1.Secret, domain *directory.Domain,
) (string, error) {
	var sc *Scope
	var err error
	switch r := resource.(type) {
	case *v1alpha1.SQLServerAvailabilityGroup:
		sc = New(desired.For(r), r)
		err = LoadGroupConfig(r, sc)
	case *v1alpha1.SQLServerInstance:
		sc = New(desired.For(r), r)
		err = LoadInstanceConfig(r, sc)
	default:
		return "", fmt.Errorf("a %T has no pods", resource)
	}

	if err != nil {
		return "", err
	}

	sc.Server.Directory = domain
	sc.NoteCertificate(replica, certificate.Data[desired.KeyTLSCert], certificate.Data[desired.KeyCA])

	return sc.PodDigest(replica), nil
}

// PodDigest returns the digest of everything that a new pod of the replica would be created from. Load the
// configuration and note the replica's certificate first.
func (s *Scope) PodDigest(replica string) string {
	return s.Server.Digest(replica, s.RestartDigest(replica))
}

// RestartDigest returns the digest of the inputs outside the pod's spec whose change requires a restart: the instance
// manager's startup settings and the certificate.
func (s *Scope) RestartDigest(replica string) string { return s.ConfigDigest + s.Certificates[replica] }

// NoteCertificate records a replica's server certificate, on which its pod's digest depends. Both arguments are PEM.
func (s *Scope) NoteCertificate(replica string, server, authority []byte) {
	s.Certificates[replica] = certificateDigest(s.Server.Spec.TLS, server, authority)
	if cert, err := certs.ParseCertificate(server); err == nil {
		s.certificateIssuedAt[replica] = certs.Issued(cert)
	}
}

// certificateDigest returns a value that changes when SQL Server must restart to load its certificate: for each new
// certificate from a user, for a new name or key of a user's authority, and for new names in spec.tls.dnsNames. The
// renewal of an operator-issued certificate does not change it, because that happens long before expiry and any later
// restart is soon enough. Without a user's certificate or names it is "", as for servers of earlier releases.
func certificateDigest(spec *v1alpha1.TLSSpec, server, authority []byte) string {
	cert, err := certs.ParseCertificate(server)
	if err != nil {
		return ""
	}

	ca, err := certs.ParseCertificate(authority)
	if err != nil {
		return ""
	}

	if !certs.SignedBy(cert, ca) && !certs.OfUsersAuthority(cert) {
		return desired.DigestOf(server)
	}

	var names []string
	if spec != nil {
		names = slices.DeleteFunc(slices.Sorted(slices.Values(spec.DNSNames)), func(n string) bool {
			return !slices.Contains(cert.DNSNames, n)
		})
	}

	if certs.OfUsersAuthority(cert) {
		return desired.DigestOf([]any{cert.RawIssuer, cert.AuthorityKeyId, names})
	}

	if len(names) == 0 {
		return ""
	}

	return desired.DigestOf(names)
}
