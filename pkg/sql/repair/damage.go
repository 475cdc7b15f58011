package repair

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// needsManualReseed reports whether a connected secondary has a SUSPECT database that the operator may not reseed. No other
// step of the ladder repairs it, and those steps would interrupt the replica's intact databases.
func (p *pass) needsManualReseed(r *Replica) bool {
	suspect := slices.ContainsFunc(r.Local.Databases, func(d ag.Database) bool { return d.State == ag.DatabaseSuspect })
	return suspect && !p.Policy.AllowReseed && r.Local.Role == ag.RoleSecondary && r.Remote != nil && r.Remote.Connected
}
