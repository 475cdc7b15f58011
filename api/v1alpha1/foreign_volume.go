package v1alpha1

// ReasonVolumeOfAnotherServer means that a data volume holds a replica of another group, or another replica of this
// one. SQL Server is not started on it, because it would connect to the replicas of that group.
const ReasonVolumeOfAnotherServer = "VolumeOfAnotherServer"

// AnnotationTakeOverVolume names the replica, as NAMESPACE/REPLICA, whose moved or copied volume a group or an instance
// may make its own. The group that is stored on that volume is dropped there, and its databases stay.
const AnnotationTakeOverVolume = Group + "/take-over-volume"
