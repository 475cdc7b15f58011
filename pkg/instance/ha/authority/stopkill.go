//go:build linux

package authority

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// killIfStopOutlastsLease kills a primary that is still stopping when its time to write has ended (R7). A stopping
// server no longer renews the Lease, so another replica may be promoted. But SQL Server waits for running statements,
// and a long batch could keep committing beside the new primary.
func (g *Guard) killIfStopOutlastsLease(facts local.Facts) {
	// A stopping server accepts no logins, so its last reported role counts.
	stoppingAsPrimary := facts.Phase == local.PhaseStopping && facts.LastRole == ag.RolePrimary
	hasLeases := g.Config.IsClusterTypeExternal // Only clusterType EXTERNAL has leases.

	if !stoppingAsPrimary || !hasLeases {
		return
	}

	// A server without other replicas gets the full time for its clean stop.
	if len(g.Replicas()) < 2 {
		return
	}

	server := facts.ServerForLeaseRules()
	server.Role = ag.RolePrimary // The server cannot report its role any more.

	mustKill := g.State().ShouldKill(lease.KillInput{Now: g.Clock.Now().Mono, Server: server})
	if mustKill.OK {
		g.kill(exit.Errorf(exit.LeaseKill,
			"sqlservr was killed: its clean stop took longer than its authority to write, "+
				"and another replica may become the primary"))
	}
}
