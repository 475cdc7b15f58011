package change

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Condition returns a condition of the group. Its status is Unknown if the operator has not set it.
func Condition(g *v1alpha1.SQLServerAvailabilityGroup, t string) metav1.Condition {
	if c := meta.FindStatusCondition(g.Status.Conditions, t); c != nil {
		return *c
	}

	return metav1.Condition{Type: t, Status: metav1.ConditionUnknown}
}

// DataReplicas counts the replicas that hold databases.
func DataReplicas(g *v1alpha1.SQLServerAvailabilityGroup) int {
	n := 0
	for _, r := range g.Replicas() {
		if r.AvailabilityMode != v1alpha1.ConfigurationOnly {
			n++
		}
	}

	return n
}

// Rolling reports the progress of a rollout: replicas that have caught up with their new pod,
// the switchover, and what is in progress. It returns the current primary.
func Rolling(t *Progress, g *v1alpha1.SQLServerAvailabilityGroup, order []string, was string) string {
	t.Operation(g)

	if p := g.Status.PrimaryReplica; p != "" && was != "" && p != was {
		t.Done("%s promoted", p)
	}

	for _, name := range order {
		if IsSynchronized(StatusOf(g, name)) {
			t.Done("%s caught up with its new pod", name)
		}
	}

	if Operation(g) == nil {
		switch c := Condition(g, v1alpha1.ConditionRollingChange); {
		case c.Status == metav1.ConditionTrue:
			t.Step("%s", c.Message)
		case g.Status.Reason != "":
			t.Step("%s", g.Status.Reason)
		}
	}

	return g.Status.PrimaryReplica
}

// RolledOut reports whether the condition RollingChange says that no rollout is in progress.
func RolledOut(c metav1.Condition) bool {
	return c.Status == metav1.ConditionFalse || c.Reason == v1alpha1.ReasonDrainWaits
}

// Joining says how far a replica with a new pod is. Its state is "lost" until its server responds.
func Joining(r *v1alpha1.ReplicaStatus) string {
	text := r.Name + " is " + r.State
	if r.State == "lost" {
		text = "waiting for " + r.Name + " to respond"
	}

	if !r.Reachable && r.State != "lost" && r.Message != "" {
		text += ": " + r.Message
	}

	return text
}
