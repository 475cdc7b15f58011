package status

import (
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// withLagging adds to the verdict for Healthy the replicas that get no readers because of their lag. That is separate
// from judgeHealthy, because a rollout or a drain must not wait for these replicas.
func withLagging(f GroupFacts, healthy Verdict) Verdict {
	var lagging []string
	for i := range f.Report.Snapshot.Replicas {
		replica := &f.Report.Snapshot.Replicas[i]
		if text := lagText(f, replica); text != "" {
			lagging = append(lagging, text)
		}
	}

	switch {
	case len(lagging) == 0:
		return healthy
	case healthy.status == metav1.ConditionTrue:
		return falseVerdict(v1alpha1.ReasonReplicasBehind, strings.Join(lagging, "; "))
	}

	healthy.message += "; " + strings.Join(lagging, "; ")

	return healthy
}

// lagText returns the message for a secondary that the read Service leaves out because of its lag, or "".
func lagText(f GroupFacts, replica *ag.Replica) string {
	limit := f.Group.Spec.ReadOnlyListener.MaxLagSeconds
	pod := f.Scope.Pods[replica.Name]

	lagIsLimited := limit != nil && *limit > 0 && f.Group.ReadOnlyListenerEnabled()
	isReadableSecondary := replica.Readable && replica.SeenByPrimary != nil && replica.Local.Role == ag.RoleSecondary
	if !lagIsLimited || !isReadableSecondary {
		return ""
	}

	if caughtUp, _ := isReplicaCaughtUp(f, replica); !caughtUp || pod.Labels[v1alpha1.LabelServesReads] == "true" {
		return ""
	}

	text := func(seconds int64) string {
		return fmt.Sprintf(
			"%s"+advice.FellBehind+"%ds behind, and Service %s does not route to it (maxLagSeconds is %d)",
			replica.Name, seconds, f.Group.ReadOnlyListenerName(), *limit,
		)
	}
	storedMessage := FindCondition(f.Group.Status.Conditions, v1alpha1.ConditionHealthy).Message

	lag, _ := ag.WorstLag(replica.SeenByPrimary.Databases)
	shownSeconds := int64(*limit)
	if lag <= shownSeconds {
		// The replica has caught up, but the Service routes to it again only a little later.
		if strings.Contains(storedMessage, replica.Name+advice.FellBehind) {
			return text(shownSeconds)
		}

		return ""
	}

	// The message shows the limit, doubled as often as the lag allows. A figure stays until it is wrong or far too low,
	// so that a fluctuating lag does not write the status again and again.
	for 2*shownSeconds < lag {
		shownSeconds *= 2
	}

	if strings.Contains(storedMessage, text(shownSeconds/2)) {
		return text(shownSeconds / 2)
	}

	return text(shownSeconds)
}
