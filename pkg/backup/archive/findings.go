package archive

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

const noteText = "kubectl-mssql has found signs of damage in the backup with this name.\n" +
	"It deletes this note when the backup is whole again. If the note is wrong, delete it.\n"

// Findings is the damage that one process has found in its own store. A finding counts for that process at once, and
// for all others when [Archive.ReviewDamage] has written its note. It is safe for concurrent use.
type Findings struct {
	// OnFinding is called after each new finding.
	OnFinding func()

	mu sync.Mutex
	// states is by the store's key of the note.
	states map[string]noteState
}

type noteState int

const (
	noteUnknown noteState = iota
	noteUnwritten
	noteWritten
	// noteUndeletable is an obsolete note that the store has refused to delete.
	noteUndeletable
)

// AddFile records that the stored object of a file does not have the file's checksum. The file's key is the store's.
func (f *Findings) AddFile(file chain.File, stored store.Object) {
	var archiveID string
	archiveID, file.Key, _ = strings.Cut(file.Key, "/")

	if set, key := noteAboutFile(file, stored); set.stem != "" {
		f.add(archiveID + "/" + key)
	}
}

// Suspect has the next review download the backup to which a file belongs, because another server has received that
// file damaged. The key is the store's.
func (f *Findings) Suspect(key string) {
	archiveID, fileKey, _ := strings.Cut(key, "/")

	if set, _ := noteAboutFile(chain.File{Key: fileKey}, store.Object{}); set.stem != "" {
		f.add(archiveID + "/" + set.noteKey(suspectTag))
	}
}

func (f *Findings) add(key string) {
	if f.setState(key, noteUnwritten) {
		f.OnFinding()
	}
}

// setState records the state of a note, and reports whether there was room for it.
func (f *Findings) setState(key string, state noteState) bool {
	f.mu.Lock()
	defer f.mu.Unlock()

	if f.states == nil {
		f.states = map[string]noteState{}
	}

	hasRoom := len(f.states) < maxProblems || f.states[key] != noteUnknown
	if hasRoom {
		f.states[key] = state
	}

	return hasRoom
}

func (f *Findings) stateOf(key string) noteState {
	f.mu.Lock()
	defer f.mu.Unlock()

	return f.states[key]
}

func (f *Findings) forgetIf(isObsolete func(key string, state noteState) bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	maps.DeleteFunc(f.states, isObsolete)
}

func (f *Findings) forget(key string) {
	f.forgetIf(func(other string, _ noteState) bool { return other == key })
}

// unwrittenBelow returns the keys of the notes with a prefix that are still to be written.
func (f *Findings) unwrittenBelow(prefix string) (keys []string) {
	f.mu.Lock()
	defer f.mu.Unlock()

	for _, key := range slices.Sorted(maps.Keys(f.states)) {
		if f.states[key] == noteUnwritten && strings.HasPrefix(key, prefix) {
			keys = append(keys, key)
		}
	}

	return keys
}

// Watch returns a store whose listings of damage notes include those that are still to be written, and that adds each
// damaged manifest which is read through it to the findings.
func (f *Findings) Watch(objectStore store.Store) store.Store {
	return watchedStore{Store: objectStore, findings: f}
}

type watchedStore struct {
	store.Store
	findings *Findings
}

func (s watchedStore) List(ctx context.Context, query store.Query) iter.Seq2[store.Object, error] {
	if _, folder, _ := strings.Cut(query.Prefix, "/"); folder != damageFolder {
		return s.Store.List(ctx, query)
	}

	return func(yield func(store.Object, error) bool) {
		for _, key := range s.findings.unwrittenBelow(query.Prefix) {
			if !yield(store.Object{Key: key}, nil) {
				return
			}
		}

		s.Store.List(ctx, query)(yield)
	}
}

func (s watchedStore) Get(ctx context.Context, key string, limit int64) ([]byte, error) {
	data, err := s.Store.Get(ctx, key, limit)
	archiveID, relativeKey, _ := strings.Cut(key, "/")

	// An empty manifest needs no note, because each listing shows it.
	listed, nameErr := parseManifestKey(relativeKey)
	if err != nil || nameErr != nil || len(data) == 0 {
		return data, err
	}

	archive := &Archive{info: Info{ID: archiveID}}
	note := archive.Key(notedSet{folder: listed.folder, stem: listed.stem}.noteKey(manifestTag))

	if _, err := archive.decodeSet(&listed, data); isDamage(err) && s.findings.stateOf(note) == noteUnknown {
		s.findings.add(note)
	}

	return data, nil
}

// DamageReview is the result of [Archive.ReviewDamage].
type DamageReview struct {
	// Problems are the objects that make the noted backups unusable, in the order of their keys.
	Problems []*Problem
	// WriteErr is why a note is not in the store yet.
	WriteErr error
	// AwaitsOwner is true if the archive's owner has yet to check a backup that a secondary suspects.
	AwaitsOwner bool
}

// ReviewDamage examines each backup that has a damage note. It writes the notes of new findings, and deletes those of
// backups that are whole again or gone. Without any note it takes one request. The archive's store must come from
// [Findings.Watch]. isOwner is true for a primary or an instance, and only their findings count for other readers.
func (a *Archive) ReviewDamage(ctx context.Context, findings *Findings, isOwner bool) (DamageReview, error) {
	if !isOwner {
		if err := a.reportSuspicions(ctx, findings); err != nil {
			return DamageReview{}, err
		}
	}

	r := a.newReader()

	notes, err := r.listDamageNotes(ctx)
	if err != nil {
		return DamageReview{}, err
	}

	// A person can have deleted a note.
	findings.forgetIf(func(key string, state noteState) bool {
		relativeKey := strings.TrimPrefix(key, a.Key(""))
		set, _ := parseNoteKey(relativeKey)

		return state != noteUnwritten && !slices.Contains(notes[set], relativeKey)
	})

	byName := func(x, y notedSet) int { return cmp.Or(cmp.Compare(x.folder, y.folder), cmp.Compare(x.stem, y.stem)) }

	var review DamageReview
	for _, set := range slices.SortedFunc(maps.Keys(notes), byName) {
		var downloadInto *Findings

		// A note that a lock keeps in the store must not cause a download at each review.
		isSuspected := slices.Contains(notes[set], set.noteKey(suspectTag))
		wasChecked := findings.stateOf(a.Key(set.noteKey(suspectTag))) == noteUndeletable

		if isSuspected && isOwner && !wasChecked {
			downloadInto = findings
		}

		problem, isObsolete, err := r.examineNotedSet(ctx, set, downloadInto)
		if err != nil {
			return DamageReview{}, err
		}

		if problem != nil {
			r.reportProblem(problem)
		}

		if !isOwner {
			review.AwaitsOwner = review.AwaitsOwner || isSuspected
			continue
		}

		for _, key := range notes[set] {
			if isObsolete {
				a.deleteNote(ctx, findings, key)
			} else if review.WriteErr == nil {
				review.WriteErr = a.writeNote(ctx, findings, key)
			}
		}
	}

	review.Problems = r.sortedProblems()

	return review, nil
}

// writeNote writes the note of a new finding. It does nothing for any other note.
func (a *Archive) writeNote(ctx context.Context, findings *Findings, key string) error {
	if findings.stateOf(a.Key(key)) != noteUnwritten {
		return nil
	}

	if err := a.putOnce(ctx, key, []byte(noteText)); !isStored(err) {
		return err
	}

	findings.setState(a.Key(key), noteWritten)

	return nil
}

// deleteNote deletes an obsolete note. Such a note does no harm, so a delete that is refused is not repeated.
func (a *Archive) deleteNote(ctx context.Context, findings *Findings, key string) {
	key = a.Key(key)

	switch findings.stateOf(key) {
	case noteUndeletable:
		return
	case noteWritten, noteUnknown:
		if isRefusedForGood(a.store.Delete(ctx, key)) {
			findings.setState(key, noteUndeletable)
			return
		}
	case noteUnwritten:
	}

	findings.forget(key)
}
