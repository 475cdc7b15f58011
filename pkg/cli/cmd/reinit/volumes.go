package reinit

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// volumes are the PVCs that are replaced: those of the data and the log volume, which are one unit, and
// others whose volume is lost.
// The first one stands for all: its UID is in the reason of the fence, and it is deleted last.
type volumes []*corev1.PersistentVolumeClaim

// readVolumes returns the target's PVCs that are to be replaced. There are none if the replica has
// neither a data nor a log PVC.
func (o *Options) readVolumes(ctx context.Context) (volumes, error) {
	var claims corev1.PersistentVolumeClaimList
	ofTarget := client.MatchingLabels{v1alpha1.LabelInstance: o.Name, v1alpha1.LabelReplica: o.Target}
	if err := o.Client.List(ctx, &claims, client.InNamespace(o.Namespace), ofTarget); err != nil {
		return nil, o.explainAPIError(err, "list", "persistentvolumeclaims")
	}

	var toReplace volumes
	for _, kind := range v1alpha1.VolumeKinds() {
		i := slices.IndexFunc(claims.Items, func(c corev1.PersistentVolumeClaim) bool {
			return c.Name == kind.ClaimName(o.Target)
		})
		if i < 0 {
			continue
		}

		isDataOrLog := kind == v1alpha1.VolumeData || kind == v1alpha1.VolumeLog
		if isDataOrLog || (len(toReplace) > 0 && v1alpha1.ParseLostVolume(claims.Items[i].Annotations) != nil) {
			toReplace = append(toReplace, &claims.Items[i])
		}
	}

	return toReplace, nil
}

// hasUID reports whether the PVC with this UID is among them.
func (v volumes) hasUID(uid string) bool {
	return slices.ContainsFunc(v, func(c *corev1.PersistentVolumeClaim) bool { return string(c.UID) == uid })
}

// hasName reports whether the PVC of this name is among them.
func (v volumes) hasName(name string) bool {
	return slices.ContainsFunc(v, func(c *corev1.PersistentVolumeClaim) bool { return c.Name == name })
}

func (v volumes) claimNames() []string {
	names := make([]string, len(v))
	for i, c := range v {
		names[i] = c.Name
	}

	return names
}

// goneNode returns the node that no longer exists and had the volumes, or "".
func (v volumes) goneNode() string {
	if len(v) > 0 {
		if lost := v1alpha1.ParseLostVolume(v[0].Annotations); lost != nil && lost.Cause == string(ag.VolumeNodeGone) {
			return lost.Node
		}
	}

	return ""
}

// refuseRunning refuses while the server of a node that is gone still runs. Nothing in Kubernetes can stop it any more,
// and a second server of its name would be taken for the same replica.
func (o *Options) refuseRunning(v volumes) error {
	if s := change.StatusOf(o.Group, o.Target); v.goneNode() != "" && s != nil && s.Connected {
		return exit.Errorf(exit.Refused, "power the machine off, then run the same command again",
			"cannot reinitialize %s: node %s is gone from Kubernetes, but its SQL Server is still connected "+
				"to the primary", o.Target, v.goneNode())
	}

	return nil
}

// deleteVolumes deletes the PVCs that are not being deleted yet.
func (o *Options) deleteVolumes(ctx context.Context, progress *change.Progress, claims volumes) error {
	doneSoFar := "nothing was deleted"
	for _, claim := range slices.Backward(claims) {
		if claim.DeletionTimestamp != nil {
			continue
		}

		if err := o.recheckBeforeDeletion(doneSoFar); err != nil {
			return err
		}

		if err := o.deleteObject(ctx, claim, "persistentvolumeclaims"); err != nil {
			return err
		}

		doneSoFar = fmt.Sprintf("PVC %s deleted", claim.Name)
		progress.Done("%s", doneSoFar)
	}

	return nil
}
