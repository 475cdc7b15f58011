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

// WakeLoop wakes idle databases in a group without a Lease, which has no keeper to do it.
func (keeper *Reconciler) WakeLoop(ctx context.Context) {
	for keeper.Config.Group != "" && keeper.Pause(ctx, keeper.Timing().Renew) {
		if v := keeper.View.Snapshot(); v.Serving() && v.LocalKnown && v.Local.Role == ag.RolePrimary {
			keeper.LogOnce("idle databases", keeper.checkpointIdleDatabases(ctx, v.Local.Idle))
		}
	}
}

// checkpointIdleDatabases runs CHECKPOINT in databases whose secondaries have the whole transaction log and are still SYNCHRONIZING.
// That state ends only with new log, and prevents a promotion. It runs as sysadmin, because the operator's login may
// have no user in the database.
func (keeper *Reconciler) checkpointIdleDatabases(ctx context.Context, databases []string) error {
	if len(databases) == 0 {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, checkpointTimeout)
	defer cancel()

	c, err := keeper.DialSysadmin(ctx)
	if err != nil {
		return fmt.Errorf("send CHECKPOINT to %s: %w", strings.Join(databases, ", "), err)
	}

	defer func() { _ = c.Close() }()

	var errs []error
	for _, name := range databases {
		if err := c.Exec(ctx, tsql.Checkpoint(name)); err != nil {
			errs = append(errs, fmt.Errorf("send CHECKPOINT to %s: %w", name, err))
		}
	}

	return errors.Join(errs...)
}
