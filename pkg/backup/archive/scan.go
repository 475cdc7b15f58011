package archive

import (
	"context"
	"errors"
	"iter"
	"path"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// listEntries lists the logs of a folder, or its other sets, from a stem or a time on. It reports names that
// it cannot read.
func (r *reader) listEntries(ctx context.Context, folder string, kind chain.Kind, from string) iter.Seq2[entry, error] {
	q := store.Query{Prefix: kindFolder(folder, kind)}
	if from != "" {
		q.StartAfter = q.Prefix + from
	}

	return func(yield func(entry, error) bool) {
		for o, err := range r.listSorted(ctx, q) {
			if err != nil {
				yield(entry{}, err)
				return
			}

			e, err := parseEntry(o.Key)
			if err != nil {
				r.reportProblem(r.newProblem(o.Key, err))
			} else if !yield(e, nil) {
				return
			}
		}
	}
}

// listDataBackups returns the full and differential sets of a folder, in the order of time.
func (r *reader) listDataBackups(ctx context.Context, folder string) (all []entry, err error) {
	for e, err := range r.listEntries(ctx, folder, chain.Full, "") {
		if err != nil {
			return nil, err
		}

		all = append(all, e)
	}

	return all, nil
}

// mergeWithLogs yields data and the logs from a stem or a time on, in the order of their stems.
func (r *reader) mergeWithLogs(ctx context.Context, folder string, data []entry, from string) iter.Seq2[entry, error] {
	return func(yield func(entry, error) bool) {
		for e, err := range r.listEntries(ctx, folder, chain.Log, from) {
			for ; err == nil && len(data) > 0 && data[0].stem <= e.stem; data = data[1:] {
				if !yield(data[0], nil) {
					return
				}
			}

			if !yield(e, err) || err != nil {
				return
			}
		}

		for _, e := range data {
			if !yield(e, nil) {
				return
			}
		}
	}
}

// stemOfFile returns the stem of the set that an object below data/ belongs to, or "" if it is not named as one.
func stemOfFile(folder, key string) string {
	name := path.Base(key)
	if len(name) <= len(timeLayout) {
		return ""
	}

	rest, _, _ := strings.Cut(name[len(timeLayout):], ".")

	stem := name[:len(timeLayout)+len(rest)]
	if _, ok := parseStem(stem); !ok || !strings.HasPrefix(key, dataPrefix(folder, stem)+".") {
		return ""
	}

	return stem
}

// fileCursor walks the objects of a folder below data/ beside its manifests. Both are in the order of their stems.
type fileCursor struct {
	archive *Archive
	folder  string
	next    func() (store.Object, error, bool)
	stop    func()
	// onStray is called for each object that no manifest has. It can be nil.
	onStray func(store.Object)
	// verify asks the store about one object, and readable is its last answer about a cold one, or nil.
	verify   func(store.Object) error
	readable *bool

	head     store.Object
	headStem string
	ended    bool
	// current has the objects of the stem that was asked for last.
	current     []store.Object
	currentStem string
}

func (r *reader) newFileCursor(ctx context.Context, folder, from string, stray func(store.Object)) *fileCursor {
	q := store.Query{Prefix: dataFolder + folder + "/"}
	if from != "" {
		q.StartAfter = dataPrefix(folder, from)
	}

	f := &fileCursor{archive: r.Archive, folder: folder, onStray: stray}
	f.verify = func(o store.Object) error { return r.verifyFile(ctx, chain.File{Key: o.Key, Bytes: o.Size}) }
	f.next, f.stop = iter.Pull2(r.listSorted(ctx, q))

	return f
}

// stemAfterAll is a stem above all others.
const stemAfterAll = "~"

var errInArchiveTier = errors.New("it is in an archive tier")

// readableFilesOf is like listed, and returns a [*Problem] for an object in an archive tier. Only a request tells whether one was
// made readable again. To save requests, logs share the answer for the data backup before them.
func (f *fileCursor) readableFilesOf(stem string) ([]store.Object, error) {
	found, err := f.advanceTo(stem)
	for _, o := range found {
		if o.Cold && (f.readable == nil || !strings.HasSuffix(o.Key, fileExtension(chain.Log))) {
			err := f.verify(o)
			if err != nil && store.ReasonOf(err) != store.ReasonArchived {
				return nil, err
			}

			f.readable = new(err == nil)
		}

		if o.Cold && !*f.readable {
			return nil, f.archive.newProblem(o.Key, errInArchiveTier)
		}
	}

	return found, err
}

// advanceTo returns the objects of a stem that is not below the last one. The next call reuses the slice.
func (f *fileCursor) advanceTo(stem string) ([]store.Object, error) {
	if stem == f.currentStem {
		return f.current, nil
	}

	f.current = f.current[:0]
	f.currentStem = stem
	for !f.ended && f.headStem <= stem {
		if f.headStem == stem {
			f.current = append(f.current, f.head)
		} else if f.headStem != "" && f.onStray != nil {
			f.onStray(f.head)
		}

		o, err, more := f.next()
		if err != nil {
			return nil, err
		}

		f.head, f.headStem, f.ended = o, stemOfFile(f.folder, o.Key), !more
	}

	return f.current, nil
}
