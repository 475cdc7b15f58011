package metrics

import "k8s.io/apimachinery/pkg/types"

// ObserveBackups updates the metric for the backups of a group or an instance. nil removes it.
func (m *Metrics) ObserveBackups(kind string, key types.NamespacedName, failing *bool) {
	switch {
	case m == nil:
	case failing == nil:
		m.backups.DeleteLabelValues(key.Namespace, key.Name, kind)
	case *failing:
		m.backups.WithLabelValues(key.Namespace, key.Name, kind).Set(1)
	default:
		m.backups.WithLabelValues(key.Namespace, key.Name, kind).Set(0)
	}
}
