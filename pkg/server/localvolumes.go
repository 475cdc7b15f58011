package server

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// SelectsSingleNodes reports whether a requirement lists individual nodes. It recognizes the node's name, the label
// kubernetes.io/hostname, and the labels of CSI drivers for local disks, such as topology.topolvm.io/node and
// openebs.io/nodename.
func SelectsSingleNodes(r corev1.NodeSelectorRequirement) bool {
	keys := []string{metav1.ObjectNameField, "hostname", "node", "nodename", "nodeid"}
	return r.Operator == corev1.NodeSelectorOpIn && slices.Contains(keys, strings.ToLower(path.Base(r.Key)))
}
