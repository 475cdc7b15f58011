package decide

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

// RunOf returns the current run of the replica as a grant records it, or zero if its instance manager did not respond.
// It is exported so that the first grant of a group names its holder in the same way as all later ones.
func RunOf(r *ag.Replica) ag.Run { return runOf(r) }
