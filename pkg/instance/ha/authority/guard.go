//go:build linux

package authority

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// Guard decides whether this server may write. It is the only part of a run, besides the supervisor, that
// can have sqlservr killed.
type Guard struct {
	*local.Server
	store *store
	// api is nil if there is no Lease.
	api      ControlPlane
	kill     func(*exit.Error)
	counters *counters
	// leaseDecoder caches the decoded Lease.
	leaseDecoder kubestore.Decoder
	// lags remembers how far the secondaries were behind. Only LeaseLoop uses it, so it needs no lock.
	lags lease.LagTracker
}

// NewGuard returns a guard that begins with the state initial, and stores in file what must survive a restart.
// kill must have sqlservr killed at once, and must not block.
func NewGuard(
	server *local.Server,
	api ControlPlane,
	initial lease.State,
	file *volume.StateFile,
	kill func(*exit.Error),
) *Guard {
	return &Guard{Server: server, store: newStore(initial, file), api: api, kill: kill, counters: newCounters()}
}

// State returns what this run knows about the Lease and the write lease.
func (g *Guard) State() lease.State { return g.store.currentState() }

// Flush waits until the persistent part of the current state is on the disk.
func (g *Guard) Flush() error { return g.store.flush() }

// Collectors returns the guard's counters, for the caller to register.
func (g *Guard) Collectors() []prometheus.Collector {
	return []prometheus.Collector{
		g.counters.leaseCalls, g.counters.writeLeaseRenewals, g.counters.failsafeRounds, g.counters.failsafeAnswers,
	}
}

// counters holds the guard's Prometheus counters, which docs/internals/instance-manager.md lists.
type counters struct {
	leaseCalls         *prometheus.CounterVec
	writeLeaseRenewals *prometheus.CounterVec
	failsafeRounds     *prometheus.CounterVec
	failsafeAnswers    *prometheus.CounterVec
}

func newCounters() *counters {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	}

	return &counters{
		leaseCalls: counter("mssql_lease_calls_total",
			"Requests to the API server for the Lease, by verb and result.", "verb", "result"),
		writeLeaseRenewals: counter("mssql_write_lease_renewals_total",
			"Renewals of SQL Server's write lease, by result.", "result"),
		failsafeRounds: counter("mssql_failsafe_rounds_total",
			"Rounds in which other instance managers were asked to confirm this primary, by result.", "result"),
		failsafeAnswers: counter("mssql_failsafe_answers_total",
			"Responses to other instance managers that asked for a confirmation, by result.", "result"),
	}
}
