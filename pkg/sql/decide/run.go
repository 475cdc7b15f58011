package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// RunOf identifies the replica's current run, which is one lifetime of its SQL Server container. It returns zero if the
// instance manager did not respond. It is exported so that the first Lease of a group names its holder in the same way
// as all later ones.
func RunOf(replica *ag.Replica) ag.Run { return runOf(replica) }
