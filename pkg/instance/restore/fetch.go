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
	// reservedBytes returns the bytes that the files of databases are about to take.
	reservedBytes func() int64
	// pathInSpool returns the path of a file that needs no download, or "".
	pathInSpool func(chain.File) string

	// stepsUsingFile has the first and the last step that need each file. One file can hold several sets.
	stepsUsingFile map[string]stepRange
	// downloadResults has the result of each step's download. stepReleased gets a value for each step whose
	// files are deleted.
	downloadResults []chan error
	stepReleased    chan struct{}
	// bytesInFlight is the size of the downloads that have not ended.
	bytesInFlight atomic.Int64
	// retryingDownloads counts the downloads that wait for the store.
	retryingDownloads atomic.Int32
}

// stepRange has the indexes of the first and the last step that need a file.
type stepRange struct{ first, last int }

// prepareFolder readies the job's download folder for an attempt that begins at the index firstStep. It keeps the files
// that earlier attempts have downloaded for the next steps, and deletes all others.
func (f *fetcher) prepareFolder(firstStep int) error {
	// Every file starts as obsolete. The loop takes those that a step needs off the list.
	obsolete, err := f.disk.List(f.folder)
	for step := firstStep; step < len(f.steps); step++ {
		countBefore := len(obsolete)
		for i := range f.steps[step].Set.Files {
			obsolete = slices.DeleteFunc(obsolete, func(file spool.File) bool {
				return strings.HasPrefix(f.folder+"/"+file.Name, f.spoolName(step, i))
			})
		}

		// This step has no file yet. The files of later steps are deleted, because this step may need their space.
		if len(obsolete) == countBefore {
			break
		}
	}

	for _, file := range obsolete {
		err = errors.Join(err, f.disk.Remove(f.folder+"/"+file.Name))
	}

	return errors.Join(err, f.disk.Prepare(f.folder))
}

// startDownloads downloads the files of the steps in the background, beginning at the index first. stop cancels the
// downloads and waits for them.
func (f *fetcher) startDownloads(ctx context.Context, first int) (stop func()) {
	f.downloadResults = make([]chan error, len(f.steps))
	f.stepReleased = make(chan struct{}, len(f.steps))
	for i := range f.downloadResults {
		f.downloadResults[i] = make(chan error, 1)
	}

	// One file can hold the sets of several steps. The first of them downloads it, and the last one deletes it.
	f.stepsUsingFile = map[string]stepRange{}
	for i := first; i < len(f.steps); i++ {
		for _, file := range f.steps[i].Set.Files {
			use, known := f.stepsUsingFile[file.Key]
			if !known {
				use.first = i
			}

			use.last = i
			f.stepsUsingFile[file.Key] = use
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

// dispatchDownloads starts the download of each step in order, as soon as the spool has room and a slot is free.
func (f *fetcher) dispatchDownloads(ctx context.Context, first int, downloads *sync.WaitGroup) {
	slots := make(chan struct{}, maxConcurrentDownloads)
	stepsInSpool := 0
	for i := first; i < len(f.steps); i++ {
		bytes := f.steps[i].Set.Bytes()
		// With an empty spool a step never waits for room, because the checks have counted on its size.
		for stepsInSpool >= maxStepsAhead || (stepsInSpool > 0 && !f.hasRoomFor(bytes)) {
			select {
			case <-f.stepReleased:
				stepsInSpool--
			case <-ctx.Done():
				return
			}
		}

		select {
		case slots <- struct{}{}:
		case <-ctx.Done():
			return
		}

		stepsInSpool++
		f.bytesInFlight.Add(bytes)
		downloads.Go(func() {
			err := f.downloadStep(ctx, i)
			f.bytesInFlight.Add(-bytes)
			<-slots
			f.downloadResults[i] <- err
		})
	}
}

// hasRoomFor reports whether the spool can take that many more bytes, besides the running downloads and the space
// reserved for database files.
func (f *fetcher) hasRoomFor(bytes int64) bool {
	underWay := f.bytesInFlight.Load() // first, so that a download that ends in between counts twice instead of never
	space, err := f.disk.Space()

	return err == nil && bytes <= space.Spare()-underWay-f.reservedBytes()
}

// spoolName returns the name in the spool for one backup file of a step. The name is a hash of the file's key. So it is
// the same in every plan, and contains no untrusted text from the store.
func (f *fetcher) spoolName(stepIndex, fileIndex int) string {
	return fmt.Sprintf("%s/%.12x.bak", f.folder, sha256.Sum256([]byte(f.steps[stepIndex].Set.Files[fileIndex].Key)))
}

// downloadStep downloads the files of a step, except those that an earlier step fetches or that the spool has already.
func (f *fetcher) downloadStep(ctx context.Context, step int) error {
	var finishedBytes int64
	for i, file := range f.steps[step].Set.Files {
		if f.stepsUsingFile[file.Key].first < step || f.pathInSpool(file) != "" {
			continue
		}

		err := f.downloadWithRetries(ctx, func() error {
			return f.backups.Fetch(ctx, file, f.disk.Path(f.spoolName(step, i)), func(fileBytesDone int64) {
				f.meter.recordDownload(step, finishedBytes+fileBytesDone)
			})
		})
		if err != nil {
			return err
		}

		finishedBytes += file.Bytes
	}

	f.meter.recordDownload(step, finishedBytes)

	return nil
}

// downloadWithRetries repeats a download for as long as the store is unreachable, and a few times after other failures.
func (f *fetcher) downloadWithRetries(ctx context.Context, download func() error) error {
	err := download()
	if err == nil || isObjectUnusable(err) || ctx.Err() != nil {
		return err
	}

	// The meter shows the retry as the job's activity. The last download that stops retrying clears that text.
	f.retryingDownloads.Add(1)
	defer func() {
		if f.retryingDownloads.Add(-1) == 0 {
			f.meter.showActivity("")
		}
	}()

	nextPause := local.Backoff(minRetryPause, maxRetryPause)
	for tries := 1; shouldRetryDownload(err, tries); tries++ {
		pause := nextPause()
		f.meter.recordRetry(err, pause)

		if !local.Sleep(ctx, pause) {
			return ctx.Err()
		}

		err = download()
	}

	return err
}

// shouldRetryDownload reports whether to repeat a download. An unreachable store is retried without limit, a missing or
// damaged object never, and any other failure up to maxTries times.
func shouldRetryDownload(err error, tries int) bool {
	if err == nil || isObjectUnusable(err) {
		return false
	}

	return isStoreUnreachable(err) || tries < maxTries
}

// awaitFiles returns the paths of a step's files once they are complete.
func (f *fetcher) awaitFiles(ctx context.Context, step int) (paths []string, err error) {
	select {
	case err = <-f.downloadResults[step]:
	case <-ctx.Done():
		err = ctx.Err()
	}

	for i, file := range f.steps[step].Set.Files {
		// A file that needed no download has its own path. The others are where the download has put them.
		paths = append(paths, cmp.Or(f.pathInSpool(file), f.disk.Path(f.spoolName(step, i))))
	}

	return paths, err
}

// releaseFiles deletes the files of a step that no later step needs, and lets the next download start.
func (f *fetcher) releaseFiles(step int) (err error) {
	for i, file := range f.steps[step].Set.Files {
		if f.stepsUsingFile[file.Key].last == step {
			err = errors.Join(err, f.disk.Remove(f.spoolName(step, i)))
		}
	}

	f.stepReleased <- struct{}{}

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
