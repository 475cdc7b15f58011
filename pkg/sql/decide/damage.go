package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Damaged pages make a replica a worse primary, but no unsafe one: it still has every commit. So they only break ties
// in an election, and keep a primary that works from giving its role away.

// hasDamagedPages reports whether the replica is known to have damaged pages in a database of the group.
func hasDamagedPages(replica *ag.Replica) bool { return len(replica.DatabasesWithDamagedPages()) > 0 }

// refuseDamagedTarget returns a refusal to give up a working primary for such a replica, and otherwise no refusal.
func refuseDamagedTarget(target *ag.Replica) refusal {
	damaged := target.DatabasesWithDamagedPages()
	if len(damaged) == 0 {
		return refusal{}
	}

	return newRefusal(noSafetyRule, "database %s has damaged pages there (msdb.dbo.suspect_pages)", damaged[0])
}

// preferIntact returns the candidates without damaged pages, or all if there is none. The replica named avoidedName is
// only a last resort, so it excludes no other candidate.
func preferIntact(candidates []*ag.Replica, avoidedName string) []*ag.Replica {
	isIntactRival := func(r *ag.Replica) bool { return r.Name != avoidedName && !hasDamagedPages(r) }
	if !slices.ContainsFunc(candidates, isIntactRival) {
		return candidates
	}

	return slices.DeleteFunc(slices.Clone(candidates), hasDamagedPages)
}

// damagedHandoverTarget returns the replica with damaged pages that a failover would promote once the stopping primary
// is gone, or "". A switchover to it has the same result, and a shorter outage.
func (v *view) damagedHandoverTarget(primary *ag.Replica) string {
	if !v.policy.IsClusterTypeExternal || !v.policy.AutoFailover {
		return ""
	}

	elected := v.holdElection(electionOptions{assumeLost: []string{primary.Name}, primaryIsLive: true})

	winner := v.snapshot.Find(elected.winner)
	if winner == nil || !hasDamagedPages(winner) || v.whySwitchoverIsUnsafe(winner).applies() {
		return ""
	}

	return winner.Name
}
