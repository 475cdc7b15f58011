package scope

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Claim returns a replica's PVC of a kind, or nil if it has none or the spec does not give it that volume.
func (s *Scope) Claim(replica string, kind v1alpha1.VolumeKind) *corev1.PersistentVolumeClaim {
	if kind == v1alpha1.VolumeData {
		return s.Claims[replica]
	}

	return s.otherClaims[kind.ClaimName(replica)]
}

// SetClaim records a replica's PVC of a kind.
func (s *Scope) SetClaim(replica string, kind v1alpha1.VolumeKind, claim *corev1.PersistentVolumeClaim) {
	if kind == v1alpha1.VolumeData {
		s.Claims[replica] = claim
		return
	}

	if s.otherClaims == nil {
		s.otherClaims = map[string]*corev1.PersistentVolumeClaim{}
	}

	s.otherClaims[kind.ClaimName(replica)] = claim
}

// VolumeName names a volume in messages and in VolumeNotes: the data volume by its replica, and any other by its PVC.
func VolumeName(replica string, kind v1alpha1.VolumeKind) string {
	if kind == v1alpha1.VolumeData {
		return replica
	}

	return kind.ClaimName(replica)
}
