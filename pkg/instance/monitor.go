//go:build linux

package instance

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// objectsStatus reports on the logins and jobs that are copied.
type objectsStatus interface {
	loginStatus(now lease.Instant, problem string) *ag.ServerObjects
	Compared() bool
}

// monitor serves the probes, the metrics and the status report. It only reads.
type monitor struct {
	*local.Server
	leaseState    func() lease.State
	serverObjects objectsStatus
	// registry holds all metrics. docs/reference/instance-manager.md lists them.
	registry *prometheus.Registry
	// copiesAsked requests a reading now. The loop closes the channel that it receives when the reading is done.
	copiesAsked chan chan struct{}
}

// newMonitor returns a monitor that serves its own metrics and those of more.
func newMonitor(server *local.Server, leaseState func() lease.State, objects objectsStatus, more ...prometheus.Collector) *monitor {
	m := &monitor{Server: server, leaseState: leaseState, serverObjects: objects, registry: prometheus.NewRegistry(), copiesAsked: make(chan chan struct{})}
	m.registry.MustRegister(more...)
	m.registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), newViewCollector(m))
	return m
}
