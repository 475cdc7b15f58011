package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Transparent data encryption (TDE), and the certificate for it and for encrypted backups. A change restarts nothing. TDE here
// protects backups, and not a stolen data volume, which also holds the keys.
type EncryptionSpec struct {
	// Databases that get TDE. A name can end with *, which matches any rest. Removing a name decrypts nothing.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=200
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=128
	Databases []string `json:"databases,omitempty"`
	// Secret with a certificate of your own, as BACKUP CERTIFICATE writes it, in the keys certificate, privateKey and password.
	// Another certificate in it replaces the present one. If it is not set, the operator creates one, which needs backup.store.
	// +optional
	CertificateSecretRef *SecretReference `json:"certificateSecretRef,omitempty"`
}

// State of spec.encryption and spec.backup.encryption. Thumbprints are in upper-case hexadecimal digits.
type EncryptionStatus struct {
	// Thumbprint of the certificate in use. It is set once every data replica has that certificate, and a copy exists outside the cluster.
	Certificate string `json:"certificate,omitempty"`
	// When that certificate expires. Only new encrypted backups need a valid one.
	Expires *metav1.Time `json:"expires,omitempty"`
	// Thumbprint of the certificate in certificateSecretRef.
	SecretCertificate string `json:"secretCertificate,omitempty"`
	// Since when all is encrypted as declared. Earlier backups can be unencrypted.
	Since *metav1.Time `json:"since,omitempty"`
	// Digest of what the spec declared as encrypted at that time. Other changes of the spec leave the time as it is.
	Declared string `json:"declared,omitempty"`
	// Set while only databases without an encryption key block the condition Encrypted, which holds up no rotation.
	// Complete if all that is encrypted uses the certificate, and Partial until then.
	CertificateUse string `json:"certificateUse,omitempty"`
}

// Values of [EncryptionStatus.CertificateUse].
const (
	CertificateUsePartial  = "Partial"
	CertificateUseComplete = "Complete"
)

// Encrypts reports whether the spec asks for TDE or for encrypted backups.
func (s *ServerSpec) Encrypts() bool { return len(s.EncryptedDatabases()) > 0 || s.Backup.Encrypts() }

// EncryptedDatabases returns spec.encryption.databases.
func (s *ServerSpec) EncryptedDatabases() []string {
	if s.Encryption == nil {
		return nil
	}

	return s.Encryption.Databases
}

// EncryptionSecret returns the name in spec.encryption.certificateSecretRef, or "".
func (s *ServerSpec) EncryptionSecret() string {
	if s.Encryption == nil || s.Encryption.CertificateSecretRef == nil {
		return ""
	}

	return s.Encryption.CertificateSecretRef.Name
}

// Encrypts reports whether the operator is to encrypt its backups. It is false for nil.
func (b *BackupSpec) Encrypts() bool { return b.Managed() && b.Encryption }

// AnnotationReplaceCertificate on a group or an instance is a thumbprint. While that is the newest certificate for
// encryption, the operator creates another one.
const AnnotationReplaceCertificate = "kubectl-mssql.io/replace-encryption-certificate"

// ConditionEncrypted is true if databases and backups are encrypted as the spec asks. A server that asks for
// neither does not have it.
const ConditionEncrypted = "Encrypted"

// Reasons of [ConditionEncrypted] when it is false. Only the first needs no person.
const (
	ReasonEncrypting          = "Encrypting"
	ReasonRecoveryKeyNotSaved = "RecoveryKeyNotSaved"
	ReasonEncryptionBlocked   = "EncryptionBlocked"
)

// ConditionEncryptionKeysInSync is true if every data replica can open the encrypted databases of the group, and their
// backups. A group that has never had such keys does not have the condition.
const ConditionEncryptionKeysInSync = "EncryptionKeysInSync"

const (
	// ReasonCertificateMissing means that a replica lacks a certificate that protects a database or backups.
	ReasonCertificateMissing = "CertificateMissing"
	// ReasonMasterKeyPasswordMissing means that a replica cannot open the master key of a database.
	ReasonMasterKeyPasswordMissing = "MasterKeyPasswordMissing"
	// ReasonMasterKeyMayNotOpen means that the primary may not open the master key of a database that it got
	// from another server.
	ReasonMasterKeyMayNotOpen = "MasterKeyMayNotOpen"
	// EventCertificateCopied names a certificate that the operator copied to a replica.
	EventCertificateCopied = "CertificateCopied"
)

// A certificate in master that protects a database or backups.
type EncryptionCertificate struct {
	// Its thumbprint, in hexadecimal digits.
	Thumbprint string `json:"thumbprint" keep:"id"`
	// A database that it protects now. Empty if only backups or older transaction log may need it.
	Database string `json:"database,omitempty"`
	// Further databases of the group that it protects. At most 100.
	// +listType=atomic
	Others []string `json:"others,omitempty"`
	// Whether that database is in the group.
	Grouped bool `json:"grouped,omitempty"`
	// Whether it is new and has protected nothing yet.
	Unused bool `json:"unused,omitempty"`
	// Replicas that had it with its private key when they last reported.
	// +listType=atomic
	Holders []string `json:"holders,omitempty"`
	// Why the last attempt to copy it failed.
	Error string `json:"error,omitempty"`
}
