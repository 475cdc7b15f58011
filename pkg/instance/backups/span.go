//go:build linux

package backups

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
)

// spanReading holds the span of time without a hole to which one database can be restored, which the status shows.
// Reading it lists the database's whole history, so no backup waits for the reading or fails with it.
type spanReading struct {
	archive.Span
	readJob backgroundJob
	wanted  bool
	failure rules.Failure
}

// beginSpans starts reading the spans that are out of date.
func (a *archiver) beginSpans() {
	for _, db := range a.databases {
		canRead := db.span.wanted && a.runningReadings < maxParallelReadings && db.HasLogs()
		if canRead && !db.span.failure.IsBackingOff(a.now()) && a.isDue(&db.span.readJob) {
			a.readSpan(db)
		}
	}
}

// readSpan reads, in a worker, the restorable span of a database and the certificates that its history needs.
func (a *archiver) readSpan(db *database) {
	arch := a.archive
	id := a.archiveIdentityOf(db)
	damaged := db.damaged
	lastLossAt := db.Lost

	a.runningReadings++
	db.span.wanted = false
	readUses := a.readCertificateUsesWork(db)

	a.startBackgroundJob(&db.span.readJob, 0, storeTimeout, func(ctx context.Context) func() {
		span, err := arch.Span(ctx, id, damaged)

		besideGroup := false
		if err == nil {
			besideGroup, err = arch.IsBesideGroup(ctx, id, time.Time{})
		}

		recordUses := func() {}
		if err == nil {
			recordUses, err = readUses(ctx)
		}

		return func() {
			a.runningReadings--
			recordUses()
			a.LogOnce("backups: restorable time of "+id.Name, err)

			switch {
			case err != nil:
				db.span.Span = archive.Span{}
				db.span.wanted = true
				db.span.failure.Record(a.now(), "", "", "") // This only delays the next attempt.
			case db.Lost.Equal(lastLossAt): // A loss that was found during the reading makes the result invalid.
				db.span.Span = span
				db.BesideGroup = besideGroup && !a.serverState.primary
				db.span.failure = rules.Failure{}
			}

			a.updateHistoryFromTail(db)
		}
	})
}
