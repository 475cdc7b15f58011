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

	// usableBases has the tags of the full backups on which a differential can be restored.
	usableBases map[string]bool
	terms       []chain.Term
	// restorable has the newest sets that can be restored, and unconnectedLogs the newest log backups that cannot.
	restorable, unconnectedLogs []chain.Set
	restorableUntil, savedUntil time.Time
}

// maxTailSets is how many restorable sets, and how many unconnected log backups, a Tail remembers.
const maxTailSets = 16

// Tail reads the newest backups of a database, which an instance manager needs to continue their chain. It takes about
// ten requests, however long the history is. The result is empty for a database without backups. It is also empty after
// a rename, so that the database gets a full backup under its new name.
func (a *Archive) Tail(ctx context.Context, database Database) (*Tail, error) {
	r := a.newReader()

	ownFolder, err := r.listDataBackupsByFolder(ctx, database.Folder())
	if err != nil {
		return nil, err
	}

	tail := &Tail{usableBases: map[string]bool{}}
	if err := tail.readDataBackups(ctx, r, ownFolder[0].dataBackups); err != nil {
		return nil, err
	}

	// Only the log backups since the newest full or differential backup matter.
	var since time.Time
	for _, dataBackup := range []*chain.Set{tail.Full, tail.Differential} {
		if dataBackup != nil {
			since = laterOf(since, dataBackup.End.Add(-logOverlap))
		}
	}

	history, err := r.readOutline(ctx, ownFolder, scope{since: since, mergeLogs: true})
	if err != nil {
		return nil, err
	}

	tail.terms = history.terms

	var newestLog *listedSet
	for i := range history.pieces {
		listed := &history.pieces[i]
		tail.addToChain(listed.set)

		// The backup of a deposed primary can be later in time, so the epoch decides first.
		if listed.set.Kind == chain.Log && (newestLog == nil || listed.last.epoch >= newestLog.epoch) {
			newestLog = &listed.last
		}
	}

	if newestLog != nil {
		tail.Log, err = r.readManifest(ctx, newestLog)
	}

	tail.Problems = r.sortedProblems()

	return tail, err
}

// readDataBackups fills in the tail's newest full and differential backup whose files are in the store. It also sets
// From to the finish of the oldest full backup.
func (t *Tail) readDataBackups(ctx context.Context, r *reader, dataBackups []listedSet) error {
	isIntactFull := func(e listedSet) bool { return e.kind() == chain.Full && !e.hasFlag(flagDamaged) }

	// Find the newest full backup. If it is copy-only, continue to the newest one that is not, because SQL Server bases
	// new differentials on that one alone.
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
			t.usableBases[set.guid] = true
			break
		}
	}

	if oldest := slices.IndexFunc(dataBackups, isIntactFull); oldest >= 0 {
		t.From = dataBackups[oldest].finishTime()
	}

	for _, set := range slices.Backward(dataBackups) {
		if set.kind() != chain.Differential || set.hasFlag(flagDamaged) || !t.usableBases[set.baseGUID] {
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
func (t *Tail) HasBase(guid string) bool { return t.usableBases[hashTagOf(guid)] }

// Until is the latest moment that can be restored, or zero.
func (t *Tail) Until() time.Time { return t.restorableUntil }

// SavedUntil is the latest moment of which no commit is missing, or zero. A backup that is restored whole can lack the
// commits that were made while it ran, so this can be before [Tail.Until].
func (t *Tail) SavedUntil() time.Time { return t.savedUntil }

// Add updates the tail with a set that was written to the archive, so that it need not be read again. Sets can come in
// any order.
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
			t.usableBases[hashTagOf(set.SetGUID)] = true
		}
	case chain.Differential:
		t.Differential = newerOf(t.Differential)
	case chain.Log:
		t.Log = newerOf(t.Log)
	default:
		return
	}

	t.addToChain(withHashedGUIDs(set))
}

func compareByAge(a, b chain.Set) int {
	return cmp.Or(cmp.Compare(a.Epoch, b.Epoch), a.RestorableUntil().Compare(b.RestorableUntil()))
}

// addToChain records a set as restorable, or as a log backup that does not continue a restorable set yet. It then
// checks which of the waiting log backups have become restorable. The GUIDs of the set must be hashed.
func (t *Tail) addToChain(set chain.Set) {
	// The manifest can record an idle time before a hole, which extends the restorable time.
	if quiet := set.IdleTimeLog(); quiet != nil && !set.Damaged {
		if quiet.End.After(t.restorableUntil) && t.holeBefore(*quiet) == nil {
			quiet.ID = "" // chain.FindHoleBefore leaves out the sets with the ID of the log that it examines.
			t.markRestorable(*quiet)
		}
	}

	set.Quiet = chain.Quiet{} // Otherwise the idle time could count as restorable without the check above.

	switch {
	case set.Damaged: // No plan uses it.
	case set.Kind == chain.Log:
		t.unconnectedLogs = insertKeepingNewest(t.unconnectedLogs, set)
	case set.Kind == chain.Full || t.usableBases[set.BaseGUID]:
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

	// A replaced primary can go on taking backups, but no restore follows it beyond the start of the next term.
	if crossesUnprovenFailover(&set, t.terms) {
		return
	}

	until := set.RestorableUntil()
	for _, term := range t.terms {
		if term.Epoch > set.Epoch && !term.Since.After(until) {
			until = term.Since.Add(-time.Millisecond)
		}
	}

	t.restorableUntil = laterOf(t.restorableUntil, until)
	t.savedUntil = laterOf(t.savedUntil, slices.MinFunc([]time.Time{until, set.End}, time.Time.Compare))
}

// crossesUnprovenFailover reports whether a set reaches into a later term that does not name the set's term as its
// previous one. A primary that the archive does not know can have had commits before that term, which the set lacks.
func crossesUnprovenFailover(set *chain.Set, terms []chain.Term) bool {
	hasBegun, isProven := false, false

	for _, term := range terms {
		if term.Epoch > set.Epoch && !term.Since.After(set.RestorableUntil()) {
			hasBegun = true
			isProven = isProven || term.PreviousEpoch == set.Epoch
		}
	}

	return hasBegun && !isProven
}

// insertKeepingNewest inserts a set into sets, which are sorted by age, and drops the oldest beyond maxTailSets.
func insertKeepingNewest(sets []chain.Set, set chain.Set) []chain.Set {
	i, _ := slices.BinarySearchFunc(sets, set, compareByAge)
	sets = slices.Insert(sets, i, set)

	return slices.Delete(sets, 0, max(len(sets)-maxTailSets, 0))
}

// holeBefore returns why a log backup continues none of the restorable sets, or nil if it continues one.
func (t *Tail) holeBefore(log chain.Set) *chain.Hole {
	return chain.FindHoleBefore(chain.Archive{Sets: t.restorable, Terms: t.terms}, log)
}

// Hole returns the gap that keeps the newest log backups from being restored, or nil if there is none. The next full or
// differential backup closes the gap (B3), and so does the missing log backup if it arrives.
func (t *Tail) Hole() *chain.Hole {
	for _, log := range t.unconnectedLogs {
		if len(t.restorable) == 0 || compareByAge(log, t.restorable[len(t.restorable)-1]) > 0 {
			return t.holeBefore(log)
		}
	}

	return nil
}
