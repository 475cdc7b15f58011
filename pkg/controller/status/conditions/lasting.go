package conditions

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
)

// Flux applies no further commit while it waits for a resource, not even the one that would repair it. So a fault that
// can pass by itself makes the resource Stalled too, once it has lasted for one of these periods.
const (
	// shortGracePeriod covers the kubelet's first four tries to pull an image or to start a container.
	shortGracePeriod = 2 * time.Minute
	// longGracePeriod covers an autoscaler that adds a node, and another controller that provides an object.
	longGracePeriod = 10 * time.Minute
)

// timedFault is a fault that gets time to pass.
type timedFault struct {
	cause
	// since is zero if the status does not tell when the fault began.
	since       time.Time
	gracePeriod time.Duration
}

// lastingFault returns the first fault that has outlasted its grace period, or the zero cause. Each change of the spec
// gets the whole period, because it may be the repair.
func (s serverStatus) lastingFault(soFar summary, now time.Time) cause {
	isSuspended := slices.Contains([]v1alpha1.Phase{
		v1alpha1.PhasePaused, v1alpha1.PhaseClosed, v1alpha1.PhaseHibernating, v1alpha1.PhaseHibernated,
	}, s.phase)
	if isSuspended {
		return cause{}
	}

	faults := []timedFault{
		s.timedFaultOf(v1alpha1.ConditionImageReady),
		s.timedFaultOf(v1alpha1.ConditionConfigured),
		s.stoppedRollout(),
		s.waitingRestore(),
	}
	if soFar.fault.isSet() && !soFar.change.isSet() {
		faults = append(faults, s.holds.fault)
	}

	for _, fault := range faults {
		age := min(now.Sub(fault.since), now.Sub(s.reconcilingSince(now)))
		if fault.isSet() && (age >= fault.gracePeriod || s.isStalledBy(fault.cause)) {
			return fault.cause
		}
	}

	return cause{}
}

// timedFaultOf returns what a False condition says, if that keeps a pod from starting and may pass by itself.
func (s serverStatus) timedFaultOf(conditionType string) timedFault {
	fault := timedFault{cause: s.causeIfFalse(conditionType), since: s.transitionTime(conditionType)}

	switch row := reasons.Of(fault.reason); {
	case row.GitOps == reasons.AwaitsDependency:
		fault.gracePeriod = longGracePeriod
	case row.GitOps == reasons.StallsSoon, row.Pod == reasons.PodFails:
		fault.gracePeriod = shortGracePeriod
	default:
		return timedFault{}
	}

	return fault
}

// stoppedRollout returns the failure of a group's changed pod settings, while it costs a replica. Kubernetes reports no
// fault for some wrong settings, so the condition Configured may not have it.
func (s serverStatus) stoppedRollout() timedFault {
	if s.trialFailure == "" || !s.causeIfFalse(v1alpha1.ConditionHealthy).isSet() {
		return timedFault{}
	}

	return timedFault{
		cause:       cause{reason: v1alpha1.ReasonRolloutWaits, message: s.trialFailure},
		since:       s.transitionTime(v1alpha1.ConditionHealthy),
		gracePeriod: longGracePeriod,
	}
}

// waitingRestore returns what keeps the restore of a new server from beginning, such as a wrong bucket.
func (s serverStatus) waitingRestore() timedFault {
	if s.restore == nil || s.restore.Phase != v1alpha1.ServerRestorePending {
		return timedFault{}
	}

	return timedFault{
		cause: s.causeIfFalse(v1alpha1.ConditionRestored).
			onlyIfReason(v1alpha1.ReasonServerRestoreBlocked, v1alpha1.ReasonArchiveInUse),
		since:       s.transitionTime(v1alpha1.ConditionRestored),
		gracePeriod: longGracePeriod,
	}
}

// failsToStartFromEarlierSpec reports whether a server already failed to start before the present spec arrived. Its pod
// keeps failing until the operator has replaced it, which says nothing about that spec.
func (s serverStatus) failsToStartFromEarlierSpec(now time.Time) bool {
	failure := s.causeIfFalse(v1alpha1.ConditionConfigured).onlyIfReason(v1alpha1.ReasonServerDoesNotStart)
	isOlderThanSpec := s.transitionTime(v1alpha1.ConditionConfigured).Before(s.reconcilingSince(now))

	return failure.isSet() && isOlderThanSpec && !s.isStalledBy(failure)
}

// reconcilingSince returns since when the operator has been working on the present spec, as the last pass has left it.
func (s serverStatus) reconcilingSince(now time.Time) time.Time {
	reconciling := meta.FindStatusCondition(s.conditions, v1alpha1.ConditionReconciling)
	if reconciling == nil || reconciling.ObservedGeneration != s.generation {
		return now
	}

	return reconciling.LastTransitionTime.Time
}

// isStalledBy reports whether the last pass has found the present spec stalled for the reason of this fault.
func (s serverStatus) isStalledBy(fault cause) bool {
	stalled := meta.FindStatusCondition(s.conditions, v1alpha1.ConditionStalled)

	return stalled != nil && stalled.ObservedGeneration == s.generation && stalled.Reason == fault.reason
}

// transitionTime returns when a condition got its status, or the zero time if it is absent.
func (list conditions) transitionTime(conditionType string) time.Time {
	return cmp.Or(meta.FindStatusCondition(list, conditionType), &metav1.Condition{}).LastTransitionTime.Time
}
