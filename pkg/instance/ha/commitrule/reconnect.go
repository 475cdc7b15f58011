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
func (keeper *Reconciler) Reconnect(ctx context.Context, t ag.ReconnectTask) error {
	if !keeper.HasLease() || keeper.SteppingAside() {
		return errors.New("the server is stopping, or its group has no Lease")
	}

	keeper.reconnecting.Store(true)
	defer keeper.reconnecting.Store(false)
	aside, cancel := context.WithTimeout(ctx, keeper.asideTimeoutWithoutStop())
	defer cancel()

	if err := keeper.stepAside(aside); err != nil {
		return fmt.Errorf("cannot step aside: %w", err)
	}

	ctx, cancel = context.WithTimeout(ctx, reconnectTimeout)
	defer cancel()
	s := keeper.NewSession()
	defer s.Close()

	c, err := s.Open(ctx)
	if err == nil {
		err = mssql.ExecGuarded(ctx, c, tsql.ReconnectEndpoint(keeper.Config.Group, t.Endpoint, t.Certificate))
	}

	if err != nil {
		return fmt.Errorf("restart endpoint %s: %w", t.Endpoint, err)
	}

	if !keeper.SteppingAside() {
		keeper.LogOnce("databases suspended for a stop", keeper.resumeLocalDatabases(ctx, s))
	}

	return nil
}
