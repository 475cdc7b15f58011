package ag

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

// Task is work on its own server that an instance manager is asked for. The caller sends
// the same document again until the answer is final. Every step looks at the server first,
// so that nothing about a task has to outlive the manager: it is sent again, to whom it
// then concerns.
type Task struct {
	// ID names the task: the same one is not begun twice at a time.
	ID    string   `json:"id"`
	Kind  TaskKind `json:"kind"`
	AGUID string   `json:"agUID"`
	// Epoch of the Lease's record on which the task rests.
	Epoch    int64         `json:"epoch"`
	Member   *MemberTask   `json:"member,omitempty"`
	Database *DatabaseTask `json:"database,omitempty"`
	Aside    *AsideTask    `json:"aside,omitempty"`
	Login    *LoginTask    `json:"login,omitempty"`
	Backup   *BackupTask   `json:"backup,omitempty"`
	Restore  *RestoreTask  `json:"restore,omitempty"`
	Replace  *ReplaceTask  `json:"replace,omitempty"`
	Recover  *RecoverTask  `json:"recover,omitempty"`
	Proof    *ProofTask    `json:"proof,omitempty"`
	// Certificate belongs to [TaskCertificate].
	Certificate *CertificateTask `json:"certificate,omitempty"`
	// Export belongs to [TaskExportCertificate].
	Export *ExportTask `json:"export,omitempty"`
	// Init belongs to [TaskInit].
	Init *InitTask `json:"init,omitempty"`
	// MasterKey belongs to [TaskMasterKey].
	MasterKey *MasterKeyTask `json:"masterKey,omitempty"`
	// Reconnect belongs to [TaskReconnect].
	Reconnect *ReconnectTask `json:"reconnect,omitempty"`
}

// TaskKind says what is to be done.
type TaskKind string

const (
	// TaskMember makes the server a member of a group.
	TaskMember TaskKind = "member"
	// TaskDatabase brings a database into the group, on its primary, or makes way for it elsewhere.
	TaskDatabase TaskKind = "database"
	// TaskStepAside has the primary go on without a secondary that is about to stop. That one's
	// manager asks.
	TaskStepAside TaskKind = "step-aside"
	// TaskObjects compares logins and jobs with the primary's at once. It fails when some differ afterwards.
	TaskObjects TaskKind = "objects"
	// TaskLogin gives an application its login.
	TaskLogin TaskKind = "login"
	// TaskWindowsLogin is TaskLogin for an account or group of Active Directory.
	TaskWindowsLogin TaskKind = "windows-login"
	// TaskBackup takes backups outside the schedule. It is done when they are in the store.
	TaskBackup TaskKind = "backup"
	// TaskRestore creates a database from backups.
	TaskRestore TaskKind = "restore"
	// TaskReplace puts a database from backups in the place of the live one.
	TaskReplace TaskKind = "replace"
	// TaskRecover gives a new server the databases, logins and jobs in a store.
	TaskRecover TaskKind = "recover"
	// TaskProof is a step of a restore test.
	TaskProof TaskKind = "proof"
)

// BackupTask asks for a backup of each database that the manager is responsible for.
type BackupTask struct {
	// Database limits the task to one database. The task then fails if the manager does not back up one of that name.
	Database string `json:"database,omitempty"`
	// Log asks for a log backup instead of a copy-only full backup.
	Log bool `json:"log,omitempty"`
	// Named must be sent only to a manager of [LevelNamedBackups].
	Named *NamedBackupTask `json:"named,omitempty"`
}

// NamedBackupTask gives the full backups of a task a name.
type NamedBackupTask struct {
	Name string `json:"name"`
	// Request is the same when the task is repeated, also on another primary.
	Request   string    `json:"request"`
	KeepUntil time.Time `json:"keepUntil,omitzero"`
	// Release deletes the name, and takes no backup.
	Release bool `json:"release,omitempty"`
}

// AsideTask names the secondary.
type AsideTask struct {
	Replica string `json:"replica"`
	// Leaves: it is not to be synchronous any more, so that the primary's aim counts without it too.
	Leaves bool `json:"leaves,omitempty"`
}

// MemberTask makes the server the first replica of a new group, or joins one whose
// primary lists it already.
type MemberTask struct {
	Group    string `json:"group"`
	External bool   `json:"external,omitempty"`
	// Create: the group is made here. LeaseSeconds is its write lease.
	Create       bool  `json:"create,omitempty"`
	LeaseSeconds int64 `json:"leaseSeconds,omitempty"`
	// Contained: the group has its own master and msdb.
	Contained bool `json:"contained,omitempty"`
	// Replica is this server, as the configuration lists it.
	Replica ConfiguredReplica `json:"replica"`
	// FromStore are restored from the backup store, if the server lacks them. NoSeeding: the group may
	// not create databases here.
	FromStore []WantedCopy `json:"fromStore,omitempty"`
	NoSeeding bool         `json:"noSeeding,omitempty"`
}

// DatabaseTask brings a database into the group. Its name is compared as the server does.
type DatabaseTask struct {
	Group string `json:"group"`
	Name  string `json:"name"`
	// Copy: the server is a secondary, and what it has of that name outside the group keeps
	// the copy of the primary's database from coming.
	Copy bool `json:"copy,omitempty"`
	// Collation of a database that is created; empty is the server's.
	Collation string `json:"collation,omitempty"`
	// Outside: the database stays outside the group until a person adds it. Without a group all do.
	Outside bool `json:"outside,omitempty"`
	// Agreed: a person has asked for the database by name. It joins whatever that costs, and is created again where it
	// was dropped.
	Agreed bool `json:"agreed,omitempty"`
	// Imported: the database came from another server, so its differences include what it has kept from there.
	Imported bool `json:"imported,omitempty"`
	// Object: a SQLServerDatabase declares it. The answer then tells what the database has recorded of init scripts.
	Object bool `json:"object,omitempty"`
	// Keyed: it declares a master key too. The answer then tells about that key.
	Keyed bool `json:"keyed,omitempty"`
	// Seen: the caller has seen the database on a server before.
	Seen bool `json:"seen,omitempty"`
	// Delete: it is taken out of the group and dropped, once it is not in use.
	Delete bool `json:"delete,omitempty"`
}

// TaskState tells how far a task is.
type TaskState string

const (
	TaskRunning TaskState = "Running"
	TaskDone    TaskState = "Done"
	TaskFailed  TaskState = "Failed"
	// TaskRefused: nothing was begun; Error says why.
	TaskRefused TaskState = "Refused"
)

// StepBeginning is the step of a task that has not found anything to do yet.
const StepBeginning = "beginning"

// TaskAnswer is what a manager answers at once, however long the task takes.
type TaskAnswer struct {
	State TaskState `json:"state"`
	// Step that is under way, for people.
	Step string `json:"step,omitempty"`
	// Percent of it, where that is known.
	Percent int `json:"percent,omitempty"`
	// Differences are what a database has otherwise than its declaration says.
	Differences []string `json:"differences,omitempty"`
	// Backup is a file that the task has left on the data volume, because there is no other
	// one from which the log can be followed.
	Backup string `json:"backup,omitempty"`
	// Restore is how far a restore has come.
	Restore *backup.RestoreReport `json:"restore,omitempty"`
	// Replace is how far a replacement has come.
	Replace *ReplaceReport `json:"replace,omitempty"`
	// Recovery is how far the recovery of the whole server has come.
	Recovery *backup.RecoveryReport `json:"recovery,omitempty"`
	// Advances rises while the checks of a restore test make progress.
	Advances int64 `json:"advances,omitempty"`
	// Testable and Proofs are the results of the steps of a restore test.
	Testable []backup.Testable `json:"testable,omitempty"`
	Proofs   []backup.Proof    `json:"proofs,omitempty"`
	// TotalDatabases also counts those that are not testable. It is zero before release 0.4.
	TotalDatabases int `json:"totalDatabases,omitempty"`
	// Beside is true if the database of a database task is a restored copy to look at (see [RestoreBeside]).
	Beside bool `json:"beside,omitempty"`
	// Init is what the database of a task has recorded of its init scripts.
	Init *InitReport `json:"init,omitempty"`
	// Certificate is what an export has read.
	Certificate *CertificateTask `json:"certificate,omitempty"`
	// MasterKey is that of the database of a task.
	MasterKey *MasterKeyReport `json:"masterKey,omitempty"`
	// Login is what a task about one has found.
	Login *LoginResult `json:"login,omitempty"`
	Error *Error       `json:"error,omitempty"`
}

// ErrPerson is the kind of an error that only a person can solve. Its message begins with the
// reason, as conditions spell it: a status has one text for both (see [PersonNeeded]).
const ErrPerson ErrorKind = "Person"

// Reasons for which a database waits for a person.
const (
	ReasonJoinNeedsConsent = "JoinNeedsConsent"
	ReasonCopyInTheWay     = "CopyInTheWay"
	// ReasonRemoved and ReasonDropped: a person did that, and it stays so until a person asks for the database.
	ReasonRemoved = "Removed"
	ReasonDropped = "Dropped"
	// ReasonHistoryUnknown: there may have been such a database, which a person has dropped.
	ReasonHistoryUnknown = "HistoryUnknown"
	// ReasonOnAnotherReplica: a database of that name is on another replica, outside the group, and not on the primary.
	ReasonOnAnotherReplica = "OnAnotherReplica"
	// ReasonInUse: a database is not dropped while it is in use.
	ReasonInUse = "InUse"
	// ReasonNoSpace: the volume has no room for the backup that a database needs first.
	ReasonNoSpace = "NoSpace"
)

// NeedPerson is an error that only a person can solve.
func NeedPerson(reason, format string, args ...any) *Error {
	return &Error{Kind: ErrPerson, Message: reason + ": " + fmt.Sprintf(format, args...)}
}

// PersonNeeded takes the recorded text of such an error apart; the reason of any other is empty.
func PersonNeeded(text string) (reason, message string) {
	if before, after, _ := strings.Cut(text, ": "); NeedsPerson(before) {
		return before, after
	}

	return "", text
}

// NeedsPerson reports whether a reason is one that only a person can solve.
func NeedsPerson(reason string) bool {
	switch reason {
	case ReasonJoinNeedsConsent, ReasonCopyInTheWay, ReasonRemoved, ReasonDropped, ReasonHistoryUnknown,
		ReasonOnAnotherReplica, ReasonInUse, ReasonNoSpace, ReasonMasterKeyBlocked,
		ReasonPasswordDiffers, ReasonWeakPassword, ReasonNameTaken, ReasonRenamed, ReasonRoleRefused,
		ReasonLoginRefused, ReasonAccountNotFound, ReasonDatabaseUnsafe, ReasonCertificateMissing:
		return true
	}

	return false
}
