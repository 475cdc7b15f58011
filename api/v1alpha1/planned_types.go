package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// PhaseProgressing is the phase of a group that is not healthy only because of work that goes as planned.
const PhaseProgressing Phase = "Progressing"

// PlannedWorkStatus describes the creation, switchover, rollout, scaling, rotation or drain that keeps a group from
// being healthy.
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
	// Operation: Initializing, SwitchingOver, RolloutInProgress, ScalingInProgress, RotatingCertificates or
	// NodeDraining.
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
