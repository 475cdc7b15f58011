package metrics

import "k8s.io/apimachinery/pkg/types"

// ObserveBackups sets the metric that says whether the backups of a group or an instance are failing. If failing is
// nil, it removes the metric. It does nothing on a nil receiver.
func (m *Metrics) ObserveBackups(kind string, key types.NamespacedName, failing *bool) {
	switch {
	case m == nil:
	case failing == nil:
		m.backupsFailing.DeleteLabelValues(key.Namespace, key.Name, kind)
	case *failing:
		m.backupsFailing.WithLabelValues(key.Namespace, key.Name, kind).Set(1)
	default:
		m.backupsFailing.WithLabelValues(key.Namespace, key.Name, kind).Set(0)
	}
}
