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
	for _, o := range outages {
		if o.StartedAt.After(completed) || (o.EndedAt != nil && o.EndedAt.Time.Before(started)) {
			continue
		}

		if o.StartedAt.Time.Before(from) {
			from = o.StartedAt.Time
		}

		if o.EndedAt != nil && o.EndedAt.After(until) {
			until = o.EndedAt.Time
		}
	}

	return until.Sub(from)
}
