//go:build linux

package authority

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// judgeStop is R7 for a primary that was told to stop. SQL Server waits for the statements that run, so that a long
// batch can go on committing; nothing renews its leases any more, and another replica may be promoted when they have
// ended. It takes no new logins: PRIMARY is what it said last. Where there is no other replica, it has all the time
// of its clean stop.
func (g *Guard) judgeStop(v local.Facts) {
	if v.Phase != local.PhaseStopping || v.LastRole != ag.RolePrimary || !g.Config.External || len(g.Replicas()) < 2 {
		return
	}
	server := v.ForLease()
	server.Role = ag.RolePrimary
	if g.State().Kill(lease.KillInput{Now: g.Clock.Now().Mono, Server: server}).OK {
		g.kill(exit.Errorf(exit.LeaseKill, "sqlservr was killed: its clean stop took longer than its authority to write, and another replica may become the primary"))
	}
}
