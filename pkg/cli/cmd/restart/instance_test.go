package restart

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestInstanceStep_NamesWhatTheRestartWaitsFor(t *testing.T) {
	t.Parallel()

	for reason, want := range map[string]string{
		v1alpha1.ReasonRolloutWaits:      "its volume is being deleted",
		v1alpha1.ReasonRolloutInProgress: "starting",
	} {
		i := &v1alpha1.SQLServerInstance{}

		i.Status.Reason = "starting"
		i.Status.Conditions = []metav1.Condition{{
			Type:    v1alpha1.ConditionRollingChange,
			Status:  metav1.ConditionTrue,
			Reason:  reason,
			Message: "its volume is being deleted",
		}}
		if got := describeInstanceProgress(i); got != want {
			t.Errorf("%s: %q, want %q", reason, got, want)
		}
	}
}
