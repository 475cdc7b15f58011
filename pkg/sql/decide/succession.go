package decide

import (
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	// maxStarts is how many starts the Lease keeps, for primaries that ended before they wrote their term document.
	maxStarts = 4
	// The positions of all starts take at most maxPositionBytes bytes, and maxIdlePositionBytes once the newest
	// is positionRetention old.
	maxPositionBytes, maxIdlePositionBytes = 64 << 10, 2 << 10
	positionRetention                      = 10 * time.Minute
	// noLSN and all above it stand for none.
	noLSN = "4294967295000000000000000"
)

// noteSuccession carries the succession into the next record. A start is part of the swap that precedes FAILOVER, and
// comes from the snapshot of that decision, so it costs the failover no request.
func (v *view) noteSuccession(next *ag.Authority) {
	s, noted := v.authority.Succession()
	granted := next.Epoch != v.authority.Epoch
	if granted {
		if v.hadNoPrimary() {
			s.Starts = slices.DeleteFunc(s.Starts, func(t ag.TermStart) bool { return t.Epoch == v.authority.Epoch })
		} else {
			s.Previous = v.authority.Epoch
		}

		s.Epoch, s.Holder = next.Epoch, next.Holder.Identity()
	}

	// A second promotion within a grant has no start: the replica may have written since the first.
	t := v.snapshot.Find(next.Holder.Replica)
	promotes := phaseOf(*next) == ag.PhasePromoting && (granted || phaseOf(v.authority) == ag.PhaseFencing)
	if next.Notes == nil || !v.policy.External || v.whyRecordIsLost() != "" || (!noted && !granted && !promotes) {
		return
	}

	if t != nil && (promotes || (granted && next.Operation == nil && isPrimary(t) && v.isCompleteLastPrimary(t))) {
		s.Starts = append(s.Starts, v.termStart(s, next, t))
	}

	s.Starts = v.keptStarts(s.Starts)
	next.Notes = next.Notes.Clone()
	next.Notes.Succession = s
}

func phaseOf(a ag.Authority) ag.OperationPhase {
	if a.Operation == nil {
		return ""
	}

	return a.Operation.Phase
}

// hadNoPrimary reports whether the present grant is proven to end without a primary: it has no holder, FAILOVER was not
// sent, or it was refused with 41142 and no earlier one has raised the sequence number.
func (v *view) hadNoPrimary() bool {
	s, noted := v.authority.Succession()
	t := v.leaseHolder()
	switch {
	case v.authority.Holder.Zero():
		return noted
	case phaseOf(v.authority) == ag.PhaseFencing:
		return !isPrimary(t) && len(v.authority.Manual) == 0 && !v.hasUnknownHolder()
	}

	start, started := s.Start(s.Epoch)
	answer := v.promotionResponse(t)

	return started &&
		phaseOf(v.authority) == ag.PhasePromoting &&
		answer != nil &&
		answer.Msg == ag.MsgNotSynchronized &&
		hasOtherRole(t) &&
		t.Local.Sequence == start.Sequence
}

// termStart says up to where a replica has the log of the previous primary. An LSN alone does not: a replica that has
// not followed that primary can have other log at the same LSNs.
func (v *view) termStart(s ag.Succession, next *ag.Authority, t *ag.Replica) ag.TermStart {
	start := ag.TermStart{
		Epoch:    s.Epoch,
		Previous: s.Previous,
		Replica:  t.Name,
		At:       v.now,
		Forced:   next.Noted() && next.Notes.Term.Forced,
	}
	if !isPrimary(t) {
		start.Sequence = t.Local.Sequence
	}

	before, recorded := s.Start(s.Previous)
	writers := v.possiblePrimaries()

	unconfirmed := len(v.authority.MaybePrimary) > 0
	followed := true
	switch newest := len(writers) - 1; {
	case v.authority.LastPrimary == "", len(v.authority.Manual) > 0, unconfirmed && writers[newest] != before.Replica:
		start.Previous = 0
	case t.Name == writers[newest] && v.whyNotOnOwnVolume(t).isZero():
		start.Again = true
	case start.Forced && (contains(v.authority.Stale, t.Name) || v.authority.Notes.Names(t.Name)):
		start.Previous = 0
	default:
		followed = !recorded || (!unconfirmed && t.Local.Sequence > before.Sequence)
	}

	var positions []byte
	for _, db := range t.Local.Databases {
		lsn := receivedLSN(db)
		if !followed {
			lsn = slices.MinFunc([]string{lsn, before.Positions.Of(db.Name)}, ag.CompareLSN)
		}

		if entry := ag.Position(db.Name, lsn); lsn != "" && len(positions)+len(entry) <= maxPositionBytes {
			positions = append(positions, entry...)
		}
	}

	start.Positions = ag.Positions(positions)

	return start
}

// receivedLSN is an LSN below which a copy has all log, or "". If the hardened LSN names the last block instead of the
// next one, the last log backup of an idle database ends above it; the copy's own note of that backup covers this case.
func receivedLSN(db ag.Database) (lsn string) {
	for _, l := range []string{db.HardenedLSN, db.BackedUpLSN} {
		if ag.CompareLSN(l, lsn) > 0 && ag.CompareLSN(l, noLSN) < 0 {
			lsn = l
		}
	}

	return lsn
}

// keptStarts returns the newest starts, without the positions for which the Lease has no room.
func (v *view) keptStarts(starts []ag.TermStart) []ag.TermStart {
	starts = slices.Clone(starts[max(0, len(starts)-maxStarts):])
	room := maxPositionBytes
	if n := len(starts); n > 0 &&
		v.confirmedPrimary() != nil &&
		v.authority.Operation == nil &&
		timeBetween(starts[n-1].At, v.now) >= positionRetention {
		room = maxIdlePositionBytes
	}

	for i := range slices.Backward(starts) {
		room -= len(starts[i].Positions)
		if room < 0 {
			starts[i].Positions = ""
		}
	}

	return starts
}

// positionsExpired reports whether a swap would make the Lease smaller.
func (v *view) positionsExpired() bool {
	s, _ := v.authority.Succession()
	return !slices.Equal(s.Starts, v.keptStarts(s.Starts))
}
