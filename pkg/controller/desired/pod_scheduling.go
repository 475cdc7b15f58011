package desired

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
)

// BasePodSpec returns what every pod of the resource has in common: the nodes on which it can run, its pull secrets and
// its security context. It has no containers, no ServiceAccount token, and none of the rules that keep replicas apart.
// platformAssignsUser is true where the platform assigns user IDs, as OpenShift does.
func (s Server) BasePodSpec(platformAssignsUser bool) corev1.PodSpec {
	spec := corev1.PodSpec{
		AutomountServiceAccountToken: ptr.To(false),
		EnableServiceLinks:           ptr.To(false),
		SecurityContext:              s.podSecurityContext(platformAssignsUser),
		ImagePullSecrets:             s.Spec.ImagePullSecrets,
		NodeSelector: mergeMaps(map[string]string{
			corev1.LabelArchStable: "amd64",
		}, s.Spec.NodeSelector),
		Tolerations:       s.Spec.Tolerations,
		PriorityClassName: s.Spec.PriorityClassName,
		SchedulerName:     s.Spec.SchedulerName,
	}
	if a := s.Spec.Affinity; a != nil && a.NodeAffinity != nil {
		spec.Affinity = &corev1.Affinity{NodeAffinity: a.NodeAffinity}
	}

	if name := s.Spec.RuntimeClassName; name != "" {
		spec.RuntimeClassName = &name
	}

	return spec
}

// replicaAffinity prefers different nodes for the replicas of one group, unless the user specifies otherwise.
func (s Server) replicaAffinity() *corev1.Affinity {
	if s.Spec.Affinity != nil || s.Group == nil {
		return s.Spec.Affinity
	}

	apart := func(weight int32, topology string) corev1.WeightedPodAffinityTerm {
		return corev1.WeightedPodAffinityTerm{
			Weight: weight,
			PodAffinityTerm: corev1.PodAffinityTerm{
				LabelSelector: &metav1.LabelSelector{MatchLabels: s.Selector()},
				TopologyKey:   topology,
			},
		}
	}

	return &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
		PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{
			apart(100, corev1.LabelHostname), apart(50, corev1.LabelTopologyZone),
		},
	}}
}

// requireNode changes a pod's affinity so that it must run on the named node (operator In), or must not (NotIn). The
// terms of an affinity are alternatives, so the requirement is added to each of them.
func requireNode(spec *corev1.PodSpec, op corev1.NodeSelectorOperator, node string) {
	onNode := corev1.NodeSelectorRequirement{Key: metav1.ObjectNameField, Operator: op, Values: []string{node}}

	affinity := spec.Affinity.DeepCopy()
	if affinity == nil {
		affinity = &corev1.Affinity{}
	}

	if affinity.NodeAffinity == nil {
		affinity.NodeAffinity = &corev1.NodeAffinity{}
	}

	required := affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	if required == nil || len(required.NodeSelectorTerms) == 0 {
		required = &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{}}}
	}

	for i := range required.NodeSelectorTerms {
		term := &required.NodeSelectorTerms[i]
		term.MatchFields = append(term.MatchFields, onNode)
	}

	affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution = required
	spec.Affinity = affinity
}
