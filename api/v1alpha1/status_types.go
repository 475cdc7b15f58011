package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Phase in one word. The reason beside it is one sentence.
type Phase string

const (
	PhasePending       Phase = "Pending"       // waiting for what the user or the cluster must provide
	PhaseStarting      Phase = "Starting"      // servers are starting for the first time
	PhaseBootstrapping Phase = "Bootstrapping" // the group is being created
	PhaseRunning       Phase = "Running"       // an instance is up
	PhaseHealthy       Phase = "Healthy"       // writable, every replica synchronized
	PhaseDegraded      Phase = "Degraded"      // writable, something is missing
	PhaseSwitchingOver Phase = "SwitchingOver" // a switchover is in progress
	PhaseFailingOver   Phase = "FailingOver"   // not writable, a failover is in progress
	PhaseBlocked       Phase = "Blocked"       // not writable, and we may not act; the reason says what is missing
	PhaseFailed        Phase = "Failed"        // cannot be brought up without a change by the user
	PhasePaused        Phase = "Paused"
)

// A replica as last seen. Fields of which nothing is known are empty.
type ReplicaStatus struct {
	// Name of the replica, its pod and its server.
	Name string `json:"name"`
	// Name for people, as in the spec.
	DisplayName string `json:"displayName,omitempty"`
	// Role that the server reports: PRIMARY, SECONDARY or RESOLVING. Empty if the server did not respond.
	Role string `json:"role,omitempty"`
	// Availability mode in the spec: SynchronousCommit, AsynchronousCommit or ConfigurationOnly.
	AvailabilityMode AvailabilityMode `json:"availabilityMode,omitempty"`
	// Synchronization state of its databases: SYNCHRONIZED, SYNCHRONIZING, NOT SYNCHRONIZING, REVERTING or
	// INITIALIZING. If they differ, the worst one.
	SynchronizationState string `json:"synchronizationState,omitempty"`
	// Whether the primary reports that the replica is connected.
	Connected bool `json:"connected,omitempty"`
	// Whether the operator can reach the server.
	Reachable bool `json:"reachable,omitempty"`
	// State in a word or two: online, synchronized, synchronizing, seeding, disconnected, promoting, starting,
	// fenced, lost and others.
	State string `json:"state,omitempty"`
	// Version of SQL Server, as last seen in this pod.
	Version string `json:"version,omitempty"`
	// Version of the group's configuration on this replica. Higher is newer.
	SequenceNumber int64 `json:"sequenceNumber,omitempty"`
	// Whether the replica can be promoted now without data loss.
	FailoverReady bool `json:"failoverReady,omitempty"`
	// Why the replica cannot be promoted without data loss, after the safety rule that refuses it, such as R12.
	FailoverRefusal string `json:"failoverRefusal,omitempty"`
	// Set if only a setting refuses the promotion: OnRequest (automatic failover is off) or ByName (failoverMode Manual).
	FailoverOnly FailoverOnly `json:"failoverOnly,omitempty"`
	// Forced failovers that failoverRefusal suggests.
	ForceOffer *ForceOffer `json:"forceOffer,omitempty"`
	// Why the replica cannot be promoted even if you accept data loss, after the safety rule that refuses it.
	ForceRefusal string `json:"forceRefusal,omitempty"`
	// Whether the read-only Service leaves the replica out because it exceeded maxLagSeconds.
	Lagging bool `json:"lagging,omitempty"`
	// A coarse lower bound of that lag.
	LagOverSeconds int64 `json:"lagOverSeconds,omitempty"`
	// Whether the pod is ready.
	Ready bool `json:"ready,omitempty"`
	// Node on which the pod runs.
	Node string `json:"node,omitempty"`
	// Whether a person fenced the replica: its server is kept stopped.
	Fenced bool `json:"fenced,omitempty"`
	// Who fenced the replica, when and why.
	Fence *FenceStatus `json:"fence,omitempty"`
	// Whether the pod has older settings than the spec or waits for a requested restart. The operator replaces
	// such pods one at a time.
	Outdated bool `json:"outdated,omitempty"`
	// State of the replica's data volume.
	Volume *VolumeStatus `json:"volume,omitempty"`
	// State of the volumes in spec.storage.volumes.
	// +listType=map
	// +listMapKey=name
	Volumes []NamedVolumeStatus `json:"volumes,omitempty"`
	// Databases that are not synchronized, at most 20.
	// +listType=map
	// +listMapKey=name
	Databases []ReplicaDatabaseStatus `json:"databases,omitempty"`
	// Databases of the group in which the replica has recorded damaged pages, at most 50.
	// +listType=atomic
	DamagedDatabases []string `json:"damagedDatabases,omitempty"`
	// What is wrong with the replica.
	Message string `json:"message,omitempty"`
}

// How a person can promote a replica that the operator does not promote by itself.
type FailoverOnly string

// The values of FailoverOnly.
const (
	FailoverOnlyOnRequest FailoverOnly = "OnRequest"
	FailoverOnlyByName    FailoverOnly = "ByName"
)

// Who fenced a replica, when and why.
type FenceStatus struct {
	// Who fenced the replica.
	By string `json:"by,omitempty"`
	// Why the replica was fenced.
	Reason string `json:"reason,omitempty"`
	// When the replica was fenced.
	Since *metav1.Time `json:"since,omitempty"`
	// Whether the plugin set the fence to replace the replica's volumes.
	ForRebuild bool `json:"forRebuild,omitempty"`
}

// A data volume. It is growing while requested is larger than capacity.
type VolumeStatus struct {
	// Size that the PVC requests, for example 20Gi.
	Requested string `json:"requested,omitempty"`
	// Size that the volume has.
	Capacity string `json:"capacity,omitempty"`
	// StorageClass of the PVC. Set only if the spec names another one.
	OutdatedClass string `json:"outdatedClass,omitempty"`
	// Used part of the file system at the last measurement, in steps of 5 percent. Absent if it is unknown.
	UsedPercent *int32 `json:"usedPercent,omitempty"`
	// When the volume is full at the current rate. Set only while it is almost full and fills steadily.
	FullAt *metav1.Time `json:"fullAt,omitempty"`
	// Why the volume does not grow, or what it is waiting for.
	Message string `json:"message,omitempty"`
}

// A database on a replica.
type ReplicaDatabaseStatus struct {
	// Name of the database.
	Name string `json:"name"`
	// State that SQL Server reports, for example ONLINE or RECOVERY_PENDING.
	State string `json:"state,omitempty"`
	// Synchronization state that SQL Server reports, for example SYNCHRONIZED.
	SynchronizationState string `json:"synchronizationState,omitempty"`
	// Whether the replica has stopped receiving changes of this database.
	Suspended bool `json:"suspended,omitempty"`
	// What is wrong with the database.
	Message string `json:"message,omitempty"`
}

// How many secondaries must have a commit before it is acknowledged. For information only: the Lease
// <group>-primary has the original.
type CommitRuleStatus struct {
	// Number of secondaries that must have a commit before it is acknowledged.
	K int32 `json:"k"`
	// Synchronous replicas, the primary included.
	Set []string `json:"set,omitempty"`
	// Number of the change. It only rises.
	Number int64 `json:"number,omitempty"`
}

// Which replica can accept writes. For information only: the Lease <group>-primary has the original.
type AuthorityStatus struct {
	// Replica that holds the Lease.
	Holder string `json:"holder,omitempty"`
	// Number of times that the Lease was granted.
	Epoch int64 `json:"epoch,omitempty"`
	// Former primaries that are not confirmed stopped yet. No replica is promoted before they are.
	Unfenced []string `json:"unfenced,omitempty"`
	// Replicas that cannot be promoted until they have synchronized with the current primary.
	Stale []string `json:"stale,omitempty"`
	// Replicas that may have commits which a forced failover lost. Only a person gives up their data.
	MayHoldMore []string `json:"mayHoldMore,omitempty"`
	// Switchover or failover in progress.
	Operation *OperationStatus `json:"operation,omitempty"`
}

// A switchover or failover in progress.
type OperationStatus struct {
	// Identifier of the operation.
	ID string `json:"id"`
	// Kind: bootstrap, switchover, failover, forced or handover. handover is a switchover because the primary's
	// pod stops.
	Kind string `json:"kind"`
	// Current step: demoting, fencing, promoting, publishing, aborting or creating.
	Phase string `json:"phase"`
	// Replica that was the primary.
	From string `json:"from,omitempty"`
	// Replica that is to become the primary.
	Target string `json:"target,omitempty"`
	// When the operation started.
	StartedAt metav1.Time `json:"startedAt,omitempty"`
	// When the operation is aborted if it is not complete.
	Deadline metav1.Time `json:"deadline,omitempty"`
	// Completed steps, oldest first.
	Steps []TimelineEntry `json:"steps,omitempty"`
}

// A step of a switchover or failover.
type TimelineEntry struct {
	// When the step was completed.
	At metav1.Time `json:"at" keep:"id"`
	// What was done.
	What string `json:"what" keep:"id"`
}

// A change of the primary.
type RoleChange struct {
	// Kind: bootstrap (the group was created), planned (switchover), automatic (failover), forced (failover with
	// possible data loss), manual (with T-SQL) or wake (the first primary after a hibernation).
	Kind string `json:"kind"`
	// Replica that was the primary before.
	From string `json:"from,omitempty"`
	// Replica that became the primary.
	To string `json:"to" keep:"id"`
	// Why the primary changed, in one sentence.
	Cause string `json:"cause,omitempty"`
	// Identifier of the request that caused the change.
	RequestID string `json:"requestID,omitempty"`
	// Number of the Lease's grant that belongs to the change.
	Epoch int64 `json:"epoch,omitempty" keep:"id"`
	// When the change started.
	StartedAt metav1.Time `json:"startedAt,omitempty" keep:"id"`
	// When the change was complete.
	CompletedAt metav1.Time `json:"completedAt,omitempty"`
	// Result: done or aborted.
	Result string `json:"result,omitempty"`
	// Steps of the change, oldest first.
	Timeline []TimelineEntry `json:"timeline,omitempty"`
	// Who requested the change.
	RequestedBy string `json:"requestedBy,omitempty"`
	// Whether the cause is that the primary's pod was evicted or deleted, and not by the operator.
	Evicted bool `json:"evicted,omitempty"`
}

// Result of a request in the annotation kubectl-mssql.io/request.
type LastRequestStatus struct {
	// Identifier of the request.
	ID string `json:"id" keep:"id"`
	// Kind of the request: failover, restart, backup or rebootstrap for a server, join or restore for a database, rotate for a login.
	Kind string `json:"kind,omitempty"`
	// Replica that the request names. For a backup, the database.
	Target string `json:"target,omitempty"`
	// Result: Running, Done, Refused, Failed or Cancelled.
	Result string `json:"result"`
	// Why the request was refused or failed, as a code for kubectl mssql explain.
	Reason string `json:"reason,omitempty"`
	// Details for people.
	Message string `json:"message,omitempty"`
	// When the request was completed.
	CompletedAt *metav1.Time `json:"completedAt,omitempty"`
	// What a backup of all databases has done. Set once it has succeeded or failed.
	Backup *RequestedBackupStatus `json:"backup,omitempty"`
}

// What a requested backup has done with the databases. The request's message names those whose backup has failed.
type RequestedBackupStatus struct {
	// Databases whose backups the request has put into the store.
	Stored []DatabasesOnReplica `json:"stored,omitempty"`
	// Databases that were left out on purpose.
	LeftOut []DatabasesOnReplica `json:"leftOut,omitempty"`
	// Secondaries that were not asked, because there is no report from them. They may have databases outside the group.
	UncheckedReplicas []string `json:"uncheckedReplicas,omitempty"`
}

// Some databases of one replica.
type DatabasesOnReplica struct {
	// Replica that has them.
	Replica string `json:"replica"`
	// Their names, at most 20.
	Names []string `json:"names,omitempty"`
	// How many there are.
	Count int32 `json:"count"`
	// Why each was left out, for people.
	Why string `json:"why,omitempty"`
}

// Results of a request.
const (
	RequestRunning = "Running"
	RequestDone    = "Done"
	RequestRefused = "Refused"
	RequestFailed  = "Failed"
	// RequestCancelled means that the request's author has withdrawn it.
	RequestCancelled = "Cancelled"
)

// Why the operator cannot continue.
type BlockStatus struct {
	// Reason, as a code for kubectl mssql explain.
	Reason string `json:"reason" keep:"id"`
	// Safety rule that refuses, for example R13.
	Rule string `json:"rule,omitempty" keep:"id"`
	// Replica concerned.
	Replica string `json:"replica,omitempty" keep:"id"`
	// Details for people.
	Message string `json:"message"`
	// Forced failovers that the message suggests.
	ForceOffer *ForceOffer `json:"forceOffer,omitempty"`
}

// What the operator is waiting for.
type WaitStatus struct {
	// What must happen first.
	For string `json:"for"`
	// When the operator continues at the latest. Empty if there is no fixed time.
	Until *metav1.Time `json:"until,omitempty"`
}

// An observation that explains what the operator does or does not do.
type FindingStatus struct {
	// Replica concerned.
	Replica string `json:"replica,omitempty"`
	// What was observed.
	Message string `json:"message"`
}

// OutsideDatabase is a database on the primary that is not in the group, or not on every replica yet.
type OutsideDatabase struct {
	// Name of the database.
	Name string `json:"name"`
	// Why it is not on every replica: OnPrimaryOnly, Recreated, Removed, Joining or CopyInTheWay. For a database that
	// the primary does not have: Stranded, Dropped or HistoryUnknown. For either: InitFailed.
	Reason string `json:"reason"`
	// What keeps its copy from a replica, and what to do about it.
	Message string `json:"message,omitempty"`
	// Replicas that have a database of this name outside the group. One that does not respond stays listed.
	// +listType=atomic
	Replicas []string `json:"replicas,omitempty"`
	// Whether a switchover waits or needs consent, because it would leave the database behind with its commits.
	// +optional
	BlocksSwitchover bool `json:"blocksSwitchover,omitempty"`
	// Whether a Stranded database has only copies that cannot be opened, as after a DROP DATABASE on the primary.
	// +optional
	Leftover bool `json:"leftover,omitempty"`
}

// Observed state of the availability group, written by the operator.
type SQLServerAvailabilityGroupStatus struct {
	// Generation of the spec to which this status belongs. It is -1 until the operator has seen the resource.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// State in one word: Pending, Starting, Restoring, Bootstrapping, Healthy, Progressing, Degraded, SwitchingOver,
	// FailingOver, Blocked, Failed, Paused, Hibernating, Hibernated or Waking.
	Phase Phase `json:"phase,omitempty"`
	// Why the group is in this phase, in one sentence.
	Reason string `json:"reason,omitempty"`
	// Replica that is the primary. Empty if there is none.
	PrimaryReplica string `json:"primaryReplica,omitempty"`
	// Newest result of the primary's health check.
	PrimaryHealth *PrimaryHealthStatus `json:"primaryHealth,omitempty"`
	// Replica that becomes the primary by the switchover or failover in progress.
	TargetPrimary string `json:"targetPrimary,omitempty"`
	// Whether the group was created. It is never created a second time.
	InitializationComplete bool `json:"initializationComplete,omitempty"`
	// Number of attempts at the current step of creating the group or of joining a secondary. After three, the
	// condition BootstrapFailed says why.
	BootstrapAttempts int32 `json:"bootstrapAttempts,omitempty"`
	// ID of the group in SQL Server (group_id).
	AGID string `json:"agID,omitempty"`
	// Number of replicas with a ready pod, and of all replicas, for example 3/3.
	ReadyReplicas string `json:"readyReplicas,omitempty"`
	// Number of replicas that can be promoted now without data loss.
	SafeTargets string `json:"safeTargets,omitempty"`
	// Replica that would be promoted if the primary were lost now, or that is being promoted. Empty if there is
	// none.
	Elected string `json:"elected,omitempty"`
	// What the operator is waiting for while the group is not healthy.
	Waiting *WaitStatus `json:"waiting,omitempty"`
	// What keeps the operator from acting now, at most 32.
	// +listType=atomic
	Blocks []CurrentBlock `json:"blocks,omitempty"`
	// What the operator observes while the group is not healthy.
	// +kubebuilder:validation:MaxItems=16
	Findings []FindingStatus `json:"findings,omitempty"`
	// Version of SQL Server on the primary.
	Version string `json:"version,omitempty"`
	// Result of the check of spec.image.
	Image *ImageStatus `json:"image,omitempty"`
	// State of each replica.
	// +listType=map
	// +listMapKey=name
	ReplicaStatuses []ReplicaStatus `json:"replicaStatuses,omitempty"`
	// Pods on nodes that are being drained. Empty if there are none.
	Drain *DrainStatus `json:"drain,omitempty"`
	// Step of a rollout that is in progress.
	Rollout *RolloutStatus `json:"rollout,omitempty"`
	// Pod settings that are known to work, and the trial of changed ones.
	Template *TemplateStatus `json:"template,omitempty"`
	// The latest hibernation. Empty if there was none.
	Hibernation *HibernationStatus `json:"hibernation,omitempty"`
	// Planned work that keeps the group from being healthy.
	PlannedWork *PlannedWorkStatus `json:"plannedWork,omitempty"`
	// Which databases of the group are new.
	GroupDatabases *GroupDatabasesStatus `json:"groupDatabases,omitempty"`
	// Nodes that run several replicas, so that one failure stops all of them.
	// +listType=map
	// +listMapKey=name
	SharedNodes []SharedNode `json:"sharedNodes,omitempty"`
	// Databases that are missing on the primary now, or will be missing after a failover, at most 50.
	// +listType=map
	// +listMapKey=name
	OutsideDatabases []OutsideDatabase `json:"outsideDatabases,omitempty"`
	// Which databases join the group if spec.undeclaredDatabases is omitted.
	DefaultJoin *DefaultJoinStatus `json:"defaultJoin,omitempty"`
	// What exists only on one replica, and is lost with its volume. A replica without an entry has not responded yet.
	// +listType=map
	// +listMapKey=replica
	Unreplicated []Unreplicated `json:"unreplicated,omitempty"`
	// Databases that clients cannot open on the primary, the worst first, at most 50.
	// +listType=atomic
	UnavailableDatabases []UnavailableDatabase `json:"unavailableDatabases,omitempty"`
	// Statements of the operator that SQL Server keeps refusing, the essential ones first, at most 30.
	// +listType=atomic
	RefusedStatements []RefusedStatement `json:"refusedStatements,omitempty"`
	// Requests that the Kubernetes API server keeps refusing, at most 20.
	// +listType=atomic
	RefusedRequests []RefusedRequest `json:"refusedRequests,omitempty"`
	// Lasting record of changes, requests, crashes and restores.
	Journal *Journal `json:"journal,omitempty"`
	// Databases of the group that neither spec.databases nor an SQLServerDatabase declares, at most 50. They stay in the
	// group. Empty unless undeclared databases are only reported.
	// +listType=set
	UndeclaredDatabases []string `json:"undeclaredDatabases,omitempty"`
	// Logins that the operator dropped or replaced on a secondary in the last minutes. Each entry has an event.
	// +kubebuilder:validation:MaxItems=50
	// +listType=atomic
	LoginNotices []LoginNotice `json:"loginNotices,omitempty"`
	// Jobs on the primary that have been running for a minute or longer. A switchover cuts them off.
	RunningJobs *RunningJobs `json:"runningJobs,omitempty"`
	// How many secondaries must have a commit before it is acknowledged.
	CommitRule *CommitRuleStatus `json:"commitRule,omitempty"`
	// Which replica can accept writes.
	Authority *AuthorityStatus `json:"authority,omitempty"`
	// Data that the operator keeps for its decisions. Do not change it.
	Memory *MemoryStatus `json:"memory,omitempty"`
	// Last ten changes of the primary, newest first.
	// +kubebuilder:validation:MaxItems=10
	History []RoleChange `json:"history,omitempty"`
	// Last ten periods in which applications could not commit, newest first.
	// +kubebuilder:validation:MaxItems=10
	Outages []Outage `json:"outages,omitempty"`
	// State of the backups.
	Backup *BackupStatus `json:"backup,omitempty"`
	// State of the encryption of databases and backups.
	Encryption *EncryptionStatus `json:"encryption,omitempty"`
	// Whether clients must encrypt their connections. Forced: they must. Optional: mssqlConf turns that off. Pending:
	// they must after the next kubectl mssql restart of all replicas.
	ClientEncryption ClientEncryption `json:"clientEncryption,omitempty"`
	// Token with which the plugin reads the reports of the instance managers. It gives no access to data.
	ViewToken string `json:"viewToken,omitempty"`
	// Progress and result of spec.restoreFrom.
	Restore *ServerRestoreStatus `json:"restore,omitempty"`
	// Progress of a rotation of the operator's password. It is absent when none is in progress.
	PasswordRotation *PasswordRotationStatus `json:"passwordRotation,omitempty"`
	// Keytab of spec.activeDirectory.
	ActiveDirectory *ActiveDirectoryStatus `json:"activeDirectory,omitempty"`
	// State of the restore tests.
	RestoreTest *RestoreTestStatus `json:"restoreTest,omitempty"`
	// Databases without a recent integrity check.
	Integrity *IntegrityStatus `json:"integrity,omitempty"`
	// State of the certificates.
	Certificates *CertificatesStatus `json:"certificates,omitempty"`
	// Result of the newest request in the annotation kubectl-mssql.io/request.
	LastRequest *LastRequestStatus `json:"lastRequest,omitempty"`
	// State of the group in detail. Each condition has a reason, which kubectl mssql explain REASON explains.
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
	// Command that the condition StoragePressure suggests.
	StorageCommand string `json:"storageCommand,omitempty"`
	// What is wrong, and what to do. Absent if nothing is.
	Diagnosis *Diagnosis `json:"diagnosis,omitempty"`
	// Whether the condition RollingChange is about new replicas that have not caught up.
	AddingReplicas bool `json:"addingReplicas,omitempty"`
}
