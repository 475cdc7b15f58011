package archive

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// outline is a family's history as listings show it. GUIDs in it are tags.
type outline struct {
	pieces []piece
	terms  []chain.Term
}

// piece is one set of an outline, or several log backups of one day that follow each other without a gap and are merged
// into one set.
type piece struct {
	set chain.Set
	// first and last are the entries of the first and the last backup. They are the same for a single set.
	first, last entry
	bytes       int64
	// mergeable is true for log backups that can be merged with their neighbors.
	mergeable bool
}

// scope says which sets an outline has.
type scope struct {
	// since leaves out the sets that ended before it, except the bases of differentials. Zero is no limit.
	since time.Time
	// until leaves out the log backups that a restore to that time cannot need. Zero is no limit.
	until time.Time
	// mergeLogs merges consecutive log backups, so that memory grows with the number of days and not of sets.
	mergeLogs bool
	// checkFiles leaves out the sets whose files a listing does not show with the right size.
	checkFiles bool
}

// lookAhead is how many more sets are examined where one would normally be enough, such as after the moment of a
// restore, because two primaries can have written at once.
const lookAhead = 16

func (o *outline) chainArchive() chain.Archive {
	a := chain.Archive{Sets: make([]chain.Set, len(o.pieces)), Terms: o.terms}
	for i := range o.pieces {
		a.Sets[i] = o.pieces[i].set
	}

	return a
}

// piecesByID indexes the pieces by the IDs of their sets.
func (o *outline) piecesByID() map[string]*piece {
	all := make(map[string]*piece, len(o.pieces))
	for i := range o.pieces {
		all[o.pieces[i].set.ID] = &o.pieces[i]
	}

	return all
}

// folderData is a folder with its full and differential sets.
type folderData struct {
	name        string
	dataBackups []entry
}

func (r *reader) listDataBackupsOf(ctx context.Context, folders ...string) (all []folderData, err error) {
	for _, name := range folders {
		data, err := r.listDataBackups(ctx, name)
		if err != nil {
			return nil, err
		}

		all = append(all, folderData{name: name, dataBackups: data})
	}

	return all, nil
}

// readOutline lists the folders of one family, and returns the sets within a scope and their terms.
func (r *reader) readOutline(ctx context.Context, family []folderData, within scope) (*outline, error) {
	neededBases := map[string]bool{}
	for _, folder := range family {
		for _, dataBackup := range folder.dataBackups {
			if dataBackup.baseGUID != "" && !dataBackup.endTime().Before(within.since) {
				neededBases[dataBackup.baseGUID] = true
			}
		}
	}

	isOutOfScope := func(e entry) bool { return e.endTime().Before(within.since) && !neededBases[e.guid] }

	history := &outline{}
	for _, folder := range family {
		folder.dataBackups = slices.DeleteFunc(slices.Clone(folder.dataBackups), isOutOfScope)

		builder := &outlineBuilder{reader: r, scope: within}
		if err := builder.scanFolder(ctx, folder, stemAt(within.since), stemAfterAll); err != nil {
			return nil, err
		}

		history.pieces = append(history.pieces, builder.pieces...)
	}

	if err := r.addTerms(ctx, history, within.since); err != nil {
		return nil, err
	}

	return history, r.splitMergedLogs(ctx, history, within)
}

// stemAt returns the text from which to list the sets that ended at or after a time. It is "" for the zero time.
func stemAt(t time.Time) string {
	if t.IsZero() {
		return ""
	}

	return formatTime(t)
}

// addTerms adds the terms that connect those sets of an outline that ended since a time.
func (r *reader) addTerms(ctx context.Context, history *outline, since time.Time) error {
	var epochs []int64
	for i := range history.pieces {
		if set := &history.pieces[i].set; !set.End.Before(since) {
			epochs = append(epochs, set.Epoch)
		}
	}

	if len(epochs) > 0 && slices.Max(epochs) > 0 {
		terms, err := r.readTermsOfFamily(ctx, history.pieces[0].set.Family, slices.Min(epochs), slices.Max(epochs))
		if err != nil {
			return err
		}

		history.terms = terms
	}

	for i := range history.terms {
		if err := r.postponeTermStart(ctx, history, &history.terms[i]); err != nil {
			return err
		}
	}

	return nil
}

// absentAtTermStart is for how long a database is known to have been absent or unavailable in a term whose document
// does not list it. Release 0.3.0 left out a database that had not come online within this time.
const absentAtTermStart = 30 * time.Second

// postponeTermStart moves the start of a term to a later time if the term began without the outline's database, such as
// one that was dropped or replaced just before. A primary backdates the start of its term, so the last backups of the
// previous primary can seem to be from a deposed one. Normally the first backup of the new primary confirms them, but
// this database never gets one.
func (r *reader) postponeTermStart(ctx context.Context, history *outline, term *chain.Term) error {
	// These databases have a backup of an earlier primary that finished after the term's start.
	var overlapping []string
	for i := range history.pieces {
		if set := &history.pieces[i].set; set.Epoch < term.Epoch && !set.Finish.Before(term.Since) {
			overlapping = append(overlapping, set.Database)
		}
	}

	if len(overlapping) == 0 || len(term.Databases) > 0 {
		return nil
	}

	names, err := r.listTermNames(ctx)
	if err != nil {
		return err
	}

	isThisDatabase := func(d chain.TermDatabase) bool {
		return slices.Contains(overlapping, d.Database) || strings.EqualFold(d.Family, history.pieces[0].set.Family)
	}

	// Every document of the term must prove that the database was absent.
	for _, name := range names {
		if name.epoch != term.Epoch {
			continue
		}

		document, err := r.readTerm(ctx, name)
		if err != nil {
			return err
		}

		// A document without a run proves nothing: it is damaged, or a later primary has written it.
		if document.Run == "" || slices.ContainsFunc(document.Databases, isThisDatabase) {
			return nil
		}
	}

	term.Since = term.Since.Add(absentAtTermStart)

	return nil
}

// splitMergedLogs splits each piece of merged log backups of which only a part belongs to a line, such as the last
// backups of a dying primary. It lists the backups of such a piece again.
func (r *reader) splitMergedLogs(ctx context.Context, history *outline, within scope) error {
	cuts := chain.BranchPoints(history.chainArchive())

	// A log backup of the next primary can also begin inside a merged piece.
	for i := range history.pieces {
		if set := &history.pieces[i].set; set.Kind == chain.Log {
			cuts = append(cuts, set.FirstLSN)
		}
	}

	slices.SortFunc(cuts, chain.LSN.Compare)

	for i := 0; i < len(history.pieces); i++ {
		merged := history.pieces[i]
		if !hasCutBetween(cuts, merged.first.lastLSN, merged.last.lastLSN) {
			continue
		}

		builder := &outlineBuilder{reader: r, scope: scope{mergeLogs: true, checkFiles: within.checkFiles}, cuts: cuts}
		folder := folderData{name: merged.first.folder}
		if err := builder.scanFolder(ctx, folder, merged.first.stem, merged.last.stem); err != nil {
			return err
		}

		history.pieces = slices.Replace(history.pieces, i, i+1, builder.pieces...)
		i += len(builder.pieces) - 1
	}

	return nil
}

// hasCutBetween reports whether one of the sorted cuts is at or above low, and below high.
func hasCutBetween(cuts []chain.LSN, low, high chain.LSN) bool {
	i, _ := slices.BinarySearchFunc(cuts, low, chain.LSN.Compare)
	return i < len(cuts) && cuts[i].Less(high)
}

// outlineBuilder turns the listing of one folder into pieces.
type outlineBuilder struct {
	*reader
	scope
	// cuts are the sorted LSNs across which log backups must not be merged.
	cuts   []chain.LSN
	pieces []piece
	// sampleManifests has one manifest for each writer and fork. The other manifests of that writer repeat its database
	// and its term, and so need not be read.
	sampleManifests map[writerKey]*chain.Set
	// previous is the last set that was added.
	previous entry
	// lastLogPiece is the index of the piece that has the last log backup, or -1.
	lastLogPiece int
	// rechecks counts the files that the listing lacked, and that were asked for by name.
	rechecks int
}

// writerKey identifies the sets that one process wrote in one term and on one fork.
type writerKey struct {
	epoch     int64
	fork, run string
}

// scanFolder adds the sets of a folder: its given data backups, and its log backups between two stems.
func (b *outlineBuilder) scanFolder(ctx context.Context, folder folderData, fromStem, toStem string) error {
	b.sampleManifests = map[writerKey]*chain.Set{}
	b.lastLogPiece = -1

	files := b.newFileCursor(ctx, folder.name, fromStem, nil)
	defer files.stop()

	setsAfterScope := 0
	for e, err := range b.mergeWithLogs(ctx, folder.name, folder.dataBackups, fromStem) {
		if err != nil {
			return err
		}

		if !b.until.IsZero() && e.endTime().After(b.until) {
			setsAfterScope++
		}

		if e.stem > toStem || setsAfterScope > lookAhead {
			break
		}

		// A set has two manifests if one instance manager adopted its file while another one recorded it.
		if e.stem == b.previous.stem || slices.Contains(b.refused, e.id) {
			continue
		}

		if b.checkFiles && e.stem < fromStem {
			// This is the base of a differential, which the listing of the files does not reach.
			_, err = b.readVerifiedManifest(ctx, &e)
		} else if b.checkFiles {
			err = b.checkListedFiles(ctx, &e, files)
		}

		if err == nil {
			err = b.addEntry(ctx, e)
		}

		if err := b.reportIfProblem(err); err != nil {
			return err
		}
	}

	return nil
}

// checkListedFiles returns a [*Problem] if the listing does not show the files of a set with the size in its name.
func (b *outlineBuilder) checkListedFiles(ctx context.Context, e *entry, cursor *fileCursor) error {
	files, err := cursor.readableFilesOf(e.stem)
	if err != nil {
		return err
	}

	var size int64
	for _, file := range files {
		size += file.Size
	}

	if size == e.bytes {
		return nil
	}

	key := dataPrefix(e.folder, e.stem) + fileExtension(e.kind())
	switch {
	case len(files) > 0:
		return b.newProblem(key, wrongSize(size, e.bytes))
	case cursor.ended && b.rechecks < lookAhead: // The set can be newer than the listing of the files.
		b.rechecks++
		return b.verifyFile(ctx, chain.File{Key: key, Bytes: e.bytes})
	}

	return b.newProblem(key, store.ErrNotFound)
}

// addEntry adds a set as a new piece, or merges it into the last one. It reads the manifest only if the name is not
// enough: for an unusual set, and for the first set of each writer. It skips a set that is known to be unusable.
func (b *outlineBuilder) addEntry(ctx context.Context, e entry) error {
	writer := writerKey{epoch: e.epoch, fork: e.fork, run: e.run}
	unusual := e.hasFlag(flagUnusual)

	manifest, wasRead := b.cachedManifest(e.key)
	if !wasRead && (unusual || b.sampleManifests[writer] == nil) {
		var err error
		if manifest, err = b.readManifest(ctx, &e); err != nil {
			return err
		}

		wasRead = true
	}

	if wasRead && manifest == nil {
		return nil
	}

	if wasRead && !unusual && b.sampleManifests[writer] == nil {
		b.sampleManifests[writer] = manifest
	}

	isOrdinaryLog := e.kind() == chain.Log && !unusual && !e.hasFlag(flagDamaged)
	added := piece{first: e, last: e, bytes: e.bytes, mergeable: isOrdinaryLog && b.continuesLastLog(&e)}
	b.previous = e

	mayMerge := added.mergeable && b.mergeLogs
	if mayMerge && b.mergeIntoLastLog(&e) {
		return nil
	}

	// A piece that later log backups can extend must not carry the details of one manifest.
	if wasRead && !mayMerge {
		added.set = withTags(*manifest)
	} else {
		added.set = e.outlineSet(b.sampleManifests[writer])
	}

	if e.kind() == chain.Log {
		b.lastLogPiece = len(b.pieces)
	}

	b.pieces = append(b.pieces, added)

	return nil
}

// continuesLastLog reports whether a log backup begins where the last one ended, with the same writer and the same UTC
// offset. Any other log backup stays a piece of its own, because the clock can have gone back within it.
func (b *outlineBuilder) continuesLastLog(next *entry) bool {
	if b.lastLogPiece < 0 {
		return false
	}

	last := &b.pieces[b.lastLogPiece].last
	sameWriter := last.epoch == next.epoch && last.fork == next.fork && last.run == next.run
	if last.lastLSN != next.firstLSN || !sameWriter {
		return false
	}

	zone := b.pieces[b.lastLogPiece].set.Zone

	return last.utcOffset == next.utcOffset &&
		zoneOffset(zone, last.finishTime()) == zoneOffset(zone, next.finishTime())
}

// mergeIntoLastLog extends the piece of the last log backup by the one that continues it, and reports whether it did.
// It does not merge across the end of a day, or across an LSN at which a line can end.
func (b *outlineBuilder) mergeIntoLastLog(next *entry) bool {
	merged := &b.pieces[b.lastLogPiece]
	if !merged.mergeable {
		return false
	}

	sameDay := strings.HasPrefix(next.stem, merged.last.stem[:len("20060102")])
	if !sameDay || hasCutBetween(b.cuts, merged.last.lastLSN, next.lastLSN) {
		return false
	}

	merged.last = *next
	merged.bytes += next.bytes
	merged.set.LastLSN = next.lastLSN
	merged.set.End = next.endTime()
	merged.set.Finish = laterOf(merged.set.Finish, next.finishTime())

	return true
}
