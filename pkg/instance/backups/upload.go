//go:build linux

package backups

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const (
	// maxParallelLogUploads limits the uploads of log backups. Data backups are uploaded in addition, so that a
	// large one holds up no log.
	maxParallelLogUploads = 4
	// storeTimeout limits work that consists of a few small requests.
	storeTimeout = 5 * time.Minute
	// noTimeout is for a transfer of any size, whose deadline is on its progress.
	noTimeout = math.MaxInt64
	// uploadStallTimeout ends an upload that does not advance. It is long, because a store shows no progress
	// while it joins the parts.
	uploadStallTimeout = 48 * time.Hour
)

// uploader moves finished backups from the spool to the archive, and passes on the results.
type uploader struct {
	*loopState

	files        *spoolFiles
	outbox       *outbox
	openRequests *requestList
	store        *storeConnection
	certificates *certificateTracker
	reader       *archiveReader
	keeper       *keeper
	maintenance  *maintenance
	requests     *requestTracker

	// runningLogUploads counts the uploads of log backups, up to maxParallelLogUploads.
	runningLogUploads int
}

// beginUploads starts to upload the finished backups in the spool. Full and differential backups start at once. Log
// backups are limited in number, and those of one database are uploaded one at a time, the oldest first.
func (u *uploader) beginUploads() {
	now := u.now()
	for _, entry := range u.outbox.backups {
		if entry.set.Kind != chain.Log && entry.isFinished() && entry.isAvailable(now) {
			u.startUpload(entry)
		}
	}

	hasOlderLog := map[archive.Database]bool{}

	for _, entry := range u.outbox.backups {
		if u.runningLogUploads >= maxParallelLogUploads {
			return
		}

		db := archive.DatabaseOf(entry.set)
		if !entry.isFinishedLog() || hasOlderLog[db] {
			continue
		}

		hasOlderLog[db] = true

		if entry.isAvailable(now) {
			u.runningLogUploads++
			u.startUpload(entry)
		}
	}
}

// startUpload moves one backup from the spool to the archive, in a worker. A large upload can take days, so it has no
// timeout. It is canceled only if it stops advancing, or if the backup is evicted from the spool to free space.
func (u *uploader) startUpload(entry *spooledBackup) {
	entry.isInUse = true
	set := entry.set
	arch := u.store.archive
	mover := u.store.own.Mover
	manifestKey := u.store.manifestKey()
	progress := u.newUploadProgress(entry)

	var untilEvicted context.Context
	untilEvicted, entry.stopUpload = context.WithCancel(context.Background())
	saveCertificates := u.certificates.prepareSaving(u.certificates.filterToSave(thumbprintsOf(&set)))

	u.startWorker(noTimeout, func(ctx context.Context) func() {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()

		stallTimer := time.AfterFunc(uploadStallTimeout, cancel)
		defer stallTimer.Stop()

		stopWatchingEviction := context.AfterFunc(untilEvicted, cancel)
		defer stopWatchingEviction()

		// The certificates reach the archive before the manifest that needs them. A failure holds up no backup.
		recordCertificates := saveCertificates(ctx)

		var uploadedBytes int64

		err := u.moveToArchive(ctx, arch, mover, manifestKey, &set, func(doneBytes int64) {
			if doneBytes > uploadedBytes {
				uploadedBytes = doneBytes
				stallTimer.Reset(uploadStallTimeout)
				progress.Report(doneBytes)
			}
		})
		// Stop returns false if the timer has fired, and so has canceled the upload.
		if err != nil && !stallTimer.Stop() {
			err = fmt.Errorf("the upload of a backup of %s has not advanced for %s; check the volume of %s",
				set.Database, humanize.Age(uploadStallTimeout), u.Identity.Pod)
		}

		return func() {
			recordCertificates()
			entry.set = set
			entry.isInUse = false

			if set.Kind == chain.Log {
				u.runningLogUploads--
			}

			u.recordUploadResult(entry, err)
		}
	})
}

// newUploadProgress returns the callback that keeps the percentage of a data backup's upload current. It returns nil
// for a log backup, and if the size is unknown.
func (u *uploader) newUploadProgress(entry *spooledBackup) store.Progress {
	size := entry.bytes
	if entry.set.Kind == chain.Log || size <= 0 {
		return nil
	}

	return func(done int64) {
		u.postToLoop(func() {
			if percent := int(100 * done / size); percent != entry.percent {
				entry.percent = percent
				u.needsReplan = true
			}
		})
	}
}

// moveToArchive uploads the file of a backup, then its manifest, and only then deletes both from the
// spool. The manifest comes last because it makes the backup count (B1). A file that an earlier attempt
// has uploaded is not sent again.
func (u *uploader) moveToArchive(
	ctx context.Context, arch *archive.Archive, mover spool.Mover, manifestKey backup.ManifestKey, set *chain.Set,
	progress store.Progress,
) error {
	if len(set.Files) == 0 {
		key := archive.DataKey(*set)

		var file chain.File

		err := u.sealIfRequired(ctx, mover, set)
		if err == nil {
			file, err = mover.Upload(ctx, u.site.Disk.Path(u.files.dataFile(*set)), arch.Key(key), progress)
		}

		if errors.Is(err, fs.ErrNotExist) {
			u.files.removeBackup(*set)
		}

		if err != nil {
			return err
		}

		file.Key = key
		set.Files = []chain.File{file}

		// Saving the manifest now keeps a later run from writing the object again.
		u.LogOnce("backups: manifests in the spool", u.files.saveManifest(*set))
	}

	set.MAC = macOf(arch, manifestKey, *set)
	err := arch.PutSet(ctx, *set)
	if _, lacksFile := errors.AsType[*archive.Problem](err); lacksFile {
		set.Files = nil // The file is uploaded again, as is needed after a change of the store.
	}

	if err == nil {
		u.files.removeBackup(*set)
	}

	return err
}

// sealIfRequired replaces the file of a backup that is to be sealed with an encrypted one. The manifest in the spool
// records that before any upload, because sealing again would give other bytes than the store may already have.
func (u *uploader) sealIfRequired(ctx context.Context, mover spool.Mover, set *chain.Set) (err error) {
	if set.Sealed.Recipient == "" || set.Sealed.SHA256 != "" {
		return nil
	}

	disk, plainFile, next := u.site.Disk, u.files.plainFile(*set), *set

	next.Sealed, err = mover.Seal(ctx, disk.Path(plainFile), disk.Path(u.files.sealedFile(*set)), set.Sealed.Recipient)
	if err == nil {
		err = u.files.saveManifest(next)
	}

	if err != nil {
		return fmt.Errorf("seal the backup of %s for the recovery key: %w", set.Database, err)
	}

	*set = next
	u.LogOnce("backups: deleting from the spool", disk.Remove(plainFile))

	return nil
}

// recordUploadResult records the outcome of one backup's upload, and passes it to the requests that wait for it. A
// store that refuses a log backup counts as down. After most other failures, only this upload is retried later.
func (u *uploader) recordUploadResult(entry *spooledBackup, err error) {
	_, isStoreError := errors.AsType[*store.Error](err)
	isLog := entry.set.Kind == chain.Log

	switch {
	case err == nil:
		u.outbox.forgetBackup(entry)
		u.store.clearFailure()
		u.recordStoredSet(entry.set)
		u.requests.recordRequestResult(entry.request, entry.set, nil)
	case entry.evicted:
		// evictFromSpool has canceled the upload, and reports that itself.
	case errors.Is(err, fs.ErrNotExist):
		u.outbox.forgetBackup(entry)
		u.failureCounter.WithLabelValues(kindLabel(entry.set.Kind), "SpoolFileLost").Inc()
		u.Log.Warn("Backup has vanished from the spool", "database", entry.set.Database, "set", entry.set.ID)
		u.requests.recordRequestResult(entry.request, chain.Set{},
			fmt.Errorf("the backup of %s has vanished from the spool: %w", entry.set.Database, err))
	case isStoreError && isLog:
		u.store.recordOutage(kindLabel(entry.set.Kind), err)
	default:
		// The failure counts for this file only, because a store can refuse a large file and still take logs.
		entry.failure.IsCostly = !isLog && store.ReasonOf(err) != store.ReasonUnreachable
		u.store.recordFailure(&entry.failure, kindLabel(entry.set.Kind), err)
		entry.failure.OfferRetry(advice.For(u.Config.Namespace, u.Config.Name).BackUp())

		for _, req := range slices.Clone(u.openRequests.all) {
			// Other data backups cannot begin while this one is in the spool.
			isBlockedByEntry := req.kind != chain.Log && !isLog
			if req == entry.request || isBlockedByEntry {
				u.openRequests.closeRequest(req, withRemedy(err))
			}
		}
	}
}

// recordStoredSet tells the other parts that a backup has reached the store.
func (u *uploader) recordStoredSet(set chain.Set) {
	u.timeline.markStale()

	if set.Kind == chain.Full {
		u.keeper.requestNaming()
	}

	if set.Kind != chain.Log {
		u.maintenance.fullStoredSinceHooks = u.maintenance.fullStoredSinceHooks || set.Kind == chain.Full
		u.Log.Info("Backup is in the store", "database", set.Database, "kind", string(set.Kind), "set", set.ID,
			"bytes", set.Bytes())
	}

	u.reader.addStoredSet(set)
}
