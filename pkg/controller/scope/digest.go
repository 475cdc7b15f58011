package scope

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/certs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
)

// PodDigest is the digest that the pod of a replica must carry: a pod with another one is
// replaced. The resource is an availability group or an instance; certificate is the replica's TLS Secret.
func PodDigest(resource Resource, replica string, certificate *corev1.Secret) (string, error) {
	var sc *Scope
	var err error
	switch r := resource.(type) {
	case *v1alpha1.SQLServerAvailabilityGroup:
		sc = New(desired.ForGroup(r), r)
		err = LoadGroupConfig(r, sc)
	case *v1alpha1.SQLServerInstance:
		sc = New(desired.ForInstance(r), r)
		err = LoadInstanceConfig(r, sc)
	default:
		return "", fmt.Errorf("a %T has no pods", resource)
	}
	if err != nil {
		return "", err
	}
	sc.NoteCertificate(replica, certificate.Data[desired.KeyTLSCert], certificate.Data[desired.KeyCA])
	return sc.PodDigest(replica), nil
}

// PodDigest names what the pod of a replica is to be made from now.
func (s *Scope) PodDigest(replica string) string {
	return s.Server.Digest(replica, s.RestartDigest(replica))
}

// RestartDigest is what needs a restart and is not in the spec.
func (s *Scope) RestartDigest(replica string) string { return s.ConfigDigest + s.Certificates[replica] }

func (s *Scope) NoteCertificate(replica string, server, authority []byte) {
	s.Certificates[replica] = certificateDigest(s.Server.Spec.TLS, server, authority)
	if cert, err := certs.ParseCertificate(server); err == nil {
		s.issued[replica] = certs.Issued(cert)
	}
}

// certificateDigest changes when SQL Server must restart for its certificate. The operator's own live for years
// and are renewed long before they end, so any restart is soon enough, but for names that the user has asked for. A
// user's certificate lives shorter. It is empty for a server that needs neither, as those of earlier releases.
func certificateDigest(spec *v1alpha1.TLSSpec, server, authority []byte) string {
	cert, err := certs.ParseCertificate(server)
	if err != nil {
		return ""
	}
	ca, err := certs.ParseCertificate(authority)
	if err != nil {
		return ""
	}
	if cert.CheckSignatureFrom(ca) != nil {
		return desired.DigestOf(server)
	}
	var names []string
	if spec != nil {
		names = slices.DeleteFunc(slices.Sorted(slices.Values(spec.DNSNames)), func(n string) bool { return !slices.Contains(cert.DNSNames, n) })
	}
	if len(names) == 0 {
		return ""
	}
	return desired.DigestOf(names)
}
