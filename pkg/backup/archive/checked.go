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

// Census is the number of complete sets in the newest chain of a database. [Archive.Unchanged] compares
// it with the store.
type Census struct {
	folder string
	// since and until bound the ends of the sets. since is zero if the tail must be read again.
	since, until time.Time
	sets         int
}

// FolderOf returns the [Database.Folder] of a key or prefix of the store, or "" if that is not below one
// of this archive.
func (a *Archive) FolderOf(key string) string {
	if p := strings.Split(key, "/"); len(p) > 3 && p[0] == a.info.ID {
		return p[2]
	}

	return ""
}

// setKeyOf returns the end and the ID with which the names of a set's objects begin.
func setKeyOf(key string) string {
	end, rest, _ := strings.Cut(path.Base(key), "_")
	id, _, _ := strings.Cut(rest, "_")

	return end + "_" + id
}

// withoutSets returns the archive with listings that lack the sets of some objects.
func (a *Archive) withoutSets(problems []*Problem) *Archive {
	hidden := map[string]bool{}
	for _, p := range problems {
		hidden[setKeyOf(p.Key)] = true
	}

	return a.withEditedListings(func(o *store.Object) bool { return !hidden[setKeyOf(o.Key)] })
}

// CheckedTail reads a tail and checks the files of its chain. damaged has the objects whose download has
// failed, which no listing shows.
func (a *Archive) CheckedTail(ctx context.Context, d Database, damaged []*Problem) (*CheckedTail, error) {
	view := a.withoutSets(damaged)

	tail, err := view.Tail(ctx, d)
	if err != nil {
		return nil, err
	}

	t, r := &CheckedTail{Tail: tail}, a.newReader()
	problems := slices.Concat(damaged, tail.Problems)

	if t.Full != nil {
		t.Census = Census{
			folder: d.Folder(),
			since:  t.lastDataBackupEnd().Add(-logOverlap),
			until:  t.lastDataBackupEnd(),
		}
		if t.Log != nil {
			t.Census.until = laterOf(t.Census.until, t.Log.End)
		}

		if t.Census.sets, err = r.countCompleteSets(ctx, t.Census); err != nil {
			return nil, err
		}
	}

	if missing := r.sortedProblems(); len(missing) > 0 {
		view = view.withoutSets(missing)
		problems = append(problems, missing...)

		if t.Tail, err = view.Tail(ctx, d); err != nil {
			return nil, err
		}
	}

	for _, p := range problems {
		stamp, _, _ := strings.Cut(setKeyOf(p.Key), "_")
		if end, err := time.Parse(timeLayout, stamp); err == nil && isDamage(p) && !end.Before(t.lastDataBackupEnd()) {
			t.Lost = p
		}
	}

	t.From, err = view.newReader().oldestFullFinish(ctx, d.Folder())

	return t, err
}

// oldestFullFinish returns the finish of the oldest usable full backup, or zero. It skips one that it may not read, as
// after the change of a KMS key: that must not stop new backups.
func (r *reader) oldestFullFinish(ctx context.Context, folder string) (time.Time, error) {
	data, err := r.listDataBackups(ctx, folder)
	for _, e := range data {
		if e.kind() == chain.Full && !e.hasFlag(flagDamaged) {
			if s, err := r.readVerifiedManifest(ctx, &e); s != nil ||
				(err != nil && store.ReasonOf(err) != store.ReasonDenied) {
				return e.finishTime(), err
			}
		}
	}

	return time.Time{}, err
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
func (t *CheckedTail) Add(s chain.Set) {
	t.Tail.Add(s)

	if c := &t.Census; s.Kind != chain.Log {
		*c = Census{}
	} else if s.End.After(c.until) {
		c.until = s.End
		c.sets = c.sets + 1
	}
}

// Behind reports whether an earlier reading had more, as it does when a manifest was deleted.
func (t *CheckedTail) Behind(earlier *CheckedTail) bool {
	return t.lastDataBackupEnd().Before(earlier.lastDataBackupEnd()) || t.Until().Before(earlier.Until())
}

// Unchanged reports whether the store is proven to have the sets of a census. It takes five requests, and
// two more for each 1,000 logs.
func (a *Archive) Unchanged(ctx context.Context, c Census) bool {
	if c.since.IsZero() {
		return false
	}

	sets, err := a.newReader().countCompleteSets(ctx, c)

	return err == nil && sets == c.sets
}

// countCompleteSets returns the number of complete sets, in which the newest base and all manifests of data backups
// count once more. It reports the other sets.
func (r *reader) countCompleteSets(ctx context.Context, c Census) (int, error) {
	data, err := r.listDataBackups(ctx, c.folder)
	if err != nil {
		return 0, err
	}

	sets, from := len(data), stemAt(c.since)
	for _, e := range slices.Backward(data) {
		if e.kind() == chain.Full && !e.hasFlag(flagCopyOnly) {
			if base, err := r.readVerifiedManifest(ctx, &e); err != nil {
				return 0, err
			} else if base != nil {
				sets++
			}

			break
		}
	}

	b, objects := &outlineBuilder{reader: r}, r.newFileCursor(ctx, c.folder, from, nil)
	defer objects.stop()

	for e, err := range r.mergeWithLogs(ctx, c.folder, slices.DeleteFunc(data, func(e entry) bool {
		return e.stem < from
	}), from) {
		if err != nil || e.endTime().After(c.until) {
			return sets, err
		}

		if err := b.checkListedFiles(ctx, &e, objects); err == nil {
			sets++
		} else if err := r.reportIfProblem(err); err != nil {
			return 0, err
		}
	}

	return sets, nil
}
