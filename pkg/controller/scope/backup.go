package scope

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Backup is what a pass has found out about the backup policy.
type Backup struct {
	// Policy is the one in force, or nil.
	Policy *backup.Policy
	// Rejected says why the policy of the spec is not in force, or is "".
	Rejected string
	// Earlier lists the server's earlier archives, the newest first.
	Earlier []string
	// ConflictAt is when the archive was started, if that was because another cluster wrote to the one before it.
	ConflictAt time.Time
	// SavedKey is the public half of the recovery key, if its private half is known to exist outside the cluster.
	SavedKey string
}

// Encryption is what a pass has found out about spec.encryption and spec.backup.encryption.
type Encryption struct {
	// Condition has no type if nothing was checked.
	Condition metav1.Condition
	// Approved is a certificate that may be used from now on, or zero. Brought is the thumbprint in the
	// user's Secret, or "".
	Approved ag.NewestCertificate
	Brought  string
	// Plain is true if something unencrypted was written after status.encryption.since. AllBackups is true if every new
	// backup and every newest full backup is encrypted, with or without TDE.
	Plain, AllBackups bool
	// CertificateUse is for the field of that name in status.encryption.
	CertificateUse string
}

// UseBackup records the findings, and puts their policy into the configuration file. No pod's digest depends on it.
func (s *Scope) UseBackup(b Backup) (err error) {
	s.Backup = &b
	if b.Policy != nil && s.Config != "" {
		s.settings.Backup = b.Policy
		s.Config, err = s.settings.Encode()
	}

	return err
}

// BackupReport is the state of the backups for the status.
type BackupReport struct {
	// Conditions take precedence over other verdicts of the same type.
	Conditions []metav1.Condition
	Status     *v1alpha1.BackupStatus
	// Answer is the state of the backup request, or nil.
	Answer *v1alpha1.LastRequestStatus
	// Failing is true if backups fail or cannot be checked. It is nil unless the operator must take
	// backups of a server that has started.
	Failing *bool
}
