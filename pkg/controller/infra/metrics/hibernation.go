package metrics

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The values of the label kind.
const (
	groupKind    = "SQLServerAvailabilityGroup"
	instanceKind = "SQLServerInstance"
)

// observeHibernation sets the metric that says whether a group or an instance is down on purpose. Without the condition
// Available, it removes the metric.
func (m *Metrics) observeHibernation(kind string, key types.NamespacedName, conditions []metav1.Condition) {
	available := meta.FindStatusCondition(conditions, v1alpha1.ConditionAvailable)
	if available == nil {
		m.hibernated.DeleteLabelValues(key.Namespace, key.Name, kind)
		return
	}

	value := 0.0
	switch available.Reason {
	case v1alpha1.ReasonHibernating, v1alpha1.ReasonHibernated, v1alpha1.ReasonWaking:
		value = 1
	}

	m.hibernated.WithLabelValues(key.Namespace, key.Name, kind).Set(value)
}

// withoutWakes returns a group's history without the elections that have ended a hibernation, which are no failovers.
// The status tells only of the latest hibernation, so the earlier ones are remembered.
func (m *Metrics) withoutWakes(
	key types.NamespacedName,
	history []ag.RoleChange,
	hibernation *v1alpha1.HibernationStatus,
) []ag.RoleChange {
	m.mu.Lock()
	defer m.mu.Unlock()

	var others []ag.RoleChange
	var wakeEpochs []int64

	for _, change := range history {
		isOfWake := slices.Contains(m.wakeEpochs[key], change.Epoch) || wasWakingAt(hibernation, change.StartedAt)
		if change.Kind == ag.ChangeAutomatic && isOfWake {
			wakeEpochs = append(wakeEpochs, change.Epoch)
		} else {
			others = append(others, change)
		}
	}

	m.wakeEpochs[key] = wakeEpochs

	return others
}

// wasWakingAt reports whether a moment lies in the latest waking. The status has whole seconds.
func wasWakingAt(hibernation *v1alpha1.HibernationStatus, moment time.Time) bool {
	if hibernation == nil || hibernation.WokenAt == nil || moment.Before(hibernation.WokenAt.Truncate(time.Second)) {
		return false
	}

	if hibernation.IsAt(v1alpha1.HibernationAwake) {
		return !moment.Truncate(time.Second).After(hibernation.Since.Time)
	}

	return hibernation.IsAt(v1alpha1.HibernationWaking)
}
