package archive

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/keep"
)

// extendKeptBackups gives a further name with a later date to each kept backup that would expire before the policy
// says. That overwrites no document, and earlier releases and copies of the archive honor it like any other name.
func (n *namer) extendKeptBackups(ctx context.Context, kinds []keep.Kind) error {
	var dates KeptDates

	for _, kind := range kinds {
		for _, period := range n.RecentPeriods(kind) {
			documents, err := n.findShortLived(ctx, period)
			if err == nil && len(documents) > 0 && dates == nil {
				dates, err = n.readKeptDates(ctx)
			}

			if err != nil {
				return err
			}

			for _, document := range documents {
				err := n.extendBackup(ctx, period, document, dates)

				// The later date can wait only while the retention that follows still honors the earlier one.
				canWait := document.KeepUntil.After(n.Now.Add(day)) && n.putOffIfRefused(err)
				if err != nil && !canWait {
					return fmt.Errorf("cannot extend %s: %w", document.Name, err)
				}
			}
		}
	}

	return nil
}

// findShortLived returns one document for each kept backup of a period that expires too early under all its names. It
// leaves out a backup of which a person has released a name.
func (n *namer) findShortLived(ctx context.Context, period keep.Period) ([]Named, error) {
	var (
		shortLived []Named
		// settled has the databases of each backup that needs no further name.
		settled [][]Database
	)

	for _, entry := range n.names[period.Name()] {
		var (
			document Named
			released []Database
			err      error
		)

		if entry.isReleased {
			released, _, err = n.readKeptDatabases(ctx, entry)
		} else {
			document, err = n.readNamed(ctx, entry.name)
		}

		// The retention deletes nothing while a document is unreadable, so that one can wait.
		if _, isUnreadable := errors.AsType[*Problem](err); err != nil && !isUnreadable {
			return nil, err
		}

		switch {
		case entry.isReleased:
			settled = append(settled, released)
		case !document.isKept(): // The date of a backup that a person has named is that person's choice.
		case n.Extends(period, document.KeepUntil):
			shortLived = append(shortLived, document)
		default:
			settled = append(settled, document.databases())
		}
	}

	var found []Named

	for _, document := range shortLived {
		databases := document.databases()
		if !slices.ContainsFunc(settled, func(other []Database) bool { return slices.Equal(other, databases) }) {
			found = append(found, document)
			settled = append(settled, databases)
		}
	}

	return found, nil
}

// extendBackup writes a document again under a free name, and adds that to dates. It does not look at the files,
// because those in an archive tier, and the rest of an incomplete backup, must stay too.
func (n *namer) extendBackup(ctx context.Context, period keep.Period, document Named, dates KeptDates) error {
	maps.DeleteFunc(dates, func(_ string, keepUntil time.Time) bool { return keepUntil.Before(n.Now) })

	document.Name = period.FreeName(func(name string) bool { return n.names.isTaken(name) || dates.has(name) })
	document.KeepUntil = n.KeepUntil(period).UTC()
	document.Earlier = dates

	if err := n.Confirm(ctx); err != nil {
		return err
	}

	if err := n.putNamedDocument(ctx, document); err != nil {
		return err
	}

	dates[document.Name] = document.KeepUntil
	n.result.NewNames = append(n.result.NewNames, document.Name)

	return nil
}
