//go:build linux

package authority

import (
	"context"
	"fmt"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// HealthLoop runs sp_server_diagnostics on its own session and counts consecutive failures. It has a primary killed
// after too many (R7), because a hung process would otherwise keep the role forever.
func (g *Guard) HealthLoop(ctx context.Context) {
	s := g.NewSession()
	defer s.Close()

	start := int64(0)
	failures := 0
	for local.Sleep(ctx, g.Config.Health.Interval.Duration) {
		v := g.View.Snapshot()
		if !v.Accepted || (v.Phase != local.PhaseRunning && v.Phase != local.PhaseHandover) {
			failures = 0
			s.Close()

			continue
		}

		if n := g.Starts.Load(); n != start {
			start = n
			failures = 0
			s.Close()
		}

		asked := g.Clock.Now().Mono

		d, err := g.runHealthCheck(ctx, s)
		if ctx.Err() != nil {
			return
		}

		switch {
		case !lease.DiagnosticsBad(d, lease.Threshold(g.Config.Health.Threshold)):
			failures = 0
		case local.IsShutOut(err), err != nil && g.View.Snapshot().AdminAt > asked:
			// The server responds, but refuses this login or has a free worker thread only for the
			// administrator connection.
		default:
			failures++
		}

		g.recordHealthCheck(d, failures)
	}
}

// runHealthCheck runs one health check. An error, including a timeout, is also recorded in the returned diagnostics.
func (g *Guard) runHealthCheck(ctx context.Context, s *local.Session) (ag.Diagnostics, error) {
	ctx, cancel := context.WithTimeout(ctx, g.Config.Health.Timeout.Duration)
	defer cancel()

	d, err := func() (ag.Diagnostics, error) {
		c, err := s.Open(ctx)
		if err != nil {
			return ag.Diagnostics{}, err
		}

		results, err := c.Query(ctx, tsql.Diagnostics())
		if err != nil {
			return ag.Diagnostics{}, err
		}

		return parseDiagnostics(results)
	}()
	if err != nil {
		s.Close()
		d.Error = err.Error()
	}

	return d, err
}

// These are column positions in the result of sp_server_diagnostics. The column names can differ, but
// their order does not.
const (
	diagnosticsType      = 1
	diagnosticsComponent = 2
	diagnosticsState     = 3
)

// parseDiagnostics returns the states of the components system, resource and query_processing. If one is missing, it
// returns an error instead of reporting that component as failed.
func parseDiagnostics(results []mssql.Result) (ag.Diagnostics, error) {
	var d ag.Diagnostics
	found := 0
	for _, r := range results {
		for _, row := range r.Rows {
			if len(row) <= diagnosticsState {
				return ag.Diagnostics{}, fmt.Errorf("sp_server_diagnostics returned %d columns", len(row))
			}

			// Skip the rows of availability groups, which can have the same name as a component.
			if !strings.EqualFold(columnText(row[diagnosticsType]), "instance") {
				continue
			}

			state := columnInt(row[diagnosticsState])
			switch strings.ToLower(columnText(row[diagnosticsComponent])) {
			case "system":
				d.System = state
				found = found + 1
			case "resource":
				d.Resource = state
				found = found + 1
			case "query_processing":
				d.QueryProcessing = state
				found = found + 1
			}
		}
	}

	if found < 3 {
		return d, fmt.Errorf("sp_server_diagnostics returned %d of the 3 expected components", found)
	}

	return d, nil
}

func columnText(v any) string {
	switch v := v.(type) {
	case string:
		return v
	case []byte:
		return string(v)
	}

	return ""
}

func columnInt(v any) int {
	switch v := v.(type) {
	case int64:
		return int(v)
	case int32:
		return int(v)
	case int:
		return v
	}

	return 0
}

// recordHealthCheck publishes the result of a health check, and has the server killed if R7 requires it.
func (g *Guard) recordHealthCheck(d ag.Diagnostics, failures int) {
	d.Failures = failures
	current := g.CurrentConfig()
	now := g.Clock.Now().Mono
	g.View.Update(func(v *local.View) {
		v.Diagnostics = d
		v.DiagnosticsAt = now
		v.DiagnosticsKnown = true
		v.HealthCheckOff = current.HealthCheckOff
	})

	if failures > 0 {
		g.Log.Warn("Health check failed", "failures", failures, "system", d.System, "resource", d.Resource,
			"queryProcessing", d.QueryProcessing, "err", d.Error)
	}

	v := g.View.Snapshot()
	server := g.serverForKillRules(v)
	if !g.Config.External || !local.MaybePrimary(server) {
		return
	}

	tooMany := int(g.Config.Health.Failures)
	if current.HealthCheckOff || current.Paused { // the operator does not promote a server of a paused group
		tooMany = 0
	}

	verdict := g.State().Kill(lease.KillInput{
		Now:               now,
		Server:            server,
		Diagnostics:       &d,
		BadDiagnostics:    failures,
		MaxBadDiagnostics: tooMany,
	})
	if verdict.OK {
		g.kill(exit.Errorf(exit.HealthKill, "sqlservr was killed: %s", verdict.Why))
	}
}
