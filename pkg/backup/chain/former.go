package chain

import "slices"

// findSharedLogOfFormerPrimary is findSharedLog for a forced failover to a former primary, which may or may not have
// followed the primaries since its last term. That makes no difference if its first log backup begins before any of
// them branched off. Only the log up to that beginning counts, because the replica's volume can be an old snapshot.
func (h *history) findSharedLogOfFormerPrimary(epoch int64, forkLimits map[string]LSN) (ownEpoch int64, lastBlock LSN) {
	firstLog := slices.IndexFunc(h.sets, func(set *Set) bool {
		_, isOnLine := forkLimits[set.LastFork]
		return set.Epoch == epoch && isOnLine && showsForkOrigin(set)
	})
	if firstLog < 0 {
		return 0, LSN{}
	}

	lastBlock = h.sets[firstLog].FirstLSN.Block()
	ownEpoch, branchBlock := h.findLastOwnTerm(epoch, forkLimits)

	// A backup or a commit of a deposed primary would suggest that its successor's first commits have survived.
	hasLateBackup := slices.ContainsFunc(h.sets, func(set *Set) bool {
		return set.Epoch == ownEpoch && !lastBlock.Less(set.LastLSN.Block()) && h.isFromDeposedPrimary(set)
	})
	hasLateCommit := slices.ContainsFunc(h.terms[epoch].starts, func(start termStart) bool {
		return h.epochAt(start.lastCommit) > ownEpoch
	})

	if branchBlock.Less(lastBlock) || hasLateBackup || hasLateCommit {
		return 0, LSN{}
	}

	return ownEpoch, lastBlock
}

// findLastOwnTerm returns the earlier term of an epoch's primary, and the lowest log block at which a term since then
// has started. The block is zero unless all those terms are known.
func (h *history) findLastOwnTerm(epoch int64, forkLimits map[string]LSN) (ownEpoch int64, branchBlock LSN) {
	branchBlock = h.startBlockOf(h.terms[epoch], forkLimits)

	for earlier := epoch - 1; ; earlier-- {
		missed := h.terms[earlier]
		if missed == nil || missed.previousEpoch != earlier-1 {
			return 0, LSN{}
		}

		branchBlock = minLSN(branchBlock, h.startBlockOf(missed, forkLimits))

		if h.haveSamePrimary(missed.previousEpoch, epoch) {
			return missed.previousEpoch, branchBlock
		}
	}
}
