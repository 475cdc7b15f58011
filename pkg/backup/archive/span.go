package archive

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// Span is the newest stretch of a database's history in which every moment can be restored. It is zero if
// there is none.
type Span struct {
	From, Until time.Time
	// last is the log that ends it, if one does.
	last entry
}

// Span lists the whole history of a database, as [Archive.Timeline] does. It leaves out the sets of the
// damaged objects.
func (a *Archive) Span(ctx context.Context, d Database, damaged []*Problem) (span Span, _ error) {
	folders, err := a.listFolders(ctx, setsFolder)
	if err != nil {
		return span, err
	}

	own := d.Folder()

	o, err := a.withoutSets(damaged).newReader().readWholeOutline(ctx, slices.DeleteFunc(folders, func(f string) bool {
		return familyOf(f) != familyOf(own)
	}))
	if err != nil {
		return span, err
	}

	for _, w := range chain.Windows(o.chainArchive(), d.Name) {
		switch {
		case w.From.Sub(span.Until) <= time.Millisecond:
			span.Until = w.Until
		case w.From.Before(w.Until):
			span.From = w.From
			span.Until = w.Until
		}
	}

	for i := range o.pieces {
		if p := &o.pieces[i]; p.set.Kind == chain.Log && !p.set.Damaged && p.set.End.Equal(span.Until) {
			span.last = p.last
		}
	}

	return span, nil
}

// Extend adds a log that plainly continues the span. After any other it returns false, and the span must be read again.
func (s *Span) Extend(log chain.Set) bool {
	log = normalizeSet(log)

	e := entryOf(&log)
	run := outlineBuilder{pieces: []piece{{set: log, last: s.last}}}
	if e.hasFlag(flagUnusual) || e.hasFlag(flagDamaged) || !run.continuesLastLog(&e) {
		return false
	}

	s.Until = log.End
	s.last = e

	return true
}
