package desired

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

const (
	componentPlaceholder = "placeholder"
	labelPlaceholderFor  = v1alpha1.Group + "/placeholder-for"
)

// PlaceholderSelector returns the labels that select the placeholders of this resource.
func (s Server) PlaceholderSelector() map[string]string {
	return map[string]string{v1alpha1.LabelComponent: componentPlaceholder, labelPlaceholderFor: s.Name}
}

// Placeholder returns an idle pod whose only purpose is to make the autoscaler Karpenter create a node for owner, a
// replica's pod. Karpenter ignores owner because its affinity names nodes. The placeholder requests the same resources
// without naming a node, and is deleted with owner.
//
// It must not mount a PVC, because it may land on a node with a stale mount. volumeAffinities, the node affinities of
// owner's volumes, keep it where they can be attached.
func (s Server) Placeholder(
	name string,
	owner *corev1.Pod,
	volumeAffinities []*corev1.NodeSelector,
	options PodOptions,
) *corev1.Pod {
	container := s.initContainer(options)
	container.Name = componentPlaceholder
	container.Args = []string{"instance", "wait"}
	container.VolumeMounts = nil

	spec := s.BasePodSpec(options.PlatformUser)
	spec.Containers = []corev1.Container{container}

	// The node must have room for the sidecars too. Their programs do not run here.
	for i, sidecar := range s.Spec.Sidecars {
		standIn := container
		standIn.Name = fmt.Sprintf("%s-%d", componentPlaceholder, i)
		standIn.Resources = sidecar.Resources
		spec.Containers = append(spec.Containers, standIn)
	}

	spec.ServiceAccountName = s.accountName()
	spec.PriorityClassName = "" // it must not evict other pods
	spec.TerminationGracePeriodSeconds = ptr.To(int64(0))
	spec.Affinity = s.placeholderAffinity(volumeAffinities)
	spec.TopologySpreadConstraints = s.Spec.TopologySpreadConstraints
	// The gate is never opened, so that no Service that selects by spec.podLabels routes here.
	spec.ReadinessGates = []corev1.PodReadinessGate{{ConditionType: v1alpha1.Group + "/never"}}

	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Name:        name,
			Namespace:   s.Namespace,
			Labels:      mergeMaps(s.probeLabels(), s.PlaceholderSelector()),
			Annotations: s.podAnnotations(),
			OwnerReferences: []metav1.OwnerReference{
				{APIVersion: "v1", Kind: "Pod", Name: owner.Name, UID: owner.UID, Controller: ptr.To(true)},
			},
		},
		Spec: spec,
	}
}

// placeholderAffinity returns the affinity of a placeholder pod. It is the user's affinity with two more requirements:
// the node can attach all the volumes, and it runs no other placeholder of this server.
func (s Server) placeholderAffinity(volumeAffinities []*corev1.NodeSelector) *corev1.Affinity {
	affinity := s.Spec.Affinity.DeepCopy()
	if affinity == nil {
		affinity = &corev1.Affinity{}
	}

	for _, volumeAffinity := range volumeAffinities {
		if affinity.NodeAffinity == nil {
			affinity.NodeAffinity = &corev1.NodeAffinity{}
		}

		required := &affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
		*required = intersectSelectors(*required, volumeAffinity)
	}

	if affinity.PodAntiAffinity == nil {
		affinity.PodAntiAffinity = &corev1.PodAntiAffinity{}
	}

	antiAffinityTerms := &affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	*antiAffinityTerms = append(*antiAffinityTerms, corev1.PodAffinityTerm{
		LabelSelector: &metav1.LabelSelector{MatchLabels: s.PlaceholderSelector()},
		TopologyKey:   corev1.LabelHostname,
	})

	return affinity
}

// intersectSelectors returns a selector for the nodes that match both. The first can be nil. The terms of a selector
// are alternatives, so each term of one is combined with each of the other.
func intersectSelectors(first, second *corev1.NodeSelector) *corev1.NodeSelector {
	if first == nil || len(first.NodeSelectorTerms) == 0 {
		return second.DeepCopy()
	}

	both := &corev1.NodeSelector{}

	for _, a := range first.NodeSelectorTerms {
		for _, b := range second.NodeSelectorTerms {
			both.NodeSelectorTerms = append(both.NodeSelectorTerms, corev1.NodeSelectorTerm{
				MatchExpressions: slices.Concat(a.MatchExpressions, b.MatchExpressions),
				MatchFields:      slices.Concat(a.MatchFields, b.MatchFields),
			})
		}
	}

	return both
}
