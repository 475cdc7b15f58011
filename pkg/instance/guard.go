//go:build linux

package instance

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/controlplane"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/state"
)

// guard decides whether this server may write. It is the only part of a run, besides the supervisor, that can have sqlservr killed.
type guard struct {
	*local.Server
	authority *authority
	// api is nil if there is no Lease.
	api     controlplane.API
	kill    func(*exit.Error)
	metrics *metrics
	// records caches the decoded Lease.
	records state.Decoder
}

// newGuard returns a guard that begins with the state first and stores its promises in file.
// kill must have sqlservr killed at once, and must not block.
func newGuard(server *local.Server, api controlplane.API, first lease.State, file *volume.StateFile, kill func(*exit.Error)) *guard {
	return &guard{Server: server, authority: newAuthority(first, file), api: api, kill: kill, metrics: newMetrics()}
}

// State returns what this run knows about the Lease and the write lease.
func (g *guard) State() lease.State { return g.authority.get() }

// flush returns when all that was learned so far is on the disk.
func (g *guard) flush() error { return g.authority.flush() }

// collectors returns the guard's counters, for the caller to register.
func (g *guard) collectors() []prometheus.Collector {
	return []prometheus.Collector{g.metrics.leaseCalls, g.metrics.writeLeaseRenewals, g.metrics.failsafeRounds, g.metrics.failsafeAnswers}
}

// metrics of one manager. Names start with mssql_; docs/reference/instance-manager.md lists them.
type metrics struct {
	leaseCalls         *prometheus.CounterVec
	writeLeaseRenewals *prometheus.CounterVec
	failsafeRounds     *prometheus.CounterVec
	failsafeAnswers    *prometheus.CounterVec
}

func newMetrics() *metrics {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, labels)
	}
	return &metrics{
		leaseCalls:         counter("mssql_lease_calls_total", "Requests to the API server for the Lease, by verb and result.", "verb", "result"),
		writeLeaseRenewals: counter("mssql_write_lease_renewals_total", "Renewals of SQL Server's write lease, by result.", "result"),
		failsafeRounds:     counter("mssql_failsafe_rounds_total", "Rounds in which other instance managers were asked to confirm this primary, by result.", "result"),
		failsafeAnswers:    counter("mssql_failsafe_answers_total", "Responses to other instance managers that asked for a confirmation, by result.", "result"),
	}
}
