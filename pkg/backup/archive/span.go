package archive

import (
	"context"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// Span is the newest stretch of a database's history in which every moment can be restored. It is zero if
// there is none.
type Span struct {
	From, Until time.Time
	// Windows has all times that could be restored when the span was read, also those before it.
	Windows []backup.Window
	// firstFiles are the files of the data backups with which a restore to From begins.
	firstFiles []chain.File
	// lastLog is the log that ends it, if one does.
	lastLog listedSet
}

// Span returns the newest stretch of time in which a database can be restored to every moment. It lists the database's
// whole history.
func (a *Archive) Span(ctx context.Context, database Database) (Span, error) {
	folders, err := a.listFolders(ctx, setsFolder)
	if err != nil {
		return Span{}, err
	}

	family := foldersOfFamily(folders, database.Folder())

	r := a.newReader()

	history, err := r.readWholeOutline(ctx, family)
	if err != nil {
		return Span{}, err
	}

	span := Span{Windows: history.windowsFrom(database.Name, time.Time{})}
	for _, window := range span.Windows {
		switch {
		case window.From.Sub(span.Until) <= time.Millisecond: // The window adjoins the span.
			span.Until = window.Until
		case window.From.Before(window.Until): // A single moment after a hole does not begin a new span.
			span.From = window.From
			span.Until = window.Until
		}
	}

	span.Until = history.withoutUnprovenEnd(span.Until)

	// Remember the log backup that ends the span, so that the next one can extend it without a listing.
	for i := range history.pieces {
		if listed := &history.pieces[i]; listed.set.Kind == chain.Log &&
			!listed.set.Damaged &&
			listed.set.End.Equal(span.Until) {
			span.lastLog = listed.last
		}
	}

	if !span.From.IsZero() {
		span.firstFiles, err = r.readDataFilesFor(ctx, history, database.Name, span.From)
	}

	return span, err
}

// readDataFilesFor returns the files of the full and differential backup that a restore to a moment uses.
func (r *reader) readDataFilesFor(
	ctx context.Context, history *outline, database string, at time.Time,
) (files []chain.File, err error) {
	restore, err := chain.Plan(history.chainArchive(), database, at, nil)
	pieces := history.piecesByID()

	for i := 0; err == nil && i < len(restore.Steps) && restore.Steps[i].Set.Kind != chain.Log; i++ {
		var manifest *chain.Set
		if manifest, err = r.readManifest(ctx, &pieces[restore.Steps[i].Set.ID].first); manifest != nil {
			files = append(files, manifest.Files...)
		}
	}

	return files, err
}

// LastLSN returns the end of the log backup that ends the span, or zero.
func (s *Span) LastLSN() chain.LSN { return s.lastLog.lastLSN }

// FollowsGap reports whether moments before the span can be restored too.
func (s *Span) FollowsGap() bool { return len(s.Windows) > 0 && s.Windows[0].From.Before(s.From) }

// withoutUnprovenEnd returns the end of a span. If the span ends inside a backup across an unproven failover, it
// returns the end of the last backup before that one.
func (o *outline) withoutUnprovenEnd(until time.Time) time.Time {
	endsAtFailover := slices.ContainsFunc(o.terms, func(term chain.Term) bool {
		return term.Since.Sub(until) == time.Millisecond
	})
	isUnproven := slices.ContainsFunc(o.pieces, func(p piece) bool {
		return p.set.End.After(until) && crossesUnprovenFailover(&p.set, o.terms)
	})

	if !endsAtFailover || !isUnproven {
		return until
	}

	var lastEnd time.Time

	for i := range o.pieces {
		if end := o.pieces[i].set.RestorableUntil(); !end.After(until) {
			lastEnd = laterOf(lastEnd, end)
		}
	}

	return lastEnd
}

// foldersOfFamily returns those of the folders that belong to the same family as member.
func foldersOfFamily(folders []string, member string) []string {
	return slices.DeleteFunc(slices.Clone(folders), func(folder string) bool {
		return familyOf(folder) != familyOf(member)
	})
}

// Extend lengthens the restorable span by a new log backup that directly continues it, and reports whether it did.
// After false, the caller must read the span from the store again.
func (s *Span) Extend(log chain.Set) bool {
	log = normalizeSet(log)
	next := listedSetOf(&log)

	// The builder is needed only for its check that one log backup continues another.
	builder := outlineBuilder{pieces: []piece{{set: log, last: s.lastLog}}}
	if next.hasFlag(flagUnusual) || next.hasFlag(flagDamaged) || !builder.continuesLastLog(&next) {
		return false
	}

	s.Until = log.End
	s.lastLog = next

	return true
}
