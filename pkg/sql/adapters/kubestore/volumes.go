package kubestore

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// ClaimLoss returns whether and how a volume is lost, judging by its PVC alone. A nil claim means that the PVC does
// not exist.
func ClaimLoss(claim *corev1.PersistentVolumeClaim) ag.VolumeLoss {
	switch {
	case claim == nil:
		return ag.VolumeDeleted
	case claim.DeletionTimestamp != nil:
		return ag.VolumeDeleting
	case claim.Status.Phase == corev1.ClaimLost:
		return ag.VolumeUnbound
	}

	return ag.VolumePresent
}

// dataVolumeLoss returns whether and how a data volume is lost. If the PVC itself looks healthy, a loss that the
// operator has recorded in its annotations counts.
func dataVolumeLoss(claim *corev1.PersistentVolumeClaim) ag.VolumeLoss {
	if loss := ClaimLoss(claim); loss != ag.VolumePresent {
		return loss
	}

	if noted := v1alpha1.ParseLostVolume(claim.Annotations); noted != nil {
		return ag.VolumeLoss(noted.Cause)
	}

	return ag.VolumePresent
}
