package kubestore

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func timingsFromStatus(statuses []v1alpha1.RunTimingStatus) []ag.RunTiming {
	var out []ag.RunTiming
	for _, run := range statuses {
		out = append(out, ag.RunTiming{
			PodUID: run.PodUID,
			Nonce:  run.Nonce,
			Timing: ag.Timing{
				A: time.Duration(run.AuthorityMilliseconds) * time.Millisecond,
				Q: time.Duration(run.StatementMilliseconds) * time.Millisecond,
				L: time.Duration(run.LeaseMilliseconds) * time.Millisecond,
				M: time.Duration(run.MarginMilliseconds) * time.Millisecond,
			},
		})
	}

	return out
}

func timingsToStatus(timings []ag.RunTiming) []v1alpha1.RunTimingStatus {
	var out []v1alpha1.RunTimingStatus
	for _, run := range timings {
		out = append(out, v1alpha1.RunTimingStatus{
			PodUID:                run.PodUID,
			Nonce:                 run.Nonce,
			AuthorityMilliseconds: run.Timing.A.Milliseconds(),
			StatementMilliseconds: run.Timing.Q.Milliseconds(),
			LeaseMilliseconds:     run.Timing.L.Milliseconds(),
			MarginMilliseconds:    run.Timing.M.Milliseconds(),
		})
	}

	return out
}
