package change

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// WritesDown is how long writes were down around a role change: an outage may have begun long before it, and may have
// ended after it. One that has not ended yet counts until the change was completed.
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
