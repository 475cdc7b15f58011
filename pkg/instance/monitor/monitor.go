//go:build linux

package monitor

import (
	"net"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// ServerObjects reports on the logins and jobs that are copied.
type ServerObjects interface {
	Status(now lease.Instant, problem string) *ag.ServerObjects
	Compared() bool
}

// Backups reports on the backups of the server.
type Backups interface {
	Summary() *backup.Summary
	ServeTimeline(http.ResponseWriter, *http.Request)
}

// Monitor serves the probes, the metrics and the status report. It only reads.
type Monitor struct {
	*local.Server
	leaseState    func() lease.State
	serverObjects ServerObjects
	// Backups, RestorePlans, ImportPlans and Volumes are set before Serve, if at all.
	Backups      Backups
	RestorePlans http.HandlerFunc
	ImportPlans  http.Handler
	Volumes      func() []ag.VolumeUse
	// Uploading, Rebuilds and Closing are also set before Serve, if at all.
	Uploading func() bool
	Rebuilds  func() []ag.Rebuild
	Closing   func() *backup.Closing
	// Registry holds all metrics. docs/reference/metrics.md lists them.
	Registry *prometheus.Registry
	// copiesRequests requests a reading now. The loop closes the channel that it receives when the reading is done.
	copiesRequests chan chan struct{}
	// progressTracker is used only by QueueLoop.
	progressTracker progressTracker
	directoryCheck  directoryCheck
	resolver        srvResolver
}

// New returns a Monitor that serves its own metrics and those of the collectors in more.
func New(
	server *local.Server,
	leaseState func() lease.State,
	objects ServerObjects,
	more ...prometheus.Collector,
) *Monitor {
	m := &Monitor{
		Server:         server,
		leaseState:     leaseState,
		serverObjects:  objects,
		Registry:       prometheus.NewRegistry(),
		copiesRequests: make(chan chan struct{}),
	}
	m.resolver = net.DefaultResolver
	m.Registry.MustRegister(more...)
	m.Registry.MustRegister(
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
		newViewCollector(m),
	)

	return m
}
