package desired

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Volumes returns the volumes that the spec gives a replica, the data volume first.
func (s Server) Volumes(replica string) []v1alpha1.Volume {
	if s.Group != nil {
		return s.Group.VolumesOf(replica)
	}

	return s.Spec.Storage.AllVolumes()
}

// HasVolume reports whether the spec gives a replica a volume of this kind.
func (s Server) HasVolume(replica string, kind v1alpha1.VolumeKind) bool {
	return slices.ContainsFunc(s.Volumes(replica), func(v v1alpha1.Volume) bool { return v.Kind == kind })
}

// ExtraVolumeKinds returns the kinds of extra volumes, besides the data volume, that a new pod of a replica mounts.
// They are those in the spec, and those that were removed from it but that the server still needs (Leaving).
func (s Server) ExtraVolumeKinds(replica string) []v1alpha1.VolumeKind {
	return slices.DeleteFunc(v1alpha1.VolumeKinds(), func(kind v1alpha1.VolumeKind) bool {
		return kind == v1alpha1.VolumeData ||
			(!s.HasVolume(replica, kind) && !slices.Contains(s.VolumesBeingRemoved[replica], kind))
	})
}

// MountsClaim reports whether a pod uses the PVC of this name.
func MountsClaim(pod *corev1.Pod, claim string) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == claim
	})
}

// JoinKinds returns the kinds with commas between them.
func JoinKinds(kinds []v1alpha1.VolumeKind) string {
	names := make([]string, len(kinds))
	for i, kind := range kinds {
		names[i] = string(kind)
	}

	return strings.Join(names, ",")
}

// mountVolumes adds a replica's extra volumes, such as that for tempdb, to its pod. It names them to the instance
// manager in a command-line argument. The configuration file would not do, because it can change while the pod keeps
// its mounts.
func (s Server) mountVolumes(spec *corev1.PodSpec, replica string) {
	server := &spec.Containers[0]

	kinds := s.ExtraVolumeKinds(replica)
	mount := func(kind v1alpha1.VolumeKind, source corev1.VolumeSource) {
		spec.Volumes = append(spec.Volumes, corev1.Volume{Name: string(kind), VolumeSource: source})
		server.VolumeMounts = append(server.VolumeMounts, corev1.VolumeMount{
			Name:      string(kind),
			MountPath: kind.MountPath(),
		})
	}
	for _, kind := range kinds {
		mount(kind, corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: kind.ClaimName(replica)},
		})
	}

	if len(kinds) > 0 {
		server.Args = append(server.Args, "--volumes", JoinKinds(kinds))
	}

	// Without a tempdb volume, mount an empty folder in its place. SQL Server may still have that path for tempdb, and
	// would not start without it. The instance manager then moves the files.
	if !slices.Contains(kinds, v1alpha1.VolumeTempDB) {
		mount(v1alpha1.VolumeTempDB, corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}})
	}
}
