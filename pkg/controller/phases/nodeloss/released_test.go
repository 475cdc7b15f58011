package nodeloss

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

const releasedChildren = "objects/children.yaml"

func TestReleased_AStorageClassStillConfirmsThatADetachFences(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.4.0", "storage classes", func(_ *testing.T, r *released.Release) {
		class := released.Object[storagev1.StorageClass](r, releasedChildren, "StorageClass", "fencing")
		facts := Facts{Classes: map[string]*storagev1.StorageClass{class.Name: class}}

		if obstacle := facts.whyDetachProvesNothing(class.Name); obstacle != "" {
			r.Broken("annotation detach-fences", "instances do not move any more: "+obstacle)
		}
	})
}

// The instance mover has left node4, which is still down. The test takes its new pod back to before it got a node.
func TestReleased_APodThatAvoidsTheLostNodeIsKept(t *testing.T) {
	t.Parallel()
	released.CheckSince(t, "0.4.0", "avoided nodes", func(t *testing.T, r *released.Release) {
		const claimKind = "PersistentVolumeClaim"
		claim := released.Object[corev1.PersistentVolumeClaim](r, releasedChildren, claimKind, "data-mover-0")

		mounts, err := workload.ParseMounts(claim)
		if err != nil {
			t.Fatal(err)
		}

		pod := released.Object[corev1.Pod](r, releasedChildren, "Pod", "mover-0")
		pod.Spec.NodeName = ""

		lostMounts := slices.DeleteFunc(mounts, func(m workload.Mount) bool { return m.Node != "node4" })

		facts := Facts{Pod: pod, Mounts: lostMounts, Nodes: map[string]*corev1.Node{"node4": {}}}
		if len(facts.nodesWithStaleMounts()) == 0 {
			r.Broken("annotation mounts", "the lost node counts as safe")
		}

		if Decide(facts).DeleteUnscheduledPod {
			r.Broken("annotation avoids", "the pod counts as one that avoids other nodes, and is deleted")
		}
	})
}
