package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ReasonStranded is the reason of an [OutsideDatabase] that is on secondaries only, outside the group.
const ReasonStranded = "Stranded"

// ReasonRecreated is the reason of an [OutsideDatabase] that a change of the primary has left behind, and whose name a
// new database on the primary has taken.
const ReasonRecreated = "Recreated"

// AnnotationEvictionsHeld on the PodDisruptionBudget of a group says why the operator allows no eviction
// now, and for how long.
const AnnotationEvictionsHeld = Group + "/evictions-held"

// DefaultJoinStatus limits which undeclared databases join a group by default.
type DefaultJoinStatus struct {
	// Only databases that were created later join. It is the time of the operator's upgrade, for a group that is older
	// than this default. If it is empty, all join.
	CreatedAfter *metav1.Time `json:"createdAfter,omitempty"`
}

// Unreplicated is what only one replica had when it last responded.
type Unreplicated struct {
	// Name of the replica.
	Replica string `json:"replica"`
	// Its databases outside the group, at most 100, with ignored ones, restored copies and those that a replacement has
	// kept.
	// +listType=atomic
	Databases []string `json:"databases,omitempty"`
	// Its jobs, logins and other server objects that a new volume does not get from the primary, at most 100, in words
	// for people.
	// +listType=atomic
	Objects []string `json:"objects,omitempty"`
	// Whether its server objects were ever compared with those of another replica. If not, they are unknown.
	ObjectsCompared bool `json:"objectsCompared,omitempty"`
	// Number of databases that the list leaves out.
	MoreDatabases int `json:"moreDatabases,omitempty"`
}
