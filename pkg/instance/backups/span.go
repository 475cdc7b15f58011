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
	read    backgroundJob
	wanted  bool
	failure rules.Failure
}

func (d *archiver) beginSpans() {
	for _, db := range d.databases {
		if s := &db.span; s.wanted &&
			d.readings < readingsAtOnce &&
			db.HasLogs() &&
			!s.failure.Waits(d.now()) &&
			d.isDue(&s.read) {
			d.readSpan(db)
		}
	}
}

func (d *archiver) readSpan(db *database) {
	a, id, damaged, lost, s := d.archive, d.inArchive(db), db.damaged, db.Lost, &db.span
	d.readings++
	s.wanted = false
	readUses := d.readCertificateUses(db)
	d.start(&s.read, 0, storeTimeout, func(ctx context.Context) func() {
		span, err := a.Span(ctx, id, damaged)
		besideGroup := false
		if err == nil {
			besideGroup, err = a.BesideGroup(ctx, id, time.Time{})
		}

		enterUses := func() {}
		if err == nil {
			enterUses, err = readUses(ctx)
		}

		return func() {
			d.readings--
			enterUses()
			d.LogOnce("backups: restorable time of "+id.Name, err)

			switch {
			case err != nil:
				s.Span = archive.Span{}
				s.wanted = true
				s.failure.Record(d.now(), "", "", "")
			case db.Lost.Equal(lost):
				s.Span = span
				db.BesideGroup = besideGroup && !d.standing.primary
				s.failure = rules.Failure{}
			}

			d.enterTail(db)
		}
	})
}
