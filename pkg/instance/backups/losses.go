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

// checkEvery is the pause between two checks of the files of a database's newest chain. It leaves three
// of 15 minutes for the work.
const checkEvery = 12 * time.Minute

// losses is the watch over the files of one database in the store.
type losses struct {
	nextCheck time.Duration
	// damaged has the objects that a restore could not download.
	damaged []*archive.Problem
	// loss is what was found at the time Lost.
	loss error
}

// checkFiles has the tail read again unless the store still has its chain. A failure of the store shows
// in that reading.
func (d *archiver) checkFiles(db *database) {
	a := d.archive
	census := db.tail.Census
	d.readings++
	db.nextCheck = d.mono() + checkEvery
	d.start(&db.read, 0, storeTimeout, func(ctx context.Context) func() {
		unchanged := a.Unchanged(ctx, census)

		return func() {
			d.readings--
			db.outdated = db.outdated || !unchanged
			db.meanwhile = nil
		}
	})
}

// Recheck has the files of all databases checked now. It does not wait.
func (k *Scheduler) Recheck() {
	k.post(func() {
		for _, db := range k.archiver.databases {
			db.nextCheck = 0
		}
	})
}

// recheck has the database of a key read again now. damage is the failure to download that object, or nil.
func (d *archiver) recheck(key string, damage error) {
	folder := d.archive.FolderOf(key)

	i := slices.IndexFunc(d.databases, func(db *database) bool {
		return folder != "" && d.inArchive(db).Folder() == folder
	})
	if i < 0 {
		return
	}

	db := d.databases[i]

	db.outdated = true
	db.read.next = 0
	if damage != nil && !slices.ContainsFunc(db.damaged, func(p *archive.Problem) bool { return p.Key == key }) {
		db.damaged = append(db.damaged, &archive.Problem{Key: key, Err: damage})
	}
}

// compare looks for a loss in a new reading. One that it finds is answered with a data backup, also if the last hole
// was closed less than an hour ago.
func (d *archiver) compare(db *database, tail *archive.CheckedTail) {
	switch old := db.tail; {
	case d.Omit.Has("file checks"):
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
	db.Lost = d.now()
	db.Bridged = time.Time{}
	db.LastLog = rules.TakenLog{}
	db.span.Span = archive.Span{}
	d.noteLost(db.loss)
}

// noteLost shows an unusable object, or that there is none, until the next retention has listed the archive.
func (d *archiver) noteLost(lost error) {
	d.timeline.lose()
	d.trouble("ObjectsLost", backup.SeverityNote, "the archive has holes",
		"check the bucket for a rule that deletes or archives objects; "+
			advice.For(d.Config.Namespace, d.Config.Name).ListBackups()+" shows what can be restored", lost)
}

// lossProblems has one for each database that has had no data backup since a loss.
func (d *archiver) lossProblems() (problems []backup.Problem) {
	for _, db := range d.databases {
		if h := db.History; db.loss != nil &&
			db.skipped == "" &&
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
					"wait for the new backup, or take one: "+advice.For(d.Config.Namespace, d.Config.Name).BackUp()),
			})
		}
	}

	return problems
}
