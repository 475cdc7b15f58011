//go:build linux

package commitrule

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/tsql"
)

// reconnectTimeout limits the restart of the endpoint.
const reconnectTimeout = 10 * time.Second

// Reconnect restarts the mirroring endpoint of this secondary while no commit waits for it. It changes nothing if the
// primary does not let it step aside. Databases that it fails to resume are left to ResumeLoop.
func (r *Reconciler) Reconnect(ctx context.Context, request ag.ReconnectTask) error {
	if !r.HasLease() || r.SteppingAside() {
		return errors.New("the server is stopping, or its group has no Lease")
	}

	r.reconnecting.Store(true)
	defer r.reconnecting.Store(false)

	asideCtx, cancel := context.WithTimeout(ctx, r.asideTimeoutWithoutStop())
	defer cancel()

	if err := r.stepAside(asideCtx); err != nil {
		return fmt.Errorf("cannot step aside: %w", err)
	}

	ctx, cancel = context.WithTimeout(ctx, reconnectTimeout)
	defer cancel()

	session := r.NewSession()
	defer session.Close()

	conn, err := session.Open(ctx)
	if err == nil {
		restart := tsql.ReconnectEndpoint(r.Config.Group, request.Endpoint, request.Certificate)
		err = mssql.ExecGuarded(ctx, conn, restart)
	}

	if err != nil {
		return fmt.Errorf("restart endpoint %s: %w", request.Endpoint, err)
	}

	// If a stop has begun in the meantime, the databases must stay suspended.
	if !r.SteppingAside() {
		r.LogOnce("databases suspended for a stop", r.resumeLocalDatabases(ctx, session))
	}

	return nil
}
