package ag

import "strings"

// VolumeLoss is why a replica's copy of the databases is lost or about to be. The data volume and the log volume
// are one unit: the loss of either is the loss of the copy.
type VolumeLoss string

const (
	VolumePresent VolumeLoss = ""
	// VolumeDeleting means that the PVC is being deleted. Kubernetes keeps the volume as long as the pod exists.
	VolumeDeleting VolumeLoss = "Deleting"
	// VolumeDeleted means that there is no PVC.
	VolumeDeleted VolumeLoss = "Deleted"
	// VolumeUnbound means that the PVC has the phase Lost, because its PersistentVolume no longer exists.
	VolumeUnbound VolumeLoss = "Unbound"
	// VolumeNodeGone means that the volume is local to a node that no longer exists.
	VolumeNodeGone VolumeLoss = "NodeGone"
	// VolumeWiped means that the volume of an instance exists, but the server that ran on it is gone.
	VolumeWiped VolumeLoss = "Wiped"
)

// Reasons about volumes, as api/v1alpha1 spells them.
const (
	ReasonVolumeLost    = "VolumeLost"
	ReasonVolumeDamaged = "VolumeDamaged"
)

// DamagedDatabase is a database with pages that SQL Server could not read and has not repaired.
type DamagedDatabase struct {
	Name  string `json:"name"`
	Pages int64  `json:"pages"`
}

// DatabasesWithDamagedPages returns the databases of the group in which the replica has recorded damaged pages.
func (r *Replica) DatabasesWithDamagedPages() (names []string) {
	for _, damaged := range r.Manager.DamagedDatabases {
		for _, db := range r.Local.Databases {
			if strings.EqualFold(db.Name, damaged.Name) {
				names = append(names, db.Name)
			}
		}
	}

	return names
}

// IsPendingWhileConnected reports whether a secondary's database is RECOVERY_PENDING although a primary is connected to
// that replica. Without a primary, intact databases have that state too.
func (r *Replica) IsPendingWhileConnected(db Database) bool {
	isConnected := r.Local.Role == RoleSecondary && r.SeenByPrimary != nil && r.SeenByPrimary.Connected
	return isConnected && db.State == DatabaseRecoveryPending
}

// VolumeOwner is the replica, or the standalone instance, whose SQL Server is on a data volume.
type VolumeOwner struct {
	Namespace string `json:"namespace"`
	// Name is that of the resource, and Replica that of the pod.
	Name         string `json:"name"`
	Replica      string `json:"replica"`
	IsStandalone bool   `json:"standalone,omitempty"`
}

// String returns NAMESPACE/REPLICA, by which a person names the volume.
func (o VolumeOwner) String() string { return o.Namespace + "/" + o.Replica }

// ForeignVolume is a data volume that holds another replica than that of its pod.
type ForeignVolume struct {
	Owner VolumeOwner `json:"owner"`
	// IsBeingTakenOver is true while the instance manager makes the volume its own, as a person has asked.
	IsBeingTakenOver bool `json:"takingOver,omitempty"`
	// Error is why the last attempt at that has failed, or "".
	Error string `json:"error,omitempty"`
}

// Takeover is what a volume recorded when it was taken over: its owner, and the term that its data belonged to.
type Takeover struct {
	From VolumeOwner `json:"from"`
	Term Term        `json:"term,omitzero"`
}
