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

// listSets yields sets of a folder in the order of time, without reading their manifests. It yields the log backups if
// kind is Log, and otherwise both the full and the differential backups. It begins after startName, or at the first set
// if that is "". A name that it cannot parse is reported as a problem.
func (r *reader) listSets(
	ctx context.Context,
	folder string,
	kind chain.Kind,
	startName string,
) iter.Seq2[listedSet, error] {
	query := store.Query{Prefix: kindFolder(folder, kind)}
	if startName != "" {
		query.StartAfter = query.Prefix + startName
	}

	return func(yield func(listedSet, error) bool) {
		for object, err := range r.listSorted(ctx, query) {
			if err != nil {
				yield(listedSet{}, err)
				return
			}

			set, err := parseManifestKey(object.Key)
			if err != nil {
				r.reportProblem(r.newProblem(object.Key, err))
				continue
			}

			set.manifestDate = object.Modified.UnixMilli()
			set.manifestIsEmpty = object.Size == 0
			set.manifestIsCold = object.Cold

			if !yield(set, nil) {
				return
			}
		}
	}
}

// listDataBackups returns the full and differential sets of a folder, in the order of time.
func (r *reader) listDataBackups(ctx context.Context, folder string) (all []listedSet, err error) {
	for set, err := range r.listSets(ctx, folder, chain.Full, "") {
		if err != nil {
			return nil, err
		}

		all = append(all, set)
	}

	return all, nil
}

// listLogsMergedWith lists the log backups of a folder, and yields them together with the given full and differential
// backups, all in the order of time. The listing begins after startName, or at the first log backup if that is "".
func (r *reader) listLogsMergedWith(
	ctx context.Context,
	folder string,
	dataBackups []listedSet,
	startName string,
) iter.Seq2[listedSet, error] {
	return func(yield func(listedSet, error) bool) {
		for log, err := range r.listSets(ctx, folder, chain.Log, startName) {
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

// stemOfFile returns the part END_ID_EPOCH of a backup file's name, which the file shares with its manifest. It returns
// "" if the key is not that of a backup file in the folder.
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
	// coldFilesAreReadable is whether the last file in an archive tier that was verified can be read. It
	// is nil before the first.
	coldFilesAreReadable *bool

	// head is the next object of the listing, unless that has ended.
	head     store.Object
	headStem string
	ended    bool
	// current has the objects of the stem that was asked for last.
	current     []store.Object
	currentStem string
}

// newFileCursor returns a cursor over the backup files of a folder, which begins after startName unless that is "". The
// cursor calls onStray, which can be nil, for each file that it passes without being asked for it. The caller must call
// the cursor's stop function.
func (r *reader) newFileCursor(ctx context.Context, folder, startName string, onStray func(store.Object)) *fileCursor {
	query := store.Query{Prefix: dataFolder + folder + "/"}
	if startName != "" {
		query.StartAfter = dataPrefix(folder, startName)
	}

	cursor := &fileCursor{archive: r.Archive, folder: folder, onStray: onStray}
	cursor.verify = func(file store.Object) error {
		return r.verifyFile(ctx, chain.File{Key: file.Key, Bytes: file.Size})
	}
	cursor.next, cursor.stop = iter.Pull2(r.listSorted(ctx, query))

	return cursor
}

// stemAfterAll is a stem above all others.
const stemAfterAll = "~"

var errInArchiveTier = errors.New("it is in an archive tier")

// readableFilesOf advances the cursor to the set whose names begin with stem, and returns its files. It returns a
// [*Problem] if one of them is in the store's archive tier, and cannot be read.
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
		if f.coldFilesAreReadable == nil || !isLog {
			err := f.verify(file)
			if err != nil && store.ReasonOf(err) != store.ReasonArchived {
				return nil, err
			}

			f.coldFilesAreReadable = new(err == nil)
		}

		if !*f.coldFilesAreReadable {
			return nil, f.archive.newProblem(file.Key, errInArchiveTier)
		}
	}

	return files, nil
}

// advanceTo returns the files of the set whose names begin with stem, and moves the cursor past them. Files that it
// skips on the way go to onStray. The cursor only moves forward, so calls must come in the order of the names. The next
// call reuses the slice.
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
