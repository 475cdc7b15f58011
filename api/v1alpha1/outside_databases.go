package v1alpha1

// ReasonStranded is the reason of an [OutsideDatabase] that is on secondaries only, outside the group.
const ReasonStranded = "Stranded"

// AnnotationEvictionsHeld on the PodDisruptionBudget of a group says why the operator allows no eviction
// now, and for how long.
const AnnotationEvictionsHeld = Group + "/evictions-held"
