package ag

// Role is the role of a replica as the replica itself reports it. The zero value is unknown.
type Role string

const (
	RoleUnknown   Role = ""
	RolePrimary   Role = "PRIMARY"
	RoleSecondary Role = "SECONDARY"
	RoleResolving Role = "RESOLVING"
	// RoleNone means that the server has responded, and has no replica of this group.
	RoleNone Role = "NONE"
)

// Mode is the availability mode of a replica.
type Mode string

const (
	ModeUnknown           Mode = ""
	ModeSynchronous       Mode = "SYNCHRONOUS_COMMIT"
	ModeAsynchronous      Mode = "ASYNCHRONOUS_COMMIT"
	ModeConfigurationOnly Mode = "CONFIGURATION_ONLY"
)

// SyncState is the synchronization state of a copy (FG 3.6, 4.8).
type SyncState string

const (
	SyncUnknown          SyncState = ""
	SyncNotSynchronizing SyncState = "NOT SYNCHRONIZING"
	SyncSynchronizing    SyncState = "SYNCHRONIZING"
	SyncSynchronized     SyncState = "SYNCHRONIZED"
	SyncReverting        SyncState = "REVERTING"
	SyncInitializing     SyncState = "INITIALIZING"
)

// DatabaseState is the state of a database in sys.databases and the DMVs (FG 3.9).
type DatabaseState string

const (
	DatabaseUnknown         DatabaseState = ""
	DatabaseOnline          DatabaseState = "ONLINE"
	DatabaseRestoring       DatabaseState = "RESTORING"
	DatabaseRecovering      DatabaseState = "RECOVERING"
	DatabaseRecoveryPending DatabaseState = "RECOVERY_PENDING"
	DatabaseSuspect         DatabaseState = "SUSPECT"
	DatabaseEmergency       DatabaseState = "EMERGENCY"
	DatabaseOffline         DatabaseState = "OFFLINE"
)

// Reach says how an attempt to query a replica has ended. ReachUnknown counts neither as down nor as healthy.
type Reach string

const (
	ReachUnknown     Reach = ""
	ReachOK          Reach = "OK"
	ReachTimeout     Reach = "Timeout"
	ReachRefused     Reach = "Refused"
	ReachLoginFailed Reach = "LoginFailed"
	// ReachForbidden means that the login has succeeded, but may not see the group (FG 0.3 no. 13).
	ReachForbidden Reach = "Forbidden"
	ReachNoPod     Reach = "NoPod"
	ReachError     Reach = "Error"
)

// EndpointState is the state of the database mirroring endpoint (FG 3.9).
type EndpointState string

const (
	EndpointUnknown  EndpointState = ""
	EndpointMissing  EndpointState = "MISSING"
	EndpointStarted  EndpointState = "STARTED"
	EndpointStopped  EndpointState = "STOPPED"
	EndpointDisabled EndpointState = "DISABLED"
)

// OperationKind is the kind of an [Operation].
type OperationKind string

const (
	OperationBootstrap  OperationKind = "bootstrap"
	OperationSwitchover OperationKind = "switchover"
	OperationFailover   OperationKind = "failover"
	OperationForced     OperationKind = "forced"
	// OperationHandover is a switchover that the primary's state causes, such as SIGTERM to its instance manager.
	OperationHandover OperationKind = "handover"
)

// DisplayName returns the kind as messages show it. A handover, which a stopping pod causes, is shown as a switchover.
func (k OperationKind) DisplayName() string {
	switch k {
	case OperationHandover:
		return string(OperationSwitchover)
	case OperationForced:
		return "forced failover"
	case OperationBootstrap, OperationSwitchover, OperationFailover:
	}

	return string(k)
}

// OperationPhase is the phase of an [Operation]. An operation only moves forward through its phases.
type OperationPhase string

const (
	// PhaseDemoting means that the old primary is being taken offline. It still holds the Lease.
	PhaseDemoting OperationPhase = "demoting"
	// PhaseFencing means that the target holds the Lease, but some earlier holder is not yet proven unable to write.
	PhaseFencing OperationPhase = "fencing"
	// PhasePromoting means that FAILOVER may be sent, or has been sent, so the target may be the primary.
	PhasePromoting OperationPhase = "promoting"
	// PhasePublishing means that the target was seen PRIMARY and ONLINE. The labels and the other replicas follow.
	PhasePublishing OperationPhase = "publishing"
	// PhaseCreating means that the first replica is creating the group.
	PhaseCreating OperationPhase = "creating"
)

// Symptom says what is wrong with a replica.
type Symptom string

const (
	SymptomNone             Symptom = ""
	SymptomResolving        Symptom = "Resolving"
	SymptomNotSynchronizing Symptom = "NotSynchronizing"
	SymptomSuspended        Symptom = "Suspended"
	SymptomStalePrimary     Symptom = "StalePrimary"
	SymptomNotJoined        Symptom = "NotJoined"
	SymptomUnreachable      Symptom = "Unreachable"
	// SymptomSeeding means that databases are being copied to the replica, which only needs time.
	SymptomSeeding Symptom = "Seeding"
	// SymptomRecovering means that SQL Server recovers the databases after a restart, or undoes what the new primary
	// lacks.
	SymptomRecovering Symptom = "Recovering"
	// SymptomAhead means that the replica's configuration comes from a later promotion than the primary's, so that it
	// refuses to follow. An abandoned promotion has taken effect after all.
	SymptomAhead Symptom = "Ahead"
)

// RepairStep is a step in the repair of a replica. The constants are in the order in which the steps are tried.
type RepairStep string

const (
	RungWait   RepairStep = "Wait"
	RungReseat RepairStep = "Reseat"
	// RungEarlyReseat is a re-seat of a secondary that had no connection to the primary. It may have done nothing.
	RungEarlyReseat RepairStep = "EarlyReseat"
	// RungReseatAgain repeats a re-seat that was refused with Msg 41104. It does not count as a step of its own.
	RungReseatAgain RepairStep = "ReseatAgain"
	RungOffline     RepairStep = "Offline"
	// RungEndpointOne restarts the replica's mirroring endpoint.
	RungEndpointOne RepairStep = "EndpointOne"
	// RungBoth restarts the replica's endpoint and, if that is allowed, all others.
	RungBoth   RepairStep = "Both"
	RungRejoin RepairStep = "Rejoin"
	// RungResume resumes suspended copies. It is outside the order of the other steps.
	RungResume  RepairStep = "Resume"
	RungReseed  RepairStep = "Reseed"
	RungBlocked RepairStep = "Blocked"
)

// Text describes the step for people.
func (r RepairStep) Text() string {
	switch r {
	case RungWait:
		return "waiting for it to reconnect"
	case RungReseat, RungEarlyReseat, RungReseatAgain:
		return "setting its role to SECONDARY"
	case RungOffline:
		return "taking it offline"
	case RungEndpointOne:
		return "restarting its mirroring endpoint"
	case RungBoth:
		return "restarting mirroring endpoints"
	case RungRejoin:
		return "joining it to the group again"
	case RungResume:
		return "resuming its databases"
	case RungReseed:
		return "copying its databases again"
	case RungBlocked:
		return "the operator cannot repair it"
	}

	return string(r)
}

// Rule is the number of a rule of docs/internals/failover.md, such as "R12". A refusal names the rule that causes it.
type Rule string
