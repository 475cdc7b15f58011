package scope

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Backup is what a pass has found out about the backup policy.
type Backup struct {
	// Policy is the policy that applies, or nil.
	Policy *backup.Policy
	// Rejected says why the policy of the spec does not apply, or is "".
	Rejected string
	// RejectedGeneration is the resource's generation if spec.backup itself has a fault, or else 0.
	RejectedGeneration int64
	// Earlier lists the server's earlier archives, the newest first.
	Earlier []string
	// ConflictAt is when the archive was started, if that was because another cluster wrote to the one before it.
	ConflictAt time.Time
	// SourceEncrypted is true if the PVCs record that the server was recovered from encrypted backups.
	SourceEncrypted bool
	// SavedKey is the public half of the recovery key, if its private half is known to exist outside the cluster.
	SavedKey string
}

// Encryption is what a pass has found out about spec.encryption and spec.backup.encryption.
type Encryption struct {
	// Condition has no type if nothing was checked.
	Condition metav1.Condition
	// Obstacle is what the message of Condition stands for, if that has steps.
	Obstacle *advice.Explanation
	// Approved is a certificate that may be used from now on, or zero.
	Approved ag.NewestCertificate
	// UserThumbprint is the thumbprint of the certificate in the user's Secret, or "".
	UserThumbprint string
	// WroteUnencrypted is true if something unencrypted was written after status.encryption.since.
	WroteUnencrypted bool
	// AllBackups is true if every new backup and every newest full backup is encrypted, with or without TDE.
	AllBackups bool
	// CertificateUse is the value for status.encryption.certificateUse.
	CertificateUse string
}

// UseBackup records the findings about backups, and puts their policy into the configuration file. No pod's digest
// depends on the policy, so a change restarts nothing.
func (s *Scope) UseBackup(found Backup) error {
	s.Backup = &found
	if found.Policy == nil || s.Config == "" {
		return nil
	}

	s.settings.Backup = found.Policy

	var err error
	s.Config, err = s.settings.Encode()

	return err
}

// BackupReport is the state of the backups for the status.
type BackupReport struct {
	// Conditions take precedence over other verdicts of the same type.
	Conditions []metav1.Condition
	Status     *v1alpha1.BackupStatus
	// Findings has the findings of the worst problems in Status, and of the Conditions.
	Findings map[diagnosis.Source][]diagnosis.Finding
	// Answer is the state of the backup request, or nil.
	Answer *v1alpha1.LastRequestStatus
	// Failing is true if backups fail or cannot be checked. It is nil unless the operator must take
	// backups of a server that has started.
	Failing *bool
}
