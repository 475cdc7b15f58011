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

// Span lists the whole history of a database, as [Archive.Timeline] does, and returns its newest span without a hole.
// It leaves out the sets of the damaged objects.
func (a *Archive) Span(ctx context.Context, database Database, damaged []*Problem) (Span, error) {
	folders, err := a.listFolders(ctx, setsFolder)
	if err != nil {
		return Span{}, err
	}

	family := foldersOfFamily(folders, database.Folder())

	history, err := a.withoutSets(damaged).newReader().readWholeOutline(ctx, family)
	if err != nil {
		return Span{}, err
	}

	var span Span
	for _, window := range chain.Windows(history.chainArchive(), database.Name) {
		switch {
		case window.From.Sub(span.Until) <= time.Millisecond: // The window adjoins the span.
			span.Until = window.Until
		case window.From.Before(window.Until): // A single moment after a hole does not begin a new span.
			span.From = window.From
			span.Until = window.Until
		}
	}

	for i := range history.pieces {
		if p := &history.pieces[i]; p.set.Kind == chain.Log && !p.set.Damaged && p.set.End.Equal(span.Until) {
			span.last = p.last
		}
	}

	return span, nil
}

// foldersOfFamily returns those of the folders that belong to the same family as member.
func foldersOfFamily(folders []string, member string) []string {
	return slices.DeleteFunc(slices.Clone(folders), func(folder string) bool {
		return familyOf(folder) != familyOf(member)
	})
}

// Extend adds an ordinary log backup that directly continues the span. For any other it returns false,
// and the span must be read again.
func (s *Span) Extend(log chain.Set) bool {
	log = normalizeSet(log)
	next := entryOf(&log)

	builder := outlineBuilder{pieces: []piece{{set: log, last: s.last}}}
	if next.hasFlag(flagUnusual) || next.hasFlag(flagDamaged) || !builder.continuesLastLog(&next) {
		return false
	}

	s.Until = log.End
	s.last = next

	return true
}
