package archive

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// Tail is the end of one database's history: what the backup loop needs to continue it. An instance manager reads it
// again after each promotion, and while it waits for another replica's files. It is not safe for concurrent use.
type Tail struct {
	// Full, Differential and Log are the newest usable sets of their kind, or nil. Full can be copy-only. Log is nil
	// also if it is older than the other two.
	Full, Differential, Log *chain.Set
	// From is the finish of the oldest full backup, or zero.
	From time.Time
	// Problems are the objects of the database that could not be used.
	Problems []*Problem

	// bases has the tags of the full backups on which a differential can be restored.
	bases map[string]bool
	terms []chain.Term
	// restorable has the newest sets that can be restored, and unconnectedLogs the newest log backups that cannot.
	restorable, unconnectedLogs []chain.Set
	until                       time.Time
}

// maxTailSets is how many restorable sets, and how many unconnected log backups, a Tail remembers.
const maxTailSets = 16

// Tail reads the end of a database's history with about ten requests, whatever its length. The tail of a
// database without backups is empty. So is that of a database that was renamed, which therefore gets a
// full backup under its new name.
func (a *Archive) Tail(ctx context.Context, database Database) (*Tail, error) {
	r := a.newReader()

	own, err := r.listDataBackupsOf(ctx, database.Folder())
	if err != nil {
		return nil, err
	}

	tail := &Tail{bases: map[string]bool{}}
	if err := tail.readDataBackups(ctx, r, own[0].dataBackups); err != nil {
		return nil, err
	}

	var since time.Time
	for _, dataBackup := range []*chain.Set{tail.Full, tail.Differential} {
		if dataBackup != nil {
			since = laterOf(since, dataBackup.End.Add(-logOverlap))
		}
	}

	history, err := r.readOutline(ctx, own, scope{since: since, mergeLogs: true})
	if err != nil {
		return nil, err
	}

	tail.terms = history.terms

	var newestLog *entry
	for i := range history.pieces {
		p := &history.pieces[i]
		tail.addToChain(p.set)

		// The backup of a deposed primary can be later in time, so the epoch decides first.
		if p.set.Kind == chain.Log && (newestLog == nil || p.last.epoch >= newestLog.epoch) {
			newestLog = &p.last
		}
	}

	if newestLog != nil {
		tail.Log, err = r.readManifest(ctx, newestLog)
	}

	tail.Problems = r.sortedProblems()

	return tail, err
}

// readDataBackups sets Full and Differential to the newest ones whose files are in the store, and sets From.
func (t *Tail) readDataBackups(ctx context.Context, r *reader, dataBackups []entry) error {
	isIntactFull := func(e entry) bool { return e.kind() == chain.Full && !e.hasFlag(flagDamaged) }

	// Find the newest full backup, and if that is copy-only, also the newest base. Only that base is verified, so only
	// it counts. SQL Server has no use for an older one.
	for _, set := range slices.Backward(dataBackups) {
		if !isIntactFull(set) || (t.Full != nil && set.hasFlag(flagCopyOnly)) {
			continue
		}

		full, err := r.readVerifiedManifest(ctx, &set)
		if err != nil {
			return err
		}

		if t.Full == nil {
			t.Full = full
		}

		if full != nil && !full.CopyOnly {
			t.bases[set.guid] = true
			break
		}
	}

	if oldest := slices.IndexFunc(dataBackups, isIntactFull); oldest >= 0 {
		t.From = dataBackups[oldest].finishTime()
	}

	for _, set := range slices.Backward(dataBackups) {
		if set.kind() != chain.Differential || set.hasFlag(flagDamaged) || !t.bases[set.baseGUID] {
			continue
		}

		differential, err := r.readVerifiedManifest(ctx, &set)
		if differential != nil || err != nil {
			t.Differential = differential
			return err
		}
	}

	return nil
}

// HasBase reports whether a differential on the full backup with that GUID can be restored from this archive. If not, a
// full backup must be taken.
func (t *Tail) HasBase(guid string) bool { return t.bases[tagOf(guid)] }

// Until is the latest moment that can be restored, or zero.
func (t *Tail) Until() time.Time { return t.until }

// Add records a set that was written to the archive. Sets can come in any order.
func (t *Tail) Add(set chain.Set) {
	set = normalizeSet(set)
	if set.Damaged && set.Kind != chain.Log {
		return
	}

	newerOf := func(current *chain.Set) *chain.Set {
		if current == nil || compareByAge(set, *current) > 0 {
			return &set
		}

		return current
	}

	switch set.Kind {
	case chain.Full:
		t.Full = newerOf(t.Full)
		if t.From.IsZero() {
			t.From = set.Finish
		}

		if !set.CopyOnly {
			t.bases[tagOf(set.SetGUID)] = true
		}
	case chain.Differential:
		t.Differential = newerOf(t.Differential)
	case chain.Log:
		t.Log = newerOf(t.Log)
	default:
		return
	}

	t.addToChain(withTags(set))
}

func compareByAge(a, b chain.Set) int {
	return cmp.Or(cmp.Compare(a.Epoch, b.Epoch), a.Reach().Compare(b.Reach()))
}

// addToChain files a set, whose GUIDs are tags, as restorable or as an unconnected log backup. It then marks each log
// backup as restorable that now continues a restorable set.
func (t *Tail) addToChain(set chain.Set) {
	// The manifest can record an idle time before a hole, which extends the restorable time.
	if quiet := set.QuietLog(); quiet != nil && !set.Damaged {
		if quiet.End.After(t.until) && t.holeBefore(*quiet) == nil {
			quiet.ID = "" // chain.Continues leaves out the sets with the ID of the log that it examines.
			t.markRestorable(*quiet)
		}
	}

	set.Quiet = chain.Quiet{} // In a restorable set, the idle time would count as restorable without that check.

	switch {
	case set.Damaged: // No plan uses it.
	case set.Kind == chain.Log:
		t.unconnectedLogs = insertKeepingNewest(t.unconnectedLogs, set)
	case set.Kind == chain.Full || t.bases[set.BaseGUID]:
		t.markRestorable(set)
	}

	// Each log backup that becomes restorable can connect another one.
	for {
		i := slices.IndexFunc(t.unconnectedLogs, func(log chain.Set) bool { return t.holeBefore(log) == nil })
		if i < 0 {
			return
		}

		t.markRestorable(t.unconnectedLogs[i])
		t.unconnectedLogs = slices.Delete(t.unconnectedLogs, i, i+1)
	}
}

func (t *Tail) markRestorable(set chain.Set) {
	t.restorable = insertKeepingNewest(t.restorable, set)
	t.until = laterOf(t.until, set.Reach())
}

// insertKeepingNewest inserts a set into sets, which are sorted by age, and drops the oldest beyond maxTailSets.
func insertKeepingNewest(sets []chain.Set, s chain.Set) []chain.Set {
	i, _ := slices.BinarySearchFunc(sets, s, compareByAge)
	sets = slices.Insert(sets, i, s)

	return slices.Delete(sets, 0, max(len(sets)-maxTailSets, 0))
}

// holeBefore returns why a log backup continues none of the restorable sets, or nil if it continues one.
func (t *Tail) holeBefore(log chain.Set) *chain.Hole {
	return chain.FindHoleBefore(chain.Archive{Sets: t.restorable, Terms: t.terms}, log)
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
