//go:build linux

package backups

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	maxParallelReadings = 4
	// holeCheckInterval is the pause between two readings of a tail with a hole, while an upload can still close the
	// hole. After that the pause is rules.LongestPause.
	holeCheckInterval = 20 * time.Second
)

// archiveReader keeps each database's archiveReading up to date, and notices when the store has lost a backup.
type archiveReader struct {
	*loopState

	files        *spoolFiles
	outbox       *outbox
	inventory    *inventory
	terms        *termTracker
	store        *storeConnection
	certificates *certificateTracker

	// runningReadings counts the workers that read the archive, up to maxParallelReadings.
	runningReadings int
	damageReview    damageReview
	// lostObjects has the latest findings of unusable objects in the archive. The status names the last.
	lostObjects []error
}

// archiveReading holds what was read from the archive about one database.
type archiveReading struct {
	readJob backgroundJob
	// tail has the newest full, differential and log backup. It is nil until it has been read.
	tail *archive.CheckedTail
	// tailIsOutdated is true if the tail must be read again.
	tailIsOutdated bool
	// storedDuringRead has the backups that were uploaded during the running reading, which may miss them.
	storedDuringRead []chain.Set
	// uncheckedLogs are in the store, but count only once a check has found the backups that they continue.
	uncheckedLogs   []chain.Set
	span            spanReading
	certificateUses archive.CertificateUses
	// hasReadCertificateUses is false while certificateUses knows only the tail and this run's uploads.
	hasReadCertificateUses bool
	lossState
}

// beginTailReadings keeps the knowledge of each database's newest backups (its tail) up to date. It reads the tail from
// the archive if it is unknown, is outdated or has a hole. Otherwise it only checks that the store still has the
// files: after each log backup, and at intervals while none comes.
func (r *archiveReader) beginTailReadings() {
	r.reviewDamageIfDue()

	for _, db := range r.inventory.databases {
		if r.runningReadings >= maxParallelReadings {
			return
		}

		waitsForTerm := db.InGroup && !r.terms.hasCurrentTerm()
		getsBackups := db.skipReason == "" || db.skipReason == skippedAsNew || db.skipReason == skippedAsBusy

		canRead := !waitsForTerm && getsBackups && db.Family != ""
		if !canRead || !r.isDue(&db.readJob) {
			continue
		}

		switch {
		case db.tail == nil || db.tailIsOutdated || !db.HoleSince.IsZero():
			r.readTail(db)
		case len(db.uncheckedLogs) > 0, !db.System && r.monotonicNow() >= db.nextFileCheckAt:
			r.checkFiles(db)
		}
	}
}

// readTail reads from the archive, in a worker, the newest full, differential and log backup of a database (its tail).
// If the log chain has a hole, it also looks for stray log files: those that were uploaded without their manifest, and
// could close the hole (B3).
func (r *archiveReader) readTail(db *database) {
	arch := r.store.archive
	id := r.archiveIdentityOf(db)

	var hole *chain.Hole
	var pause time.Duration

	// A tail with a hole is read again and again: often while an upload can still close the hole, later rarely.
	if !db.HoleSince.IsZero() {
		hole = db.History.Hole

		pause = holeCheckInterval
		if r.now().Sub(db.HoleSince) > rules.HoleGracePeriod {
			pause = rules.LongestPause
		}
	}

	r.runningReadings++
	db.tailIsOutdated = false
	db.storedDuringRead = nil
	db.nextFileCheckAt = r.monotonicNow() + fileCheckInterval

	r.startBackgroundJob(&db.readJob, pause, storeTimeout, func(ctx context.Context) func() {
		var strays []archive.Stray

		tail, err := arch.CheckedTail(ctx, id)
		if err == nil && hole != nil && !r.Omit.Has(ag.RuleDataBackupFollowsHole) {
			strays, err = arch.Strays(ctx, id, hole.From)
		}

		return func() {
			r.runningReadings--

			if err != nil {
				db.tailIsOutdated = true
				r.store.recordOutage("store", err)

				return
			}

			r.replaceTail(db, tail, strays)
		}
	})
}

// replaceTail records a new reading of a database's newest backups (its tail). It reports backups that the store has
// lost since the last reading, and downloads the stray log files, which have no manifest, to close a hole with them.
func (r *archiveReader) replaceTail(db *database, tail *archive.CheckedTail, strays []archive.Stray) {
	// The reading may have missed the backups that were uploaded while it ran.
	for _, set := range db.storedDuringRead {
		tail.Add(set)
	}

	r.adoptStrayLogs(db, strays)
	r.detectLoss(db, tail)

	db.tail = tail
	db.storedDuringRead = nil
	db.uncheckedLogs = nil
	db.span.needsReading = true
	r.updateHistoryFromTail(db)

	// A database with backups is not new, so the next survey stops skipping it.
	if db.skipReason != "" && !db.History.Empty() {
		r.inventory.requestSurvey()
	}
}

// addStoredSet updates what is known about the archive after a backup has been uploaded, so that the archive need not
// be read again. A log backup is worth nothing without the backups before it, so it waits for their check.
func (r *archiveReader) addStoredSet(set chain.Set) {
	db := r.inventory.databaseOf(set)
	if db == nil {
		return
	}

	// A reading of the archive that is running now may miss this backup.
	if db.readJob.isRunning {
		db.storedDuringRead = append(db.storedDuringRead, set)
	}

	if db.tail == nil {
		return
	}

	db.certificateUses.Add(set)

	if set.Kind == chain.Log {
		db.uncheckedLogs = append(db.uncheckedLogs, set)
		db.readJob.dueAt = 0
	} else {
		db.tail.Add(set)
		r.updateHistoryFromTail(db)
	}
}

// addCheckedLogs makes the oldest of the unchecked log backups a database's newest, which can extend its span.
func (r *archiveReader) addCheckedLogs(db *database, count int) {
	for _, log := range db.uncheckedLogs[:count] {
		db.tail.Add(log)

		// The span is read again if a log backup does not continue it, or if a running reading may miss that backup.
		if !db.span.Extend(log) || db.span.readJob.isRunning {
			db.span.needsReading = true
		}
	}

	db.uncheckedLogs = db.uncheckedLogs[count:]
	r.updateHistoryFromTail(db)
}

// updateHistoryFromTail rebuilds a database's History, from which package rules decides which backup is due. Its
// sources are the newest backups in the archive (the tail) and the restorable span of time. It also notes the
// certificates and the forced failovers that those backups name.
func (r *archiveReader) updateHistoryFromTail(db *database) {
	tail := db.tail
	db.LacksProvenFull = r.lacksProvenFull(db)
	db.SetHistory(rules.History{
		From:         tail.From,
		Until:        tail.Until(),
		SavedUntil:   tail.SavedUntil(),
		Full:         rules.SummaryOfSet(tail.Full),
		Differential: rules.SummaryOfSet(tail.Differential),
		Log:          rules.SummaryOfSet(tail.Log),
		HasBase:      tail.HasBase,
		Hole:         tail.Hole(),
		Span: rules.Span{
			From:       db.span.From,
			Until:      db.span.Until,
			Last:       db.span.LastLSN(),
			FollowsGap: db.span.FollowsGap(),
			IsOutdated: db.span.needsReading || db.span.readJob.isRunning,
		},
	}, r.now())
	r.certificates.recordCertificatesOfTail(db)

	for _, set := range []*chain.Set{tail.Differential, tail.Log} {
		if set != nil {
			r.terms.rememberIfForced(chain.Term{Epoch: set.Epoch, Since: set.TermSince, Forced: set.TermForced})
		}
	}
}

// adoptStrayLogs rescues log backups that are in the store without a manifest, because their writer died between the
// two uploads. They can close a hole in the log chain (B3). Each is downloaded to the spool, where its manifest is
// later rebuilt from the file's header and uploaded.
func (r *archiveReader) adoptStrayLogs(db *database, strays []archive.Stray) {
	for _, stray := range strays {
		set := chain.Set{
			ID:       stray.ID,
			Kind:     chain.Log,
			Database: db.Name,
			Family:   db.Family,
			Server:   r.serverNameInArchive(db),
			Start:    stray.End,
			End:      stray.End,
			Epoch:    stray.Epoch,
			Zone:     r.policy.Zone,
			Files:    []chain.File{{Key: stray.Key, Bytes: stray.Bytes}},
		}

		hasValidKey := stray.ID != "" && archive.DataKey(set) == stray.Key
		if !hasValidKey || stray.Bytes > r.inventory.volumes.SpaceFor(v1alpha1.VolumeBackup).Spare() {
			continue
		}

		wasJustStored := slices.ContainsFunc(db.storedDuringRead, func(s chain.Set) bool { return s.ID == set.ID })
		isInSpool := slices.ContainsFunc(r.outbox.backups, func(e *spooledBackup) bool { return e.set.ID == set.ID })

		if wasJustStored || isInSpool {
			continue
		}

		if set.Epoch == r.terms.current.Epoch {
			copyTermInto(&set, r.terms.current)
			set.Run = r.Run.Nonce // Any other run would look like a second writer.
		}

		r.downloadStray(set, stray)
	}
}

// downloadStray begins to rescue a stray: a log backup whose file is in the store without the manifest that describes
// it, as after a crash between the two uploads. Restores cannot use such a file, so the log chain may have a gap.
//
// It downloads the file in the background into the spool, the local folder of backups that await their upload. set is
// a draft of the manifest, with what the file's key tells. A later step completes it from the file's header, and
// uploads it. After a failure, the file and the draft are removed from the spool.
func (r *archiveReader) downloadStray(set chain.Set, stray archive.Stray) {
	adopted := &spooledBackup{set: set, isInUse: true}
	mover := r.store.own.Mover
	object := chain.File{Key: r.store.archive.Key(stray.Key), Bytes: stray.Bytes}

	// The entry is listed at once, so that no second download starts. isInUse keeps other work away from it meanwhile.
	r.outbox.addBackup(adopted)
	r.startWorker(logBackupTimeout, func(ctx context.Context) func() {
		// This part runs in its own goroutine, and touches only files. The draft is saved in the spool, not the store.
		err := r.files.saveManifest(set)
		if err == nil {
			err = mover.Download(ctx, object, r.site.Disk.Path(r.files.dataFile(set)), nil)
		}

		r.LogOnce("backups: file without a manifest", err) // nil marks an earlier problem as solved

		if err != nil {
			r.files.removeBackup(set)
		}

		// The archiver's loop runs this part afterward, because only the loop may change the list of spooled backups.
		return func() {
			adopted.isInUse = false
			if err != nil {
				r.outbox.forgetBackup(adopted)
			}
		}
	})
}
