// Package metrics defines the operator's Prometheus metrics for availability groups and instances.
package metrics

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// Metrics holds the operator's collectors. A process has one.
type Metrics struct {
	phase             *ownedGauge
	primary           *ownedGauge
	readyReplicas     *prometheus.GaugeVec
	safeTargets       *prometheus.GaugeVec
	failoverBlocked   *prometheus.GaugeVec
	condition         *ownedGauge
	instanceCondition *ownedGauge
	roleChanges       *prometheus.CounterVec
	roleChangeTimes   *ownedGauge
	passDuration      *prometheus.HistogramVec
	actionDuration    *prometheus.HistogramVec
	backupsFailing    *prometheus.GaugeVec
	hibernated        *prometheus.GaugeVec
	restoreTestTimes  *prometheus.GaugeVec
	restoreTestPeriod *prometheus.GaugeVec
	expiries          *ownedGauge
	unchecked         *ownedGauge
	fleet             fleet

	mu             sync.Mutex
	lastRoleChange map[types.NamespacedName]time.Time
}

// New creates the collectors and registers them.
func New(registry prometheus.Registerer) (*Metrics, error) {
	group := []string{"namespace", "group"}
	with := func(more ...string) []string { return append(append([]string{}, group...), more...) }
	const prefix = "kubectl_mssql_controller_"
	gauge := func(name, help string, labels []string) *prometheus.GaugeVec {
		return prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: prefix + name, Help: help}, labels)
	}

	m := &Metrics{
		phase: newOwnedGauge(gauge("group_phase", "1 for the current phase of the availability group.",
			with("phase"))),
		primary:       newOwnedGauge(gauge("group_primary", "1 for the replica that is the primary.", with("replica"))),
		readyReplicas: gauge("group_ready_replicas", "Replicas whose pod is ready.", group),
		safeTargets:   gauge("group_safe_targets", "Replicas that can be promoted now without data loss.", group),
		failoverBlocked: gauge("group_failover_blocked", "1 while clients cannot write and no replica can be promoted.",
			group),
		condition: newOwnedGauge(gauge("group_condition",
			"1 for a condition of the availability group that is True, 0 for one that is False; "+
				"absent if it is unknown.", with("condition", "reason"))),
		instanceCondition: newOwnedGauge(gauge("instance_condition",
			"1 for a condition of the standalone instance that is True, 0 for one that is False; "+
				"absent if it is unknown.",
			[]string{"namespace", "name", "condition", "reason"})),
		backupsFailing: gauge("backups_failing",
			"1 while the backups that the operator must take fail or cannot be checked, otherwise 0; "+
				"absent if it takes none.",
			[]string{"namespace", "name", "kind"}),
		hibernated: gauge("hibernated",
			"1 from when a hibernation stops the servers until they have woken, otherwise 0.",
			[]string{"namespace", "name", "kind"}),
		restoreTestTimes: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "mssql_restore_test_timestamp_seconds",
			Help: "When the newest restore test with this result ended.",
		}, []string{
			"namespace", "name", "kind", "result",
		}),
		restoreTestPeriod: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "mssql_restore_test_period_seconds",
			Help: "Longest time between two scheduled restore tests; absent without a schedule, " +
				"and while a hibernation " +
				"delays them.",
		},
			[]string{"namespace", "name", "kind"}),
		roleChanges: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "role_changes_total",
			Help: "Role changes seen by this process, by kind and result.",
		}, with("kind", "result")),
		roleChangeTimes: newOwnedGauge(gauge("role_change_timestamp_seconds",
			"When the newest role change of this kind and result ended, as a Unix time.", with("kind", "result"))),
		passDuration: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    prefix + "pass_duration_seconds",
			Help:    "Duration of one reconciliation of an availability group.",
			Buckets: prometheus.ExponentialBuckets(0.01, 2, 12),
		}, group),
		actionDuration: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    prefix + "action_duration_seconds",
			Help:    "Duration of one action on a server, by kind and result.",
			Buckets: prometheus.ExponentialBuckets(0.01, 2, 12),
		}, []string{"action", "result"}),
		unchecked: newOwnedGauge(gauge("database_unchecked",
			"1 for a database that neither a restore test nor DBCC CHECKDB has covered in 14 days.", []string{
				"namespace", "server", "database",
			})),
		expiries:       newOwnedGauge(newExpiries()),
		fleet:          newFleet(prefix),
		lastRoleChange: map[types.NamespacedName]time.Time{},
	}
	for _, c := range m.collectors() {
		if err := registry.Register(c); err != nil {
			return nil, err
		}
	}

	return m, nil
}

// collectors returns all collectors, for registration.
func (m *Metrics) collectors() []prometheus.Collector {
	return append(m.fleet.collectors(),
		m.phase, m.primary, m.readyReplicas, m.safeTargets, m.failoverBlocked, m.condition, m.instanceCondition,
		m.backupsFailing, m.restoreTestTimes, m.restoreTestPeriod, m.expiries, m.unchecked, m.roleChanges,
		m.roleChangeTimes, m.passDuration, m.actionDuration, m.hibernated)
}

// Pass is what one pass over a group has found.
type Pass struct {
	Group types.NamespacedName
	// Status is the status that the pass has computed.
	Status *v1alpha1.SQLServerAvailabilityGroupStatus
	// Ready counts the replicas whose pod is ready, SafeTargets those that can be promoted now without data loss.
	Ready, SafeTargets int
	// Report is the engine's report, or nil if the engine did not run or failed.
	Report *agops.Report
	Took   time.Duration
}

// Observe updates the metrics with the results of one pass.
func (m *Metrics) Observe(pass Pass) {
	ns := pass.Group.Namespace
	name := pass.Group.Name
	m.phase.setSeries(pass.Group, series{labels: []string{string(pass.Status.Phase)}, value: 1})

	if pass.Status.PrimaryReplica == "" {
		m.primary.setSeries(pass.Group) // removes the series
	} else {
		m.primary.setSeries(pass.Group, series{labels: []string{pass.Status.PrimaryReplica}, value: 1})
	}

	m.readyReplicas.WithLabelValues(ns, name).Set(float64(pass.Ready))
	m.safeTargets.WithLabelValues(ns, name).Set(float64(pass.SafeTargets))

	blocked := 0.0
	if meta.IsStatusConditionTrue(pass.Status.Conditions, v1alpha1.ConditionFailoverBlocked) {
		blocked = 1
	}

	m.failoverBlocked.WithLabelValues(ns, name).Set(blocked)
	m.condition.setSeries(pass.Group, conditionSeries(pass.Status.Conditions)...)
	m.observeHibernation(groupKind, pass.Group, pass.Status.Conditions)
	m.ObserveCertificates(pass.Group, pass.Status.Certificates)
	m.ObserveIntegrity(pass.Group, pass.Status.Integrity)
	m.passDuration.WithLabelValues(ns, name).Observe(pass.Took.Seconds())

	if pass.Report == nil {
		return
	}

	m.countRoleChanges(pass.Group, withoutPlainWakes(pass.Report.Memory.History))

	m.observeActions(pass.Report)
}

// observeActions records how long each action of a pass took, and whether it failed.
func (m *Metrics) observeActions(report *agops.Report) {
	for _, outcome := range report.Outcomes {
		result := "done"
		if outcome.Err != nil {
			result = "failed"
		}

		m.actionDuration.WithLabelValues(actionName(outcome.Action), result).Observe(outcome.Took.Seconds())
	}
}

// conditionSeries returns a series for each condition whose status is known.
func conditionSeries(conditions []metav1.Condition) []series {
	var all []series
	for _, c := range conditions {
		switch c.Status {
		case metav1.ConditionTrue:
			all = append(all, series{labels: []string{c.Type, c.Reason}, value: 1})
		case metav1.ConditionFalse:
			all = append(all, series{labels: []string{c.Type, c.Reason}, value: 0})
		case metav1.ConditionUnknown:
		}
	}

	return all
}

// ObserveInstance updates the metrics for the conditions of a standalone instance. Pass no conditions for
// a deleted instance.
func (m *Metrics) ObserveInstance(key types.NamespacedName, conditions []metav1.Condition) {
	if m == nil {
		return
	}

	m.instanceCondition.setSeries(key, conditionSeries(conditions)...)
	m.observeHibernation(instanceKind, key, conditions)
}

// countRoleChanges updates a group's metrics for failovers and switchovers from its history. It counts the entries that
// have completed since the last call. The first call for a group counts nothing, because those entries are from before
// this process watched the group.
func (m *Metrics) countRoleChanges(key types.NamespacedName, history []ag.RoleChange) {
	m.mu.Lock()
	defer m.mu.Unlock()

	last, known := m.lastRoleChange[key]
	newest := last
	for _, change := range history {
		if change.CompletedAt.After(newest) {
			newest = change.CompletedAt
		}

		if known && change.CompletedAt.After(last) {
			m.roleChanges.WithLabelValues(key.Namespace, key.Name, change.Kind, change.Result).Inc()
		}
	}

	if !known {
		m.startCounters(key)
	}

	m.roleChangeTimes.setSeries(key, newestChanges(history)...)
	m.lastRoleChange[key] = newest
}

// Forget removes the series of a deleted group.
func (m *Metrics) Forget(key types.NamespacedName) {
	if m == nil {
		return
	}

	for _, v := range []*ownedGauge{m.phase, m.primary, m.condition, m.roleChangeTimes, m.unchecked} {
		// Setting no series removes the existing ones.
		v.setSeries(key)
	}

	m.roleChanges.DeletePartialMatch(prometheus.Labels{"namespace": key.Namespace, "group": key.Name})

	for _, v := range []*prometheus.MetricVec{
		m.readyReplicas.MetricVec, m.safeTargets.MetricVec, m.failoverBlocked.MetricVec, m.passDuration.MetricVec,
	} {
		v.DeleteLabelValues(key.Namespace, key.Name)
	}

	m.ObserveCertificates(key, nil)
	m.observeHibernation(groupKind, key, nil)
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.lastRoleChange, key)
}

// actionName returns the kind of an action as a label value, from a small fixed set.
func actionName(a ag.Action) string {
	switch a.(type) {
	case ag.Swap:
		return "swap"
	case ag.Promote:
		return "promote"
	case ag.TakeOffline:
		return "offline"
	case ag.Promise:
		return "promise"
	case ag.Reseat, ag.Reattach:
		return "reseat"
	case ag.RestartEndpoints, ag.StartEndpoints:
		return "endpoint"
	case ag.Rejoin:
		return "rejoin"
	case ag.Reseed:
		return "reseed"
	case ag.ResumeDatabase:
		return "resume"
	case ag.SetRoleLabel:
		return "label"
	case ag.Seal:
		return "seal"
	}

	return "setup"
}
