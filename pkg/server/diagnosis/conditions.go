package diagnosis

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// conditionSource says when a condition reports findings, and what those cost.
type conditionSource struct {
	condition string
	isProblem problemTest
	impact    Impact
	// topic names the row in the output of check. fallback stands for a reason that has no runbook.
	topic, fallback string
	// isAboutRoles is true if a role change invalidates the condition.
	isAboutRoles bool
}

type problemTest func(server.View, *metav1.Condition) bool

// TopicBackups is the topic of the findings about the operator's backups.
const TopicBackups = "backup health"

// topicWrites is the topic of the condition Available, which repeats the cause that another condition has.
const topicWrites = "writes"

// conditionSources lists the conditions that report findings. A test names the reasons that are no problem, so that a
// new reason is shown by default. Of two conditions with the same reason, the first one counts.
var conditionSources = []conditionSource{
	when(v1alpha1.ConditionImageReady, isFalse(), ChangeWaits, "image", v1alpha1.ReasonImagePullFailed),
	when(v1alpha1.ConditionConfigured, isNotConfigured, ChangeWaits, "servers", "NotConfigured"),
	when(v1alpha1.ConditionBootstrapFailed, isTrue(), ReplicaOut, "creation", v1alpha1.ReasonBootstrapAttemptsUsedUp),
	when(v1alpha1.ConditionRestored, isFalse(normalRestoreReasons...), Impaired, "restore",
		v1alpha1.ReasonServerRestoreBlocked),
	when(v1alpha1.ConditionFailoverBlocked, isTrue(), WritesDown, "blocked failover",
		v1alpha1.ReasonNoSafeCandidate).aboutRoles(),
	when(v1alpha1.ConditionPrimaryCutOff, isTrue(), WritesDown, "primary",
		v1alpha1.ConditionPrimaryCutOff).aboutRoles(),
	when(v1alpha1.ConditionConfigurationCommitPending, isTrue(), WritesDown, "quorum",
		v1alpha1.ConditionConfigurationCommitPending).aboutRoles(),
	when(v1alpha1.ConditionAvailable, isUnavailable, WritesDown, topicWrites, "").aboutRoles(),
	when(v1alpha1.ConditionRecoveryBlocked, isTrue(), ReplicaOut, "repair", v1alpha1.ReasonAttemptsUsedUp),
	when(v1alpha1.ConditionFailoverReady, unlessPlanned(lacksFailoverTarget), NoFailover, "failover", "").aboutRoles(),
	when(v1alpha1.ConditionAccountRecreated, isTrue(), Impaired, "ServiceAccount", ""),
	when(v1alpha1.ConditionRepeatedFailovers, isTrue(), Impaired, "recent failovers", ""),
	when(v1alpha1.ConditionMoveReady, isFalse(v1alpha1.ReasonPaused), NoImpact, "node loss",
		v1alpha1.ReasonMoveBlocked),
	when(v1alpha1.ConditionEncrypted, isFalse(v1alpha1.ReasonEncrypting), ChangeWaits, "encryption",
		v1alpha1.ReasonEncryptionBlocked),
	when(v1alpha1.ConditionBackupsHealthy, isFalse(), BackupsAtRisk, TopicBackups, v1alpha1.ReasonBackupsFailing),
	when(v1alpha1.ConditionLogsBackedUp, isFalse(), BackupsAtRisk, "transaction logs", ReasonLogHeld),
	when(v1alpha1.ConditionEncryptionKeysInSync, isFalse(), NoImpact, "encryption keys",
		v1alpha1.ReasonCertificateMissing),
	when(v1alpha1.ConditionCertificatesCurrent, isFalse(), NoImpact, "certificates in use",
		v1alpha1.ReasonCertificateExpires),
	when(v1alpha1.ConditionStoragePressure, isTrue(), NoImpact, "free space", v1alpha1.ReasonVolumeFilling),
	when(v1alpha1.ConditionUsersHaveLogins, isFalse(), NoImpact, "database users", v1alpha1.ReasonOrphanedUsers),
	when(v1alpha1.ConditionStorageResizing, isFalse(v1alpha1.ReasonResizeComplete), ChangeWaits, "expansion",
		v1alpha1.ReasonExpansionUnsupported),
	when(v1alpha1.ConditionDatabasesJoined, isFalse(v1alpha1.ReasonJoining), NoImpact, "databases",
		v1alpha1.ReasonDatabasesMissing),
	when(v1alpha1.ConditionDatabasesReady, unlessPlanned(lacksDatabases), ChangeWaits, "spec.databases",
		v1alpha1.ReasonDatabasesMissing),
	when(v1alpha1.ConditionServerObjectsInSync, isFalse(), NoImpact, "logins and jobs", v1alpha1.ReasonLoginsDiffer),
	when(v1alpha1.ConditionMonitoringLoginReady, isFalse(), NoImpact, "monitoring login",
		v1alpha1.ReasonMonitoringLoginBlocked),
	when(v1alpha1.ConditionConfigured, hasFlawedPassword, NoImpact, "password of sa", ""),
	when(v1alpha1.ConditionMonitoringLoginReady, hasFlawedPassword, NoImpact, "monitoring login", ""),
	when(v1alpha1.ConditionDirectoryConfigured, isFalse(), NoImpact, "keytab", v1alpha1.ReasonKeytabUnusable),
	when(v1alpha1.ConditionSidecarsReady, isFalse(), Impaired, "sidecars", v1alpha1.ReasonSidecarFailing),
	when(v1alpha1.ConditionRollingChange, isTrue(
		v1alpha1.ReasonRolloutInProgress, v1alpha1.ReasonScalingInProgress, v1alpha1.ReasonRestartScheduled,
	), ChangeWaits, "rollout", v1alpha1.ReasonRolloutWaits),
	when(v1alpha1.ConditionDefinitionOutdated, isTrue(), NoImpact, "CRD", v1alpha1.ReasonDefinitionOutdated),
	when(v1alpha1.ConditionSettingsIgnored, isTrue(), NoImpact, "settings", v1alpha1.ReasonSettingsIgnored),
	when(v1alpha1.ConditionDegraded, isTrue(), ReplicaOut, "health", "").aboutRoles(),
}

func when(condition string, isProblem problemTest, impact Impact, topic, fallback string) conditionSource {
	return conditionSource{condition: condition, isProblem: isProblem, impact: impact, topic: topic, fallback: fallback}
}

func (s conditionSource) aboutRoles() conditionSource {
	s.isAboutRoles = true
	return s
}

// problemIn returns the condition if it reports a problem, and otherwise nil.
func (s conditionSource) problemIn(view server.View) *metav1.Condition {
	condition := meta.FindStatusCondition(view.Status().Conditions, s.condition)
	if condition == nil || !s.isProblem(view, condition) {
		return nil
	}

	return condition
}

// findings returns what the condition reports.
func (s conditionSource) findings(view server.View) []Finding {
	condition := s.problemIn(view)
	if condition == nil {
		return nil
	}

	findings := ReportedFor(view, InCondition(*condition))
	if len(findings) == 0 {
		findings = []Finding{plainCondition(view, condition)}
	}

	for i := range findings {
		finding := &findings[i]
		finding.Reason = withCode(finding.Reason, s.fallback)
		finding.Impact = s.impactOf(view, *finding)
		finding.WaitsFor = whatEnds(view, finding.Reason)
		finding.Since = condition.LastTransitionTime.Time
		finding.Topic = s.topic

		if s.condition == v1alpha1.ConditionConfigured && isRejectionOfWriteService(view, *finding) {
			finding.explains = []string{v1alpha1.ReasonServiceLeadsElsewhere}
		}

		// Applications miss a database that a failover has left behind, but not one that a person has dropped.
		if finding.Reason == v1alpha1.ReasonStranded && view.Group != nil {
			if database := server.FirstStranded(view.Group); database != nil && !database.Leftover {
				finding.Impact = DatabaseDown
				finding.Database = database.Name
			}
		}

		switch s.condition {
		case v1alpha1.ConditionDegraded:
			finding.role = summary
		case v1alpha1.ConditionFailoverReady:
			finding.Reason = ReasonNotFailoverReady
			finding.Error = finding.Fact()
			finding.Sentence = "if the primary fails now, writes stop"
		}
	}

	return findings
}

// impactOf returns what one of the condition's findings costs.
func (s conditionSource) impactOf(view server.View, finding Finding) Impact {
	refusal := RefusalOfSpec(view)
	isConfiguration := s.condition == v1alpha1.ConditionConfigured && s.impact != NoImpact
	cannotWake := isConfiguration && view.Status().Phase == v1alpha1.PhaseHibernated

	switch {
	case finding.Reason == v1alpha1.ReasonMasterKeyMayNotOpen:
		return DatabaseDown
	case finding.Reason == v1alpha1.ReasonRecreated:
		return Impaired
	case isConfiguration && finding.Reason == v1alpha1.ReasonVolumeLost && view.Instance != nil:
		return Impaired
	case cannotWake, refusal != nil && refusal.Type == s.condition:
		return SpecRefused
	case isConfiguration && (len(finding.Replicas) > 0 || finding.hidesReplicas):
		return ReplicaOut
	}

	return s.impact
}

// RefusalOfSpec returns the condition that says why the operator does not carry out the spec, or nil. It counts only if
// it makes the resource Degraded.
func RefusalOfSpec(view server.View) *metav1.Condition {
	conditions := view.Status().Conditions

	degraded := meta.FindStatusCondition(conditions, v1alpha1.ConditionDegraded)
	if degraded == nil || degraded.Status != metav1.ConditionTrue {
		return nil
	}

	for _, conditionType := range []string{
		v1alpha1.ConditionImageReady, v1alpha1.ConditionConfigured, v1alpha1.ConditionStorageResizing,
	} {
		condition := meta.FindStatusCondition(conditions, conditionType)
		if condition != nil && condition.Status == metav1.ConditionFalse && condition.Reason == degraded.Reason {
			return condition
		}
	}

	return nil
}

// whatEnds returns WaitsForUser if only a person can end what a condition reports with this reason, and otherwise "". A
// blocked failover may end when a replica comes back, and a standby may only be waiting for its source.
func whatEnds(view server.View, reason string) v1alpha1.WaitsFor {
	status := view.Status()
	stalled := cmp.Or(meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionStalled), &metav1.Condition{})

	isStalled := stalled.Status == metav1.ConditionTrue && stalled.Reason == reason &&
		status.Phase != v1alpha1.PhaseBlocked
	fitsNoNode := reason == v1alpha1.ReasonUnschedulable &&
		meta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionDegraded)
	cannotRestore := reason == v1alpha1.ReasonServerRestoreBlocked && !v1alpha1.Following(nil, status.Restore)

	if isStalled || fitsNoNode || cannotRestore {
		return v1alpha1.WaitsForUser
	}

	return ""
}

// normalRestoreReasons are the reasons of the condition Restored that need no action from a user.
var normalRestoreReasons = []string{v1alpha1.ReasonRestoringServer, v1alpha1.ReasonStandby, v1alpha1.ReasonCuttingOver}

func isTrue(except ...string) problemTest  { return hasStatus(metav1.ConditionTrue, except) }
func isFalse(except ...string) problemTest { return hasStatus(metav1.ConditionFalse, except) }

// hasStatus returns a test for a condition that has the status, and a reason that is not in except.
func hasStatus(status metav1.ConditionStatus, except []string) problemTest {
	return func(_ server.View, c *metav1.Condition) bool {
		return c.Status == status && !slices.Contains(except, c.Reason)
	}
}

// unlessPlanned returns a test that finds no problem while planned work explains all that is amiss.
func unlessPlanned(test problemTest) problemTest {
	return func(view server.View, condition *metav1.Condition) bool {
		isPlanned := view.Group != nil && view.Group.Status.PlannedWork.GoesAsPlanned()
		return !isPlanned && test(view, condition)
	}
}

// isNotConfigured reports whether the condition Configured shows a problem. The volume or the node for which a planned
// step waits is none.
func isNotConfigured(view server.View, condition *metav1.Condition) bool {
	if condition.Reason == v1alpha1.ReasonVolumePending || condition.Reason == v1alpha1.ReasonUnschedulable {
		isUsualAtWaking := view.Status().Phase == v1alpha1.PhaseWaking &&
			condition.Reason == v1alpha1.ReasonVolumePending

		return !isUsualAtWaking && unlessPlanned(isFalse())(view, condition)
	}

	return isFalse()(view, condition)
}

// isUnavailable reports whether the condition Available shows a problem that needs attention. A normal start, restore
// or role change is none. If a failure has caused the role change, the condition Degraded reports that instead.
func isUnavailable(view server.View, condition *metav1.Condition) bool {
	if slices.Contains([]v1alpha1.Phase{
		v1alpha1.PhaseSwitchingOver, v1alpha1.PhaseFailingOver, v1alpha1.PhaseBlocked, v1alpha1.PhaseProgressing,
	}, view.Status().Phase) {
		return condition.Reason == v1alpha1.ReasonClosedForCutover
	}

	// These reasons are part of a normal start, a restore or an intended stop.
	starting := slices.Concat([]string{
		v1alpha1.ReasonStarting, v1alpha1.ReasonInitializing, v1alpha1.ReasonNotInitialized,
	}, normalRestoreReasons, server.DowntimeReasons())

	areCommitsInDoubt := condition.Reason == v1alpha1.ReasonCommitsSlow && !CommitsSucceedSlowly(view)

	return isFalse(starting...)(view, condition) || areCommitsInDoubt
}

// lacksFailoverTarget reports whether the condition FailoverReady shows a problem. It does only for an available group
// with several replicas that is not paused and has automatic failover on.
func lacksFailoverTarget(view server.View, condition *metav1.Condition) bool {
	isAutomatic := view.Group != nil && view.Group.AutomaticFailoverEnabled()
	if !isAutomatic || view.IsPauseRequested() || !isFalse(v1alpha1.ReasonAutomaticFailoverOff)(view, condition) {
		return false
	}

	return len(view.ReplicaNames()) > 1 && server.IsServing(view.Status().Conditions)
}

func hasFlawedPassword(_ server.View, c *metav1.Condition) bool {
	return c.Reason == v1alpha1.ReasonInvisibleCharacter
}

// lacksDatabases reports whether declared databases are missing. That is normal while a group is being created.
func lacksDatabases(view server.View, condition *metav1.Condition) bool {
	return isFalse()(view, condition) && (view.Group == nil || view.Group.Status.InitializationComplete)
}
