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
	sets         int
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
	for _, p := range problems {
		hidden[setKeyOf(p.Key)] = true
	}

	return a.withEditedListings(func(o *store.Object) bool { return !hidden[setKeyOf(o.Key)] })
}

// CheckedTail reads the end of a database's history and checks the files of its newest chain. The caller passes in
// damaged the objects whose download has failed, which no listing shows.
func (a *Archive) CheckedTail(ctx context.Context, database Database, damaged []*Problem) (*CheckedTail, error) {
	view := a.withoutSets(damaged)

	tail, err := view.Tail(ctx, database)
	if err != nil {
		return nil, err
	}

	checked := &CheckedTail{Tail: tail}
	problems := slices.Concat(damaged, tail.Problems)
	r := a.newReader()

	if checked.Full != nil {
		dataEnd := checked.lastDataBackupEnd()
		checked.Census = Census{folder: database.Folder(), since: dataEnd.Add(-logOverlap), until: dataEnd}
		if checked.Log != nil {
			checked.Census.until = laterOf(dataEnd, checked.Log.End)
		}

		if checked.Census.sets, err = r.countCompleteSets(ctx, checked.Census); err != nil {
			return nil, err
		}
	}

	// If the count has found incomplete sets, read the tail again without them.
	if missing := r.sortedProblems(); len(missing) > 0 {
		view = view.withoutSets(missing)
		problems = append(problems, missing...)

		if checked.Tail, err = view.Tail(ctx, database); err != nil {
			return nil, err
		}
	}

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
	for _, s := range []*chain.Set{t.Full, t.Differential} {
		if s != nil {
			end = laterOf(end, s.End)
		}
	}

	return end
}

// Add records a set that was written to the archive.
func (t *CheckedTail) Add(set chain.Set) {
	t.Tail.Add(set)

	if set.Kind != chain.Log {
		t.Census = Census{} // A new chain begins, so the tail must be read again.
	} else if set.End.After(t.Census.until) {
		t.Census.until = set.End
		t.Census.sets++
	}
}

// IsBehind reports whether an earlier reading of the tail had newer backups, as it does when a manifest was deleted.
func (t *CheckedTail) IsBehind(earlier *CheckedTail) bool {
	return t.lastDataBackupEnd().Before(earlier.lastDataBackupEnd()) || t.Until().Before(earlier.Until())
}

// MatchesCensus reports whether the store is proven to have the sets of a census. It takes five requests, and
// two more for each 1,000 logs.
func (a *Archive) MatchesCensus(ctx context.Context, c Census) bool {
	if c.since.IsZero() {
		return false
	}

	sets, err := a.newReader().countCompleteSets(ctx, c)

	return err == nil && sets == c.sets
}

// countCompleteSets returns a number that changes when an object of the newest chain disappears. It is the sum of three
// counts: the manifests of all data backups, the newest base if it is complete, and the complete sets in the time of
// the census. It reports each incomplete set as a problem.
func (r *reader) countCompleteSets(ctx context.Context, census Census) (int, error) {
	dataBackups, err := r.listDataBackups(ctx, census.folder)
	if err != nil {
		return 0, err
	}

	count := len(dataBackups)

	for _, set := range slices.Backward(dataBackups) {
		if set.kind() != chain.Full || set.hasFlag(flagCopyOnly) {
			continue
		}

		base, err := r.readVerifiedManifest(ctx, &set)
		if err != nil {
			return 0, err
		}

		if base != nil {
			count++
		}

		break
	}

	from := stemAt(census.since)
	dataBackups = slices.DeleteFunc(dataBackups, func(e entry) bool { return e.stem < from })
	builder := &outlineBuilder{reader: r}

	files := r.newFileCursor(ctx, census.folder, from, nil)
	defer files.stop()

	for set, err := range r.mergeWithLogs(ctx, census.folder, dataBackups, from) {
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
