//go:build linux

package authority

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// killIfStopOutlastsLease kills a primary that is still stopping when its authority to write has ended (R7). SQL
// Server waits for running statements, so a long batch can keep committing after the leases have expired and another
// replica was promoted.
func (g *Guard) killIfStopOutlastsLease(facts local.Facts) {
	// A stopping server accepts no logins, so its last reported role counts.
	stoppingAsPrimary := facts.Phase == local.PhaseStopping && facts.LastRole == ag.RolePrimary
	if !stoppingAsPrimary || !g.Config.External {
		return
	}

	// A server without other replicas gets the full time for its clean stop.
	if len(g.Replicas()) < 2 {
		return
	}

	server := facts.ForLease()
	server.Role = ag.RolePrimary

	mustKill := g.State().ShouldKill(lease.KillInput{Now: g.Clock.Now().Mono, Server: server})
	if mustKill.OK {
		g.kill(exit.Errorf(exit.LeaseKill,
			"sqlservr was killed: its clean stop took longer than its authority to write, "+
				"and another replica may become the primary"))
	}
}
