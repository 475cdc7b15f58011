package archive

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// A gone note says since when no replica has a database. The backups cannot tell that, because a database can be
// offline or excluded for months before it is dropped. The notes lie among the named backups, where earlier releases
// ignore them and delete them with the archive. The loss of a note only makes backups stay longer.
const goneExtension = ".gone"

func goneNoteKey(folder string, since time.Time) string {
	return namedFolder + folder + "_" + formatTime(since) + goneExtension
}

// goneNotes is what a run of the retention knows of the gone notes.
type goneNotes struct {
	// goneSince has the time of the newest note of each folder.
	goneSince map[string]time.Time
	// unusedNotes has the keys of the notes that the run has not found to hold.
	unusedNotes map[string]bool
}

func (a *Archive) listGoneNotes(ctx context.Context) (goneNotes, error) {
	notes := goneNotes{goneSince: map[string]time.Time{}, unusedNotes: map[string]bool{}}

	for object, err := range a.listSorted(ctx, store.Query{Prefix: namedFolder}) {
		if err != nil {
			return notes, err
		}

		name, isNote := strings.CutSuffix(object.Key[len(namedFolder):], goneExtension)
		folder, stamp, _ := strings.Cut(name, "_")

		if since, err := time.Parse(timeLayout, stamp); isNote && err == nil {
			notes.goneSince[folder] = since
			notes.unusedNotes[object.Key] = true
		}
	}

	return notes, nil
}

// databasesOfPeriod returns the names in a history that may have existed within the retention period. Those keep their
// newest backups, however old they are.
func (p *pruner) databasesOfPeriod(ctx context.Context, history *outline) []string {
	newestByName := map[string]*piece{}

	for i := range history.pieces {
		candidate := &history.pieces[i]
		if newest := newestByName[candidate.set.Database]; newest == nil || candidate.last.stem > newest.last.stem {
			newestByName[candidate.set.Database] = candidate
		}
	}

	return slices.DeleteFunc(slices.Sorted(maps.Keys(newestByName)), func(name string) bool {
		return p.proveGoneForWholePeriod(ctx, DatabaseOf(newestByName[name].set), &newestByName[name].last)
	})
}

// proveGoneForWholePeriod reports whether a database is gone now, and was gone when the retention period began. It
// writes the note for a database that is gone and has none.
func (p *pruner) proveGoneForWholePeriod(ctx context.Context, database Database, newest *listedSet) bool {
	isKnown := p.IsGone != nil
	if isKnown && !p.IsGone(database) {
		return false
	}

	// A backup after the note shows that the database came back. A note from the future had a wrong clock.
	since := p.goneSince[newest.folder]
	if !since.After(newest.finishTime()) || since.After(p.latestNow) {
		if isKnown {
			p.writeGoneNote(ctx, database, newest.folder)
		}

		return false
	}

	delete(p.unusedNotes, goneNoteKey(newest.folder, since))

	isDue := since.Before(p.restorableFrom)
	if isDue && !isKnown {
		p.result.Notes = append(p.result.Notes,
			"the last backups of "+database.Name+" stay until every replica answers that it is still gone")
	}

	return isDue && isKnown
}

func (p *pruner) writeGoneNote(ctx context.Context, database Database, folder string) {
	note := struct {
		Database
		FormatVersion int `json:"formatVersion"`
	}{Database: database, FormatVersion: FormatVersion}

	if err := putJSON(ctx, p.Archive, goneNoteKey(folder, p.latestNow), maxInfoBytes, note); err != nil {
		p.result.Notes = append(p.result.Notes,
			fmt.Sprintf("the last backups of %s stay, because its drop cannot be recorded: %v", database.Name, err))
	}
}

// pruneGoneNotes deletes the notes of the databases that are back, or have no backups left.
func (p *pruner) pruneGoneNotes(ctx context.Context) error {
	deletes := p.newDeleter(ctx, p.Confirm)
	for _, key := range slices.Sorted(maps.Keys(p.unusedNotes)) {
		deletes.startDelete("", store.Object{Key: key})
	}

	return deletes.waitAndAddTo(&p.result)
}
