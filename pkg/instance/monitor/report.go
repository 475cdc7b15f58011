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

// buildReport builds the status report from the view. It omits a reading older than CopiesAge, because stale
// values look like a constant lag.
func (m *Monitor) buildReport() managerapi.Report {
	now := m.Clock.Now().Mono
	v := m.View.Snapshot()
	a := m.leaseState()

	out := managerapi.Report{
		Replica:  m.Identity.Pod,
		Version:  version.Get().Version,
		Level:    ag.ManagerLevel,
		Server:   string(v.Phase),
		Problem:  v.LoginProblem,
		Epoch:    a.Persisted.Epoch,
		Holder:   a.GrantedEpoch > 0,
		Unusable: []string{},
		Copies:   []managerapi.Copy{},
		Seeding:  []managerapi.Seeding{},
	}
	out.Product, out.Backlog = v.Product, Backlog(&v, now)
	if v.Accepted && now-v.CheckedAt() <= local.ReadyAge {
		out.Problem = ""
	}

	if d := directory.Mounted(m.Options.DirectoryDir); d != nil {
		out.KeyVersion = d.KeyVersion
		out.HasKeytab = true
	}

	if m.Backups != nil {
		out.Backups = m.Backups.Summary()
	}

	out.Uploading = m.Uploading != nil && m.Uploading()
	if m.Rebuilds != nil {
		out.Rebuilds = m.Rebuilds()
	}

	if m.Closing != nil {
		out.Closing = m.Closing()
	}

	if m.Volumes != nil {
		out.Volumes = m.Volumes()
	}

	if v.APIKnown {
		out.APISilenceSeconds = inSeconds(now - v.APIOK)
	}

	if v.LocalKnown {
		out.Role = v.Local.Role
		out.Sequence = v.Local.Sequence

		out.Follows = v.Local.Primary
		out.CommitPendingSeconds = v.Local.Pending.Seconds()
		if v.Local.Fresh(now) {
			out.Unusable = append(out.Unusable, v.Local.Unusable()...)
		}

		if v.Local.Role != ag.RoleNone {
			k := v.Local.K
			out.RequiredToCommit = &k
		}

		if left, known := a.WriteLeaseLeft(v.Local.LeaseTicks); known && v.Local.LeaseKnown {
			out.LeaseRemainingSeconds = inSeconds(left)
		}
	}

	c := v.Copies
	switch {
	case m.Config.Group == "":
	case !c.Known || now-c.At > CopiesAge:
		out.MeasureProblem = cmp.Or(v.CopiesProblem, cmp.Or(out.Problem, "the server was not checked yet"))
	default:
		out.MeasuredAgoSeconds = inSeconds(now - c.At)
		out.MeasureProblem = v.CopiesProblem

		out.Copies = append(out.Copies, c.Copies...)
		out.Seeding = append(out.Seeding, c.Seeding...)
		if c.Endpoint {
			out.Endpoint = "STOPPED"
			if c.EndpointUp {
				out.Endpoint = string(ag.EndpointStarted)
			}
		}

		if !c.CertExpiry.IsZero() {
			out.CertificateExpiry = &c.CertExpiry
		}
	}

	return out
}

func inSeconds(d time.Duration) *float64 {
	s := d.Round(time.Millisecond).Seconds()
	return &s
}
