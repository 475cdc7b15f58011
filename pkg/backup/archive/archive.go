package archive

import (
	"context"
	_ "embed" // for the guide
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// FormatVersion is the format that this release writes, and the highest that it reads.
const FormatVersion = 1

const maxInfoBytes = 64 << 10

//go:embed RESTORE.txt
var guide []byte

// Info says who created an archive. As JSON it is archive.json.
type Info struct {
	FormatVersion int    `json:"formatVersion"`
	ID            string `json:"id"`
	// Kind, Namespace, Name and UID are those of the Kubernetes object.
	Kind      string    `json:"kind,omitempty"`
	Namespace string    `json:"namespace,omitempty"`
	Name      string    `json:"name,omitempty"`
	UID       string    `json:"uid,omitempty"`
	Created   time.Time `json:"created,omitzero"`
	// Release is the version of kubectl-mssql.
	Release string `json:"release,omitempty"`

	lacksChecksum bool
}

// Archive is the history of one server in a store. It keeps no state between calls, and is safe for concurrent use.
type Archive struct {
	store store.Store
	info  Info
	// knownNotes is set only in a view whose readers need not list the damage notes.
	knownNotes damageNotes
}

// Info returns archive.json. If that object is missing or damaged, only the ID is set.
func (a *Archive) Info() Info { return a.info }

// Create opens an archive for writing. It writes archive.json and RESTORE.txt where they are missing. If an archive
// has lost its archive.json, its oldest objects say when it was created.
func Create(ctx context.Context, objectStore store.Store, info Info) (*Archive, error) {
	archive, loadErr := loadArchive(ctx, objectStore, info.ID)
	if loadErr != nil && !isDamage(loadErr) {
		return nil, loadErr
	}

	// An archive.json in an archive tier is not lost.
	if loadErr != nil && store.ReasonOf(loadErr) != store.ReasonArchived {
		var err error
		if info.Created, err = archive.estimateCreation(ctx, info.Created); err != nil {
			return nil, err
		}

		info.FormatVersion = FormatVersion
		archive.info = info
	}

	return archive.putMissingObjects(ctx, loadErr)
}

// Reopen is [Create] for a server that has kept the [Archive.Info] of an earlier call.
func Reopen(ctx context.Context, objectStore store.Store, original Info) (*Archive, error) {
	archive, loadErr := loadArchive(ctx, objectStore, original.ID)
	if loadErr != nil && !isDamage(loadErr) {
		return nil, loadErr
	}

	archive.info = original

	return archive.putMissingObjects(ctx, loadErr)
}

// putMissingObjects writes archive.json and RESTORE.txt where they are missing, and returns the archive. An object that
// is damaged or cold, or that another replica has just written, must not stop the backups.
func (a *Archive) putMissingObjects(ctx context.Context, loadErr error) (*Archive, error) {
	if errors.Is(loadErr, store.ErrNotFound) {
		if err := putJSON(ctx, a, infoKey, maxInfoBytes, a.info); !isStored(err) {
			return nil, err
		}
	}

	if err := a.putOnce(ctx, guideKey, guide); !isStored(err) {
		return nil, err
	}

	return a, nil
}

// Open opens an archive and writes nothing. The error matches [store.ErrNotFound] if the archive has no object. A
// missing or damaged archive.json is no failure, because it must not stand in the way of a restore.
func Open(ctx context.Context, objectStore store.Store, id string) (*Archive, error) {
	archive, err := loadArchive(ctx, objectStore, id)
	if err == nil {
		return archive, nil
	}

	if !isDamage(err) {
		return nil, err
	}

	// One object with any of these prefixes proves that the archive exists.
	for _, prefix := range []string{infoKey, setsFolder, termsFolder, dataFolder, serverFolder} {
		for _, err := range archive.listSorted(ctx, store.Query{Prefix: prefix}) {
			if err != nil {
				return nil, err
			}

			return archive, nil
		}
	}

	return nil, &store.Error{
		Reason:  store.ReasonNotFound,
		Message: fmt.Sprintf("the store has no archive %s under that prefix", id),
		Remedy:  "the plugin's backup list shows the archives of a store",
	}
}

// loadArchive reads archive.json. If that fails, it returns the error together with an archive that knows only its ID.
func loadArchive(ctx context.Context, objectStore store.Store, id string) (*Archive, error) {
	if err := CheckID(id); err != nil {
		return nil, err
	}

	a := &Archive{store: objectStore, info: Info{ID: id}}
	info, err := a.readInfo(ctx)
	if err == nil {
		info.ID = id // The folder can have been copied under another name.
		a.info = info
	}

	return a, err
}

// isDamage reports whether an error says that an object is missing or unreadable. A newer format is no damage.
func isDamage(err error) bool {
	_, problem := errors.AsType[*Problem](err)
	_, newer := errors.AsType[*NewerFormat](err)

	return problem && !newer
}

// Summary describes an archive in a store.
type Summary struct {
	// Info has a Created that is not after Oldest, because archive.json can be damaged, or have been written again.
	Info
	// Databases counts every name and family, also those that have backup files and no manifest.
	Databases int
	// Oldest and Newest are the times of its first and its last backup.
	Oldest, Newest time.Time
	// UserDatabases is Databases without the system databases, and UserFolders has their folders.
	UserDatabases int
	UserFolders   []string
	// Err is set for an archive that this release cannot read.
	Err error
}

// List returns the archives under a store's prefix, in the order of their IDs.
func List(ctx context.Context, objectStore store.Store) ([]Summary, error) {
	return ListSome(ctx, objectStore, func(string) bool { return true })
}

// ListSome summarizes the archives in a store for whose ID isWanted returns true, in the order of their IDs. It does
// not read the others. An archive of a newer format is listed with only its ID and an error.
func ListSome(ctx context.Context, objectStore store.Store, isWanted func(id string) bool) ([]Summary, error) {
	var summaries []Summary
	for folder, err := range objectStore.List(ctx, store.Query{Folders: true}) {
		if err != nil {
			return nil, err
		}

		id := strings.TrimSuffix(folder.Key, "/")
		if CheckID(id) != nil || !isWanted(id) {
			continue
		}

		archive, err := Open(ctx, objectStore, id)
		if _, newer := errors.AsType[*NewerFormat](err); newer {
			summaries = append(summaries, Summary{Info: Info{ID: id}, Err: err})
			continue
		}

		if errors.Is(err, store.ErrNotFound) {
			continue
		}

		if err != nil {
			return nil, err
		}

		summary, err := archive.summarize(ctx)
		if err != nil {
			return nil, err
		}

		summaries = append(summaries, summary)
	}

	return summaries, nil
}

// summarize describes the archive from listings alone.
func (a *Archive) summarize(ctx context.Context) (Summary, error) {
	summary := Summary{Info: a.info}

	databases, err := a.newReader().listAllFolderEnds(ctx)
	if err != nil {
		return Summary{}, err
	}

	for _, ends := range databases {
		summary.addDatabase(ends.last.folder, ends.first.finishTime(), ends.last.finishTime())
	}

	// A database that has lost its manifests still shows that the archive had data.
	folders, err := a.listFolders(ctx, dataFolder)
	if err != nil {
		return Summary{}, err
	}

	for _, folder := range folders {
		if slices.Contains(summary.UserFolders, folder) || isSystemDatabaseFolder(folder) {
			continue
		}

		files, err := a.listFilesBetween(ctx, folder, time.Time{}, time.Time{})
		if err != nil {
			return Summary{}, err
		}

		if len(files) > 0 {
			summary.addDatabase(folder, files[0].End, files[len(files)-1].End)
		}
	}

	if summary.Databases > 0 && summary.Created.After(summary.Oldest) {
		summary.Created = summary.Oldest
	}

	return summary, nil
}

func (s *Summary) addDatabase(folder string, first, last time.Time) {
	if s.Databases == 0 || first.Before(s.Oldest) {
		s.Oldest = first
	}

	s.Newest = laterOf(s.Newest, last)
	s.Databases++

	if !isSystemDatabaseFolder(folder) {
		s.UserDatabases++
		s.UserFolders = append(s.UserFolders, folder)
	}
}

func isSystemDatabaseFolder(folder string) bool {
	return slices.ContainsFunc(systemDatabases, func(name string) bool {
		return strings.HasPrefix(folder, namePrefix(name))
	})
}

func laterOf(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}

	return a
}
