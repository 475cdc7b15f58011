package kubestore

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// replicasToRemember returns what the memory must keep of the group's replicas, including those that the spec no
// longer lists.
//
// Each replica has the generation of a spec that listed it, and only a scale-down confirmation for a later generation
// can remove it. A listed replica takes the current generation only when it is new or a confirmation is newer than its
// recorded generation, so that other changes of the spec cause no write of the status.
func replicasToRemember(group *v1alpha1.SQLServerAvailabilityGroup) []ag.KnownReplica {
	recorded := group.KnownReplicas()
	confirmation := group.ScaleDownConsent()

	var replicas []ag.KnownReplica
	for i, replica := range group.Replicas() {
		known := ag.KnownReplica{
			Name:         group.ReplicaName(i),
			DisplayName:  replica.Name,
			Mode:         Mode(replica.AvailabilityMode),
			AutoFailover: replica.FailoverMode != v1alpha1.FailoverManual,
			Readable:     replica.ReadableSecondary,
			Generation:   group.Generation,
		}

		if i < len(recorded) {
			known.MayHaveOldVolume = recorded[i].Returning

			isInSpec := i < len(group.Spec.Replicas)
			isConfirmationNewer := confirmation.Generation > recorded[i].Generation
			if !isInSpec || !isConfirmationNewer {
				known.Generation = recorded[i].Generation
			}
		}

		replicas = append(replicas, known)
	}

	return replicas
}

func knownReplicasFromStatus(statuses []v1alpha1.KnownReplica) []ag.KnownReplica {
	var out []ag.KnownReplica
	for _, replica := range statuses {
		out = append(out, ag.KnownReplica{
			Name:             replica.Replica,
			DisplayName:      replica.DisplayName,
			Mode:             Mode(replica.AvailabilityMode),
			AutoFailover:     replica.FailoverMode != v1alpha1.FailoverManual,
			Readable:         replica.ReadableSecondary,
			Generation:       replica.Generation,
			MayHaveOldVolume: replica.Returning,
		})
	}

	return out
}

func knownReplicasToStatus(replicas []ag.KnownReplica) []v1alpha1.KnownReplica {
	var out []v1alpha1.KnownReplica
	for _, replica := range replicas {
		status := v1alpha1.KnownReplica{
			Replica:           replica.Name,
			DisplayName:       replica.DisplayName,
			AvailabilityMode:  toAvailabilityMode(replica.Mode),
			FailoverMode:      v1alpha1.FailoverManual,
			ReadableSecondary: replica.Readable,
			Generation:        replica.Generation,
			Returning:         replica.MayHaveOldVolume,
		}
		if replica.AutoFailover {
			status.FailoverMode = v1alpha1.FailoverAutomatic
		}

		out = append(out, status)
	}

	return out
}

// toAvailabilityMode is the inverse of Mode.
func toAvailabilityMode(mode ag.Mode) v1alpha1.AvailabilityMode {
	switch mode {
	case ag.ModeAsynchronous:
		return v1alpha1.AsynchronousCommit
	case ag.ModeConfigurationOnly:
		return v1alpha1.ConfigurationOnly
	case ag.ModeSynchronous, ag.ModeUnknown:
	}

	return v1alpha1.SynchronousCommit
}
