package phases

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// markClaim protects a claim that a user or an earlier release has created, and labels it: only a claim in the cache has
// its UID recorded, by which a replaced volume is noticed. Labels by which other tools track the claim keep their values.
func (s *Runner) markClaim(ctx context.Context, sc *scope.Scope, replica string, claim *corev1.PersistentVolumeClaim) {
	if sc.Fatal {
		return // the claim may be that of another resource of the same name
	}
	before := claim.DeepCopy()
	desired.KeepFromPruning(&claim.ObjectMeta)
	for key, value := range sc.Server.ReplicaLabels(replica) {
		if !metav1.HasLabel(claim.ObjectMeta, key) || key == v1alpha1.LabelManagedBy || key == v1alpha1.LabelReplica {
			metav1.SetMetaDataLabel(&claim.ObjectMeta, key, value)
		}
	}
	s.WriteMetadata(ctx, sc, "PVC", before, claim)
}

// labelPod gives a pod of the resource back the labels by which Services, the cache and the plugin find it.
func (s *Runner) labelPod(ctx context.Context, sc *scope.Scope, pod *corev1.Pod) {
	before := pod.DeepCopy()
	for key, value := range sc.Server.ReplicaLabels(pod.Name) {
		if !metav1.HasLabel(pod.ObjectMeta, key) || key != v1alpha1.LabelApp && key != v1alpha1.LabelName {
			metav1.SetMetaDataLabel(&pod.ObjectMeta, key, value)
		}
	}
	s.WriteMetadata(ctx, sc, "pod", before, pod)
}
