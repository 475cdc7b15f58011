package workload

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// RemountAfter is how long a node may take to grow the file system of a mounted volume. After that, the operator
// assumes that the CSI driver grows it only at mount time. Kubelets check their volumes about once a minute.
const RemountAfter = 3 * time.Minute

// GrowthText describes what the expansion of a PVC is waiting for. The PVC's capacity must be below its request.
func GrowthText(claim *corev1.PersistentVolumeClaim) string {
	capacity := claim.Status.Capacity[corev1.ResourceStorage]

	requested := claim.Spec.Resources.Requests[corev1.ResourceStorage]
	text := fmt.Sprintf("from %s to %s", capacity.String(), requested.String())
	switch {
	case ResizeError(claim) != "":
		return text + ": the last attempt failed"
	case claimCondition(claim, corev1.PersistentVolumeClaimFileSystemResizePending) != nil:
		return text + ": volume expanded; waiting for the node to resize the file system"
	case claimCondition(claim, corev1.PersistentVolumeClaimResizing) != nil:
		return text + ": the CSI driver is expanding the volume"
	}

	return text + ": waiting for the CSI driver"
}

// ResizeError returns the error of the last expansion attempt, from the CSI driver or the kubelet, or "".
func ResizeError(claim *corev1.PersistentVolumeClaim) string {
	for _, t := range []corev1.PersistentVolumeClaimConditionType{
		corev1.PersistentVolumeClaimControllerResizeError, corev1.PersistentVolumeClaimNodeResizeError,
	} {
		if c := claimCondition(claim, t); c != nil {
			return c.Message
		}
	}

	return ""
}

// claimCondition returns the PVC's condition of that type if it is True, or nil.
func claimCondition(
	claim *corev1.PersistentVolumeClaim,
	conditionType corev1.PersistentVolumeClaimConditionType,
) *corev1.PersistentVolumeClaimCondition {
	for i := range claim.Status.Conditions {
		if c := &claim.Status.Conditions[i]; c.Type == conditionType && c.Status == corev1.ConditionTrue {
			return c
		}
	}

	return nil
}

// NeedsRemount reports whether a pod must be replaced so that the file system of an expanded volume grows. Some CSI
// drivers grow it only when they mount it, which the operator assumes after RemountAfter. Until then, recheckAfter is
// the remaining time.
func NeedsRemount(
	claim *corev1.PersistentVolumeClaim,
	pod *corev1.Pod,
	now time.Time,
) (remount bool, recheckAfter time.Duration) {
	if claim == nil || pod == nil {
		return false, 0
	}

	pending := claimCondition(claim, corev1.PersistentVolumeClaimFileSystemResizePending)

	requested := claim.Spec.Resources.Requests[corev1.ResourceStorage]
	capacity := claim.Status.Capacity[corev1.ResourceStorage]
	// A pod that was created with the requested size is not replaced again.
	if pending == nil || capacity.Cmp(requested) >= 0 || pod.Annotations[sizeAnnotation(claim)] == requested.String() {
		return false, 0
	}

	if left := RemountAfter - now.Sub(pending.LastTransitionTime.Time); left > 0 {
		return false, left
	}

	return true, 0
}

// NoteSize records in an annotation of a new pod the size that one of its PVCs requests, so that the pod is replaced at
// most once for each expansion. The PVC may be nil.
func NoteSize(pod *corev1.Pod, claim *corev1.PersistentVolumeClaim) {
	if claim != nil {
		pod.Annotations[sizeAnnotation(claim)] = claim.Spec.Resources.Requests.Storage().String()
	}
}

// sizeAnnotation returns the name of the pod's annotation that holds the size that this PVC had when the
// pod was created.
func sizeAnnotation(claim *corev1.PersistentVolumeClaim) string {
	if kind := claim.Labels[v1alpha1.LabelVolume]; kind != "" {
		return v1alpha1.AnnotationVolumeSize + "-" + kind
	}

	return v1alpha1.AnnotationVolumeSize
}

// Unbound reports whether a PVC has never been bound to a volume.
func Unbound(claim *corev1.PersistentVolumeClaim) bool {
	return claim.Spec.VolumeName == "" && (claim.Status.Phase == "" || claim.Status.Phase == corev1.ClaimPending)
}
