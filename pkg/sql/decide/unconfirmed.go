package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// refuseIfNewestIsUnconfirmed returns a refusal if no majority has the highest sequence number, and another replica may
// have later commits. It serves an election whose Lease names no former primary.
//
// Say db-0 is promoted twice while the others are down. That raises its number, but it commits nothing. Then db-0 is
// lost, and db-1 is promoted once and commits with db-2 under a lower number. Only the lost Lease listed db-0 as stale.
func (v *view) refuseIfNewestIsUnconfirmed(newest *ag.Replica) refusal {
	confirmed, needsVotes := v.sequenceOfMajority()
	if !needsVotes || len(v.authority.MaybePrimary) > 0 {
		return refusal{}
	}

	var rivals []*ag.Replica

	for _, name := range v.authority.CommitRule.Names() {
		replica := v.snapshot.Find(name)
		if !v.respondsOnOwnVolume(replica) {
			continue
		}

		lacksOnlyUnconfirmed := confirmed <= replica.Local.Sequence && replica.Local.Sequence < newest.Local.Sequence
		if lacksOnlyUnconfirmed && mayHaveContinuedWithout(replica, newest) {
			rivals = append(rivals, replica)
		}
	}

	if len(rivals) == 0 {
		return refusal{}
	}

	rival := slices.MaxFunc(rivals, ag.CompareReplicas).Name

	return v.refuseUntilChosen(rival, newest.Name,
		"%s may have later commits than %s, whose higher sequence number no majority has confirmed", rival, newest.Name)
}

// sequenceOfMajority returns the highest sequence number that most voters are seen to have reached. needsVotes is false
// in a group of one or two, whose primary changes the configuration alone.
func (v *view) sequenceOfMajority() (sequence int64, needsVotes bool) {
	voters := v.authority.CommitRule.Names()
	if witness := v.witnessReplica(); witness != nil {
		voters = append(voters, witness.Name)
	}

	if len(voters) <= 2 {
		return 0, false
	}

	sequences := make([]int64, len(voters))
	for i, name := range voters {
		if voter := v.snapshot.Find(name); isReachable(voter) {
			sequences[i] = voter.Local.Sequence
		}
	}

	slices.Sort(sequences)
	majority := len(voters)/2 + 1

	return sequences[len(voters)-majority], true
}

// mayHaveContinuedWithout reports whether the replica was a primary itself, or has log that the newest one lacks.
func mayHaveContinuedWithout(replica, newest *ag.Replica) bool {
	// A primary that was taken offline no longer names itself, and may report the position of its slowest secondary.
	// It then only seems to be behind the others of its term.
	areInSameTerm := promotionCount(replica.Local.Sequence) == promotionCount(newest.Local.Sequence)
	mayOnlySeemBehind := areInSameTerm && !newest.IsPrimaryInOwnConfiguration()

	return replica.IsPrimaryInOwnConfiguration() || (newest.IsBehind(replica) && !mayOnlySeemBehind)
}
