package scale

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// volumesOfNewReplica returns the volumes of a new replica. Each is as large as the largest of its kind, which
// may have grown beyond the spec.
func volumesOfNewReplica(group *v1alpha1.SQLServerAvailabilityGroup) []v1alpha1.Volume {
	volumes := group.Spec.Storage.AllVolumes()
	for volumeIndex := range volumes {
		volume := &volumes[volumeIndex]
		for i := range group.Status.ReplicaStatuses {
			requested, err := resource.ParseQuantity(volumeOf(&group.Status.ReplicaStatuses[i], volume.Kind).Requested)
			if err == nil && requested.Cmp(volume.Size) > 0 {
				volume.Size = requested
			}
		}
	}

	return volumes
}

// describeNewVolumes describes the volumes of a new replica.
func describeNewVolumes(group *v1alpha1.SQLServerAvailabilityGroup) string {
	var texts []string
	volumes := volumesOfNewReplica(group)
	for _, volume := range volumes {
		if len(volumes) == 1 {
			return "a volume of " + volume.Size.String()
		}

		texts = append(texts, fmt.Sprintf("%s (%s)", volume.Kind, &volume.Size))
	}

	return "volumes for " + humanize.Names(texts)
}

// describeRetainedVolumes describes the volumes of a replica that is removed.
func describeRetainedVolumes(group *v1alpha1.SQLServerAvailabilityGroup, replica *v1alpha1.ReplicaStatus) string {
	var texts []string
	volumes := group.VolumesOf(replica.Name)
	for _, volume := range volumes {
		size := volumeOf(replica, volume.Kind).Capacity
		switch {
		case len(volumes) == 1 && size == "":
			return "its volume is retained"
		case len(volumes) == 1:
			return "its volume of " + size + " is retained"
		case size == "":
			texts = append(texts, string(volume.Kind))
		default:
			texts = append(texts, fmt.Sprintf("%s (%s)", volume.Kind, size))
		}
	}

	return "its volumes for " + humanize.Names(texts) + " are retained"
}

// volumeOf returns the status of a replica's volume, which is empty if there is none.
func volumeOf(replica *v1alpha1.ReplicaStatus, kind v1alpha1.VolumeKind) v1alpha1.VolumeStatus {
	if kind == v1alpha1.VolumeData && replica.Volume != nil {
		return *replica.Volume
	}

	for _, volume := range replica.Volumes {
		if volume.Name == kind {
			return volume.VolumeStatus
		}
	}

	return v1alpha1.VolumeStatus{}
}
