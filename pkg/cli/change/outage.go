package change

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// WritesDown returns how long writes were down for a role change that ran from started to completed. That span is
// extended by each outage that overlaps it, because writes may have stopped earlier or resumed later. An outage without
// an end does not extend the end.
func WritesDown(outages []v1alpha1.Outage, started, completed time.Time) time.Duration {
	from := started
	until := completed
	for _, outage := range outages {
		if outage.StartedAt.After(completed) || (outage.EndedAt != nil && outage.EndedAt.Time.Before(started)) {
			continue
		}

		if outage.StartedAt.Time.Before(from) {
			from = outage.StartedAt.Time
		}

		if outage.EndedAt != nil && outage.EndedAt.After(until) {
			until = outage.EndedAt.Time
		}
	}

	return until.Sub(from)
}
