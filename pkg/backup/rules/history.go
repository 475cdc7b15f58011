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
	Full, Differential, Log Mark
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

// restorableSpan returns a time in which every moment can be restored. The moments before a data backup need the next log
// backup. If that does not come within the tolerance, the data backup alone is the better answer.
func (h *History) restorableSpan(tolerance time.Duration) (from, until time.Time) {
	switch s := h.Span; {
	case s.Current:
		return s.From, laterOf(s.Until, h.Until) // the span also counts on backups under another name
	case h.Until.Sub(s.Until) <= tolerance:
		return s.From, s.Until
	}

	return h.Until, h.Until
}

// Mark is what the rules need of a set.
type Mark struct {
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

// MarkOf describes a set, which can be nil.
func MarkOf(s *chain.Set) Mark {
	if s == nil {
		return Mark{}
	}

	return Mark{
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
func (h *History) lastDataBackup() Mark {
	if h.Differential.Start.After(h.Full.Start) {
		return h.Differential
	}

	return h.Full
}

// isRestorableTo reports whether the restorable log ends at an LSN.
func (h *History) isRestorableTo(lsn chain.LSN) bool {
	return !h.Empty() && h.Hole == nil && !h.Log.Damaged && h.Log.Last == lsn
}

// SetHistory enters what the store has now.
func (d *Database) SetHistory(h History, now time.Time) {
	if h.Empty() {
		h.Hole = nil // logs that wait for the first full backup
	}

	if old := d.History; old != nil && old.isRestorableTo(old.Log.Last) && h.isRestorableTo(old.Log.Last) {
		h.Until = laterOf(h.Until, old.Until) // surveys have shown that nothing has changed since
	}

	d.History = &h
	switch {
	case h.Hole == nil:
		d.HoleSince = time.Time{}
	case d.HoleSince.IsZero():
		d.HoleSince = now
	}
}
