package hibernate

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// volumeCheckTimeout limits the search for local volumes, which the plan can do without.
const volumeCheckTimeout = 5 * time.Second

// addRiskOfLocalVolumes warns of volumes that are lost with their node. Without pods, those nodes look idle.
func (o *hibernateOptions) addRiskOfLocalVolumes(ctx context.Context, plan *change.Plan) {
	const consequence = "is lost if an autoscaler removes its idle node"

	claims, err := o.findLocalClaims(ctx)

	switch {
	case err != nil:
		plan.Add("risk", "could not check whether the volumes are local; the data on a local volume %s", consequence)
	case len(claims) > 0:
		plan.Add("risk", "the data on a local volume %s: %s", consequence, humanize.Names(claims))
	}
}

// findLocalClaims returns the names of the server's PVCs whose volumes are on one node.
func (o *hibernateOptions) findLocalClaims(ctx context.Context) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, volumeCheckTimeout)
	defer cancel()

	labels := client.MatchingLabels{v1alpha1.LabelInstance: o.Name, v1alpha1.LabelManagedBy: v1alpha1.ManagedBy}

	var claims corev1.PersistentVolumeClaimList
	if err := o.Client.List(ctx, &claims, client.InNamespace(o.Namespace), labels); err != nil {
		return nil, fmt.Errorf("list the PVCs of %s: %w", o.Name, err)
	}

	var names []string
	for _, claim := range claims.Items {
		if claim.Spec.VolumeName == "" {
			continue
		}

		var volume corev1.PersistentVolume
		if err := o.Client.Get(ctx, client.ObjectKey{Name: claim.Spec.VolumeName}, &volume); err != nil {
			return nil, fmt.Errorf("read the volume of %s: %w", claim.Name, err)
		}

		if isLocal(&volume) {
			names = append(names, claim.Name)
		}
	}

	slices.Sort(names)

	return names, nil
}

// isLocal reports whether a volume is a disk or a directory of one node.
func isLocal(volume *corev1.PersistentVolume) bool {
	if volume.Spec.Local != nil || volume.Spec.HostPath != nil {
		return true
	}

	affinity := volume.Spec.NodeAffinity
	if affinity == nil || affinity.Required == nil {
		return false
	}

	return slices.ContainsFunc(affinity.Required.NodeSelectorTerms, func(term corev1.NodeSelectorTerm) bool {
		return len(term.MatchFields) > 0 || slices.ContainsFunc(term.MatchExpressions, server.SelectsSingleNodes)
	})
}
