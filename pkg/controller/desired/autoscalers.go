package desired

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// The annotations by which a pod tells Cluster Autoscaler and Karpenter whether they may evict it.
const (
	SafeToEvict  = "cluster-autoscaler.kubernetes.io/safe-to-evict"
	DoNotDisrupt = "karpenter.sh/do-not-disrupt"
)

const (
	// autoscalerDefaults is on the pod of an only replica. It lists the autoscaler annotations that the
	// operator has set by default.
	autoscalerDefaults = v1alpha1.Group + "/autoscaler-defaults"
	// autoscalerSettings lists the autoscaler annotations that come from the spec, so that they leave the
	// pod when they leave the spec.
	autoscalerSettings = v1alpha1.Group + "/autoscaler-settings"
)

// AnnotateForAutoscalers sets the annotations that tell Cluster Autoscaler and Karpenter whether they may evict a pod.
// A value in spec.podAnnotations always wins. Without one, the pod of a single replica forbids eviction, because that
// would be an outage. A value that a person has put on the pod is kept.
//
// Two more annotations record which keys the operator has set, so that a later call can take them back.
func (s Server) AnnotateForAutoscalers(pod *metav1.ObjectMeta) {
	isOnlyReplica := len(s.Replicas) == 1
	becameOnlyReplica := isOnlyReplica && !metav1.HasAnnotation(*pod, autoscalerDefaults)
	earlierDefaultedKeys := strings.Split(pod.Annotations[autoscalerDefaults], ",")
	earlierKeysFromSpec := strings.Split(pod.Annotations[autoscalerSettings], ",")

	var defaultedKeys, keysFromSpec []string

	for _, annotation := range []struct{ key, forbids string }{
		{key: SafeToEvict, forbids: "false"},
		{key: DoNotDisrupt, forbids: "true"},
	} {
		key := annotation.key
		value, onPod := pod.Annotations[key]
		setting, inSpec := s.Spec.PodAnnotations[key]

		isDefault := value == annotation.forbids && slices.Contains(earlierDefaultedKeys, key)
		setByOperator := isDefault || slices.Contains(earlierKeysFromSpec, key)
		// The pods of a group with several replicas are safe to evict by default.
		isLeftFromLargerGroup := s.Group != nil && key == SafeToEvict && value == "true"
		lacksDefault := becameOnlyReplica && (!onPod || isLeftFromLargerGroup)

		switch {
		case inSpec:
			metav1.SetMetaDataAnnotation(pod, key, setting)
			keysFromSpec = append(keysFromSpec, key)
		case isOnlyReplica && (setByOperator || lacksDefault):
			metav1.SetMetaDataAnnotation(pod, key, annotation.forbids)
			defaultedKeys = append(defaultedKeys, key)
		case setByOperator: // the earlier value no longer applies
			delete(pod.Annotations, key)

			if usual, has := s.podAnnotations()[key]; has {
				pod.Annotations[key] = usual
			}
		}
	}

	// Record what was set, for the next call.
	delete(pod.Annotations, autoscalerDefaults)

	if isOnlyReplica {
		metav1.SetMetaDataAnnotation(pod, autoscalerDefaults, strings.Join(defaultedKeys, ","))
	}

	delete(pod.Annotations, autoscalerSettings)

	if len(keysFromSpec) > 0 {
		metav1.SetMetaDataAnnotation(pod, autoscalerSettings, strings.Join(keysFromSpec, ","))
	}
}
