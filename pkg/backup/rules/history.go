package rules

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// History is the end of a database's history in the store.
type History struct {
	// From is the finish of the oldest full backup, and Until is the latest moment that the store alone can restore.
	From, Until time.Time
	// SavedUntil is the last moment of which no commit is missing. It is before Until if the newest backup is a data
	// backup, which can lack the commits that were made while it ran. It is later while the database is idle.
	SavedUntil time.Time
	Span       Span
	// Full, Differential and Log describe the newest set of each kind.
	Full, Differential, Log SetSummary
	// HasBase reports whether the archive has the full backup with a GUID.
	HasBase func(guid string) bool
	// Hole says why the newest log cannot be restored, or is nil.
	Hole *chain.Hole
}

// Span is the newest time without a hole. Its times are zero if there is none, or if it is unknown.
type Span struct {
	From, Until time.Time
	// Last is the last LSN of the log backup that ends it.
	Last chain.LSN
	// FollowsGap is true if earlier moments can be restored too.
	FollowsGap bool
	// IsOutdated is true while it is unknown, or has to be read again.
	IsOutdated bool
}

// latest returns the later of the last moment that can be restored, and the last one of which no commit is missing.
func (h *History) latest() time.Time { return laterOf(h.Until, h.provenSavedUntil()) }

// provenSavedUntil returns the time until which a restore of the latest moment has every commit.
func (h *History) provenSavedUntil() time.Time {
	switch {
	case h.isLogPassedOver():
		return h.lastDataBackup().End
	case h.spanEndsWithLog():
		return laterOf(h.SavedUntil, h.Log.End)
	}

	return h.SavedUntil
}

// isLogPassedOver reports whether the newest log backup has more log than the newest data backup, but an earlier time.
// A restore of the latest moment then ends with the data backup, until another log backup follows.
func (h *History) isLogPassedOver() bool {
	data := h.lastDataBackup()
	return h.Log.End.Before(data.Finish) && h.Log.Finish.After(data.Start) && data.Last.Less(h.Log.Last)
}

// spanEndsWithLog reports whether the newest log backup ends the span. That can be so although Hole is set, because
// only the span counts on backups that the database has had under another name.
func (h *History) spanEndsWithLog() bool {
	return !h.Span.Until.IsZero() && h.Span.Until.Equal(h.Log.End)
}

// SetSummary is what the rules need of a set.
type SetSummary struct {
	Start, End, Finish time.Time
	Last               chain.LSN
	Bytes, Epoch       int64
	Fork               string
	// Raw is the size without compression.
	Raw int64
	// Damaged is true for a backup that no restore uses.
	Damaged bool
	// Encrypted is true for a backup that SQL Server has encrypted, and TDE for one of a database that
	// was wholly encrypted.
	Encrypted, TDE bool
}

// SummaryOfSet returns what the backup rules need to know of a backup set. For nil it returns the zero summary.
func SummaryOfSet(set *chain.Set) SetSummary {
	if set == nil {
		return SetSummary{}
	}

	return SetSummary{
		Start:     set.Start,
		End:       set.End,
		Finish:    set.Finish,
		Last:      set.LastLSN,
		Bytes:     set.Bytes(),
		Raw:       set.RawBytes,
		Epoch:     set.Epoch,
		Fork:      set.LastFork,
		Damaged:   set.Damaged,
		Encrypted: set.Encryptor != "",
		TDE:       set.TDE != "" && !set.PartlyTDE,
	}
}

// Empty reports whether the store has no full backup.
func (h *History) Empty() bool { return h.Full.Start.IsZero() }

// lastDataBackup is the newest full or differential backup.
func (h *History) lastDataBackup() SetSummary {
	if h.Differential.Start.After(h.Full.Start) {
		return h.Differential
	}

	return h.Full
}

// isRestorableTo reports whether the newest log backup in the store can be restored, and ends exactly at an LSN.
func (h *History) isRestorableTo(lsn chain.LSN) bool {
	return !h.Empty() && h.Hole == nil && !h.Log.Damaged && h.Log.Last == lsn
}

// SetHistory records which backups of the database the store has now, and since when they have had a hole.
func (d *Database) SetHistory(history History, now time.Time) {
	if history.Empty() {
		history.Hole = nil // Log backups that wait for the first full backup are no hole.
	}

	// If the log still ends at the same LSN, keep the later SavedUntil. While a database is idle, that
	// time advances without new backups, so the store does not show it.
	if previous := d.History; previous != nil &&
		previous.isRestorableTo(previous.Log.Last) &&
		history.isRestorableTo(previous.Log.Last) {
		history.SavedUntil = laterOf(history.SavedUntil, previous.SavedUntil)
	}

	d.History = &history

	switch {
	case history.Hole == nil:
		d.HoleSince = time.Time{}
	case d.HoleSince.IsZero():
		d.HoleSince = now
	}
}
