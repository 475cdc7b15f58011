package decide

import (
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Irreplaceable returns why no automatic step may give up the volume of a secondary (I4), or "" if the primary is
// proven to have everything that the group's databases hold there. It also answers for a replica that does not respond.
func (p Pass) Irreplaceable(replica string) string {
	v := newView(Input{Now: p.Now, Authority: p.Authority, Snapshot: p.Snapshot, Policy: p.Policy, Memory: p.Memory})
	r := v.snapshot.Find(replica)

	primary := v.confirmedPrimary()
	_, byHand := v.recordedManualPromotion(replica)
	switch {
	case r == nil || primary == nil || len(v.authority.Unfenced) > 0:
		return "no primary is known to have all of its data"
	case !allDatabasesOnline(primary) || len(primary.Manager.Damaged) > 0:
		return fmt.Sprintf("a database on the primary %s is not ONLINE or has damaged pages", primary.Name)
	case v.mayHoldMore(r):
		return "it may have commits that a forced failover lost"
	case byHand || v.whyCopiesAreNeeded(r, primary) != "":
		return "it may have been promoted manually, and have commits that the primary lacks"
	case v.authority.Notes != nil && slices.Contains(v.authority.Notes.Unchecked, replica):
		return "it has not followed the primary since the Lease was recreated"
	}

	return ""
}

// suspectDatabase returns the first database that is SUSPECT on the replica, or "". As primary the
// replica could not open it.
func suspectDatabase(r *ag.Replica) string {
	if i := slices.IndexFunc(r.Local.Databases, func(d ag.Database) bool {
		return d.State == ag.DatabaseSuspect
	}); i >= 0 {
		return r.Local.Databases[i].Name
	}

	return ""
}
