package decide

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The succession is the part of the Lease record that tells backups how the transaction log of each primary continues
// that of the previous one. For each recent promotion it has a start (ag.EpochStart): an entry that says how much log
// of each database the replica had just before it was promoted. No decision about roles reads the succession.

const (
	// maxStarts is how many starts the Lease keeps. Earlier ones are needed if a primary ended before it described its
	// epoch in the archive (in a term document).
	maxStarts = 4
	// maxPositionBytes is how much room the log positions of all starts may take in the Lease.
	maxPositionBytes = 64 << 10
	// maxIdlePositionBytes is the smaller limit that applies once the newest start is older than positionRetention.
	maxIdlePositionBytes = 2 << 10
	// positionRetention is how long backups may need the log positions of a start.
	positionRetention = 10 * time.Minute
	// noLSN, and every value above it, means that there is no LSN.
	noLSN = "4294967295000000000000000"
)

// noteSuccession updates the succession in the Lease record that is about to be written. The succession has one entry
// for each recent promotion, such as "db-1 began epoch 8 with the log of epoch 7 up to this LSN". Backups need it to
// continue the log chain after a failover.
//
// The entry is saved with the write that precedes FAILOVER, so it costs a failover no additional request.
func (v *view) noteSuccession(next *ag.Authority) {
	succession, hasSuccession := v.authority.Succession()

	isNewEpoch := next.Epoch != v.authority.Epoch
	if isNewEpoch {
		v.advanceSuccession(&succession, next)
	}

	// Only the first promotion of an epoch gets an entry. By a second one, the replica may have written log itself. The
	// first promotion either begins the epoch or follows its fencing phase.
	isFirstPromotion := phaseOf(*next) == ag.PhasePromoting && (isNewEpoch || phaseOf(v.authority) == ag.PhaseFencing)

	hasSomethingToStore := hasSuccession || isNewEpoch || isFirstPromotion
	if !hasSomethingToStore {
		return
	}

	// The succession is stored in the record's notes. It is kept only for clusterType EXTERNAL, and
	// cannot continue from a lost Lease.
	if next.Notes == nil || !v.policy.IsClusterTypeExternal || v.whyRecordIsLost() != "" {
		return
	}

	if holder := v.snapshot.Find(next.Holder.Replica); holder != nil {
		// A last primary that is still PRIMARY can get the Lease back without a promotion.
		grantedWithoutPromotion := isNewEpoch && next.Operation == nil && isPrimary(holder)
		if isFirstPromotion || (grantedWithoutPromotion && v.isLastPrimaryWithAllCommits(holder)) {
			succession.Starts = append(succession.Starts, v.describeEpochStart(succession, next, holder))
		}
	}

	succession.Starts = v.trimEpochStarts(succession.Starts)
	// Notes is a pointer, so it is copied before it is changed.
	next.Notes = next.Notes.Clone()
	next.Notes.Succession = succession
}

// advanceSuccession moves the succession on to the new epoch that the next Lease record begins. The epoch that ends
// becomes its predecessor, from whose log backups continue.
func (v *view) advanceSuccession(succession *ag.Succession, next *ag.Authority) {
	if v.epochHadNoPrimary() {
		// An epoch without a primary wrote no log. Its entry is dropped, and the earlier predecessor stays.
		isOfEndingEpoch := func(start ag.EpochStart) bool { return start.Epoch == v.authority.Epoch }
		succession.Starts = slices.DeleteFunc(succession.Starts, isOfEndingEpoch)
	} else {
		succession.Previous = v.authority.Epoch
	}

	succession.Epoch = next.Epoch
	succession.Holder = next.Holder.Identity()
}

// phaseOf returns the phase of the operation in the Lease record, or "" if there is none.
func phaseOf(record ag.Authority) ag.OperationPhase {
	if record.Operation == nil {
		return ""
	}

	return record.Operation.Phase
}

// epochHadNoPrimary reports whether it is proven that no replica became primary in the present epoch. Such an epoch
// wrote no log, so backups can skip it. In doubt the result is false.
func (v *view) epochHadNoPrimary() bool {
	succession, isRecorded := v.authority.Succession()
	// An epoch without a holder has no primary. That is trusted only if the succession was recorded for this very
	// epoch, which is what isRecorded means.
	if v.authority.Holder.IsEmpty() {
		return isRecorded
	}

	holder := v.leaseHolder()
	phase := phaseOf(v.authority)

	// A person may have run FAILOVER, or the operator may have sent one before the Lease was lost, which leaves an
	// unknown holder.
	mayHaveOtherPromotion := len(v.authority.ManualPromotions) > 0 || v.hasUnknownHolder()

	if phase == ag.PhaseFencing {
		// The operator has not sent FAILOVER in this epoch yet.
		return !isPrimary(holder) && !mayHaveOtherPromotion
	}

	beforePromotion, hasEntry := succession.Start(succession.Epoch)

	wasCanceledBeforePromotion := v.authority.Operation == nil && isRecorded && !hasEntry &&
		!slices.Contains(v.possiblePrimaries(), v.authority.Holder.Replica)
	if wasCanceledBeforePromotion {
		return respondsAsNonPrimary(holder) && !mayHaveOtherPromotion
	}

	if !hasEntry || phase != ag.PhasePromoting {
		return false
	}

	// FAILOVER was sent. It had no effect if SQL Server refused it, and the holder still has its sequence number from
	// before the promotion. An earlier, successful FAILOVER would have raised that number.
	response := v.promotionResponse(holder)
	wasRefused := response != nil && response.Msg == ag.MsgNotSynchronized

	return wasRefused && respondsAsNonPrimary(holder) && holder.Local.Sequence == beforePromotion.Sequence
}

// describeEpochStart returns the succession's entry for a holder of the Lease that is about to be promoted. The entry
// tells backups whose log the holder continues (Previous), and up to which LSN it has that log (Positions).
//
// Equal LSNs do not prove equal log: a replica that never followed the previous primary can have other log at the same
// LSNs. So Previous is 0 if the origin of the holder's log is not proven.
func (v *view) describeEpochStart(succession ag.Succession, next *ag.Authority, holder *ag.Replica) ag.EpochStart {
	start := ag.EpochStart{
		Epoch:    succession.Epoch,
		Previous: succession.Previous,
		Replica:  holder.Name,
		At:       v.now,
		Forced:   next.HasCurrentNotes() && next.Notes.UpdatedInEpoch.Forced,
	}
	// Sequence is the number from before the promotion. It stays 0 if the holder is PRIMARY already.
	if !isPrimary(holder) {
		start.Sequence = holder.Local.Sequence
	}

	previousStart, hasPrevious := succession.Start(succession.Previous)

	// A replica that was sent FAILOVER but never seen PRIMARY may still have written log. If the previous entry
	// describes another replica, nothing says where that log began.
	hasUnconfirmedPrimary := len(v.authority.MaybePrimary) > 0
	hasLogOfUnknownOrigin := hasUnconfirmedPrimary && !v.isNewestPossiblePrimary(previousStart.Replica)
	hasFollowed := true // The holder has received the previous primary's log, unless a case below doubts it.

	inherited := v.termFromBeforeLostLease(holder)

	switch {
	case inherited.Epoch != 0 && !start.Forced:
		start.Previous = 0 // The Lease knows no epoch from before its loss.
		start.Inherited = inherited
		start.Again = inherited.Primary == holder.Name
	case v.authority.LastPrimary == "" || len(v.authority.ManualPromotions) > 0 || hasLogOfUnknownOrigin:
		start.Previous = 0 // It is not known which replica wrote last.
	case v.isNewestPossiblePrimary(holder.Name) && v.respondsOnOwnVolume(holder):
		start.Again = true // The previous primary is promoted again, and has its own log.
	case start.Forced &&
		(slices.Contains(v.authority.StaleReplicas, holder.Name) || v.authority.Notes.MayHoldLostCommits(holder.Name)):
		start.Previous = 0 // The holder may have the log of an earlier primary.
	case hasPrevious:
		// The previous promotion raised the sequence number. So a holder with a higher number than before that
		// promotion has followed that primary.
		hasFollowed = !hasUnconfirmedPrimary && holder.Local.Sequence > previousStart.Sequence
	}

	start.Positions = sharedLogPositions(holder, hasFollowed, previousStart)

	return start
}

// termFromBeforeLostLease returns the last term before the Lease was lost, if the volumes show that the holder's log
// continues it. It returns the zero value in doubt, and once a promotion was sent under the recreated Lease.
//
// The volumes of all replicas can be old together. Only the archive shows that, so the result is no proof yet.
func (v *view) termFromBeforeLostLease(holder *ag.Replica) ag.Term {
	isFirstSinceLoss := len(v.possiblePrimaries()) == 0 && len(v.authority.ManualPromotions) == 0
	if !isFirstSinceLoss || v.silentDataReplica() != "" {
		return ag.Term{}
	}

	term := holder.Manager.Term
	isSameTerm := func(other ag.Term) bool { return other.Epoch == term.Epoch && other.Primary == term.Primary }
	mayBeLater := func(other knownTerm) bool {
		byEpoch, byTime := other.isLaterThan(knownTerm{Term: term})
		return !isSameTerm(other.Term) && (byEpoch || byTime)
	}

	if term.Epoch == 0 || slices.ContainsFunc(v.knownTerms(), mayBeLater) {
		return ag.Term{}
	}

	// Only the volume of the last primary shows that it has not committed without its secondaries.
	lastPrimary := v.snapshot.Find(term.Primary)
	if !isReachable(lastPrimary) || !isSameTerm(lastPrimary.Manager.Term) {
		return ag.Term{}
	}

	// A volume records its term from the Lease, so its server must also show that it has followed that primary.
	hasFollowed := !holder.IsPrimaryInOwnConfiguration() &&
		promotionCount(holder.Local.Sequence) == promotionCount(lastPrimary.Local.Sequence)
	if holder.Name != lastPrimary.Name && !hasFollowed {
		return ag.Term{}
	}

	return term
}

// sharedLogPositions returns, for each database, the LSN up to which the replica has the same log as the previous
// primary. If the replica has followed that primary, that is all its log. Otherwise it is at most the log with which
// that primary began, as previousStart records it.
func sharedLogPositions(replica *ag.Replica, hasFollowed bool, previousStart ag.EpochStart) ag.Positions {
	var positions []byte
	for _, db := range replica.Local.Databases {
		lsn := receivedLSN(db)
		if !hasFollowed {
			lsn = slices.MinFunc([]string{lsn, previousStart.Positions.Of(db.Name)}, ag.CompareLSN)
		}

		// A database is left out if its position is unknown, or if the Lease has no room for it.
		if entry := ag.Position(db.Name, lsn); lsn != "" && len(positions)+len(entry) <= maxPositionBytes {
			positions = append(positions, entry...)
		}
	}

	return ag.Positions(positions)
}

// receivedLSN returns an LSN below which this copy of a database has all log, or "" if none is known.
//
// That is the higher of the hardened LSN and the end of the last log backup. The hardened LSN alone can be too low: it
// may name the last log block that was written, instead of the position after that block. The backup of an idle
// database then ends above it.
func receivedLSN(db ag.Database) string {
	highest := ""
	for _, lsn := range []string{db.HardenedLSN, db.BackedUpLSN} {
		// Values from noLSN upward are placeholders, not positions.
		if ag.CompareLSN(lsn, highest) > 0 && ag.CompareLSN(lsn, noLSN) < 0 {
			highest = lsn
		}
	}

	return highest
}

// trimEpochStarts trims the succession's entries, one for each promotion, so that they fit in the Lease. It keeps only
// the newest few. If their log positions take too much room, it empties those of the older entries.
func (v *view) trimEpochStarts(starts []ag.EpochStart) []ag.EpochStart {
	kept := slices.Clone(starts[max(0, len(starts)-maxStarts):])

	isIdle := v.confirmedPrimary() != nil && v.authority.Operation == nil
	newestIsOld := len(kept) > 0 && timeBetween(kept[len(kept)-1].At, v.now) >= positionRetention

	// Backups need the positions only for a while after a promotion, so a settled group keeps fewer.
	bytesLeft := maxPositionBytes
	if isIdle && newestIsOld {
		bytesLeft = maxIdlePositionBytes
	}

	for i := range slices.Backward(kept) {
		bytesLeft -= len(kept[i].Positions)
		if bytesLeft < 0 {
			kept[i].Positions = ""
		}
	}

	return kept
}

// successionNeedsTrimming reports whether the succession in the Lease has entries or log positions that
// are due to be trimmed.
// The next write of the Lease removes them.
func (v *view) successionNeedsTrimming() bool {
	succession, _ := v.authority.Succession()
	return !slices.Equal(succession.Starts, v.trimEpochStarts(succession.Starts))
}
