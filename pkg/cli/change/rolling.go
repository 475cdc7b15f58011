package change

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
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

// DescribeJoiningReplica says how far a replica with a new pod is. Its state is "lost" until its server responds.
func DescribeJoiningReplica(replica *v1alpha1.ReplicaStatus) string {
	text := replica.Name + " is " + replica.State
	if replica.State == "lost" {
		text = "waiting for " + replica.Name + " to respond"
	}

	if !replica.Reachable && replica.State != "lost" && replica.Message != "" {
		text += ": " + replica.Message
	}

	return text
}
