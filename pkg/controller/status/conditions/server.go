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
	started bool
	// fullVolume names the first volume that is full.
	fullVolume cause
	databases  []v1alpha1.UnavailableDatabase
}

// Group sets Progressing, Degraded, Reconciling and Stalled from the rest of a group's status. before holds the stored
// conditions.
func Group(status *v1alpha1.SQLServerAvailabilityGroupStatus, before []metav1.Condition, now time.Time) {
	server := serverStatus{
		phase:        status.Phase,
		phaseMessage: status.Reason,
		started:      status.InitializationComplete,
		databases:    status.UnavailableDatabases,
	}
	for _, replica := range status.ReplicaStatuses {
		if replica.Name == status.PrimaryReplica {
			markReadyUnknownIfFull(
				status.Conditions, before, fullVolumeForWrites(replica.Name, replica.Volume, replica.Volumes), now,
			)
		}

		server.fullVolume = cmp.Or(server.fullVolume, firstFullVolume(replica.Name, replica.Volume, replica.Volumes))
	}

	server.conditions = status.Conditions
	server.summarize().writeConditions(&status.Conditions, status.ObservedGeneration, now)
}

// Instance is Group for a standalone instance, whose pod has the given name.
func Instance(status *v1alpha1.SQLServerInstanceStatus, pod string, before []metav1.Condition, now time.Time) {
	markReadyUnknownIfFull(status.Conditions, before, fullVolumeForWrites(pod, status.Volume, status.Volumes), now)
	server := serverStatus{
		conditions:   status.Conditions,
		phase:        status.Phase,
		phaseMessage: status.Reason,
		started:      status.Version != "",
		fullVolume:   firstFullVolume(pod, status.Volume, status.Volumes),
		databases:    status.UnavailableDatabases,
	}
	server.summarize().writeConditions(&status.Conditions, status.ObservedGeneration, now)
}

// summarize returns the change in progress and the faults of a server.
func (v serverStatus) summarize() summary {
	result := summary{
		stall: v.permanentFault(),
		fault: cmp.Or(v.healthFault(), v.fullVolume, v.failedDatabases(), v.specFault()),
	}

	switch v.phase {
	case v1alpha1.PhasePaused:
		result.whyIdle = cause{reason: v1alpha1.ReasonPaused, message: v.phaseMessage}
		result.postponed = v.unfinishedSpecChange()
	case v1alpha1.PhaseClosed:
		result.whyIdle = cause{reason: v1alpha1.ReasonClosedForCutover, message: v.phaseMessage}
		result.postponed = v.unfinishedSpecChange()
	case v1alpha1.PhaseSwitchingOver:
		result.change = cause{reason: v1alpha1.ReasonSwitchingOver, message: v.phaseMessage}
	case v1alpha1.PhaseFailingOver:
		result.change = cause{reason: v1alpha1.ReasonFailingOver, message: v.phaseMessage}
	case v1alpha1.PhasePending, v1alpha1.PhaseStarting, v1alpha1.PhaseBootstrapping, v1alpha1.PhaseRestoring:
		if !result.fault.isSet() {
			starting := v.explainPhase(v1alpha1.ReasonStarting,
				v.causeIfFalse(v1alpha1.ConditionConfigured), v.causeUnlessTrue(v1alpha1.ConditionAvailable))
			result.change = cmp.Or(v.unfinishedSpecChange(), starting)
		}
	case v1alpha1.PhaseDegraded:
		result.change = cmp.Or(v.unfinishedSpecChange(), v.unfinishedSeeding())
	default:
		result.change = v.unfinishedSpecChange()
		result.whyIdle = v.causeIfTrue(v1alpha1.ConditionRollingChange).onlyIf(v1alpha1.ReasonRestartScheduled)
	}

	return result
}

// explainPhase returns a cause with the message of the phase. Its reason is that of the first of the causes that is
// set, or else defaultReason.
func (v serverStatus) explainPhase(defaultReason string, causes ...cause) cause {
	first := cmp.Or(causes...)
	return cause{reason: cmp.Or(first.reason, defaultReason), message: v.phaseMessage}
}

// unfinishedSpecChange returns the change of the spec that the operator has not finished: a rollout, an expansion, or
// a pass that failed. A change that has not started does not count, because tools would wait for it until they time
// out, and Flux may then roll a release back.
func (v serverStatus) unfinishedSpecChange() cause {
	// A restart that waits for its window has not started, and an image that is not accepted starts no rollout.
	rollout := v.causeIfTrue(v1alpha1.ConditionRollingChange).
		exceptIf(v1alpha1.ReasonDrainWaits, v1alpha1.ReasonRestartScheduled)
	if v.causeIfFalse(v1alpha1.ConditionImageReady).isSet() {
		rollout = cause{}
	}

	expansion := v.causeIfTrue(v1alpha1.ConditionStorageResizing).exceptIf(v1alpha1.ReasonRestartScheduled)
	failedPass := v.causeIfFalse(v1alpha1.ConditionConfigured).onlyIf(v1alpha1.ReasonControllerError)

	return cmp.Or(rollout, expansion, failedPass)
}

// unfinishedSeeding returns the ordinary work that makes a group Degraded although nothing has failed: the rest of its
// creation, until it is healthy for the first time, and databases that are joining. This work must count as progress,
// or Argo CD would fail the sync that has caused it.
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

// healthFault returns what is wrong with the servers, or the zero cause if they are healthy or are down as expected.
func (v serverStatus) healthFault() cause {
	unhealthy := cmp.Or(v.causeUnlessTrue(v1alpha1.ConditionHealthy), v.causeUnlessTrue(v1alpha1.ConditionAvailable))
	notRestored := v.causeIfFalse(v1alpha1.ConditionRestored)
	creationBlocked := v.phase == v1alpha1.PhasePending && !v.started &&
		!v.causeIfFalse(v1alpha1.ConditionConfigured).isSet()

	switch {
	case v.phase == v1alpha1.PhaseDegraded:
		return v.explainPhase(v1alpha1.ReasonReplicasBehind, unhealthy)
	case v.phase == v1alpha1.PhaseFailingOver:
		return v.explainPhase(v1alpha1.ReasonNoPrimary)
	case notRestored.isSet():
		return notRestored.exceptIf(v1alpha1.ReasonRestoringServer, v1alpha1.ReasonStandby, v1alpha1.ReasonCuttingOver)
	case creationBlocked:
		return v.explainPhase(v1alpha1.ReasonInitializing, unhealthy)
	case !v.started, v.phase == v1alpha1.PhaseClosed, v.phase == v1alpha1.PhaseSwitchingOver:
		return cause{}
	case v.phase == v1alpha1.PhasePaused:
		// No replica takes over during a pause, so it is no fault that none can.
		return unhealthy.exceptIf(v1alpha1.ReasonNoSafeCandidate, v1alpha1.ReasonAutomaticFailoverOff)
	case v.unfinishedSpecChange().isSet():
		return cause{} // an instance is down while its pod is replaced
	}

	return unhealthy
}

// failedDatabases names the databases that do not open without a repair.
func (v serverStatus) failedDatabases() cause {
	var texts []string
	for _, db := range v.databases {
		if db.Reason == v1alpha1.ReasonDatabaseUnusable {
			texts = append(texts, db.Message())
		}
	}

	if len(texts) == 0 {
		return cause{}
	}

	return cause{reason: v1alpha1.ReasonDatabaseUnusable, message: strings.Join(texts, "; ")}
}

// specFault returns why a part of the spec cannot be carried out. Before the first start, a dependency that is still
// missing is no fault.
func (v serverStatus) specFault() cause {
	configured := v.causeIfFalse(v1alpha1.ConditionConfigured).exceptIf(v1alpha1.ReasonControllerError)
	if !v.started {
		configured = configured.exceptIf(dependencyReasons()...)
	}

	return cmp.Or(configured, v.causeIfFalse(v1alpha1.ConditionImageReady))
}

// permanentFault returns the fault that only a person can end, or the zero cause.
func (v serverStatus) permanentFault() cause {
	notConfigured := v.causeIfFalse(v1alpha1.ConditionConfigured)
	bootstrapFailed := v.causeIfTrue(v1alpha1.ConditionBootstrapFailed)

	if v.phase == v1alpha1.PhaseBlocked || v.phase == v1alpha1.PhaseFailed {
		failoverBlocked := v.causeIfTrue(v1alpha1.ConditionFailoverBlocked)
		return v.explainPhase(v1alpha1.ReasonNoPrimary, failoverBlocked, bootstrapFailed, notConfigured)
	}

	return cmp.Or(
		bootstrapFailed,
		v.causeIfTrue(v1alpha1.ConditionRecoveryBlocked),
		notConfigured.onlyIfPermanent(),
		v.causeIfFalse(v1alpha1.ConditionImageReady).onlyIfPermanent(),
		v.causeIfFalse(v1alpha1.ConditionRestored).onlyIfPermanent(),
		v.causeIfFalse(v1alpha1.ConditionStorageResizing).onlyIfPermanent(),
	)
}
