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
	readJob      backgroundJob
	needsReading bool
	failure      rules.Failure
}

// beginSpanReadings starts to read, for each database where it is out of date, the span of time to which the database
// can be restored. The status shows that span.
func (r *archiveReader) beginSpanReadings() {
	for _, db := range r.inventory.databases {
		canRead := db.span.needsReading && r.runningReadings < maxParallelReadings && db.HasLogs()
		if canRead && !db.span.failure.IsBackingOff(r.now()) && r.isDue(&db.span.readJob) {
			r.readSpan(db)
		}
	}
}

// readSpan reads from the archive, in a worker, the span of time to which a database can be restored. It also reads
// which certificates its backups need, and whether the group has another database of the same name. A failure holds up
// no backup, and is retried later.
func (r *archiveReader) readSpan(db *database) {
	arch := r.store.archive
	id := r.archiveIdentityOf(db)
	lastLossAt := db.ObjectLostAt

	r.runningReadings++
	db.span.needsReading = false
	readCertificateUses := r.certificates.prepareReadingOfUses(db)

	r.startBackgroundJob(&db.span.readJob, 0, storeTimeout, func(ctx context.Context) func() {
		span, err := arch.Span(ctx, id)

		groupHasSameName := false
		if err == nil {
			groupHasSameName, err = arch.IsBesideGroup(ctx, id, time.Time{})
		}

		recordCertificateUses := func() {}
		if err == nil {
			recordCertificateUses, err = readCertificateUses(ctx)
		}

		return func() {
			r.runningReadings--
			recordCertificateUses()
			r.LogOnce("backups: restorable time of "+id.Name, err)

			switch {
			case err != nil:
				db.span.Span = archive.Span{}
				db.span.needsReading = true
				r.delayNextAttempt(&db.span.failure)
			// A loss that was found during the reading makes the result invalid.
			case db.ObjectLostAt.Equal(lastLossAt):
				db.span.Span = span
				// BesideGroup marks a secondary's own database that has the name of one in the group.
				db.BesideGroup = groupHasSameName && !r.serverState.isPrimary
				db.span.failure = rules.Failure{}
			}

			r.updateHistoryFromTail(db)
		}
	})
}
