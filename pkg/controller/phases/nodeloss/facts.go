package nodeloss

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/lostvolumes"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/placement"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/nodefit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Facts are the inputs of [Decide]. An object that does not exist is nil.
type Facts struct {
	Now  time.Time
	Spec *v1alpha1.NodeLossSpec
	// WhyBlocked is why no move may begin now, or "".
	WhyBlocked string
	LastPod    workload.LastPod
	Mounts     []workload.Mount
	// Pod is the pod that LastPod records. Placement is the spec of a new pod, for where it may run.
	Pod       *corev1.Pod
	Placement corev1.PodSpec
	Manager   ag.ManagerStatus
	Volumes   []Volume
	// Classes, Attachments and Nodes are uncached, and were read after Pod. They have each one that LastPod,
	// Mounts or Volumes names.
	Classes     map[string]*storagev1.StorageClass
	Attachments map[string]*storagev1.VolumeAttachment
	Nodes       map[string]*corev1.Node
	// NotReadyFor is how long this process has seen the node of Pod NotReady without a break.
	NotReadyFor time.Duration
	// AllNodes has all nodes, from the cache.
	AllNodes []corev1.Node
}

// Volume is one of the instance's own volumes.
type Volume struct {
	Claim string
	// PV is nil until the PVC is bound. Attachment names its VolumeAttachment to the node of LastPod, if
	// it can have one.
	PV         *corev1.PersistentVolume
	Attachment string
}

// whyDetachProvesNothing returns "" if an administrator has confirmed that detaching a volume of this StorageClass
// stops a node's writes to it. Otherwise it returns a message. Without that guarantee an instance must not move,
// because its old server might still write.
func (f Facts) whyDetachProvesNothing(className string) string {
	switch class := f.Classes[className]; {
	case class == nil:
		return "a volume has no StorageClass, or its class " + advice.Quote(className) + " was deleted"
	case class.Annotations[v1alpha1.AnnotationDetachFences] != "true":
		return "the cluster's administrator has not confirmed that a detach cuts a node off from the volumes " +
			"of StorageClass " + className
	}

	return ""
}

// whyVolumeCannotMove returns why a bound volume cannot move safely whatever its class guarantees, or "".
func (f Facts) whyVolumeCannotMove(volume Volume) string {
	spec := volume.PV.Spec
	subject := "the volume of PVC " + volume.Claim
	switch class := f.Classes[spec.StorageClassName]; {
	case lostvolumes.IsLocalToOneNode(volume.PV):
		return subject + " is local to its node"
	case spec.CSI == nil:
		return subject + " is not a CSI volume, and its StorageClass cannot change. Create a StorageClass whose " +
			"provisioner is a CSI driver, and restore or import the databases into a new instance on it"
	case slices.Contains(spec.AccessModes, corev1.ReadWriteMany) ||
		slices.Contains(spec.AccessModes, corev1.ReadOnlyMany):
		return subject + " can be attached to several nodes at once"
	case class != nil && class.Provisioner != spec.CSI.Driver:
		return subject + " has the driver " + spec.CSI.Driver + ", which is not that of its StorageClass"
	case f.Pod != nil && workload.HasRunningContainer(f.Pod) && !isAttached(f.Attachments[volume.Attachment]):
		return subject + " is not attached to the node by its driver, so no detach can cut the node off"
	}

	return ""
}

// isAttached reports whether a VolumeAttachment, which may be nil, is in effect. It requires the attacher's finalizer,
// because without one the object can vanish without a call to the driver.
func isAttached(attachment *storagev1.VolumeAttachment) bool {
	return attachment != nil &&
		attachment.Status.Attached &&
		len(attachment.Finalizers) > 0 &&
		attachment.DeletionTimestamp == nil
}

// nodesWithStaleMounts returns the nodes that a new pod must avoid, because the volumes may have been detached from
// them while they were still mounted.
func (f Facts) nodesWithStaleMounts() (nodes []string) {
	for _, m := range f.Mounts {
		if m.Stale(workload.ViewNode(f.Nodes[m.Node])) {
			nodes = append(nodes, m.Node)
		}
	}

	return nodes
}

// isUnmounted reports whether a node has certainly unmounted the instance's volumes. That is so if it has rebooted, or
// if the volumes were detached while it was healthy. The node's status.volumesInUse is not used, because it can omit a
// mounted volume after a forced detach.
func (f Facts) isUnmounted(mount workload.Mount) bool {
	node := workload.ViewNode(f.Nodes[mount.Node])
	if mount.Rebooted(node) {
		return true
	}

	stillExists := func(attachment workload.Attachment) bool { return f.Attachments[attachment.Name] != nil }

	return !mount.Stale(node) && !slices.ContainsFunc(mount.Attachments, stillExists)
}

// couldTakeOver reports whether another node could run the instance, leaving aside its free resources and
// its other pods.
func (f Facts) couldTakeOver(node corev1.Node) bool {
	excludesNode := func(affinity *corev1.NodeSelector) bool { return !placement.Selects(affinity, &node) }
	if !nodefit.Accepts(&node, f.Placement) || slices.ContainsFunc(f.volumeAffinities(), excludesNode) {
		return false
	}

	takesPods := !node.Spec.Unschedulable && workload.ViewNode(&node).Ready

	return takesPods && node.Name != f.LastPod.Node && !slices.Contains(f.nodesWithStaleMounts(), node.Name)
}

// volumeAffinities returns the node affinity of each volume that has one.
func (f Facts) volumeAffinities() []*corev1.NodeSelector {
	var affinities []*corev1.NodeSelector

	for _, v := range f.Volumes {
		if v.PV != nil && v.PV.Spec.NodeAffinity != nil && v.PV.Spec.NodeAffinity.Required != nil {
			affinities = append(affinities, v.PV.Spec.NodeAffinity.Required)
		}
	}

	return affinities
}

// fitsNoNode reports whether the scheduler has found no node for the pod.
func fitsNoNode(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodScheduled && c.Reason == corev1.PodReasonUnschedulable
	})
}
