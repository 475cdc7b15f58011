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
}

// Archive is the history of one server in a store. It keeps no state between calls, and is safe for concurrent use.
type Archive struct {
	store store.Store
	info  Info
}

// Info returns archive.json. If that object is missing or damaged, only the ID is set.
func (a *Archive) Info() Info { return a.info }

// Create opens an archive for writing. It writes archive.json and RESTORE.txt where they are missing.
func Create(ctx context.Context, s store.Store, info Info) (*Archive, error) {
	a, err := loadArchive(ctx, s, info.ID)
	if errors.Is(err, store.ErrNotFound) {
		info.FormatVersion = FormatVersion
		info.Created = info.Created.UTC()
		a.info = info
		err = putJSON(ctx, a, infoKey, maxInfoBytes, info)
	}

	if err != nil && !errors.Is(err, ErrExists) && !isDamage(err) {
		return nil, err
	}

	if err := a.putOnce(ctx, guideKey, guide); err != nil && !errors.Is(err, ErrExists) {
		return nil, err
	}

	return a, nil
}

// Open opens an archive and writes nothing. The error matches [store.ErrNotFound] if the archive has no object. A
// missing or damaged archive.json is no failure, because it must not stand in the way of a restore.
func Open(ctx context.Context, s store.Store, id string) (*Archive, error) {
	a, err := loadArchive(ctx, s, id)
	if err == nil {
		return a, nil
	}

	if !isDamage(err) {
		return nil, err
	}

	for _, folder := range []string{infoKey, setsFolder, termsFolder} {
		for _, err := range a.listSorted(ctx, store.Query{Prefix: folder}) {
			if err != nil {
				return nil, err
			}

			return a, nil
		}
	}

	return nil, &store.Error{
		Reason:  store.ReasonNotFound,
		Message: fmt.Sprintf("the store has no archive %s under that prefix", id),
		Remedy:  "the plugin's backup list shows the archives of a store",
	}
}

func loadArchive(ctx context.Context, s store.Store, id string) (*Archive, error) {
	if err := CheckID(id); err != nil {
		return nil, err
	}

	a := &Archive{store: s, info: Info{ID: id}}
	info, err := getJSON[Info](ctx, a, infoKey, maxInfoBytes)
	if err == nil {
		info.ID = id // The folder can have been copied under another name.
		a.info = info
	}

	return a, err
}

// isDamage reports whether an object is missing or unreadable, and not just of a newer format.
func isDamage(err error) bool {
	_, problem := errors.AsType[*Problem](err)
	_, newer := errors.AsType[*NewerFormat](err)

	return problem && !newer
}

// Summary describes an archive in a store.
type Summary struct {
	Info
	// Databases counts every name and family, and Newest is the finish of the newest set.
	Databases int
	Newest    time.Time
	// UserDatabases is Databases without the system databases.
	UserDatabases int
	// Err is set for an archive that this release cannot read.
	Err error
}

// List returns the archives under a store's prefix, in the order of their IDs.
func List(ctx context.Context, s store.Store) ([]Summary, error) {
	return ListSome(ctx, s, func(string) bool { return true })
}

// ListSome is [List] for the archives whose ID is wanted. It does not read the others.
func ListSome(ctx context.Context, s store.Store, wanted func(id string) bool) (all []Summary, err error) {
	for o, err := range s.List(ctx, store.Query{Folders: true}) {
		if err != nil {
			return nil, err
		}

		id := strings.TrimSuffix(o.Key, "/")
		if CheckID(id) != nil || !wanted(id) {
			continue
		}

		a, err := Open(ctx, s, id)
		if _, newer := errors.AsType[*NewerFormat](err); newer {
			all = append(all, Summary{Info: Info{ID: id}, Err: err})
			continue
		}

		if errors.Is(err, store.ErrNotFound) {
			continue
		}

		if err != nil {
			return nil, err
		}

		lives, err := a.newReader().listAllFolderEnds(ctx)
		if err != nil {
			return nil, err
		}

		summary := Summary{Info: a.info, Databases: len(lives)}
		for _, l := range lives {
			summary.Newest = laterOf(summary.Newest, l.last.finishTime())
			if !slices.ContainsFunc(systemDatabases, func(name string) bool {
				return strings.HasPrefix(l.last.folder, namePrefix(name))
			}) {
				summary.UserDatabases++
			}
		}

		all = append(all, summary)
	}

	return all, nil
}

func laterOf(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}

	return a
}
