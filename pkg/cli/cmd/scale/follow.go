package scale

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// whyScalingPending returns what the scaling is waiting for, or "" if it is complete. A removal does not wait for
// replicas that stay.
func whyScalingPending(g *v1alpha1.SQLServerAvailabilityGroup, removal bool) string {
	c := change.Condition(g, v1alpha1.ConditionRollingChange)

	scaling := c.Status == metav1.ConditionTrue &&
		(c.Reason == v1alpha1.ReasonScalingInProgress || c.Reason == v1alpha1.ReasonScalingWaits)
	names := g.ReplicaNames()
	switch {
	case len(names) > len(g.Spec.Replicas) && !scaling:
		return "waiting for the operator to remove " + names[len(names)-1]
	case scaling && (removal || len(names) > len(g.Spec.Replicas)):
		return c.Message
	case removal:
		return ""
	}

	for _, name := range names {
		switch s := change.StatusOf(g, name); {
		case isCaughtUp(s):
		case change.Condition(g, v1alpha1.ConditionRecoveryBlocked).Status == metav1.ConditionTrue:
			return change.Condition(g, v1alpha1.ConditionRecoveryBlocked).Message
		case s != nil && s.State != "":
			return change.Joining(s)
		default:
			return name + " is being created"
		}
	}

	return ""
}

// isCaughtUp is InStep without the rollout, which can wait for a person.
func isCaughtUp(s *v1alpha1.ReplicaStatus) bool {
	if s == nil {
		return false
	}

	current := *s
	current.Outdated = false

	return change.IsSynchronized(&current)
}

// followScaling waits until the replicas that leave are gone, or the new ones are synchronized. before is the
// group as the user saw it.
func (o *Options) followScaling(ctx context.Context, r *change.Result, before *v1alpha1.SQLServerAvailabilityGroup) error {
	t := o.StartProgress(r)
	defer t.Stop()
	t.Done("%s requested", humanize.Count(o.Replicas, "replica"))
	removal := o.Replicas < len(before.Replicas())

	return o.Follow(ctx, t, func(g *v1alpha1.SQLServerAvailabilityGroup) (bool, error) {
		if n := len(g.Spec.Replicas); n != o.Replicas {
			return false, exit.Errorf(exit.Conflict, "if Git manages the group, change spec.replicas there first",
				"another change has set spec.replicas of %s to %s", o.Name, humanize.Count(n, "replica"))
		}

		if g.Status.ObservedGeneration < g.Generation {
			t.Step("waiting for the operator to accept the request")
			return false, nil
		}

		if !o.Wait {
			t.Done("accepted; the operator continues in the background")
			r.Result = change.ResultRunning

			return true, nil
		}

		printChanges(t, before, g)

		if what := whyScalingPending(g, removal); what != "" {
			t.Step("%s", what)
			return false, nil
		}

		if removal {
			t.Done("scaled to %s", humanize.Count(o.Replicas, "replica"))
		} else {
			t.Done("scaled to %s, all caught up", humanize.Count(o.Replicas, "replica"))
		}

		if r.Result == "" {
			r.Result = change.ResultDone
		}

		return true, nil
	})
}

// printChanges reports what has happened since the user saw the group.
func printChanges(t *change.Progress, before, now *v1alpha1.SQLServerAvailabilityGroup) {
	if p := now.Status.PrimaryReplica; p != "" &&
		before.Status.PrimaryReplica != "" &&
		p != before.Status.PrimaryReplica {
		t.Done("%s promoted", p)
	}

	for _, name := range slices.Backward(before.ReplicaNames()) {
		if !slices.Contains(now.ReplicaNames(), name) {
			t.Done("%s removed; its volumes are kept", name)
		}
	}
}
