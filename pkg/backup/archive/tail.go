package archive

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// Tail is the end of one database's history: what the backup loop needs to continue it. A manager reads it again after
// each promotion, and while it waits for another replica's files. It is not safe for concurrent use.
type Tail struct {
	// Full, Differential and Log are the newest usable sets of their kind, or nil. Full can be copy-only. Log is nil
	// also if it is older than the other two.
	Full, Differential, Log *chain.Set
	// From is the finish of the oldest full backup, or zero.
	From time.Time
	// Problems are the objects of the database that could not be used.
	Problems []*Problem

	bases map[string]bool
	terms []chain.Term
	// restorable has the newest sets that can be restored, and loose the newest logs that cannot.
	restorable, unconnectedLogs []chain.Set
	until                       time.Time
}

// maxTailSets is how many sets of each sort a Tail remembers.
const maxTailSets = 16

// Tail reads the end of a database's history with about ten requests, whatever its length. A database without backups
// has an empty one. So has one that was renamed, which therefore gets a full backup under its new name.
func (a *Archive) Tail(ctx context.Context, d Database) (*Tail, error) {
	r := a.newReader()

	own, err := r.listDataBackupsOf(ctx, d.Folder())
	if err != nil {
		return nil, err
	}

	t := &Tail{bases: map[string]bool{}}
	if err := t.readDataBackups(ctx, r, own[0].dataBackups); err != nil {
		return nil, err
	}

	var since time.Time
	for _, s := range []*chain.Set{t.Full, t.Differential} {
		if s != nil {
			since = laterOf(since, s.End.Add(-logOverlap))
		}
	}

	o, err := r.readOutline(ctx, own, scope{since: since, mergeLogs: true})
	if err != nil {
		return nil, err
	}

	t.terms = o.terms
	var log *entry
	for i := range o.pieces {
		p := &o.pieces[i]
		t.addToChain(p.set)

		if p.set.Kind == chain.Log && (log == nil || p.last.epoch >= log.epoch) {
			log = &p.last
		}
	}

	if log != nil {
		t.Log, err = r.readManifest(ctx, log)
	}

	t.Problems = r.sortedProblems()

	return t, err
}

// readDataBackups finds the newest full and differential sets whose files are there.
func (t *Tail) readDataBackups(ctx context.Context, r *reader, data []entry) (err error) {
	// Only the newest base is verified, so only that one counts: SQL Server has no use for an older one.
	for _, e := range slices.Backward(data) {
		if e.kind() != chain.Full || e.hasFlag(flagDamaged) || (t.Full != nil && e.hasFlag(flagCopyOnly)) {
			continue
		}

		s, err := r.readVerifiedManifest(ctx, &e)
		if err != nil {
			return err
		}

		t.Full = cmp.Or(t.Full, s)
		if s != nil && !s.CopyOnly {
			t.bases[e.guid] = true
			break
		}
	}

	if i := slices.IndexFunc(data, func(e entry) bool {
		return e.kind() == chain.Full && !e.hasFlag(flagDamaged)
	}); i >= 0 {
		t.From = data[i].finishTime()
	}

	for _, e := range slices.Backward(data) {
		if e.kind() == chain.Differential && !e.hasFlag(flagDamaged) && t.bases[e.baseGUID] {
			if t.Differential, err = r.readVerifiedManifest(ctx, &e); t.Differential != nil || err != nil {
				break
			}
		}
	}

	return err
}

// HasBase reports whether a differential on the full backup with that GUID can be restored from this archive. If not, a
// full backup must be taken.
func (t *Tail) HasBase(guid string) bool { return t.bases[tagOf(guid)] }

// Until is the latest moment that can be restored, or zero.
func (t *Tail) Until() time.Time { return t.until }

// Add records a set that was written to the archive. Sets can come in any order.
func (t *Tail) Add(s chain.Set) {
	s = normalizeSet(s)
	newest := map[chain.Kind]**chain.Set{
		chain.Full:         &t.Full,
		chain.Differential: &t.Differential,
		chain.Log:          &t.Log,
	}[s.Kind]
	if newest == nil || (s.Damaged && s.Kind != chain.Log) {
		return
	}

	if *newest == nil || compareByAge(s, **newest) > 0 {
		*newest = &s
	}

	if s.Kind == chain.Full && t.From.IsZero() {
		t.From = s.Finish
	}

	if s.Kind == chain.Full && !s.CopyOnly {
		t.bases[tagOf(s.SetGUID)] = true
	}

	t.addToChain(withTags(s))
}

func compareByAge(a, b chain.Set) int {
	return cmp.Or(cmp.Compare(a.Epoch, b.Epoch), a.Reach().Compare(b.Reach()))
}

func (t *Tail) addToChain(s chain.Set) {
	if q := s.QuietLog(); q != nil && !s.Damaged && q.End.After(t.until) && t.holeBefore(*q) == nil {
		q.ID = "" // chain.Continues leaves out the sets with the ID of the log that it examines
		t.markRestorable(*q)
	}

	s.Quiet = chain.Quiet{} // in reached, it would count as restorable
	switch {
	case s.Damaged: // no plan uses it
	case s.Kind == chain.Log:
		t.unconnectedLogs = insertKeepingNewest(t.unconnectedLogs, s)
	case s.Kind == chain.Full || t.bases[s.BaseGUID]:
		t.markRestorable(s)
	}

	for i := 0; i < len(t.unconnectedLogs); i++ {
		if log := t.unconnectedLogs[i]; t.holeBefore(log) == nil {
			t.markRestorable(log)
			t.unconnectedLogs = slices.Delete(t.unconnectedLogs, i, i+1)
			i = -1
		}
	}
}

func (t *Tail) markRestorable(s chain.Set) {
	t.restorable, t.until = insertKeepingNewest(t.restorable, s), laterOf(t.until, s.Reach())
}

func insertKeepingNewest(sets []chain.Set, s chain.Set) []chain.Set {
	i, _ := slices.BinarySearchFunc(sets, s, compareByAge)
	sets = slices.Insert(sets, i, s)

	return slices.Delete(sets, 0, max(len(sets)-maxTailSets, 0))
}

func (t *Tail) holeBefore(log chain.Set) *chain.Hole {
	return chain.Continues(chain.Archive{Sets: t.restorable, Terms: t.terms}, log)
}

// Hole returns why the newest logs cannot be restored, or nil if they can (B3). A differential or full backup closes
// it, and so does the missing log.
func (t *Tail) Hole() *chain.Hole {
	for _, log := range t.unconnectedLogs {
		if len(t.restorable) == 0 || compareByAge(log, t.restorable[len(t.restorable)-1]) > 0 {
			return t.holeBefore(log)
		}
	}

	return nil
}
