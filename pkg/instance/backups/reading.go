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

// archiveReading holds what was read from the archive about one database.
type archiveReading struct {
	readJob backgroundJob
	// tail has the newest full, differential and log backup. It is nil until it has been read.
	tail *archive.CheckedTail
	// tailIsOutdated is true if the tail must be read again.
	tailIsOutdated bool
	// storedDuringRead has the backups that were uploaded during the running reading, which may miss them.
	storedDuringRead []chain.Set
	span             spanReading
	certificateUses  archive.CertificateUses
	// hasReadCertificateUses is false while certificateUses knows only the tail and this run's uploads.
	hasReadCertificateUses bool
	lossState
}

// beginTailReadings keeps the knowledge of each database's newest backups (its tail) up to date. It reads the tail from
// the archive if it is unknown, is outdated or has a hole. Otherwise it only checks, at intervals, that the store still
// has the files.
func (a *archiver) beginTailReadings() {
	for _, db := range a.databases {
		if a.runningReadings >= maxParallelReadings {
			return
		}

		waitsForTerm := db.InGroup && !a.hasCurrentTerm()
		getsBackups := db.skipReason == "" || db.skipReason == skippedAsNew || db.skipReason == skippedAsBusy

		canRead := !waitsForTerm && getsBackups && db.Family != ""
		if !canRead || !a.isDue(&db.readJob) {
			continue
		}

		switch {
		case db.tail == nil || db.tailIsOutdated || !db.HoleSince.IsZero():
			a.readTail(db)
		case !db.System && a.monotonicNow() >= db.nextFileCheckAt && !a.Omit.Has(ag.FeatureCheckBackupFiles):
			a.checkFiles(db)
		}
	}
}

// archiveIdentityOf returns the identity under which the archive files the backups of a database.
func (a *archiver) archiveIdentityOf(db *database) archive.Database {
	return archive.Database{Name: db.Name, Family: db.Family, Server: a.serverNameInArchive(db)}
}

// readTail reads from the archive, in a worker, the newest full, differential and log backup of a database (its tail).
// If the log chain has a hole, it also looks for stray log files: those that were uploaded without their manifest, and
// could close the hole (B3).
func (a *archiver) readTail(db *database) {
	arch := a.archive
	id := a.archiveIdentityOf(db)
	damaged := db.damagedObjects

	var hole *chain.Hole
	var pause time.Duration

	// A tail with a hole is read again and again: often while an upload can still close the hole, later rarely.
	if !db.HoleSince.IsZero() {
		hole = db.History.Hole

		pause = holeCheckInterval
		if a.now().Sub(db.HoleSince) > rules.HoleGracePeriod {
			pause = rules.LongestPause
		}
	}

	a.runningReadings++
	db.tailIsOutdated = false
	db.storedDuringRead = nil
	db.nextFileCheckAt = a.monotonicNow() + fileCheckInterval

	a.startBackgroundJob(&db.readJob, pause, storeTimeout, func(ctx context.Context) func() {
		var strays []archive.Stray

		tail, err := arch.CheckedTail(ctx, id, damaged)
		if err == nil && a.Omit.Has(ag.FeatureCheckBackupFiles) {
			tail.Tail, err = arch.Tail(ctx, id)
		}

		if err == nil && hole != nil && !a.Omit.Has(ag.RuleDataBackupFollowsHole) {
			strays, err = arch.Strays(ctx, id, hole.From)
		}

		return func() {
			a.runningReadings--

			if err != nil {
				db.tailIsOutdated = true
				a.recordStoreOutage("store", err)

				return
			}

			a.replaceTail(db, tail, strays)
		}
	})
}

// replaceTail records a new reading of a database's newest backups (its tail). It reports backups that the store has
// lost since the last reading, and downloads the stray log files, which have no manifest, to close a hole with them.
func (a *archiver) replaceTail(db *database, tail *archive.CheckedTail, strays []archive.Stray) {
	// The reading may have missed the backups that were uploaded while it ran.
	for _, set := range db.storedDuringRead {
		tail.Add(set)
	}

	a.adoptStrayLogs(db, strays)
	a.detectLoss(db, tail)

	db.tail = tail
	db.storedDuringRead = nil
	db.span.needsReading = true
	a.updateHistoryFromTail(db)

	// A database with backups is not new, so the next survey stops skipping it.
	if db.skipReason != "" && !db.History.Empty() {
		a.surveyJob.dueAt = 0
	}
}

// updateHistoryFromTail rebuilds a database's History, from which package rules decides which backup is due. Its
// sources are the newest backups in the archive (the tail) and the restorable span of time. It also notes the
// certificates and the forced failovers that those backups name.
func (a *archiver) updateHistoryFromTail(db *database) {
	tail := db.tail
	db.LacksProvenFull = a.lacksProvenFull(db)
	db.SetHistory(rules.History{
		From:         tail.From,
		Until:        tail.Until(),
		Full:         rules.SummaryOfSet(tail.Full),
		Differential: rules.SummaryOfSet(tail.Differential),
		Log:          rules.SummaryOfSet(tail.Log),
		HasBase:      tail.HasBase,
		Hole:         tail.Hole(),
		Span: rules.Span{
			From:    db.span.From,
			Until:   db.span.Until,
			Current: !db.span.Until.Before(tail.Until()),
		},
	}, a.now())
	a.recordCertificatesOfTail(db)

	for _, set := range []*chain.Set{tail.Differential, tail.Log} {
		if set != nil {
			a.rememberIfForced(chain.Term{Epoch: set.Epoch, Since: set.TermSince, Forced: set.TermForced})
		}
	}
}

// adoptStrayLogs rescues log backups that are in the store without a manifest, because their writer died between the
// two uploads. They can close a hole in the log chain (B3). Each is downloaded to the spool, where its manifest is
// later rebuilt from the file's header and uploaded.
func (a *archiver) adoptStrayLogs(db *database, strays []archive.Stray) {
	for _, stray := range strays {
		set := chain.Set{
			ID:       stray.ID,
			Kind:     chain.Log,
			Database: db.Name,
			Family:   db.Family,
			Server:   a.serverNameInArchive(db),
			Start:    stray.End,
			End:      stray.End,
			Epoch:    stray.Epoch,
			Zone:     a.policy.Zone,
			Files:    []chain.File{{Key: stray.Key, Bytes: stray.Bytes}},
		}

		hasValidKey := stray.ID != "" && archive.DataKey(set) == stray.Key
		if !hasValidKey || stray.Bytes > a.volumes.SpaceFor(v1alpha1.VolumeBackup).Spare() {
			continue
		}

		wasJustStored := slices.ContainsFunc(db.storedDuringRead, func(s chain.Set) bool { return s.ID == set.ID })
		isInSpool := slices.ContainsFunc(a.spooledBackups, func(e *spooledBackup) bool { return e.set.ID == set.ID })

		if wasJustStored || isInSpool {
			continue
		}

		if set.Epoch == a.term.Epoch {
			copyTermInto(&set, a.term)
			set.Run = a.Run.Nonce // Any other run would look like a second writer.
		}

		a.downloadStray(set, stray)
	}
}

// downloadStray begins to rescue a stray: a log backup whose file is in the store without the manifest that describes
// it, as after a crash between the two uploads. Restores cannot use such a file, so the log chain may have a gap.
//
// It downloads the file in the background into the spool, the local folder of backups that await their upload. set is
// a draft of the manifest, with what the file's key tells. A later step completes it from the file's header, and
// uploads it. After a failure, the file and the draft are removed from the spool.
func (a *archiver) downloadStray(set chain.Set, stray archive.Stray) {
	adopted := &spooledBackup{set: set, isInUse: true}
	mover := a.ownStore.Mover
	object := chain.File{Key: a.archive.Key(stray.Key), Bytes: stray.Bytes}

	// The entry is listed at once, so that no second download starts. isInUse keeps other work away from it meanwhile.
	a.addSpooledBackup(adopted)
	a.startWorker(logBackupTimeout, func(ctx context.Context) func() {
		// This part runs in its own goroutine, and touches only files. The draft is saved in the spool, not the store.
		err := a.saveManifest(set)
		if err == nil {
			err = mover.Download(ctx, object, a.site.Disk.Path(a.dataFile(set)), nil)
		}

		a.LogOnce("backups: file without a manifest", err) // nil marks an earlier problem as solved

		if err != nil {
			a.removeFromSpool(set)
		}

		// The archiver's loop runs this part afterward, because only the loop may change the list of spooled backups.
		return func() {
			adopted.isInUse = false
			if err != nil {
				a.forgetSpooledBackup(adopted)
			}
		}
	})
}
