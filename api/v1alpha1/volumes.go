package v1alpha1

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"
)

// Volumes that each server has besides its data volume.
type VolumesSpec struct {
	// Volume for the transaction logs of new databases. It cannot be added or removed after the resource is created.
	// +optional
	Log *VolumeSpec `json:"log,omitempty"`
	// Volume for the files of tempdb, which cannot grow beyond it. Adding or removing it restarts the servers.
	// +optional
	TempDB *VolumeSpec `json:"tempdb,omitempty"`
	// Volume for BACKUP TO DISK without a path, and for backups that wait for their upload. Adding or removing it
	// restarts the servers.
	// +optional
	Backup *VolumeSpec `json:"backup,omitempty"`
}

// A volume of each server. It has the access mode and the reclaim policy of the data volume.
// +kubebuilder:validation:XValidation:rule="!has(self.maxSize) || quantity(string(self.maxSize)).compareTo(quantity(string(self.size))) >= 0",message="maxSize must be at least size"
type VolumeSpec struct {
	// Size of the volume. A volume can grow, but never shrink: a smaller value than it has changes nothing.
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).compareTo(quantity('1Gi')) >= 0",message="size must be at least 1Gi"
	Size resource.Quantity `json:"size"`
	// StorageClass of the volume. If it is not set, that of the data volume is used. For an instance it is
	// immutable. For a group, a change applies to new PVCs.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	StorageClassName *string `json:"storageClassName,omitempty"`
	// Size up to which the operator expands the volume automatically. Without it the volume is never expanded
	// automatically.
	// +optional
	MaxSize *resource.Quantity `json:"maxSize,omitempty"`
}

// VolumeKind says what a volume holds. It is also the name of the volume in the pod.
type VolumeKind string

// The kinds of volumes besides VolumeData.
const (
	VolumeLog    VolumeKind = "log"
	VolumeTempDB VolumeKind = "tempdb"
	VolumeBackup VolumeKind = "backup"
)

const (
	// DirData is where the data volume is mounted.
	DirData = "/var/opt/mssql"
	// DirVolumes holds the mount points of the other volumes. A mount inside DirData would hide the files
	// that are there.
	DirVolumes = "/var/opt/mssql-volumes"

	// LabelVolume is on the PVCs other than that of the data volume: their VolumeKind.
	LabelVolume = Group + "/volume"
	// AnnotationReleased is "true" on the PVC of a volume that was removed from the spec, once its server
	// no longer needs it.
	// Until then new pods still mount it.
	AnnotationReleased = Group + "/released"
	// AnnotationLeaving is on a pod: the volumes that it mounts and that were removed from the spec. Its change makes
	// the kubelet deliver the instance manager's settings at once.
	AnnotationLeaving = Group + "/leaving-volumes"

	// EventVolumeReleased names the PVC of a volume that was removed from the spec. The PVC is retained.
	EventVolumeReleased = "VolumeReleased"
)

// VolumeKinds returns all kinds, the data volume first.
func VolumeKinds() []VolumeKind {
	return []VolumeKind{VolumeData, VolumeLog, VolumeTempDB, VolumeBackup}
}

// ClaimName returns the name of a replica's PVC of this kind.
func (k VolumeKind) ClaimName(replica string) string { return string(k) + "-" + replica }

// MountPath returns where a volume of this kind is mounted.
func (k VolumeKind) MountPath() string {
	if k == VolumeData {
		return DirData
	}

	return DirVolumes + "/" + string(k)
}

// SizeField returns the field that holds the size of this kind, for messages.
func (k VolumeKind) SizeField() string {
	if k == VolumeData {
		return "spec.storage.dataVolumeSize"
	}

	return "spec.storage.volumes." + string(k) + ".size"
}

// MaxSizeField returns the field that limits the automatic growth of this kind, for messages.
func (k VolumeKind) MaxSizeField() string {
	if k == VolumeData {
		return "spec.storage.growth.maxSize"
	}

	return "spec.storage.volumes." + string(k) + ".maxSize"
}

// SizeFlag returns the flag of the verbs create and resize that sets the size of this kind, without its dashes.
func (k VolumeKind) SizeFlag() string {
	if k == VolumeData {
		return "storage"
	}

	return string(k) + "-storage"
}

// MaxSizeFlag returns the flag of the verbs create and resize that limits the automatic growth of this
// kind, without its dashes.
func (k VolumeKind) MaxSizeFlag() string { return "max-" + k.SizeFlag() }

// Volume is one volume of a server, with the defaults filled in.
// +kubebuilder:object:generate=false
type Volume struct {
	Kind VolumeKind
	Size resource.Quantity
	// MaxSize limits automatic growth. Nil means that the volume never grows automatically.
	MaxSize *resource.Quantity
	// StorageClassName is nil for the default class of the cluster.
	StorageClassName *string
}

// Of returns the volume of a kind, or nil if it is not set. The receiver may be nil.
func (v *VolumesSpec) Of(kind VolumeKind) *VolumeSpec {
	if v == nil {
		return nil
	}

	return map[VolumeKind]*VolumeSpec{VolumeLog: v.Log, VolumeTempDB: v.TempDB, VolumeBackup: v.Backup}[kind]
}

// AllVolumes returns the volumes that the spec asks for, with defaults filled in. The data volume always exists, and
// comes first.
func (s *StorageSpec) AllVolumes() []Volume {
	data := Volume{Kind: VolumeData, Size: s.DataVolumeSize, StorageClassName: s.StorageClassName}
	if data.Size.IsZero() {
		data.Size = resource.MustParse("10Gi")
	}

	if s.Growth != nil {
		data.MaxSize = s.Growth.MaxSize
	}

	all := []Volume{data}
	for _, kind := range VolumeKinds() {
		if v := s.Volumes.Of(kind); v != nil {
			all = append(all, Volume{
				Kind:             kind,
				Size:             v.Size,
				MaxSize:          v.MaxSize,
				StorageClassName: cmp.Or(v.StorageClassName, s.StorageClassName),
			})
		}
	}

	return all
}

// VolumeFor returns the volume that holds one kind of files, such as transaction logs: the volume of that kind if the
// spec has one, and otherwise the data volume.
func (s *StorageSpec) VolumeFor(kind VolumeKind) VolumeKind {
	if s.Volumes.Of(kind) == nil {
		return VolumeData
	}

	return kind
}

// VolumesOf returns the volumes of one replica. A configuration-only replica has no databases, and only a data volume.
func (g *SQLServerAvailabilityGroup) VolumesOf(replica string) []Volume {
	all := g.Spec.Storage.AllVolumes()
	if i := slices.Index(g.ReplicaNames(), replica); i >= 0 && g.Replicas()[i].AvailabilityMode == ConfigurationOnly {
		return all[:1] // the data volume comes first
	}

	return all
}
