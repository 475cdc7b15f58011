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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/volume/spool"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/version"
)

const (
	// maxParallelLogUploads files of logs and those of the data backups go to the store at the same time, so a large
	// one holds up no log.
	maxParallelLogUploads = 4
	// storeTimeout limits work that consists of a few small requests.
	storeTimeout = 5 * time.Minute
	// uploadStallTimeout ends an upload that does not advance. It is long, because a store shows no progress
	// while it joins the parts.
	uploadStallTimeout = 48 * time.Hour
)

// storeState is the state of the store.
type storeState struct {
	own     spool.Own
	archive *archive.Archive
	// opened is true while no request has failed since the archive was opened.
	opened       bool
	storeFailure rules.Failure
	openJob      backgroundJob

	// term is the one in which the group's databases are backed up now, and forced the newest that began
	// with a forced failover.
	term                        chain.Term
	lastForcedTerm              *chain.Term
	termStartJob, termUploadJob backgroundJob

	runningLogUploads, runningReadings int
	writerSearch                       writerSearch
}

// refreshCredentials follows the credentials. A change makes all that has failed try again at once (B9).
func (a *archiver) refreshCredentials() {
	own, err := a.site.Of(&a.policy)
	switch {
	case err != nil:
		a.recordStoreOutage("store", err)
	case a.own.Store == nil || own.Generation != a.own.Generation:
		a.opened = false
		a.retryNow()
	}

	a.own = own
}

func (a *archiver) retryNow() {
	a.storeFailure.Retry = time.Time{}
	for _, e := range a.entries {
		e.failure.Retry = time.Time{}
	}
}

func (a *archiver) recordStoreOutage(kind string, err error) {
	a.opened = false
	a.needsReplan = true
	if !a.hasConflict() {
		a.recordStoreFailure(&a.storeFailure, kind, err)
	}

	a.failRequests(withRemedy(err))
}

func (a *archiver) recordStoreFailure(f *rules.Failure, kind string, err error) {
	reason := string(store.ReasonOf(err))
	if !f.Waits(a.now()) {
		a.failures.WithLabelValues(kind, reason).Inc()
	}

	f.Record(a.now(), reason, err.Error(), store.RemedyOf(err))
	a.LogOnce("backups: store", err)
}

func withRemedy(err error) error {
	if remedy := store.RemedyOf(err); remedy != "" {
		return fmt.Errorf("%w; %s", err, remedy)
	}

	return err
}

func (a *archiver) clearStoreFailure() {
	if !a.hasConflict() {
		a.storeFailure = rules.Failure{}
		a.LogOnce("backups: store", nil)
	}
}

// isStoreReady reports whether the store works, has all terms, and shows no other writer.
func (a *archiver) isStoreReady() bool {
	return a.opened &&
		!a.storeFailure.Failing() &&
		len(a.pendingTerms) == 0 &&
		(a.Config.Group == "" || a.term.Epoch == a.serverState.primaryTerm.Epoch)
}

// startStoreWork starts the work with the store, in its order: the archive, terms, and then sets.
func (a *archiver) startStoreWork() {
	a.endConflict()

	switch {
	case a.own.Store == nil, !a.scanned, a.hasConflict(), a.storeFailure.Waits(a.now()):
	case !a.opened:
		a.openArchive()
	case len(a.pendingTerms) > 0:
		a.putTerm()
	default:
		// A store can answer and still refuse writes, so what waits must arrive, or vanish, before the failure ends.
		if a.storeFailure.Failing() && !slices.ContainsFunc(a.entries, (*entry).isFinishedLog) {
			a.clearStoreFailure()
			a.needsReplan = true
		}

		a.beginUploads()
		a.beginReadings()
		a.beginSpans()
		a.searchForOtherWriterIfDue()
	}
}

func (a *archiver) openArchive() {
	if !a.isDue(&a.openJob) {
		return
	}

	own := a.own
	info := archive.Info{
		ID:        a.policy.Archive,
		Kind:      a.Config.Kind,
		Namespace: a.Config.Namespace,
		Name:      a.Config.Name,
		UID:       a.Config.UID,
		Created:   a.now(),
		Release:   version.Get().Version,
	}
	a.startBackgroundJob(&a.openJob, 0, storeTimeout, func(ctx context.Context) func() {
		arch, err := archive.Create(ctx, own.Store, info)
		if err == nil {
			_, err = arch.Terms(ctx, math.MaxInt64) // proves the right to list
		}

		return func() {
			switch {
			case own.Generation != a.own.Generation:
			case err != nil:
				a.recordStoreOutage("store", err)
			default:
				a.archive = arch
				a.opened = true
				a.timeline.setArchive(arch)
			}
		}
	})
}

// putTerm uploads the oldest term document. It first makes sure that the archive has no other history (B2).
func (a *archiver) putTerm() {
	if !a.isDue(&a.termUploadJob) {
		return
	}

	term := a.pendingTerms[0]
	arch := a.archive
	own := term.Epoch == a.serverState.primaryTerm.Epoch && term.Run == a.Run.Nonce
	a.startBackgroundJob(&a.termUploadJob, 0, storeTimeout, func(ctx context.Context) func() {
		err := a.checkTerms(ctx, arch, term, own)
		if err == nil {
			err = arch.PutTerm(ctx, term)
		}

		if err == nil {
			a.LogOnce("backups: deleting from the spool", a.site.Disk.Remove(a.termFile(term)))
		}

		return func() {
			if _, contradicted := errors.AsType[otherWriterError](err); contradicted && !own {
				a.withholdTerm(term, err)
			} else if a.recordConflictCheck(term.Epoch, err) {
				a.pendingTerms = a.pendingTerms[1:]
				a.clearStoreFailure()
			}
		}
	})
}

// beginUploads starts uploads, those of each database's logs in their order.
func (a *archiver) beginUploads() {
	now := a.now()
	for _, e := range a.entries {
		if e.set.Kind != chain.Log && e.isFinished() && !e.busy && !e.failure.Waits(now) {
			a.startUpload(e)
		}
	}

	taken := map[archive.Database]bool{}
	for _, e := range a.entries {
		if a.runningLogUploads >= maxParallelLogUploads {
			return
		}

		if db := archive.DatabaseOf(e.set); e.isFinishedLog() && !taken[db] {
			taken[db] = true

			if !e.busy && !e.failure.Waits(now) {
				a.runningLogUploads++
				a.startUpload(e)
			}
		}
	}
}

func (a *archiver) startUpload(e *entry) {
	e.busy = true
	set := e.set
	arch := a.archive
	mover := a.own.Mover
	size := e.bytes

	manifestKey := a.manifestKey()
	var progress store.Progress
	if set.Kind != chain.Log && size > 0 {
		progress = func(done int64) {
			a.postToLoop(func() {
				if percent := int(100 * done / size); percent != e.percent {
					e.percent = percent
					a.needsReplan = true
				}
			})
		}
	}

	var wanted context.Context
	wanted, e.stopUpload = context.WithCancel(context.Background())
	certify := a.saveCertificatesWork(a.untriedCertificates(thumbprintsOf(&set)))
	a.startWorker(math.MaxInt64, func(ctx context.Context) func() {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		stall := time.AfterFunc(uploadStallTimeout, cancel)
		reached := int64(0)
		defer stall.Stop()
		defer context.AfterFunc(wanted, cancel)()
		certified := certify(ctx) // before the manifest; a failure holds up no backup

		err := a.moveToArchive(ctx, arch, mover, manifestKey, &set, func(done int64) {
			if done > reached {
				reached = done
				stall.Reset(uploadStallTimeout)
				progress.Report(done)
			}
		})
		if err != nil && !stall.Stop() {
			err = fmt.Errorf("the upload of a backup of %s has not advanced for %s; check the volume of %s",
				set.Database, humanize.Age(uploadStallTimeout), a.Identity.Pod)
		}

		return func() {
			certified()
			e.set = set
			e.busy = false

			if set.Kind == chain.Log {
				a.runningLogUploads--
			}

			a.recordUploadResult(e, err)
		}
	})
}

// moveToArchive moves one set to the archive: the file, then the manifest (B1), and only then is the spool cleared.
func (a *archiver) moveToArchive(
	ctx context.Context, arch *archive.Archive, mover spool.Mover, manifestKey backup.ManifestKey, set *chain.Set,
	progress store.Progress,
) error {
	if len(set.Files) == 0 {
		key := archive.DataKey(*set)
		file, err := mover.Upload(ctx, a.site.Disk.Path(a.dataFile(*set)), arch.Key(key), progress)
		if errors.Is(err, fs.ErrNotExist) {
			a.removeFromSpool(*set)
		}

		if err != nil {
			return err
		}

		file.Key = key
		set.Files = []chain.File{file}
		// so that a later run does not write the object again
		a.LogOnce("backups: manifests in the spool", a.saveManifest(*set))
	}

	set.MAC = macOf(arch, manifestKey, *set)
	err := arch.PutSet(ctx, *set)
	if _, lacksFile := errors.AsType[*archive.Problem](err); lacksFile {
		set.Files = nil // as after a change of the store
	}

	if err == nil {
		a.removeFromSpool(*set)
	}

	return err
}

func (a *archiver) recordUploadResult(e *entry, err error) {
	_, ofStore := errors.AsType[*store.Error](err)
	switch {
	case err == nil:
		a.dropEntry(e)
		a.clearStoreFailure()
		a.recordStoredSet(e.set)
		a.recordRequestResult(e.request, e.set, nil)
	case e.evicted:
	case errors.Is(err, fs.ErrNotExist):
		a.dropEntry(e)
		a.failures.WithLabelValues(kindLabel(e.set.Kind), "SpoolFileLost").Inc()
		a.Log.Warn("Backup has vanished from the spool", "database", e.set.Database, "set", e.set.ID)
		a.recordRequestResult(e.request, chain.Set{},
			fmt.Errorf("the backup of %s has vanished from the spool: %w", e.set.Database, err))
	case ofStore && e.set.Kind == chain.Log:
		a.recordStoreOutage(kindLabel(e.set.Kind), err)
	default:
		// The failure is this file's. A store can refuse a large one and still take logs.
		a.recordStoreFailure(&e.failure, kindLabel(e.set.Kind), err)

		for _, r := range slices.Clone(a.requests) {
			if r == e.request || (r.kind != chain.Log && e.set.Kind != chain.Log) {
				a.closeRequest(r, withRemedy(err))
			}
		}
	}
}

// recordStoredSet enters a set that the store has.
func (a *archiver) recordStoredSet(set chain.Set) {
	a.timeline.markStale()

	if set.Kind != chain.Log {
		a.fullTaken = a.fullTaken || set.Kind == chain.Full
		a.Log.Info("Backup is in the store", "database", set.Database, "kind", string(set.Kind), "set", set.ID, "bytes",
			set.Bytes())
	}

	db := a.databaseOf(set)
	if db == nil {
		return
	}

	if db.readJob.busy {
		db.storedDuringRead = append(db.storedDuringRead, set)
	}

	if db.tail != nil {
		db.tail.Add(set)
		db.certificateUses.Add(set)

		if s := &db.span; (set.Kind == chain.Log && (!s.Extend(set) || s.readJob.busy)) ||
			(db.tail.Log != nil && s.Until.Before(db.tail.Log.End)) {
			s.wanted = true
		}

		a.updateHistoryFromTail(db)
	}
}
