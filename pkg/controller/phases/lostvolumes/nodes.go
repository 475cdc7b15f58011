package lostvolumes

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// nodeRef identifies a node that can use a local volume: the node whose label labelKey has this value or, if labelKey
// is empty, the node of this name.
type nodeRef struct{ labelKey, value string }

// nodesOfLocalVolume returns the only nodes that can use a volume, or nil if it is not local. A volume of a zone is not
// local: a zone without nodes gets new ones.
func nodesOfLocalVolume(volume *corev1.PersistentVolume) []nodeRef {
	affinity := volume.Spec.NodeAffinity
	if affinity == nil || affinity.Required == nil {
		return nil
	}

	var nodes []nodeRef
	for _, term := range affinity.Required.NodeSelectorTerms {
		requirements := slices.Concat(term.MatchFields, term.MatchExpressions)

		i := slices.IndexFunc(requirements, server.SelectsSingleNodes)
		if i < 0 {
			return nil
		}

		for _, value := range requirements[i].Values {
			// A requirement on the node's name gets an empty labelKey.
			nodes = append(nodes, nodeRef{
				labelKey: strings.TrimPrefix(requirements[i].Key, metav1.ObjectNameField),
				value:    value,
			})
		}
	}

	return nodes
}

// IsLocalToOneNode reports whether only one node can use a volume.
func IsLocalToOneNode(volume *corev1.PersistentVolume) bool {
	return len(nodesOfLocalVolume(volume)) == 1
}

// cacheMayHaveNode reports whether the cache has the node. It also returns true if the cache cannot be read.
func (r *Reconciler) cacheMayHaveNode(ctx context.Context, name string) bool {
	return !apierrors.IsNotFound(r.Get(ctx, client.ObjectKey{Name: name}, &corev1.Node{}))
}

// findGoneNode returns the name of a deleted node if the PVC's volume was local to that node, and otherwise "". If the
// API server cannot be asked, it returns the previous result, from the PVC's annotation.
func (r *Reconciler) findGoneNode(ctx context.Context, claim *corev1.PersistentVolumeClaim) string {
	if claim.Status.Phase != corev1.ClaimBound {
		return ""
	}

	node, err := r.readGoneNode(ctx, claim.Spec.VolumeName)
	if err != nil {
		if recorded := v1alpha1.ParseLostVolume(claim.Annotations); recorded != nil && recorded.Claim == claim.Name {
			return recorded.Node
		}
	}

	return node
}

// readGoneNode checks whether all nodes that can use a local PersistentVolume were deleted. If so, it returns the name
// of one of them. It returns "" if one exists, or if the volume is not local.
func (r *Reconciler) readGoneNode(ctx context.Context, name string) (string, error) {
	var volume corev1.PersistentVolume
	if err := r.Live.Get(ctx, client.ObjectKey{Name: name}, &volume); err != nil {
		return "", client.IgnoreNotFound(err)
	}

	gone := ""
	for _, ref := range nodesOfLocalVolume(&volume) {
		if exists, err := r.referencedNodeExists(ctx, ref); exists || err != nil {
			return "", err
		}

		gone = ref.value
	}

	return gone, nil
}

// referencedNodeExists reports whether the cluster has the node that a local volume refers to, by name or by label.
// Only the API server can show that it does not.
func (r *Reconciler) referencedNodeExists(ctx context.Context, ref nodeRef) (bool, error) {
	if r.cacheMayHaveNode(ctx, ref.value) {
		return true, nil
	}

	// The cache may be stale, and it has no labels.
	if ref.labelKey == "" {
		err := r.Live.Get(ctx, client.ObjectKey{Name: ref.value}, &corev1.Node{})
		return err == nil, client.IgnoreNotFound(err)
	}

	var nodes corev1.NodeList
	err := r.Live.List(ctx, &nodes, client.MatchingLabels{ref.labelKey: ref.value})

	return len(nodes.Items) > 0, err
}
