package status

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
)

func TestWorkRunningOn_HasNoRolloutForARefusedImage(t *testing.T) {
	t.Parallel()

	const refusal = "the image cannot be pulled"

	for message, want := range map[string]int{refusal: 0, "1 of 3 pods updated": 1} {
		group := &v1alpha1.SQLServerAvailabilityGroup{}
		group.Status.ReplicaStatuses = []v1alpha1.ReplicaStatus{{Outdated: want > 0}}
		group.Status.Conditions = []metav1.Condition{
			{Type: v1alpha1.ConditionImageReady, Status: metav1.ConditionFalse, Message: refusal},
			{
				Type:    v1alpha1.ConditionRollingChange,
				Status:  metav1.ConditionTrue,
				Reason:  v1alpha1.ReasonRolloutWaits,
				Message: message,
			},
		}

		if got := workRunningOn(group, nil, nil); len(got) != want {
			t.Errorf("%s: got %+v", message, got)
		}
	}
}

func TestDistinctWork_NamesAPlannedRestartOnce(t *testing.T) {
	t.Parallel()

	doc := Document{goesAsPlanned: true}
	doc.Running = []Work{{Kind: running.Restart}, {Kind: running.Rollout}, {Kind: running.PodReplacement}}

	if diff := cmp.Diff([]Work{{Kind: running.Restart}}, doc.DistinctWork()); diff != "" {
		t.Error(diff)
	}
}
