package kubestore

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func timingsFromStatus(in []v1alpha1.RunTimingStatus) []ag.RunTiming {
	var out []ag.RunTiming
	for _, t := range in {
		out = append(out, ag.RunTiming{
			PodUID: t.PodUID,
			Nonce:  t.Nonce,
			Timing: ag.Timing{
				A: time.Duration(t.AuthorityMilliseconds) * time.Millisecond,
				Q: time.Duration(t.StatementMilliseconds) * time.Millisecond,
				L: time.Duration(t.LeaseMilliseconds) * time.Millisecond,
				M: time.Duration(t.MarginMilliseconds) * time.Millisecond,
			},
		})
	}

	return out
}

func timingsToStatus(in []ag.RunTiming) []v1alpha1.RunTimingStatus {
	var out []v1alpha1.RunTimingStatus
	for _, t := range in {
		out = append(out, v1alpha1.RunTimingStatus{
			PodUID:                t.PodUID,
			Nonce:                 t.Nonce,
			AuthorityMilliseconds: t.Timing.A.Milliseconds(),
			StatementMilliseconds: t.Timing.Q.Milliseconds(),
			LeaseMilliseconds:     t.Timing.L.Milliseconds(),
			MarginMilliseconds:    t.Timing.M.Milliseconds(),
		})
	}

	return out
}
