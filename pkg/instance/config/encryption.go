package config

import (
	"cmp"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// EncryptionOf returns the policy for encryption, or nil. A server that is being restored has none yet, because its
// certificates come with the restore.
func EncryptionOf(v server.View) *ag.EncryptionPolicy {
	spec := v.ServerSpec()
	status := cmp.Or(v.Status().Encryption, &v1alpha1.EncryptionStatus{})
	if !spec.Encrypts() || v.Restoring() {
		return nil
	}

	p := &ag.EncryptionPolicy{
		Databases:   spec.EncryptedDatabases(),
		Certificate: status.Certificate,
		FromSecret:  spec.EncryptionSecret() != "",
	}
	if p.FromSecret {
		p.Brought = status.SecretCertificate
	} else {
		p.Replace = strings.TrimPrefix(
			strings.ToUpper(strings.TrimSpace(v.Meta().Annotations[v1alpha1.AnnotationReplaceCertificate])), "0X",
		)
	}

	return p
}
