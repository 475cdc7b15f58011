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
)

// fileCheckInterval is the pause between two checks of the files of a database's newest chain. It leaves three
// of 15 minutes for the work.
const fileCheckInterval = 12 * time.Minute

// lossState is the watch over the files of one database in the store.
type lossState struct {
	nextCheck time.Duration
	// damaged has the objects that a restore could not download.
	damaged []*archive.Problem
	// loss is what was found at the time Lost.
	loss error
}

// checkFiles has the tail read again unless the store still has its chain. A failure of the store shows
// in that reading.
func (a *archiver) checkFiles(db *database) {
	arch := a.archive
	census := db.tail.Census
	a.runningReadings++
	db.nextCheck = a.monotonicNow() + fileCheckInterval
	a.startBackgroundJob(&db.readJob, 0, storeTimeout, func(ctx context.Context) func() {
		unchanged := arch.Unchanged(ctx, census)

		return func() {
			a.runningReadings--
			db.outdated = db.outdated || !unchanged
			db.storedDuringRead = nil
		}
	})
}

// Recheck has the files of all databases checked now. It does not wait.
func (s *Scheduler) Recheck() {
	s.postToLoop(func() {
		for _, db := range s.archiver.databases {
			db.nextCheck = 0
		}
	})
}

// recheckDatabaseOf has the database of a key read again now. damage is the failure to download that object, or nil.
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

// detectLoss looks for a loss in a new reading. One that it finds is answered with a data backup, also if the last hole
// was closed less than an hour ago.
func (a *archiver) detectLoss(db *database, tail *archive.CheckedTail) {
	switch old := db.tail; {
	case a.Omit.Has("file checks"):
		return
	case tail.Lost != nil && (old == nil || old.Lost == nil || old.Lost.Key != tail.Lost.Key):
		db.loss = tail.Lost
	case old != nil && tail.Behind(old):
		db.loss = errors.New("a manifest of " + db.Name + " or a term document is no longer in the store")
	default:
		if old != nil {
			tail.Log = cmp.Or(tail.Log, old.Log) // a reading leaves out a log from before the last data backup
		}

		return
	}

	// The last log backup may be the lost one, so it no longer proves that an idle database is in the store.
	db.Lost = a.now()
	db.Bridged = time.Time{}
	db.LastLog = rules.TakenLog{}
	db.span.Span = archive.Span{}
	a.noteLost(db.loss)
}

// noteLost shows an unusable object, or that there is none, until the next retention has listed the archive.
func (a *archiver) noteLost(lost error) {
	a.timeline.dropAfterLoss()
	a.recordProblem("ObjectsLost", backup.SeverityNote, "the archive has holes",
		"check the bucket for a rule that deletes or archives objects; "+
			advice.For(a.Config.Namespace, a.Config.Name).ListBackups()+" shows what can be restored", lost)
}

// lossProblems has one for each database that has had no data backup since a loss.
func (a *archiver) lossProblems() (problems []backup.Problem) {
	for _, db := range a.databases {
		if h := db.History; db.loss != nil &&
			db.skipReason == "" &&
			!db.System &&
			h.Full.Start.Before(db.Lost) &&
			h.Differential.Start.Before(db.Lost) {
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
	}

	return problems
}
