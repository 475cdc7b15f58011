package nodeloss

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// No event announces a detach, an unmount or a changed StorageClass.
const (
	idleRecheck = time.Minute
	moveRecheck = 2 * time.Second
)

// Decision is what to do now.
type Decision struct {
	scope.Move
	// Record and Mounts are what the data PVC must hold.
	Record workload.LastPod
	Mounts []workload.Mount
	// Force asks to delete the pod without waiting for its node.
	Force bool
	// Reschedule asks to delete a pod that has no node yet, because the nodes to avoid have changed.
	Reschedule bool
	// NeedsNode says that the instance is down for lack of a node, and that Karpenter does not see this from its pod.
	NeedsNode bool
	// Again is the time until the next decision.
	Again time.Duration
}

// Decide returns the next step.
func Decide(f Facts) Decision {
	d := Decision{Record: f.Last, Mounts: slices.DeleteFunc(slices.Clone(f.Mounts), f.isUnmounted), Again: idleRecheck}
	unscheduled := f.Pod != nil && f.Pod.Spec.NodeName == ""
	if unscheduled {
		d.Reschedule = f.Pod.Annotations[v1alpha1.AnnotationAvoids] != strings.Join(f.staleNodes(), ",")
		d.Again = scope.InputRecheck
		d.NeedsNode = len(f.staleNodes()) > 0 && !d.Reschedule && fitsNoNode(f.Pod)
	}

	if !f.Spec.Moves() {
		d.Record.Attachments = nil
		return d
	}

	for _, v := range f.Volumes {
		if v.PV != nil {
			d.Obstacle = cmp.Or(d.Obstacle, f.whyVolumeCannotMove(v))
		}
	}

	switch {
	case f.Pod != nil && !unscheduled:
		d.noteAttachments(f)

		d.Obstacle = cmp.Or(d.Obstacle, f.Hold, f.whyOutageIsWidespread())
		if !workload.ViewNode(f.Nodes[f.Last.Node]).Ready {
			d.decideOnLostNode(f)
		}
	case f.Pod == nil && f.Last.Node != "" && f.Last.Ended == "":
		d.awaitDetach(f)
	case unscheduled && len(f.staleNodes()) > 0:
		d.Step = "the new pod is waiting for a node" + f.staleNodesSuffix()
	}

	d.Obstacle = cmp.Or(d.Obstacle, f.Hold, f.whyNoTargetNode())
	d.Recorded = len(d.Record.Attachments) > 0

	return d
}

// whyNoTargetNode returns why the instance has no node to move to, or "".
func (f Facts) whyNoTargetNode() string {
	if slices.ContainsFunc(f.Cluster, f.couldTakeOver) {
		return ""
	}

	return "no other node is Ready that reaches the volumes and fits the pod's selector, affinity and tolerations. " +
		"Add one in the zone of the volumes" + f.staleNodesSuffix()
}

func (f Facts) staleNodesSuffix() string {
	nodes := slices.DeleteFunc(f.staleNodes(), func(name string) bool { return f.Nodes[name] == nil || name == f.Last.Node })
	if len(nodes) == 0 {
		return ""
	}

	return ". These nodes may still have the volumes mounted, and can be used again after a reboot: " +
		humanize.Names(nodes)
}

// noteAttachments records the attachments of the pod. The absence of one that was never seen proves nothing.
func (d *Decision) noteAttachments(f Facts) {
	responds := f.Manager.PodUID == string(f.Pod.UID)
	if responds && f.Manager.Level < ag.LevelMoves {
		d.Record.Attachments = nil
		d.Obstacle = "the pod runs an older instance manager. Replace it: " +
			advice.For(f.Pod.Namespace, f.Pod.Spec.Subdomain).Restart()
	}

	if d.Obstacle != "" {
		return
	}

	node := workload.ViewNode(f.Nodes[f.Last.Node])
	mount := workload.Mount{Node: f.Last.Node, BootID: node.BootID, ReadySince: node.ReadySince}
	for _, v := range f.Volumes {
		if !node.Exists ||
			!isAttached(f.Attachments[v.Attachment]) ||
			(workload.Runs(f.Pod) && !responds && len(f.Last.Attachments) == 0) {
			d.Again = scope.InputRecheck
			return
		}

		mount.Attachments = append(mount.Attachments, workload.Attachment{
			Name:  v.Attachment,
			Class: v.PV.Spec.StorageClassName,
		})
	}

	d.Record.Attachments = mount.Attachments
	d.Mounts = append(slices.DeleteFunc(d.Mounts, func(m workload.Mount) bool { return m.Node == mount.Node }), mount)
}

// checkDetachIsProof reports whether the absence of the recorded attachments would prove that the old server cannot write.
func (d *Decision) checkDetachIsProof(f Facts) bool {
	if len(d.Record.Attachments) == 0 {
		d.Obstacle = cmp.Or(d.Obstacle,
			"the operator never saw the volumes of this pod attached to node "+f.Last.Node+
				", so a detach proves nothing")
	}

	for _, a := range d.Record.Attachments {
		d.Obstacle = cmp.Or(d.Obstacle, f.whyDetachProvesNothing(a.Class))
	}

	return d.Obstacle == ""
}

// decideOnLostNode decides on a pod whose node is gone or NotReady. It has no obstacle of its own, because the condition MoveReady
// must show each one before the node is lost.
func (d *Decision) decideOnLostNode(f Facts) {
	d.Again = moveRecheck
	if !d.checkDetachIsProof(f) {
		return
	}

	after := time.Duration(f.Spec.AfterSeconds) * time.Second

	// While its node may return, the pod stays until it has somewhere to go.
	if f.Nodes[f.Last.Node] != nil && f.whyNoTargetNode() != "" {
		d.NeedsNode = f.NotReadyFor >= after

		return
	}

	overdue := f.Pod.DeletionTimestamp != nil && !f.Now.Before(f.Pod.DeletionTimestamp.Time)
	switch {
	case f.Nodes[f.Last.Node] != nil && f.NotReadyFor < after:
		d.Step = fmt.Sprintf("node %s is not Ready; the instance moves if that lasts for %s",
			f.Last.Node, humanize.Age(after))
		d.Again = min(moveRecheck, after-f.NotReadyFor)
	case f.Manager.PodUID == string(f.Pod.UID) && !overdue:
		d.Step = "node " + f.Last.Node +
			" is not Ready, but the instance manager there responds; the instance moves when that ends, " +
			"or when Kubernetes has evicted the pod, by default after five minutes"
	default:
		d.Force = true
		d.Step = "node " + f.Last.Node + " is lost; deleting the pod, so that Kubernetes detaches its volumes"
		if len(f.Pod.Finalizers) > 0 {
			d.Step += ". The pod waits for its finalizers: " + humanize.Names(f.Pod.Finalizers)
		}
	}
}

// awaitDetach decides after the pod is gone.
func (d *Decision) awaitDetach(f Facts) {
	d.Again = moveRecheck
	if !d.checkDetachIsProof(f) {
		if !slices.Contains(f.staleNodes(), f.Last.Node) { // the next pod starts on that node, under the lock
			d.Record.Attachments = nil
		}

		return
	}

	for _, recorded := range f.Last.Attachments {
		switch a := f.Attachments[recorded.Name]; {
		case a == nil:
			continue
		case a.DeletionTimestamp != nil:
			d.Step = "the storage driver is detaching the volumes from node " + f.Last.Node +
				". Never remove the attachment's finalizer: " +
				"two servers could destroy the volume. If it takes long: " + advice.DescribeAttachment(a.Name)
		case workload.ViewNode(f.Nodes[f.Last.Node]).Ready:
			d.Step = "waiting for node " + f.Last.Node + " to stop the old server and unmount its volumes. " +
				"If it takes long, delete other pods that use them, or restart the node"
		default:
			d.Step = "waiting for Kubernetes to detach the volumes from node " + f.Last.Node +
				". It does so six minutes after the pod's deletion, unless the cluster has turned that off"
			if f.Nodes[f.Last.Node] != nil {
				d.Step += ". If the machine is certainly powered off, end the wait: " +
					advice.TaintOutOfService(f.Last.Node)
			}
		}

		return
	}

	d.Record.Ended = "its volumes were detached from its node"
	d.Step = "the volumes are detached from node " + f.Last.Node + "; creating the new pod"
}
