//go:build linux

package authority

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// killIfStopOutlastsLease applies R7 to a primary that is stopping. SQL Server waits for running statements, so a long batch can keep
// committing after the leases have expired and another replica was promoted. The server accepts no logins then, so its
// last reported role counts. A server without other replicas gets the full time for its clean stop.
func (g *Guard) killIfStopOutlastsLease(v local.Facts) {
	if v.Phase != local.PhaseStopping || v.LastRole != ag.RolePrimary || !g.Config.External || len(g.Replicas()) < 2 {
		return
	}

	server := v.ForLease()
	server.Role = ag.RolePrimary
	if g.State().Kill(lease.KillInput{Now: g.Clock.Now().Mono, Server: server}).OK {
		g.kill(exit.Errorf(exit.LeaseKill,
			"sqlservr was killed: its clean stop took longer than its authority to write, "+
				"and another replica may become the primary"))
	}
}
