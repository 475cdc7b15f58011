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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Facts are the inputs of [Decide]. An object that does not exist is nil.
type Facts struct {
	Now  time.Time
	Spec *v1alpha1.NodeLossSpec
	// Hold is why no move may begin now, or "".
	Hold   string
	Last   workload.LastPod
	Mounts []workload.Mount
	// Pod is the pod of Last. Placement is the spec of a new pod, for where it may run.
	Pod       *corev1.Pod
	Placement corev1.PodSpec
	Manager   ag.ManagerStatus
	Volumes   []Volume
	// Classes, Attachments and Nodes are uncached, and were read after Pod. They have each one that Last,
	// Mounts or Volumes names.
	Classes     map[string]*storagev1.StorageClass
	Attachments map[string]*storagev1.VolumeAttachment
	Nodes       map[string]*corev1.Node
	// NotReadyFor is how long this process has seen the node of Pod NotReady without a break.
	NotReadyFor time.Duration
	// Cluster has all nodes, from the cache.
	Cluster []corev1.Node
}

// Volume is one of the instance's own volumes.
type Volume struct {
	Claim string
	// PV is nil until the PVC is bound. Attachment names its VolumeAttachment to the node of Last, if it can have one.
	PV         *corev1.PersistentVolume
	Attachment string
}

// whyDetachProvesNothing returns why a detach of a volume of this class proves nothing, or "".
func (f Facts) whyDetachProvesNothing(name string) string {
	switch class := f.Classes[name]; {
	case class == nil:
		return "a volume has no StorageClass, or its class " + advice.Quote(name) + " was deleted"
	case class.Annotations[v1alpha1.AnnotationDetachFences] != "true":
		return "the cluster's administrator has not confirmed that a detach cuts a node off from the volumes " +
			"of StorageClass " + name +
			". A wrong confirmation lets two servers destroy a volume. To confirm it: " +
			advice.AnnotateStorageClass(name, v1alpha1.AnnotationDetachFences)
	}

	return ""
}

// whyVolumeCannotMove returns why a bound volume cannot move safely, or "".
func (f Facts) whyVolumeCannotMove(v Volume) string {
	spec := v.PV.Spec
	subject := "the volume of PVC " + v.Claim
	switch class := f.Classes[spec.StorageClassName]; {
	case lostvolumes.OnOneNode(v.PV):
		return subject + " is local to its node"
	case spec.CSI == nil:
		return subject + " is not a CSI volume, and its StorageClass cannot change. Create a StorageClass whose " +
			"provisioner is a CSI driver, and restore or import the databases into a new instance on it"
	case slices.Contains(spec.AccessModes, corev1.ReadWriteMany) ||
		slices.Contains(spec.AccessModes, corev1.ReadOnlyMany):
		return subject + " can be attached to several nodes at once"
	case class != nil && class.Provisioner != spec.CSI.Driver:
		return subject + " has the driver " + spec.CSI.Driver + ", which is not that of its StorageClass"
	case f.Pod != nil && workload.Runs(f.Pod) && !isAttached(f.Attachments[v.Attachment]):
		return subject + " is not attached to the node by its driver, so no detach can cut the node off"
	}

	return f.whyDetachProvesNothing(spec.StorageClassName)
}

// isAttached requires the attacher's finalizer: without one, the object vanishes without a call to the driver.
func isAttached(a *storagev1.VolumeAttachment) bool {
	return a != nil && a.Status.Attached && len(a.Finalizers) > 0 && a.DeletionTimestamp == nil
}

// staleNodes returns the nodes that a pod must avoid.
func (f Facts) staleNodes() (nodes []string) {
	for _, m := range f.Mounts {
		if m.Stale(workload.ViewNode(f.Nodes[m.Node])) {
			nodes = append(nodes, m.Node)
		}
	}

	return nodes
}

// isUnmounted reports whether a mount has certainly ended. The node's volumesInUse cannot tell: a kubelet that restarts
// after a forced detach leaves the volume out while it is still mounted.
func (f Facts) isUnmounted(m workload.Mount) bool {
	node := workload.ViewNode(f.Nodes[m.Node])

	return m.Rebooted(node) ||
		(!m.Stale(node) &&
			!slices.ContainsFunc(m.Attachments, func(a workload.Attachment) bool {
				return f.Attachments[a.Name] != nil
			}))
}

// couldTakeOver reports whether another node could run the instance, leaving aside its free resources and
// its other pods.
func (f Facts) couldTakeOver(n corev1.Node) bool {
	unreachable := func(volume *corev1.NodeSelector) bool { return !placement.Selects(volume, &n) }

	return placement.Accepts(&n, f.Placement) &&
		!slices.ContainsFunc(f.volumeAffinities(), unreachable) &&
		!n.Spec.Unschedulable &&
		workload.ViewNode(&n).Ready &&
		n.Name != f.Last.Node &&
		!slices.Contains(f.staleNodes(), n.Name)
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

// fitsNoNode reports whether the scheduler has tried the pod in vain.
func fitsNoNode(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodScheduled && c.Reason == corev1.PodReasonUnschedulable
	})
}
