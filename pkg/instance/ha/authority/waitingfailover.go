//go:build linux

package authority

import (
	"context"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// killIfFailoverOutlastsLease kills a server on which a FAILOVER statement is still waiting shortly before the failover
// wait ends (R7). The statement could otherwise make the server PRIMARY after another replica was promoted.
func (g *Guard) killIfFailoverOutlastsLease(ctx context.Context, session *local.Session, reading local.State) error {
	if reading.Role == ag.RolePrimary {
		// The FAILOVER has completed, so it no longer needs to be watched.
		g.updateState(lease.State.RecordPromotionComplete)

		return nil
	}

	// A FAILOVER that the server has begun to carry out (FailoverPending) needs no kill, because taking the group
	// offline ends it. Only a group with clusterType EXTERNAL has leases.
	if reading.FailoverPending || !g.Config.IsClusterTypeExternal {
		return nil
	}

	if !g.State().MustCheckFailover(g.View.Snapshot().ServerForLeaseRules(), g.Clock.Now().Mono) {
		return nil
	}

	statementAge, err := session.OldestAlterAge(ctx)
	if err != nil {
		return err
	}

	// Record the check, and decide from the age of the oldest ALTER whether it is a FAILOVER that hangs.
	var mustKill lease.Verdict

	g.updateState(func(state lease.State) lease.State {
		state, mustKill = state.ShouldKillForWaitingFailover(statementAge)

		return state
	})

	if mustKill.OK {
		g.kill(exit.Errorf(exit.LeaseKill, "sqlservr was killed: %s", mustKill.Why))
	}

	return nil
}
