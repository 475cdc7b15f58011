package lostvolumes

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

func TestPVCsGoOnlyIfTheGroupIsKnownToHaveAllThatIsOnThem(t *testing.T) {
	t.Parallel()

	for says, entries := range map[string][]v1alpha1.Unreplicated{
		"which it has not reported": nil,
		"has database scratch":      {{Replica: "shop-2", Databases: []string{"scratch"}}},
		"has job nightly":           {{Replica: "shop-2", Objects: []string{"job nightly"}}},
	} {
		t.Run(says, func(t *testing.T) {
			t.Parallel()

			w := newUnobservedGroup(t)
			w.group.Spec.AutomaticReseed = true
			w.group.Status.Unreplicated = entries
			w.pass()
			w.deleteNode()
			w.pass()
			w.clock.SetTime(statustest.Now.Add(NodeGracePeriod))
			w.expect(says, true, "data", "log", "tempdb")

			w.group.Status.Unreplicated = []v1alpha1.Unreplicated{{Replica: "shop-2", ObjectsCompared: true}}
			w.expect("is replacing", false, "tempdb")
		})
	}
}

func TestARunningPodWithADeletedPVCStaysForWhatOnlyItHas(t *testing.T) {
	t.Parallel()

	group, _, _ := statustest.HealthyGroup()
	group.Status.Unreplicated = []v1alpha1.Unreplicated{{Replica: "shop-2", Databases: []string{"orders_before_1"}}}

	for phase, want := range map[corev1.PodPhase]step{corev1.PodRunning: stepNone, corev1.PodPending: stepDeletePod} {
		loss := &scope.LostVolume{Pod: &corev1.Pod{Status: corev1.PodStatus{Phase: phase}}}
		if got := planStep(group, "shop-2", loss, true, agops.Hold{}, statustest.Now); got != want {
			t.Errorf("a pod that is %s gets step %d, want %d: %s", phase, got, want, loss.Next)
		}
	}
}
