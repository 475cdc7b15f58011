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
	// outdated is true if the tail must be read again.
	outdated bool
	// storedDuringRead has the backups that were uploaded during the running reading, which may miss them.
	storedDuringRead []chain.Set
	span             spanReading
	certificateUses  archive.CertificateUses
	lossState
}

// beginReadings reads the tail of each database for which it is unknown, is outdated or has a hole. For the other
// databases it checks, at intervals, that the store still has their files.
func (a *archiver) beginReadings() {
	for _, db := range a.databases {
		if a.runningReadings >= maxParallelReadings {
			return
		}

		waitsForTerm := db.Grouped && !a.hasCurrentTerm()
		getsBackups := db.skipReason == "" || db.skipReason == skippedAsNew || db.skipReason == skippedAsBusy

		canRead := !waitsForTerm && getsBackups && db.Family != ""
		if !canRead || !a.isDue(&db.readJob) {
			continue
		}

		switch {
		case db.tail == nil || db.outdated || !db.HoleSince.IsZero():
			a.readTail(db)
		case !db.System && a.monotonicNow() >= db.nextCheck && !a.Omit.Has(ag.FeatureCheckBackupFiles):
			a.checkFiles(db)
		}
	}
}

func (a *archiver) archiveIdentityOf(db *database) archive.Database {
	return archive.Database{Name: db.Name, Family: db.Family, Server: a.serverOf(db)}
}

// readTail reads, in a worker, the newest backups of a database in the archive. If they have a hole, it also looks for
// log files without a manifest that could close it (B3).
func (a *archiver) readTail(db *database) {
	arch := a.archive
	id := a.archiveIdentityOf(db)
	damaged := db.damaged

	var hole *chain.Hole
	var pause time.Duration

	if !db.HoleSince.IsZero() {
		hole = db.History.Hole

		pause = holeCheckInterval
		if a.now().Sub(db.HoleSince) > rules.HoleGracePeriod {
			pause = rules.LongestPause
		}
	}

	a.runningReadings++
	db.outdated = false
	db.storedDuringRead = nil
	db.nextCheck = a.monotonicNow() + fileCheckInterval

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
				db.outdated = true
				a.recordStoreOutage("store", err)

				return
			}

			a.replaceTail(db, tail, strays)
		}
	})
}

// replaceTail records the result of a successful readTail.
func (a *archiver) replaceTail(db *database, tail *archive.CheckedTail, strays []archive.Stray) {
	for _, set := range db.storedDuringRead {
		tail.Add(set)
	}

	a.adoptStrayLogs(db, strays)
	a.detectLoss(db, tail)

	db.tail = tail
	db.storedDuringRead = nil
	db.span.wanted = true
	a.updateHistoryFromTail(db)

	// A database with backups is not new, so the next survey stops skipping it.
	if db.skipReason != "" && !db.History.Empty() {
		a.surveyJob.next = 0
	}
}

// updateHistoryFromTail passes the tail and the span of a database on to package rules. It also notes the certificates
// and the forced failovers that the tail's manifests name.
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
	a.expectCertificates(db)

	for _, set := range []*chain.Set{tail.Differential, tail.Log} {
		if set != nil {
			a.noteForced(chain.Term{Epoch: set.Epoch, Since: set.TermSince, Forced: set.TermForced})
		}
	}
}

// adoptStrayLogs downloads the log backups whose writer died between the uploads of the file and the manifest, so that
// they can close a hole (B3). In the spool they count as backups of unknown outcome, so recoverEntries builds their
// manifests from their headers.
func (a *archiver) adoptStrayLogs(db *database, strays []archive.Stray) {
	for _, stray := range strays {
		set := chain.Set{
			ID:       stray.ID,
			Kind:     chain.Log,
			Database: db.Name,
			Family:   db.Family,
			Server:   a.serverOf(db),
			Start:    stray.End,
			End:      stray.End,
			Epoch:    stray.Epoch,
			Zone:     a.policy.Zone,
			Files:    []chain.File{{Key: stray.Key, Bytes: stray.Bytes}},
		}

		hasValidKey := stray.ID != "" && archive.DataKey(set) == stray.Key
		if !hasValidKey || stray.Bytes > a.space.SpaceFor(v1alpha1.VolumeBackup).Spare() {
			continue
		}

		wasJustStored := slices.ContainsFunc(db.storedDuringRead, func(s chain.Set) bool { return s.ID == set.ID })
		isInSpool := slices.ContainsFunc(a.entries, func(e *entry) bool { return e.set.ID == set.ID })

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

// downloadStray adds an entry with the draft manifest of a stray log file, and downloads the file in a worker.
func (a *archiver) downloadStray(set chain.Set, stray archive.Stray) {
	adopted := &entry{set: set, busy: true}
	mover := a.own.Mover
	object := chain.File{Key: a.archive.Key(stray.Key), Bytes: stray.Bytes}

	a.addEntry(adopted)
	a.startWorker(logBackupTimeout, func(ctx context.Context) func() {
		err := a.saveManifest(set)
		if err == nil {
			err = mover.Download(ctx, object, a.site.Disk.Path(a.dataFile(set)), nil)
		}

		a.LogOnce("backups: file without a manifest", err)

		if err != nil {
			a.removeFromSpool(set)
		}

		return func() {
			adopted.busy = false
			if err != nil {
				a.dropEntry(adopted)
			}
		}
	})
}
