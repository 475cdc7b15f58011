//go:build linux

package authority

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// killIfFailoverOutlastsLease kills a server on which a FAILOVER outlasts the authority of this run (R7).
func (g *Guard) killIfFailoverOutlastsLease(ctx context.Context, s *local.Session, reading local.State) error {
	if reading.Role == ag.RolePrimary {
		g.updateState(lease.State.Promoted)

		return nil
	}

	// A promotion that has begun is ended by takeOfflineIfUnproven, which spares the server.
	if reading.FailoverPending || !g.Config.External {
		return nil
	}

	if !g.State().MustCheckFailover(g.View.Snapshot().ForLease(), g.Clock.Now().Mono) {
		return nil
	}

	age, err := s.OldestAlter(ctx)
	if err != nil {
		return err
	}

	var verdict lease.Verdict

	g.updateState(func(state lease.State) lease.State {
		state, verdict = state.CheckedFailover(age)

		return state
	})

	if verdict.OK {
		g.kill(exit.Errorf(exit.LeaseKill, "sqlservr was killed: %s", verdict.Why))
	}

	return nil
}
