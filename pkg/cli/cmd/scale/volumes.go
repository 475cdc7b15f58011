package scale

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// grownVolumes returns the volumes of a new replica. Each is as large as the largest of its kind, which
// may have grown beyond the spec.
func grownVolumes(g *v1alpha1.SQLServerAvailabilityGroup) []v1alpha1.Volume {
	all := g.Spec.Storage.AllVolumes()
	for at := range all {
		v := &all[at]
		for i := range g.Status.ReplicaStatuses {
			if has, err := resource.ParseQuantity(
				volumeOf(&g.Status.ReplicaStatuses[i], v.Kind).Requested,
			); err == nil && has.Cmp(v.Size) > 0 {
				v.Size = has
			}
		}
	}

	return all
}

// newVolumes describes the volumes of a new replica.
func newVolumes(g *v1alpha1.SQLServerAvailabilityGroup) string {
	var texts []string
	all := grownVolumes(g)
	for _, v := range all {
		if len(all) == 1 {
			return "a volume of " + v.Size.String()
		}

		texts = append(texts, fmt.Sprintf("%s (%s)", v.Kind, &v.Size))
	}

	return "volumes for " + humanize.Names(texts)
}

// retainedVolumes describes the volumes of a replica that is removed.
func retainedVolumes(g *v1alpha1.SQLServerAvailabilityGroup, s *v1alpha1.ReplicaStatus) string {
	var texts []string
	all := g.VolumesOf(s.Name)
	for _, v := range all {
		switch size := volumeOf(s, v.Kind).Capacity; {
		case len(all) == 1 && size == "":
			return "its volume is retained"
		case len(all) == 1:
			return "its volume of " + size + " is retained"
		case size == "":
			texts = append(texts, string(v.Kind))
		default:
			texts = append(texts, fmt.Sprintf("%s (%s)", v.Kind, size))
		}
	}

	return "its volumes for " + humanize.Names(texts) + " are retained"
}

// volumeOf returns the status of a replica's volume, which is empty if there is none.
func volumeOf(s *v1alpha1.ReplicaStatus, kind v1alpha1.VolumeKind) v1alpha1.VolumeStatus {
	if kind == v1alpha1.VolumeData && s.Volume != nil {
		return *s.Volume
	}

	for _, v := range s.Volumes {
		if v.Name == kind {
			return v.VolumeStatus
		}
	}

	return v1alpha1.VolumeStatus{}
}
