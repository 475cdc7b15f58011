package rules

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// Foreign is what other software has backed up of one database, on all replicas together (B7).
type Foreign struct{ Logs, Differentials Series }

// Series describes backups of one kind. Login, File and Replica are those of the newest.
type Series struct {
	Count                int
	Oldest, Newest       time.Time
	Login, File, Replica string
}

// Add enters the backups that one replica knows.
func (f *Foreign) Add(kind chain.Kind, s Series) {
	into := &f.Logs
	if kind == chain.Differential {
		into = &f.Differentials
	}

	count := into.Count + s.Count
	oldest := into.Oldest
	if into.Count == 0 || s.Oldest.Before(oldest) {
		oldest = s.Oldest
	}

	if into.Count == 0 || s.Newest.After(into.Newest) {
		*into = s
	}

	into.Count = count
	into.Oldest = oldest
}

// hasForeignDifferentials reports whether a full backup that is not copy-only would take the base from
// another tool's differentials.
func (d *Database) hasForeignDifferentials(s Situation) bool {
	return !s.omitsRule("B7") && d.Foreign.Differentials.Count > 0 && s.Now.Sub(d.Foreign.Differentials.Newest) < 14*day
}

// LogsPaused reports whether another tool takes log backups regularly. That ends when it has missed two of its turns,
// because the log must not grow for a day after its job was stopped.
func (d *Database) LogsPaused(s Situation) bool {
	logs := d.Foreign.Logs
	if s.omitsRule("B7") || logs.Count < 3 || d.NextLog == d.LastLog.Last {
		return false
	}

	turn := logs.Newest.Sub(logs.Oldest) / time.Duration(logs.Count-1)

	return s.Now.Sub(logs.Newest) < min(2*turn+ForeignAge, day)
}

// ForeignAge is how old the knowledge about other software's backups may be when a backup rests on it.
const ForeignAge = time.Minute

// Surprised reports whether a log backup that this instance manager did not take can be the newest one.
func (d *Database) Surprised() bool { return !d.NextLog.IsZero() && d.NextLog != d.LastLog.Last }
