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

// checkStartup answers /startup, and checks only that sqlservr runs or the replica is fenced. A first start or an
// upgrade can take many minutes, and the kubelet must not interrupt it.
func checkStartup(v local.Facts) error {
	if v.Phase == local.PhaseFenced || v.Alive {
		return nil
	}

	return fmt.Errorf("the server is %s", v.Phase)
}

// checkLiveness answers /live, and fails only if the server has exited unexpectedly. Restarting the container does not
// help with replication, storage or logins.
func checkLiveness(v local.Facts) error {
	if v.Phase == local.PhaseStopped && !v.Alive {
		return errors.New("SQL Server is not running")
	}

	return nil
}

// Ready answers /ready: it returns an error if clients must not be routed here. A secondary is ready too, because the
// Services select by label.
func Ready(v local.Facts, now time.Duration) error {
	switch {
	case v.Phase == local.PhaseFenced:
		return errors.New("this replica is fenced")
	case v.Phase != local.PhaseRunning && v.Phase != local.PhaseHandover:
		return fmt.Errorf("the server is %s", v.Phase)
	case !v.Accepted:
		return errors.New(cmp.Or(v.LoginProblem, "no login has succeeded yet"))
	case now-max(v.CheckedAt(), v.ShutOutAt) > local.ReadyAge:
		return fmt.Errorf("no login has succeeded for %s: %s", humanize.Age(now-v.AcceptedAt), v.LoginProblem)
	case !v.LocalKnown || v.Local.Role != ag.RolePrimary || !v.Local.Fresh(now):
		return nil
	case len(v.Local.Unusable()) < v.Local.Count:
		return nil // clients of the other databases need the pod
	case len(v.Local.Sick) > 0, len(v.Local.Starting) > 0 && !(v.PrimaryKnown && now-v.PrimaryAt < startTimeout):
		return fmt.Errorf("databases of this primary cannot be used: %s", strings.Join(v.Local.Unusable(), ", "))
	}

	return nil
}

// startTimeout is how long a new primary stays ready while all its databases are RECOVERY_PENDING or OFFLINE.
const startTimeout = 2 * time.Minute

// Serve serves the probes, the metrics and the status report on l over plain HTTP until ctx ends.
func (m *Monitor) Serve(ctx context.Context, l net.Listener) error {
	mux := http.NewServeMux()
	probe := func(state func() error) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "text/plain; charset=utf-8")

			if err := state(); err != nil {
				w.WriteHeader(http.StatusServiceUnavailable)
				_, _ = fmt.Fprintln(w, err)

				return
			}

			_, _ = fmt.Fprintln(w, "ok")
		}
	}
	mux.HandleFunc("GET /startup", probe(func() error { return checkStartup(m.View.Snapshot()) }))
	mux.HandleFunc("GET /live", probe(func() error { return checkLiveness(m.View.Snapshot()) }))
	mux.HandleFunc("GET /ready", probe(func() error { return Ready(m.View.Snapshot(), m.Clock.Now().Mono) }))
	mux.HandleFunc("GET "+managerapi.PathReport, m.ServeReport)
	mux.HandleFunc("GET "+managerapi.PathDirectory, m.serveDirectory)

	if m.Backups != nil {
		mux.HandleFunc("GET "+managerapi.PathBackups, m.Backups.ServeTimeline)
	}

	if m.RestorePlans != nil {
		mux.HandleFunc("GET "+managerapi.PathRestorePlan, m.RestorePlans)
	}

	if m.ImportPlans != nil {
		mux.Handle("GET "+upload.PathPlan, m.ImportPlans)
	}

	// a compressor takes a MiB
	mux.Handle("GET /metrics", promhttp.HandlerFor(m.Registry, promhttp.HandlerOpts{DisableCompression: true}))
	srv := &http.Server{
		Handler:           mux,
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
