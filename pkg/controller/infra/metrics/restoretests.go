package metrics

import (
	"cmp"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// ObserveRestoreTests updates the metrics for the restore tests of a group or an instance. A nil status removes them,
// and period is 0 without a schedule.
func (m *Metrics) ObserveRestoreTests(
	kind string,
	key types.NamespacedName,
	status *v1alpha1.RestoreTestStatus,
	period time.Duration,
) {
	if m == nil {
		return
	}

	if status == nil {
		status = &v1alpha1.RestoreTestStatus{}
	}

	ended := map[v1alpha1.RestoreTestOutcome]float64{}
	for _, r := range []*v1alpha1.RestoreTestResult{status.LastSuccess, status.LastFailure, status.Last} {
		if r != nil {
			ended[r.Result] = float64(r.CompletedAt.Unix())
		}
	}

	for _, result := range []v1alpha1.RestoreTestOutcome{
		v1alpha1.RestoreTestSucceeded, v1alpha1.RestoreTestFailed, v1alpha1.RestoreTestSkipped,
	} {
		setOrDelete(m.restoreTestTimes, ended[result], key.Namespace, key.Name, kind, string(result))
	}

	setOrDelete(m.restoreTestPeriod, period.Seconds(), key.Namespace, key.Name, kind)
}

// ObserveIntegrity sets one series for each database whose integrity has not been checked recently. If the status
// cannot name those databases, it adds a series with an empty name. A nil status removes all series.
func (m *Metrics) ObserveIntegrity(key types.NamespacedName, status *v1alpha1.IntegrityStatus) {
	if m == nil {
		return
	}

	var all []series
	for _, name := range cmp.Or(status, &v1alpha1.IntegrityStatus{}).Unchecked {
		all = append(all, series{labels: []string{name}, value: 1})
	}

	if status != nil && status.Unknown {
		all = append(all, series{labels: []string{""}, value: 1})
	}

	m.unchecked.setSeries(key, all...)
}

// setOrDelete sets a series of the gauge, or deletes the series if the value is 0.
func setOrDelete(gauge *prometheus.GaugeVec, value float64, labels ...string) {
	if value == 0 {
		gauge.DeleteLabelValues(labels...)
		return
	}

	gauge.WithLabelValues(labels...).Set(value)
}
