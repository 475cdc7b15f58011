package v1alpha1

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// PhaseProgressing is the phase of a group that is not healthy only because of work that goes as planned.
const PhaseProgressing Phase = "Progressing"

// PlannedWorkStatus describes the creation, switchover, rollout, scaling, rotation, drain or new database that keeps
// a group from being healthy.
type PlannedWorkStatus struct {
	// Whether the steps explain all that is amiss. After any other fault, it is false until the group is healthy.
	// +optional
	AsPlanned bool `json:"asPlanned,omitempty"`
	// Steps that disturb replicas.
	// +listType=atomic
	// +optional
	Steps []PlannedStep `json:"steps,omitempty"`
}

// PlannedStep says which replica's trouble an operation has asked for, and until when.
type PlannedStep struct {
	// Operation: Initializing, SwitchingOver, RolloutInProgress, ScalingInProgress, RotatingCertificates,
	// NodeDraining, RebuildingReplica or Joining.
	// +optional
	Reason string `json:"reason,omitempty"`
	// Replica that the step disturbs. Empty once it has caught up.
	// +optional
	Replica string `json:"replica,omitempty"`
	// UID of the pod that the step has started. Another pod in its place is a fault.
	// +optional
	PodUID string `json:"podUID,omitempty"`
	// When the usual time of the step ends. It moves on while the replica is being seeded.
	// +optional
	Until metav1.Time `json:"until,omitempty"`
}

// GoesAsPlanned reports whether there is planned work, and nothing else is amiss. The receiver may be nil.
func (s *PlannedWorkStatus) GoesAsPlanned() bool { return s != nil && s.AsPlanned }

// GroupDatabasesStatus tells the databases that are new in a group from the others, whose trouble is a fault.
type GroupDatabasesStatus struct {
	// Databases that have accepted writes since they were added to the group.
	// +listType=atomic
	// +optional
	Opened []string `json:"opened,omitempty"`
	// New databases that have not caught up on every connected replica yet.
	// +listType=atomic
	// +optional
	Joining []string `json:"joining,omitempty"`
	// Databases of the spec that must accept writes before a new group is Ready for the first time.
	// +listType=atomic
	// +optional
	Awaited []string `json:"awaited,omitempty"`
}

// IsNew reports whether a database has not finished joining the group. The receiver may be nil: none is new then.
func (s *GroupDatabasesStatus) IsNew(name string) bool {
	return s != nil && (!slices.Contains(s.Opened, name) || slices.Contains(s.Joining, name))
}

// Unopened returns the new databases that wait for their first synchronized secondaries. The receiver may be nil.
func (s *GroupDatabasesStatus) Unopened() []string {
	if s == nil {
		return nil
	}

	isOpened := func(name string) bool { return slices.Contains(s.Opened, name) }

	return slices.DeleteFunc(slices.Clone(s.Joining), isOpened)
}
