package metrics

import "github.com/prometheus/client_golang/prometheus"

// fleet holds the metrics that describe all groups together.
type fleet struct {
	watched, idle, waiting prometheus.Gauge
	passes                 prometheus.Counter
	changePolls, wakes     *prometheus.CounterVec
}

func newFleet(prefix string) fleet {
	return fleet{
		watched: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: prefix + "groups_watched",
			Help: "Availability groups whose last reconciliation by this process has read the servers; " +
				"0 while it is not the leader.",
		}),
		idle: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: prefix + "groups_resting",
			Help: "Availability groups that are healthy, and are only checked for changes between reconciliations.",
		}),
		waiting: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: prefix + "groups_waiting",
			Help: "Availability groups that wait for their turn to be checked.",
		}),
		passes: prometheus.NewCounter(prometheus.CounterOpts{
			Name: prefix + "passes_total",
			Help: "Reconciliations of availability groups.",
		}),
		changePolls: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "glances_total",
			Help: "Change polls of the replicas of idle groups, by method.",
		}, []string{"by"}),
		wakes: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "wakes_total",
			Help: "Idle periods that a check has ended early, by reason.",
		}, []string{"reason"}),
	}
}

func (f fleet) collectors() []prometheus.Collector {
	return []prometheus.Collector{f.watched, f.idle, f.waiting, f.passes, f.changePolls, f.wakes}
}

// ShowGroups sets how many groups are watched, and how many of them are idle.
func (m *Metrics) ShowGroups(watched, idle int) {
	m.fleet.watched.Set(float64(watched))
	m.fleet.idle.Set(float64(idle))
}

// ShowWaiting sets how many groups wait for their turn.
func (m *Metrics) ShowWaiting(groups int) { m.fleet.waiting.Set(float64(groups)) }

// CountPass counts one pass over a group.
func (m *Metrics) CountPass() { m.fleet.passes.Inc() }

// CountWake counts one early end of a group's idle time.
func (m *Metrics) CountWake(reason string) { m.fleet.wakes.WithLabelValues(reason).Inc() }

// CountChangePoll counts one change poll of an idle group's replica. bySQL is true if the poll has queried SQL Server.
func (m *Metrics) CountChangePoll(bySQL bool) {
	by := "change"
	if bySQL {
		by = "sql"
	}

	m.fleet.changePolls.WithLabelValues(by).Inc()
}
