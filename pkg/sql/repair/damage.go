package repair

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// needsManualReseed reports whether a connected secondary has a SUSPECT database that the operator may not reseed. No
// other repair step helps such a database, and those steps would interrupt the replica's intact databases.
func (p *pass) needsManualReseed(replica *Replica) bool {
	hasSuspectDatabase := slices.ContainsFunc(replica.Local.Databases, func(db ag.Database) bool {
		return db.State == ag.DatabaseSuspect
	})

	return hasSuspectDatabase && !p.Policy.AllowReseed && isConnectedSecondary(replica.Replica)
}
