package diagnosis

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Reasons that only findings have.
const (
	ReasonNotFailoverReady  = "NotFailoverReady"
	ReasonReplicaInTrouble  = "ReplicaInTrouble"
	ReasonLogHeld           = "LogHeld"
	ReasonOperatorSilent    = "OperatorSilent"
	ReasonStatusOutdated    = "StatusOutdated"
	ReasonCutoverUnfinished = "CutoverUnfinished"
)

// row says how the findings of one reason relate to others. A reason without a row is a fact that explains only the
// symptoms of its own replicas.
type row struct {
	role role
	// explains lists the reasons that follow from this one, whatever their subject.
	explains []string
	// keepsPodsAway is true if the operator creates no pod meanwhile.
	keepsPodsAway bool
	// mayNeedLoss is true if the safe steps only prepare or postpone the one that discards a copy, which so must stay.
	mayNeedLoss bool
	// impactAsBlock takes the place of the impact that the topic of a block has.
	impactAsBlock Impact
	// consequence stands for the finding under its cause. Without one, the cause says all.
	consequence string
	// ownConsequence is what the finding costs if it is a root cause, unless its sentence says so.
	ownConsequence string
}

// Lists of reasons that several rows explain.
var (
	rolloutWaits = []string{v1alpha1.ReasonRolloutWaits}
	setupFails   = []string{
		v1alpha1.ReasonAttemptsUsedUp, v1alpha1.ReasonBootstrapAttemptsUsedUp, "ReplicaNotJoined",
		v1alpha1.ReasonReplicasBehind, v1alpha1.ReasonScalingWaits, v1alpha1.ReasonDatabasesMissing,
		ag.ReasonPromotionRefused,
	}
)

// withoutPods is the row of what a new pod needs, and does not get.
var withoutPods = row{keepsPodsAway: true, explains: rolloutWaits}

func follows(sentence string) row { return row{role: consequence, consequence: sentence} }

// table says what follows from what.
var table = map[string]row{
	// A replica is unwell.
	v1alpha1.ReasonReplicasMissing: {role: symptom},
	v1alpha1.ReasonReplicasBehind:  {role: symptom},
	ReasonReplicaInTrouble:         {role: symptom},

	// No replica is promoted, or commits wait, for want of replicas.
	ag.ReasonNotEnoughAnswers:     follows("No replica can take over safely: those that respond may lack commits."),
	ag.ReasonNoSafeCandidate:      follows("No replica can take over without losing commits."),
	ag.ReasonAllCandidatesRefused: follows("SQL Server refuses to promote the other replicas: they may lack commits."),
	ag.ReasonManagersNotSealed:    follows("Too few replicas respond to agree on a failover."),
	ag.ReasonPromiseMissing:       follows("The failover waits until more secondaries stop following the old primary."),
	ag.ReasonOldPrimaryNotFenced:  follows("The failover waits for proof that the old primary has stopped."),
	ag.ReasonWriteLeaseUnusable:   follows("The failover waits for proof that the old primary has stopped."),
	ag.ReasonAutomaticFailoverOff: follows("No replica takes over by itself, because automatic failover is off."),
	ag.ReasonCrashLoopDelay:       follows("The operator waits for the primary to restart before it fails over."),
	ag.ReasonCommitsWait:          follows("Commits wait until enough secondaries are synchronized."),
	ag.ReasonCommitPending: {
		role:        consequence,
		consequence: "Commits wait until enough secondaries are synchronized.",
		explains:    []string{ag.ReasonCommitsWait},
	},
	ReasonNotFailoverReady: follows("If the primary fails now, writes stop: no replica can take over safely."),

	// Other work waits for the replicas.
	ReasonLogHeld:                   follows("The primary's transaction log grows, because it cannot be truncated."),
	v1alpha1.ReasonRolloutWaits:     follows("The rollout waits, and the remaining pods keep their settings."),
	v1alpha1.ReasonScalingWaits:     follows("The change of the number of replicas waits."),
	v1alpha1.ReasonDrainWaits:       follows("The drain of a node waits."),
	v1alpha1.ReasonDatabasesMissing: follows(""),

	// The server is unwell.
	v1alpha1.ReasonNoPrimary:      {role: summary},
	v1alpha1.ReasonCommitsBlocked: {role: summary},
	v1alpha1.ReasonCommitsSlow:    {role: summary, consequence: "Commits are slow, because they wait for a secondary."},

	// Pods are not created.
	v1alpha1.ReasonSecretMissing:    withoutPods,
	v1alpha1.ReasonSecretKeyMissing: withoutPods,
	v1alpha1.ReasonObjectMissing:    withoutPods,
	v1alpha1.ReasonInvalidSpec:      withoutPods,
	v1alpha1.ReasonPodRefused:       withoutPods,
	v1alpha1.ReasonPaused: {
		keepsPodsAway:  true,
		explains:       []string{v1alpha1.ReasonRolloutWaits, v1alpha1.ReasonDrainWaits, v1alpha1.ReasonScalingWaits},
		ownConsequence: "There is no failover and no repair, and pods that end are not recreated.",
	},

	v1alpha1.ReasonSeedingFailed:       {explains: []string{ReasonLogHeld}},
	v1alpha1.ReasonUnschedulable:       {explains: rolloutWaits},
	v1alpha1.ReasonImagePullFailed:     {explains: rolloutWaits},
	v1alpha1.ReasonVolumeLost:          {explains: rolloutWaits},
	v1alpha1.ReasonDowngrade:           {explains: rolloutWaits},
	v1alpha1.ReasonNotSQLServer:        {explains: rolloutWaits},
	v1alpha1.ReasonSidecarStopsRollout: {explains: rolloutWaits},
	v1alpha1.ReasonStatementRefused:    {explains: setupFails},
	v1alpha1.ReasonAPIRequestRefused: {
		explains: []string{v1alpha1.ReasonControllerError, v1alpha1.ReasonRolloutWaits},
	},
	v1alpha1.ReasonAttemptsUsedUp: {
		explains:    []string{"ReplicaNotJoined", v1alpha1.ReasonSeedingFailed, v1alpha1.ReasonDatabasesMissing},
		mayNeedLoss: true,
	},
	v1alpha1.ReasonCertificateRejected: {explains: []string{
		v1alpha1.ReasonRolloutWaits, v1alpha1.ReasonAttemptsUsedUp, ag.ReasonPromotionRefused,
	}},
	ag.ReasonEditionMismatch:  {impactAsBlock: Impaired},
	ag.ReasonFailoverUnproven: {impactAsBlock: Impaired, explains: []string{ReasonNotFailoverReady}},
	ag.ReasonOneDatabaseOnly: {
		explains: []string{v1alpha1.ReasonDatabasesMissing, v1alpha1.ReasonOnPrimaryOnly},
	},
	ag.ReasonWitnessWithoutSecondary: {
		impactAsBlock: Impaired,
		explains:      []string{v1alpha1.ReasonReplicasBehind, v1alpha1.ReasonReplicasMissing, ReasonNotFailoverReady},
	},
	ag.ReasonWitnessNeedsZero:          {impactAsBlock: Impaired},
	ag.ReasonCopyInTheWay:              {mayNeedLoss: true},
	v1alpha1.ReasonAsynchronousPrimary: {explains: []string{v1alpha1.ReasonReplicasBehind, ReasonNotFailoverReady}},
	v1alpha1.ReasonMasterKeyBlocked:    {explains: []string{v1alpha1.ReasonMasterKeyMayNotOpen}},
	v1alpha1.ReasonBackupsFailing:      {consequence: "Backups fail meanwhile."},
	v1alpha1.ReasonMasterKeyMayNotOpen: {consequence: "Data that the master key protects may be unreadable."},
	v1alpha1.ConditionRepeatedFailovers: {
		consequence:    "The group keeps failing over.",
		ownConsequence: "Each failover closes all sessions, and interrupts writes.",
	},
	v1alpha1.ConditionAccountRecreated: {
		explains:       []string{v1alpha1.ConditionPrimaryCutOff, v1alpha1.ConditionRepeatedFailovers},
		ownConsequence: "A replica with an old token cannot stay primary after a failover.",
	},
	v1alpha1.ReasonVolumeFull: {
		explains:       []string{v1alpha1.ReasonVolumeFilling, v1alpha1.ReasonGrowthLimitReached},
		ownConsequence: "Writes fail as soon as a file has to grow.",
	},
	v1alpha1.ReasonDatabaseUnusable: {explains: []string{
		v1alpha1.ReasonCommitsBlocked, v1alpha1.ReasonNoPrimary, ag.ReasonNoSafeCandidate,
		ag.ReasonAutomaticFailoverOff, v1alpha1.ReasonRolloutWaits, v1alpha1.ReasonReplicasBehind,
	}},
	ReasonOperatorSilent: {
		explains:       []string{ReasonStatusOutdated},
		ownConsequence: "There is no failover and no repair, and what is shown here may be out of date.",
	},
}
