package workload

import (
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/jsonmerge"
)

// reasonStatusUnknown is what the kubelet reports of a container about which it
// knows nothing: no proof of anything (safety rule R8).
const reasonStatusUnknown = "ContainerStatusUnknown"

// reasonCollected is the reason of the condition DisruptionTarget that the garbage collector of pods sets.
const reasonCollected = "DeletionByPodGC"

// LastPod is what the claim of a data volume remembers of the newest pod that used
// it, in the annotation v1alpha1.AnnotationLastPod. Without the annotation nothing
// is known to have used the volume; removing it means: I vouch for it.
type LastPod struct {
	UID    types.UID `json:"uid,omitempty" keep:"id"`
	Node   string    `json:"node,omitempty"`
	BootID string    `json:"bootID,omitempty"`
	// Unstarted: it was seen, and none of its containers has run so far.
	Unstarted bool `json:"unstarted,omitempty"`
	// Ended is how the end of the pod was proven; empty while it is not.
	Ended string `json:"ended,omitempty"`
}

// ParseLastPod reads that; an empty one when the claim remembers none.
func ParseLastPod(claim *corev1.PersistentVolumeClaim) (LastPod, error) {
	text := claim.Annotations[v1alpha1.AnnotationLastPod]
	if text == "" {
		return LastPod{}, nil
	}
	var l LastPod
	if err := json.Unmarshal([]byte(text), &l); err != nil {
		return LastPod{}, fmt.Errorf("PVC %s: annotation %s is unreadable: %w", claim.Name, v1alpha1.AnnotationLastPod, err)
	}
	return l, nil
}

// SetLastPod replaces what the claim remembers.
func SetLastPod(claim *corev1.PersistentVolumeClaim, l LastPod) error {
	text, err := jsonmerge.Marshal(claim.Annotations[v1alpha1.AnnotationLastPod], l)
	if err != nil {
		return err
	}
	metav1.SetMetaDataAnnotation(&claim.ObjectMeta, v1alpha1.AnnotationLastPod, string(text))
	return nil
}

// End is what the last words about a pod prove.
type End int

const (
	endOpen End = iota
	// endUnlessStarted: its kubelet has ended the pod, and knows nothing of a container. It says the same of
	// one that never began, for want of its image.
	endUnlessStarted
	endCertain
)

// howEnded reads the kubelet's last words: they come with a final phase. A container that has terminated
// may be started again before. A pod that was never given to a node has ended when it is gone.
func howEnded(pod *corev1.Pod) End {
	final := pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
	switch {
	case pod.Spec.NodeName == "":
		return endCertain
	case !final || collected(pod):
		return endOpen
	}
	end := endCertain
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		switch {
		case c.State.Running != nil:
			return endOpen
		case c.State.Terminated != nil && c.State.Terminated.Reason == reasonStatusUnknown:
			end = endUnlessStarted
		}
	}
	return end
}

// collected: the phase was set by the garbage collector of pods, because the node is gone, and not by
// whoever runs the containers.
func collected(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.DisruptionTarget && c.Reason == reasonCollected
	})
}

// everStarted: a container of the pod has run.
func everStarted(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.State.Running != nil || c.RestartCount > 0 || c.ContainerID != "" || c.LastTerminationState.Terminated != nil ||
			c.State.Terminated != nil && c.State.Terminated.Reason != reasonStatusUnknown
	})
}

// NodeView is what counts about the node of a pod.
type NodeView struct {
	Exists, Ready, OutOfService bool
	BootID                      string
}

// ViewNode reads that off the object, which may be nil.
func ViewNode(n *corev1.Node) NodeView {
	if n == nil {
		return NodeView{}
	}
	v := NodeView{Exists: true, BootID: n.Status.NodeInfo.BootID}
	for _, c := range n.Status.Conditions {
		if c.Type == corev1.NodeReady {
			v.Ready = c.Status == corev1.ConditionTrue
		}
	}
	for _, t := range n.Spec.Taints {
		if t.Key == corev1.TaintNodeOutOfService {
			v.OutOfService = true
		}
	}
	return v
}

// CouldProve tells whether the node says something that proves the end of the recorded pod, or that
// the claim would remember for a later proof: a taint, or another boot than the recorded one.
func (n NodeView) CouldProve(f PodFacts) bool {
	recorded := f.Last.BootID
	if f.Pod != nil && (f.Pod.UID != f.Last.UID || f.Pod.Spec.NodeName != f.Last.Node) {
		recorded = ""
	}
	return n.OutOfService || n.BootID != recorded && (recorded != "" || f.Pod != nil && Runs(f.Pod))
}

// endProof says how the end of the recorded pod is proven, or "" (safety rule R8).
func endProof(l LastPod, node NodeView, end End) string {
	switch {
	case l.UID == "":
		return "no pod has used the volume"
	case l.Ended != "":
		return l.Ended
	case l.Node == "":
		return "it was never given to a node"
	case end == endCertain || end == endUnlessStarted && l.Unstarted:
		return "its node reported the end of its containers"
	case node.OutOfService && !node.Ready:
		return "its node is marked out of service"
	case node.Exists && node.BootID != "" && l.BootID != "" && node.BootID != l.BootID:
		return "its node has restarted since"
	}
	return ""
}
