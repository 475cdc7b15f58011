//go:build linux

package restore

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
)

const (
	// downloadsAtOnce hides the latency of a store behind small files.
	downloadsAtOnce = 4
	// maxAhead bounds the steps whose files are in the spool.
	maxAhead = 64
	// firstPause and lastPause bound the delay before something that has failed is tried again.
	firstPause, lastPause = time.Second, 30 * time.Second
	// maxTries bounds the attempts after failures that may never pass.
	maxTries = 5
)

// fetcher downloads the files of steps ahead of their statements, as far as the volume has room.
type fetcher struct {
	backups Backups
	disk    spool.Disk
	folder  string
	steps   []chain.Step
	meter   *meter
	// reserved returns the bytes that the files of databases are about to take.
	reserved func() int64
	// inSpool returns the path of a file that needs no download, or "".
	inSpool func(chain.File) string

	// uses has the first and the last step that need each file. One file can hold several sets.
	uses map[string][2]int
	// ready has the result of each step's download. released gets a value for each step whose files are deleted.
	ready    []chan error
	released chan struct{}
	// underWay is the size of the downloads that have not ended.
	underWay atomic.Int64
	// stalled counts the downloads that wait for the store.
	stalled atomic.Int32
}

// prepare leaves in the folder only what earlier attempts have downloaded for the steps from first on. It keeps nothing
// beyond a step that has no file yet, which may need the room.
func (f *fetcher) prepare(first int) error {
	files, err := f.disk.List(f.folder)
	for step, before := first, -1; step < len(f.steps) && len(files) != before; step++ {
		before = len(files)
		for i := range f.steps[step].Set.Files {
			files = slices.DeleteFunc(files, func(file spool.File) bool {
				return strings.HasPrefix(f.folder+"/"+file.Name, f.name(step, i))
			})
		}
	}

	for _, file := range files {
		err = errors.Join(err, f.disk.Remove(f.folder+"/"+file.Name))
	}

	return errors.Join(err, f.disk.Prepare(f.folder))
}

// start downloads from a step on. stop ends the downloads and waits for them.
func (f *fetcher) start(ctx context.Context, first int) (stop func()) {
	f.ready = make([]chan error, len(f.steps))
	f.released = make(chan struct{}, len(f.steps))
	for i := range f.ready {
		f.ready[i] = make(chan error, 1)
	}

	f.uses = map[string][2]int{}
	for i := first; i < len(f.steps); i++ {
		for _, file := range f.steps[i].Set.Files {
			use, known := f.uses[file.Key]
			if !known {
				use[0] = i
			}

			f.uses[file.Key] = [2]int{use[0], i}
		}
	}

	ctx, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	all.Go(func() { f.dispatch(ctx, first, &all) })

	return func() {
		cancel()
		all.Wait()
	}
}

func (f *fetcher) dispatch(ctx context.Context, first int, all *sync.WaitGroup) {
	slots := make(chan struct{}, downloadsAtOnce)
	held := 0
	for i := first; i < len(f.steps); i++ {
		bytes := f.steps[i].Set.Bytes()
		// The step that is needed next never waits for room: the checks have counted on it.
		for ; held >= maxAhead || (held > 0 && !f.fits(bytes)); held-- {
			select {
			case <-f.released:
			case <-ctx.Done():
				return
			}
		}

		select {
		case slots <- struct{}{}:
		case <-ctx.Done():
			return
		}

		held++
		f.underWay.Add(bytes)
		all.Go(func() {
			err := f.download(ctx, i)
			f.underWay.Add(-bytes)
			<-slots
			f.ready[i] <- err
		})
	}
}

func (f *fetcher) fits(bytes int64) bool {
	underWay := f.underWay.Load() // first, so that a download that ends in between counts twice instead of never
	space, err := f.disk.Space()

	return err == nil && bytes <= space.Spare()-underWay-f.reserved()
}

// name is that of a file in the spool. It is the same in every plan, and has no text from a manifest, which is input.
func (f *fetcher) name(step, file int) string {
	return fmt.Sprintf("%s/%.12x.bak", f.folder, sha256.Sum256([]byte(f.steps[step].Set.Files[file].Key)))
}

func (f *fetcher) download(ctx context.Context, step int) error {
	var before int64
	for i, file := range f.steps[step].Set.Files {
		if f.uses[file.Key][0] < step || f.inSpool(file) != "" {
			continue
		}

		err := f.insist(ctx, func() error {
			return f.backups.Fetch(ctx, file, f.disk.Path(f.name(step, i)), func(done int64) {
				f.meter.fetching(step, before+done)
			})
		})
		if err != nil {
			return err
		}

		before += file.Bytes
	}

	f.meter.fetching(step, before)

	return nil
}

// insist repeats a download for as long as the store is away, and a few times after other failures.
func (f *fetcher) insist(ctx context.Context, download func() error) error {
	err := download()
	if err == nil || unusable(err) || ctx.Err() != nil {
		return err
	}

	f.stalled.Add(1)
	defer func() {
		if f.stalled.Add(-1) == 0 {
			f.meter.say("")
		}
	}()

	for tries, pause := 1, firstPause; err != nil &&
		!unusable(err) &&
		(storeAway(err) || tries < maxTries); tries, pause = tries+1, min(2*pause, lastPause) {
		f.meter.retrying(err, pause)

		if !local.Sleep(ctx, pause) {
			return ctx.Err()
		}

		err = download()
	}

	return err
}

// await returns the paths of a step's files once they are complete.
func (f *fetcher) await(ctx context.Context, step int) (paths []string, err error) {
	select {
	case err = <-f.ready[step]:
	case <-ctx.Done():
		err = ctx.Err()
	}

	for i, file := range f.steps[step].Set.Files {
		paths = append(paths, cmp.Or(f.inSpool(file), f.disk.Path(f.name(step, i))))
	}

	return paths, err
}

// release deletes the files of a step.
func (f *fetcher) release(step int) (err error) {
	for i, file := range f.steps[step].Set.Files {
		if f.uses[file.Key][1] == step {
			err = errors.Join(err, f.disk.Remove(f.name(step, i)))
		}
	}

	f.released <- struct{}{}

	return err
}

// removeFolder deletes a folder of the spool with its files.
func removeFolder(disk spool.Disk, folder string) error {
	files, err := disk.List(folder)
	for _, file := range files {
		err = errors.Join(err, disk.Remove(folder+"/"+file.Name))
	}

	return errors.Join(err, disk.Remove(folder))
}
