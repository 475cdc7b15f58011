//go:build linux

package monitor

import (
	"net"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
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
	Restorable() []backup.Restorable
	ServeTimeline(http.ResponseWriter, *http.Request)
}

// Deps holds the parts of the instance manager on which a Monitor reports.
type Deps struct {
	LeaseState    func() lease.State
	ServerObjects ServerObjects
	// Collectors supply the metrics of the other parts.
	Collectors []prometheus.Collector

	// The remaining fields can be nil. The Monitor then leaves out their routes and their parts of the report.
	Backups      Backups
	RestorePlans http.HandlerFunc
	ImportPlans  http.Handler
	Volumes      func() []ag.VolumeUse
	Uploading    func() bool
	Rebuilds     func() []ag.Rebuild
	LastBackups  func() *backup.LastBackups
	Closing      func() *backup.Closing
	AgentJobs    func() *managerapi.AgentJobs
}

// Monitor serves the probes, the metrics and the status report. It only reads.
type Monitor struct {
	*local.Server
	deps Deps
	// Registry holds all metrics. docs/reference/metrics.md lists them.
	Registry *prometheus.Registry
	// copiesRequests requests a reading now. The loop closes the channel that it receives when the reading is done.
	copiesRequests chan chan struct{}
	// progressTracker is used only by QueueLoop.
	progressTracker progressTracker
	directoryCheck  directoryCheck
	inventory       inventoryReadings
	resolver        srvResolver
}

// New returns a Monitor that serves its own metrics and those of deps.Collectors.
func New(server *local.Server, deps Deps) *Monitor {
	m := &Monitor{
		Server:         server,
		deps:           deps,
		Registry:       prometheus.NewRegistry(),
		copiesRequests: make(chan chan struct{}),
	}
	m.resolver = net.DefaultResolver
	m.Registry.MustRegister(deps.Collectors...)
	m.Registry.MustRegister(
		collectors.NewGoCollector(),
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
		newViewCollector(m),
	)

	return m
}
