package kubestore

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// replicasToRemember returns what the memory must keep of the group's replicas. A replica that the spec lists takes the
// spec's generation only when it is new or a confirmation is newer, so that other changes of the spec cost no write.
func replicasToRemember(g *v1alpha1.SQLServerAvailabilityGroup) []ag.KnownReplica {
	recorded := g.KnownReplicas()

	consent := g.ScaleDownConsent()
	var list []ag.KnownReplica
	for i, r := range g.Replicas() {
		k := ag.KnownReplica{
			Name:        g.ReplicaName(i),
			DisplayName: r.Name,
			Mode:        Mode(r.AvailabilityMode),
			Auto:        r.FailoverMode != v1alpha1.FailoverManual,
			Readable:    r.ReadableSecondary,
			Generation:  g.Generation,
		}
		if i < len(recorded) {
			k.Returning = recorded[i].Returning
			if i >= len(g.Spec.Replicas) || consent.Generation <= recorded[i].Generation {
				k.Generation = recorded[i].Generation
			}
		}

		list = append(list, k)
	}

	return list
}

func knownReplicasFromStatus(in []v1alpha1.KnownReplica) []ag.KnownReplica {
	var out []ag.KnownReplica
	for _, k := range in {
		out = append(out, ag.KnownReplica{
			Name:        k.Replica,
			DisplayName: k.DisplayName,
			Mode:        Mode(k.AvailabilityMode),
			Auto:        k.FailoverMode != v1alpha1.FailoverManual,
			Readable:    k.ReadableSecondary,
			Generation:  k.Generation,
			Returning:   k.Returning,
		})
	}

	return out
}

func knownReplicasToStatus(in []ag.KnownReplica) []v1alpha1.KnownReplica {
	var out []v1alpha1.KnownReplica
	for _, k := range in {
		s := v1alpha1.KnownReplica{
			Replica:           k.Name,
			DisplayName:       k.DisplayName,
			AvailabilityMode:  toAvailabilityMode(k.Mode),
			FailoverMode:      v1alpha1.FailoverManual,
			ReadableSecondary: k.Readable,
			Generation:        k.Generation,
			Returning:         k.Returning,
		}
		if k.Auto {
			s.FailoverMode = v1alpha1.FailoverAutomatic
		}

		out = append(out, s)
	}

	return out
}

// toAvailabilityMode is the inverse of Mode.
func toAvailabilityMode(m ag.Mode) v1alpha1.AvailabilityMode {
	switch m {
	case ag.ModeAsynchronous:
		return v1alpha1.AsynchronousCommit
	case ag.ModeConfigurationOnly:
		return v1alpha1.ConfigurationOnly
	case ag.ModeSynchronous, ag.ModeUnknown:
	}

	return v1alpha1.SynchronousCommit
}
