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

// claim is what is known of one PVC. has is the size below which it cannot go.
type claim struct {
	requested, minSize resource.Quantity
	// class is nil if it is not known.
	class *string
}

func (c claim) className() string {
	if c.class == nil {
		return ""
	}

	return *c.class
}

// readClaims returns the PVCs of one kind, at least one. The status stands in for PVCs that the user may not read, and the
// spec for those that the status does not show.
func (o *Options) readClaims(ctx context.Context, v v1alpha1.Volume) (all []claim, _ error) {
	var list corev1.PersistentVolumeClaimList
	if err := o.Client.List(ctx, &list, client.InNamespace(o.Namespace), client.MatchingLabels{
		v1alpha1.LabelInstance: o.Name,
	}); err != nil && !apierrors.IsForbidden(err) {
		return nil, fmt.Errorf("list the PVCs of %s: %w", o.Name, err)
	}

	for _, s := range volumesInStatus(o.Group, o.Instance, v.Kind) {
		c := claim{requested: v.Size, class: v.StorageClassName}
		capacity := resource.Quantity{}
		if i := slices.IndexFunc(list.Items, func(c corev1.PersistentVolumeClaim) bool {
			return c.Name == v.Kind.ClaimName(s.replica)
		}); i >= 0 {
			pvc := &list.Items[i]
			c.requested, capacity, c.class = *pvc.Spec.Resources.Requests.Storage(), *pvc.Status.Capacity.Storage(),
				pvc.Spec.StorageClassName
		} else if q, err := resource.ParseQuantity(s.Requested); err == nil {
			c.requested, capacity = q, s.capacity()
		}

		// An expansion that has not finished can be lowered.
		c.minSize = c.requested
		if !capacity.IsZero() && capacity.Cmp(c.minSize) < 0 {
			c.minSize = capacity
		}

		all = append(all, c)
	}

	if len(all) == 0 {
		all = append(all, claim{requested: v.Size, minSize: v.Size, class: v.StorageClassName})
	}

	return all, nil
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
	g *v1alpha1.SQLServerAvailabilityGroup,
	i *v1alpha1.SQLServerInstance,
	kind v1alpha1.VolumeKind,
) (all []replicaVolume) {
	add := func(replica string, data *v1alpha1.VolumeStatus, others []v1alpha1.NamedVolumeStatus) {
		s := replicaVolume{replica: replica}
		if at := slices.IndexFunc(others, func(v v1alpha1.NamedVolumeStatus) bool { return v.Name == kind }); at >= 0 {
			s.VolumeStatus = others[at].VolumeStatus
		} else if kind == v1alpha1.VolumeData && data != nil {
			s.VolumeStatus = *data
		}

		all = append(all, s)
	}
	if i != nil {
		add(i.ReplicaName(), i.Status.Volume, i.Status.Volumes)
		return all
	}

	for _, name := range g.ReplicaNames() {
		if !slices.ContainsFunc(g.VolumesOf(name), func(v v1alpha1.Volume) bool { return v.Kind == kind }) {
			continue
		}

		if s := change.StatusOf(g, name); s != nil {
			add(name, s.Volume, s.Volumes)
		} else {
			add(name, nil, nil)
		}
	}

	return all
}

// describeExpansions describes how far the volumes are: a sentence for each that has its size, and one for all others, or "".
func (o *Options) describeExpansions(
	g *v1alpha1.SQLServerAvailabilityGroup,
	i *v1alpha1.SQLServerInstance,
) (done []string, pending string) {
	var texts []string
	waiting := map[string][]string{} // volumes by what they wait for
	for _, w := range o.volumes {
		if w.Size == nil {
			continue
		}

		for _, s := range volumesInStatus(g, i, w.Kind) {
			volume := "volume of " + s.replica
			name := s.replica
			if w.Kind != v1alpha1.VolumeData {
				volume, name = string(w.Kind)+" "+volume, w.Kind.ClaimName(s.replica)
			}

			if has := s.capacity(); has.Cmp(*w.Size) >= 0 {
				done = append(done, volume+" expanded to "+s.Capacity)
				continue
			}

			text := cmp.Or(s.Message, "waiting to be expanded")
			if waiting[text] == nil {
				texts = append(texts, text)
			}

			waiting[text] = append(waiting[text], name)
		}
	}

	for at, text := range texts {
		texts[at] = strings.Join(waiting[text], ", ") + ": " + text
	}

	return done, strings.Join(texts, "; ")
}
