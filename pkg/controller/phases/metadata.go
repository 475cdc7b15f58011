package phases

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// markClaim protects a PVC that a user or an earlier release has created from pruning, and labels it. The labels put it
// into the cache, and only a cached PVC has its UID recorded, which is how a replaced volume is detected. Labels that
// other tools use to track the PVC keep their values.
func (s *Runner) markClaim(
	ctx context.Context,
	sc *scope.Scope,
	replica string,
	kind v1alpha1.VolumeKind,
	claim *corev1.PersistentVolumeClaim,
) {
	if sc.Fatal {
		return // the PVC may belong to another resource of the same name
	}

	before := claim.DeepCopy()
	desired.KeepFromPruning(&claim.ObjectMeta)

	for key, value := range sc.Server.ReplicaLabels(replica) {
		operatorNeedsValue := key == v1alpha1.LabelManagedBy || key == v1alpha1.LabelReplica
		if !metav1.HasLabel(claim.ObjectMeta, key) || operatorNeedsValue {
			metav1.SetMetaDataLabel(&claim.ObjectMeta, key, value)
		}
	}

	if kind != v1alpha1.VolumeData {
		metav1.SetMetaDataLabel(&claim.ObjectMeta, v1alpha1.LabelVolume, string(kind))
		delete(claim.Annotations, v1alpha1.AnnotationReleased) // the volume is in the spec again
	}

	s.WriteMetadata(ctx, sc, "PVC", before, claim)
}

// labelPod restores the labels by which Services, the cache and the plugin find a pod of the resource, and keeps its
// annotations for autoscalers up to date.
func (s *Runner) labelPod(ctx context.Context, sc *scope.Scope, pod *corev1.Pod) {
	before := pod.DeepCopy()
	for key, value := range sc.Server.ReplicaLabels(pod.Name) {
		mayHaveOtherValue := key == v1alpha1.LabelApp || key == v1alpha1.LabelName
		if !metav1.HasLabel(pod.ObjectMeta, key) || !mayHaveOtherValue {
			metav1.SetMetaDataLabel(&pod.ObjectMeta, key, value)
		}
	}

	sc.Server.AnnotateForAutoscalers(&pod.ObjectMeta)
	s.WriteMetadata(ctx, sc, "pod", before, pod)
}
