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

const reasonObjectsLost = "ObjectsLost"

// fileCheckInterval is the pause between two checks of the files of an idle database. A loss is to be found
// within 15 minutes, and this leaves two of them for the work.
const fileCheckInterval = 13 * time.Minute

// checksPerBaseReading says that only one in so many checks reads the manifest of the full backup while the listing
// shows it unchanged.
const checksPerBaseReading = 5

// lossState tracks whether the store has lost files of one database.
type lossState struct {
	nextFileCheckAt time.Duration
	fileCheckCount  int
	// lastLoss is the last loss that was found. The database's field Lost has its time.
	lastLoss error
	// failedTest identifies the restore test of the database's field FailedTestAt.
	failedTest string
}

// checkFiles checks, in a worker, that the store still has the files of a database's newest backup chain. It only
// counts them, which is cheap. If some are missing or the check fails, it has the database's newest backups read again
// in full, which finds and reports the cause.
func (r *archiveReader) checkFiles(db *database) {
	arch := r.store.archive
	census := db.tail.Census.WithStartOf(db.span.Span)
	logCount := len(db.uncheckedLogs)

	db.fileCheckCount++
	if db.fileCheckCount%checksPerBaseReading == 0 {
		census = census.WithoutManifest()
	}

	r.runningReadings++
	db.nextFileCheckAt = r.monotonicNow() + fileCheckInterval
	r.startBackgroundJob(&db.readJob, 0, storeTimeout, func(ctx context.Context) func() {
		unchanged := arch.MatchesCensus(ctx, census)

		return func() {
			r.runningReadings--
			db.tailIsOutdated = db.tailIsOutdated || !unchanged
			db.storedDuringRead = nil

			if unchanged && logCount > 0 {
				r.addCheckedLogs(db, logCount)
			}
		}
	})
}

// RecheckFiles asks the loop to check at once that the store still has the newest backups of all databases. It does not
// wait for the result.
func (s *Scheduler) RecheckFiles() {
	s.postToLoop(func() {
		s.archiver.reader.damageReview.isRequested = true

		for _, db := range s.archiver.inventory.databases {
			db.nextFileCheckAt = 0
		}
	})
}

// ReplaceBadBackups acts on the trouble of a restore test, and does not wait for the result. Besides what
// [Scheduler.RecheckFiles] does, it downloads the files that the test has found damaged. Their databases, and those
// that the test could not restore, get a full backup, once for each test.
func (s *Scheduler) ReplaceBadBackups(test ag.ProofTask) {
	s.RecheckFiles()
	s.postToLoop(func() {
		a := s.archiver

		var damagedFolders []string

		for _, key := range test.DamagedFiles {
			if arch := a.store.archive; arch != nil && arch.FolderOf(key) != "" {
				s.findings.Suspect(key)
				damagedFolders = append(damagedFolders, arch.FolderOf(key))
			}
		}

		for _, db := range a.inventory.databases {
			isUnrestored := slices.ContainsFunc(test.Databases, func(p backup.Proof) bool { return p.Name == db.Name })
			hasFailed := isUnrestored || slices.Contains(damagedFolders, s.archiveIdentityOf(db).Folder())

			if hasFailed && db.failedTest != test.Marker {
				db.failedTest = test.Marker
				db.FailedTestAt = s.now()
				a.needsReplan = true
			}
		}
	})
}

// recheckDatabaseOf finds the database to which an object in the store belongs, and has its newest backups read again
// at once.
func (r *archiveReader) recheckDatabaseOf(key string) {
	folder := r.store.archive.FolderOf(key)

	i := slices.IndexFunc(r.inventory.databases, func(db *database) bool {
		return folder != "" && r.archiveIdentityOf(db).Folder() == folder
	})
	if i < 0 {
		return
	}

	db := r.inventory.databases[i]

	db.tailIsOutdated = true
	db.readJob.dueAt = 0
}

// detectLoss compares a new reading of a database's newest backups (its tail) with the previous reading. If the store
// has lost a file or a manifest, it records the loss, which leads to a new full or differential backup.
func (r *archiveReader) detectLoss(db *database, tail *archive.CheckedTail) {
	previous := db.tail
	hadLostFile := previous != nil && previous.Lost != nil

	switch {
	case tail.Lost != nil && (!hadLostFile || previous.Lost.Key != tail.Lost.Key):
		db.lastLoss = tail.Lost
	case previous != nil && tail.IsBehind(previous):
		db.lastLoss = errors.New("a manifest of " + db.Name + " or a term document is no longer in the store")
	default:
		// Nothing new is lost. A reading leaves out a log backup from before the last data backup, so
		// keep the known one.
		if previous != nil {
			tail.Log = cmp.Or(tail.Log, previous.Log)
		}

		return
	}

	db.ObjectLostAt = r.now()
	// Forget when a hole was last closed, so that the new backup need not wait for an hour after that one.
	db.HoleClosedAt = time.Time{}
	// The last log backup may be the lost one, so it no longer proves that an idle database is in the store.
	db.LastLog = rules.TakenLog{}
	db.span.forget()
	r.inventory.hasUnrepairedLoss = true
	r.recordLostObject(db.lastLoss)
}

// maxLostObjects is how many unusable objects are remembered for the status.
const maxLostObjects = 16

// recordLostObject shows in the status that an object in the archive is missing or unusable. The problem stays until
// retention has next listed the whole archive, and calls this with a nil error if nothing is lost.
func (r *archiveReader) recordLostObject(lossErr error) {
	if lossErr == nil {
		r.lostObjects = nil
	} else {
		r.lostObjects = append(r.lostObjects[max(0, len(r.lostObjects)+1-maxLostObjects):], lossErr)
	}

	r.showLostObjects()
}

// forgetLostObject takes an object out of the status, because it is whole again or has expired.
func (r *archiveReader) forgetLostObject(key string) {
	r.lostObjects = slices.DeleteFunc(r.lostObjects, func(lossErr error) bool {
		problem, ok := errors.AsType[*archive.Problem](lossErr)
		return ok && problem.Key == key
	})
	r.showLostObjects()
}

// showLostObjects brings the note up to date that says what can no longer be restored, and names an object.
func (r *archiveReader) showLostObjects() {
	lostTime := r.describeLostTime()

	var lossErr error
	if len(r.lostObjects) > 0 {
		lossErr = r.lostObjects[len(r.lostObjects)-1]
	} else if lostTime != "" {
		lossErr = errors.New("objects were deleted from the store")
	}

	r.timeline.discardListing()
	r.recordProblem(reasonObjectsLost, backup.SeverityNote, cmp.Or(lostTime, "the archive has holes"),
		"check the bucket for a rule that deletes or archives objects; "+
			advice.For(r.Config.Namespace, r.Config.Name).ListBackups()+" shows what can be restored", lossErr)
}

// lossProblems returns a problem for each user database of which the store has lost a backup file. The problem ends
// with the next full or differential backup of that database.
func (r *archiveReader) lossProblems() []backup.Problem {
	var problems []backup.Problem

	for _, db := range r.inventory.databases {
		if db.lastLoss == nil || db.skipReason != "" || db.System {
			continue
		}

		isUnrepaired := db.History.Full.Start.Before(db.ObjectLostAt) &&
			db.History.Differential.Start.Before(db.ObjectLostAt)
		if !isUnrepaired {
			continue
		}

		problem := backup.Problem{
			Severity: backup.SeverityFailing,
			Reason:   "BackupLost",
			Database: db.Name,
			Since:    db.ObjectLostAt,
			Message:  "the newest backups of " + db.Name + " are incomplete: " + db.lastLoss.Error(),
			Remedy:   db.DataFailure.Remedy,
			Steps:    db.DataFailure.Steps,
		}
		if problem.Remedy == "" {
			problem = problem.WithSteps(advice.Do("Wait for the new backup, or take one",
				advice.For(r.Config.Namespace, r.Config.Name).BackUp()))
		}

		problems = append(problems, problem)
	}

	return problems
}
