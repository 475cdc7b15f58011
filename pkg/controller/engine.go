package controller

import (
	"context"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/group"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/leader"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/scheduler"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/standalone"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/wiring"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// versionTimeout is the deadline for querying the version of a standalone server.
const versionTimeout = 10 * time.Second

// newSystem builds the failover engine and its connections on top of the manager's clients.
func newSystem(mgr ctrl.Manager, o Options, clk clock.Clock, pacer *scheduler.Scheduler) *wiring.System {
	log := mgr.GetLogger().WithName("engine")
	var dial wiring.DialPod
	if o.PortForward {
		dial = o.Forward(mgr.GetConfig())
	}

	return wiring.New(wiring.Options{
		Client:       mgr.GetClient(),
		Reader:       mgr.GetAPIReader(),
		Clock:        clk,
		Identity:     "controller/" + o.Identity,
		Rotate:       true,
		KeepManagers: true,
		Dial:         dial,
		FailoverOnly: leader.InDoubt,
		RestInterval: o.RestInterval,
		PollBySQL:    o.PollBySQL,
		Wake:         pacer.Wake,
		OnPoll:       pacer.Metrics.CountChangePoll,
		Progress:     func(d agops.Done) { logDone(log, d) },
		Doubt: func(ctx context.Context, key ag.Key, w ag.Writes, unready []ag.Readiness) {
			if err := group.WithdrawAvailable(
				ctx, mgr.GetAPIReader(), mgr.GetClient(), key, w, clk.Now(), unready...,
			); err != nil && ctx.Err() == nil {
				log.Info("failed: update the condition Available",
					"namespace", key.Namespace, "group", key.Name, "error", err.Error())
			}
		},
	})
}

// logDone logs one action of the engine, whether it succeeded or failed.
func logDone(log logr.Logger, d agops.Done) {
	log = log.WithValues(
		"namespace", d.Key.Namespace, "group", d.Key.Name, "took", d.Took.Round(time.Millisecond).String(),
	)
	if d.Err != nil {
		log.Info("failed: "+d.What, "error", d.Err.Error())
		return
	}

	log.Info(d.What)
}

// newVersionFunc returns a function that queries a server's product version with the operator's login.
func newVersionFunc(s agops.Servers) standalone.VersionFunc {
	return func(ctx context.Context, key ag.Key, pod string, address ag.Pod) (string, error) {
		ctx, cancel := context.WithTimeout(ctx, versionTimeout)
		defer cancel()

		conn, err := s.Connect(ctx, key, pod, address)
		if err != nil {
			return "", fmt.Errorf("ask %s for its version: %w", pod, err)
		}

		defer func() { _ = conn.Close() }()

		results, err := conn.Query(ctx, tsql.ProductVersion())
		if err != nil {
			return "", fmt.Errorf("ask %s for its version: %w", pod, err)
		}

		for _, r := range results {
			for _, row := range r.All() {
				if v := row.Text("product_version"); v != "" {
					return v, nil
				}
			}
		}

		return "", fmt.Errorf("ask %s for its version: the response is empty", pod)
	}
}
