package change

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/forecast"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/steps"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Condition returns a condition of the group. Its status is Unknown if the operator has not set it.
func Condition(group *v1alpha1.SQLServerAvailabilityGroup, conditionType string) metav1.Condition {
	if c := meta.FindStatusCondition(group.Status.Conditions, conditionType); c != nil {
		return *c
	}

	return metav1.Condition{Type: conditionType, Status: metav1.ConditionUnknown}
}

// DataReplicas counts the replicas that hold databases.
func DataReplicas(group *v1alpha1.SQLServerAvailabilityGroup) int {
	count := 0
	for _, replica := range group.Replicas() {
		if replica.AvailabilityMode != v1alpha1.ConfigurationOnly {
			count++
		}
	}

	return count
}

// RolledOut reports whether the condition RollingChange says that no rollout is in progress. The condition is also true
// while a node drain waits, which is not a rollout.
func RolledOut(rollingChange metav1.Condition) bool {
	return rollingChange.Status == metav1.ConditionFalse || rollingChange.Reason == v1alpha1.ReasonDrainWaits
}

// HasCurrentPods reports whether the rollout of the present spec has ended, and every pod runs with that spec.
func HasCurrentPods(view server.View) bool {
	rollout := meta.FindStatusCondition(view.Status().Conditions, v1alpha1.ConditionRollingChange)
	if rollout == nil || !RolledOut(*rollout) || rollout.ObservedGeneration != view.Meta().Generation {
		return false
	}

	if view.Instance != nil {
		return rollout.Status == metav1.ConditionFalse && view.Status().Phase == v1alpha1.PhaseRunning
	}

	return !slices.ContainsFunc(view.Group.Status.ReplicaStatuses, func(r v1alpha1.ReplicaStatus) bool {
		return r.Outdated
	})
}

// AddRollout adds to the plan how the pods are replaced for a change of the spec, and what that waits for.
func (c *Call) AddRollout(ctx context.Context, plan *Plan) {
	switch {
	case c.Instance != nil:
		plan.Add("effect", "the pod is replaced: the server is down until it has restarted")
	case !c.Group.Status.InitializationComplete:
		plan.Add("effect", "the servers start with this change")
	case DataReplicas(c.Group) == 1:
		plan.Add("effect", "writes stop until SQL Server has restarted: there is no other replica")
	default:
		c.addPrimaryReplacement(ctx, plan)
		addRolloutOrder(plan, c.Group)
		AddRolloutWaits(plan, c.Group)
	}
}

// addPrimaryReplacement adds to the plan when a rollout replaces the primary's pod, and what that does to writes.
func (c *Call) addPrimaryReplacement(ctx context.Context, plan *Plan) {
	const primaryNamedByUser = false // a change of the spec names no replica

	switch primary := c.Group.Status.PrimaryReplica; {
	case primary == "":
		plan.Add("effect", "there is no primary: pods are replaced as soon as there is one")
	case c.Group.RestartsInPlace(primary) != "": // A setting keeps the operator from switching over.
		c.AddRolloutEffect(ctx, plan, primaryNamedByUser)
		plan.Add("waits", "primary %s is not replaced before you move the primary or run %s",
			primary, c.Command("restart", c.Name, primary))
	case forecast.Of(c.Group).Outcome().HandoverTarget == "":
		plan.Add("effect",
			"secondaries first; primary %s is replaced when a replica can take over without data loss; now none can",
			primary)
		c.AddLeftBehind(plan)
	default:
		c.AddRolloutEffect(ctx, plan, primaryNamedByUser)
	}
}

// addRolloutOrder adds to the plan the order of the restarts, and the first secondary whose restart affects writes.
func addRolloutOrder(plan *Plan, group *v1alpha1.SQLServerAvailabilityGroup) {
	plan.Add("order", "%s", DescribeRestartOrder(group))
	AddFailoverGap(plan, group, RestartOrder(group))

	for _, name := range RestartOrder(group) {
		if text := EffectOfStopping(group, name).DescribeWrites(); text != "" && name != group.Status.PrimaryReplica {
			plan.Add("writes", "while %s is down: %s", name, text)
			return
		}
	}
}

// AddRolloutWaits names in the plan the secondaries that a rollout waits for. It stops no replica that is well while
// another has not caught up.
func AddRolloutWaits(plan *Plan, group *v1alpha1.SQLServerAvailabilityGroup) {
	for i := range group.Status.ReplicaStatuses {
		switch replica := &group.Status.ReplicaStatuses[i]; {
		case replica.Fenced:
			plan.Add("waits", "%s is fenced: it gets its new pod now, the others after you unfence it", replica.Name)
		case replica.Name != group.Status.PrimaryReplica && !steps.CaughtUp(replica):
			plan.Add("waits", "%s has not caught up: the others are replaced after it has", replica.Name)
		}
	}
}

// AddRolloutRisk warns in the plan of a fence if a rollout is about to stop another replica than the target.
func AddRolloutRisk(plan *Plan, group *v1alpha1.SQLServerAvailabilityGroup, target string) {
	if next := guessNextReplicaOfRollout(group); next != "" && next != target {
		plan.Add("risk", "the rollout can stop %s before the operator sees the fence: "+
			"writes can then stop until one of the two is back", next)
	}
}

// guessNextReplicaOfRollout returns the replica that a rollout is likely to stop next. It returns "" if the rollout
// waits, or has stopped one already.
func guessNextReplicaOfRollout(group *v1alpha1.SQLServerAvailabilityGroup) string {
	if server.Of(group).ReplicaBeingReplaced() != "" {
		return ""
	}

	if Condition(group, v1alpha1.ConditionRollingChange).Reason != v1alpha1.ReasonRolloutInProgress {
		return ""
	}

	for _, name := range RestartOrder(group) {
		if replica := cluster.StatusOf(group, name); replica != nil && replica.Outdated {
			return name
		}
	}

	return ""
}

// DescribeJoiningReplica says how far a replica with a new pod is. Its state is "lost" until its server responds.
func DescribeJoiningReplica(replica *v1alpha1.ReplicaStatus) string {
	text := replica.Name + " is " + replica.State
	if replica.State == string(ag.StateLost) {
		text = "waiting for " + replica.Name + " to respond"
	}

	if !replica.Reachable && replica.State != string(ag.StateLost) && replica.Message != "" {
		text += ": " + replica.Message
	}

	return text
}
