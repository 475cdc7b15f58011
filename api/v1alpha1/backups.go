package v1alpha1

// ConditionDatabasesBackedUp is true if every user database has a recent full backup in the backup history of a server.
// Backups to the null device or to a temporary directory of the pod, and those that the operator takes so that a
// database can join, do not count.
const ConditionDatabasesBackedUp = "DatabasesBackedUp"

// Reasons of [ConditionDatabasesBackedUp].
const (
	ReasonFullBackupMissing = "FullBackupMissing"
	ReasonBackupsUnknown    = "BackupsUnknown"
)

// ConditionBackupsHealthy is true if the backups are in the store in time, nothing interferes with them,
// and restore tests succeed. With the modes External and DiscardLog, it says only that no transaction log
// fills for lack of backups.
const ConditionBackupsHealthy = "BackupsHealthy"

// Reasons of [ConditionBackupsHealthy] when it is false, in the order of their precedence.
const (
	ReasonBackupsMissing  = "BackupsMissing"
	ReasonBackupsFailing  = "BackupsFailing"
	ReasonBackupConflict  = "BackupConflict"
	ReasonRestoreUnproven = "RestoreUnproven"
)

// Reasons of [ConditionBackupsHealthy] and of the result of [RequestBackup].
const (
	// ReasonFirstBackupPending means that a database has no full backup in the store yet. The condition is unknown.
	ReasonFirstBackupPending = "FirstBackupPending"
	// ReasonManagerTooOld means that a pod runs an instance manager that cannot take backups.
	ReasonManagerTooOld = "ManagerTooOld"
	// ReasonBackupsNotManaged means that a backup was requested of a server that has no store.
	ReasonBackupsNotManaged = "BackupsNotManaged"
	// ReasonBackupFailed means that a requested backup has failed.
	ReasonBackupFailed = "BackupFailed"
)

// Reasons of events about backups.
const (
	EventArchiveStarted      = "ArchiveStarted"
	EventRecoveryKeyCreated  = "RecoveryKeyCreated"
	EventRecoveryKeyReplaced = "RecoveryKeyReplaced"
	EventBackupRequested     = "BackupRequested"
	EventBackedUp            = "BackedUp"
)

const (
	// AnnotationBackupRevision on a pod changes with the backup policy and the store's credentials. A change of the pod
	// makes the kubelet deliver them at once.
	AnnotationBackupRevision = "kubectl-mssql.io/backup-revision"
	// AnnotationArchive on a data PVC names the archive that holds the history of that volume, with the PVC's UID. A
	// copy of the PVC has another UID, and so gets an archive of its own.
	AnnotationArchive = "kubectl-mssql.io/archive"
	// AnnotationRecoveryKeySaved is "true" on the Secret of the recovery key once a user has stored the
	// key outside the cluster.
	AnnotationRecoveryKeySaved = "kubectl-mssql.io/saved"
)

// Keys of the Secret [RecoverySecretName].
const (
	RecoveryKeyPrivate = "key"
	RecoveryKeyPublic  = "publicKey"
)

// BackupSecretName returns the name of the Secret that passes the store's credentials to a server's instance managers.
func BackupSecretName(name string) string { return name + "-backup" }

// RestoredPasswordsSecretName returns the name of the Secret in which the passwords of a recovered server wait
// for their logins. Each key is the name of a SQLServerLogin.
func RestoredPasswordsSecretName(name string) string { return name + "-restored-passwords" }

// RecoverySecretName returns the name of the Secret with a server's recovery key. The Secret outlives the server.
func RecoverySecretName(name string) string { return name + "-recovery" }
