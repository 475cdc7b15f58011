package status

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/scaling"
)

// judgeScaling returns the verdict for RollingChange while replicas are removed or added, and whether that is so.
func judgeScaling(f GroupFacts) (Verdict, bool) {
	was := FindCondition(f.Group.Status.Conditions, v1alpha1.ConditionRollingChange)
	scaled := was.Status == metav1.ConditionTrue &&
		(was.Reason == v1alpha1.ReasonScalingInProgress || was.Reason == v1alpha1.ReasonScalingWaits)
	if f.Report == nil || !f.Initialized() {
		return trueVerdict(was.Reason, was.Message), scaled
	}

	g := f.Report.Scaling()
	if x := g.Next(); x.Replica != "" {
		return judgeRemoval(f, x), true
	}

	if n := len(f.Report.Policy.Replicas); len(f.Scope.Server.Replicas) > n {
		return trueVerdict(was.Reason, was.Message), scaled // the upkeep has not seen the removal yet
	}

	for _, pod := range f.Scope.Retiring {
		if pod.DeletionTimestamp != nil && f.Now.After(pod.DeletionTimestamp.Time) {
			continue // its node does not respond; Kubernetes deletes it when the node is back or gone
		}

		return trueVerdict(v1alpha1.ReasonScalingInProgress, "removing "+pod.Name+": waiting for its pod to stop"), true
	}

	if len(f.Scope.Outdated) > 0 {
		return Verdict{}, false
	}

	if name := g.Adding(); name != "" || (scaled && strings.HasPrefix(was.Message, advice.Adding)) {
		return judgeAddition(f)
	}

	return falseVerdict(v1alpha1.ReasonRolloutComplete, "every pod is up to date with the spec"), scaled
}

func judgeRemoval(f GroupFacts, x scaling.Removal) Verdict {
	for _, found := range f.Report.Decision.Findings {
		if x.Step == scaling.SwitchOver && found.NoSuccessor {
			x.Text = found.Message
			x.Blocked = true
		}
	}

	if why := agops.RemovalFailure(f.Report.Memory, x.Replica); why != "" && x.Step != scaling.Wait {
		x.Text = x.Text + " has failed and is tried again: " + why
		x.Blocked = true
	}

	if x.Blocked {
		return trueVerdict(v1alpha1.ReasonScalingWaits, "removing "+x.Replica+": "+x.Text)
	}

	return trueVerdict(v1alpha1.ReasonScalingInProgress, "removing "+x.Replica+": "+x.Text)
}

// judgeAddition returns the verdict about the lowest replica that has not caught up, and whether there is one.
func judgeAddition(f GroupFacts) (Verdict, bool) {
	for i := range f.Report.Snapshot.Replicas {
		r := &f.Report.Snapshot.Replicas[i]
		member := r.Mode == ag.ModeSynchronous && f.Report.Authority.Rule.Has(r.Name)
		if ok, why := isReplicaCaughtUp(f, r); !ok && (!member || i == len(f.Report.Snapshot.Replicas)-1) {
			return trueVerdict(v1alpha1.ReasonScalingInProgress,
				fmt.Sprintf(advice.Adding+"%s: %s", r.Name, asClause(why))), true
		}
	}

	return falseVerdict(v1alpha1.ReasonRolloutComplete, "every pod is up to date with the spec"), true
}

// asClause gives a text of isReplicaCaughtUp its subject.
func asClause(why string) string {
	if strings.HasPrefix(why, "database ") {
		return why
	}

	return "it " + why
}

// judgeRetainedCopies returns the verdict for RecoveryBlocked if a replica cannot join because of a copy on
// its retained volume.
func judgeRetainedCopies(f GroupFacts) (Verdict, bool) {
	primary := f.Report.Snapshot.Find(f.Holder())
	if primary == nil {
		return Verdict{}, false
	}

	for _, d := range primary.Local.Databases {
		if replica, reason, _ := agops.KeptFrom(f.Report.Memory, d.Name); reason == ag.ReasonCopyInTheWay &&
			f.Report.Memory.Returning(replica) {
			return trueVerdict(v1alpha1.ReasonCopyInTheWay, fmt.Sprintf("the volume of %s is from before its removal, "+
				"and its copy of database %s cannot follow the primary. "+
				"If you need nothing on that volume: %s",
				replica, d.Name, advice.For(f.Group.Namespace, f.Group.Name).Reinit(replica))), true
		}
	}

	return Verdict{}, false
}

// onlyCurrentReplicas returns the names that are replicas of the group. The Lease also remembers removed ones.
func onlyCurrentReplicas(f GroupFacts, names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !slices.Contains(f.Scope.Server.Replicas, name)
	})
}
