package controller

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// markSASecret protects a Secret of sa that an earlier release has generated. One that a user has created is theirs.
func (s *secretKeeper) markSASecret(ctx context.Context, sc *scope.Scope, secret *corev1.Secret) {
	if sc.Server.Spec.SAPasswordSecretRef != nil || secret.Labels[v1alpha1.LabelManagedBy] != v1alpha1.ManagedBy {
		return
	}
	before := secret.DeepCopy()
	desired.KeepFromPruning(&secret.ObjectMeta)
	s.writeMetadata(ctx, sc, "Secret", before, secret)
}

// markClaim protects a claim that a user or an earlier release has created, and labels it: only a claim in the cache has
// its UID recorded, by which a replaced volume is noticed. Labels by which other tools track the claim keep their values.
func (s *phaseRunner) markClaim(ctx context.Context, sc *scope.Scope, replica string, claim *corev1.PersistentVolumeClaim) {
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
	s.writeMetadata(ctx, sc, "PVC", before, claim)
}

// labelPod gives a pod of the resource back the labels by which Services, the cache and the plugin find it.
func (s *phaseRunner) labelPod(ctx context.Context, sc *scope.Scope, pod *corev1.Pod) {
	before := pod.DeepCopy()
	for key, value := range sc.Server.ReplicaLabels(pod.Name) {
		if !metav1.HasLabel(pod.ObjectMeta, key) || key != v1alpha1.LabelApp && key != v1alpha1.LabelName {
			metav1.SetMetaDataLabel(&pod.ObjectMeta, key, value)
		}
	}
	s.writeMetadata(ctx, sc, "pod", before, pod)
}

// writeMetadata writes labels and annotations that have changed, onto the version that was read. A failure is told, and
// keeps no pod from being created.
func (s *shared) writeMetadata(ctx context.Context, sc *scope.Scope, kind string, before, after client.Object) {
	if equality.Semantic.DeepEqual(before.GetLabels(), after.GetLabels()) && equality.Semantic.DeepEqual(before.GetAnnotations(), after.GetAnnotations()) {
		return
	}
	var err error
	if !sc.Paused {
		if err = s.Patch(ctx, after, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}), client.FieldOwner(fieldManager)); err == nil {
			return
		}
		sc.Requeue(scope.AfterWrite)
	}
	after.SetLabels(before.GetLabels())
	after.SetAnnotations(before.GetAnnotations())
	if err != nil && !apierrors.IsConflict(err) && !apierrors.IsNotFound(err) {
		sc.AddProblem(scope.Problem{Reason: v1alpha1.ReasonControllerError, Message: fmt.Sprintf("cannot set the labels and annotations of %s %s: %v", kind, after.GetName(), err)})
	}
}
