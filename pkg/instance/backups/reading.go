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
)

const (
	maxParallelReadings = 4
	// A hole is looked at every holeCheckInterval while an upload can still close it, and then every
	// rules.LongestPause.
	holeCheckInterval = 20 * time.Second
)

// archiveReading is what was read of one database in the archive.
type archiveReading struct {
	readJob backgroundJob
	tail    *archive.CheckedTail
	// outdated asks for another reading, and meanwhile has the sets that were stored during one.
	outdated         bool
	storedDuringRead []chain.Set
	span             spanReading
	certificateUses  archive.CertificateUses
	lossState
}

// beginReadings reads the end of each history that is unknown or has a hole, and checks the files of the others.
func (a *archiver) beginReadings() {
	for _, db := range a.databases {
		if a.runningReadings >= maxParallelReadings {
			return
		}

		wanted := db.tail == nil || db.outdated || !db.HoleSince.IsZero()

		inTerm := !db.Grouped || a.term.Epoch == a.serverState.primaryTerm.Epoch
		backedUp := db.skipReason == "" || db.skipReason == skippedAsNew || db.skipReason == skippedAsBusy
		switch {
		case !inTerm || !backedUp || db.Family == "" || !a.isDue(&db.readJob):
		case wanted:
			a.readTail(db)
		case !db.System && a.monotonicNow() >= db.nextCheck && !a.Omit.Has("file checks"):
			a.checkFiles(db)
		}
	}
}

func (a *archiver) archiveIdentityOf(db *database) archive.Database {
	return archive.Database{Name: db.Name, Family: db.Family, Server: a.serverOf(db)}
}

func (a *archiver) readTail(db *database) {
	arch, id, damaged := a.archive, a.archiveIdentityOf(db), db.damaged

	var hole *chain.Hole
	pause := time.Duration(0)
	if !db.HoleSince.IsZero() {
		hole = db.History.Hole
		pause = holeCheckInterval
		if a.now().Sub(db.HoleSince) > rules.HoleGracePeriod {
			pause = rules.LongestPause
		}
	}

	a.runningReadings++
	db.outdated, db.storedDuringRead, db.nextCheck = false, nil, a.monotonicNow()+fileCheckInterval
	a.startBackgroundJob(&db.readJob, pause, storeTimeout, func(ctx context.Context) func() {
		var strays []archive.Stray

		tail, err := arch.CheckedTail(ctx, id, damaged)
		if err == nil && a.Omit.Has("file checks") {
			tail.Tail, err = arch.Tail(ctx, id)
		}

		if err == nil && hole != nil && !a.Omit.Has("B3") {
			strays, err = arch.Strays(ctx, id, hole.From)
		}

		return func() {
			if a.runningReadings--; err != nil {
				db.outdated = true
				a.recordStoreOutage("store", err)

				return
			}

			for _, set := range db.storedDuringRead {
				tail.Add(set)
			}

			a.adoptStrayLogs(db, strays)
			a.detectLoss(db, tail)
			db.tail = tail
			db.storedDuringRead = nil
			db.span.wanted = true
			a.updateHistoryFromTail(db)

			if db.skipReason != "" && !db.History.Empty() {
				a.surveyJob.next = 0 // it is not new
			}
		}
	})
}

func (a *archiver) updateHistoryFromTail(db *database) {
	t := db.tail
	db.LacksProvenFull = a.lacksProvenFull(db)
	db.SetHistory(rules.History{
		From:         t.From,
		Until:        t.Until(),
		Full:         rules.MarkOf(t.Full),
		Differential: rules.MarkOf(t.Differential),
		Log:          rules.MarkOf(t.Log),
		HasBase:      t.HasBase,
		Hole:         t.Hole(),
		Span:         rules.Span{From: db.span.From, Until: db.span.Until, Current: !db.span.Until.Before(t.Until())},
	}, a.now())
	a.expectCertificates(db)

	for _, s := range []*chain.Set{t.Differential, t.Log} {
		if s != nil {
			a.noteForced(chain.Term{Epoch: s.Epoch, Since: s.TermSince, Forced: s.TermForced})
		}
	}
}

// adoptStrayLogs fetches log backups whose writer died between file and manifest (B3). In the spool they are backups of
// unknown outcome, which get their manifest from their header.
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
		known := func(s chain.Set) bool { return s.ID == set.ID }
		if stray.ID == "" ||
			archive.DataKey(set) != stray.Key ||
			stray.Bytes > a.space.Of(v1alpha1.VolumeBackup).Spare() ||
			slices.ContainsFunc(db.storedDuringRead, known) ||
			slices.ContainsFunc(a.entries, func(e *entry) bool { return known(e.set) }) {
			continue
		}

		if set.Epoch == a.term.Epoch {
			copyTermInto(&set, a.term)
			set.Run = a.Run.Nonce // any other would look like that of a second writer
		}

		e, mover, object := &entry{set: set, busy: true}, a.own.Mover,
			chain.File{Key: a.archive.Key(stray.Key), Bytes: stray.Bytes}
		a.addEntry(e)
		a.startWorker(logBackupTimeout, func(ctx context.Context) func() {
			err := a.saveManifest(set)
			if err == nil {
				err = mover.Download(ctx, object, a.site.Disk.Path(a.dataFile(set)), nil)
			}

			if a.LogOnce("backups: file without a manifest", err); err != nil {
				a.removeFromSpool(set)
			}

			return func() {
				e.busy = false
				if err != nil {
					a.dropEntry(e)
				}
			}
		})
	}
}
