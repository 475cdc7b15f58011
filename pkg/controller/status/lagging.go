package status

import (
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// withLagging adds to the verdict for Healthy the replicas that get no readers because of their lag. It is no part of
// healthy, because a rollout or a drain must not wait for them.
func withLagging(f GroupFacts, v Verdict) Verdict {
	var lagging []string
	for i := range f.Report.Snapshot.Replicas {
		r := &f.Report.Snapshot.Replicas[i]
		if text := lagText(f, r); text != "" {
			lagging = append(lagging, text)
		}
	}

	switch {
	case len(lagging) == 0:
		return v
	case v.status == metav1.ConditionTrue:
		return falseVerdict(v1alpha1.ReasonReplicasBehind, strings.Join(lagging, "; "))
	}

	v.message += "; " + strings.Join(lagging, "; ")

	return v
}

// lagText says that a replica is out of the read Service for its lag, or is "". The figure is the limit, doubled as
// often as the lag allows. It stays until it is wrong or far too low, so that a lag that wavers writes no status.
func lagText(f GroupFacts, r *ag.Replica) string {
	limit := f.Group.Spec.ReadOnlyListener.MaxLagSeconds
	pod := f.Scope.Pods[r.Name]
	if limit == nil ||
		*limit <= 0 ||
		!f.Group.ReadOnlyListenerEnabled() ||
		!r.Readable ||
		r.Remote == nil ||
		r.Local.Role != ag.RoleSecondary {
		return ""
	}

	if ok, _ := isReplicaCaughtUp(f, r); !ok || pod.Labels[v1alpha1.LabelServesReads] == "true" {
		return ""
	}

	text := func(seconds int64) string {
		return fmt.Sprintf(
			"%s"+advice.FellBehind+"%ds behind, and Service %s does not route to it (maxLagSeconds is %d)",
			r.Name, seconds, f.Group.ReadOnlyListenerName(), *limit,
		)
	}
	before := FindCondition(f.Group.Status.Conditions, v1alpha1.ConditionHealthy).Message

	lag, _ := ag.WorstLag(r.Remote.Databases)
	shown := int64(*limit)
	if lag <= shown {
		if strings.Contains(before, r.Name+advice.FellBehind) { // the Service takes it back a little later
			return text(shown)
		}

		return ""
	}

	for 2*shown < lag {
		shown *= 2
	}

	if strings.Contains(before, text(shown/2)) {
		return text(shown / 2)
	}

	return text(shown)
}
