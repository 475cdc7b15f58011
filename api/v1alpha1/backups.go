package v1alpha1

// ConditionDatabasesBackedUp: every user database has a recent full backup in the backup history of a server. Backups
// to the null device or to a temporary directory of the pod, and those that the operator takes so that a database can join, do not count.
const ConditionDatabasesBackedUp = "DatabasesBackedUp"

// Reasons of [ConditionDatabasesBackedUp].
const (
	ReasonFullBackupMissing = "FullBackupMissing"
	ReasonBackupsUnknown    = "BackupsUnknown"
)
