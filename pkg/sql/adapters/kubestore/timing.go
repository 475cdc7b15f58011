package kubestore

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// timingsFromStatus converts the failover timing of each run from its stored form, which is in milliseconds.
func timingsFromStatus(statuses []v1alpha1.RunTimingStatus) []ag.RunTiming {
	var out []ag.RunTiming
	for _, run := range statuses {
		out = append(out, ag.RunTiming{
			PodUID: run.PodUID,
			Nonce:  run.Nonce,
			Timing: ag.Timing{
				ProofValidity:    time.Duration(run.AuthorityMilliseconds) * time.Millisecond,
				StatementTimeout: time.Duration(run.StatementMilliseconds) * time.Millisecond,
				WriteLease:       time.Duration(run.LeaseMilliseconds) * time.Millisecond,
				ClockMargin:      time.Duration(run.MarginMilliseconds) * time.Millisecond,
			},
		})
	}

	return out
}

// timingsToStatus converts the failover timing of each run to its stored form, which is in milliseconds.
func timingsToStatus(timings []ag.RunTiming) []v1alpha1.RunTimingStatus {
	var out []v1alpha1.RunTimingStatus
	for _, run := range timings {
		out = append(out, v1alpha1.RunTimingStatus{
			PodUID:                run.PodUID,
			Nonce:                 run.Nonce,
			AuthorityMilliseconds: run.Timing.ProofValidity.Milliseconds(),
			StatementMilliseconds: run.Timing.StatementTimeout.Milliseconds(),
			LeaseMilliseconds:     run.Timing.WriteLease.Milliseconds(),
			MarginMilliseconds:    run.Timing.ClockMargin.Milliseconds(),
		})
	}

	return out
}
