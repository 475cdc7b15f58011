package disks

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Volume is one volume of one replica.
type Volume struct {
	Replica string
	Spec    v1alpha1.Volume
	// Claim is never nil.
	Claim *corev1.PersistentVolumeClaim
	// Use is nil if the volume is not measured now.
	Use *ag.VolumeUse
	// BytesNeededByBackup is the size of the file system at which a backup that waits for space would fit, or zero.
	BytesNeededByBackup int64
}

// UseOf returns what an instance manager has measured on a volume, or nil.
func UseOf(manager ag.ManagerStatus, kind v1alpha1.VolumeKind) *ag.VolumeUse {
	if i := slices.IndexFunc(manager.Volumes, func(use ag.VolumeUse) bool { return use.Kind == string(kind) }); i >= 0 {
		return &manager.Volumes[i]
	}

	return nil
}

func (v Volume) requestedBytes() int64 { return v.Claim.Spec.Resources.Requests.Storage().Value() }

// capacityBytes returns the size that the PVC has been given, or 0 while it is not bound.
func (v Volume) capacityBytes() int64 { return v.Claim.Status.Capacity.Storage().Value() }

func (v Volume) sizeBytes() int64 { return max(v.requestedBytes(), v.capacityBytes()) }

func (v Volume) isExpanding() bool { return v.capacityBytes() < v.requestedBytes() }

// sharesFileSystem reports whether the file system is over 10% larger than the PVC. Provisioners such as local-path
// hand out directories of the node's file system, which no expansion enlarges.
func (v Volume) sharesFileSystem() bool {
	return v.Use != nil && v.Use.TotalBytes > v.sizeBytes()+v.sizeBytes()/10
}

// isUndersized reports whether the file system is clearly smaller than its PVC, by more than the 7% that its metadata
// can take. Either the measurement is older than an expansion, or the provisioner has promised more than the node has.
func (v Volume) isUndersized() bool {
	const minPercentOfCapacity = 87
	return v.Use != nil && v.Use.TotalBytes < v.capacityBytes()/100*minPercentOfCapacity
}
