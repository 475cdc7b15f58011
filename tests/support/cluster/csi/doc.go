// Package csi is a CSI driver for the test cluster: a volume is a directory, and
// a pod's mount is a bind mount of it. What it is for is expansion: the real
// provisioner, resizer and kubelet drive it, so that a grown PVC goes through
// every step of a real one. The demo does without the first two: see Config.API.
//
// A volume's size is recorded, reported in the kubelet's volume statistics and
// not enforced, unless its StorageClass has ParameterEnforced.
package csi

// DriverName is the provisioner's name in the StorageClass.
const DriverName = "local.csi.kubectl-mssql.io"

// Parameters of a StorageClass.
const (
	// ParameterEnforced, if "true", gives each volume a file system of its own that can fill up. It is in the memory of
	// the node that mounts it, so its pod must stay on that node, and the files count towards the pod's memory limit.
	ParameterEnforced = "enforced"
	// ParameterRefusals is how many attempts to expand a volume fail before one succeeds.
	ParameterRefusals = "refusals"
	// ParameterDetach gives each mount a file system of its own, and says what a detach does to it.
	ParameterDetach = "detach"
)

// Values of ParameterDetach.
const (
	DetachRevokes = "revokes" // as with a cloud's disk, all further calls fail
	DetachIgnored = "ignored" // the node can still write
)
