//go:build linux

package monitor

import (
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// gauge is a metric that is computed from the view at each scrape.
type gauge struct {
	desc *prometheus.Desc
	// value returns false if the value is unknown. The metric is then omitted instead of reported as zero.
	value func(local.Facts, *Monitor) (float64, bool)
}

// viewCollector is a prometheus.Collector that computes its metrics from the view at each scrape.
type viewCollector struct {
	monitor     *Monitor
	gauges      []gauge
	phase       *prometheus.Desc
	role        *prometheus.Desc
	diagnostics *prometheus.Desc
	copies      copyMetrics
	// synced and differences describe the metrics for copied logins and jobs.
	synced, differences *prometheus.Desc
}

func newViewCollector(m *Monitor) *viewCollector {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(name, help, labels, nil)
	}
	known := func(f func(local.Facts, *Monitor) float64) func(local.Facts, *Monitor) (float64, bool) {
		return func(v local.Facts, m *Monitor) (float64, bool) { return f(v, m), true }
	}
	ofDatabases := func(f func(local.Databases) float64) func(local.Facts, *Monitor) (float64, bool) {
		return func(v local.Facts, m *Monitor) (float64, bool) {
			return f(v.Local.Databases), v.LocalKnown && v.Local.Fresh(m.Clock.Now().Mono)
		}
	}
	group := func(f func(local.State) float64) func(local.Facts, *Monitor) (float64, bool) {
		return func(v local.Facts, _ *Monitor) (float64, bool) {
			return f(v.Local), v.LocalKnown && v.Local.Role != ag.RoleNone
		}
	}

	return &viewCollector{
		monitor: m,
		copies:  newCopyMetrics(),
		synced: desc("mssql_server_objects_sync_timestamp_seconds",
			"Time when the server's logins were last compared with the primary's, as a Unix time."),
		differences: desc("mssql_server_objects_differences",
			"Server objects that differ from the primary's and stay so.", "type"),
		phase: desc("mssql_instance_phase", "1 for the current phase of the server.", "phase"),
		role:  desc("mssql_replica_role", "1 for the role that the server reports.", "role"),
		diagnostics: desc("mssql_diagnostics_state",
			"State of a component in sp_server_diagnostics: 0 unknown, 1 clean, 2 warning, 3 error.", "component"),
		gauges: []gauge{
			{
				desc: desc("mssql_up", "1 if the last login and query succeeded."),
				value: known(func(v local.Facts, m *Monitor) float64 {
					return boolToFloat(v.Accepted && m.Clock.Now().Mono-v.CheckedAt() <= local.ReadyAge)
				}),
			},
			{
				desc: desc("mssql_server_starts_total", "Starts of sqlservr in this container."),
				value: known(func(_ local.Facts, m *Monitor) float64 {
					return float64(m.Starts.Load())
				}),
			},
			{
				desc:  desc("mssql_databases", "Databases of the group on this server."),
				value: ofDatabases(func(d local.Databases) float64 { return float64(d.Count) }),
			},
			{
				desc: desc("mssql_databases_unusable",
					"Databases on this server that are SUSPECT, RECOVERY_PENDING or EMERGENCY, "+
						"or OFFLINE in the group."),
				value: countUnusableDatabases,
			},
			{
				desc: desc("mssql_databases_not_joined",
					"Databases on this primary that are not in the group, without those in spec.ignoredDatabases: "+
						"after a failover they are missing."),
				value: func(v local.Facts, _ *Monitor) (float64, bool) {
					if v.NotJoined == nil {
						return 0, false
					}

					return float64(*v.NotJoined), true
				},
			},
			{
				desc: desc("mssql_required_synchronized_secondaries",
					"Secondaries that each commit waits for (REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT)."),
				value: group(func(s local.State) float64 { return float64(s.K) }),
			},
			{
				desc: desc("mssql_synchronized_secondaries",
					"Synchronous secondaries that this primary reports as SYNCHRONIZED in every database."),
				value: func(v local.Facts, m *Monitor) (float64, bool) {
					n := 0
					for _, name := range v.Local.Synchronized {
						if !strings.EqualFold(name, m.Identity.Pod) {
							n++
						}
					}

					return float64(n), v.LocalKnown &&
						v.Local.Role == ag.RolePrimary &&
						v.Local.Fresh(m.Clock.Now().Mono)
				},
			},
			{
				desc:  desc("mssql_sequence_number", "Sequence number of the group's configuration on this server."),
				value: group(func(s local.State) float64 { return float64(s.Sequence) }),
			},
			{
				desc: desc("mssql_configuration_commit_pending_seconds",
					"Age of a configuration change that is waiting for a quorum; 0 if there is none."),
				value: group(func(s local.State) float64 { return s.Pending.Seconds() }),
			},
			{
				desc: desc("mssql_write_lease_remaining_seconds", "Remaining validity of the write lease."),
				value: func(v local.Facts, m *Monitor) (float64, bool) {
					left, known := m.leaseState().WriteLeaseLeft(v.Local.LeaseTicks)
					return left.Seconds(), known && v.LocalKnown && v.Local.LeaseKnown
				},
			},
			{
				desc: desc("mssql_write_lease_missing",
					"1 if the group was created without a write lease, so that a failover needs proof that the old "+
						"primary stopped."),
				value: known(func(v local.Facts, _ *Monitor) float64 { return boolToFloat(v.NoWriteLease) }),
			},
			{
				desc: desc("mssql_lease_holder", "1 while this server holds the Lease."),
				value: known(func(_ local.Facts, m *Monitor) float64 {
					return boolToFloat(m.leaseState().GrantedEpoch > 0)
				}),
			},
			{
				desc: desc("mssql_lease_epoch", "Highest number of a Lease grant that this instance manager has seen."),
				value: known(func(_ local.Facts, m *Monitor) float64 {
					return float64(m.leaseState().Persisted.Epoch)
				}),
			},
			{
				desc: desc("mssql_lease_proof_age_seconds", "Time since the holder of the Lease last confirmed it."),
				value: func(_ local.Facts, m *Monitor) (float64, bool) {
					p := m.leaseState().Proof
					return (m.Clock.Now().Mono - p.Sent).Seconds(), p.Valid
				},
			},
			{
				desc: desc("mssql_api_server_silence_seconds", "Time since the API server last responded."),
				value: func(v local.Facts, m *Monitor) (float64, bool) {
					return (m.Clock.Now().Mono - v.APIOK).Seconds(), v.APIKnown
				},
			},
			{
				desc: desc("mssql_diagnostics_failures", "Consecutive failed health checks (sp_server_diagnostics)."),
				value: func(v local.Facts, _ *Monitor) (float64, bool) {
					return float64(v.Diagnostics.Failures), v.DiagnosticsKnown
				},
			},
		},
	}
}

// countUnusableDatabases counts such databases of the group, and the others that the survey has found.
func countUnusableDatabases(v local.Facts, m *Monitor) (float64, bool) {
	var all []string
	fresh := v.LocalKnown && v.Local.Fresh(m.Clock.Now().Mono)
	if fresh {
		all = v.Local.Unusable()
	}

	for _, d := range v.NotOnline {
		if text := d.Name + ": " + string(d.State); d.Failed() && !slices.Contains(all, text) {
			all = append(all, text)
		}
	}

	return float64(len(all)), fresh || v.StatesRead
}

// Describe implements prometheus.Collector.
func (c *viewCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, g := range c.gauges {
		ch <- g.desc
	}

	ch <- c.phase
	ch <- c.role
	ch <- c.diagnostics
	ch <- c.synced
	ch <- c.differences
	c.copies.describeAll(ch)
}

// Collect implements prometheus.Collector.
func (c *viewCollector) Collect(ch chan<- prometheus.Metric) {
	v := c.monitor.View.Snapshot()
	emit := func(d *prometheus.Desc, x float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, x, labels...)
	}
	for _, g := range c.gauges {
		if x, ok := g.value(v, c.monitor); ok {
			emit(g.desc, x)
		}
	}

	for _, p := range []local.Phase{
		local.PhasePreparing, local.PhaseStarting, local.PhaseRunning, local.PhaseHandover, local.PhaseStopping,
		local.PhaseStopped, local.PhaseFenced,
	} {
		emit(c.phase, boolToFloat(v.Phase == p), string(p))
	}

	role := ag.RoleUnknown
	if v.LocalKnown {
		role = v.Local.Role
	}

	for _, r := range []ag.Role{ag.RoleUnknown, ag.RolePrimary, ag.RoleSecondary, ag.RoleResolving, ag.RoleNone} {
		name := strings.ToLower(string(r))
		if r == ag.RoleUnknown {
			name = "unknown"
		}

		emit(c.role, boolToFloat(role == r), name)
	}

	if v.DiagnosticsKnown && v.Diagnostics.Error == "" {
		emit(c.diagnostics, float64(v.Diagnostics.System), "system")
		emit(c.diagnostics, float64(v.Diagnostics.Resource), "resource")
		emit(c.diagnostics, float64(v.Diagnostics.QueryProcessing), "query_processing")
	}

	now := c.monitor.Clock.Now()
	if o := c.monitor.serverObjects.Status(now, ""); o != nil && c.monitor.serverObjects.Compared() {
		emit(c.synced, float64(now.Wall.Add(-o.SyncedAgo).Unix()))
		emit(c.differences, float64(o.Count), "login")
		emit(c.differences, float64(o.JobCount), "job")
	}

	c.copies.emitAll(v, now.Mono, emit)
}

func boolToFloat(b bool) float64 {
	if b {
		return 1
	}

	return 0
}

// copyMetrics exports the last reading of the database copies and the mirroring endpoint.
type copyMetrics struct {
	synchronized, suspended, send, redo, lag, cert, endpoint *prometheus.Desc
}

func newCopyMetrics() copyMetrics {
	of := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(name, help, []string{"database", "target"}, nil)
	}

	return copyMetrics{
		synchronized: of("mssql_database_synchronized",
			"1 if this server reports the database on the target replica as SYNCHRONIZED."),
		suspended: of("mssql_database_suspended", "1 if data movement to the target replica is suspended."),
		send: of("mssql_database_send_queue_bytes",
			"Transaction log that has not been sent to the target replica yet."),
		redo: of("mssql_database_redo_queue_bytes",
			"Transaction log on the target replica that has not been redone yet."),
		lag: of("mssql_database_lag_seconds",
			"How far the database on the target replica is behind the primary."),
		cert: prometheus.NewDesc("mssql_endpoint_certificate_expiry_timestamp_seconds",
			"When the certificate of the mirroring endpoint expires, as a Unix time.", nil, nil),
		endpoint: prometheus.NewDesc("mssql_endpoint_started", "1 if the mirroring endpoint is started.", nil, nil),
	}
}

func (c copyMetrics) describeAll(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{c.synchronized, c.suspended, c.send, c.redo, c.lag, c.cert, c.endpoint} {
		ch <- d
	}
}

func (c copyMetrics) emitAll(v local.Facts, now time.Duration, emit func(*prometheus.Desc, float64, ...string)) {
	if !v.Copies.Known || now-v.Copies.At > CopiesAge {
		return
	}

	number := func(d *prometheus.Desc, value *int64, database, target string) {
		if value != nil {
			emit(d, float64(*value), database, target)
		}
	}
	for _, d := range v.Copies.Copies {
		if d.Sync != ag.SyncUnknown {
			emit(c.synchronized, boolToFloat(d.Sync == ag.SyncSynchronized), d.Database, d.Replica)
			emit(c.suspended, boolToFloat(d.Suspended), d.Database, d.Replica)
		}

		number(c.send, d.SendQueue, d.Database, d.Replica)
		number(c.redo, d.RedoQueue, d.Database, d.Replica)
		number(c.lag, d.LagSeconds, d.Database, d.Replica)
	}

	if v.Copies.Endpoint {
		emit(c.endpoint, boolToFloat(v.Copies.EndpointUp))

		if !v.Copies.CertExpiry.IsZero() {
			emit(c.cert, float64(v.Copies.CertExpiry.Unix()))
		}
	}
}
