package conditions

import (
	"cmp"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// serverStatus is what the statuses of groups and instances have in common.
type serverStatus struct {
	conditions
	phase        v1alpha1.Phase
	phaseMessage string
	// started is true once the server has run, or the group was created.
	started    bool
	fullVolume cause
	databases  []v1alpha1.UnavailableDatabase
}

// Group sums up the status of a group. before are its conditions as they are stored.
func Group(s *v1alpha1.SQLServerAvailabilityGroupStatus, before []metav1.Condition, now time.Time) {
	v := serverStatus{phase: s.Phase, phaseMessage: s.Reason, started: s.InitializationComplete, databases: s.UnavailableDatabases}
	for _, r := range s.ReplicaStatuses {
		if r.Name == s.PrimaryReplica {
			markReadyUnknownIfFull(s.Conditions, before, fullVolumeForWrites(r.Name, r.Volume, r.Volumes), now)
		}

		v.fullVolume = cmp.Or(v.fullVolume, firstFullVolume(r.Name, r.Volume, r.Volumes))
	}

	v.conditions = s.Conditions
	v.summarize().writeConditions(&s.Conditions, s.ObservedGeneration, now)
}

// Instance does the same for an instance, whose pod has the given name.
func Instance(s *v1alpha1.SQLServerInstanceStatus, pod string, before []metav1.Condition, now time.Time) {
	markReadyUnknownIfFull(s.Conditions, before, fullVolumeForWrites(pod, s.Volume, s.Volumes), now)
	v := serverStatus{
		conditions:   s.Conditions,
		phase:        s.Phase,
		phaseMessage: s.Reason,
		started:      s.Version != "",
		fullVolume:   firstFullVolume(pod, s.Volume, s.Volumes),
		databases:    s.UnavailableDatabases,
	}
	v.summarize().writeConditions(&s.Conditions, s.ObservedGeneration, now)
}

func (v serverStatus) summarize() summary {
	s := summary{stall: v.permanentFault(), fault: cmp.Or(v.healthFault(), v.fullVolume, v.failedDatabases(), v.specFault())}
	switch v.phase {
	case v1alpha1.PhasePaused:
		s.whyIdle, s.postponed = cause{reason: v1alpha1.ReasonPaused, message: v.phaseMessage}, v.unfinishedSpecChange()
	case v1alpha1.PhaseClosed:
		s.whyIdle, s.postponed = cause{reason: v1alpha1.ReasonClosedForCutover, message: v.phaseMessage}, v.unfinishedSpecChange()
	case v1alpha1.PhaseSwitchingOver:
		s.change = cause{reason: v1alpha1.ReasonSwitchingOver, message: v.phaseMessage}
	case v1alpha1.PhaseFailingOver:
		s.change = cause{reason: v1alpha1.ReasonFailingOver, message: v.phaseMessage}
	case v1alpha1.PhasePending, v1alpha1.PhaseStarting, v1alpha1.PhaseBootstrapping, v1alpha1.PhaseRestoring:
		if !s.fault.isSet() {
			s.change = cmp.Or(v.unfinishedSpecChange(), v.explainPhase(
				v1alpha1.ReasonStarting,
				v.causeIfFalse(v1alpha1.ConditionConfigured),
				v.causeUnlessTrue(v1alpha1.ConditionAvailable),
			))
		}
	case v1alpha1.PhaseDegraded:
		s.change = cmp.Or(v.unfinishedSpecChange(), v.unfinishedSeeding())
	default:
		s.change, s.whyIdle = v.unfinishedSpecChange(), v.causeIfTrue(v1alpha1.ConditionRollingChange).onlyIf(v1alpha1.ReasonRestartScheduled)
	}

	return s
}

// explainPhase explains the phase with its own message, and the reason of the first cause that holds.
func (v serverStatus) explainPhase(otherwise string, causes ...cause) cause {
	return cause{reason: cmp.Or(cmp.Or(causes...).reason, otherwise), message: v.phaseMessage}
}

// unfinishedSpecChange is the change of the spec that is not finished. An image that is not accepted starts none, and a restart
// that waits for its window has not started: tools would time out, and Flux may then roll a release back.
func (v serverStatus) unfinishedSpecChange() cause {
	rolling := v.causeIfTrue(v1alpha1.ConditionRollingChange).exceptIf(
		v1alpha1.ReasonDrainWaits, v1alpha1.ReasonRestartScheduled,
	)
	if v.causeIfFalse(v1alpha1.ConditionImageReady).isSet() {
		rolling = cause{}
	}

	return cmp.Or(rolling, v.causeIfTrue(v1alpha1.ConditionStorageResizing).exceptIf(v1alpha1.ReasonRestartScheduled),
		v.causeIfFalse(v1alpha1.ConditionConfigured).onlyIf(v1alpha1.ReasonControllerError))
}

// unfinishedSeeding is the work that a group is degraded by without any failure: the rest of its creation, until it is healthy
// for the first time, and databases that join. Argo CD would fail the sync that has caused it.
func (v serverStatus) unfinishedSeeding() cause {
	creation := v.causeIfTrue(v1alpha1.ConditionProgressing).onlyIf(
		v1alpha1.ReasonInitializing, v1alpha1.ReasonNotInitialized, v1alpha1.ReasonRestoringServer,
		v1alpha1.ReasonCuttingOver)
	switch {
	case v.specFault().isSet():
		return cause{}
	case creation.isSet():
		return cause{reason: v1alpha1.ReasonInitializing, message: v.phaseMessage}
	case v.causeIfFalse(v1alpha1.ConditionHealthy).onlyIf(v1alpha1.ReasonReplicasMissing).isSet():
		return cause{}
	}

	return cmp.Or(
		v.causeIfFalse(v1alpha1.ConditionDatabasesReady).onlyIf(v1alpha1.ReasonDatabasesMissing),
		v.causeIfFalse(v1alpha1.ConditionDatabasesJoined).onlyIf(v1alpha1.ReasonJoining),
	)
}

// healthFault is what is wrong with the servers.
func (v serverStatus) healthFault() cause {
	health := cmp.Or(v.causeUnlessTrue(v1alpha1.ConditionHealthy), v.causeUnlessTrue(v1alpha1.ConditionAvailable))
	switch restored := v.causeIfFalse(v1alpha1.ConditionRestored); {
	case v.phase == v1alpha1.PhaseDegraded:
		return v.explainPhase(v1alpha1.ReasonReplicasBehind, health)
	case v.phase == v1alpha1.PhaseFailingOver:
		return v.explainPhase(v1alpha1.ReasonNoPrimary)
	case restored.isSet():
		return restored.exceptIf(v1alpha1.ReasonRestoringServer, v1alpha1.ReasonStandby, v1alpha1.ReasonCuttingOver)
	case v.phase == v1alpha1.PhasePending && !v.started && !v.causeIfFalse(v1alpha1.ConditionConfigured).isSet():
		return v.explainPhase(v1alpha1.ReasonInitializing, health) // the creation is blocked
	case !v.started, v.phase == v1alpha1.PhaseClosed, v.phase == v1alpha1.PhaseSwitchingOver:
		return cause{}
	case v.phase == v1alpha1.PhasePaused:
		// no replica takes over during a pause
		return health.exceptIf(v1alpha1.ReasonNoSafeCandidate, v1alpha1.ReasonAutomaticFailoverOff)
	case v.unfinishedSpecChange().isSet():
		return cause{} // an instance is down while its pod is replaced
	}

	return health
}

// failedDatabases names the databases that do not open without a repair.
func (v serverStatus) failedDatabases() cause {
	var texts []string
	for _, d := range v.databases {
		if d.Reason == v1alpha1.ReasonDatabaseUnusable {
			texts = append(texts, d.Message())
		}
	}

	if len(texts) == 0 {
		return cause{}
	}

	return cause{reason: v1alpha1.ReasonDatabaseUnusable, message: strings.Join(texts, "; ")}
}

// specFault is the part of the spec that cannot be carried out.
func (v serverStatus) specFault() cause {
	configured := v.causeIfFalse(v1alpha1.ConditionConfigured).exceptIf(v1alpha1.ReasonControllerError)
	if !v.started {
		configured = configured.exceptIf(dependencyReasons()...)
	}

	return cmp.Or(configured, v.causeIfFalse(v1alpha1.ConditionImageReady))
}

// permanentFault is the fault that only a person can end.
func (v serverStatus) permanentFault() cause {
	configured := v.causeIfFalse(v1alpha1.ConditionConfigured)
	blocked := cmp.Or(v.causeIfTrue(v1alpha1.ConditionFailoverBlocked), v.causeIfTrue(v1alpha1.ConditionBootstrapFailed))
	if v.phase == v1alpha1.PhaseBlocked || v.phase == v1alpha1.PhaseFailed {
		return v.explainPhase(v1alpha1.ReasonNoPrimary, blocked, configured)
	}

	return cmp.Or(v.causeIfTrue(v1alpha1.ConditionBootstrapFailed), v.causeIfTrue(v1alpha1.ConditionRecoveryBlocked),
		configured.onlyIfPermanent(),
		v.causeIfFalse(v1alpha1.ConditionImageReady).onlyIfPermanent(), v.causeIfFalse(v1alpha1.ConditionRestored).onlyIfPermanent(),
		v.causeIfFalse(v1alpha1.ConditionStorageResizing).onlyIfPermanent())
}
