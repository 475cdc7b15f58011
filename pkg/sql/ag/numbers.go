package ag

// These lists translate the numbers in SQL Server's views: the number is the index. The operator reads the numbers
// because the descriptions come in either case. For example, cluster_type_desc is "external" where others are in
// capitals.
var (
	// Roles is role of sys.dm_hadr_availability_replica_states.
	Roles = []Role{RoleResolving, RolePrimary, RoleSecondary}
	// OperationalStates is operational_state of the same view.
	OperationalStates = []string{
		OperationalPendingFailover, OperationalPending, "ONLINE", OperationalOffline, "FAILED", "FAILED_NO_QUORUM",
	}
	// Healths is synchronization_health of the same view.
	Healths = []string{"NOT_HEALTHY", "PARTIALLY_HEALTHY", "HEALTHY"}
	// Modes is availability_mode of sys.availability_replicas; 2 and 3 do not exist.
	Modes = []Mode{ModeAsynchronous, ModeSynchronous, ModeUnknown, ModeUnknown, ModeConfigurationOnly}
	// SyncStates is synchronization_state of sys.dm_hadr_database_replica_states.
	SyncStates = []SyncState{SyncNotSynchronizing, SyncSynchronizing, SyncSynchronized, SyncReverting, SyncInitializing}
	// SuspendReasons is suspend_reason of the same view.
	SuspendReasons = []string{
		SuspendedByUser, SuspendedByPartner, "SUSPEND_FROM_REDO", "SUSPEND_FROM_CAPTURE",
		"SUSPEND_FROM_APPLY", SuspendedBeforeRestart, "SUSPEND_FROM_UNDO", SuspendedLogsDiffer, SuspendedNoCommonLog,
	}
	// RecoveryModels is recovery_model of sys.databases, which begins with 1.
	RecoveryModels = []string{"", "FULL", "BULK_LOGGED", "SIMPLE"}
	// DatabaseStates is state of sys.databases, and database_state of copies.
	DatabaseStates = []DatabaseState{
		DatabaseOnline, DatabaseRestoring, DatabaseRecovering, DatabaseRecoveryPending,
		DatabaseSuspect, DatabaseEmergency, DatabaseOffline,
	}
	// EndpointStates is state of sys.database_mirroring_endpoints.
	EndpointStates = []EndpointState{EndpointStarted, EndpointStopped, EndpointDisabled}
)

// The reasons for a suspended copy that mean more than an error of the copy itself (FG 3.6).
const (
	// SuspendedByUser means that a SUSPEND statement has suspended the copy.
	SuspendedByUser = "SUSPEND_FROM_USER"
	// SuspendedByPartner follows a forced failover to another replica (FG 4.9).
	SuspendedByPartner = "SUSPEND_FROM_PARTNER"
	// SuspendedBeforeRestart replaces any other reason when the server restarts: the earlier one is then unknown.
	SuspendedBeforeRestart = "SUSPEND_FROM_RESTART"
	// SuspendedLogsDiffer and SuspendedNoCommonLog mean that the copy's transaction log did not match the primary's
	// when they reconnected.
	SuspendedLogsDiffer  = "SUSPEND_FROM_REVALIDATION"
	SuspendedNoCommonLog = "SUSPEND_FROM_XRF_UPDATE"
)

// OperationalOffline is the operational state of a replica without a role, where no failover is pending.
const OperationalOffline = "OFFLINE"

// The operational states of a replica that is carrying out a FAILOVER.
const (
	OperationalPendingFailover = "PENDING_FAILOVER"
	OperationalPending         = "PENDING"
)
