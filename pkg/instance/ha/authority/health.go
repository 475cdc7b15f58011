//go:build linux

package authority

import (
	"context"
	"errors"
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
	session := g.NewSession()
	defer session.Close()

	knownStarts := int64(0)
	failures := 0
	for local.Sleep(ctx, g.Config.Health.Interval.Duration) {
		facts := g.View.Snapshot()
		running := facts.Phase == local.PhaseRunning || facts.Phase == local.PhaseHandover
		// A server that is starting or stopping is not checked.
		if !facts.HasAcceptedLogin || !running {
			failures = 0
			session.Close()

			continue
		}

		// The failures of an earlier sqlservr process do not count against a new one.
		if starts := g.Starts.Load(); starts != knownStarts {
			knownStarts = starts
			failures = 0
			session.Close()
		}

		askedAt := g.Clock.Now().Mono

		diagnostics, err := g.runHealthCheck(ctx, session)
		if ctx.Err() != nil {
			return
		}

		unusable := whyHealthCheckIsUnusable(err)
		g.View.Update(func(v *local.View) { v.HealthCheckError = unusable })

		switch {
		// A kill would not make the server accept the check, so the error is only reported.
		case unusable != nil:
			failures = 0
		// The server is healthy.
		case !lease.IsFailedHealthCheck(diagnostics, lease.Threshold(g.Config.Health.Threshold)):
			failures = 0
		case local.IsShutOut(err):
			// The server responds and only refuses this login, so the check counts as neither good nor bad.
		case err != nil && g.View.Snapshot().DACRespondedAt > askedAt:
			// The check failed, but the server has since responded over the administrator connection. It only lacks a
			// free worker thread, so this too counts as neither good nor bad.
		default:
			failures++
		}

		g.recordHealthCheck(diagnostics, failures)
	}
}

var (
	errUnreadableDiagnostics = errors.New("the result of sp_server_diagnostics cannot be read")
	errNoSession             = errors.New("no session")
)

// whyHealthCheckIsUnusable returns the error of a health check if the server has objected to the statement, or has
// answered in an unknown form. It returns nil for every other error, such as a timeout or a lack of memory.
func whyHealthCheckIsUnusable(err error) *ag.Error {
	failure := mssql.AsError(err)

	isObjection := mssql.IsRefusal(err) && !failure.IsAboutServer() && !errors.Is(err, errNoSession)
	if isObjection || errors.Is(err, errUnreadableDiagnostics) {
		return failure
	}

	return nil
}

// runHealthCheck runs one health check. An error, including a timeout, is also recorded in the returned diagnostics.
func (g *Guard) runHealthCheck(ctx context.Context, session *local.Session) (ag.Diagnostics, error) {
	ctx, cancel := context.WithTimeout(ctx, g.Config.Health.Timeout.Duration)
	defer cancel()

	diagnostics, err := queryDiagnostics(ctx, session)
	if err != nil {
		session.Close()
		diagnostics.Error = err.Error()
	}

	return diagnostics, err
}

// queryDiagnostics runs sp_server_diagnostics and parses its result.
func queryDiagnostics(ctx context.Context, session *local.Session) (ag.Diagnostics, error) {
	conn, err := session.Open(ctx)
	if err != nil {
		return ag.Diagnostics{}, fmt.Errorf("%w: %w", errNoSession, err)
	}

	results, err := conn.Query(ctx, tsql.Diagnostics())
	if err != nil {
		return ag.Diagnostics{}, err
	}

	return parseDiagnostics(results)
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
	const expectedComponents = 3

	var diagnostics ag.Diagnostics
	found := 0
	for _, result := range results {
		for _, row := range result.Rows {
			if len(row) <= diagnosticsState {
				return ag.Diagnostics{}, fmt.Errorf("%w: it has %d columns", errUnreadableDiagnostics, len(row))
			}

			// Skip the rows of availability groups, which can have the same name as a component.
			if !strings.EqualFold(columnText(row[diagnosticsType]), "instance") {
				continue
			}

			state := columnInt(row[diagnosticsState])
			switch strings.ToLower(columnText(row[diagnosticsComponent])) {
			case "system":
				diagnostics.System = state
				found++
			case "resource":
				diagnostics.Resource = state
				found++
			case "query_processing":
				diagnostics.QueryProcessing = state
				found++
			}
		}
	}

	if found < expectedComponents {
		return diagnostics, fmt.Errorf("%w: it has %d of the 3 expected components", errUnreadableDiagnostics, found)
	}

	return diagnostics, nil
}

// columnText returns a column's value as a string, or "" if it is not text.
func columnText(v any) string {
	switch v := v.(type) {
	case string:
		return v
	case []byte:
		return string(v)
	}

	return ""
}

// columnInt returns a column's value as an int, or 0 if it is not an integer.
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

// recordHealthCheck publishes the result of a health check. It has a primary killed that has failed too many checks in
// a row (R7).
func (g *Guard) recordHealthCheck(diagnostics ag.Diagnostics, failures int) {
	diagnostics.Failures = failures
	currentConfig := g.CurrentConfig()
	now := g.Clock.Now().Mono
	g.View.Update(func(v *local.View) {
		v.Diagnostics = diagnostics
		v.DiagnosticsAt = now
		v.DiagnosticsKnown = true
		v.HealthCheckOff = currentConfig.HealthCheckOff
	})

	if failures > 0 {
		g.Log.Warn("Health check failed", "failures", failures, "system", diagnostics.System,
			"resource", diagnostics.Resource, "queryProcessing", diagnostics.QueryProcessing, "err", diagnostics.Error)
	}

	server := g.serverForKillRules(g.View.Snapshot())
	// Only a possible primary is killed, and only in a group with clusterType EXTERNAL, which alone has leases.
	if !g.Config.IsClusterTypeExternal || !local.MaybePrimary(server) {
		return
	}

	// A limit of 0 means that failed checks never kill. That also applies to a paused group, in which the operator
	// would not promote a server afterwards.
	maxFailures := int(g.Config.Health.Failures)
	if currentConfig.HealthCheckOff || currentConfig.Paused {
		maxFailures = 0
	}

	mustKill := g.State().ShouldKill(lease.KillInput{
		Now:               now,
		Server:            server,
		Diagnostics:       &diagnostics,
		BadDiagnostics:    failures,
		MaxBadDiagnostics: maxFailures,
	})
	if mustKill.OK {
		g.kill(exit.Errorf(exit.HealthKill, "sqlservr was killed: %s", mustKill.Why))
	}
}
