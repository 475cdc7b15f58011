//go:build linux

package authority

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// HealthLoop runs sp_server_diagnostics on its own session, and has a server killed that keeps failing it. A primary
// that a failover can replace is killed after a number of checks (R7), and any other server after [lease.RestartAfter].
func (g *Guard) HealthLoop(ctx context.Context) {
	session := g.NewSession()
	defer session.Close()

	knownStarts := int64(0)
	var series failedChecks
	for local.Sleep(ctx, g.Config.Health.Interval.Duration) {
		facts := g.View.Snapshot()
		running := facts.Phase == local.PhaseRunning || facts.Phase == local.PhaseHandover
		// A server that is starting or stopping is not checked.
		if !facts.HasAcceptedLogin || !running {
			series = failedChecks{}
			session.Close()

			continue
		}

		// The failures of an earlier sqlservr process do not count against a new one.
		if starts := g.Starts.Load(); starts != knownStarts {
			knownStarts = starts
			series = failedChecks{}
			session.Close()
		}

		askedAt := g.Clock.Now().Mono

		diagnostics, err := g.runHealthCheck(ctx, session)
		diagnostics.Silence = g.explainSilence(ctx, err, askedAt)

		if ctx.Err() != nil {
			return
		}

		unusable := whyHealthCheckIsUnusable(err)
		g.View.Update(func(v *local.View) { v.HealthCheckError = unusable })

		switch {
		// A kill would not make the server accept the check, so the error is only reported.
		case unusable != nil:
			series.count = 0
		// The server is healthy.
		case !lease.IsFailedHealthCheck(diagnostics, lease.Threshold(g.Config.Health.Threshold)):
			series.count = 0
		case local.IsShutOut(err):
			// The server responds and only refuses this login, so the check counts as neither good nor bad.
		case err != nil && g.View.Snapshot().DACRespondedAt > askedAt:
			// The check failed, but the server has since responded over the administrator connection. It only lacks a
			// free worker thread, so this too counts as neither good nor bad.
		default:
			series.count++
		}

		diagnostics.Failures = series.count
		g.recordHealthCheck(diagnostics)

		if g.needsRestart(diagnostics) {
			series.sickSince = cmp.Or(series.sickSince, askedAt)
		} else {
			series.sickSince = 0
		}

		g.killIfUnhealthy(diagnostics, series)
	}
}

// failedChecks describes the health checks that have failed in a row.
type failedChecks struct {
	count int
	// sickSince is when the first of the latest checks began that all call for a restart, or 0.
	sickSince time.Duration
}

// explainSilence tells a frozen server from one without a free worker thread, after a health check that began at
// askedAt has ended with checkErr. It returns "" if the server has answered that check or a login since.
func (g *Guard) explainSilence(ctx context.Context, checkErr error, askedAt time.Duration) ag.Silence {
	facts := g.View.Snapshot()

	timedOut := checkErr != nil && mssql.AsError(checkErr).Kind == ag.ErrTimeout
	if !timedOut || facts.AnsweredAt() > askedAt {
		return ""
	}

	// There is only one administrator connection, and such a primary needs it to renew its write lease.
	if !g.isReplaceablePrimary(facts) {
		g.ProbeDAC(ctx)
	}

	if g.View.Snapshot().DACRespondedAt > askedAt {
		return ag.SilenceNoWorkers
	}

	return ag.SilenceFrozen
}

// isReplaceablePrimary reports whether the server may be the primary of a group with clusterType EXTERNAL, which alone
// has leases and automatic failovers.
func (g *Guard) isReplaceablePrimary(facts local.Facts) bool {
	return g.Config.IsClusterTypeExternal && local.MaybePrimary(g.serverForKillRules(facts))
}

// needsRestart reports whether a health check counts toward [lease.RestartAfter]. None does while a database recovers,
// because a kill would only start that work again.
func (g *Guard) needsRestart(diagnostics ag.Diagnostics) bool {
	facts := g.View.Snapshot()
	takesWrites := g.Config.Group == "" || facts.LastRole == ag.RolePrimary

	return !facts.IsRecovering() &&
		lease.NeedsRestart(diagnostics, lease.Threshold(g.Config.Health.Threshold), takesWrites)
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

// recordHealthCheck publishes the result of a health check.
func (g *Guard) recordHealthCheck(diagnostics ag.Diagnostics) {
	isOff := g.CurrentConfig().HealthCheckOff
	now := g.Clock.Now().Mono
	g.View.Update(func(v *local.View) {
		v.Diagnostics = diagnostics
		v.DiagnosticsAt = now
		v.DiagnosticsKnown = true
		v.HealthCheckOff = isOff
	})

	if diagnostics.Failures > 0 {
		g.Log.Warn("Health check failed", "failures", diagnostics.Failures, "system", diagnostics.System,
			"resource", diagnostics.Resource, "queryProcessing", diagnostics.QueryProcessing, "err", diagnostics.Error)
	}
}

// killIfUnhealthy has a server killed that has failed its health checks for too long.
func (g *Guard) killIfUnhealthy(diagnostics ag.Diagnostics, series failedChecks) {
	now := g.Clock.Now().Mono
	facts := g.View.Snapshot()

	// A pause promises that nothing is restarted, and the operator would promote no server afterwards.
	currentConfig := g.CurrentConfig()
	mayKill := !currentConfig.HealthCheckOff && !currentConfig.Paused

	if !g.isReplaceablePrimary(facts) {
		if mayKill && series.sickSince > 0 && now-series.sickSince >= lease.RestartAfter {
			g.kill(exit.Errorf(exit.HealthKill, "sqlservr was killed: for %s, %s",
				humanize.Age(now-series.sickSince), diagnostics.Trouble()))
		}

		return
	}

	input := lease.KillInput{
		Now:            now,
		Server:         g.serverForKillRules(facts),
		Diagnostics:    &diagnostics,
		BadDiagnostics: series.count,
	}
	if mayKill {
		input.MaxBadDiagnostics = int(g.Config.Health.Failures)
	}

	if mustKill := g.State().ShouldKill(input); mustKill.OK {
		g.kill(exit.Errorf(exit.HealthKill, "sqlservr was killed: %s", mustKill.Why))
	}
}
