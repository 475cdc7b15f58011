package kubestore

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func certificatesFromStatus(in []v1alpha1.EncryptionCertificate) (out ag.Certificates) {
	for _, c := range in {
		need := ag.CertificateNeed{
			Thumbprint: c.Thumbprint,
			Database:   c.Database,
			Others:     slices.Clone(c.Others),
			Grouped:    c.Grouped,
			Unused:     c.Unused,
		}
		out = append(out, ag.Certificate{CertificateNeed: need, Holders: slices.Clone(c.Holders), Error: c.Error})
	}

	return out
}

// CertificateStatuses returns the certificates as the status has them.
func CertificateStatuses(in ag.Certificates) (out []v1alpha1.EncryptionCertificate) {
	for _, c := range in {
		out = append(out, v1alpha1.EncryptionCertificate{
			Thumbprint: c.Thumbprint,
			Database:   c.Database,
			Others:     slices.Clone(c.Others),
			Grouped:    c.Grouped,
			Unused:     c.Unused,
			Holders:    slices.Clone(c.Holders),
			Error:      c.Error,
		})
	}

	return out
}
