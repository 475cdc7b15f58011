package archive

import (
	"context"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// CheckedTail is a [Tail] without the sets whose files cannot be used. It is not safe for concurrent use.
type CheckedTail struct {
	*Tail
	// Lost is an unusable object that no later full or differential backup has replaced, or nil.
	Lost   *Problem
	Census Census
}

// Census is the number of complete sets in the newest chain of a database. [Archive.MatchesCensus] compares
// it with the store.
type Census struct {
	folder string
	// since and until bound the ends of the sets. since is zero if the tail must be read again.
	since, until time.Time
	setCount     int
	// notes are the damage notes at the time of the count. [Archive.ReviewDamage] notices when they change.
	notes damageNotes
	// base is the full backup on which differentials are based, and baseManifest is its manifest or nil.
	base         listedSet
	baseManifest *chain.Set
	// olderFiles must be in the store too.
	olderFiles []chain.File
}

// WithStartOf returns a census that also covers the backups with which a span begins. A rule of the bucket deletes
// those first.
func (c Census) WithStartOf(span Span) Census {
	c.olderFiles = span.firstFiles
	return c
}

// WithoutManifest returns the census without the manifest that it remembers. A comparison then reads that manifest,
// even if the listing shows no change.
func (c Census) WithoutManifest() Census {
	c.baseManifest = nil
	return c
}

// FolderOf returns the [Database.Folder] in a key or prefix of the store, or "" if the key is not below
// such a folder of this archive.
func (a *Archive) FolderOf(key string) string {
	// The parts are the archive's ID, catalog or data, the folder, and what is below it.
	if parts := strings.Split(key, "/"); len(parts) > 3 && parts[0] == a.info.ID {
		return parts[2]
	}

	return ""
}

// setKeyOf returns END_ID from the key of a manifest or a file, which is the same for all objects of one set.
func setKeyOf(key string) string {
	end, rest, _ := strings.Cut(path.Base(key), "_")
	id, _, _ := strings.Cut(rest, "_")

	return end + "_" + id
}

// withoutSets returns a view of the archive whose listings hide each set of which one object has a problem.
func (a *Archive) withoutSets(problems []*Problem) *Archive {
	hidden := map[string]bool{}
	for _, problem := range problems {
		hidden[setKeyOf(problem.Key)] = true
	}

	return a.withEditedListings(func(object *store.Object) bool { return !hidden[setKeyOf(object.Key)] })
}

// CheckedTail reads the newest backups of a database, and checks that the store has their files. Sets that cannot be
// used are left out.
func (a *Archive) CheckedTail(ctx context.Context, database Database) (*CheckedTail, error) {
	notes, err := a.newReader().listDamageNotes(ctx)
	if err != nil {
		return nil, err
	}

	view := a.withNotes(notes)

	tail, err := view.Tail(ctx, database)
	if err != nil {
		return nil, err
	}

	checked := &CheckedTail{Tail: tail}
	problems := slices.Clone(tail.Problems)
	reader := view.newReader()

	// Count the complete sets of the newest chain. A later count then shows cheaply whether any has disappeared.
	if checked.Full != nil {
		dataEnd := checked.lastDataBackupEnd()
		checked.Census = Census{
			folder: database.Folder(),
			since:  dataEnd.Add(-logOverlap),
			until:  dataEnd,
			notes:  notes,
		}
		if checked.Log != nil {
			checked.Census.until = laterOf(dataEnd, checked.Log.End)
		}

		if checked.Census.setCount, err = reader.countCompleteSets(ctx, &checked.Census); err != nil {
			return nil, err
		}
	}

	// If the count has found incomplete sets, read the tail again without them.
	if missing := reader.sortedProblems(); len(missing) > 0 {
		view = view.withoutSets(missing)
		problems = append(problems, missing...)

		if checked.Tail, err = view.Tail(ctx, database); err != nil {
			return nil, err
		}
	}

	// A damaged object counts as lost unless a later full or differential backup has made it unnecessary.
	for _, problem := range problems {
		endText, _, _ := strings.Cut(setKeyOf(problem.Key), "_")
		end, err := time.Parse(timeLayout, endText)
		if err == nil && isDamage(problem) && !end.Before(checked.lastDataBackupEnd()) {
			checked.Lost = problem
		}
	}

	checked.From, err = view.newReader().oldestFullFinish(ctx, database.Folder())

	return checked, err
}

// oldestFullFinish returns the finish of the oldest usable full backup, or zero. It skips a backup to which the store
// denies access, as after the change of a KMS key, because that must not stop new backups.
func (r *reader) oldestFullFinish(ctx context.Context, folder string) (time.Time, error) {
	dataBackups, err := r.listDataBackups(ctx, folder)
	if err != nil {
		return time.Time{}, err
	}

	for _, set := range dataBackups {
		if set.kind() != chain.Full || set.hasFlag(flagDamaged) {
			continue
		}

		manifest, err := r.readVerifiedManifest(ctx, &set)
		storeFailed := err != nil && store.ReasonOf(err) != store.ReasonDenied
		if manifest != nil || storeFailed {
			return set.finishTime(), err
		}
	}

	return time.Time{}, nil
}

// lastDataBackupEnd is the end of the newest full or differential set, or zero.
func (t *CheckedTail) lastDataBackupEnd() (end time.Time) {
	for _, set := range []*chain.Set{t.Full, t.Differential} {
		if set != nil {
			end = laterOf(end, set.End)
		}
	}

	return end
}

// Add records a set that was just written to the archive. It also updates the census, which is the number of sets that
// the store is expected to have in the newest chain.
func (t *CheckedTail) Add(set chain.Set) {
	isSame := func(known *chain.Set) bool { return known != nil && known.ID == set.ID }
	if isSame(t.Full) || isSame(t.Differential) {
		return // The reading has seen it.
	}

	t.Tail.Add(set)

	if set.Kind != chain.Log {
		t.Census = Census{} // A new chain begins, so the tail must be read again.
	} else if set.End.After(t.Census.until) {
		t.Census.until = set.End
		t.Census.setCount++
	}
}

// IsBehind reports whether this reading of a database's newest backups ends before an earlier reading did. That happens
// when a manifest was deleted from the store.
func (t *CheckedTail) IsBehind(earlierReading *CheckedTail) bool {
	return t.lastDataBackupEnd().Before(earlierReading.lastDataBackupEnd()) || t.Until().Before(earlierReading.Until())
}

// MatchesCensus reports whether the store still has as many sets in a database's newest chain as were counted before.
// It is a cheap check for deleted backups: four to six requests, and two more for each 1,000 log backups. After an
// error, or without an earlier count, it returns false.
func (a *Archive) MatchesCensus(ctx context.Context, census Census) bool {
	if census.since.IsZero() {
		return false
	}

	r := a.withNotes(census.notes).newReader()

	if sets, err := r.countCompleteSets(ctx, &census); err != nil || sets != census.setCount {
		return false
	}

	return !slices.ContainsFunc(census.olderFiles, func(file chain.File) bool {
		wasCounted := census.baseManifest != nil && slices.Contains(census.baseManifest.Files, file)
		return !wasCounted && r.verifyFile(ctx, file) != nil
	})
}

// countCompleteSets returns a count that changes when an object of a database's newest chain disappears from the store.
// A set is complete if it has its manifest and its files. Each incomplete set is reported as a problem. The
// census remembers the manifest of the base.
func (r *reader) countCompleteSets(ctx context.Context, census *Census) (int, error) {
	dataBackups, err := r.listDataBackups(ctx, census.folder)
	if err != nil {
		return 0, err
	}

	// Count the manifests of all full and differential backups.
	count := len(dataBackups)

	// Add one if the newest full backup on which differentials are based is complete.
	for _, set := range slices.Backward(dataBackups) {
		if set.kind() != chain.Full || set.hasFlag(flagCopyOnly) {
			continue
		}

		if set == census.base && census.baseManifest != nil {
			r.cacheManifest(set.key, census.baseManifest)
		}

		census.base = set
		if census.baseManifest, err = r.readVerifiedManifest(ctx, &set); err != nil {
			return 0, err
		}

		if census.baseManifest != nil {
			count++
		}

		break
	}

	// Add the complete sets within the time of the census.
	from := listingStartAt(census.since)
	dataBackups = slices.DeleteFunc(dataBackups, func(e listedSet) bool { return e.stem < from })
	builder := &outlineBuilder{reader: r}

	files := r.newFileCursor(ctx, census.folder, from, nil)
	defer files.stop()

	for set, err := range r.listLogsMergedWith(ctx, census.folder, dataBackups, from) {
		if err != nil || set.endTime().After(census.until) {
			return count, err
		}

		if err := builder.checkListedFiles(ctx, &set, files); err == nil {
			count++
		} else if err := r.reportIfProblem(err); err != nil {
			return 0, err
		}
	}

	return count, nil
}
