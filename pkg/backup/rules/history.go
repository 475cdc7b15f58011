package rules

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// History is the end of a database's history in the store.
type History struct {
	// From is the finish of the oldest full backup. Until is the last moment of which nothing is missing.
	From, Until time.Time
	Span        Span
	// Full, Differential and Log describe the newest set of each kind.
	Full, Differential, Log SetSummary
	// HasBase reports whether the archive has the full backup with a GUID.
	HasBase func(guid string) bool
	// Hole says why the newest log cannot be restored, or is nil.
	Hole *chain.Hole
}

// Span is the newest time without a hole. It is zero while it is unknown.
type Span struct {
	From, Until time.Time
	// Current is true if it includes the newest restorable backup, and so the idle time since.
	Current bool
}

// restorableSpan returns a span of time in which every moment can be restored.
func (h *History) restorableSpan(tolerance time.Duration) (from, until time.Time) {
	if h.Span.Current {
		// The span can end later than Until, because it also counts on backups under another name.
		return h.Span.From, laterOf(h.Span.Until, h.Until)
	}

	// A data backup is newer than the span. The moments between the two need the next log backup.
	if h.Until.Sub(h.Span.Until) <= tolerance {
		return h.Span.From, h.Span.Until
	}

	// That log backup has not come in time, so the moment of the data backup alone is the more useful result.
	return h.Until, h.Until
}

// SetSummary is what the rules need of a set.
type SetSummary struct {
	Start, Finish time.Time
	Last          chain.LSN
	Bytes, Epoch  int64
	Fork          string
	// Raw is the size without compression.
	Raw int64
	// Damaged is true for a backup that no restore uses.
	Damaged bool
	// Encrypted is true for a backup that SQL Server has encrypted, and TDE for one of a database that
	// was wholly encrypted.
	Encrypted, TDE bool
}

// SummaryOfSet describes a set, which can be nil.
func SummaryOfSet(s *chain.Set) SetSummary {
	if s == nil {
		return SetSummary{}
	}

	return SetSummary{
		Start:     s.Start,
		Finish:    s.Finish,
		Last:      s.LastLSN,
		Bytes:     s.Bytes(),
		Raw:       s.RawBytes,
		Epoch:     s.Epoch,
		Fork:      s.LastFork,
		Damaged:   s.Damaged,
		Encrypted: s.Encryptor != "",
		TDE:       s.TDE != "" && !s.PartlyTDE,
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

// SetHistory records what the store has now.
func (d *Database) SetHistory(history History, now time.Time) {
	if history.Empty() {
		history.Hole = nil // Log backups that wait for the first full backup are no hole.
	}

	// If the log still ends at the same LSN, keep the idle time that [Database.Observe] has added.
	if old := d.History; old != nil && old.isRestorableTo(old.Log.Last) && history.isRestorableTo(old.Log.Last) {
		history.Until = laterOf(history.Until, old.Until)
	}

	d.History = &history

	switch {
	case history.Hole == nil:
		d.HoleSince = time.Time{}
	case d.HoleSince.IsZero():
		d.HoleSince = now
	}
}
