package kubestore

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// certificatesFromStatus converts the list of database encryption certificates from its form in the status.
func certificatesFromStatus(statuses []v1alpha1.EncryptionCertificate) ag.Certificates {
	var out ag.Certificates
	for _, certificate := range statuses {
		need := ag.CertificateNeed{
			Thumbprint:     certificate.Thumbprint,
			Database:       certificate.Database,
			OtherDatabases: slices.Clone(certificate.Others),
			InGroup:        certificate.Grouped,
			Unused:         certificate.Unused,
		}
		out = append(out, ag.Certificate{
			CertificateNeed: need,
			Holders:         slices.Clone(certificate.Holders),
			Error:           certificate.Error,
		})
	}

	return out
}

// CertificateStatuses converts the certificates to their form in the status.
func CertificateStatuses(certificates ag.Certificates) []v1alpha1.EncryptionCertificate {
	var out []v1alpha1.EncryptionCertificate
	for _, certificate := range certificates {
		out = append(out, v1alpha1.EncryptionCertificate{
			Thumbprint: certificate.Thumbprint,
			Database:   certificate.Database,
			Others:     slices.Clone(certificate.OtherDatabases),
			Grouped:    certificate.InGroup,
			Unused:     certificate.Unused,
			Holders:    slices.Clone(certificate.Holders),
			Error:      certificate.Error,
		})
	}

	return out
}
