package v1alpha1

import (
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	// ReasonVolumeLost means that the volume of a server is gone, was wiped, or is being deleted.
	ReasonVolumeLost = "VolumeLost"
	// ReasonVolumeDamaged means that a secondary has a database that is SUSPECT, or has damaged pages.
	ReasonVolumeDamaged = "VolumeDamaged"
	// ReasonVolumesRetained means that a new server waits, because a deleted namespace has left volumes with its data.
	ReasonVolumesRetained = "VolumesRetained"
	// EventVolumeReplaced names a PVC that the operator created or deleted to replace a lost volume.
	EventVolumeReplaced = "VolumeReplaced"

	// AnnotationLost is on the PVC of a data volume while the replica's copy is lost for a cause that this PVC does not
	// show. It is a LostVolume in JSON, and only the operator writes it.
	AnnotationLost = Group + "/lost"
	// AnnotationStartEmpty with the value "true" on the data PVC of an instance gives up the server of a wiped
	// volume. The instance starts on whatever the volume has now, and its backups go to a new archive. The operator
	// then removes the annotation.
	AnnotationStartEmpty = Group + "/start-empty"
	// AnnotationAbandonVolumes has the UID of a new group or instance, and lets it start without the volumes that a
	// deleted namespace has left.
	AnnotationAbandonVolumes = Group + "/abandon-volumes"
)

// LostVolume is the text of the annotation AnnotationLost.
// +kubebuilder:object:generate=false
type LostVolume struct {
	// Claim is the PVC concerned: that of the data volume or of the log volume.
	Claim string `json:"claim"`
	// Cause is Deleting, Deleted, Unbound or NodeGone.
	Cause string `json:"cause"`
	// Node is the node to which the volume is local, for the cause NodeGone.
	Node string `json:"node,omitempty"`
	// Since is when the operator first saw this cause.
	Since metav1.Time `json:"since"`
}

// ParseLostVolume reads the annotation AnnotationLost. It returns nil if there is none or if it is unreadable: the
// operator then writes it again.
func ParseLostVolume(annotations map[string]string) *LostVolume {
	var lost LostVolume
	if err := json.Unmarshal([]byte(annotations[AnnotationLost]), &lost); err != nil || lost.Cause == "" {
		return nil
	}

	return &lost
}
