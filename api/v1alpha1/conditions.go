package v1alpha1

// Condition types. Every one has a way back to False.
const (
	// ConditionAvailable is true if an application can commit through the write Service now.
	ConditionAvailable = "Available"
	// ConditionHealthy is true if every replica is synchronized and the group could lose its primary.
	ConditionHealthy = "Healthy"
	// ConditionConfigured is true if the Secrets, names and images that the spec names are there and usable.
	ConditionConfigured = "Configured"
	// ConditionBootstrapFailed is true if the circuit breaker of the bootstrap is open.
	ConditionBootstrapFailed = "BootstrapFailed"
	// ConditionFailoverReady is true if at least one replica can be promoted now without data loss.
	// That covers the databases of the group. The message names the others, which would stay behind.
	ConditionFailoverReady = "FailoverReady"
	// ConditionFailoverBlocked is true if clients cannot write, and no replica can be promoted.
	ConditionFailoverBlocked = "FailoverBlocked"
	// ConditionRecoveryBlocked is true if a replica does not come back by itself.
	ConditionRecoveryBlocked = "RecoveryBlocked"
	// ConditionRebuildBlocked is true if a replica that gives up its volume would not come back. A group has it only
	// while that is so. Its reason and message are the part of the condition Configured that says why.
	ConditionRebuildBlocked = "RebuildBlocked"
	// ConditionRepeatedFailovers is true if there were three automatic failovers in the last ten minutes. A group has it
	// only while that is so.
	ConditionRepeatedFailovers = "RepeatedFailovers"
	// ConditionAccountRecreated is true if pods have tokens of a ServiceAccount that was deleted. A group has it only
	// while that is so.
	ConditionAccountRecreated = "ServiceAccountRecreated"
	// ConditionPrimaryCutOff is true if the primary lives, but only its peers can see it.
	ConditionPrimaryCutOff = "PrimaryCutOffFromAPI"
	// ConditionConfigurationCommitPending is true if a configuration commit waits for its quorum.
	ConditionConfigurationCommitPending = "ConfigurationCommitPending"
	// ConditionStorageResizing is true if volumes are growing.
	ConditionStorageResizing = "StorageResizing"
	// ConditionRollingChange is true if pods are being replaced, one at a time and the primary last.
	ConditionRollingChange = "RollingChange"
	// ConditionDatabasesReady is true if every declared database is in the group on every replica.
	ConditionDatabasesReady = "DatabasesReady"
	// ConditionReady is true if a database exists and is where it belongs; an application can log in. On groups and
	// instances it is the same as Available, except that a new group also waits for the databases of its spec.
	ConditionReady = "Ready"
	// ConditionDatabasesJoined is true if every database on the primary is in the group, with a copy on every replica.
	ConditionDatabasesJoined = "DatabasesJoined"
	// ConditionLogsBackedUp is true if no transaction log fills much of a volume for want of log backups.
	ConditionLogsBackedUp = "LogsBackedUp"
	// ConditionDefinitionOutdated is true if the CRD is older than the operator, so that new fields are dropped. A
	// resource has it only once that was so.
	ConditionDefinitionOutdated = "DefinitionOutdated"
	// ConditionSettingsIgnored is true if settings of the spec have no effect. A resource has it only while that is so.
	ConditionSettingsIgnored = "SettingsIgnored"
)

// Reasons of conditions and events. Each has a page under docs/runbooks.
const (
	ReasonAllGood                 = "AllGood"
	ReasonAsExpected              = "AsExpected"
	ReasonNoPrimary               = "NoPrimary"
	ReasonReplicasMissing         = "ReplicasMissing"
	ReasonReplicasBehind          = "ReplicasBehind"
	ReasonAsynchronousPrimary     = "AsynchronousPrimary"
	ReasonModeChangeWaits         = "ModeChangeWaits"
	ReasonRebuildingReplica       = "RebuildingReplica"
	ReasonInitializing            = "Initializing"
	ReasonSecretMissing           = "SecretMissing"
	ReasonSecretKeyMissing        = "SecretKeyMissing"
	ReasonWeakPassword            = "WeakPassword"
	ReasonPasswordNotText         = "PasswordNotText"
	ReasonImagePullFailed         = "ImagePullFailed"
	ReasonUnschedulable           = "Unschedulable"
	ReasonServerDoesNotStart      = "ServerDoesNotStart"
	ReasonServerNameMismatch      = "ServerNameMismatch"
	ReasonLoginFailed             = "LoginFailed"
	ReasonBootstrapAttemptsUsedUp = "BootstrapAttemptsUsedUp"
	ReasonNotInitialized          = "NotInitialized"
	ReasonNotBlocked              = "NotBlocked"
	ReasonNoSafeCandidate         = "NoSafeCandidate"
	ReasonNotEnoughAnswers        = "NotEnoughAnswers"
	ReasonOldPrimaryNotFenced     = "OldPrimaryNotFenced"
	ReasonAllCandidatesRefused    = "AllCandidatesUnsynchronized"
	ReasonAutomaticFailoverOff    = "AutomaticFailoverOff"
	ReasonWriteLeaseUnusable      = "WriteLeaseUnusable"
	ReasonAttemptsUsedUp          = "AttemptsUsedUp"
	ReasonSeedingFailed           = "SeedingFailed"
	ReasonDatabasesMissing        = "DatabasesMissing"
	ReasonJoinNeedsConsent        = "JoinNeedsConsent"
	ReasonCopyInTheWay            = "CopyInTheWay"
	ReasonOnPrimaryOnly           = "OnPrimaryOnly"
	ReasonLogBackupMissing        = "LogBackupMissing"
	ReasonJoining                 = "Joining"
	ReasonRemoved                 = "Removed"
	ReasonDropped                 = "Dropped"
	ReasonHistoryUnknown          = "HistoryUnknown"
	ReasonOnAnotherReplica        = "OnAnotherReplica"
	ReasonConflict                = "Conflict"
	ReasonInUse                   = "InUse"
	ReasonNoSpace                 = "NoSpace"
	ReasonServerUnavailable       = "ServerUnavailable"
	ReasonLoginInProgress         = "LoginInProgress"
	ReasonWaitingForDatabase      = "WaitingForDatabase"
	ReasonPasswordDiffers         = "PasswordDiffers"
	ReasonRenamed                 = "Renamed"
	ReasonRoleRefused             = "RoleRefused"
	ReasonStatementFailed         = "StatementFailed"
	ReasonInvalidSpec             = "InvalidSpec"
	ReasonInvalidAnnotation       = "InvalidAnnotation"
	ReasonContainerConfigError    = "ContainerConfigError"
	ReasonVolumePending           = "VolumePending"
	ReasonNameTaken               = "NameTaken"
	ReasonEndNotProven            = "PreviousPodEndNotProven"
	ReasonCertificateFailed       = "CertificateFailed"
	ReasonPaused                  = "Paused"
	ReasonStarting                = "Starting"
	ReasonResizeInProgress        = "ResizeInProgress"
	ReasonResizeComplete          = "ResizeComplete"
	ReasonExpansionUnsupported    = "ExpansionUnsupported"
	ReasonRolloutInProgress       = "RolloutInProgress"
	ReasonRolloutWaits            = "RolloutWaits"
	ReasonRolloutComplete         = "RolloutComplete"
	ReasonReplicaFenced           = "ReplicaFenced"
	ReasonControllerError         = "ControllerError"
	ReasonDefinitionOutdated      = "DefinitionOutdated"
	ReasonServerHindered          = "ServerHindered"
	ReasonSettingsIgnored         = "SettingsIgnored"
)

// Reasons of events about role changes.
const (
	EventRequested       = "FailoverRequested"
	EventRefused         = "RequestRefused"
	EventSuspected       = "PrimarySuspected"
	EventDemoted         = "PrimaryDemoted"
	EventGranted         = "LeaseGranted"
	EventPromoted        = "ReplicaPromoted"
	EventPublished       = "PrimaryPublished"
	EventAborted         = "SwitchoverAborted"
	EventRecoveryStep    = "RecoveryStep"
	EventRecovered       = "ReplicaRecovered"
	EventBootstrapped    = "AvailabilityGroupCreated"
	EventReplicaJoined   = "ReplicaJoined"
	EventDatabaseAdded   = "DatabaseAdded"
	EventDatabaseDropped = "DatabaseDropped"
	EventBackupKept      = "BackupKept"
	EventCommitRule      = "CommitRuleChanged"
	EventObjectsDiffer   = "ServerObjectsDiffer"
	EventBlocked         = "FailoverBlocked"
	EventBlockedCleared  = "FailoverUnblocked"

	EventPodCreated        = "PodCreated"
	EventPodReplaced       = "PodReplaced"
	EventServerCrashed     = "ServerCrashed"
	EventCertificateIssued = "CertificateIssued"
	EventVolumeExpanding   = "VolumeExpanding"
	EventPhaseChanged      = "PhaseChanged"
	EventReplicaFenced     = "ReplicaFenced"
	EventReplicaUnfenced   = "ReplicaUnfenced"
	EventRestartRequested  = "RestartRequested"
	EventRestarted         = "Restarted"
)

// ReasonInvisibleCharacter is a reason of [ConditionConfigured], of [ConditionMonitoringLoginReady] and of a login's
// Ready while they are True: the password works, but only with a character that a person does not see.
const ReasonInvisibleCharacter = "InvisibleCharacter"
