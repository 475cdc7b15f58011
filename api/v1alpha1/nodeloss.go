package v1alpha1

// AnnotationDetachFences on a StorageClass, with the value "true", is the cluster administrator's statement that a node
// cannot write to a volume of that class once Kubernetes has detached it.
const AnnotationDetachFences = Group + "/detach-fences"

// AnnotationMounts on a data PVC lists the nodes that may have a moving instance's volumes mounted. AnnotationAvoids on
// a pod names those on which it must not run. The operator writes both.
const (
	AnnotationMounts = Group + "/mounts"
	AnnotationAvoids = Group + "/avoids"
)

const (
	// ConditionMoveReady says whether an instance would move if its node were lost. It exists only with
	// nodeLoss.action Move.
	ConditionMoveReady = "MoveReady"
	// ReasonMoveBlocked means that something would prevent a move.
	ReasonMoveBlocked = "MoveBlocked"
	// ReasonMoving means that the instance is leaving a lost node.
	ReasonMoving = "Moving"
)

// NodeLossAction is what happens to an instance whose node is lost.
// +kubebuilder:validation:Enum=Wait;Move
type NodeLossAction string

// The values of nodeLoss.action.
const (
	NodeLossWait NodeLossAction = "Wait"
	NodeLossMove NodeLossAction = "Move"
)

// NodeLossSpec says what happens to an instance whose node is lost.
type NodeLossSpec struct {
	// Wait leaves the instance down until the node returns or is confirmed to be off. Move starts it on another node once
	// Kubernetes has detached its volumes. That needs the annotation kubectl-mssql.io/detach-fences on their StorageClasses.
	// +kubebuilder:default=Wait
	Action NodeLossAction `json:"action,omitempty"`
	// How long the node must be NotReady before a move begins.
	// +kubebuilder:default=60
	// +kubebuilder:validation:Minimum=10
	// +kubebuilder:validation:Maximum=3600
	AfterSeconds int32 `json:"afterSeconds,omitempty"`
}

// Moves reports whether the action is Move. The receiver may be nil.
func (s *NodeLossSpec) Moves() bool { return s != nil && s.Action == NodeLossMove }
