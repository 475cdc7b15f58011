//go:build linux

package instance

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// metrics of one manager. Names start with mssql_; docs/reference/instance-manager.md lists them.
type metrics struct {
	registry           *prometheus.Registry
	leaseCalls         *prometheus.CounterVec
	writeLeaseRenewals *prometheus.CounterVec
	failsafeRounds     *prometheus.CounterVec
	failsafeAnswers    *prometheus.CounterVec
}

func newMetrics() *metrics {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	}
	m := &metrics{
		registry:           prometheus.NewRegistry(),
		leaseCalls:         counter("mssql_lease_calls_total", "Requests to the API server for the Lease, by verb and result.", "verb", "result"),
		writeLeaseRenewals: counter("mssql_write_lease_renewals_total", "Renewals of SQL Server's write lease, by result.", "result"),
		failsafeRounds:     counter("mssql_failsafe_rounds_total", "Rounds in which other instance managers were asked to confirm this primary, by result.", "result"),
		failsafeAnswers:    counter("mssql_failsafe_answers_total", "Responses to other instance managers that asked for a confirmation, by result.", "result"),
	}
	m.registry.MustRegister(m.leaseCalls, m.writeLeaseRenewals, m.failsafeRounds, m.failsafeAnswers,
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

// gauge is one value that is read off the view when somebody asks.
type gauge struct {
	desc *prometheus.Desc
	// value is false when it is not known now: then the metric is absent, not zero.
	value func(viewCopy, *manager) (float64, bool)
}

// viewCollector shows the view; nothing is computed before it is asked for.
type viewCollector struct {
	m      *manager
	gauges []gauge
	phase  *prometheus.Desc
	role   *prometheus.Desc
	diag   *prometheus.Desc
	copies copyMetrics
	// synced and differences are about the logins.
	synced, differences *prometheus.Desc
}

func newViewCollector(m *manager) *viewCollector {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(name, help, labels, nil)
	}
	known := func(f func(viewCopy, *manager) float64) func(viewCopy, *manager) (float64, bool) {
		return func(v viewCopy, m *manager) (float64, bool) { return f(v, m), true }
	}
	ofDatabases := func(f func(databases) float64) func(viewCopy, *manager) (float64, bool) {
		return func(v viewCopy, m *manager) (float64, bool) {
			return f(v.local.databases), v.localKnown && v.local.fresh(m.clock.now().Mono)
		}
	}
	group := func(f func(localState) float64) func(viewCopy, *manager) (float64, bool) {
		return func(v viewCopy, _ *manager) (float64, bool) {
			return f(v.local), v.localKnown && v.local.role != ag.RoleNone
		}
	}
	return &viewCollector{
		m:           m,
		copies:      newCopyMetrics(),
		synced:      desc("mssql_server_objects_sync_timestamp_seconds", "Time when the server's logins were last compared with the primary's, as a Unix time."),
		differences: desc("mssql_server_objects_differences", "Server objects that differ from the primary's and stay so.", "type"),
		phase:       desc("mssql_instance_phase", "1 for the current phase of the server.", "phase"),
		role:        desc("mssql_replica_role", "1 for the role that the server reports.", "role"),
		diag:        desc("mssql_diagnostics_state", "State of a component in sp_server_diagnostics: 0 unknown, 1 clean, 2 warning, 3 error.", "component"),
		gauges: []gauge{
			{desc("mssql_up", "1 if the last login and query succeeded."), known(func(v viewCopy, m *manager) float64 {
				return boolean(v.accepted && m.clock.now().Mono-v.acceptedAt <= readyAge)
			})},
			{desc("mssql_server_starts_total", "Starts of sqlservr in this container."), known(func(_ viewCopy, m *manager) float64 {
				return float64(m.starts.Load())
			})},
			{desc("mssql_databases", "Databases of the group on this server."), ofDatabases(func(d databases) float64 { return float64(d.count) })},
			{desc("mssql_databases_unusable", "Databases of the group on this server that are SUSPECT, RECOVERY_PENDING, OFFLINE or EMERGENCY."),
				ofDatabases(func(d databases) float64 { return float64(len(d.unusable())) })},
			{desc("mssql_databases_not_joined", "Databases on this primary that are not in the group, without those in spec.ignoredDatabases: after a failover they are missing."),
				func(v viewCopy, _ *manager) (float64, bool) {
					if v.notJoined == nil {
						return 0, false
					}
					return float64(*v.notJoined), true
				}},
			{desc("mssql_required_synchronized_secondaries", "Secondaries that each commit waits for (REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT)."), group(func(s localState) float64 { return float64(s.k) })},
			{desc("mssql_synchronized_secondaries", "Synchronous secondaries that this primary reports as SYNCHRONIZED in every database."), func(v viewCopy, m *manager) (float64, bool) {
				n := 0
				for _, name := range v.local.synchronized {
					if !strings.EqualFold(name, m.id.Pod) {
						n++
					}
				}
				return float64(n), v.localKnown && v.local.role == ag.RolePrimary && v.local.fresh(m.clock.now().Mono)
			}},
			{desc("mssql_sequence_number", "Sequence number of the group's configuration on this server."), group(func(s localState) float64 { return float64(s.sequence) })},
			{desc("mssql_configuration_commit_pending_seconds", "Age of a configuration change that is waiting for a quorum; 0 if there is none."), group(func(s localState) float64 { return s.pending.Seconds() })},
			{desc("mssql_write_lease_remaining_seconds", "Remaining validity of the write lease."), func(v viewCopy, m *manager) (float64, bool) {
				left, known := m.authority.get().WriteLeaseLeft(v.local.leaseTicks)
				return left.Seconds(), known && v.localKnown && v.local.leaseKnown
			}},
			{desc("mssql_write_lease_missing", "1 if the group was created without a write lease, so that a failover needs proof that the old primary stopped."),
				known(func(v viewCopy, _ *manager) float64 { return boolean(v.noWriteLease) })},
			{desc("mssql_lease_holder", "1 while this server holds the Lease."), known(func(_ viewCopy, m *manager) float64 {
				return boolean(m.authority.get().GrantedEpoch > 0)
			})},
			{desc("mssql_lease_epoch", "Highest number of a Lease grant that this instance manager has seen."), known(func(_ viewCopy, m *manager) float64 {
				return float64(m.authority.get().Persisted.Epoch)
			})},
			{desc("mssql_lease_proof_age_seconds", "Time since the holder of the Lease last confirmed it."), func(_ viewCopy, m *manager) (float64, bool) {
				p := m.authority.get().Proof
				return (m.clock.now().Mono - p.Sent).Seconds(), p.Valid
			}},
			{desc("mssql_api_server_silence_seconds", "Time since the API server last responded."), func(v viewCopy, m *manager) (float64, bool) {
				return (m.clock.now().Mono - v.apiOK).Seconds(), v.apiKnown
			}},
			{desc("mssql_diagnostics_failures", "Consecutive failed health checks (sp_server_diagnostics)."), func(v viewCopy, _ *manager) (float64, bool) {
				return float64(v.diagnostics.Failures), v.diagnosticsKnown
			}},
		},
	}
}

// Describe implements prometheus.Collector.
func (c *viewCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, g := range c.gauges {
		ch <- g.desc
	}
	ch <- c.phase
	ch <- c.role
	ch <- c.diag
	ch <- c.synced
	ch <- c.differences
	c.copies.describe(ch)
}

// Collect implements prometheus.Collector.
func (c *viewCollector) Collect(ch chan<- prometheus.Metric) {
	v := c.m.view.snapshot()
	emit := func(d *prometheus.Desc, x float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, x, labels...)
	}
	for _, g := range c.gauges {
		if x, ok := g.value(v, c.m); ok {
			emit(g.desc, x)
		}
	}
	for _, p := range []phase{phasePreparing, phaseStarting, phaseRunning, phaseHandover, phaseStopping, phaseStopped, phaseFenced} {
		emit(c.phase, boolean(v.phase == p), string(p))
	}
	role := ag.RoleUnknown
	if v.localKnown {
		role = v.local.role
	}
	for _, r := range []ag.Role{ag.RoleUnknown, ag.RolePrimary, ag.RoleSecondary, ag.RoleResolving, ag.RoleNone} {
		name := strings.ToLower(string(r))
		if r == ag.RoleUnknown {
			name = "unknown"
		}
		emit(c.role, boolean(role == r), name)
	}
	if v.diagnosticsKnown && v.diagnostics.Error == "" {
		emit(c.diag, float64(v.diagnostics.System), "system")
		emit(c.diag, float64(v.diagnostics.Resource), "resource")
		emit(c.diag, float64(v.diagnostics.QueryProcessing), "query_processing")
	}
	now := c.m.clock.now()
	if o := c.m.loginStatus(now, ""); o != nil && c.m.logins.compared() {
		emit(c.synced, float64(now.Wall.Add(-o.SyncedAgo).Unix()))
		emit(c.differences, float64(o.Count), "login")
		emit(c.differences, float64(o.JobCount), "job")
	}
	c.copies.collect(v, now.Mono, emit)
}

func boolean(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
