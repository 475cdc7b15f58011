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
	// first and last are the first and the last backup, as listed. They are the same for a single set.
	first, last listedSet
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

// extraSetsToExamine is how many more sets are examined where one would normally be enough, such as after the moment of
// a restore, because two primaries can have written at once.
const extraSetsToExamine = 16

// chainArchive returns the listed sets and terms in the form on which package chain plans.
func (o *outline) chainArchive() chain.Archive {
	archive := chain.Archive{Sets: make([]chain.Set, len(o.pieces)), Terms: o.terms}
	for i := range o.pieces {
		archive.Sets[i] = o.pieces[i].set
	}

	return archive
}

// piecesByID indexes the pieces by the IDs of their sets.
func (o *outline) piecesByID() map[string]*piece {
	all := make(map[string]*piece, len(o.pieces))
	for i := range o.pieces {
		all[o.pieces[i].set.ID] = &o.pieces[i]
	}

	return all
}

// listedFolder is a folder with its full and differential sets.
type listedFolder struct {
	name        string
	dataBackups []listedSet
}

// listDataBackupsByFolder lists the full and differential backups of each folder. The results are in the order of the
// folders.
func (r *reader) listDataBackupsByFolder(ctx context.Context, folders ...string) (all []listedFolder, err error) {
	for _, name := range folders {
		dataBackups, err := r.listDataBackups(ctx, name)
		if err != nil {
			return nil, err
		}

		all = append(all, listedFolder{name: name, dataBackups: dataBackups})
	}

	return all, nil
}

// readOutline builds the backup history of one database from listings of the store, and reads as few manifests as it
// can. The family has one folder for each name that the database has had. The result has the sets within the scope, and
// their terms.
func (r *reader) readOutline(ctx context.Context, family []listedFolder, within scope) (*outline, error) {
	// A full backup from before the scope is still needed if a differential within the scope is based on it.
	neededBases := map[string]bool{}
	for _, folder := range family {
		for _, dataBackup := range folder.dataBackups {
			if dataBackup.baseGUID != "" && !dataBackup.endTime().Before(within.since) {
				neededBases[dataBackup.baseGUID] = true
			}
		}
	}

	isOutOfScope := func(set listedSet) bool { return set.endTime().Before(within.since) && !neededBases[set.guid] }

	history := &outline{}
	for _, folder := range family {
		folder.dataBackups = slices.DeleteFunc(slices.Clone(folder.dataBackups), isOutOfScope)

		builder := &outlineBuilder{reader: r, scope: within}
		if err := builder.scanFolder(ctx, folder, listingStartAt(within.since), stemAfterAll); err != nil {
			return nil, err
		}

		history.pieces = append(history.pieces, builder.pieces...)
	}

	if err := r.addTerms(ctx, history, within.since); err != nil {
		return nil, err
	}

	return history, r.splitMergedLogs(ctx, history, within)
}

// listingStartAt returns the start of an object's name from which to list the sets that ended at or after a time. For
// the zero time it returns "", which lists all sets.
func listingStartAt(t time.Time) string {
	if t.IsZero() {
		return ""
	}

	return formatTime(t)
}

// addTerms reads the terms in which the sets of a history were taken, and stores them in the history. A plan needs them
// to connect backups across failovers. Sets that ended before the given time are ignored.
func (r *reader) addTerms(ctx context.Context, history *outline, since time.Time) error {
	var epochs []int64
	for i := range history.pieces {
		if set := &history.pieces[i].set; !set.End.Before(since) {
			epochs = append(epochs, set.Epoch)
		}
	}

	if len(epochs) > 0 && slices.Max(epochs) > 0 {
		terms, err := r.readTermsOfFamily(ctx, history.pieces[0].set.Family, epochs, history.chainsBegin())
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

// chainsBegin returns a time well before each set that a restore can combine with another. Before it, the history has
// only full backups that stand alone, such as named ones. The history must not be empty.
func (o *outline) chainsBegin() time.Time {
	isBase := map[string]bool{}
	var begin time.Time

	for i := range o.pieces {
		set := &o.pieces[i].first
		begin = laterOf(begin, set.endTime())

		if set.kind() == chain.Differential {
			isBase[set.baseGUID] = true
		}
	}

	for i := range o.pieces {
		set := &o.pieces[i].first

		isInChain := set.kind() != chain.Full || isBase[set.guid]
		if isInChain && set.endTime().Before(begin) {
			begin = set.endTime()
		}
	}

	// The oldest log backup continues a full backup from shortly before it.
	return begin.Add(-recentDays * day)
}

// absentAtTermStart is for how long a database is known to have been absent or unavailable in a term whose document
// does not list it. Release 0.3.0 left out a database that had not come online within this time.
const absentAtTermStart = 30 * time.Second

// postponeTermStart moves term.Since a little later if the term began without this history's database, which was
// perhaps dropped just before. A new primary backdates the start of its term. So the last backups of the previous
// primary can look as if they were taken after it was deposed. Normally the new primary's first backup confirms them,
// but an absent database never gets one.
func (r *reader) postponeTermStart(ctx context.Context, history *outline, term *chain.Term) error {
	// These databases have a backup of an earlier primary that finished after the term's start.
	var overlappingDatabases []string
	for i := range history.pieces {
		if set := &history.pieces[i].set; set.Epoch < term.Epoch && !set.Finish.Before(term.Since) {
			overlappingDatabases = append(overlappingDatabases, set.Database)
		}
	}

	if len(overlappingDatabases) == 0 || len(term.Databases) > 0 {
		return nil
	}

	names, err := r.listTermNames(ctx)
	if err != nil {
		return err
	}

	isThisDatabase := func(d chain.TermDatabase) bool {
		return slices.Contains(overlappingDatabases, d.Database) ||
			strings.EqualFold(d.Family, history.pieces[0].set.Family)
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

// splitMergedLogs splits merged log backups again where a failover has divided the history. To save memory, consecutive
// log backups were merged into one piece. A restore may be able to use only a part of such a piece, as with the last
// backups of a dying primary. Each affected piece is listed again, and replaced by its parts.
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
		builder := &outlineBuilder{
			reader: r,
			scope:  scope{mergeLogs: true, checkFiles: within.checkFiles},
			cuts:   cuts,
			terms:  history.terms,
		}

		if !builder.isDivided(&merged.first, &merged.last) {
			continue
		}

		folder := listedFolder{name: merged.first.folder}
		if err := builder.scanFolder(ctx, folder, merged.first.stem, merged.last.stem); err != nil {
			return err
		}

		history.pieces = slices.Replace(history.pieces, i, i+1, builder.pieces...)
		i += len(builder.pieces) - 1
	}

	return nil
}

// isDivided reports whether a failover has divided the history between the ends of two log backups of one primary.
func (b *outlineBuilder) isDivided(earlier, later *listedSet) bool {
	isUnproven := func(log *listedSet) bool {
		return crossesUnprovenFailover(&chain.Set{Kind: chain.Log, Epoch: log.epoch, End: log.endTime()}, b.terms)
	}

	return hasCutBetween(b.cuts, earlier.lastLSN, later.lastLSN) || isUnproven(earlier) != isUnproven(later)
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
	cuts []chain.LSN
	// terms keep a log backup across an unproven failover from being merged into those before it.
	terms  []chain.Term
	pieces []piece
	// sampleManifests has one manifest for each writer and fork. The other manifests of that writer repeat its database
	// and its term, and so need not be read.
	sampleManifests map[writerKey]*chain.Set
	// previous is the last set that was added.
	previous listedSet
	// lastLogPiece is the index of the piece that has the last log backup, or -1.
	lastLogPiece int
	// rechecks counts the files that the listing lacked, and that were asked for by name.
	rechecks int
	// needlessDoubts counts the manifests that looked wrong in the listing, and were whole.
	needlessDoubts int
}

// writerKey identifies the sets that one process wrote in one term and on one fork.
type writerKey struct {
	epoch     int64
	fork, run string
}

// scanFolder lists the log backups of a folder, and adds them to the builder with the folder's full and differential
// backups. The listing runs from fromStem to toStem, which are starts of object names and sort by time. A set that
// cannot be used is reported as a problem and left out.
func (b *outlineBuilder) scanFolder(ctx context.Context, folder listedFolder, fromStem, toStem string) error {
	b.sampleManifests = map[writerKey]*chain.Set{}
	b.lastLogPiece = -1

	files := b.newFileCursor(ctx, folder.name, fromStem, nil)
	defer files.stop()

	setsAfterScope := 0
	for set, err := range b.listLogsMergedWith(ctx, folder.name, folder.dataBackups, fromStem) {
		if err != nil {
			return err
		}

		// A few sets after the scope are added too, because two primaries can have written at once.
		if !b.until.IsZero() && set.endTime().After(b.until) {
			setsAfterScope++
		}

		if set.stem > toStem || setsAfterScope > extraSetsToExamine {
			break
		}

		// A set has two manifests if one instance manager adopted its file while another one recorded it.
		if set.stem == b.previous.stem || slices.Contains(b.refusedIDs, set.id) {
			continue
		}

		if b.checkFiles && set.stem < fromStem {
			// This is the base of a differential, which the listing of the files does not reach.
			_, err = b.readVerifiedManifest(ctx, &set)
		} else if b.checkFiles {
			err = b.checkListedFiles(ctx, &set, files)
		}

		if err == nil {
			err = b.addListedSet(ctx, set)
		}

		if err := b.reportIfProblem(err); err != nil {
			return err
		}
	}

	return nil
}

// checkListedFiles checks a set's files against a listing of the store, which saves a request for each set. It returns
// a [*Problem] if they are missing, or if their size is not the one in the name of the set's manifest.
func (b *outlineBuilder) checkListedFiles(ctx context.Context, set *listedSet, cursor *fileCursor) error {
	files, err := cursor.readableFilesOf(set.stem)
	if err != nil {
		return err
	}

	var size int64
	for _, file := range files {
		size += file.Size
	}

	if size == set.bytes {
		return b.checkIfDoubtful(ctx, set, files)
	}

	key := dataPrefix(set.folder, set.stem) + fileExtension(set.kind())
	switch {
	case len(files) > 1: // One of them can be a copy, which the manifest does not name.
		return b.verifySet(ctx, set)
	case len(files) > 0:
		return b.newProblem(key, newWrongSizeError(size, set.bytes))
	case cursor.ended && b.rechecks < extraSetsToExamine: // The set can be newer than the listing of the files.
		b.rechecks++
		return b.verifyFile(ctx, chain.File{Key: key, Bytes: set.bytes})
	}

	return b.newProblem(key, store.ErrNotFound)
}

// addListedSet adds a set to the history that is being built. A log backup that continues the last one can be merged
// into it, to save memory. A set that is known to be unusable is skipped.
func (b *outlineBuilder) addListedSet(ctx context.Context, set listedSet) error {
	writer := writerKey{epoch: set.epoch, fork: set.fork, run: set.run}
	unusual := set.hasFlag(flagUnusual)

	// The name of a manifest is usually enough. Read it only for an unusual set, and once for each writer, as a sample
	// of what the names lack.
	manifest, wasRead := b.cachedManifest(set.key)
	if !wasRead && (unusual || b.sampleManifests[writer] == nil) {
		var err error
		if manifest, err = b.readManifest(ctx, &set); err != nil {
			return err
		}

		wasRead = true
	}

	if wasRead && manifest == nil { // The set is unusable.
		return nil
	}

	if wasRead && !unusual && b.sampleManifests[writer] == nil {
		b.sampleManifests[writer] = manifest
	}

	if b.checkFiles && set.kind() == chain.Full {
		b.noteWholeFull(set.key)
	}

	isOrdinaryLog := set.kind() == chain.Log && !unusual && !set.hasFlag(flagDamaged)
	added := piece{first: set, last: set, bytes: set.bytes, mergeable: isOrdinaryLog && b.continuesLastLog(&set)}
	b.previous = set

	mayMerge := added.mergeable && b.mergeLogs
	if mayMerge && b.mergeIntoLastLog(&set) {
		return nil
	}

	// A piece that later log backups can extend must not carry the details of one manifest.
	if wasRead && !mayMerge {
		added.set = withHashedGUIDs(*manifest)
	} else {
		added.set = set.outlineSet(b.sampleManifests[writer])
	}

	if set.kind() == chain.Log {
		b.lastLogPiece = len(b.pieces)
	}

	b.pieces = append(b.pieces, added)

	return nil
}

// continuesLastLog reports whether a log backup begins where the last one ended, with the same writer and the same UTC
// offset. Any other log backup stays a piece of its own, because the clock can have gone back within it.
func (b *outlineBuilder) continuesLastLog(next *listedSet) bool {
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

// mergeIntoLastLog extends the last log backup of the history by the one that continues it, and reports whether it did.
// Merging saves memory. It does not merge across the end of a day, or where a failover divided the history.
func (b *outlineBuilder) mergeIntoLastLog(next *listedSet) bool {
	merged := &b.pieces[b.lastLogPiece]
	if !merged.mergeable {
		return false
	}

	sameDay := strings.HasPrefix(next.stem, merged.last.stem[:len("20060102")])
	if !sameDay || b.isDivided(&merged.last, next) {
		return false
	}

	merged.last = *next
	merged.bytes += next.bytes
	merged.set.LastLSN = next.lastLSN
	merged.set.End = next.endTime()
	merged.set.Finish = laterOf(merged.set.Finish, next.finishTime())

	return true
}
