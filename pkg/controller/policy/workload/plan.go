package workload

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate"
)

// PodFacts is what is known about one replica's pod and volume.
type PodFacts struct {
	Claim   *corev1.PersistentVolumeClaim
	LastPod LastPod
	// Pod is the existing pod, or nil.
	Pod *corev1.Pod
	// Node is the node of the existing pod or, if there is none, of the deleted one.
	Node NodeView
	// End is what the last status of the deleted pod proves.
	End End
	// MustNotCreate is true if no pod may be created now, because the resource is paused or its input is invalid.
	MustNotCreate bool
	// NodesWithStaleMount lists the nodes with a stale [Mount]. It is read only while there is no pod.
	NodesWithStaleMount []string
}

// PodPlan is what the caller must do for one replica. At most one of Create, Release and Remove is set.
type PodPlan struct {
	// Record is the LastPod to store on the PVC first, or nil if it is unchanged.
	Record *LastPod
	// Create asks for a new pod, which must be pinned to Node if that is not empty.
	Create bool
	Node   string
	// Release asks to remove the scheduling gate, because the PVC records the pod.
	Release bool
	// Remove asks to delete a pod that has terminated and will not restart.
	Remove bool
	// Trouble is why no pod is created, or nil.
	Trouble *diagnosis.Finding
}

// PlanPod decides what to do about one replica's pod: look after the existing one, create one, or wait. A new pod
// needs a data PVC that exists and is not being deleted.
func PlanPod(f PodFacts) PodPlan {
	if f.Pod != nil {
		return planExistingPod(f)
	}

	if f.Claim == nil && f.MustNotCreate {
		return PodPlan{} // no pod may be created now, so the missing PVC is no fault
	}

	if f.Claim == nil || f.Claim.DeletionTimestamp != nil {
		message := "the PVC of the data volume does not exist yet"
		if f.Claim != nil {
			message = fmt.Sprintf("PVC %s is being deleted; when it is gone, the replica starts with an empty volume",
				f.Claim.Name)
		}

		return PodPlan{Trouble: newTrouble(v1alpha1.ReasonVolumePending, message)}
	}

	return planNewPod(f)
}

// planNewPod returns the plan for a replica that has a data PVC but no pod. Two servers must never share a volume, so
// the new pod may run on any node only if the previous one is proven to have stopped (safety rule R8).
func planNewPod(f PodFacts) PodPlan {
	var plan PodPlan

	// Record a new proof on the PVC.
	proof := proofOfStop(f.LastPod, f.Node, f.End)
	if proof != "" && f.LastPod.UID != "" && f.LastPod.Ended == "" {
		record := f.LastPod
		record.Ended = proof
		plan.Record = &record
	}

	// The previous pod's node is safe even without a proof, because the instance manager locks the data volume there.
	// But if the volumes have recorded attachments or a stale mount there, the operator waits for their detach.
	sameNodeIsSafe := f.Node.Ready &&
		len(f.LastPod.Attachments) == 0 &&
		!slices.Contains(f.NodesWithStaleMount, f.LastPod.Node)

	switch {
	case f.MustNotCreate:
		// No pod may be created now.
	case proof != "":
		plan.Create = true
	case sameNodeIsSafe:
		plan.Create = true
		plan.Node = f.LastPod.Node
	default:
		plan.Trouble = explainUnprovenEnd(f)
	}

	return plan
}

// SuccessorNeedsNoProof reports whether the next pod of a replica is created on the node of this one, if that node is
// Ready and this pod vanishes without proof that it has stopped. claim is the replica's data PVC.
func SuccessorNeedsNoProof(claim *corev1.PersistentVolumeClaim, pod *corev1.Pod) bool {
	last, err := ParseLastPod(claim)
	isRecorded := err == nil && last.UID == pod.UID && last.Node == pod.Spec.NodeName

	return isRecorded && len(last.Attachments) == 0
}

// explainUnprovenEnd says why no new pod is created while the previous one may still use the volume.
func explainUnprovenEnd(f PodFacts) *diagnosis.Finding {
	node := f.LastPod.Node
	if f.Node.Ready {
		return newTrouble(v1alpha1.ReasonEndNotProven,
			"the previous pod is gone, but node "+node+" may still have its volumes mounted",
			advice.Do("If this lasts, restart the node", ""))
	}

	state := "is not Ready"
	if !f.Node.Exists {
		state = "no longer exists"
	}

	return newTrouble(v1alpha1.ReasonEndNotProven,
		fmt.Sprintf("node %s %s, and the previous pod may still be using the volume there", node, state),
		advice.Do("Bring the node back. A new pod is created when it is Ready, has restarted, or has the taint "+
			corev1.TaintNodeOutOfService, ""),
		advice.Do("If the machine is certainly powered off, confirm it",
			advice.On(f.Claim.Namespace, "pvc", f.Claim.Name).RemoveAnnotation(v1alpha1.AnnotationLastPod)).
			Losing(costOfRunningNode))
}

// StepsForSilentNode returns what a person can do about a node that is not Ready, the safe step first.
func StepsForSilentNode(node string) []advice.Step {
	return []advice.Step{
		advice.Do("Bring the node back. To see its state", advice.DescribeNode(node)),
		advice.Do("If the machine is certainly powered off, confirm it. Remove the taint when the node is back",
			advice.TaintOutOfService(node)).Losing(costOfRunningNode),
	}
}

const costOfRunningNode = "if it still runs, two servers can destroy the data"

// planExistingPod returns the plan for a replica that has a pod. The data PVC records which pod uses it, and the plan
// keeps that record up to date. It releases the pod's scheduling gate once the pod is recorded, and removes a pod that
// has terminated.
func planExistingPod(f PodFacts) PodPlan {
	pod := f.Pod
	record := updatedRecord(f)

	var plan PodPlan
	if !record.Equal(f.LastPod) && f.Claim != nil {
		plan.Record = &record
	}

	if pod.DeletionTimestamp != nil {
		return plan
	}

	isRecorded := plan.Record != nil || f.LastPod.UID == pod.UID
	plan.Release = hasSchedulingGate(pod) && isRecorded

	// An evicted pod remains as an object, and blocks its name.
	hasStopped := record.Ended != "" || pod.Spec.NodeName == ""
	plan.Remove = hasFinalPhase(pod) && hasStopped && !f.MustNotCreate

	return plan
}

// updatedRecord returns what the data PVC must now record about the existing pod: its UID, its node and that node's
// boot ID, whether it has started, and any proof that it has stopped.
func updatedRecord(f PodFacts) LastPod {
	pod := f.Pod

	record := f.LastPod
	if record.UID != pod.UID {
		record = LastPod{UID: pod.UID, Unstarted: true}
	}

	record.Unstarted = record.Unstarted && !everStarted(pod)
	if record.Node != pod.Spec.NodeName {
		record.Node = pod.Spec.NodeName
		record.BootID = ""
	}

	// A pod survives a reboot of its node. Record the latest boot ID under which it was seen running, because only a
	// later reboot proves that it has stopped.
	if record.Node != "" && f.Node.BootID != "" && HasRunningContainer(pod) {
		record.BootID = f.Node.BootID
	}

	isStopping := hasFinalPhase(pod) || pod.DeletionTimestamp != nil
	if record.Ended == "" && record.Node != "" && isStopping {
		record.Ended = proofOfStop(record, f.Node, endFromStatus(pod))
	}

	return record
}

// hasFinalPhase reports whether the pod has failed or succeeded, so that its containers are not restarted.
func hasFinalPhase(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
}

// CannotStop returns the fault of a pod that outlasts its grace period because its node does not respond, which blocks
// its replacement. It returns nil if the node responds or a person has marked it out of service.
func CannotStop(pod *corev1.Pod, node NodeView, now time.Time) *diagnosis.Finding {
	overdue := pod.DeletionTimestamp != nil && !now.Before(pod.DeletionTimestamp.Time)
	nodeUnreachable := node.Exists && !node.Ready && !node.OutOfService
	if !overdue || !nodeUnreachable {
		return nil
	}

	return newTrouble(v1alpha1.ReasonEndNotProven,
		"the previous pod cannot stop, because its node "+pod.Spec.NodeName+" does not respond",
		StepsForSilentNode(pod.Spec.NodeName)...)
}

// Ready reports whether the pod is ready and is not being deleted. Its sidecars do not count.
func Ready(pod *corev1.Pod) bool {
	return pod != nil && pod.DeletionTimestamp == nil && podstate.Ready(pod)
}

// HasRunningContainer reports whether a container of the pod is running. Its sidecars do not count.
func HasRunningContainer(pod *corev1.Pod) bool {
	for _, c := range podstate.ServerStatuses(pod) {
		if c.State.Running != nil {
			return true
		}
	}

	return false
}

// Gate is the scheduling gate that holds a new pod until its PVC records it. Without the gate, that write could
// conflict with the scheduler's binding of the PVC. The scheduler would then retry with a node that it chose before the
// group's other pods were placed.
const Gate = v1alpha1.Group + "/recorded"

func hasSchedulingGate(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.SchedulingGates, func(g corev1.PodSchedulingGate) bool {
		return g.Name == Gate
	})
}
