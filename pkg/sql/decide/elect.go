package decide

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// election is the result of one election: the replica that wins on this snapshot, or the reason why none does.
type election struct {
	// winner is "" if no replica can be promoted.
	winner string
	// reliesOnLastPrimary is set if the last primary itself responds, and takes the place of a quorum.
	reliesOnLastPrimary bool
	// countedReplicas names the synchronous replicas that count, and quorum is how many are needed.
	countedReplicas []string
	quorum          int
	hasQuorum       bool
	// refusals has the first objection to each replica that does not count or may not win.
	refusals []replicaRefusal
	// reason, rule, why and steps make up the block that is reported if no replica wins.
	reason string
	rule   ag.Rule
	why    string
	steps  steps
}

// electionOptions adapts an election to its occasion.
type electionOptions struct {
	// assumeLost names replicas that take no part, to find out what happens if the primary is lost.
	assumeLost []string
	// avoid is chosen only if there is no other candidate.
	avoid string
	// prefer is chosen among equally complete candidates.
	prefer string
	// requestedByPerson lets a replica with failoverMode Manual win.
	requestedByPerson bool
	// primaryIsLive is set if a healthy primary is writing. Log positions then keep moving, and are not compared.
	primaryIsLive bool
	// onlyLastPrimary lets only the last primary win, and only if no other replica was told to become PRIMARY since.
	onlyLastPrimary bool
}

// elector holds one election. It reads the view and the options, and fills in the result.
type elector struct {
	view    *view
	options electionOptions
	result  election
}

// holdElection chooses the replica to promote, or says why none may be. It only computes the result, and changes
// nothing.
func (v *view) holdElection(options electionOptions) election {
	e := elector{view: v, options: options}
	e.chooseWinner()

	return e.result
}

// chooseWinner sets the winner of the election, or the reason why there is none.
//
// There are two ways to be sure that the winner has every acknowledged commit. In the first, a quorum of the
// synchronous replicas responds with trusted data (R13), and the winner has the highest sequence number among them
// (R12). In the second, the last primary responds, and the winner has everything that the last primary has.
func (e *elector) chooseWinner() {
	counted := e.countReplicas()
	witness, witnessRefusal := e.view.checkWitness()
	e.result.quorum, e.result.hasQuorum = e.view.checkQuorum(len(counted), witnessRefusal.isNone())

	highestSequence := maxSequence(counted)
	if witness != nil && witnessRefusal.isNone() {
		highestSequence = max(highestSequence, witness.Local.Sequence)
	}

	// The first way needs a quorum.
	candidates := e.eligibleCandidates(counted, highestSequence)
	if e.result.hasQuorum && !e.options.onlyLastPrimary {
		e.result.winner = e.bestCandidate(candidates, nil /* no last primary */)
	}

	// The second way needs the last primary.
	if lastPrimary := e.reliableLastPrimary(); e.result.winner == "" && lastPrimary != nil {
		candidates = e.electByLastPrimary(counted, lastPrimary)
	}

	// After a manual promotion, two replicas may each have commits that the other lacks. Neither way is safe then.
	if refused := e.view.whyPersonMustChoose(nil /* no primary is seen */); refused.applies() {
		e.withdrawWinner(refused)
		return
	}

	if refused := e.view.refuseIfOfEarlierTerm(e.result.winner); refused.applies() {
		e.withdrawWinner(refused)
		return
	}

	if e.result.winner == "" {
		e.explainNoWinner(len(candidates), highestSequence, witness, witnessRefusal)
	}
}

// reliableLastPrimary returns the last primary if this election may rely on it instead of a quorum, or nil.
func (e *elector) reliableLastPrimary() *ag.Replica {
	lastPrimary := e.view.lastPrimaryOnOwnVolume(e.options)

	// With onlyLastPrimary, the election may only promote the last primary again. It must not do so if another replica
	// may have been primary since.
	if e.options.onlyLastPrimary && lastPrimary != nil && !e.view.isOnlyPossiblePrimary(lastPrimary.Name) {
		return nil
	}

	return lastPrimary
}

// electByLastPrimary holds the election without a quorum. The last primary has every commit, so it or any replica that
// equals it may win. The function stores the winner in the result, and returns the candidates.
func (e *elector) electByLastPrimary(countedReplicas []*ag.Replica, lastPrimary *ag.Replica) []*ag.Replica {
	e.result.hasQuorum = true // The last primary takes the place of a quorum.
	e.result.reliesOnLastPrimary = true

	candidates := e.replicasWithAllCommitsOf(countedReplicas, lastPrimary)
	if e.options.onlyLastPrimary {
		candidates = slices.DeleteFunc(candidates, func(r *ag.Replica) bool { return r.Name != lastPrimary.Name })
	}

	e.result.winner = e.bestCandidate(candidates, lastPrimary)

	return candidates
}

// withdrawWinner leaves the election without a winner, because a person must choose between two replicas that have both
// been primary. The refusal has the explanation.
func (e *elector) withdrawWinner(refused refusal) {
	// If the explanation offers no replica to force, add other advice.
	if len(refused.forceTargets) == 0 && !e.options.primaryIsLive {
		refused = refused.with(instruct("Bring back the replica that is missing"), e.view.lastResortSteps())
	}

	e.result.winner = ""
	e.result.reason = ag.ReasonTwoPrimaries
	e.result.rule = refused.rule
	e.result.explain(refused.asExplanation())
}

// countReplicas returns the synchronous replicas that count in the election, because they respond with trusted data. It
// stores their names in the result, and for each other synchronous replica the reason why it does not count.
func (e *elector) countReplicas() []*ag.Replica {
	var counted []*ag.Replica

	for i := range e.view.snapshot.Replicas {
		replica := &e.view.snapshot.Replicas[i]
		if replica.Mode != ag.ModeSynchronous || slices.Contains(e.options.assumeLost, replica.Name) {
			continue
		}

		if refused := e.view.whyNotCounted(replica); refused.applies() {
			e.result.addRefusal(replica.Name, refused)
			continue
		}

		counted = append(counted, replica)
		e.result.countedReplicas = append(e.result.countedReplicas, replica.Name)
	}

	return counted
}

// replicasWithAllCommitsOf returns the replicas that may be promoted because they have everything that the last primary
// has. These are the last primary itself, and each replica with the same sequence number and no less transaction log.
// It serves an election that has no quorum, or no winner by its quorum.
//
// For a replica that may not be promoted, the reason is stored in the election's result.
func (e *elector) replicasWithAllCommitsOf(countedReplicas []*ag.Replica, lastPrimary *ag.Replica) []*ag.Replica {
	var candidates []*ag.Replica

	for _, replica := range withReplica(countedReplicas, lastPrimary) {
		refused := e.view.whyCannotWin(replica, e.options.requestedByPerson)
		switch {
		case refused.applies():
			e.result.addRefusal(replica.Name, refused)
		case !e.options.primaryIsLive && e.view.isLeftOut(replica, []*ag.Replica{lastPrimary}):
			// The replica is not marked as synchronized, so the last primary may have committed without it.
			e.result.addRefusal(replica.Name, refuseNotFailoverReady(replica))
		case replica.Name == lastPrimary.Name || isLevelWith(replica, lastPrimary):
			candidates = append(candidates, replica)
		}
	}

	return candidates
}

// isLevelWith reports whether the replica has the last primary's configuration, and all of its transaction log.
func isLevelWith(replica, lastPrimary *ag.Replica) bool {
	return replica.Local.Sequence == lastPrimary.Local.Sequence &&
		!replica.IsBehind(lastPrimary) &&
		!seemsForcedAwayFrom(replica, lastPrimary)
}

// checkQuorum returns how many replicas an election needs, and whether it has that many. countedReplicas is the number
// of synchronous replicas that respond with trusted data.
//
// So many must respond that one of them is sure to have every acknowledged commit (R13). In a group with a witness, a
// majority of the voters is enough too.
func (v *view) checkQuorum(countedReplicas int, witnessCounts bool) (needed int, hasQuorum bool) {
	needed = v.authority.CommitRule.ResponsesNeeded()
	if v.testOmits(ag.RuleEnoughReplicasRespond) {
		needed = 1
	}

	if countedReplicas == 0 || len(v.authority.CommitRule.Members) == 0 {
		return needed, false
	}

	if countedReplicas >= needed {
		return needed, true
	}

	// The witness adds one voter, and one vote if it counts.
	if v.witnessReplica() != nil {
		voters := len(v.authority.CommitRule.Members) + 1
		majority := voters/2 + 1

		return majority, witnessCounts && countedReplicas+1 >= majority
	}

	return needed, false
}

// lastPrimaryOnOwnVolume returns the newest replica that was or may have been primary, provided that it is certain to
// have every acknowledged commit. An election can then rely on it instead of a quorum.
//
// The result is nil unless every replica that may have been primary responds with its recorded data volume.
func (v *view) lastPrimaryOnOwnVolume(options electionOptions) *ag.Replica {
	if v.testOmits(ag.RuleLastPrimarySuffices) {
		return nil
	}

	var newest *ag.Replica
	var highestSequence int64

	for _, name := range v.possiblePrimaries() {
		replica := v.snapshot.Find(name)
		if slices.Contains(options.assumeLost, name) || !v.respondsOnOwnVolume(replica) {
			return nil
		}

		newest = replica
		highestSequence = max(highestSequence, replica.Local.Sequence)
	}

	if newest == nil {
		return nil
	}

	// After the Lease was lost, only a replica that the operator has promoted since is certain to have every commit.
	// All replicas had to respond for that election (R4).
	if v.authority.LastPrimary == "" && !v.operatorMayHavePromoted(newest.Name) {
		return nil
	}

	// If a person has promoted another replica since, that replica may have commits that the newest primary lacks.
	if v.hasUnknownLaterPromotion(highestSequence) {
		return nil
	}

	return newest
}

// hasUnknownLaterPromotion reports whether a person has promoted a replica without the operator seeing it. The last
// primary may then lack commits.
//
// The upper half of a sequence number counts promotions. The function looks for a replica whose count is higher than
// the count in lastPrimarySequence, and whose number the Lease does not explain.
func (v *view) hasUnknownLaterPromotion(lastPrimarySequence int64) bool {
	if v.testOmits(ag.RuleLaterPromotionOutranksLastPrimary) {
		return false
	}

	return slices.ContainsFunc(v.snapshot.Replicas, func(observed ag.Replica) bool {
		replica := v.asOwnerOfVolume(observed)
		if replica.Mode == ag.ModeAsynchronous || !v.respondsWithTrustedSequence(&replica) {
			return false
		}

		isLater := promotionCount(replica.Local.Sequence) > promotionCount(lastPrimarySequence)
		// A number that is recorded for the replica was known when the last primary was promoted.
		isUnrecorded := replica.Local.Sequence > v.recordedSequence(replica.Name)

		return isLater && isUnrecorded && !v.sequenceFitsAbandonedPromotion(&replica)
	})
}

// eligibleCandidates returns the replicas that can win an election by quorum. Each may be promoted, has the highest
// sequence number (R12), and shows no other sign of missing commits. For each other replica, the reason is stored in
// the election's result.
func (e *elector) eligibleCandidates(countedReplicas []*ag.Replica, highestSequence int64) []*ag.Replica {
	var candidates []*ag.Replica

	for _, replica := range countedReplicas {
		if refused := e.view.whyCannotWin(replica, e.options.requestedByPerson); refused.applies() {
			e.result.addRefusal(replica.Name, refused)
			continue
		}

		if replica.Local.Sequence < highestSequence && !e.view.testOmits(ag.RuleHighestSequenceWins) {
			e.result.addRefusal(replica.Name, newRefusal("R12",
				"its sequence number %d is below %d: it lacks a change of the group",
				replica.Local.Sequence, highestSequence))

			continue
		}

		if e.mayHaveBeenLeftOut(replica, countedReplicas) {
			e.result.addRefusal(replica.Name, refuseNotFailoverReady(replica))
			continue
		}

		if ahead := e.ineligibleReplicaAhead(replica, countedReplicas); ahead != nil {
			e.result.addRefusal(replica.Name, newRefusal("R12",
				"%s has commits that it lacks, and no record tells whether clients were told of them: "+
					"%s cannot take over (%s)",
				ahead.Name, ahead.Name, e.view.whyCannotWin(ahead, e.options.requestedByPerson).why))

			continue
		}

		candidates = append(candidates, replica)
	}

	return candidates
}

// mayHaveBeenLeftOut reports whether a replica may lack commits although it has the highest sequence number. The newest
// configuration may be the very one that marks it as not synchronized.
//
// Such a replica is suspect if too few replicas with data respond to compare it with, or if the comparison suggests
// that the primary has committed without it.
func (e *elector) mayHaveBeenLeftOut(replica *ag.Replica, countedReplicas []*ag.Replica) bool {
	isMarkedSynchronized := notFailoverReadyDatabase(replica) == ""
	// The check serves the election by quorum. Without a quorum, that election has no winner anyway.
	if isMarkedSynchronized || !e.result.hasQuorum {
		return false
	}

	// If the synchronous replicas alone are too few, the witness has completed the quorum. A witness has no transaction
	// log to compare with.
	quorumNeedsWitness := len(countedReplicas) < e.view.authority.CommitRule.ResponsesNeeded()

	return quorumNeedsWitness || (!e.options.primaryIsLive && e.view.isLeftOut(replica, countedReplicas))
}

// ineligibleReplicaAhead returns a replica that has more transaction log than the candidate but may not be promoted
// itself, or nil. Such a replica keeps the candidate from winning.
//
// This matters only if the Lease names no former primary, as after it was lost. The replica that is ahead may then have
// been the primary, with commits that no secondary has.
func (e *elector) ineligibleReplicaAhead(candidate *ag.Replica, countedReplicas []*ag.Replica) *ag.Replica {
	// While a primary is writing, log positions keep moving and cannot be compared.
	if e.options.primaryIsLive || len(e.view.possiblePrimaries()) > 0 {
		return nil
	}

	for _, other := range countedReplicas {
		if other == candidate || e.view.canWin(other, e.options.requestedByPerson) {
			continue
		}

		if isStrictlyBehind(candidate, other) {
			return other
		}
	}

	return nil
}

// bestCandidate returns the name of the winner among the candidates, or "". It keeps those with the most transaction
// log. Among them, the replica that the options prefer wins, or else a convenient one with the oldest major version,
// if possible without damaged pages.
//
// lastPrimary is nil unless the election relies on the last primary instead of a quorum.
func (e *elector) bestCandidate(candidates []*ag.Replica, lastPrimary *ag.Replica) string {
	// While a primary is writing, log positions keep moving and cannot be compared.
	if !e.options.primaryIsLive {
		candidates = e.candidatesWithMostLog(candidates, lastPrimary)
	}

	// After the Lease was lost, any other winner needs a person.
	candidates = e.view.preferLastPrimarysHistory(candidates)

	if slices.ContainsFunc(candidates, func(r *ag.Replica) bool { return r.Name == e.options.prefer }) {
		return e.options.prefer
	}

	candidates = preferLeaseReaders(withOldestVersion(candidates, e.options.avoid))
	candidates = preferIntact(candidates, e.options.avoid)

	return e.mostConvenientCandidate(candidates, e.options.avoid)
}

// candidatesWithMostLog returns the candidates that are behind no other candidate in any database. lastPrimary may be
// nil. Otherwise it is always kept, because it has every commit whatever log position it reports.
func (e *elector) candidatesWithMostLog(candidates []*ag.Replica, lastPrimary *ag.Replica) []*ag.Replica {
	var notBehind []*ag.Replica

	for _, candidate := range candidates {
		isLastPrimary := lastPrimary != nil && candidate.Name == lastPrimary.Name
		if isLastPrimary || !isBehindAny(candidate, candidates) {
			notBehind = append(notBehind, candidate)
		}
	}

	// Each candidate can be behind another one: A in one database, and B in a second. All of them stay if the commit
	// rule guarantees that what they lack was never acknowledged.
	if len(notBehind) == 0 && e.isMutualLagHarmless() {
		return candidates
	}

	return notBehind
}

// mostConvenientCandidate chooses among candidates that are equally safe, and returns "" if there are none. It prefers
// a node that is not being drained, then a clearly shorter redo queue, then the spec's preference, and then the lowest
// ordinal. The replica named avoidedName wins only if no other is left.
func (e *elector) mostConvenientCandidate(candidates []*ag.Replica, avoidedName string) string {
	// If the nodes of all candidates are being drained, drains are ignored.
	canAvoidDrain := slices.ContainsFunc(candidates, func(r *ag.Replica) bool {
		return nodeIsNotDraining(r) && r.Name != avoidedName
	})
	isSuitable := func(r *ag.Replica) bool { return r.Name != avoidedName && (!canAvoidDrain || nodeIsNotDraining(r)) }

	choice := ""

	for _, candidate := range candidates {
		opensSooner := func(other *ag.Replica) bool { return isSuitable(other) && candidate.RedoesLonger(other) }
		if !isSuitable(candidate) || slices.ContainsFunc(candidates, opensSooner) {
			continue
		}

		if choice == "" || e.view.policy.Prefers(candidate.Name, choice) {
			choice = candidate.Name
		}
	}

	// Only the replica to avoid is left.
	if choice == "" && len(candidates) > 0 {
		return candidates[0].Name
	}

	return choice
}

// isMutualLagHarmless reports whether any candidate may win although each one is behind another in some database. That
// is safe if what they lack was never acknowledged.
//
// The commit rule guarantees this in two cases: a commit requires at most half of the synchronous replicas, or it
// requires all secondaries. Every synchronized replica with the newest configuration then has every acknowledged
// commit.
func (e *elector) isMutualLagHarmless() bool {
	synchronousReplicas := len(e.view.authority.CommitRule.Members)
	requiredSecondaries := int(e.view.authority.CommitRule.RequiredSecondaries)

	return requiredSecondaries <= synchronousReplicas/2 || requiredSecondaries >= synchronousReplicas-1
}

// isStrictlyBehind reports whether the replica has less transaction log than the other replica in some database, and
// more in none.
func isStrictlyBehind(replica, other *ag.Replica) bool {
	return replica.IsBehind(other) && !other.IsBehind(replica)
}

// isBehindAny reports whether one of the others has hardened more transaction log than the replica in some database.
func isBehindAny(replica *ag.Replica, others []*ag.Replica) bool {
	for _, other := range others {
		if other.Name != replica.Name && replica.IsBehind(other) {
			return true
		}
	}

	return false
}

// findDatabase returns the database with this name in the list, or nil.
func findDatabase(list []ag.Database, name string) *ag.Database {
	for i := range list {
		if list[i].Name == name {
			return &list[i]
		}
	}

	return nil
}

// maxSequence returns the highest sequence number of the replicas, or 0.
func maxSequence(replicas []*ag.Replica) int64 {
	var highest int64
	for _, replica := range replicas {
		highest = max(highest, replica.Local.Sequence)
	}

	return highest
}

// withReplica returns the list with the replica added, unless it is there already. The list is sorted by ordinal and
// stays so. The original slice is not changed.
func withReplica(list []*ag.Replica, replica *ag.Replica) []*ag.Replica {
	if slices.ContainsFunc(list, func(r *ag.Replica) bool { return r.Name == replica.Name }) {
		return list
	}

	position := slices.IndexFunc(list, func(r *ag.Replica) bool { return r.Ordinal > replica.Ordinal })
	if position < 0 {
		position = len(list)
	}

	return slices.Insert(slices.Clone(list), position, replica)
}
