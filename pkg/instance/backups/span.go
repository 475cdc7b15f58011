//go:build linux

package backups

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
)

// spanReading is the time without a hole that the status shows of one database. Reading it lists the whole history, so
// no backup waits for that, or fails with it.
type spanReading struct {
	archive.Span
	readJob backgroundJob
	wanted  bool
	failure rules.Failure
}

func (a *archiver) beginSpans() {
	for _, db := range a.databases {
		if s := &db.span; s.wanted &&
			a.runningReadings < maxParallelReadings &&
			db.HasLogs() &&
			!s.failure.Waits(a.now()) &&
			a.isDue(&s.readJob) {
			a.readSpan(db)
		}
	}
}

func (a *archiver) readSpan(db *database) {
	arch, id, damaged, lost, s := a.archive, a.archiveIdentityOf(db), db.damaged, db.Lost, &db.span
	a.runningReadings++
	s.wanted = false
	readUses := a.readCertificateUsesWork(db)
	a.startBackgroundJob(&s.readJob, 0, storeTimeout, func(ctx context.Context) func() {
		span, err := arch.Span(ctx, id, damaged)
		besideGroup := false
		if err == nil {
			besideGroup, err = arch.BesideGroup(ctx, id, time.Time{})
		}

		enterUses := func() {}
		if err == nil {
			enterUses, err = readUses(ctx)
		}

		return func() {
			a.runningReadings--
			enterUses()
			a.LogOnce("backups: restorable time of "+id.Name, err)

			switch {
			case err != nil:
				s.Span = archive.Span{}
				s.wanted = true
				s.failure.Record(a.now(), "", "", "")
			case db.Lost.Equal(lost):
				s.Span = span
				db.BesideGroup = besideGroup && !a.serverState.primary
				s.failure = rules.Failure{}
			}

			a.updateHistoryFromTail(db)
		}
	})
}
