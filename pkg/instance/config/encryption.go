package config

import (
	"cmp"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// EncryptionOf returns the encryption policy that the instance managers of a group or instance get, or nil if the spec
// asks for none. It is also nil while the server is being restored, because its certificates come with the restore.
func EncryptionOf(view server.View) *ag.EncryptionPolicy {
	spec := view.ServerSpec()
	status := cmp.Or(view.Status().Encryption, &v1alpha1.EncryptionStatus{})

	if !view.Encrypts() || view.Restoring() {
		return nil
	}

	policy := &ag.EncryptionPolicy{
		Databases:   spec.EncryptedDatabases(),
		Certificate: status.Certificate,
		FromSecret:  spec.EncryptionSecret() != "",
	}
	if policy.FromSecret {
		policy.Brought = status.SecretCertificate // the thumbprint of the user's certificate
	} else {
		// The user may write the thumbprint in either case, and with or without 0x.
		thumbprint := strings.TrimSpace(view.Meta().Annotations[v1alpha1.AnnotationReplaceCertificate])
		policy.CertificateToReplace = strings.TrimPrefix(strings.ToUpper(thumbprint), "0X")
	}

	return policy
}
