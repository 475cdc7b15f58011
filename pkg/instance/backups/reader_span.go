//go:build linux

package backups

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// spanReading holds the span of time without a hole to which one database can be restored, which the status shows.
// Reading it lists the database's whole history, so no backup waits for the reading or fails with it.
type spanReading struct {
	archive.Span
	readJob      backgroundJob
	needsReading bool
	failure      rules.Failure
	// forgotten is the last span that was known, while none is.
	forgotten backup.Window
	// lost has the moments that were restorable, and that the store has lost. lostAt is when that was last found.
	lost   backup.Window
	lostAt time.Time
}

// forget makes the span unknown until it has been read again.
func (s *spanReading) forget() {
	s.forgotten = s.lastKnown()
	s.Span = archive.Span{}
	s.needsReading = true
}

// lastKnown returns the span, or the last one that was known.
func (s *spanReading) lastKnown() backup.Window {
	if s.From.IsZero() {
		return s.forgotten
	}

	return backup.Window{From: s.From, Until: s.Until}
}

// replaceSpan records a new reading of a database's span. The status says which moments of the previous one it lacks,
// unless they may have expired.
func (r *archiveReader) replaceSpan(db *database, span archive.Span) {
	findLost := func(wanted backup.Window) (backup.Window, bool) {
		wanted.From = slices.MaxFunc([]time.Time{wanted.From, r.now().Add(-r.policy.Retention())}, time.Time.Compare)
		return backup.FindUncovered(span.Windows, wanted)
	}

	lost, isLost := findLost(db.span.lastKnown())
	if isLost {
		db.span.lostAt = r.now()
	} else if lost, isLost = findLost(db.span.lost); !isLost {
		lost, db.span.lostAt = backup.Window{}, time.Time{}
	}

	// The hole lasts until the backup that follows the loss, which may come only after it was found.
	next := slices.IndexFunc(span.Windows, func(w backup.Window) bool { return w.From.After(lost.Until) })
	if isLost && next >= 0 {
		lost.Until = span.Windows[next].From.Add(-time.Millisecond)
	}

	db.span.Span = span
	db.span.forgotten = backup.Window{}

	if lost != db.span.lost {
		db.span.lost = lost
		r.showLostObjects()
	}
}

// describeLostTime says which restorable time the store has lost in the last day, or returns "".
func (r *archiveReader) describeLostTime() string {
	const maxNames = 5

	var names []string
	var times []time.Time

	for _, db := range r.inventory.databases {
		if r.now().Sub(db.span.lostAt) < oneDay {
			names = append(names, db.Name)
			times = append(times, db.span.lost.From, db.span.lost.Until)
		}
	}

	if len(names) == 0 {
		return ""
	}

	return fmt.Sprintf("backups of %s are gone, so times between %s and %s can no longer be restored",
		humanize.Some(names, maxNames),
		humanize.RFC3339(slices.MinFunc(times, time.Time.Compare)),
		humanize.RFC3339(slices.MaxFunc(times, time.Time.Compare)))
}

// compareWithListing has the backups of each database read again for which a listing of the archive lacks a moment
// that claimed has. claimed must be from before the listing.
func (r *archiveReader) compareWithListing(timeline backup.Timeline, claimed []backup.Restorable, onlyDatabase string) {
	for _, claim := range claimed {
		db := r.inventory.databasesByName[claim.Database]

		wasListed := onlyDatabase == "" || onlyDatabase == claim.Database
		if db == nil || db.tail == nil || !wasListed || claim.Limit != "" || claim.From.IsZero() {
			continue
		}

		var listed backup.DatabaseTimeline
		if i := slices.IndexFunc(timeline.Databases, claim.Is); i >= 0 {
			listed = timeline.Databases[i]
		}

		from := slices.MaxFunc([]time.Time{claim.From, listed.ListedFrom}, time.Time.Compare)
		if _, isLacking := backup.FindUncovered(
			listed.Windows,
			backup.Window{From: from, Until: claim.Until},
		); isLacking {
			db.tailIsOutdated = true
			db.span.forget()
			r.updateHistoryFromTail(db)
		}
	}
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
				db.span.forget()
				r.delayNextAttempt(&db.span.failure)
			// A loss that was found during the reading makes the result invalid.
			case db.ObjectLostAt.Equal(lastLossAt):
				r.replaceSpan(db, span)
				// BesideGroup marks a secondary's own database that has the name of one in the group.
				db.BesideGroup = groupHasSameName && !r.serverState.isPrimary
				db.span.failure = rules.Failure{}
			}

			r.updateHistoryFromTail(db)
		}
	})
}
