package desired

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/karpenter"
)

const volumeZone = "topology.ebs.csi.aws.com/zone"

// anyOf returns a selector with one term for each value of the label.
func anyOf(label string, values ...string) *corev1.NodeSelector {
	selector := &corev1.NodeSelector{}

	for _, value := range values {
		selector.NodeSelectorTerms = append(selector.NodeSelectorTerms, corev1.NodeSelectorTerm{
			MatchExpressions: []corev1.NodeSelectorRequirement{
				{Key: label, Operator: corev1.NodeSelectorOpIn, Values: []string{value}},
			},
		})
	}

	return selector
}

func TestKarpenter_AddsANodeForEachPodOrItsPlaceholder(t *testing.T) {
	t.Parallel()

	g := &v1alpha1.SQLServerAvailabilityGroup{}
	g.Spec.Replicas = []v1alpha1.AGReplicaSpec{{}, {}, {AvailabilityMode: v1alpha1.ConfigurationOnly}}

	for _, s := range []Server{For(g), For(&v1alpha1.SQLServerInstance{})} {
		moved := s.Pod(s.Replicas[0], PodOptions{Avoid: []string{"lost"}})
		if karpenter.Check(moved) == nil {
			t.Error("a pod that avoids a node needs no placeholder")
		}

		pods := []*corev1.Pod{
			s.ProbePod("image", podOptions()),
			s.Placeholder("placeholder", moved, nil, podOptions()),
			s.Placeholder("placeholder", moved, []*corev1.NodeSelector{anyOf(volumeZone, "a")}, podOptions()),
		}
		for _, replica := range s.Replicas {
			pods = append(pods, s.Pod(replica, podOptions()))
		}

		for _, pod := range pods {
			if err := karpenter.Check(pod); err != nil {
				t.Errorf("%s: %v", s.Kind, err)
			}
		}
	}
}

func TestPlaceholder_NeedsTheRoomOfThePodButNoneOfItsVolumes(t *testing.T) {
	t.Parallel()

	s := set(t, instance(t), "resources", "{requests: {cpu: 4, memory: 16Gi}}")
	s = set(t, s, "additionalVolumes", podSettings["additionalVolumes"])
	pod := s.Pod(s.Replicas[0], podOptions())
	placeholder := s.Placeholder("placeholder", pod, nil, podOptions())

	if diff := cmp.Diff(pod.Spec.Containers[0].Resources, placeholder.Spec.Containers[0].Resources); diff != "" {
		t.Errorf("resources (-pod +placeholder):\n%s", diff)
	}

	if len(placeholder.Spec.Volumes) > 0 {
		t.Errorf("it has the volumes %v", placeholder.Spec.Volumes)
	}

	if labels.SelectorFromSet(s.Selector()).Matches(labels.Set(placeholder.Labels)) {
		t.Error("it is selected as a replica")
	}
}

func TestPlaceholder_FitsOnlyNodesThatSuitTheUserAndEveryVolume(t *testing.T) {
	t.Parallel()

	s := For(&v1alpha1.SQLServerInstance{})
	s.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: anyOf("pool", "sql", "large"),
	}}
	volumes := []*corev1.NodeSelector{anyOf(volumeZone, "a", "b"), anyOf(volumeZone, "b", "c")}
	required := nodeaffinity.GetRequiredNodeAffinity(s.Placeholder("placeholder", &corev1.Pod{}, volumes, podOptions()))

	var fitting []string

	for _, pool := range []string{"sql", "large", "web"} {
		for _, zone := range []string{"a", "b", "c"} {
			node := &corev1.Node{}
			node.Labels = map[string]string{corev1.LabelArchStable: "amd64", "pool": pool, volumeZone: zone}

			if fits, _ := required.Match(node); fits {
				fitting = append(fitting, pool+" in "+zone)
			}
		}
	}

	if diff := cmp.Diff([]string{"sql in b", "large in b"}, fitting); diff != "" {
		t.Error(diff)
	}
}
