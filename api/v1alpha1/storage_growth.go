package v1alpha1

import "k8s.io/apimachinery/pkg/api/resource"

const (
	// ConditionStoragePressure is true if a volume is at least 85% full. It turns False when every volume is below 80%.
	// It is also True for ReasonDatabaseNearLimit.
	ConditionStoragePressure = "StoragePressure"
	// ReasonVolumeFilling means that a volume is almost full. The message says whether it is being expanded.
	ReasonVolumeFilling = "VolumeFilling"
	// ReasonGrowthLimitReached means that a volume is almost full and has the largest size that the spec allows.
	ReasonGrowthLimitReached = "GrowthLimitReached"
	// ReasonDatabaseNearLimit means that the data files of a database have at least 80% of the size that
	// the edition allows.
	ReasonDatabaseNearLimit = "DatabaseNearLimit"
)

// Automatic expansion of the data volumes.
type GrowthSpec struct {
	// Size up to which the operator expands the data volumes automatically, when one is 85% full or fills fast. Without it
	// they are never expanded automatically. The operator changes the PVCs, never the spec.
	// +optional
	MaxSize *resource.Quantity `json:"maxSize,omitempty"`
}

// A volume other than the data volume.
type NamedVolumeStatus struct {
	// What the volume holds: log, tempdb or backup.
	Name         VolumeKind `json:"name"`
	VolumeStatus `json:",inline"`
}
