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

// listEntries yields the log backups of a folder if kind is Log, and otherwise its full and differential backups. It
// begins at from, which is a stem, a formatted time or "". A name that it cannot parse is reported as a problem.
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

// mergeWithLogs lists the log backups of a folder, and yields them merged with the given data backups, in the order of
// their stems. The listing begins at from, which is a stem, a formatted time or "".
func (r *reader) mergeWithLogs(
	ctx context.Context,
	folder string,
	dataBackups []entry,
	from string,
) iter.Seq2[entry, error] {
	return func(yield func(entry, error) bool) {
		for log, err := range r.listEntries(ctx, folder, chain.Log, from) {
			if err != nil {
				yield(log, err)
				return
			}

			for len(dataBackups) > 0 && dataBackups[0].stem <= log.stem {
				if !yield(dataBackups[0], nil) {
					return
				}

				dataBackups = dataBackups[1:]
			}

			if !yield(log, nil) {
				return
			}
		}

		for _, dataBackup := range dataBackups {
			if !yield(dataBackup, nil) {
				return
			}
		}
	}
}

// stemOfFile returns the stem of the set that an object below data/ belongs to, or "" if it is not named
// as a set's file.
func stemOfFile(folder, key string) string {
	name := path.Base(key)
	if len(name) <= len(timeLayout) {
		return ""
	}

	// The time has a dot of its own, so the extension begins at the first dot after it.
	idAndEpoch, _, _ := strings.Cut(name[len(timeLayout):], ".")

	stem := name[:len(timeLayout)+len(idAndEpoch)]
	if _, ok := parseStem(stem); !ok || !strings.HasPrefix(key, dataPrefix(folder, stem)+".") {
		return ""
	}

	return stem
}

// fileCursor moves through the listing of a folder's backup files while its caller moves through the listing of the
// manifests. Both are in the order of their stems, so the files of each set are found without a request for each set.
type fileCursor struct {
	archive *Archive
	folder  string
	next    func() (store.Object, error, bool)
	stop    func()
	// onStray is called for each file that the cursor passes without being asked for its stem. It can be nil.
	onStray func(store.Object)
	// verify asks the store about one object.
	verify func(store.Object) error
	// readable is whether the last file in an archive tier that was verified can be read. It is nil before the first.
	readable *bool

	// head is the next object of the listing, unless that has ended.
	head     store.Object
	headStem string
	ended    bool
	// current has the objects of the stem that was asked for last.
	current     []store.Object
	currentStem string
}

// newFileCursor returns a cursor over the files of a folder, from a stem or a formatted time on. The caller must call
// its stop function.
func (r *reader) newFileCursor(ctx context.Context, folder, from string, onStray func(store.Object)) *fileCursor {
	query := store.Query{Prefix: dataFolder + folder + "/"}
	if from != "" {
		query.StartAfter = dataPrefix(folder, from)
	}

	cursor := &fileCursor{archive: r.Archive, folder: folder, onStray: onStray}
	cursor.verify = func(o store.Object) error { return r.verifyFile(ctx, chain.File{Key: o.Key, Bytes: o.Size}) }
	cursor.next, cursor.stop = iter.Pull2(r.listSorted(ctx, query))

	return cursor
}

// stemAfterAll is a stem above all others.
const stemAfterAll = "~"

var errInArchiveTier = errors.New("it is in an archive tier")

// readableFilesOf is like advanceTo, but returns a [*Problem] for a file in an archive tier that cannot be read.
func (f *fileCursor) readableFilesOf(stem string) ([]store.Object, error) {
	files, err := f.advanceTo(stem)
	if err != nil {
		return nil, err
	}

	for _, file := range files {
		if !file.Cold {
			continue
		}

		// Only a request tells whether the file was made readable again. To save requests, log backups share the result
		// of the data backup before them.
		isLog := strings.HasSuffix(file.Key, fileExtension(chain.Log))
		if f.readable == nil || !isLog {
			err := f.verify(file)
			if err != nil && store.ReasonOf(err) != store.ReasonArchived {
				return nil, err
			}

			f.readable = new(err == nil)
		}

		if !*f.readable {
			return nil, f.archive.newProblem(file.Key, errInArchiveTier)
		}
	}

	return files, nil
}

// advanceTo moves the cursor past a stem and returns the files of that stem. The stem must not be below that of the
// previous call. The next call reuses the slice.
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

		object, err, more := f.next()
		if err != nil {
			return nil, err
		}

		f.head = object
		f.headStem = stemOfFile(f.folder, object.Key)
		f.ended = !more
	}

	return f.current, nil
}
