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

// ParseMounts returns the nodes that may still have an instance's volumes mounted, from an annotation of its data PVC.
// It returns nil if the PVC does not have that annotation.
func ParseMounts(claim *corev1.PersistentVolumeClaim) (mounts []Mount, err error) {
	if text := claim.Annotations[v1alpha1.AnnotationMounts]; text != "" {
		if err := json.Unmarshal([]byte(text), &mounts); err != nil {
			return nil, fmt.Errorf(
				"PVC %s: annotation %s is unreadable: %w. Restart the nodes that it names, and remove it",
				claim.Name, v1alpha1.AnnotationMounts, err,
			)
		}
	}

	return mounts, nil
}

// Rebooted reports whether the node has restarted since the record, which ends every mount on it.
func (m Mount) Rebooted(node NodeView) bool {
	return node.BootID != "" && m.BootID != "" && node.BootID != m.BootID
}

// Stale reports whether the node may still have the volumes mounted although they were detached from it. Kubernetes
// forces such a detach only on a node that is NotReady or out of service. A reboot ends the mount.
func (m Mount) Stale(node NodeView) bool {
	wasReadyThroughout := node.Ready && node.ReadySince == m.ReadySince
	return !m.Rebooted(node) && (!wasReadyThroughout || node.OutOfService)
}
