//go:build linux

package monitor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/upload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// checkStartup serves /startup, and checks only that sqlservr runs or is kept stopped on purpose. A first start or
// an upgrade can take many minutes, and the kubelet must not interrupt it.
func checkStartup(facts local.Facts) error {
	if facts.Phase == local.PhaseFenced || facts.Phase == local.PhaseForeignVolume || facts.Alive {
		return nil
	}

	return fmt.Errorf("the server is %s", facts.Phase)
}

// checkLiveness serves /live, and fails only if the server has exited unexpectedly. Restarting the container does not
// help with replication, storage or logins.
func checkLiveness(facts local.Facts) error {
	if facts.Phase == local.PhaseStopped && !facts.Alive {
		return errors.New("SQL Server is not running")
	}

	return nil
}

// Ready serves /ready. It returns an error if clients must not be routed here. A secondary is ready too, because the
// Services select by label.
func Ready(facts local.Facts, now time.Duration) error {
	switch {
	case facts.Phase == local.PhaseFenced:
		return errors.New("this replica is fenced")
	case facts.Phase != local.PhaseRunning && facts.Phase != local.PhaseHandover:
		return fmt.Errorf("the server is %s", facts.Phase)
	case !facts.HasAcceptedLogin:
		return errors.New(cmp.Or(facts.LoginProblem, "no login has succeeded yet"))
	// A server that responds but refuses the login of the check (ShutOutAt) stays ready.
	case now-facts.AnsweredAt() > local.MaxReadyAge:
		return fmt.Errorf("no login has succeeded for %s: %s", humanize.Age(now-facts.AcceptedAt), facts.LoginProblem)
	}

	isPrimary := facts.LocalKnown && facts.Local.Role == ag.RolePrimary && facts.Local.Fresh(now)
	if !isPrimary {
		return nil
	}

	// While any database is usable, its clients need the pod.
	if len(facts.Local.Unusable()) < facts.Local.LocalDatabaseCount {
		return nil
	}

	isNewPrimary := facts.PrimaryKnown && now-facts.PrimaryAt < startTimeout
	isStuckStarting := len(facts.Local.Starting) > 0 && !isNewPrimary

	// No database is usable. A new primary stays ready for a while if its databases are only starting.
	if len(facts.Local.Sick) > 0 || isStuckStarting {
		return fmt.Errorf("databases of this primary cannot be used: %s", strings.Join(facts.Local.Unusable(), ", "))
	}

	return nil
}

// startTimeout is how long a new primary stays ready while all its databases are RECOVERY_PENDING or OFFLINE.
const startTimeout = 2 * time.Minute

// Serve serves the probes, the metrics and the pages for the plugin on l over plain HTTP until ctx ends. Every route of
// mux needs the view token.
func (m *Monitor) Serve(ctx context.Context, l net.Listener) error {
	open, mux := http.NewServeMux(), http.NewServeMux()
	open.Handle("/", m.requireViewToken(mux))

	probe := func(check func() error) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "text/plain; charset=utf-8")

			if err := check(); err != nil {
				w.WriteHeader(http.StatusServiceUnavailable)
				_, _ = fmt.Fprintln(w, err)

				return
			}

			_, _ = fmt.Fprintln(w, "ok")
		}
	}
	open.HandleFunc("GET /startup", probe(func() error { return checkStartup(m.View.Snapshot()) }))
	open.HandleFunc("GET /live", probe(func() error { return checkLiveness(m.View.Snapshot()) }))
	open.HandleFunc("GET /ready", probe(func() error { return Ready(m.View.Snapshot(), m.Clock.Now().Mono) }))
	mux.HandleFunc("GET "+managerapi.PathReport, m.ServeReport)
	mux.HandleFunc("GET "+managerapi.PathDirectory, m.serveDirectory)
	mux.HandleFunc("GET "+managerapi.PathInventory, m.serveInventory)

	if m.deps.Backups != nil {
		mux.HandleFunc("GET "+managerapi.PathBackups, m.deps.Backups.ServeTimeline)
	}

	if m.deps.RestorePlans != nil {
		mux.HandleFunc("GET "+managerapi.PathRestorePlan, m.deps.RestorePlans)
	}

	if m.deps.ImportPlans != nil {
		mux.Handle("GET "+upload.PathPlan, m.deps.ImportPlans)
	}

	// Compression is off because a compressor takes a MiB of memory.
	open.Handle("GET /metrics", promhttp.HandlerFor(m.Registry, promhttp.HandlerOpts{DisableCompression: true}))
	srv := &http.Server{
		Handler:           open,
		ReadHeaderTimeout: 2 * time.Second,
		ReadTimeout:       5 * time.Second,
		WriteTimeout:      10 * time.Second,
		IdleTimeout:       60 * time.Second,
		ErrorLog:          slog.NewLogLogger(m.Log.Handler(), slog.LevelDebug),
	}
	stop := context.AfterFunc(ctx, func() { _ = srv.Close() })
	defer stop()

	err := srv.Serve(l)
	if errors.Is(err, http.ErrServerClosed) && ctx.Err() != nil {
		return nil
	}

	return fmt.Errorf("serve the probes: %w", err)
}
