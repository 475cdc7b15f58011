package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

// drainTimeout is how long a drain is blocked before an event and the condition RollingChange say so. Every drain of
// several nodes is blocked for a moment, while the last evicted replica catches up.
const drainTimeout = 5 * time.Minute

// drainStatus returns status.drain, which says what happens to each pod on a node that is being drained. It returns nil
// if there is no such pod. The function whyStays returns why a replica cannot leave its node, or "" if it can.
func drainStatus(
	sc *scope.Scope,
	stored *v1alpha1.DrainStatus,
	now time.Time,
	whyStays func(replica string) string,
) *v1alpha1.DrainStatus {
	drain := &v1alpha1.DrainStatus{Reason: v1alpha1.ReasonNodeDraining}
	var texts []string
	for _, name := range sc.Server.Replicas {
		if !sc.IsOnDrainingNode(name) {
			continue
		}

		node := sc.Pods[name].Spec.NodeName
		if !slices.Contains(drain.Nodes, node) {
			drain.Nodes = append(drain.Nodes, node)
		}

		text := fmt.Sprintf("%s is on node %s, which is being drained", name, node)
		switch why := whyStays(name); {
		case sc.Pods[name].DeletionTimestamp != nil:
			text += ", and is stopping"
		case why != "":
			text = fmt.Sprintf("%s stays on node %s, which is being drained: %s", name, node, why)
			drain.BlockedSince = &metav1.Time{Time: now}
		case len(sc.Server.Replicas) == 1:
			text += ": writes stop when its pod is evicted, until SQL Server has started again"
		}

		texts = append(texts, text)
	}

	if len(texts) == 0 {
		return nil
	}

	drain.Message = strings.Join(texts, ". ")
	// A drain that was already blocked keeps its start time, and changes its reason after drainTimeout.
	if drain.BlockedSince != nil && stored != nil && stored.BlockedSince != nil {
		drain.BlockedSince = stored.BlockedSince
		if now.Sub(drain.BlockedSince.Time) >= drainTimeout {
			drain.Reason = v1alpha1.ReasonDrainWaits
		}
	}

	return drain
}

// whyStaysOnNode returns why a replica of a group cannot leave its node, or "" if it can.
func (f GroupFacts) whyStaysOnNode(replica string) string {
	switch {
	case len(f.Scope.Server.Replicas) == 1:
		return "" // nothing keeps the only replica on its node
	case f.Scope.Paused:
		return "the group is paused, so the primary does not move and an evicted pod is not recreated"
	}

	var causes []string
	if f.Report != nil && replica == f.Holder() && f.Report.Decision.PrimaryStays != "" {
		causes = append(causes, f.Report.Decision.PrimaryStays)
	}

	if why := f.Scope.EvictionsBlocked; why != "" && workload.Ready(f.Scope.Pods[replica]) {
		causes = append(causes, why)
	}

	return strings.Join(causes, "; ")
}

// withBlockedDrain sets the verdict for RollingChange to True if a node drain has been blocked for a long time. A
// verdict that is already True, as for a rollout, stays. It changes and returns the same map.
func withBlockedDrain(verdicts map[string]Verdict, drain *v1alpha1.DrainStatus) map[string]Verdict {
	blockedForLong := drain != nil && drain.Reason == v1alpha1.ReasonDrainWaits
	rollout := verdicts[v1alpha1.ConditionRollingChange]

	// Restarts that wait for their window would hide the drain for days.
	if blockedForLong && (rollout.status != metav1.ConditionTrue || rollout.reason == v1alpha1.ReasonRestartScheduled) {
		verdicts[v1alpha1.ConditionRollingChange] = trueVerdict(drain.Reason, drain.Message).
			asProblem(diagnosis.ChangeWaits)
	}

	return verdicts
}
