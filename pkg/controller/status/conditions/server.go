package conditions

import (
	"cmp"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// server is what the statuses of groups and instances have in common.
type server struct {
	conditions
	phase v1alpha1.Phase
	why   string
	// started is true once the server has run, or the group was created.
	started   bool
	full      cause
	databases []v1alpha1.UnavailableDatabase
}

// Group sums up the status of a group. before are its conditions as they are stored.
func Group(s *v1alpha1.SQLServerAvailabilityGroupStatus, before []metav1.Condition, now time.Time) {
	v := server{phase: s.Phase, why: s.Reason, started: s.InitializationComplete, databases: s.UnavailableDatabases}
	for _, r := range s.ReplicaStatuses {
		if r.Name == s.PrimaryReplica {
			doubtReady(s.Conditions, before, forWrites(r.Name, r.Volume, r.Volumes), now)
		}

		v.full = cmp.Or(v.full, fullVolume(r.Name, r.Volume, r.Volumes))
	}

	v.conditions = s.Conditions
	v.state().write(&s.Conditions, s.ObservedGeneration, now)
}

// Instance does the same for an instance, whose pod has the given name.
func Instance(s *v1alpha1.SQLServerInstanceStatus, pod string, before []metav1.Condition, now time.Time) {
	doubtReady(s.Conditions, before, forWrites(pod, s.Volume, s.Volumes), now)
	v := server{
		conditions: s.Conditions,
		phase:      s.Phase,
		why:        s.Reason,
		started:    s.Version != "",
		full:       fullVolume(pod, s.Volume, s.Volumes),
		databases:  s.UnavailableDatabases,
	}
	v.state().write(&s.Conditions, s.ObservedGeneration, now)
}

func (v server) state() state {
	s := state{stall: v.stall(), fault: cmp.Or(v.unwell(), v.full, v.failedDatabases(), v.unusable())}
	switch v.phase {
	case v1alpha1.PhasePaused:
		s.idle, s.held = cause{reason: v1alpha1.ReasonPaused, message: v.why}, v.fromSpec()
	case v1alpha1.PhaseClosed:
		s.idle, s.held = cause{reason: v1alpha1.ReasonClosedForCutover, message: v.why}, v.fromSpec()
	case v1alpha1.PhaseSwitchingOver:
		s.change = cause{reason: v1alpha1.ReasonSwitchingOver, message: v.why}
	case v1alpha1.PhaseFailingOver:
		s.change = cause{reason: v1alpha1.ReasonFailingOver, message: v.why}
	case v1alpha1.PhasePending, v1alpha1.PhaseStarting, v1alpha1.PhaseBootstrapping, v1alpha1.PhaseRestoring:
		if !s.fault.holds() {
			s.change = cmp.Or(v.fromSpec(), v.byPhase(
				v1alpha1.ReasonStarting,
				v.isFalse(v1alpha1.ConditionConfigured),
				v.notTrue(v1alpha1.ConditionAvailable),
			))
		}
	case v1alpha1.PhaseDegraded:
		s.change = cmp.Or(v.fromSpec(), v.filling())
	default:
		s.change, s.idle = v.fromSpec(), v.isTrue(v1alpha1.ConditionRollingChange).only(v1alpha1.ReasonRestartScheduled)
	}

	return s
}

// byPhase explains the phase with its own message, and the reason of the first cause that holds.
func (v server) byPhase(otherwise string, causes ...cause) cause {
	return cause{reason: cmp.Or(cmp.Or(causes...).reason, otherwise), message: v.why}
}

// fromSpec is the change of the spec that is not finished. An image that is not accepted starts none, and a restart
// that waits for its window has not started: tools would time out, and Flux may then roll a release back.
func (v server) fromSpec() cause {
	rolling := v.isTrue(v1alpha1.ConditionRollingChange).except(
		v1alpha1.ReasonDrainWaits, v1alpha1.ReasonRestartScheduled,
	)
	if v.isFalse(v1alpha1.ConditionImageReady).holds() {
		rolling = cause{}
	}

	return cmp.Or(rolling, v.isTrue(v1alpha1.ConditionStorageResizing).except(v1alpha1.ReasonRestartScheduled),
		v.isFalse(v1alpha1.ConditionConfigured).only(v1alpha1.ReasonControllerError))
}

// filling is the work that a group is degraded by without any failure: the rest of its creation, until it is healthy
// for the first time, and databases that join. Argo CD would fail the sync that has caused it.
func (v server) filling() cause {
	creation := v.isTrue(v1alpha1.ConditionProgressing).only(
		v1alpha1.ReasonInitializing, v1alpha1.ReasonNotInitialized, v1alpha1.ReasonRestoringServer,
		v1alpha1.ReasonCuttingOver)
	switch {
	case v.unusable().holds():
		return cause{}
	case creation.holds():
		return cause{reason: v1alpha1.ReasonInitializing, message: v.why}
	case v.isFalse(v1alpha1.ConditionHealthy).only(v1alpha1.ReasonReplicasMissing).holds():
		return cause{}
	}

	return cmp.Or(
		v.isFalse(v1alpha1.ConditionDatabasesReady).only(v1alpha1.ReasonDatabasesMissing),
		v.isFalse(v1alpha1.ConditionDatabasesJoined).only(v1alpha1.ReasonJoining),
	)
}

// unwell is what is wrong with the servers.
func (v server) unwell() cause {
	health := cmp.Or(v.notTrue(v1alpha1.ConditionHealthy), v.notTrue(v1alpha1.ConditionAvailable))
	switch restored := v.isFalse(v1alpha1.ConditionRestored); {
	case v.phase == v1alpha1.PhaseDegraded:
		return v.byPhase(v1alpha1.ReasonReplicasBehind, health)
	case v.phase == v1alpha1.PhaseFailingOver:
		return v.byPhase(v1alpha1.ReasonNoPrimary)
	case restored.holds():
		return restored.except(v1alpha1.ReasonRestoringServer, v1alpha1.ReasonStandby, v1alpha1.ReasonCuttingOver)
	case v.phase == v1alpha1.PhasePending && !v.started && !v.isFalse(v1alpha1.ConditionConfigured).holds():
		return v.byPhase(v1alpha1.ReasonInitializing, health) // the creation is blocked
	case !v.started, v.phase == v1alpha1.PhaseClosed, v.phase == v1alpha1.PhaseSwitchingOver:
		return cause{}
	case v.phase == v1alpha1.PhasePaused:
		// no replica takes over during a pause
		return health.except(v1alpha1.ReasonNoSafeCandidate, v1alpha1.ReasonAutomaticFailoverOff)
	case v.fromSpec().holds():
		return cause{} // an instance is down while its pod is replaced
	}

	return health
}

// failedDatabases names the databases that do not open without a repair.
func (v server) failedDatabases() cause {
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

// unusable is the part of the spec that cannot be carried out.
func (v server) unusable() cause {
	configured := v.isFalse(v1alpha1.ConditionConfigured).except(v1alpha1.ReasonControllerError)
	if !v.started {
		configured = configured.except(awaited()...)
	}

	return cmp.Or(configured, v.isFalse(v1alpha1.ConditionImageReady))
}

// stall is the fault that only a person can end.
func (v server) stall() cause {
	configured := v.isFalse(v1alpha1.ConditionConfigured)
	blocked := cmp.Or(v.isTrue(v1alpha1.ConditionFailoverBlocked), v.isTrue(v1alpha1.ConditionBootstrapFailed))
	if v.phase == v1alpha1.PhaseBlocked || v.phase == v1alpha1.PhaseFailed {
		return v.byPhase(v1alpha1.ReasonNoPrimary, blocked, configured)
	}

	return cmp.Or(v.isTrue(v1alpha1.ConditionBootstrapFailed), v.isTrue(v1alpha1.ConditionRecoveryBlocked),
		configured.final(),
		v.isFalse(v1alpha1.ConditionImageReady).final(), v.isFalse(v1alpha1.ConditionRestored).final(),
		v.isFalse(v1alpha1.ConditionStorageResizing).final())
}
