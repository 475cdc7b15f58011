//go:build linux

package commitrule

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// checkpointTimeout limits the wait for CHECKPOINT in all idle databases. The server completes one that has begun.
const checkpointTimeout = 2 * time.Second

// CheckpointLoop runs CHECKPOINT in the primary's idle databases until ctx ends, because their secondaries become
// SYNCHRONIZED only when new log is written. It is for groups without a Lease; in the others, RuleLoop does this.
func (r *Reconciler) CheckpointLoop(ctx context.Context) {
	if r.Config.Group == "" {
		return
	}

	for r.Pause(ctx, r.Timing().RenewInterval) {
		facts := r.View.Snapshot()
		if facts.Serving() && facts.LocalKnown && facts.Local.Role == ag.RolePrimary {
			r.LogOnce("idle databases", r.checkpointIdleDatabases(ctx, facts.Local.Idle))
		}
	}
}

// checkpointIdleDatabases runs CHECKPOINT in databases whose secondaries have the whole transaction log and are still
// SYNCHRONIZING. That state prevents a promotion, and ends only when new log is written.
func (r *Reconciler) checkpointIdleDatabases(ctx context.Context, databases []string) error {
	if len(databases) == 0 {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, checkpointTimeout)
	defer cancel()

	// The operator's login may have no user in the database.
	conn, err := r.DialSysadmin(ctx)
	if err != nil {
		return fmt.Errorf("send CHECKPOINT to %s: %w", strings.Join(databases, ", "), err)
	}

	defer func() { _ = conn.Close() }()

	var errs []error
	for _, name := range databases {
		if err := conn.Exec(ctx, tsql.Checkpoint(name)); err != nil {
			errs = append(errs, fmt.Errorf("send CHECKPOINT to %s: %w", name, err))
		}
	}

	return errors.Join(errs...)
}
