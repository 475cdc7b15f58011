package scope

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/disks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Disks returns the volumes that have a PVC, with what the instance managers of the replicas have measured on them.
func (s *Scope) Disks(snapshot ag.Snapshot) []disks.Volume {
	var volumes []disks.Volume
	for _, replica := range s.Server.Replicas {
		for _, spec := range s.Server.Volumes(replica) {
			volume := disks.Volume{Replica: replica, Spec: spec, Claim: s.Claim(replica, spec.Kind)}
			if observed := snapshot.Find(replica); observed != nil {
				volume.Use = disks.UseOf(observed.Manager, spec.Kind)
				if archive := observed.Manager.Archive; archive != nil {
					volume.BytesNeededByBackup = archive.NeededSizes[string(spec.Kind)]
				}
			}

			if volume.Claim != nil {
				volumes = append(volumes, volume)
			}
		}
	}

	return volumes
}

// IsOversized reports whether the user has asked to replace a PVC of the group by a smaller one.
func (s *Scope) IsOversized(claim *corev1.PersistentVolumeClaim) bool {
	return s.Server.Group != nil && server.IsOversized(s.Server.Group, claim)
}

// DisksThatSetSizeOf returns the volumes that a PVC keeps up with when it grows automatically. A PVC that has replaced
// an oversized one must not grow back to the size of those that are left.
func (s *Scope) DisksThatSetSizeOf(claim *corev1.PersistentVolumeClaim) []disks.Volume {
	volumes := s.Disks(s.ManagerSnapshot)
	if s.IsOversized(claim) {
		return volumes
	}

	return slices.DeleteFunc(volumes, func(volume disks.Volume) bool { return s.IsOversized(volume.Claim) })
}
