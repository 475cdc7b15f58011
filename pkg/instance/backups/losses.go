//go:build linux

package backups

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// fileCheckInterval is the pause between two checks of the files of a database's newest chain. A loss is to be found
// within 15 minutes, and this leaves three of them for the work.
const fileCheckInterval = 12 * time.Minute

// lossState tracks whether the store has lost files of one database.
type lossState struct {
	nextCheck time.Duration
	// damaged has the objects that a restore could not download.
	damaged []*archive.Problem
	// loss is the last loss that was found. The database's field Lost has its time.
	loss error
}

// checkFiles checks, in a worker, that the store still has the files of a database's newest chain. If it does not, or
// if the check fails, the tail is read again, and that reading reports the cause.
func (a *archiver) checkFiles(db *database) {
	arch := a.archive
	census := db.tail.Census
	a.runningReadings++
	db.nextCheck = a.monotonicNow() + fileCheckInterval
	a.startBackgroundJob(&db.readJob, 0, storeTimeout, func(ctx context.Context) func() {
		unchanged := arch.MatchesCensus(ctx, census)

		return func() {
			a.runningReadings--
			db.outdated = db.outdated || !unchanged
			db.storedDuringRead = nil
		}
	})
}

// RecheckFiles has the files of all databases checked now. It does not wait.
func (s *Scheduler) RecheckFiles() {
	s.postToLoop(func() {
		for _, db := range s.archiver.databases {
			db.nextCheck = 0
		}
	})
}

// recheckDatabaseOf has the tail read again for the database to which a key in the store belongs. damage is the failure
// to download that object, or nil.
func (a *archiver) recheckDatabaseOf(key string, damage error) {
	folder := a.archive.FolderOf(key)

	i := slices.IndexFunc(a.databases, func(db *database) bool {
		return folder != "" && a.archiveIdentityOf(db).Folder() == folder
	})
	if i < 0 {
		return
	}

	db := a.databases[i]

	db.outdated = true
	db.readJob.next = 0
	if damage != nil && !slices.ContainsFunc(db.damaged, func(p *archive.Problem) bool { return p.Key == key }) {
		db.damaged = append(db.damaged, &archive.Problem{Key: key, Err: damage})
	}
}

// detectLoss compares a new reading of the tail with the previous one, and records a loss if the store lacks something.
// A data backup follows each loss, even if the last hole was closed less than an hour ago.
func (a *archiver) detectLoss(db *database, tail *archive.CheckedTail) {
	if a.Omit.Has(ag.FeatureCheckBackupFiles) {
		return
	}

	previous := db.tail
	hadLostFile := previous != nil && previous.Lost != nil

	switch {
	case tail.Lost != nil && (!hadLostFile || previous.Lost.Key != tail.Lost.Key):
		db.loss = tail.Lost
	case previous != nil && tail.IsBehind(previous):
		db.loss = errors.New("a manifest of " + db.Name + " or a term document is no longer in the store")
	default:
		// Nothing new is lost. A reading leaves out a log backup from before the last data backup, so
		// keep the known one.
		if previous != nil {
			tail.Log = cmp.Or(tail.Log, previous.Log)
		}

		return
	}

	db.Lost = a.now()
	db.Bridged = time.Time{}
	// The last log backup may be the lost one, so it no longer proves that an idle database is in the store.
	db.LastLog = rules.TakenLog{}
	db.span.Span = archive.Span{}
	a.noteLost(db.loss)
}

// noteLost records the problem that an object in the archive is unusable, or clears it if lost is nil. The problem
// stays until the next run of retention has listed the whole archive.
func (a *archiver) noteLost(lost error) {
	a.timeline.dropAfterLoss()
	a.recordProblem("ObjectsLost", backup.SeverityNote, "the archive has holes",
		"check the bucket for a rule that deletes or archives objects; "+
			advice.For(a.Config.Namespace, a.Config.Name).ListBackups()+" shows what can be restored", lost)
}

// lossProblems returns a problem for each user database that has had no data backup since the store lost
// one of its files.
func (a *archiver) lossProblems() []backup.Problem {
	var problems []backup.Problem

	for _, db := range a.databases {
		if db.loss == nil || db.skipReason != "" || db.System {
			continue
		}

		isUnrepaired := db.History.Full.Start.Before(db.Lost) && db.History.Differential.Start.Before(db.Lost)
		if !isUnrepaired {
			continue
		}

		problems = append(problems, backup.Problem{
			Severity: backup.SeverityFailing,
			Reason:   "BackupLost",
			Database: db.Name,
			Since:    db.Lost,
			Message:  "the newest backups of " + db.Name + " are incomplete: " + db.loss.Error(),
			Remedy: cmp.Or(db.DataFailure.Remedy,
				"wait for the new backup, or take one: "+advice.For(a.Config.Namespace, a.Config.Name).BackUp()),
		})
	}

	return problems
}
