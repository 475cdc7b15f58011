package status

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// blockPlace says how the status shows the blocks that have one reason.
type blockPlace struct {
	topic    string
	waitsFor v1alpha1.WaitsFor
	// suggest adds the steps that the message of the block does not have. It may be nil.
	suggest func(GroupFacts, *explainedBlock)
}

// The places that several reasons share.
var (
	failoverNeedsUser   = blockPlace{topic: v1alpha1.TopicFailover, waitsFor: v1alpha1.WaitsForUser}
	failoverNeedsRepair = blockPlace{topic: v1alpha1.TopicFailover, waitsFor: v1alpha1.WaitsForRepair}
	failoverContinues   = blockPlace{topic: v1alpha1.TopicFailover, waitsFor: v1alpha1.WaitsForOperator}
	primaryNeedsUser    = blockPlace{topic: v1alpha1.TopicPrimary, waitsFor: v1alpha1.WaitsForUser}
	primaryNeedsRepair  = blockPlace{topic: v1alpha1.TopicPrimary, waitsFor: v1alpha1.WaitsForRepair}
	repairNeedsUser     = blockPlace{topic: v1alpha1.TopicRepair, waitsFor: v1alpha1.WaitsForUser}
	setupNeedsUser      = blockPlace{topic: v1alpha1.TopicSetup, waitsFor: v1alpha1.WaitsForUser}
	databaseNeedsUser   = blockPlace{topic: v1alpha1.TopicDatabase, waitsFor: v1alpha1.WaitsForUser}
	databaseNeedsRepair = blockPlace{topic: v1alpha1.TopicDatabase, waitsFor: v1alpha1.WaitsForRepair}
)

// blockPlaces has a row for each reason with which the decision or the setup can block. A test fails for a reason of
// the packages ag and agops that has none.
var blockPlaces = map[string]blockPlace{
	ag.ReasonPaused: {topic: v1alpha1.TopicPause, waitsFor: v1alpha1.WaitsForUser, suggest: suggestEndOfHold},

	// No replica is promoted.
	ag.ReasonNoSafeCandidate:      failoverNeedsRepair,
	ag.ReasonNotEnoughAnswers:     failoverNeedsRepair,
	ag.ReasonAllCandidatesRefused: failoverNeedsRepair,
	ag.ReasonManagersNotSealed:    failoverNeedsRepair,
	ag.ReasonPromiseMissing:       failoverNeedsRepair,
	ag.ReasonPromotionRefused:     failoverNeedsRepair,
	ag.ReasonAuthorityLost:        failoverNeedsRepair,
	ag.ReasonOldPrimaryNotFenced:  failoverNeedsRepair.with(suggestTaint),
	ag.ReasonWriteLeaseUnusable:   failoverNeedsRepair.with(suggestTaint),
	ag.ReasonAutomaticFailoverOff: failoverNeedsUser,
	ag.ReasonAbandonedHistory:     failoverNeedsUser,
	ag.ReasonDataLossNotBounded:   failoverNeedsUser.with(suggestUnlimitedLoss),
	ag.ReasonPromotionPending:     failoverContinues,
	ag.ReasonCrashLoopDelay:       failoverContinues,

	// A server is PRIMARY, but cannot or must not commit.
	ag.ReasonPrimaryCutOff:      primaryNeedsRepair,
	ag.ReasonCommitPending:      primaryNeedsRepair,
	ag.ReasonCommitsWait:        primaryNeedsRepair,
	ag.ReasonPrimaryNotFollowed: primaryNeedsRepair,
	ag.ReasonTwoPrimaries:       primaryNeedsUser,
	ag.ReasonForcedByHand:       primaryNeedsUser,

	// A secondary is not brought back.
	ag.ReasonAttemptsUsedUp: repairNeedsUser.with(suggestRebuild),
	ag.ReasonCopySuspended:  repairNeedsUser.with(suggestResume),
	ag.ReasonVolumeLost:     repairNeedsUser,
	ag.ReasonVolumeDamaged:  repairNeedsUser,

	// The group is not created, or a replica does not join it.
	ag.ReasonNotInitialized:                setupNeedsUser,
	ag.ReasonEditionMismatch:               setupNeedsUser,
	ag.ReasonFailoverUnproven:              setupNeedsUser,
	ag.ReasonWitnessWithoutSecondary:       setupNeedsUser,
	ag.ReasonWitnessNeedsZero:              setupNeedsUser,
	v1alpha1.ReasonNoPrimary:               setupNeedsUser,
	v1alpha1.ReasonBootstrapAttemptsUsedUp: setupNeedsUser,
	v1alpha1.ReasonServerDoesNotStart:      setupNeedsUser,
	"LoginFailed":                          setupNeedsUser,
	"ServerNameMismatch":                   {topic: v1alpha1.TopicSetup, waitsFor: v1alpha1.WaitsForRepair},

	// A database does not join the group. Any error of ag.NewPersonError can end a step of the setup.
	ag.ReasonCertificateMissing: databaseNeedsRepair, // the operator copies it from a replica that has it
	ag.ReasonJoinNeedsConsent:   databaseNeedsUser,
	ag.ReasonCopyInTheWay:       databaseNeedsUser,
	ag.ReasonRemoved:            databaseNeedsUser,
	ag.ReasonDropped:            databaseNeedsUser,
	ag.ReasonHistoryUnknown:     databaseNeedsUser,
	ag.ReasonOnAnotherReplica:   databaseNeedsUser,
	ag.ReasonInUse:              databaseNeedsUser,
	ag.ReasonNoSpace:            databaseNeedsUser,
	ag.ReasonMasterKeyBlocked:   databaseNeedsUser,
	ag.ReasonDatabaseUnsafe:     databaseNeedsUser,
	ag.ReasonOneDatabaseOnly:    databaseNeedsUser,
	ag.ReasonNameTaken:          databaseNeedsUser,
}

// with returns the same place, with a function that suggests a command.
func (p blockPlace) with(suggest func(GroupFacts, *explainedBlock)) blockPlace {
	p.suggest = suggest
	return p
}

// suggestEndOfHold names the command that lets the operator act again.
func suggestEndOfHold(f GroupFacts, block *explainedBlock) {
	block.suggest("", advice.Do("Let the operator act again", f.Scope.Hold().Command))
}
