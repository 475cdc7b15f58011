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
	// maxConcurrentDownloads hides the latency of a store behind small files.
	maxConcurrentDownloads = 4
	// maxStepsAhead bounds the steps whose files are in the spool.
	maxStepsAhead = 64
	// minRetryPause and maxRetryPause bound the delay before something that has failed is tried again.
	minRetryPause, maxRetryPause = time.Second, 30 * time.Second
	// maxTries bounds the attempts after failures that may never pass.
	maxTries = 5
)

// fetcher downloads the files of steps ahead of their statements, as far as the volume has room.
type fetcher struct {
	backups Backups
	disk    spool.Disk
	folder  string
	steps   []chain.Step
	meter   *progressMeter
	// reserved returns the bytes that the files of databases are about to take.
	reserved func() int64
	// pathInSpool returns the path of a file that needs no download, or "".
	pathInSpool func(chain.File) string

	// uses has the first and the last step that need each file. One file can hold several sets.
	uses map[string][2]int
	// ready has the result of each step's download. released gets a value for each step whose files are deleted.
	ready    []chan error
	released chan struct{}
	// bytesInFlight is the size of the downloads that have not ended.
	bytesInFlight atomic.Int64
	// stalled counts the downloads that wait for the store.
	stalled atomic.Int32
}

// prepareFolder leaves in the folder only what earlier attempts have downloaded for the steps from first on. It keeps
// nothing beyond a step that has no file yet, which may need the room.
func (f *fetcher) prepareFolder(first int) error {
	files, err := f.disk.List(f.folder)
	for step, before := first, -1; step < len(f.steps) && len(files) != before; step++ {
		before = len(files)
		for i := range f.steps[step].Set.Files {
			files = slices.DeleteFunc(files, func(file spool.File) bool {
				return strings.HasPrefix(f.folder+"/"+file.Name, f.spoolName(step, i))
			})
		}
	}

	for _, file := range files {
		err = errors.Join(err, f.disk.Remove(f.folder+"/"+file.Name))
	}

	return errors.Join(err, f.disk.Prepare(f.folder))
}

// startDownloads downloads from a step on. stop ends the downloads and waits for them.
func (f *fetcher) startDownloads(ctx context.Context, first int) (stop func()) {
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
	all.Go(func() { f.dispatchDownloads(ctx, first, &all) })

	return func() {
		cancel()
		all.Wait()
	}
}

func (f *fetcher) dispatchDownloads(ctx context.Context, first int, all *sync.WaitGroup) {
	slots := make(chan struct{}, maxConcurrentDownloads)
	held := 0
	for i := first; i < len(f.steps); i++ {
		bytes := f.steps[i].Set.Bytes()
		// The step that is needed next never waits for room: the checks have counted on it.
		for ; held >= maxStepsAhead || (held > 0 && !f.hasRoomFor(bytes)); held-- {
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
		f.bytesInFlight.Add(bytes)
		all.Go(func() {
			err := f.downloadStep(ctx, i)
			f.bytesInFlight.Add(-bytes)
			<-slots
			f.ready[i] <- err
		})
	}
}

func (f *fetcher) hasRoomFor(bytes int64) bool {
	underWay := f.bytesInFlight.Load() // first, so that a download that ends in between counts twice instead of never
	space, err := f.disk.Space()

	return err == nil && bytes <= space.Spare()-underWay-f.reserved()
}

// spoolName is that of a file in the spool. It is the same in every plan, and has no text from a
// manifest, which is input.
func (f *fetcher) spoolName(step, file int) string {
	return fmt.Sprintf("%s/%.12x.bak", f.folder, sha256.Sum256([]byte(f.steps[step].Set.Files[file].Key)))
}

func (f *fetcher) downloadStep(ctx context.Context, step int) error {
	var before int64
	for i, file := range f.steps[step].Set.Files {
		if f.uses[file.Key][0] < step || f.pathInSpool(file) != "" {
			continue
		}

		err := f.downloadWithRetries(ctx, func() error {
			return f.backups.Fetch(ctx, file, f.disk.Path(f.spoolName(step, i)), func(done int64) {
				f.meter.recordDownload(step, before+done)
			})
		})
		if err != nil {
			return err
		}

		before += file.Bytes
	}

	f.meter.recordDownload(step, before)

	return nil
}

// downloadWithRetries repeats a download for as long as the store is away, and a few times after other failures.
func (f *fetcher) downloadWithRetries(ctx context.Context, download func() error) error {
	err := download()
	if err == nil || isObjectUnusable(err) || ctx.Err() != nil {
		return err
	}

	f.stalled.Add(1)
	defer func() {
		if f.stalled.Add(-1) == 0 {
			f.meter.showActivity("")
		}
	}()

	for tries, pause := 1, minRetryPause; err != nil &&
		!isObjectUnusable(err) &&
		(isStoreUnreachable(err) || tries < maxTries); tries, pause = tries+1, min(2*pause, maxRetryPause) {
		f.meter.recordRetry(err, pause)

		if !local.Sleep(ctx, pause) {
			return ctx.Err()
		}

		err = download()
	}

	return err
}

// awaitFiles returns the paths of a step's files once they are complete.
func (f *fetcher) awaitFiles(ctx context.Context, step int) (paths []string, err error) {
	select {
	case err = <-f.ready[step]:
	case <-ctx.Done():
		err = ctx.Err()
	}

	for i, file := range f.steps[step].Set.Files {
		paths = append(paths, cmp.Or(f.pathInSpool(file), f.disk.Path(f.spoolName(step, i))))
	}

	return paths, err
}

// releaseFiles deletes the files of a step.
func (f *fetcher) releaseFiles(step int) (err error) {
	for i, file := range f.steps[step].Set.Files {
		if f.uses[file.Key][1] == step {
			err = errors.Join(err, f.disk.Remove(f.spoolName(step, i)))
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
