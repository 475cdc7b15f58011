package server

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Encrypts reports whether the server is to have TDE or encrypted backups.
func (v View) Encrypts() bool { return v.ServerSpec().Encrypts() || v.InheritsEncryption() }

// EncryptsBackups reports whether SQL Server is to encrypt the server's backups.
func (v View) EncryptsBackups() bool {
	return v.ServerSpec().Backup.Encrypts() || v.InheritsEncryption()
}

// InheritsEncryption reports whether the server encrypts its backups because it was recovered from encrypted ones.
func (v View) InheritsEncryption() bool {
	return v.HasEncryptedSource() && CanInheritEncryption(v.ServerSpec())
}

// HasEncryptedSource reports whether the server was recovered from encrypted backups.
func (v View) HasEncryptedSource() bool {
	restore, backups := v.Status().Restore, v.Status().Backup
	return (restore != nil && restore.SourceEncrypted) || (backups != nil && backups.SourceEncrypted)
}

// CanInheritEncryption reports whether a server with this spec keeps encrypting after a recovery from encrypted
// backups.
func CanInheritEncryption(spec *v1alpha1.ServerSpec) bool {
	return spec.Backup.Managed() && !spec.Backup.IgnoreSourceEncryption && !ag.EditionOf(string(spec.Edition), "").Small
}
