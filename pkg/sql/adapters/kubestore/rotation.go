package kubestore

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// rotationFromStatus converts the state of an endpoint certificate rotation from its form in the status. A nil status
// means that none is in progress.
func rotationFromStatus(status *v1alpha1.RotationStatus) ag.Rotation {
	if status == nil {
		return ag.Rotation{}
	}

	return ag.Rotation{
		Trial: ag.Trial{
			Replica:      status.Replica,
			Certificate:  status.Certificate,
			Previous:     status.Previous,
			ViaSecondary: status.Via,
			Epoch:        status.Epoch,
			StartedAt:    fromOptionalTime(status.StartedAt),
		},
		FailedAt:    fromOptionalTime(status.FailedAt),
		Error:       status.Error,
		Leftovers:   status.Leftovers,
		ConnectedAt: fromOptionalTime(status.ConnectedAt),
	}
}

// rotationToStatus converts the state of an endpoint certificate rotation to its form in the status. It returns nil if
// none is in progress.
func rotationToStatus(rotation ag.Rotation) *v1alpha1.RotationStatus {
	if rotation == (ag.Rotation{}) {
		return nil
	}

	trial := rotation.Trial

	return &v1alpha1.RotationStatus{
		Replica:     trial.Replica,
		Certificate: trial.Certificate,
		Previous:    trial.Previous,
		Via:         trial.ViaSecondary,
		Epoch:       trial.Epoch,
		StartedAt:   toOptionalTime(trial.StartedAt),
		FailedAt:    toOptionalTime(rotation.FailedAt),
		Error:       rotation.Error,
		Leftovers:   rotation.Leftovers,
		ConnectedAt: toOptionalTime(rotation.ConnectedAt),
	}
}
