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

// AnnotateForAutoscalers gives a new or running pod the annotations for autoscalers that the spec has. Where it has
// none, autoscalers are forbidden to evict an only replica, because that is an outage. That default ends when the group
// has grown, and yields to a change on the pod.
func (s Server) AnnotateForAutoscalers(pod *metav1.ObjectMeta) {
	alone := len(s.Replicas) == 1
	becameAlone := alone && !metav1.HasAnnotation(*pod, autoscalerDefaults)
	earlierDefaults := strings.Split(pod.Annotations[autoscalerDefaults], ",")
	earlierSettings := strings.Split(pod.Annotations[autoscalerSettings], ",")

	var defaults, settings []string

	for _, annotation := range []struct{ key, forbids string }{
		{key: SafeToEvict, forbids: "false"},
		{key: DoNotDisrupt, forbids: "true"},
	} {
		key := annotation.key
		value, onPod := pod.Annotations[key]
		setting, inSpec := s.Spec.PodAnnotations[key]

		isDefault := value == annotation.forbids && slices.Contains(earlierDefaults, key)
		setByOperator := isDefault || slices.Contains(earlierSettings, key)
		// podAnnotations gave the pod this value when its group had several replicas.
		ofLargerGroup := s.Group != nil && key == SafeToEvict && value == "true"
		lacksDefault := becameAlone && (!onPod || ofLargerGroup)

		switch {
		case inSpec:
			metav1.SetMetaDataAnnotation(pod, key, setting)
			settings = append(settings, key)
		case alone && (setByOperator || lacksDefault):
			metav1.SetMetaDataAnnotation(pod, key, annotation.forbids)
			defaults = append(defaults, key)
		case setByOperator:
			delete(pod.Annotations, key)

			if usual, has := s.podAnnotations()[key]; has {
				pod.Annotations[key] = usual
			}
		}
	}

	delete(pod.Annotations, autoscalerDefaults)

	if alone {
		metav1.SetMetaDataAnnotation(pod, autoscalerDefaults, strings.Join(defaults, ","))
	}

	delete(pod.Annotations, autoscalerSettings)

	if len(settings) > 0 {
		metav1.SetMetaDataAnnotation(pod, autoscalerSettings, strings.Join(settings, ","))
	}
}
