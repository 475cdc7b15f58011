package archive

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// maxRefusals is after how many refused deletes a deleter stops asking.
const maxRefusals = 32

// deleter deletes objects, several at a time. Only one goroutine may call startDelete and waitAndAddTo.
type deleter struct {
	archive *Archive
	ctx     context.Context
	group   *errgroup.Group
	// confirmOnce is called before the first delete, and then set to nil. Its error prevents all deletes.
	confirmOnce func(context.Context) error
	// stopErr is the error of confirm or of the context, after which no delete is started.
	stopErr error

	mu          sync.Mutex
	deleted     Pruned
	refusals    int
	lastRefusal error
}

func (a *Archive) newDeleter(ctx context.Context, confirm func(context.Context) error) *deleter {
	d := &deleter{archive: a, confirmOnce: confirm}
	d.group, d.ctx = errgroup.WithContext(ctx)
	d.group.SetLimit(maxParallelRequests)

	return d
}

// startDelete deletes a manifest and then its files in the background. An empty manifestKey means that there is no
// manifest. If one delete fails, the later objects stay, so that no manifest is left without its files. The result is
// false if the caller should stop, because of an error or too many refusals.
func (d *deleter) startDelete(manifestKey string, objects ...store.Object) bool {
	// Before the first delete, confirm that the caller may still delete.
	if d.confirmOnce != nil {
		d.stopErr = d.confirmOnce(d.ctx)
		d.confirmOnce = nil
	}

	d.mu.Lock()
	tooManyRefusals := d.refusals >= maxRefusals
	d.mu.Unlock()

	if d.stopErr == nil {
		d.stopErr = d.ctx.Err()
	}

	if tooManyRefusals || d.stopErr != nil {
		return false
	}

	objects = slices.Clone(objects) // The caller can reuse its slice.
	if manifestKey != "" {
		objects = slices.Insert(objects, 0, store.Object{Key: manifestKey})
	}

	d.group.Go(func() error {
		for _, object := range objects {
			isManifest := object.Key == manifestKey
			if gone, err := d.deleteObject(object, isManifest); !gone {
				return err
			}
		}

		return nil
	})

	return true
}

// deleteObject deletes one object and counts it. If the store refuses, it counts the refusal and returns no error, so
// that the other deletes continue.
func (d *deleter) deleteObject(object store.Object, isManifest bool) (gone bool, err error) {
	err = d.archive.store.Delete(d.ctx, d.archive.Key(object.Key))

	d.mu.Lock()
	defer d.mu.Unlock()

	switch store.ReasonOf(err) {
	case "": // There was no error.
		d.deleted.Objects++
		d.deleted.Bytes += object.Size
		if isManifest {
			d.deleted.Sets++
		}

		return true, nil
	case store.ReasonLocked, store.ReasonDenied, store.ReasonReadOnly, store.ReasonOther:
		if d.ctx.Err() != nil {
			return false, err
		}

		d.refusals++
		d.lastRefusal = err

		return false, nil
	default:
		return false, err
	}
}

// waitAndAddTo waits for all deletes, and adds their counts and a note about refusals to a result.
func (d *deleter) waitAndAddTo(total *Pruned) error {
	err := d.group.Wait()

	total.Sets += d.deleted.Sets
	total.Objects += d.deleted.Objects
	total.Bytes += d.deleted.Bytes

	if d.lastRefusal != nil {
		note := "old backups stay because the store refuses to delete them: " + d.lastRefusal.Error()
		if !slices.Contains(total.Notes, note) {
			total.Notes = append(total.Notes, note)
		}
	}

	if err != nil {
		return err
	}

	return d.stopErr
}

// Delete removes the whole archive and returns how many objects and bytes that were. Manifests go first and
// archive.json last, so that an interrupted call leaves no set without its file, and can be repeated. The caller must
// know that no server writes here. Objects outside the format's folders stay.
func (a *Archive) Delete(ctx context.Context) (objects int, bytes int64, err error) {
	var done Pruned
	for _, prefix := range []string{
		namedFolder, setsFolder, dataFolder, damageFolder, serverFolder, termsFolder, guideKey, originKey, infoKey,
	} {
		if err := a.deleteBelow(ctx, prefix, &done); err != nil {
			return done.Objects, done.Bytes, fmt.Errorf("cannot delete archive %s: %w", a.info.ID, err)
		}
	}

	// Parts of uploads are no objects, and keys that may delete need not be allowed to list them.
	_, _ = a.store.AbortUploads(ctx, a.Key(dataFolder), farFuture)

	return done.Objects, done.Bytes, nil
}

// deleteBelow deletes all objects with a prefix, and adds their number and size to the total. A delete that the store
// refuses is an error.
func (a *Archive) deleteBelow(ctx context.Context, prefix string, total *Pruned) error {
	deletes := a.newDeleter(ctx, nil)

	var listErr error
	for object, err := range a.listAsStored(ctx, store.Query{Prefix: prefix}) {
		if err != nil {
			listErr = err
			break
		}

		if !deletes.startDelete("", object) {
			break
		}
	}

	deleteErr := deletes.waitAndAddTo(total)

	return cmp.Or(deleteErr, listErr, deletes.lastRefusal)
}

var farFuture = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
