package metrics

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// startCounters exports 0 for a group's role changes. Prometheus sees no increase in a series that begins with 1.
func (m *Metrics) startCounters(key types.NamespacedName) {
	for _, kind := range []string{ag.ChangePlanned, ag.ChangeAutomatic, ag.ChangeManual, ag.ChangeForced} {
		m.failovers.WithLabelValues(key.Namespace, key.Name, kind, ag.ChangeDone)
	}
}

// newestChanges returns the end of the newest role change of each kind and result. A history begins with
// its newest entry.
func newestChanges(history []ag.RoleChange) []series {
	var all []series
	for _, change := range history {
		labels := []string{change.Kind, change.Result}
		if !change.CompletedAt.IsZero() &&
			!slices.ContainsFunc(all, func(s series) bool { return slices.Equal(s.labels, labels) }) {
			all = append(all, series{labels: labels, value: float64(change.CompletedAt.Unix())})
		}
	}

	return all
}
