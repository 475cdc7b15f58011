package running

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

func TestASuspendedCopyMakesOnlyItsOwnSeedingIdle(t *testing.T) {
	t.Parallel()

	group := &v1alpha1.SQLServerAvailabilityGroup{}
	group.Status.Blocks = []v1alpha1.CurrentBlock{{Replica: "shop-1", WaitsFor: v1alpha1.WaitsForUser}}
	group.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionRecoveryBlocked, Status: metav1.ConditionTrue, Reason: "CopySuspended"},
	}

	for replica, wantIdle := range map[string]bool{"shop-1": true, "shop-2": false} {
		if work := workOfReplica(Facts{Server: server.Of(group)}, replica, "seeding"); work[0].Idle != wantIdle {
			t.Errorf("%s: idle is %t", replica, work[0].Idle)
		}
	}
}

func TestARefusedClosureIsNoWork(t *testing.T) {
	t.Parallel()

	closure := v1alpha1.Closure{ID: "a", Stage: v1alpha1.ClosureBegun}

	for refusal, want := range map[string]int{"": 1, "retired is RESTORING": 0} {
		group := &v1alpha1.SQLServerAvailabilityGroup{}
		group.Annotations = map[string]string{v1alpha1.AnnotationClosed: closure.String()}
		group.Status.Backup = &v1alpha1.BackupStatus{Closure: &v1alpha1.ClosureStatus{ID: "a", Refusal: refusal}}

		if work := workOfServer(server.Of(group)); len(work) != want {
			t.Errorf("refusal %q: %+v", refusal, work)
		}
	}
}

func TestARefusedImageOfAnInstanceIsNoWork(t *testing.T) {
	t.Parallel()

	instance := &v1alpha1.SQLServerInstance{}
	instance.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionImageReady, Status: metav1.ConditionFalse, Message: "no such image"},
		{Type: v1alpha1.ConditionRollingChange, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonRolloutWaits},
	}

	if !IsRolloutHeldByImage(server.Of(instance)) {
		t.Error("a rollout seems to run")
	}
}
