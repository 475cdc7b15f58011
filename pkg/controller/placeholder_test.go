package controller

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/karpenter"
)

// withKarpenter is a client of a cluster that has Karpenter's CRDs.
type withKarpenter struct{ client.Client }

func (c withKarpenter) RESTMapper() meta.RESTMapper {
	version := schema.GroupVersion{Group: "karpenter.sh", Version: "v1"}
	nodePools := meta.NewDefaultRESTMapper([]schema.GroupVersion{version})
	nodePools.Add(version.WithKind("NodePool"), meta.RESTScopeRoot)

	return meta.MultiRESTMapper{nodePools, c.Client.RESTMapper()}
}

// moveWithoutRoom moves the instance, and reports as the scheduler that no node has room for its new pod.
func (s *instanceOnThreeNodes) moveWithoutRoom() {
	s.t.Helper()

	s.loseNode()
	s.after(30)
	s.detach(s.attachments...)
	s.after(15)
	s.has("a pod that avoids the old node")

	s.a.podStatus(s.t, s.pod(), func(status *corev1.PodStatus) {
		status.Conditions = []corev1.PodCondition{
			{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable},
		}
	})
	s.after(0)
}

// placeholders returns the pods besides the instance's own. It fails unless Karpenter adds a node for each.
func (s *instanceOnThreeNodes) placeholders(want int) []corev1.Pod {
	s.t.Helper()

	var all corev1.PodList
	s.must(s.List(s.t.Context(), &all, client.InNamespace(s.ns)))

	others := slices.DeleteFunc(all.Items, func(pod corev1.Pod) bool { return pod.Name == "db-0" })
	if len(others) != want {
		s.t.Fatalf("%d pods ask Karpenter for a node, want %d", len(others), want)
	}

	for i := range others {
		s.must(karpenter.Check(&others[i]))
	}

	return others
}

func TestKarpenter_IsAskedForANodeThatTheMovedPodCanUse(t *testing.T) {
	s := newInstanceOnThreeNodes(t)
	s.Client = withKarpenter{s.Client}

	s.moveWithoutRoom()
	first := s.placeholders(1)[0]

	// The old node returns with room and with its stale mount. The first placeholder keeps the second away from it.
	s.returnNode("boot")
	s.a.run(t, s.ns, first.Name, s.nodes[0])
	s.after(15)
	second := s.placeholders(2)[1]

	s.restartController()
	s.a.run(t, s.ns, second.Name, s.nodes[1])
	s.after(30)
	s.placeholders(0)
	s.has("a pod that avoids the old node")

	// Another pod has taken the room.
	s.after(45)
	s.placeholders(1)

	s.a.run(t, s.ns, "db-0", s.nodes[1])
	s.after(0)
	s.placeholders(0)
}

func TestKarpenter_IsAskedForANodeWhenTheLostOneWasTheOnlyOne(t *testing.T) {
	s := newInstanceOnThreeNodes(t)
	s.Client = withKarpenter{s.Client}

	for _, node := range s.nodes[1:] {
		s.patch(&corev1.Node{}, node, `{"spec":{"unschedulable":true}}`)
	}

	s.after(30)
	s.placeholders(0)

	s.loseNode()
	s.after(15)
	s.placeholders(0)
	s.after(15)
	s.placeholders(1)
	s.has("the old pod")

	s.patch(&corev1.Node{}, s.nodes[1], `{"spec":{"unschedulable":false}}`)
	s.after(0)
	s.placeholders(0)
	s.has("no pod")
}

func TestKarpenter_AQuotaThatRefusesThePlaceholderIsTold(t *testing.T) {
	s := newInstanceOnThreeNodes(t)
	s.Client = withKarpenter{s.Client}
	s.moveWithoutRoom()

	quota := &corev1.ResourceQuota{}
	quota.Namespace = s.ns
	quota.Name = "one-pod"
	s.must(s.Create(t.Context(), quota))
	s.must(s.Status().Patch(t.Context(), quota,
		client.RawPatch(client.Merge.Type(), []byte(`{"status":{"hard":{"pods":"1"},"used":{"pods":"1"}}}`))))

	s.must(s.Delete(t.Context(), &s.placeholders(1)[0]))
	s.after(0)
	s.says(v1alpha1.ConditionAvailable, "exceeded quota")
}

func TestKarpenter_WithoutItAMoveCreatesNoOtherPod(t *testing.T) {
	s := newInstanceOnThreeNodes(t)

	s.moveWithoutRoom()
	s.placeholders(0)
}
