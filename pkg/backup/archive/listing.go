package archive

import (
	"context"
	"iter"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// keysPerPage is how many keys a store returns in one response to a listing.
const keysPerPage = 1000

// listSorted yields objects in the order of their keys, on which all readers rely. Not every store sorts its listings,
// so the first page is held back as a test. If that page is out of order, the whole listing is sorted in memory. If
// only a later key is out of order, the listing fails, because objects have been yielded already.
func (a *Archive) listSorted(ctx context.Context, query store.Query) iter.Seq2[store.Object, error] {
	return func(yield func(store.Object, error) bool) {
		var pending []store.Object
		yieldPending := func() bool {
			for _, object := range pending {
				if !yield(object, nil) {
					return false
				}
			}

			pending = pending[:0]

			return true
		}

		count := 0

		lastKey := ""
		inOrder := true
		for object, err := range a.listAsStored(ctx, query) {
			if err != nil {
				yield(store.Object{}, err)
				return
			}

			if inOrder && object.Key < lastKey {
				inOrder = false

				if count >= keysPerPage {
					yield(store.Object{}, &store.Error{
						Reason:  store.ReasonInvalid,
						Message: "the store does not list " + a.Key(query.Prefix) + " in the order of the keys",
						Remedy:  "use a store or a kind of bucket that sorts its listings",
					})

					return
				}
			}

			pending = append(pending, object)
			lastKey = object.Key
			count++

			// After a whole page in order, the store is trusted to sort.
			storeSorts := inOrder && count >= keysPerPage
			if storeSorts && !yieldPending() {
				return
			}
		}

		slices.SortFunc(pending, func(a, b store.Object) int { return strings.Compare(a.Key, b.Key) })
		yieldPending()
	}
}

// listAsStored lists objects in the order in which the store returns them. The keys of the query and of the results are
// relative to the archive's folder.
func (a *Archive) listAsStored(ctx context.Context, query store.Query) iter.Seq2[store.Object, error] {
	query.Prefix = a.Key(query.Prefix)
	if query.StartAfter != "" {
		query.StartAfter = a.Key(query.StartAfter)
	}

	return func(yield func(store.Object, error) bool) {
		for object, err := range a.store.List(ctx, query) {
			if err == nil {
				object.Key = object.Key[len(a.info.ID)+1:]
			}

			// Some tools and stores show a folder as an empty object.
			if (query.Folders || !strings.HasSuffix(object.Key, "/")) && !yield(object, err) {
				return
			}
		}
	}
}

// listFolders returns the names of the databases' folders below parent.
func (a *Archive) listFolders(ctx context.Context, parent string) (names []string, err error) {
	for folder, err := range a.listSorted(ctx, store.Query{Prefix: parent, Folders: true}) {
		if err != nil {
			return nil, err
		}

		names = append(names, strings.TrimSuffix(folder.Key[len(parent):], "/"))
	}

	return names, nil
}

// withEditedListings returns a view of the archive in which each listed object passes through edit. That function can
// change the object, and returns false to hide it.
func (a *Archive) withEditedListings(edit func(*store.Object) bool) *Archive {
	view := *a
	view.store = editedStore{Store: a.store, edit: edit}

	return &view
}

type editedStore struct {
	store.Store
	edit func(*store.Object) bool
}

// List lists the underlying store, and passes each object through edit, which can change it or hide it. Errors are
// always yielded.
func (s editedStore) List(ctx context.Context, query store.Query) iter.Seq2[store.Object, error] {
	return func(yield func(store.Object, error) bool) {
		for object, err := range s.Store.List(ctx, query) {
			if (err != nil || s.edit(&object)) && !yield(object, err) {
				return
			}
		}
	}
}
