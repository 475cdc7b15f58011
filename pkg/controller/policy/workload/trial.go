package workload

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate"
)

const (
	// fallBackAfter is how long a pod may fail with changed settings that it need not try.
	fallBackAfter = 20 * time.Second
	// lastingFault is how long a pod must have failed before it has nothing to lose by any other settings.
	lastingFault = time.Minute
	// autoscalerTime is the time for an autoscaler to add a node.
	autoscalerTime = 5 * time.Minute
	// longestStart is the time for a pod to get its node, its volumes and its images.
	longestStart = 10 * time.Minute
)

// startFailure returns why a pod fails to start, or nil. The wait for a volume is no failure: every new replica begins
// with it. pod may be nil.
func startFailure(pod *corev1.Pod) *diagnosis.Finding {
	if pod == nil || pod.DeletionTimestamp != nil {
		return nil
	}

	if trouble := Diagnose(pod); trouble != nil && trouble.Reason != v1alpha1.ReasonVolumePending {
		return trouble
	}

	return nil
}

// TrialFailure returns why a pod with changed settings counts as failed, or "". Kubernetes reports no fault for some
// wrong settings, such as an unknown scheduler or CSI driver.
func TrialFailure(pod *corev1.Pod, now time.Time) string {
	if trouble := startFailure(pod); trouble != nil {
		return trouble.Fact()
	}

	switch {
	case pod.DeletionTimestamp != nil || pod.Status.Phase != corev1.PodPending:
	case AwaitsOtherScheduler(pod) && isUnreadyFor(pod, lastingFault, now):
		return "the scheduler " + pod.Spec.SchedulerName + " has not looked at the pod"
	case isUnreadyFor(pod, longestStart, now):
		return "its container has not started"
	}

	return ""
}

// FailureAtRemoval returns why a pod with changed settings counts as failed if its replica is removed now, or "". The
// group is about to have one replica less to spare, so a pod that hangs gets no more time.
func FailureAtRemoval(pod *corev1.Pod, now time.Time) string {
	if pod.Status.Phase == corev1.PodPending && isUnreadyFor(pod, fallBackAfter, now) {
		return "its container had not started when the replica was removed"
	}

	return ""
}

// hasFailedFor reports whether a pod fails to start, and has not been ready for this long. pod may be nil.
func hasFailedFor(pod *corev1.Pod, period time.Duration, now time.Time) bool {
	return pod != nil && TrialFailure(pod, now) != "" && isUnreadyFor(pod, period, now)
}

func isUnreadyFor(pod *corev1.Pod, period time.Duration, now time.Time) bool {
	since := pod.CreationTimestamp.Time
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodReady && condition.LastTransitionTime.After(since) {
			since = condition.LastTransitionTime.Time
		}
	}

	return !podstate.Ready(pod) && now.Sub(since) >= period
}

// ProveSettings reports whether so many pods are ready with changed settings that these can cost at most one replica.
// After a failure, which is "" if there was none, all pods must be.
func ProveSettings(updated []*corev1.Pod, replicas int, failure string) bool {
	needed := replicas
	if failure == "" {
		needed = max(replicas-1, 1)
	}

	return len(updated)-len(namesOfUnready(updated)) >= needed
}

func namesOfUnready(pods []*corev1.Pod) (names []string) {
	for _, pod := range pods {
		if !Ready(pod) {
			names = append(names, pod.Name)
		}
	}

	return names
}

// MustGiveUpTrial reports whether the pod that tries changed settings keeps failing, in a group that does not get back
// to writing without it. outage is nil while clients can write.
func MustGiveUpTrial(pod *corev1.Pod, outage *v1alpha1.Outage, now time.Time) bool {
	return outage != nil && now.Sub(outage.StartedAt.Time) >= lastingFault && hasFailedFor(pod, autoscalerTime, now)
}

// Trial is the state of changed pod settings that are not proven. One replica tries them, so that wrong ones cost only
// that replica. The zero value stands for settings that are proven.
type Trial struct {
	// GoesWell is true if the settings are ready on a replica, and fail on none. The other fields are then empty.
	GoesWell bool
	// Replica tries the settings. It is "" until the rollout has chosen one, and after that one has left or given up.
	Replica string
	// Failure is why a pod has failed to start with the settings, or "".
	Failure string
	// Updated lists the replicas whose pods have the settings, and are not ready.
	Updated []string
	// IsGroupDown is true if no pod of the group is ready.
	IsGroupDown bool
	// HasFailingPod is true if a pod fails to start with other settings.
	HasFailingPod bool
	// IsHeld is true if the group is too unsteady to try the settings on another replica.
	IsHeld bool
}

// NewTrial returns the state of a recorded trial. The updated pods have its settings, and the others do not.
func NewTrial(record *v1alpha1.TemplateStatus, updated, others []*corev1.Pod, now time.Time) Trial {
	if record.Failure == "" && slices.ContainsFunc(updated, Ready) {
		return Trial{GoesWell: true}
	}

	return Trial{
		Replica:       record.TrialReplica,
		Failure:       record.Failure,
		Updated:       namesOfUnready(updated),
		IsGroupDown:   !slices.ContainsFunc(slices.Concat(updated, others), Ready),
		HasFailingPod: slices.ContainsFunc(others, func(pod *corev1.Pod) bool { return TrialFailure(pod, now) != "" }),
	}
}

// IsFor reports whether the next pod of a replica gets the changed settings. A group that wakes gets them everywhere,
// which saves it a rollout, unless they are known to fail.
func (t Trial) IsFor(replica string, isWaking bool) bool {
	return t.GoesWell || replica == t.Replica || (isWaking && t.Failure == "")
}

// MayRepair reports whether the changed settings may replace a pod that is not ready. Once another pod has them or is
// due for them, this one must have nothing to lose: if it is only starting or fenced, it is better left as it is.
func (t Trial) MayRepair(pod *corev1.Pod, now time.Time) bool {
	switch {
	case t.Failure != "":
		return hasFailedFor(pod, lastingFault, now)
	case TrialFailure(pod, now) != "":
		return true
	case isUnreadyFor(pod, lastingFault, now):
		// Some repairs, such as one of DNS, show their effect only when a majority has them.
		return len(t.Updated) == 0 || t.IsGroupDown
	}

	return len(t.Updated) == 0 && t.Replica == "" && !t.HasFailingPod
}

// MovesTo reports whether a replica whose pod the rollout replaces becomes the one that tries the settings. A pod that
// only has to restart keeps its settings. But if no pod tries them any more, a person can have them tried again by
// restarting a replica by name.
func (t Trial) MovesTo(pod *corev1.Pod, isRestartTarget bool, now time.Time) bool {
	if t.IsHeld {
		return false
	}

	if isRestartTarget {
		return len(t.Updated) == 0
	}

	return t.Failure == "" || hasFailedFor(pod, lastingFault, now)
}

// MustFallBack reports whether a pod fails with the changed settings, although its replica need not try them.
func (t Trial) MustFallBack(pod *corev1.Pod, now time.Time) bool {
	return hasFailedFor(pod, fallBackAfter, now) && pod.Name != t.Replica && slices.Contains(t.Updated, pod.Name)
}

// RepairsOutOfTurn reports whether an outdated pod is replaced whatever its role and the state of the group, because it
// serves no client and will not start by itself.
func (t Trial) RepairsOutOfTurn(pod *corev1.Pod, now time.Time) bool {
	fitsNoNode := startFailure(pod) != nil && pod.Spec.NodeName == ""
	return (fitsNoNode && t.Failure == "") || hasFailedFor(pod, lastingFault, now)
}
