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
	info        *prometheus.Desc
	phase       *prometheus.Desc
	role        *prometheus.Desc
	diagnostics *prometheus.Desc
	copies      copyMetrics
	// objectsSyncTime and objectDifferences describe the metrics for copied logins and jobs.
	objectsSyncTime, objectDifferences *prometheus.Desc
}

// newViewCollector defines the metrics about the server, its group and the Lease. Their values are computed at each
// scrape, from the facts that the instance manager has already collected.
func newViewCollector(m *Monitor) *viewCollector {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(name, help, labels, nil)
	}

	// These three build the value of a gauge, and differ in when the value counts as known.
	alwaysKnown := func(f func(local.Facts, *Monitor) float64) func(local.Facts, *Monitor) (float64, bool) {
		return func(facts local.Facts, m *Monitor) (float64, bool) { return f(facts, m), true }
	}
	fromFreshDatabases := func(f func(local.Databases) float64) func(local.Facts, *Monitor) (float64, bool) {
		return func(facts local.Facts, m *Monitor) (float64, bool) {
			return f(facts.Local.Databases), facts.LocalKnown && facts.Local.Fresh(m.Clock.Now().Mono)
		}
	}
	fromGroupState := func(f func(local.State) float64) func(local.Facts, *Monitor) (float64, bool) {
		return func(facts local.Facts, _ *Monitor) (float64, bool) {
			return f(facts.Local), facts.LocalKnown && facts.Local.Role != ag.RoleNone
		}
	}

	return &viewCollector{
		monitor: m,
		copies:  newCopyMetrics(),
		objectsSyncTime: desc("mssql_server_objects_sync_timestamp_seconds",
			"Time when the server's logins were last compared with the primary's, as a Unix time."),
		objectDifferences: desc("mssql_server_objects_differences",
			"Server objects that differ from the primary's and stay so.", "type"),
		info:  desc("mssql_instance_info", "1, with the name of the server's group or instance.", "name"),
		phase: desc("mssql_instance_phase", "1 for the current phase of the server.", "phase"),
		role:  desc("mssql_replica_role", "1 for the role that the server reports.", "role"),
		diagnostics: desc("mssql_diagnostics_state",
			"State of a component in sp_server_diagnostics: 0 unknown, 1 clean, 2 warning, 3 error.", "component"),
		gauges: []gauge{
			{
				desc: desc("mssql_up", "1 if the last login and query succeeded."),
				value: alwaysKnown(func(facts local.Facts, m *Monitor) float64 {
					return boolToFloat(facts.HasAcceptedLogin &&
						m.Clock.Now().Mono-facts.CheckedAt() <= local.MaxReadyAge)
				}),
			},
			{
				desc: desc("mssql_server_starts_total", "Starts of sqlservr in this container."),
				value: alwaysKnown(func(_ local.Facts, m *Monitor) float64 {
					return float64(m.Starts.Load())
				}),
			},
			{
				desc:  desc("mssql_databases", "Databases of the group on this server."),
				value: fromFreshDatabases(func(d local.Databases) float64 { return float64(d.LocalDatabaseCount) }),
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
				value: func(facts local.Facts, _ *Monitor) (float64, bool) {
					if facts.NotJoined == nil {
						return 0, false
					}

					return float64(*facts.NotJoined), true
				},
			},
			{
				desc: desc("mssql_required_synchronized_secondaries",
					"Secondaries that each commit waits for (REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT)."),
				value: fromGroupState(func(s local.State) float64 { return float64(s.RequiredSecondaries) }),
			},
			{
				desc: desc("mssql_synchronized_secondaries",
					"Synchronous secondaries that this primary reports as SYNCHRONIZED in every database."),
				value: countSynchronizedSecondaries,
			},
			{
				desc:  desc("mssql_sequence_number", "Sequence number of the group's configuration on this server."),
				value: fromGroupState(func(s local.State) float64 { return float64(s.Sequence) }),
			},
			{
				desc: desc("mssql_configuration_commit_pending_seconds",
					"Age of a configuration change that is waiting for a quorum; 0 if there is none."),
				value: fromGroupState(func(s local.State) float64 { return s.ConfigChangePendingFor.Seconds() }),
			},
			{
				desc: desc("mssql_write_lease_remaining_seconds", "Remaining validity of the write lease."),
				value: func(facts local.Facts, m *Monitor) (float64, bool) {
					left, known := m.deps.LeaseState().WriteLeaseLeft(facts.Local.LeaseTicks)
					return left.Seconds(), known && facts.LocalKnown && facts.Local.LeaseKnown
				},
			},
			{
				desc: desc("mssql_write_lease_missing",
					"1 if the group was created without a write lease, so that a failover needs proof that the old "+
						"primary stopped."),
				value: alwaysKnown(func(facts local.Facts, _ *Monitor) float64 {
					return boolToFloat(facts.NoWriteLease)
				}),
			},
			{
				desc: desc("mssql_lease_holder", "1 while this server holds the Lease."),
				value: alwaysKnown(func(_ local.Facts, m *Monitor) float64 {
					return boolToFloat(m.deps.LeaseState().GrantedEpoch > 0)
				}),
			},
			{
				desc: desc("mssql_lease_epoch", "Highest number of a Lease grant that this instance manager has seen."),
				value: alwaysKnown(func(_ local.Facts, m *Monitor) float64 {
					return float64(m.deps.LeaseState().Persisted.Epoch)
				}),
			},
			{
				desc: desc("mssql_lease_proof_age_seconds", "Time since the holder of the Lease last confirmed it."),
				value: func(_ local.Facts, m *Monitor) (float64, bool) {
					proof := m.deps.LeaseState().Proof
					return (m.Clock.Now().Mono - proof.Sent).Seconds(), proof.Valid
				},
			},
			{
				desc: desc("mssql_api_server_silence_seconds", "Time since the API server last responded."),
				value: func(facts local.Facts, m *Monitor) (float64, bool) {
					return (m.Clock.Now().Mono - facts.APIRespondedAt).Seconds(), facts.APIKnown
				},
			},
			{
				desc: desc("mssql_diagnostics_failures", "Consecutive failed health checks (sp_server_diagnostics)."),
				value: func(facts local.Facts, _ *Monitor) (float64, bool) {
					return float64(facts.Diagnostics.Failures), facts.DiagnosticsKnown
				},
			},
		},
	}
}

// countUnusableDatabases counts the databases that clients cannot use. It combines two readings: that of the group's
// databases, and that of the states of all databases. It returns false if neither is available.
func countUnusableDatabases(facts local.Facts, m *Monitor) (float64, bool) {
	var unusable []string
	isFresh := facts.LocalKnown && facts.Local.Fresh(m.Clock.Now().Mono)
	if isFresh {
		unusable = facts.Local.Unusable()
	}

	for _, db := range facts.NotOnline {
		if text := db.Name + ": " + string(db.State); db.Failed() && !slices.Contains(unusable, text) {
			unusable = append(unusable, text)
		}
	}

	return float64(len(unusable)), isFresh || facts.StatesRead
}

// Describe implements prometheus.Collector.
func (c *viewCollector) Describe(ch chan<- *prometheus.Desc) {
	for _, g := range c.gauges {
		ch <- g.desc
	}

	ch <- c.info
	ch <- c.phase
	ch <- c.role
	ch <- c.diagnostics
	ch <- c.objectsSyncTime
	ch <- c.objectDifferences
	c.copies.describeAll(ch)
}

// Collect implements prometheus.Collector. It emits the metrics from the facts that are already known, without a query.
func (c *viewCollector) Collect(ch chan<- prometheus.Metric) {
	facts := c.monitor.View.Snapshot()
	emit := func(desc *prometheus.Desc, value float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, labels...)
	}
	for _, gauge := range c.gauges {
		if value, ok := gauge.value(facts, c.monitor); ok {
			emit(gauge.desc, value)
		}
	}

	emit(c.info, 1, c.monitor.Config.Name)

	// The phase and the role have one series for each possible value. The current one is 1, and the others are 0.
	for _, phase := range []local.Phase{
		local.PhasePreparing, local.PhaseStarting, local.PhaseRunning, local.PhaseHandover, local.PhaseStopping,
		local.PhaseStopped, local.PhaseFenced, local.PhaseForeignVolume,
	} {
		emit(c.phase, boolToFloat(facts.Phase == phase), string(phase))
	}

	role := ag.RoleUnknown
	if facts.LocalKnown {
		role = facts.Local.Role
	}

	for _, candidate := range []ag.Role{
		ag.RoleUnknown, ag.RolePrimary, ag.RoleSecondary, ag.RoleResolving, ag.RoleNone,
	} {
		name := strings.ToLower(string(candidate))
		if candidate == ag.RoleUnknown {
			name = "unknown"
		}

		emit(c.role, boolToFloat(role == candidate), name)
	}

	if facts.DiagnosticsKnown && facts.Diagnostics.Error == "" {
		emit(c.diagnostics, float64(facts.Diagnostics.System), "system")
		emit(c.diagnostics, float64(facts.Diagnostics.Resource), "resource")
		emit(c.diagnostics, float64(facts.Diagnostics.QueryProcessing), "query_processing")
	}

	// The metrics for copied logins and jobs exist only after the first comparison.
	now := c.monitor.Clock.Now()
	if objects := c.monitor.deps.ServerObjects.Status(now, ""); objects != nil &&
		c.monitor.deps.ServerObjects.Compared() {
		emit(c.objectsSyncTime, float64(now.Wall.Add(-objects.SyncedAgo).Unix()))
		emit(c.objectDifferences, float64(objects.DifferenceCount), "login")
		emit(c.objectDifferences, float64(objects.JobCount), "job")
	}

	c.copies.emitAll(facts, now.Mono, emit)
}

func boolToFloat(b bool) float64 {
	if b {
		return 1
	}

	return 0
}

// copyMetrics exports the last reading of the database copies and the mirroring endpoint. A copy is one database on one
// replica.
type copyMetrics struct {
	synchronized, suspended, sendQueue, redoQueue, lag, certificateExpiry, endpoint *prometheus.Desc
}

func newCopyMetrics() copyMetrics {
	newCopyDesc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(name, help, []string{"database", "target"}, nil)
	}

	return copyMetrics{
		synchronized: newCopyDesc("mssql_database_synchronized",
			"1 if this server reports the database on the target replica as SYNCHRONIZED."),
		suspended: newCopyDesc("mssql_database_suspended", "1 if data movement to the target replica is suspended."),
		sendQueue: newCopyDesc("mssql_database_send_queue_bytes",
			"Transaction log that has not been sent to the target replica yet."),
		redoQueue: newCopyDesc("mssql_database_redo_queue_bytes",
			"Transaction log on the target replica that has not been redone yet."),
		lag: newCopyDesc("mssql_database_lag_seconds",
			"How far the database on the target replica is behind the primary."),
		certificateExpiry: prometheus.NewDesc("mssql_endpoint_certificate_expiry_timestamp_seconds",
			"When the certificate of the mirroring endpoint expires, as a Unix time.", nil, nil),
		endpoint: prometheus.NewDesc("mssql_endpoint_started", "1 if the mirroring endpoint is started.", nil, nil),
	}
}

func (c copyMetrics) describeAll(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		c.synchronized, c.suspended, c.sendQueue, c.redoQueue, c.lag, c.certificateExpiry, c.endpoint,
	} {
		ch <- d
	}
}

// emitAll emits the metrics of the last reading, unless it is older than MaxCopiesAge. It leaves out unknown values.
func (c copyMetrics) emitAll(facts local.Facts, now time.Duration, emit func(*prometheus.Desc, float64, ...string)) {
	reading := facts.Copies
	if !reading.Known || now-reading.At > MaxCopiesAge {
		return
	}

	for _, dbCopy := range reading.Copies {
		emitIfKnown := func(desc *prometheus.Desc, value *int64) {
			if value != nil {
				emit(desc, float64(*value), dbCopy.Database, dbCopy.Replica)
			}
		}

		if dbCopy.Sync != ag.SyncUnknown {
			emit(c.synchronized, boolToFloat(dbCopy.Sync == ag.SyncSynchronized), dbCopy.Database, dbCopy.Replica)
			emit(c.suspended, boolToFloat(dbCopy.Suspended), dbCopy.Database, dbCopy.Replica)
		}

		emitIfKnown(c.sendQueue, dbCopy.SendQueue)
		emitIfKnown(c.redoQueue, dbCopy.RedoQueue)
		emitIfKnown(c.lag, dbCopy.LagSeconds)
	}

	if reading.Endpoint {
		emit(c.endpoint, boolToFloat(reading.EndpointUp))

		if !reading.CertExpiry.IsZero() {
			emit(c.certificateExpiry, float64(reading.CertExpiry.Unix()))
		}
	}
}

// countSynchronizedSecondaries counts the other replicas that the primary reports as synchronized. It returns false
// unless a fresh reading shows this server as the primary.
func countSynchronizedSecondaries(facts local.Facts, m *Monitor) (float64, bool) {
	count := 0

	for _, name := range facts.Local.Synchronized {
		if !strings.EqualFold(name, m.Identity.Pod) {
			count++
		}
	}

	isPrimary := facts.LocalKnown && facts.Local.Role == ag.RolePrimary

	return float64(count), isPrimary && facts.Local.Fresh(m.Clock.Now().Mono)
}
