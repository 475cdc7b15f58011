package archive

import (
	"context"
	"iter"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// keysPerPage is how many keys of a listing are read before the first is used. They arrive in one answer.
const keysPerPage = 1000

// listSorted yields keys in their order, on which all readers rely. If the first page is not in order, it sorts the whole
// listing in memory. If a later one is not, it fails.
func (a *Archive) listSorted(ctx context.Context, q store.Query) iter.Seq2[store.Object, error] {
	return func(yield func(store.Object, error) bool) {
		var held []store.Object
		release := func() bool {
			stopped := slices.ContainsFunc(held, func(o store.Object) bool { return !yield(o, nil) })
			held = held[:0]

			return !stopped
		}
		n := 0

		last := ""
		ordered := true
		for o, err := range a.listAsStored(ctx, q) {
			if err == nil && ordered && o.Key < last {
				ordered = false

				if n >= keysPerPage {
					err = &store.Error{
						Reason:  store.ReasonInvalid,
						Message: "the store does not list " + a.Key(q.Prefix) + " in the order of the keys",
						Remedy:  "use a store or a kind of bucket that sorts its listings",
					}
				}
			}

			if err != nil {
				yield(store.Object{}, err)
				return
			}

			held, n, last = append(held, o), n+1, o.Key
			if ordered && n >= keysPerPage && !release() {
				return
			}
		}

		slices.SortFunc(held, func(a, b store.Object) int { return strings.Compare(a.Key, b.Key) })
		release()
	}
}

// listAsStored is [store.Store.List] with keys that are relative to the archive.
func (a *Archive) listAsStored(ctx context.Context, q store.Query) iter.Seq2[store.Object, error] {
	q.Prefix = a.Key(q.Prefix)
	if q.StartAfter != "" {
		q.StartAfter = a.Key(q.StartAfter)
	}

	return func(yield func(store.Object, error) bool) {
		for o, err := range a.store.List(ctx, q) {
			if err == nil {
				o.Key = o.Key[len(a.info.ID)+1:]
			}

			// Some tools and stores show a folder as an empty object.
			if (q.Folders || !strings.HasSuffix(o.Key, "/")) && !yield(o, err) {
				return
			}
		}
	}
}

// listFolders returns the names of the databases' folders below parent.
func (a *Archive) listFolders(ctx context.Context, parent string) (names []string, err error) {
	for o, err := range a.listSorted(ctx, store.Query{Prefix: parent, Folders: true}) {
		if err != nil {
			return nil, err
		}

		names = append(names, strings.TrimSuffix(o.Key[len(parent):], "/"))
	}

	return names, nil
}

// withEditedListings returns the archive with other listings. edit can change an object, and returns false to leave it out.
func (a *Archive) withEditedListings(edit func(*store.Object) bool) *Archive {
	view := *a
	view.store = editedStore{Store: a.store, edit: edit}

	return &view
}

type editedStore struct {
	store.Store
	edit func(*store.Object) bool
}

func (s editedStore) List(ctx context.Context, q store.Query) iter.Seq2[store.Object, error] {
	return func(yield func(store.Object, error) bool) {
		for o, err := range s.Store.List(ctx, q) {
			if (err != nil || s.edit(&o)) && !yield(o, err) {
				return
			}
		}
	}
}
