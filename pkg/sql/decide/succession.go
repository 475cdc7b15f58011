package decide

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// The succession is the part of the Lease record that tells backups how the transaction log of each primary continues
// that of the previous one. It has a start for each recent promotion, with the log position of each database.

const (
	// maxStarts is how many starts the Lease keeps. Earlier ones are needed if a primary ended before it wrote its term
	// document to the archive.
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

// noteSuccession carries the succession into the next Lease record, and adds a start if that record begins a promotion.
// The start comes from this pass's snapshot and is stored in the write that precedes FAILOVER, so it costs a failover
// no additional request.
func (v *view) noteSuccession(next *ag.Authority) {
	succession, isRecorded := v.authority.Succession()

	isNewEpoch := next.Epoch != v.authority.Epoch
	if isNewEpoch {
		if v.hadNoPrimary() {
			isOfEndingEpoch := func(start ag.EpochStart) bool { return start.Epoch == v.authority.Epoch }
			succession.Starts = slices.DeleteFunc(succession.Starts, isOfEndingEpoch)
		} else {
			succession.Previous = v.authority.Epoch
		}

		succession.Epoch = next.Epoch
		succession.Holder = next.Holder.Identity()
	}

	// A second promotion within one epoch gets no start, because the replica may have written since the first.
	isFirstPromotion := phaseOf(*next) == ag.PhasePromoting && (isNewEpoch || phaseOf(v.authority) == ag.PhaseFencing)
	if !isRecorded && !isNewEpoch && !isFirstPromotion {
		return
	}

	if next.Notes == nil || !v.policy.External || v.whyRecordIsLost() != "" {
		return
	}

	if holder := v.snapshot.Find(next.Holder.Replica); holder != nil {
		// A last primary that is still PRIMARY can get the Lease back without a promotion.
		grantedWithoutPromotion := isNewEpoch && next.Operation == nil && isPrimary(holder)
		if isFirstPromotion || (grantedWithoutPromotion && v.isCompleteLastPrimary(holder)) {
			succession.Starts = append(succession.Starts, v.termStart(succession, next, holder))
		}
	}

	succession.Starts = v.keptStarts(succession.Starts)
	next.Notes = next.Notes.Clone()
	next.Notes.Succession = succession
}

// phaseOf returns the phase of the operation in the Lease record, or "" if there is none.
func phaseOf(record ag.Authority) ag.OperationPhase {
	if record.Operation == nil {
		return ""
	}

	return record.Operation.Phase
}

// hadNoPrimary reports whether the current epoch is proven to end without ever having had a primary.
func (v *view) hadNoPrimary() bool {
	succession, isRecorded := v.authority.Succession()
	if v.authority.Holder.Zero() {
		return isRecorded
	}

	holder := v.leaseHolder()
	phase := phaseOf(v.authority)

	if phase == ag.PhaseFencing {
		// FAILOVER has not been sent in this epoch. But a person may have sent one, or the operator under a lost Lease.
		return !isPrimary(holder) && len(v.authority.Manual) == 0 && !v.hasUnknownHolder()
	}

	start, hasStart := succession.Start(succession.Epoch)
	if !hasStart || phase != ag.PhasePromoting {
		return false
	}

	// FAILOVER was refused with Msg 41142, and no earlier FAILOVER has raised the sequence number.
	response := v.promotionResponse(holder)
	wasRefused := response != nil && response.Msg == ag.MsgNotSynchronized

	return wasRefused && hasOtherRole(holder) && holder.Local.Sequence == start.Sequence
}

// termStart returns the start of the new holder's epoch, which says up to where the holder has the log of the previous
// primary. An LSN alone does not say that: a replica that has not followed that primary can have other log at the same
// LSNs.
func (v *view) termStart(succession ag.Succession, next *ag.Authority, holder *ag.Replica) ag.EpochStart {
	start := ag.EpochStart{
		Epoch:    succession.Epoch,
		Previous: succession.Previous,
		Replica:  holder.Name,
		At:       v.now,
		Forced:   next.HasCurrentNotes() && next.Notes.Term.Forced,
	}
	if !isPrimary(holder) {
		start.Sequence = holder.Local.Sequence
	}

	previous, hasPrevious := succession.Start(succession.Previous)
	writers := v.possiblePrimaries()
	newest := len(writers) - 1

	// An unconfirmed promotion is one whose target was never seen PRIMARY.
	hasUnconfirmed := len(v.authority.MaybePrimary) > 0
	unconfirmedHasNoStart := hasUnconfirmed && writers[newest] != previous.Replica
	hasFollowed := true

	switch {
	case v.authority.LastPrimary == "" || len(v.authority.Manual) > 0 || unconfirmedHasNoStart:
		start.Previous = 0 // It is not known which replica wrote last.
	case holder.Name == writers[newest] && v.whyNotOnOwnVolume(holder).isZero():
		start.Again = true
	case start.Forced &&
		(slices.Contains(v.authority.Stale, holder.Name) || v.authority.Notes.MayHoldLostCommits(holder.Name)):
		start.Previous = 0 // The holder may have the log of an earlier primary.
	case hasPrevious:
		hasFollowed = !hasUnconfirmed && holder.Local.Sequence > previous.Sequence
	}

	var positions []byte
	for _, db := range holder.Local.Databases {
		lsn := receivedLSN(db)
		if !hasFollowed {
			// The holder shares the previous primary's log at most up to where that primary began.
			lsn = slices.MinFunc([]string{lsn, previous.Positions.Of(db.Name)}, ag.CompareLSN)
		}

		if entry := ag.Position(db.Name, lsn); lsn != "" && len(positions)+len(entry) <= maxPositionBytes {
			positions = append(positions, entry...)
		}
	}

	start.Positions = ag.Positions(positions)

	return start
}

// receivedLSN returns an LSN below which the copy has all log, or "". The hardened LSN may name the last block instead
// of the next one, and the last log backup of an idle database then ends above it. So the copy's own note of that
// backup counts too.
func receivedLSN(db ag.Database) string {
	highest := ""
	for _, lsn := range []string{db.HardenedLSN, db.BackedUpLSN} {
		if ag.CompareLSN(lsn, highest) > 0 && ag.CompareLSN(lsn, noLSN) < 0 {
			highest = lsn
		}
	}

	return highest
}

// keptStarts returns the newest starts, without the log positions for which the Lease has no room. The oldest starts
// lose their positions first.
func (v *view) keptStarts(starts []ag.EpochStart) []ag.EpochStart {
	kept := slices.Clone(starts[max(0, len(starts)-maxStarts):])

	isIdle := v.confirmedPrimary() != nil && v.authority.Operation == nil
	newestIsOld := len(kept) > 0 && timeBetween(kept[len(kept)-1].At, v.now) >= positionRetention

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

// positionsExpired reports whether the Lease holds log positions that the next write would remove.
func (v *view) positionsExpired() bool {
	succession, _ := v.authority.Succession()
	return !slices.Equal(succession.Starts, v.keptStarts(succession.Starts))
}
