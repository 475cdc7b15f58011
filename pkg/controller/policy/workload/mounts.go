package workload

import (
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Mount is a node that has the volumes of a moving instance mounted, or may still have them. A node that gets a volume
// back after a forced detach can write its old cache over newer data.
type Mount struct {
	Node string `json:"node"`
	// BootID and ReadySince are the node's when the pod and the attachments were last seen there.
	BootID      string       `json:"bootID,omitempty"`
	ReadySince  int64        `json:"readySince,omitempty"`
	Attachments []Attachment `json:"attachments,omitempty"`
}

// ParseMounts reads the mounts from a data PVC. They have an annotation of their own, because they
// outlast the record of a pod.
func ParseMounts(claim *corev1.PersistentVolumeClaim) (all []Mount, err error) {
	if text := claim.Annotations[v1alpha1.AnnotationMounts]; text != "" {
		if err := json.Unmarshal([]byte(text), &all); err != nil {
			return nil, fmt.Errorf(
				"PVC %s: annotation %s is unreadable: %w. Restart the nodes that it names, and remove it",
				claim.Name, v1alpha1.AnnotationMounts, err,
			)
		}
	}

	return all, nil
}

// Rebooted reports whether the node has restarted since the record, which ends every mount on it.
func (m Mount) Rebooted(n NodeView) bool {
	return n.BootID != "" && m.BootID != "" && n.BootID != m.BootID
}

// Stale reports whether the volumes may have been detached without an unmount. Kubernetes does that only to a node that
// is NotReady or out of service.
func (m Mount) Stale(node NodeView) bool {
	wasReadyThroughout := node.Ready && node.ReadySince == m.ReadySince
	return !m.Rebooted(node) && (!wasReadyThroughout || node.OutOfService)
}
