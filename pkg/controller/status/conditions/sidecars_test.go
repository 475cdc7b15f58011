package conditions

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestFailingSidecar_IsAFaultThatStallsAfterAWhile(t *testing.T) {
	t.Parallel()

	const stops, fails = v1alpha1.ReasonSidecarStopsRollout, v1alpha1.ReasonSidecarFailing

	now := time.Date(2026, 8, 22, 8, 0, 0, 0, time.UTC)
	stalled := []string{"Degraded", "Stalled"}
	degraded := []string{"Degraded", "Reconciling"}
	changing := []string{"Degraded", "Progressing", "Reconciling"}

	for name, c := range map[string]struct {
		reason, rollout string
		failsFor        time.Duration
		want            []string
	}{
		"it has just stopped a rollout": {reason: stops, rollout: v1alpha1.ReasonRolloutWaits, want: changing},
		"it has just failed":            {reason: fails, want: degraded},
		"it keeps failing":              {reason: fails, failsFor: 6 * time.Minute, want: stalled},
		"it keeps stopping a rollout": {
			reason:   stops,
			rollout:  v1alpha1.ReasonRolloutWaits,
			failsFor: 6 * time.Minute,
			want:     stalled,
		},
		"a correction is rolled out": {
			reason:   fails,
			rollout:  v1alpha1.ReasonRolloutWaits,
			failsFor: time.Hour,
			want:     changing,
		},
		"a correction waits for its window": {
			reason:   fails,
			rollout:  v1alpha1.ReasonRestartScheduled,
			failsFor: time.Hour,
			want:     degraded,
		},
	} {
		given := []metav1.Condition{{
			Type:               v1alpha1.ConditionSidecarsReady,
			Status:             metav1.ConditionFalse,
			Reason:             c.reason,
			LastTransitionTime: metav1.NewTime(now.Add(-c.failsFor)),
		}}
		if c.rollout != "" {
			given = append(given,
				metav1.Condition{
					Type:   v1alpha1.ConditionRollingChange,
					Status: metav1.ConditionTrue,
					Reason: c.rollout,
				})
		}

		group := v1alpha1.SQLServerAvailabilityGroupStatus{
			Phase:      v1alpha1.PhaseHealthy,
			Conditions: slices.Clone(given),
		}
		SummarizeGroup(&group, given, now)

		if diff := cmp.Diff(c.want, trueDerivedConditions(group.Conditions)); diff != "" {
			t.Errorf("a group, %s (-want +got):\n%s", name, diff)
		}

		instance := v1alpha1.SQLServerInstanceStatus{Phase: v1alpha1.PhaseRunning, Conditions: slices.Clone(given)}
		SummarizeInstance(&instance, &v1alpha1.SQLServerInstance{}, given, now)

		if diff := cmp.Diff(c.want, trueDerivedConditions(instance.Conditions)); diff != "" {
			t.Errorf("an instance, %s (-want +got):\n%s", name, diff)
		}
	}
}

func trueDerivedConditions(list []metav1.Condition) (types []string) {
	for _, condition := range list {
		if IsDerived(condition.Type) && condition.Status == metav1.ConditionTrue {
			types = append(types, condition.Type)
		}
	}

	slices.Sort(types)

	return types
}
