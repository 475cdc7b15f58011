package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// A damage note is an object damaged/FOLDER/STEM_TAG.txt, with which the archive's server tells all readers about
// damage that no listing shows. Only its name is ever read, so a note that is itself damaged or cold still works.
const (
	noteExtension = ".txt"
	// manifestTag is the tag of a note about a manifest. Such a note only makes readers read that manifest.
	manifestTag = "manifest"
	// suspectTag is the tag of a note with which a secondary asks the primary to check a backup.
	suspectTag = "suspect"
)

// notedSet identifies the set that a damage note is about.
type notedSet struct{ folder, stem string }

// damageNotes has the keys of the notes about each set.
type damageNotes map[notedSet][]string

func (s notedSet) noteKey(tag string) string {
	return damageFolder + s.folder + "/" + s.stem + "_" + tag + noteExtension
}

// noteAboutFile returns the set of a file, and the key of the note which says that the stored object does not have the
// file's checksum. The key changes when the object is replaced, and when a mended manifest has another checksum.
func noteAboutFile(file chain.File, stored store.Object) (set notedSet, key string) {
	folder, _, _ := strings.Cut(strings.TrimPrefix(file.Key, dataFolder), "/")
	set = notedSet{folder: folder, stem: stemOfFile(folder, file.Key)}

	return set, set.noteKey(hashTagOf(fmt.Sprintln(file.Key, file.SHA256, stored.Size, stored.Modified.UnixNano())))
}

// parseNoteKey returns the set that a damage note is about, and whether the key is that of such a note.
func parseNoteKey(key string) (notedSet, bool) {
	folder, name, _ := strings.Cut(strings.TrimPrefix(key, damageFolder), "/")
	stem := name[:max(0, strings.LastIndexByte(name, '_'))]
	_, isStem := parseStem(stem)

	return notedSet{folder: folder, stem: stem}, isStem && strings.HasSuffix(name, noteExtension)
}

// listDamageNotes lists the archive's damage notes. The result is cached.
func (r *reader) listDamageNotes(ctx context.Context) (damageNotes, error) {
	r.notesLock <- struct{}{}
	defer func() { <-r.notesLock }()

	if r.cachedNotes != nil {
		return r.cachedNotes, nil
	}

	notes := damageNotes{}
	for object, err := range r.listAsStored(ctx, store.Query{Prefix: damageFolder}) {
		if err != nil {
			return nil, err
		}

		if set, ok := parseNoteKey(object.Key); ok {
			notes[set] = append(notes[set], object.Key)
		}
	}

	r.cachedNotes = notes

	return notes, nil
}

// withNotes returns a view of the archive whose readers take these damage notes, and so list none.
func (a *Archive) withNotes(notes damageNotes) *Archive {
	view := *a
	view.knownNotes = notes

	return &view
}

// checkNotNoted returns a [*Problem] if a damage note says that the stored object of a file is damaged.
func (r *reader) checkNotNoted(ctx context.Context, file chain.File, stored store.Object) error {
	notes, err := r.listDamageNotes(ctx)

	set, key := noteAboutFile(file, stored)
	if err != nil || !slices.Contains(notes[set], key) {
		return err
	}

	return r.newProblem(
		file.Key,
		fmt.Errorf("a restore has found it damaged; put it back from an earlier object version or a copy "+
			"of the bucket, or, if it is whole, delete the note %s", r.Key(key)),
	)
}

// A manifest is written right after its files. One that the store dates much later has probably been replaced. A store
// can date a file by the start of its upload, so the delay that is normal grows with the size.
const (
	normalManifestDelay = 5 * time.Second
	slowBytesPerSecond  = 1 << 20
)

// mayBeUnreadable reports whether a listing shows that a set's manifest is cold, or was written again.
func (e *listedSet) mayBeUnreadable(file store.Object) bool {
	uploadTime := time.Duration(e.bytes/slowBytesPerSecond) * time.Second

	return e.manifestIsCold || time.UnixMilli(e.manifestDate).Sub(file.Modified) > normalManifestDelay+uploadTime
}

// checkIfDoubtful returns a [*Problem] if a set cannot be used although the listing shows its files. It sends requests
// only for a set that has a damage note, or whose manifest looks wrong in the listing.
func (b *outlineBuilder) checkIfDoubtful(ctx context.Context, set *listedSet, files []store.Object) error {
	notes, err := b.listDamageNotes(ctx)
	if err != nil {
		return err
	}

	if len(notes[notedSet{folder: set.folder, stem: set.stem}]) > 0 || set.manifestIsEmpty {
		return b.verifySet(ctx, set)
	}

	// In a copy of an archive, or in one that was fetched from an archive tier, every manifest can look wrong.
	if b.needlessDoubts >= extraSetsToExamine || !slices.ContainsFunc(files, set.mayBeUnreadable) {
		return nil
	}

	if _, err = b.readSet(ctx, set); err == nil {
		b.needlessDoubts++
	}

	return err
}

// verifySet asks for the manifest and the files of a set by name, and returns a [*Problem] if one cannot be used.
func (r *reader) verifySet(ctx context.Context, listed *listedSet) error {
	set, err := r.readSet(ctx, listed)
	if err != nil {
		return err
	}

	return r.verifyFiles(ctx, set.Files)
}

// examineNotedSet returns why a set with a damage note cannot be used, if it cannot. The note is obsolete if the set
// is whole again, or has been deleted. If downloadInto is not nil, a download of the files adds to these findings.
func (r *reader) examineNotedSet(
	ctx context.Context,
	noted notedSet,
	downloadInto *Findings,
) (_ *Problem, isObsolete bool, _ error) {
	for _, kind := range []chain.Kind{chain.Log, chain.Full} {
		query := store.Query{Prefix: kindFolder(noted.folder, kind) + noted.stem + "_"}
		for manifest, err := range r.listSorted(ctx, query) {
			if err != nil {
				return nil, false, err
			}

			listed, err := parseManifestKey(manifest.Key)
			if err != nil {
				continue
			}

			err = r.verifySet(ctx, &listed)
			if problem, ok := errors.AsType[*Problem](err); ok {
				return problem, false, nil
			}

			if err == nil && downloadInto != nil {
				err = r.checkSuspectedSet(ctx, &listed, downloadInto)
			}

			return nil, err == nil, err
		}
	}

	// While a file is left, its manifest can come back.
	for _, err := range r.listSorted(ctx, store.Query{Prefix: dataPrefix(noted.folder, noted.stem) + "."}) {
		return nil, false, err
	}

	return nil, true, nil
}

// appendSmallObjectProblems adds the problems of archive.json and of the server sets. They leave no hole in a timeline,
// but a recovery needs them.
func (a *Archive) appendSmallObjectProblems(
	ctx context.Context,
	problems []*Problem,
	saved SavedCertificates,
) ([]*Problem, error) {
	r := a.newReader()

	_, err := a.readInfo(ctx)
	if err := r.reportIfProblem(err); err != nil {
		return nil, err
	}

	// The retention can have deleted a set since it was listed.
	for _, set := range saved.sets {
		if set.problem != nil && !errors.Is(set.problem, store.ErrNotFound) {
			r.reportProblem(set.problem)
		}
	}

	return append(problems, r.sortedProblems()...), nil
}
