package steps

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

// reportObstacles warns of the root causes that keep the work from going on, and reports whether only a person can end
// one of them. The verb keeps waiting, because an autoscaler may add a node, or the user may act in another terminal.
func (t *Tracker) reportObstacles(state server.View, now time.Time) (waitsForUser bool) {
	startObstacle := t.findStartObstacle(state)
	if t.mayBeOfOldSpec(state, startObstacle, now) {
		startObstacle = ""
	}

	// The diagnosis gives a planned step some time to find a node, but who waits for the step wants to know at once.
	if startObstacle != "" && state.Group != nil {
		state = state.Copy()
		state.Group.Status.PlannedWork = nil
	}

	holdsUp := func(finding diagnosis.Finding) bool {
		needsUser := state.Group != nil && t.needsUser(state.Group, finding)
		waitsForUser = waitsForUser || needsUser
		keepsPodDown := startObstacle != "" && (finding.Reason == startObstacle || keepsPodFromStarting(finding.Reason))

		return needsUser || keepsPodDown || t.stopsOperator(state, finding)
	}
	for _, cause := range Causes(state, holdsUp) {
		t.reportCause(cause)
	}

	if startObstacle != "" && t.work.WayOut != "" && !t.resizesBrokenPod(state) {
		t.report(Warning, "%s", t.work.WayOut)
	}

	return waitsForUser
}

// needsUser reports whether a finding is a fence or a block that is in the way of the work, and waits for a person.
func (t *Tracker) needsUser(group *v1alpha1.SQLServerAvailabilityGroup, finding diagnosis.Finding) bool {
	if finding.Reason == v1alpha1.ReasonReplicaFenced {
		return t.waitsForEveryReplica(group)
	}

	return slices.ContainsFunc(group.Status.Blocks, func(block v1alpha1.CurrentBlock) bool {
		isOfOtherReplica := block.Replica != "" && len(finding.Replicas) > 0 &&
			!slices.Contains(finding.Replicas, block.Replica)

		return block.Reason == finding.Reason && !isOfOtherReplica && block.WaitsFor == v1alpha1.WaitsForUser &&
			t.mayHoldUpWork(block)
	})
}

// mayHoldUpWork reports whether a block is new, or is an older one about a replica that the work waits for.
func (t *Tracker) mayHoldUpWork(block v1alpha1.CurrentBlock) bool {
	if block.Reason == v1alpha1.ReasonModeChangeWaits {
		return false
	}

	isSame := func(earlier v1alpha1.CurrentBlock) bool {
		return earlier.Reason == block.Reason && earlier.Replica == block.Replica
	}
	if !slices.ContainsFunc(t.before.Group.Status.Blocks, isSame) {
		return true
	}

	// A failover is often the user's answer to the older block.
	isRoleChange := t.work.Job == Failover || t.work.Job == Switchover

	return !isRoleChange && block.Replica != ""
}

// waitsForEveryReplica reports whether the work is a rollout that continues only while all replicas have caught up. A
// secondary that is restarted by name does not wait for the others.
func (t *Tracker) waitsForEveryReplica(group *v1alpha1.SQLServerAvailabilityGroup) bool {
	needsHealthyGroup := len(t.work.Restarts) > 1 || slices.Contains(t.work.Restarts, t.primary)

	return needsHealthyGroup && v1alpha1.RollingOut(conditionIfTrue(server.Of(group), v1alpha1.ConditionRollingChange))
}

// stopsOperator reports whether a finding is a statement, a creation, a repair or a scaling that does not get on.
func (t *Tracker) stopsOperator(state server.View, finding diagnosis.Finding) bool {
	switch finding.Reason {
	case v1alpha1.ReasonStatementRefused, v1alpha1.ReasonBootstrapAttemptsUsedUp, v1alpha1.ReasonAttemptsUsedUp,
		v1alpha1.ReasonAPIRequestRefused,
		conditionIfTrue(state, v1alpha1.ConditionBootstrapFailed).Reason,
		conditionIfTrue(state, v1alpha1.ConditionRecoveryBlocked).Reason:
		return true
	}

	return t.work.Job == Scale && finding.Reason == v1alpha1.ReasonScalingWaits
}

// resizesBrokenPod reports whether a pod could not start before this resize either, so that undoing it is no way out.
func (t *Tracker) resizesBrokenPod(state server.View) bool {
	earlier := meta.FindStatusCondition(t.before.Status().Conditions, v1alpha1.ConditionConfigured)
	wasBroken := earlier != nil && keepsPodFromStarting(earlier.Reason)

	return t.work.Job == Resize && wasBroken && state.Meta().Generation != t.before.Meta().Generation
}

// mayBeOfOldSpec reports whether an obstacle was there before the spec changed, and the operator may not have replaced
// the pod yet. The change may be the very one that removes it.
func (t *Tracker) mayBeOfOldSpec(state server.View, reason string, now time.Time) bool {
	earlier := meta.FindStatusCondition(t.before.Status().Conditions, v1alpha1.ConditionConfigured)
	wasThere := earlier != nil && earlier.Reason == reason
	hasNewSpec := state.Meta().Generation != t.before.Meta().Generation

	return wasThere && hasNewSpec && now.Sub(t.acceptedAt) < usualPauseTime
}

// findStartObstacle returns the reason why a pod that the work needs cannot start, or "".
func (t *Tracker) findStartObstacle(state server.View) (reason string) {
	needsNewPods := t.work.Job == Create || t.work.Job == Scale || len(t.work.Restarts) > 0
	configured := meta.FindStatusCondition(state.Status().Conditions, v1alpha1.ConditionConfigured)

	if !needsNewPods || configured == nil || configured.Status != metav1.ConditionFalse {
		return ""
	}

	// A new volume takes a moment, and the operator repeats a pass that has failed.
	if configured.Reason == v1alpha1.ReasonVolumePending || configured.Reason == v1alpha1.ReasonControllerError {
		return ""
	}

	// A new server needs all that its spec names. A running one may have had another problem before the work.
	if t.work.Job == Create || keepsPodFromStarting(configured.Reason) || state.IsDownForLostVolume() {
		return configured.Reason
	}

	return ""
}

// CannotStart reports whether a replica is down and has a message while the operator reports a pod that cannot start.
// At other times its message is one that is normal during a start, such as a failed connection.
func CannotStart(group *v1alpha1.SQLServerAvailabilityGroup, replica *v1alpha1.ReplicaStatus) bool {
	configured := meta.FindStatusCondition(group.Status.Conditions, v1alpha1.ConditionConfigured)
	if configured == nil || !keepsPodFromStarting(configured.Reason) {
		return false
	}

	return !replica.Reachable && replica.Message != ""
}

// keepsPodFromStarting reports whether a reason of the condition Configured is about a pod that cannot start.
func keepsPodFromStarting(reason string) bool { return reasons.Of(reason).Pod == reasons.PodFails }
