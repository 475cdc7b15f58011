package workload

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// This file has the choices about the PersistentVolumes that deleted PVCs have left.

const (
	// annotationClaimedAt is on a PersistentVolume that existed before its last PVC. It says when that was created.
	annotationClaimedAt = v1alpha1.Group + "/claimed-at"
	// annotationProvisionedBy is on each PersistentVolume that was created for a PVC.
	annotationProvisionedBy = "pv.kubernetes.io/provisioned-by"
	// annotationTakenBack is on a PVC whose volume an earlier PVC has used.
	annotationTakenBack = v1alpha1.Group + "/taken-back"
)

// ClaimedAt returns when a volume got its last PVC. A PVC is never older than its namespace.
func ClaimedAt(volume *corev1.PersistentVolume) time.Time {
	if at, err := time.Parse(time.RFC3339, volume.Annotations[annotationClaimedAt]); err == nil {
		return at
	}

	return volume.CreationTimestamp.Time
}

// NoteClaim records on a volume when it got this PVC, unless the volume is the younger of the two.
func NoteClaim(volume *corev1.PersistentVolume, claim *corev1.PersistentVolumeClaim) {
	if !volume.CreationTimestamp.After(claim.CreationTimestamp.Time) {
		metav1.SetMetaDataAnnotation(&volume.ObjectMeta, annotationClaimedAt,
			humanize.RFC3339(claim.CreationTimestamp.Time))
	}
}

// FindLeftVolume returns the volume that belongs to a PVC which does not exist, or nil. isFree is true if a person has
// reserved the volume for the next PVC of that name. Otherwise the volume is the last one of a deleted PVC, and has
// kept its data. An earlier volume does not count, because it was replaced.
func FindLeftVolume(
	volumes []corev1.PersistentVolume,
	namespace, claim string,
) (last *corev1.PersistentVolume, isFree bool) {
	for i := range volumes {
		volume := &volumes[i]

		switch ref := volume.Spec.ClaimRef; {
		case ref == nil || ref.Namespace != namespace || ref.Name != claim:
		case ref.UID == "" && volume.DeletionTimestamp == nil:
			return volume, true
		case last == nil || ClaimedAt(volume).After(ClaimedAt(last)):
			last = volume
		}
	}

	if last == nil || last.DeletionTimestamp != nil ||
		last.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain {
		return nil, false
	}

	return last, false
}

// WasUsed reports whether a volume has had a PVC. One that an administrator has prepared has had none.
func WasUsed(volume *corev1.PersistentVolume) bool {
	return volume.Annotations[annotationProvisionedBy] != "" || volume.Annotations[annotationClaimedAt] != ""
}

// BindTo makes a new PVC name a volume that is reserved for it. Kubernetes would pass over a volume that is smaller
// than the PVC or has other access modes, and provision an empty one.
func BindTo(claim *corev1.PersistentVolumeClaim, volume *corev1.PersistentVolume) {
	claim.Spec.VolumeName = volume.Name
	claim.Spec.StorageClassName = &volume.Spec.StorageClassName

	if capacity := volume.Spec.Capacity.Storage(); capacity.Cmp(*claim.Spec.Resources.Requests.Storage()) < 0 {
		claim.Spec.Resources.Requests[corev1.ResourceStorage] = *capacity // It grows once it is bound.
	}

	if WasUsed(volume) {
		metav1.SetMetaDataAnnotation(&claim.ObjectMeta, annotationTakenBack, "true")
	}
}

// IsTakenBack reports whether a PVC was created for a volume that an earlier PVC has used.
func IsTakenBack(claim *corev1.PersistentVolumeClaim) bool {
	return claim.Annotations[annotationTakenBack] != ""
}
