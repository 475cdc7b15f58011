package resize

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
)

// claim is what is known of one PVC.
type claim struct {
	requested resource.Quantity
	// minSize is the size below which the PVC cannot go.
	minSize resource.Quantity
	// class is nil if it is not known.
	class *string
}

func (c claim) className() string {
	if c.class == nil {
		return ""
	}

	return *c.class
}

// readClaims returns the PVCs of one kind, at least one. The status stands in for PVCs that the user may not read, and
// the spec for those that the status does not show.
func (o *Options) readClaims(ctx context.Context, volume v1alpha1.Volume) (claims []claim, _ error) {
	var list corev1.PersistentVolumeClaimList

	ofServer := client.MatchingLabels{v1alpha1.LabelInstance: o.Name}
	err := o.Client.List(ctx, &list, client.InNamespace(o.Namespace), ofServer)
	if err != nil && !apierrors.IsForbidden(err) {
		return nil, fmt.Errorf("list the PVCs of %s: %w", o.Name, err)
	}

	for _, status := range volumesInStatus(o.Group, o.Instance, volume.Kind) {
		current := claim{requested: volume.Size, class: volume.StorageClassName}

		capacity := resource.Quantity{}
		isOfReplica := func(pvc corev1.PersistentVolumeClaim) bool {
			return pvc.Name == volume.Kind.ClaimName(status.replica)
		}
		if i := slices.IndexFunc(list.Items, isOfReplica); i >= 0 {
			pvc := &list.Items[i]
			current.requested = *pvc.Spec.Resources.Requests.Storage()
			current.class = pvc.Spec.StorageClassName
			capacity = *pvc.Status.Capacity.Storage()
		} else if q, err := resource.ParseQuantity(status.Requested); err == nil {
			current.requested = q
			capacity = status.capacity()
		}

		// An expansion that has not finished can be lowered.
		current.minSize = current.requested
		if !capacity.IsZero() && capacity.Cmp(current.minSize) < 0 {
			current.minSize = capacity
		}

		claims = append(claims, current)
	}

	if len(claims) == 0 {
		claims = append(claims, claim{requested: volume.Size, minSize: volume.Size, class: volume.StorageClassName})
	}

	return claims, nil
}

// replicaVolume is the status of one replica's volume, which is empty if there is none yet.
type replicaVolume struct {
	replica string
	v1alpha1.VolumeStatus
}

// capacity is zero if it is not known.
func (s replicaVolume) capacity() resource.Quantity {
	q, _ := resource.ParseQuantity(s.Capacity)
	return q
}

// volumesInStatus returns the volumes of one kind of an instance or, if that is nil, of a group.
func volumesInStatus(
	group *v1alpha1.SQLServerAvailabilityGroup,
	instance *v1alpha1.SQLServerInstance,
	kind v1alpha1.VolumeKind,
) (volumes []replicaVolume) {
	add := func(replica string, data *v1alpha1.VolumeStatus, others []v1alpha1.NamedVolumeStatus) {
		status := replicaVolume{replica: replica}
		if at := slices.IndexFunc(others, func(v v1alpha1.NamedVolumeStatus) bool { return v.Name == kind }); at >= 0 {
			status.VolumeStatus = others[at].VolumeStatus
		} else if kind == v1alpha1.VolumeData && data != nil {
			status.VolumeStatus = *data
		}

		volumes = append(volumes, status)
	}
	if instance != nil {
		add(instance.ReplicaName(), instance.Status.Volume, instance.Status.Volumes)
		return volumes
	}

	for _, name := range group.ReplicaNames() {
		if !slices.ContainsFunc(group.VolumesOf(name), func(v v1alpha1.Volume) bool { return v.Kind == kind }) {
			continue
		}

		if status := change.StatusOf(group, name); status != nil {
			add(name, status.Volume, status.Volumes)
		} else {
			add(name, nil, nil)
		}
	}

	return volumes
}

// describeExpansions describes how far the expansion of the volumes is, for an instance or, if that is nil, a group.
// done has a sentence for each volume that has its size. pending says what all others wait for, or is "".
func (o *Options) describeExpansions(
	group *v1alpha1.SQLServerAvailabilityGroup,
	instance *v1alpha1.SQLServerInstance,
) (done []string, pending string) {
	var reasons []string
	waiting := map[string][]string{} // volumes by what they wait for
	for _, wanted := range o.volumes {
		if wanted.Size == nil {
			continue
		}

		for _, status := range volumesInStatus(group, instance, wanted.Kind) {
			volume := "volume of " + status.replica
			name := status.replica
			if wanted.Kind != v1alpha1.VolumeData {
				volume = string(wanted.Kind) + " " + volume
				name = wanted.Kind.ClaimName(status.replica)
			}

			if has := status.capacity(); has.Cmp(*wanted.Size) >= 0 {
				done = append(done, volume+" expanded to "+status.Capacity)
				continue
			}

			text := cmp.Or(status.Message, "waiting to be expanded")
			if waiting[text] == nil {
				reasons = append(reasons, text)
			}

			waiting[text] = append(waiting[text], name)
		}
	}

	for at, text := range reasons {
		reasons[at] = strings.Join(waiting[text], ", ") + ": " + text
	}

	return done, strings.Join(reasons, "; ")
}
