package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Backups from which a new group or instance gets its databases, logins and jobs. It acts once, and never on volumes that
// already have data. It can be removed later, but not changed or added.
// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="restoreFrom is immutable: to correct it, delete the resource and create it again. If the restore has begun, use another name, because volumes with data get no restore"
// +kubebuilder:validation:XValidation:rule="has(self.archive) != has(self.server)",message="restoreFrom must have exactly one of archive and server"
// +kubebuilder:validation:XValidation:rule="!has(self.follow) || !self.follow || !has(self.pointInTime)",message="restoreFrom can have only one of follow and pointInTime"
type ServerRestoreFrom struct {
	// Object store that has the backups. It is only read.
	Store StoreSpec `json:"store"`
	// Archive to read, as kubectl mssql backup list shows it.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9][a-z0-9.-]*$`
	Archive string `json:"archive,omitempty"`
	// Group or instance whose archive is read, as NAME or NAMESPACE/NAME. Of its archives, the newest one at that time is chosen.
	// +optional
	// +kubebuilder:validation:MaxLength=127
	// +kubebuilder:validation:Pattern=`^([a-z0-9][a-z0-9-]*/)?[a-z0-9][a-z0-9.-]*$`
	Server string `json:"server,omitempty"`
	// Moment to restore to, in RFC 3339 with an offset, for example 2026-12-17T14:00:00Z, or backup:NAME for a named backup.
	// Default: the latest moment.
	// +optional
	// +kubebuilder:validation:MaxLength=70
	// +kubebuilder:validation:Pattern=`^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$|^backup:[a-z0-9][a-z0-9.-]*$`
	PointInTime string `json:"pointInTime,omitempty"`
	// Whether the server is a standby: it stays closed and takes each new backup, until kubectl mssql cutover. Until then,
	// restoreFrom cannot be removed. Default false.
	// +optional
	Follow bool `json:"follow,omitempty"`
	// Databases to restore. Default: all that existed at that time.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=200
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=128
	Databases []string `json:"databases,omitempty"`
	// Secret that has the recovery key of the backups in its entry "key". Without it, logins get random passwords, and jobs,
	// certificates and databases with TDE are not restored.
	// +optional
	RecoveryKeySecretRef *SecretReference `json:"recoveryKeySecretRef,omitempty"`
	// State of the restored SQL Server Agent jobs. Disabled: none runs, so that a copy does no work twice. Enabled: those that were
	// enabled are enabled again, as the last step. Default Disabled.
	// +optional
	Jobs RestoredJobs `json:"jobs,omitempty"`
}

// RestoredJobs says whether restored jobs run.
// +kubebuilder:validation:Enum=Disabled;Enabled
type RestoredJobs string

const (
	JobsDisabled RestoredJobs = "Disabled"
	JobsEnabled  RestoredJobs = "Enabled"
)

// PhaseRestoring is the phase of a server while spec.restoreFrom is carried out.
const PhaseRestoring Phase = "Restoring"

// ConditionRestored is true if spec.restoreFrom or spec.backup.ifArchiveExists was carried out, or has nothing to do.
// Only a resource that was created with restoreFrom, or with a store to search, has it.
const ConditionRestored = "Restored"

// Reasons of [ConditionRestored].
const (
	ReasonRestoringServer      = "RestoringServer"
	ReasonServerRestoreBlocked = "ServerRestoreBlocked"
	ReasonNewerArchive         = "NewerArchive"
	ReasonRestoreIncomplete    = "RestoreIncomplete"
	ReasonRestoreSkipped       = "RestoreSkipped"
	ReasonServerRestored       = "ServerRestored"
)

const (
	// AnnotationIgnoreArchive on a group or an instance names the newer archive in spite of which
	// spec.restoreFrom is carried out.
	AnnotationIgnoreArchive = "kubectl-mssql.io/ignore-newer-archive"
	// LabelRestored is in the selectors of the Services for clients while a server is being restored. No pod has it.
	LabelRestored = "kubectl-mssql.io/restored"
)

// ServerRestorePhase says how far spec.restoreFrom of a server is.
type ServerRestorePhase string

const (
	// ServerRestorePending means that nothing was changed yet.
	ServerRestorePending ServerRestorePhase = "Pending"
	ServerRestoreRunning ServerRestorePhase = "Running"
	// ServerRestoreJoining means that the data is back, and the databases are joining the group.
	ServerRestoreJoining ServerRestorePhase = "Joining"
	ServerRestoreDone    ServerRestorePhase = "Done"
	// ServerRestoreSkipped means that nothing was restored, and nothing will be.
	ServerRestoreSkipped ServerRestorePhase = "Skipped"
)

// MostRestoredDatabases is the limit of status.restore.databases.
const MostRestoredDatabases = 50

// Progress and result of spec.restoreFrom, or of spec.backup.ifArchiveExists.
type ServerRestoreStatus struct {
	// Pending, Running, Joining, Done or Skipped. Clients can connect from Joining on.
	Phase ServerRestorePhase `json:"phase"`
	// True if spec.backup.ifArchiveExists has asked for the restore.
	Rebuild bool `json:"rebuild,omitempty"`
	// Short code of the state, which kubectl mssql explain REASON explains.
	Reason string `json:"reason,omitempty"`
	// What is being done, or what is in the way and what to do.
	Message string `json:"message,omitempty"`
	// Kind of what is in the way while the reason is ServerRestoreBlocked, such as Store, Archive or Key.
	Obstacle string `json:"obstacle,omitempty"`
	// Last sentences of the message, if they say how to correct spec.restoreFrom.
	Remedy string `json:"remedy,omitempty"`
	// Archive that is read.
	Archive string `json:"archive,omitempty"`
	// Moment whose data the databases have, in RFC 3339. A database that cannot stop there has its own.
	RestoredTo string `json:"restoredTo,omitempty"`
	// True if the restored backups were encrypted. The server then encrypts its own, unless spec.backup.ignoreSourceEncryption is set.
	SourceEncrypted bool `json:"sourceEncrypted,omitempty"`
	// When the first change was made.
	StartedAt *metav1.Time `json:"startedAt,omitempty"`
	// When the restore ended.
	CompletedAt *metav1.Time `json:"completedAt,omitempty"`
	// Bytes of the backups that are restored so far.
	Bytes int64 `json:"bytes,omitempty"`
	// Bytes of all backups that the restore needs.
	TotalBytes int64 `json:"totalBytes,omitempty"`
	// Number of databases that are restored so far.
	RestoredDatabases int32 `json:"restoredDatabases,omitempty"`
	// Number of databases to restore.
	TotalDatabases int32 `json:"totalDatabases,omitempty"`
	// Databases, those with problems first. At most 50.
	// +kubebuilder:validation:MaxItems=50
	// +listType=atomic
	Databases []RestoredDatabase `json:"databases,omitempty"`
	// What differs from the server that the backups were taken of.
	// +kubebuilder:validation:MaxItems=20
	// +listType=atomic
	Notes []string `json:"notes,omitempty"`
	// Set for restoreFrom.follow.
	Standby *StandbyStatus `json:"standby,omitempty"`
}

// One database of a server that is restored.
type RestoredDatabase struct {
	// Name of the database.
	Name string `json:"name"`
	// Waiting, Restoring, Restored or Failed.
	State string `json:"state"`
	// How much of it is restored.
	Percent int32 `json:"percent,omitempty"`
	// Moment whose data the database has or will have, in RFC 3339.
	RestoredTo string `json:"restoredTo,omitempty"`
	// Step that is in progress, or why the database is not restored.
	Message string `json:"message,omitempty"`
}

// Restoring reports whether a server must stay closed, because its data is not back yet. After spec.restoreFrom was
// removed, that lasts until the instance manager has stopped.
func Restoring(from *ServerRestoreFrom, s *ServerRestoreStatus) bool {
	if s == nil {
		return from != nil
	}

	return s.Phase == ServerRestorePending || s.Phase == ServerRestoreRunning
}

// Restoring reports whether the group's data is not back yet.
func (g *SQLServerAvailabilityGroup) Restoring() bool {
	return Restoring(g.Spec.RestoreFrom, g.Status.Restore) || g.awaitsSearch()
}

// Restoring reports whether the instance's data is not back yet.
func (i *SQLServerInstance) Restoring() bool {
	return Restoring(i.Spec.RestoreFrom, i.Status.Restore) || i.awaitsSearch()
}
