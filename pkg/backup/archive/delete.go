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
	denied  error

	mu       sync.Mutex
	done     Pruned
	refusals int
	refusal  error
}

func (a *Archive) deleter(ctx context.Context, confirm func(context.Context) error) *deleter {
	d := &deleter{archive: a, confirm: confirm}
	d.group, d.ctx = errgroup.WithContext(ctx)
	d.group.SetLimit(parallel)

	return d
}

// delete removes a manifest, unless it is "", and only then the objects. It returns false once more calls
// are of no use.
func (d *deleter) delete(manifest string, objects ...store.Object) bool {
	if d.confirm != nil {
		d.denied = d.confirm(d.ctx)
		d.confirm = nil
	}

	d.mu.Lock()
	refused := d.refusals >= maxRefusals
	d.mu.Unlock()

	if d.denied == nil {
		d.denied = d.ctx.Err()
	}

	if refused || d.denied != nil {
		return false
	}

	objects = slices.Clone(objects)
	if manifest != "" {
		objects = slices.Insert(objects, 0, store.Object{Key: manifest})
	}

	d.group.Go(func() error {
		for _, o := range objects {
			if gone, err := d.remove(o, o.Key == manifest); !gone {
				return err
			}
		}

		return nil
	})

	return true
}

func (d *deleter) remove(o store.Object, isManifest bool) (gone bool, err error) {
	err = d.archive.store.Delete(d.ctx, d.archive.Key(o.Key))
	d.mu.Lock()
	defer d.mu.Unlock()

	switch store.ReasonOf(err) {
	case "":
		d.done.Objects = d.done.Objects + 1
		d.done.Bytes = d.done.Bytes + o.Size
		if isManifest {
			d.done.Sets++
		}

		return true, nil
	case store.ReasonLocked, store.ReasonDenied, store.ReasonReadOnly, store.ReasonOther:
		if d.ctx.Err() != nil {
			return false, err
		}

		d.refusals = d.refusals + 1
		d.refusal = err

		return false, nil
	default:
		return false, err
	}
}

// finish waits for the deletes and adds them to a result.
func (d *deleter) finish(total *Pruned) error {
	err := d.group.Wait()
	total.Sets = total.Sets + d.done.Sets

	total.Objects = total.Objects + d.done.Objects
	total.Bytes = total.Bytes + d.done.Bytes
	if d.refusal != nil {
		if note := "old backups stay because the store refuses to delete them: " +
			d.refusal.Error(); !slices.Contains(total.Notes, note) {
			total.Notes = append(total.Notes, note)
		}
	}

	if err != nil {
		return err
	}

	return d.denied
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
	d := a.deleter(ctx, nil)
	var o store.Object
	for o, err = range a.listAsStored(ctx, store.Query{Prefix: prefix}) {
		if err != nil || !d.delete("", o) {
			break
		}
	}

	err = cmp.Or(d.finish(done), err)

	return cmp.Or(err, d.refusal)
}

var farFuture = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
