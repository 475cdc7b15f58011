package decide

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The succession is the part of the Lease record that tells backups how the transaction log of each primary continues
// that of the previous one. For each recent promotion it has a start (ag.EpochStart): an entry that says how much log
// of each database the replica had just before it was promoted.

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

// noteSuccession updates the history of primaries (the succession) in next, the Lease record that is about to be
// written. Backups need this history to continue the log chain after a failover. No decision about roles reads it.
//
// The history has one entry (ag.EpochStart) for each recent promotion, such as "db-1 began epoch 8 with the log of
// epoch 7 up to this LSN". An epoch is the period of one Lease holder. The entry is saved with the write that precedes
// FAILOVER, so it costs a failover no additional request.
func (v *view) noteSuccession(next *ag.Authority) {
	history, hasHistory := v.authority.Succession()

	isNewEpoch := next.Epoch != v.authority.Epoch
	if isNewEpoch {
		// The epoch that ends becomes the predecessor of the new one. But if its holder never became primary, it wrote
		// no log: its entry is dropped, and the earlier predecessor stays.
		if v.hadNoPrimary() {
			isOfEndingEpoch := func(start ag.EpochStart) bool { return start.Epoch == v.authority.Epoch }
			history.Starts = slices.DeleteFunc(history.Starts, isOfEndingEpoch)
		} else {
			history.Previous = v.authority.Epoch
		}

		history.Epoch = next.Epoch
		history.Holder = next.Holder.Identity()
	}

	// Only the first promotion of an epoch gets an entry. By a second one, the replica may have written log itself.
	isFirstPromotion := phaseOf(*next) == ag.PhasePromoting && (isNewEpoch || phaseOf(v.authority) == ag.PhaseFencing)

	hasSomethingToStore := hasHistory || isNewEpoch || isFirstPromotion
	if !hasSomethingToStore {
		return
	}

	// The history is stored in Notes. It is kept only for clusterType EXTERNAL, and cannot continue from a lost Lease.
	if next.Notes == nil || !v.policy.IsClusterTypeExternal || v.whyRecordIsLost() != "" {
		return
	}

	if holder := v.snapshot.Find(next.Holder.Replica); holder != nil {
		// A last primary that is still PRIMARY can get the Lease back without a promotion.
		grantedWithoutPromotion := isNewEpoch && next.Operation == nil && isPrimary(holder)
		if isFirstPromotion || (grantedWithoutPromotion && v.isCompleteLastPrimary(holder)) {
			history.Starts = append(history.Starts, v.termStart(history, next, holder))
		}
	}

	history.Starts = v.keptStarts(history.Starts)
	// Notes is a pointer, so it is copied before it is changed.
	next.Notes = next.Notes.Clone()
	next.Notes.Succession = history
}

// phaseOf returns the phase of the operation in the Lease record, or "" if there is none.
func phaseOf(record ag.Authority) ag.OperationPhase {
	if record.Operation == nil {
		return ""
	}

	return record.Operation.Phase
}

// hadNoPrimary reports whether it is proven that the current holder of the Lease has never become primary in this epoch
// (since it got the Lease). In doubt it returns false.
func (v *view) hadNoPrimary() bool {
	succession, isRecorded := v.authority.Succession()
	// An epoch without a holder has no primary. That is trusted only if the history of primaries (the succession) was
	// recorded for this very epoch.
	if v.authority.Holder.IsEmpty() {
		return isRecorded
	}

	holder := v.leaseHolder()
	phase := phaseOf(v.authority)

	if phase == ag.PhaseFencing {
		// The operator has not sent FAILOVER in this epoch yet. But a person may have run one (Manual), or the operator
		// may have sent one before the Lease was lost (an unknown holder).
		return !isPrimary(holder) && len(v.authority.ManualPromotions) == 0 && !v.hasUnknownHolder()
	}

	start, hasStart := succession.Start(succession.Epoch)
	if !hasStart || phase != ag.PhasePromoting {
		return false
	}

	// FAILOVER was sent. It had no effect if SQL Server refused it (Msg 41142), and the holder still has the sequence
	// number that was recorded before the promotion (start). An earlier, successful FAILOVER would have raised it.
	response := v.promotionResponse(holder)
	wasRefused := response != nil && response.Msg == ag.MsgNotSynchronized

	return wasRefused && hasOtherRole(holder) && holder.Local.Sequence == start.Sequence
}

// termStart returns the entry for the history of primaries (the succession) that describes a new Lease holder just
// before its promotion. The entry tells backups up to which LSN the holder has the log of the previous primary.
//
// The holder's own LSNs are not enough for that. A replica that never followed the previous primary can have different
// log at the same LSNs. If the origin of the holder's log is not proven, Previous is 0 in the result.
func (v *view) termStart(succession ag.Succession, next *ag.Authority, holder *ag.Replica) ag.EpochStart {
	start := ag.EpochStart{
		Epoch:    succession.Epoch,
		Previous: succession.Previous,
		Replica:  holder.Name,
		At:       v.now,
		Forced:   next.HasCurrentNotes() && next.Notes.UpdatedInEpoch.Forced,
	}
	if !isPrimary(holder) {
		start.Sequence = holder.Local.Sequence
	}

	previous, hasPrevious := succession.Start(succession.Previous)
	writers := v.possiblePrimaries()
	newest := len(writers) - 1

	// A promotion is unconfirmed if FAILOVER was sent, but the target was never seen PRIMARY. The target may still have
	// written log. If the previous entry describes another replica, nothing says where that log began.
	hasUnconfirmed := len(v.authority.MaybePrimary) > 0
	unconfirmedHasNoStart := hasUnconfirmed && writers[newest] != previous.Replica
	hasFollowed := true

	switch {
	case v.authority.LastPrimary == "" || len(v.authority.ManualPromotions) > 0 || unconfirmedHasNoStart:
		start.Previous = 0 // It is not known which replica wrote last.
	case holder.Name == writers[newest] && v.respondsOnOwnVolume(holder):
		start.Again = true // The previous primary is promoted again, and has its own log.
	case start.Forced &&
		(slices.Contains(v.authority.StaleReplicas, holder.Name) || v.authority.Notes.MayHoldLostCommits(holder.Name)):
		start.Previous = 0 // The holder may have the log of an earlier primary.
	case hasPrevious:
		// The previous promotion raised the sequence number above previous.Sequence. So a holder with a higher number
		// has followed that primary.
		hasFollowed = !hasUnconfirmed && holder.Local.Sequence > previous.Sequence
	}

	var positions []byte
	for _, db := range holder.Local.Databases {
		lsn := receivedLSN(db)
		if !hasFollowed {
			// The holder shares the previous primary's log at most up to where that primary began.
			lsn = slices.MinFunc([]string{lsn, previous.Positions.Of(db.Name)}, ag.CompareLSN)
		}

		// A database is left out if its position is unknown, or if the Lease has no room for it.
		if entry := ag.Position(db.Name, lsn); lsn != "" && len(positions)+len(entry) <= maxPositionBytes {
			positions = append(positions, entry...)
		}
	}

	start.Positions = ag.Positions(positions)

	return start
}

// receivedLSN returns an LSN below which this copy of a database has all log, or "" if none is known.
//
// That is the higher of the hardened LSN and the end of the last log backup. The hardened LSN alone can be too low: it
// may name the last log block instead of the next one, and the backup of an idle database then ends above it.
func receivedLSN(db ag.Database) string {
	highest := ""
	for _, lsn := range []string{db.HardenedLSN, db.BackedUpLSN} {
		if ag.CompareLSN(lsn, highest) > 0 && ag.CompareLSN(lsn, noLSN) < 0 {
			highest = lsn
		}
	}

	return highest
}

// keptStarts trims the history of primaries, which has one entry (start) for each promotion, so that it fits in the
// Lease. It keeps the newest entries, and empties the log positions of the older ones for which there is no room.
func (v *view) keptStarts(starts []ag.EpochStart) []ag.EpochStart {
	kept := slices.Clone(starts[max(0, len(starts)-maxStarts):])

	isIdle := v.confirmedPrimary() != nil && v.authority.Operation == nil
	newestIsOld := len(kept) > 0 && timeBetween(kept[len(kept)-1].At, v.now) >= positionRetention

	// Backups need the positions only for a while after a promotion, so a settled group keeps fewer.
	room := maxPositionBytes
	if isIdle && newestIsOld {
		room = maxIdlePositionBytes
	}

	for i := range slices.Backward(kept) {
		room -= len(kept[i].Positions)
		if room < 0 {
			kept[i].Positions = ""
		}
	}

	return kept
}

// positionsExpired reports whether the Lease still holds log positions of past promotions that [view.keptStarts] would
// now drop. The next write of the Lease removes them.
func (v *view) positionsExpired() bool {
	succession, _ := v.authority.Succession()
	return !slices.Equal(succession.Starts, v.keptStarts(succession.Starts))
}
