package scope

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/disks"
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
