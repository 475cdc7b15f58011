//go:build linux

package monitor

import (
	"cmp"
	"encoding/json"
	"net/http"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/directory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

// ServeReport writes the status report of this server as JSON. In a group it first waits up to reportWait
// for a new reading.
func (m *Monitor) ServeReport(w http.ResponseWriter, r *http.Request) {
	if m.Config.Group != "" {
		m.requestCopiesReading(r.Context())
	}

	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_ = json.NewEncoder(w).Encode(m.buildReport()) // this fails only if the connection is closed
}

// buildReport builds the status report from the view.
func (m *Monitor) buildReport() managerapi.Report {
	now := m.Clock.Now().Mono
	facts := m.View.Snapshot()
	leaseState := m.deps.LeaseState()

	report := managerapi.Report{
		Replica:  m.Identity.Pod,
		Version:  version.Get().Version,
		Level:    ag.ManagerLevel,
		Server:   string(facts.Phase),
		Problem:  facts.LoginProblem,
		Epoch:    leaseState.Persisted.Epoch,
		Holder:   leaseState.GrantedEpoch > 0,
		Unusable: []string{},
		Copies:   []managerapi.Copy{},
		Seeding:  []managerapi.Seeding{},
		Product:  facts.Product,
		Backlog:  Backlog(&facts, now),

		RefusedRequests: m.RefusedRequests(),
		DryRun:          m.LastDryRun(),
	}

	hasRecentLogin := facts.HasAcceptedLogin && now-facts.CheckedAt() <= local.MaxReadyAge

	// A server that refuses only this login still serves the applications.
	if hasRecentLogin || facts.IsOperatorLoginDisabled(now) {
		report.Problem = ""
	}

	if domain := directory.Mounted(m.Options.DirectoryDir); domain != nil {
		report.KeyVersion = domain.KeyVersion
		report.HasKeytab = true
	}

	m.addOptionalParts(&report)

	if facts.APIKnown {
		report.APISilenceSeconds = inSeconds(now - facts.APIRespondedAt)
	}

	if facts.LocalKnown {
		report.Role = facts.Local.Role
		report.Sequence = facts.Local.Sequence
		report.Follows = facts.Local.Primary
		report.CommitPendingSeconds = facts.Local.ConfigChangePendingFor.Seconds()

		if facts.Local.Fresh(now) {
			report.Unusable = append(report.Unusable, facts.Local.Unusable()...)
		}

		if facts.Local.Role != ag.RoleNone {
			requiredSecondaries := facts.Local.RequiredSecondaries
			report.RequiredToCommit = &requiredSecondaries
			report.StaysAtZero = facts.StaysAtZero
		}

		if left, known := leaseState.WriteLeaseLeft(facts.Local.LeaseTicks); known && facts.Local.LeaseKnown {
			report.LeaseRemainingSeconds = inSeconds(left)
		}
	}

	if m.Config.Group != "" {
		addCopies(&report, &facts, now)
	}

	return report
}

// addOptionalParts adds to a report what the other parts of the instance manager supply, as far as they are set.
func (m *Monitor) addOptionalParts(report *managerapi.Report) {
	if m.deps.Backups != nil {
		report.Backups = m.deps.Backups.Summary()
		report.Restorable = m.deps.Backups.Restorable()
		report.Now = m.Clock.Now().Wall
	}

	report.Uploading = m.deps.Uploading != nil && m.deps.Uploading()

	if copier := m.deps.ServerObjects; copier != nil && copier.Compared() {
		if objects := copier.Status(m.Clock.Now(), ""); objects != nil {
			report.Differences = &managerapi.ObjectDifferences{Logins: objects.DifferenceCount, Jobs: objects.JobCount}
		}
	}

	if m.deps.Rebuilds != nil {
		report.Rebuilds = m.deps.Rebuilds()
	}

	if m.deps.LastBackups != nil {
		report.LastBackups = m.deps.LastBackups()
	}

	if m.deps.Closing != nil {
		report.Closing = m.deps.Closing()
	}

	if m.deps.AgentJobs != nil {
		report.AgentJobs = m.deps.AgentJobs()
	}

	if m.deps.Volumes != nil {
		report.Volumes = m.deps.Volumes()
	}
}

// addCopies adds the last reading of the database copies and the mirroring endpoint to a report. It omits a reading
// older than MaxCopiesAge, because stale values look like a constant lag.
func addCopies(report *managerapi.Report, facts *local.Facts, now time.Duration) {
	reading := facts.Copies
	if !reading.Known || now-reading.At > MaxCopiesAge {
		report.MeasureProblem = cmp.Or(facts.CopiesProblem, report.Problem, "the server was not checked yet")
		return
	}

	report.MeasuredAgoSeconds = inSeconds(now - reading.At)
	report.MeasureProblem = facts.CopiesProblem
	report.Copies = append(report.Copies, reading.Copies...)
	report.Seeding = append(report.Seeding, reading.Seeding...)

	if reading.Endpoint {
		report.Endpoint = "STOPPED"
		if reading.EndpointUp {
			report.Endpoint = string(ag.EndpointStarted)
		}
	}

	if !reading.CertExpiry.IsZero() {
		report.CertificateExpiry = &reading.CertExpiry
	}
}

// inSeconds converts a duration to seconds, rounded to milliseconds, for an optional field of the report.
func inSeconds(d time.Duration) *float64 {
	s := d.Round(time.Millisecond).Seconds()
	return &s
}
