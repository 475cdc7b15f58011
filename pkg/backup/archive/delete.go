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

// deleter deletes objects, several at a time. One goroutine calls its methods.
type deleter struct {
	archive *Archive
	ctx     context.Context
	group   *errgroup.Group
	// confirm is called before the first delete, and then set to nil.
	confirm func(context.Context) error
	stopErr error

	mu          sync.Mutex
	deleted     Pruned
	refusals    int
	lastRefusal error
}

func (a *Archive) newDeleter(ctx context.Context, confirm func(context.Context) error) *deleter {
	d := &deleter{archive: a, confirm: confirm}
	d.group, d.ctx = errgroup.WithContext(ctx)
	d.group.SetLimit(maxParallelRequests)

	return d
}

// startDelete removes a manifest, unless it is "", and only then the objects. It returns false once more calls
// are of no use.
func (d *deleter) startDelete(manifest string, objects ...store.Object) bool {
	if d.confirm != nil {
		d.stopErr = d.confirm(d.ctx)
		d.confirm = nil
	}

	d.mu.Lock()
	refused := d.refusals >= maxRefusals
	d.mu.Unlock()

	if d.stopErr == nil {
		d.stopErr = d.ctx.Err()
	}

	if refused || d.stopErr != nil {
		return false
	}

	objects = slices.Clone(objects)
	if manifest != "" {
		objects = slices.Insert(objects, 0, store.Object{Key: manifest})
	}

	d.group.Go(func() error {
		for _, o := range objects {
			if gone, err := d.deleteObject(o, o.Key == manifest); !gone {
				return err
			}
		}

		return nil
	})

	return true
}

func (d *deleter) deleteObject(o store.Object, isManifest bool) (gone bool, err error) {
	err = d.archive.store.Delete(d.ctx, d.archive.Key(o.Key))
	d.mu.Lock()
	defer d.mu.Unlock()

	switch store.ReasonOf(err) {
	case "":
		d.deleted.Objects = d.deleted.Objects + 1
		d.deleted.Bytes = d.deleted.Bytes + o.Size
		if isManifest {
			d.deleted.Sets++
		}

		return true, nil
	case store.ReasonLocked, store.ReasonDenied, store.ReasonReadOnly, store.ReasonOther:
		if d.ctx.Err() != nil {
			return false, err
		}

		d.refusals = d.refusals + 1
		d.lastRefusal = err

		return false, nil
	default:
		return false, err
	}
}

// waitAndAddTo waits for the deletes and adds them to a result.
func (d *deleter) waitAndAddTo(total *Pruned) error {
	err := d.group.Wait()
	total.Sets = total.Sets + d.deleted.Sets

	total.Objects = total.Objects + d.deleted.Objects
	total.Bytes = total.Bytes + d.deleted.Bytes
	if d.lastRefusal != nil {
		if note := "old backups stay because the store refuses to delete them: " +
			d.lastRefusal.Error(); !slices.Contains(total.Notes, note) {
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
	for _, prefix := range []string{namedFolder, setsFolder, dataFolder, serverFolder, termsFolder, guideKey, infoKey} {
		if err := a.deleteBelow(ctx, prefix, &done); err != nil {
			return done.Objects, done.Bytes, fmt.Errorf("cannot delete archive %s: %w", a.info.ID, err)
		}
	}

	// Parts of uploads are no objects, and keys that may delete need not be allowed to list them.
	_, _ = a.store.AbortUploads(ctx, a.Key(dataFolder), farFuture)

	return done.Objects, done.Bytes, nil
}

func (a *Archive) deleteBelow(ctx context.Context, prefix string, done *Pruned) (err error) {
	d := a.newDeleter(ctx, nil)
	var o store.Object
	for o, err = range a.listAsStored(ctx, store.Query{Prefix: prefix}) {
		if err != nil || !d.startDelete("", o) {
			break
		}
	}

	err = cmp.Or(d.waitAndAddTo(done), err)

	return cmp.Or(err, d.lastRefusal)
}

var farFuture = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
