package archive

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// Stray is a backup file without a manifest. Its upload can have ended a moment ago.
//
// The set that adopts it must have its ID, End and Epoch, which the file's header does not all give. The set's other
// members about the term must stay zero unless the epoch is the adopter's own.
type Stray struct {
	// Key is relative to the archive.
	Key      string
	Bytes    int64
	Modified time.Time
	ID       string
	End      time.Time
	Epoch    int64
}

func parseStem(stem string) (Stray, bool) {
	stamp, rest, _ := strings.Cut(stem, "_")
	id, number, _ := strings.Cut(rest, "_")
	end, err := time.Parse(timeLayout, stamp)
	epoch, epochErr := strconv.ParseInt(number, 10, 64)

	return Stray{ID: id, End: end, Epoch: epoch}, err == nil && epochErr == nil && setID.MatchString(id)
}

// Strays lists a database's files without a manifest whose backups ended since a time.
func (a *Archive) Strays(ctx context.Context, d Database, since time.Time) (strays []Stray, err error) {
	folder := d.Folder()
	err = a.newReader().walkSetsAndStrays(ctx, folder, stemAt(since), func(entry, []store.Object) bool {
		return true
	}, func(o store.Object) {
		s, _ := parseStem(stemOfFile(folder, o.Key))
		s.Key = o.Key
		s.Bytes = o.Size
		s.Modified = o.Modified
		strays = append(strays, s)
	})

	return strays, err
}

// walkSetsAndStrays visits the manifests of a folder from a time on, each with its objects, and the objects without a
// manifest, until visit returns false.
func (r *reader) walkSetsAndStrays(
	ctx context.Context,
	folder, from string,
	visit func(entry, []store.Object) bool,
	stray func(store.Object),
) error {
	data, err := r.listDataBackups(ctx, folder)
	if err != nil {
		return err
	}

	objects := r.newFileCursor(ctx, folder, from, stray)
	defer objects.stop()

	for e, err := range r.mergeWithLogs(ctx, folder, slices.DeleteFunc(data, func(e entry) bool {
		return e.stem < from
	}), from) {
		if err != nil {
			return err
		}

		found, err := objects.advanceTo(e.stem)
		if err != nil || !visit(e, found) {
			return err
		}
	}

	_, err = objects.advanceTo(stemAfterAll)

	return err
}

// Writer is an instance manager that believes that it alone writes some databases to an archive.
type Writer struct {
	Run string
	// Epoch is that of its term, or zero for an instance.
	Epoch int64
	// Since is the later of the start of its term and of its process. The time of the last check saves requests.
	Since     time.Time
	Databases []Database
}

// Intruder is an object that another server wrote during a writer's term.
type Intruder struct {
	// Key is relative to the store's prefix.
	Key   string
	Epoch int64
	Time  time.Time
}

// Intruder looks for a term document or a set of another run, in the writer's epoch or a later one (B2). It returns nil
// if there is none. A successor looks the same, so the writer must still have its authority after the call.
func (a *Archive) Intruder(ctx context.Context, w Writer) (*Intruder, error) {
	r := a.newReader()
	foreign := func(run string, epoch int64, at time.Time) bool {
		return run != tagOf(w.Run) && epoch >= w.Epoch && at.After(w.Since)
	}

	names, err := r.listTermNames(ctx)
	if err != nil {
		return nil, err
	}

	for _, n := range names {
		if w.Epoch > 0 && foreign(n.run, n.epoch, n.since) {
			return &Intruder{Key: a.Key(n.key), Epoch: n.epoch, Time: n.since}, nil
		}
	}

	for _, d := range w.Databases {
		for _, kind := range []chain.Kind{chain.Log, chain.Full} {
			for e, err := range r.listEntries(ctx, d.Folder(), kind, stemAt(w.Since)) {
				if err != nil {
					return nil, err
				}

				if foreign(e.run, e.epoch, e.endTime()) {
					return &Intruder{Key: a.Key(e.key), Epoch: e.epoch, Time: e.endTime()}, nil
				}
			}
		}
	}

	return nil, nil
}
