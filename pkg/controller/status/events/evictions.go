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
	// frequentEvictionCount switchovers within frequentEvictionWindow are a pattern. A rollout needs one.
	frequentEvictionCount  = 3
	frequentEvictionWindow = time.Hour
)

// repeatedEvictions returns a warning if the newest switchover is new, and is one of several within a short time that
// an eviction or deletion of the primary's pod has caused. Both histories have the newest change first.
func repeatedEvictions(before, after []v1alpha1.RoleChange) []Event {
	if len(after) == 0 || !wasCausedByEviction(after[0]) {
		return nil
	}

	newest := after[0]

	isNewest := func(c v1alpha1.RoleChange) bool { return c.Epoch == newest.Epoch && wasCausedByEviction(c) }
	if slices.ContainsFunc(before, isNewest) {
		return nil // an earlier pass has seen this switchover
	}

	count := 0
	for _, c := range after {
		if wasCausedByEviction(c) && newest.StartedAt.Sub(c.StartedAt.Time) <= frequentEvictionWindow {
			count++
		}
	}

	if count < frequentEvictionCount {
		return nil
	}

	return []Event{{
		Kind:   corev1.EventTypeWarning,
		Reason: eventPrimaryMovesOften,
		Note: fmt.Sprintf("the primary's pod was evicted or deleted %d times within an hour, "+
			"and each switchover interrupted writes. "+
			`If an autoscaler or a descheduler evicts it, exempt the pods in spec.podAnnotations, `+
			`for example with cluster-autoscaler.kubernetes.io/safe-to-evict: "false" `+
			`or karpenter.sh/do-not-disrupt: "true"`, count),
	}}
}

// wasCausedByEviction reports whether someone other than the operator has caused a switchover by evicting
// or deleting the primary's pod.
func wasCausedByEviction(c v1alpha1.RoleChange) bool {
	return c.Result == ag.ChangeDone &&
		strings.Contains(c.Cause, advice.PodTerminating(c.From)) &&
		!strings.Contains(c.Cause, advice.EndedByOperator)
}
