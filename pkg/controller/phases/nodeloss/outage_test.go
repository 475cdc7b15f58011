package nodeloss

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// addNotReadyNodes adds nodes that stopped being Ready that long ago.
func addNotReadyNodes(f *Facts, count int, ago time.Duration, taints ...corev1.Taint) {
	condition := corev1.NodeCondition{
		Type:               corev1.NodeReady,
		Status:             corev1.ConditionUnknown,
		LastTransitionTime: metav1.NewTime(f.Now.Add(-ago)),
	}

	for range count {
		f.AllNodes = append(f.AllNodes, corev1.Node{
			ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("spare-", len(f.AllNodes))},
			Spec:       corev1.NodeSpec{Taints: taints},
			Status:     corev1.NodeStatus{Conditions: []corev1.NodeCondition{condition}},
		})
	}

	f.Nodes["a"] = &f.AllNodes[0]
}

// loseNode records what the instance at rest records, and then has its node NotReady for long enough.
func loseNode(f *Facts) {
	decision := Decide(*f)
	f.LastPod = decision.Record
	f.Mounts = decision.Mounts

	f.Nodes["a"].Status.Conditions[0].Status = corev1.ConditionUnknown
	f.Nodes["a"].Status.Conditions[0].LastTransitionTime = metav1.NewTime(f.Now.Add(-time.Minute))
	f.Manager = ag.ManagerStatus{}
	f.NotReadyFor = time.Minute
}

func TestDecide_OnlyNodesThatWereLostRecentlyPreventAMove(t *testing.T) {
	shutDown := []corev1.Taint{{Key: "node.cloudprovider.kubernetes.io/shutdown"}}
	outOfService := []corev1.Taint{{Key: corev1.TaintNodeOutOfService}}

	for name, test := range map[string]struct {
		ago    time.Duration
		taints []corev1.Taint
		moves  bool
	}{
		"parked for days":          {ago: 72 * time.Hour, moves: true},
		"parked a minute ago":      {ago: time.Minute, taints: shutDown, moves: true},
		"confirmed to be off":      {ago: time.Minute, taints: outOfService, moves: true},
		"lost with the instance's": {ago: time.Minute},
		"lost ten minutes ago":     {ago: 10 * time.Minute},
	} {
		f := runningInstance()
		addNotReadyNodes(&f, 15, test.ago, test.taints...)
		loseNode(&f)

		if decision := Decide(f); decision.ForceDeletePod != test.moves {
			t.Errorf("%s: moves is %t, want %t: %s", name, decision.ForceDeletePod, test.moves, decision.Obstacle)
		}
	}
}

func TestDecide_TheObstacleAtRestIsThatOfTheMove(t *testing.T) {
	changes := []func(*Facts){
		func(f *Facts) { addNotReadyNodes(f, 1, time.Minute) },
		func(f *Facts) { addNotReadyNodes(f, 2, time.Minute) },
		func(f *Facts) { addNotReadyNodes(f, 15, 72*time.Hour) },
		func(f *Facts) { f.AllNodes[1].Spec.Unschedulable = true },
		func(f *Facts) { f.WhyBlocked = "the instance is paused" },
		func(f *Facts) { f.Classes["disk"].Annotations = nil },
		func(f *Facts) { f.Volumes[0].PV.Spec.CSI = nil },
		func(f *Facts) {
			for _, name := range []string{"c", "d"} {
				ready := f.AllNodes[1].DeepCopy()
				ready.Name = name
				f.AllNodes = append(f.AllNodes, *ready)
			}

			f.Nodes["a"] = &f.AllNodes[0]
		},
	}

	for subset := range 1 << len(changes) {
		f := runningInstance()
		for i, change := range changes {
			if subset&(1<<i) != 0 {
				change(&f)
			}
		}

		atRest := Decide(f)
		loseNode(&f)
		afterLoss := Decide(f)

		if atRest.Obstacle != afterLoss.Obstacle {
			t.Fatalf("changes %b: %q at rest, but %q after the loss", subset, atRest.Obstacle, afterLoss.Obstacle)
		}

		if afterLoss.ForceDeletePod != (atRest.Obstacle == "") {
			t.Fatalf("changes %b: moves is %t with the obstacle %q", subset, afterLoss.ForceDeletePod, atRest.Obstacle)
		}
	}
}
