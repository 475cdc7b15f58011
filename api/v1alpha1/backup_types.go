package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// BackupMode says who takes the backups.
// +kubebuilder:validation:Enum=Managed;External;DiscardLog
type BackupMode string

const (
	BackupManaged    BackupMode = "Managed"
	BackupExternal   BackupMode = "External"
	BackupDiscardLog BackupMode = "DiscardLog"
)

// Backups of all databases of a server. A change restarts nothing.
// +kubebuilder:validation:XValidation:rule="(has(self.mode) && self.mode != 'Managed') || has(self.store)",message="backup.store is required, unless backup.mode is External or DiscardLog"
// +kubebuilder:validation:XValidation:rule="!has(self.mode) || self.mode == 'Managed' || !has(self.store)",message="backup.store must not be set when backup.mode is External or DiscardLog"
// +kubebuilder:validation:XValidation:rule="!has(self.encryption) || !self.encryption || has(self.store)",message="backup.encryption needs backup.store: the operator encrypts only its own backups"
type BackupSpec struct {
	// Who takes the backups. Managed: the operator backs up to the store. External: other software takes them, and the operator
	// only watches. DiscardLog: the operator discards the transaction log, and nothing can be restored. Default Managed.
	// +optional
	Mode BackupMode `json:"mode,omitempty"`
	// Object store that keeps the backups.
	// +optional
	Store *StoreSpec `json:"store,omitempty"`
	// What a new server does if the store has backups of a server with the same namespace and name. Restore: it restores them, so
	// the manifest that created a server also recovers it after a disaster. Wait: it accepts no clients until this field is changed.
	// StartEmpty: it starts empty. The field acts once, on empty volumes, and not if restoreFrom is set. Default Wait.
	// +optional
	IfArchiveExists IfArchiveExists `json:"ifArchiveExists,omitempty"`
	// When full backups are taken: a cron expression with five fields in the servers' time zone, or Never. A database without a
	// full backup gets one at once. Default "0 1 * * 0".
	// +optional
	// +kubebuilder:validation:MaxLength=128
	FullSchedule string `json:"fullSchedule,omitempty"`
	// When differential backups are taken: a cron expression with five fields in the servers' time zone, or Never. Default
	// "0 1 * * 1-6".
	// +optional
	// +kubebuilder:validation:MaxLength=128
	DifferentialSchedule string `json:"differentialSchedule,omitempty"`
	// Seconds between two backups of a transaction log. About this much can be lost with the whole cluster. Default 300.
	// +optional
	// +kubebuilder:validation:Minimum=30
	// +kubebuilder:validation:Maximum=3600
	LogIntervalSeconds int32 `json:"logIntervalSeconds,omitempty"`
	// Most log backups that one server takes in a day. Above that, the interval stretches. Default 60000.
	// +optional
	// +kubebuilder:validation:Minimum=10000
	// +kubebuilder:validation:Maximum=250000
	MaxLogBackupsPerDay int32 `json:"maxLogBackupsPerDay,omitempty"`
	// Days back to which every moment can be restored. Backups that no such restore needs are deleted. Default 30.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=3650
	RetentionDays int32 `json:"retentionDays,omitempty"`
	// Full backups that are kept beyond retentionDays, without the logs between them.
	// +optional
	Keep *KeepSpec `json:"keep,omitempty"`
	// Databases that are not backed up. The backups that they already have are kept.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=200
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=128
	ExcludedDatabases []string `json:"excludedDatabases,omitempty"`
	// Public half of a recovery key of your own, as age-keygen prints it. Logins, jobs and certificates in the store are encrypted
	// for it. If it is not set, the operator creates a key in the Secret <name>-recovery.
	// +optional
	// +kubebuilder:validation:Pattern=`^age1[02-9ac-hj-np-z]{58}$`
	RecoveryPublicKey string `json:"recoveryPublicKey,omitempty"`
	// Secret of your own that has the recovery key in its entry "key". It takes the place of the Secret <name>-recovery, and counts
	// as saved outside the cluster.
	// +optional
	RecoveryKeySecretRef *SecretReference `json:"recoveryKeySecretRef,omitempty"`
	// Whether SQL Server encrypts each backup with AES-256. That begins once the recovery key is saved, and a new server takes no
	// backups until then. Express and Web cannot do it. Default false.
	// +optional
	Encryption bool `json:"encryption,omitempty"`
	// Whether a server that was recovered from encrypted backups stops encrypting. Without it, such a server encrypts its backups
	// even if encryption is false. Default false.
	// +optional
	IgnoreSourceEncryption bool `json:"ignoreSourceEncryption,omitempty"`
	// Regular proof that the backups can be restored, on a temporary server.
	// +optional
	RestoreTest *RestoreTestSpec `json:"restoreTest,omitempty"`
}

// The first full backup of each week, month or year in the servers' time zone becomes a named backup. A higher count
// also extends the existing ones; a lower one applies only to future backups.
type KeepSpec struct {
	// Weeks for which the first full backup of each week is kept. Weeks begin on Monday. Default 0.
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=520
	Weekly int32 `json:"weekly,omitempty"`
	// Months for which the first full backup of each month is kept. Default 0.
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=360
	Monthly int32 `json:"monthly,omitempty"`
	// Years for which the first full backup of each year is kept. Default 0.
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=100
	Yearly int32 `json:"yearly,omitempty"`
}

// Object store for backups. Exactly one of s3 and azure must be set.
// +kubebuilder:validation:XValidation:rule="has(self.s3) != has(self.azure)",message="a store must have exactly one of s3 and azure"
type StoreSpec struct {
	// Amazon S3, or a store that is compatible with it.
	// +optional
	S3 *S3StoreSpec `json:"s3,omitempty"`
	// Azure Blob Storage.
	// +optional
	Azure *AzureStoreSpec `json:"azure,omitempty"`
}

// Bucket of Amazon S3 or of a compatible store.
type S3StoreSpec struct {
	// Name of the bucket. It must exist.
	// +kubebuilder:validation:Pattern=`^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$`
	Bucket string `json:"bucket"`
	// URL of the store without a path, for example https://s3.example.com:9000. If it is not set, the store is Amazon S3.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^https?://[^/?#@\s]+/?$`
	Endpoint string `json:"endpoint,omitempty"`
	// Region of the bucket. If it is not set, the store is asked for it.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9_-]+$`
	Region string `json:"region,omitempty"`
	// Folder in the bucket. Several servers can share one.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9/_.-]*$`
	Prefix string `json:"prefix,omitempty"`
	// How the bucket is addressed. Path: in the path of the URL. VirtualHost: in the host name. Auto: VirtualHost for Amazon S3,
	// and Path for other stores. Default Auto.
	// +optional
	// +kubebuilder:validation:Enum=Auto;Path;VirtualHost
	AddressingStyle string `json:"addressingStyle,omitempty"`
	// Secret with the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. If it is not set, the pods' cloud identity is used.
	// +optional
	CredentialsSecretRef *SecretReference `json:"credentialsSecretRef,omitempty"`
	// ConfigMap with the CA certificate of the store, if no public CA has signed the store's certificate.
	// +optional
	CAConfigMapRef *ConfigMapKeyReference `json:"caConfigMapRef,omitempty"`
}

// Container of Azure Blob Storage.
type AzureStoreSpec struct {
	// URL of the container without a token, for example https://account.blob.core.windows.net/sql. The container must exist.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^https?://[^/?#@\s]+/[^?#\s]+$`
	ContainerURL string `json:"containerURL"`
	// Folder in the container. Several servers can share one.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[A-Za-z0-9/_.-]*$`
	Prefix string `json:"prefix,omitempty"`
	// Secret with the key AZURE_STORAGE_SAS_TOKEN. If it is not set, the pods' cloud identity is used.
	// +optional
	CredentialsSecretRef *SecretReference `json:"credentialsSecretRef,omitempty"`
	// ConfigMap with the CA certificate of the store, if no public CA has signed the store's certificate.
	// +optional
	CAConfigMapRef *ConfigMapKeyReference `json:"caConfigMapRef,omitempty"`
}

// Secret in the same namespace.
type SecretReference struct {
	// Name of the Secret.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// Key of a ConfigMap in the same namespace.
type ConfigMapKeyReference struct {
	// Name of the ConfigMap.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
	// Key in the ConfigMap. Default ca.crt.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	Key string `json:"key,omitempty"`
}

// Regular restore of the newest backups on a temporary server.
type RestoreTestSpec struct {
	// When the test runs: a cron expression with five fields in the servers' time zone, or Never. Default "0 4 * * 0".
	// +optional
	// +kubebuilder:validation:MaxLength=128
	Schedule string `json:"schedule,omitempty"`
	// Total size of the databases that one test restores. Those that are unproven for longest go first. Default 100Gi.
	// +optional
	MaxSize *resource.Quantity `json:"maxSize,omitempty"`
	// StorageClass of the temporary server's volume. Default: that of the servers.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	StorageClassName string `json:"storageClassName,omitempty"`
	// Name of the ServiceAccount that the operator creates for each test, so that a cloud identity can trust it in advance.
	// It must end with -restore-test. Default: NAME-test-HASH-mssql, which changes when the resource is created again.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9][-a-z0-9]*-restore-test$`
	ServiceAccountName string `json:"serviceAccountName,omitempty"`
	// Whether DBCC CHECKDB runs with PHYSICAL_ONLY, which is several times faster and leaves out the logical checks. Default false.
	// +optional
	PhysicalOnly bool `json:"physicalOnly,omitempty"`
	// Seconds after which a test counts as failed. By default it fails after 14400 seconds without progress.
	// +optional
	// +kubebuilder:validation:Minimum=60
	// +kubebuilder:validation:Maximum=604800
	TimeoutSeconds int32 `json:"timeoutSeconds,omitempty"`
}

// State of the backups. Times that change with every log backup are not here: kubectl mssql status reads them from the servers.
type BackupStatus struct {
	// Folder below the store's prefix that holds this server's backups.
	Archive string `json:"archive,omitempty"`
	// Earlier archives of this server, the newest first. Databases can still be restored from them.
	// +kubebuilder:validation:MaxItems=20
	// +listType=atomic
	EarlierArchives []string `json:"earlierArchives,omitempty"`
	// True if the data volumes record that the server was recovered from encrypted backups. Unlike
	// status.restore.sourceEncrypted, it returns when the resource is created again.
	SourceEncrypted bool `json:"sourceEncrypted,omitempty"`
	// Time since which every database has had a full backup.
	LastFullTime *metav1.Time `json:"lastFullTime,omitempty"`
	// What is wrong with the backups, the worst first.
	// +kubebuilder:validation:MaxItems=20
	// +listType=atomic
	Problems []BackupProblem `json:"problems,omitempty"`
	// Whether the server closes for the cutover that is requested.
	Closure *ClosureStatus `json:"closure,omitempty"`
	// Generation whose spec.backup cannot be used. The condition Configured says why.
	RejectedGeneration int64 `json:"rejectedGeneration,omitempty"`
}

// One thing that is wrong with the backups.
type BackupProblem struct {
	// Database that is affected. Empty if all are.
	Database string `json:"database,omitempty"`
	// Short code of the problem.
	Reason string `json:"reason"`
	// What is wrong.
	Message string `json:"message"`
	// What to do.
	Remedy string `json:"remedy,omitempty"`
}
