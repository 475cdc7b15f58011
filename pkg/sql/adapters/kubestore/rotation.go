package kubestore

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func rotationFromStatus(s *v1alpha1.RotationStatus) ag.Rotation {
	if s == nil {
		return ag.Rotation{}
	}

	return ag.Rotation{
		Trial: ag.Trial{
			Replica:     s.Replica,
			Certificate: s.Certificate,
			Previous:    s.Previous,
			Via:         s.Via,
			Epoch:       s.Epoch,
			StartedAt:   fromOptionalTime(s.StartedAt),
		},
		FailedAt:    fromOptionalTime(s.FailedAt),
		Error:       s.Error,
		Leftovers:   s.Leftovers,
		ConnectedAt: fromOptionalTime(s.ConnectedAt),
	}
}

func rotationToStatus(r ag.Rotation) *v1alpha1.RotationStatus {
	if r == (ag.Rotation{}) {
		return nil
	}

	t := r.Trial

	return &v1alpha1.RotationStatus{
		Replica:     t.Replica,
		Certificate: t.Certificate,
		Previous:    t.Previous,
		Via:         t.Via,
		Epoch:       t.Epoch,
		StartedAt:   toOptionalTime(t.StartedAt),
		FailedAt:    toOptionalTime(r.FailedAt),
		Error:       r.Error,
		Leftovers:   r.Leftovers,
		ConnectedAt: toOptionalTime(r.ConnectedAt),
	}
}
