package scope

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/disks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Disks returns the volumes that have a PVC, with what the instance managers of the replicas have measured on them.
func (s *Scope) Disks(measured ag.Snapshot) []disks.Volume {
	var all []disks.Volume
	for _, replica := range s.Server.Replicas {
		for _, spec := range s.Server.Volumes(replica) {
			v := disks.Volume{Replica: replica, Spec: spec, Claim: s.Claim(replica, spec.Kind)}
			if r := measured.Find(replica); r != nil {
				v.Use = disks.UseOf(r.Manager, spec.Kind)
				if a := r.Manager.Archive; a != nil {
					v.Needed = a.NeededSizes[string(spec.Kind)]
				}
			}

			if v.Claim != nil {
				all = append(all, v)
			}
		}
	}

	return all
}
