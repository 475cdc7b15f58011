package events

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	eventPrimaryMovesOften = "PrimaryMovesOften"
	// oftenCount switchovers within oftenWindow are a pattern. A rollout needs one.
	oftenCount  = 3
	oftenWindow = time.Hour
)

// repeatedEvictions returns a warning for each switchover that continues a series which the end of the
// primary's pod has caused.
// The history has the newest change first.
func repeatedEvictions(before, after []v1alpha1.RoleChange) []Event {
	if len(after) == 0 || !podEnded(after[0]) {
		return nil
	}

	newest := after[0]
	if slices.ContainsFunc(before, func(c v1alpha1.RoleChange) bool { return c.Epoch == newest.Epoch && podEnded(c) }) {
		return nil
	}

	n := 0
	for _, c := range after {
		if podEnded(c) && newest.StartedAt.Sub(c.StartedAt.Time) <= oftenWindow {
			n++
		}
	}

	if n < oftenCount {
		return nil
	}

	return []Event{{
		Kind:   corev1.EventTypeWarning,
		Reason: eventPrimaryMovesOften,
		Note: fmt.Sprintf("the primary's pod was evicted or deleted %d times within an hour, "+
			"and each switchover interrupted writes. "+
			`If an autoscaler or a descheduler evicts it, exempt the pods in spec.podAnnotations, for example with cluster-autoscaler.kubernetes.io/safe-to-evict: "false" `+
			`or karpenter.sh/do-not-disrupt: "true"`, n),
	}}
}

// podEnded reports whether someone other than the operator has caused a switchover by ending the primary's pod.
func podEnded(c v1alpha1.RoleChange) bool {
	return c.Result == ag.ChangeDone &&
		strings.Contains(c.Cause, advice.PodTerminating(c.From)) &&
		!strings.Contains(c.Cause, advice.EndedByOperator)
}
