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

// piece is one set, or a run of logs of one day that follow each other without a gap and count as one set.
type piece struct {
	set chain.Set
	// first and last are the same for one set.
	first, last entry
	bytes       int64
	// mergeable is true for logs that can be part of a run.
	mergeable bool
}

// scope says which sets an outline has.
type scope struct {
	// since leaves out what ended before, except the bases of differentials. Zero is no limit.
	since time.Time
	// until leaves out the logs that a restore to that time cannot need. Zero is no limit.
	until time.Time
	// mergeLogs joins logs, so that memory grows with days and not with sets.
	mergeLogs bool
	// checkFiles leaves out the sets whose objects a listing does not show with their size.
	checkFiles bool
}

// lookAhead is how many logs after a time are considered: two primaries can have written at once.
const lookAhead = 16

func (o *outline) chainArchive() chain.Archive {
	a := chain.Archive{Sets: make([]chain.Set, len(o.pieces)), Terms: o.terms}
	for i := range o.pieces {
		a.Sets[i] = o.pieces[i].set
	}

	return a
}

// piecesByID finds the pieces of sets.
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

// readOutline reads the folders of one family.
func (r *reader) readOutline(ctx context.Context, family []folderData, s scope) (*outline, error) {
	bases := map[string]bool{}
	for _, f := range family {
		for _, e := range f.dataBackups {
			if e.baseGUID != "" && !e.endTime().Before(s.since) {
				bases[e.baseGUID] = true
			}
		}
	}

	o := &outline{}
	for _, f := range family {
		f.dataBackups = slices.DeleteFunc(slices.Clone(f.dataBackups), func(e entry) bool {
			return e.endTime().Before(s.since) && !bases[e.guid]
		})
		b := &outlineBuilder{reader: r, scope: s}
		if err := b.scanFolder(ctx, f, stemAt(s.since), stemAfterAll); err != nil {
			return nil, err
		}

		o.pieces = append(o.pieces, b.pieces...)
	}

	if err := r.addTerms(ctx, o, s.since); err != nil {
		return nil, err
	}

	return o, r.splitMergedLogs(ctx, o, s)
}

func stemAt(t time.Time) string {
	if t.IsZero() {
		return ""
	}

	return formatTime(t)
}

func (r *reader) addTerms(ctx context.Context, o *outline, since time.Time) (err error) {
	var epochs []int64
	for i := range o.pieces {
		if s := &o.pieces[i].set; !s.End.Before(since) {
			epochs = append(epochs, s.Epoch)
		}
	}

	if len(epochs) > 0 && slices.Max(epochs) > 0 {
		o.terms, err = r.readTermsOfFamily(ctx, o.pieces[0].set.Family, slices.Min(epochs), slices.Max(epochs))
	}

	for i := 0; i < len(o.terms) && err == nil; i++ {
		err = r.postponeTermStart(ctx, o, &o.terms[i])
	}

	return err
}

// absentAtTermStart is how long a database is known to have been absent or closed in a term whose document lacks it. Release
// 0.3.0 left out one that had not opened by then.
const absentAtTermStart = 30 * time.Second

// postponeTermStart moves the start of a term that began without the database, such as one that was dropped or
// swapped out just before.
// A primary dates its term back, and none of its backups would ever confirm the last ones of that database.
func (r *reader) postponeTermStart(ctx context.Context, o *outline, t *chain.Term) error {
	var doubted []string
	for i := range o.pieces {
		if s := &o.pieces[i].set; s.Epoch < t.Epoch && !s.Finish.Before(t.Since) {
			doubted = append(doubted, s.Database)
		}
	}

	if len(doubted) == 0 || len(t.Databases) > 0 {
		return nil
	}

	lists := func(d chain.TermDatabase) bool {
		return slices.Contains(doubted, d.Database) || strings.EqualFold(d.Family, o.pieces[0].set.Family)
	}
	names, err := r.listTermNames(ctx)
	for _, name := range names {
		if name.epoch != t.Epoch {
			continue
		}

		// Without a run, the document is damaged or is from a later primary.
		if doc, err := r.readTerm(ctx, name); err != nil || doc.Run == "" || slices.ContainsFunc(doc.Databases, lists) {
			return err
		}
	}

	t.Since = t.Since.Add(absentAtTermStart)

	return err
}

// splitMergedLogs lists again each run of which only a part belongs to a line, such as the last logs of a dying primary.
func (r *reader) splitMergedLogs(ctx context.Context, o *outline, s scope) error {
	cuts := chain.Cuts(o.chainArchive())
	for i := range o.pieces { // A successor's log can also begin within a run.
		if s := &o.pieces[i].set; s.Kind == chain.Log {
			cuts = append(cuts, s.FirstLSN)
		}
	}

	slices.SortFunc(cuts, chain.LSN.Compare)

	for i := 0; i < len(o.pieces); i++ {
		p := o.pieces[i]
		if !hasCutBetween(cuts, p.first.lastLSN, p.last.lastLSN) {
			continue
		}

		b := &outlineBuilder{reader: r, scope: scope{mergeLogs: true, checkFiles: s.checkFiles}, cuts: cuts}
		if err := b.scanFolder(ctx, folderData{name: p.first.folder}, p.first.stem, p.last.stem); err != nil {
			return err
		}

		o.pieces = slices.Replace(o.pieces, i, i+1, b.pieces...)
		i += len(b.pieces) - 1
	}

	return nil
}

func hasCutBetween(cuts []chain.LSN, low, high chain.LSN) bool {
	i, _ := slices.BinarySearchFunc(cuts, low, chain.LSN.Compare)
	return i < len(cuts) && cuts[i].Less(high)
}

// outlineBuilder turns the listing of one folder into pieces.
type outlineBuilder struct {
	*reader
	scope
	cuts   []chain.LSN
	pieces []piece
	// sampleManifests has one manifest for each writer and fork. The others repeat its database and its term.
	sampleManifests map[writerKey]*chain.Set
	// previous is the last set that was added, and run the piece of the last log, or -1.
	previous     entry
	lastLogPiece int
	rechecks     int
}

type writerKey struct {
	epoch     int64
	fork, run string
}

// scanFolder adds a folder's sets, with the logs between two stems.
func (b *outlineBuilder) scanFolder(ctx context.Context, f folderData, from, to string) error {
	b.sampleManifests = map[writerKey]*chain.Set{}
	b.lastLogPiece = -1
	objects := b.newFileCursor(ctx, f.name, from, nil)
	defer objects.stop()

	late := 0
	for e, err := range b.mergeWithLogs(ctx, f.name, f.dataBackups, from) {
		if err != nil {
			return err
		}

		if !b.until.IsZero() && e.endTime().After(b.until) {
			late++
		}

		if e.stem > to || late > lookAhead {
			break
		}

		// A set has two manifests if one manager adopted it while another recorded it.
		if e.stem == b.previous.stem || slices.Contains(b.refused, e.id) {
			continue
		}

		if b.checkFiles && e.stem < from { // the base of a differential, which the listing of the objects does not reach
			_, err = b.readVerifiedManifest(ctx, &e)
		} else if b.checkFiles {
			err = b.checkListedFiles(ctx, &e, objects)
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

// checkListedFiles returns a [*Problem] if the listing lacks a set's objects.
func (b *outlineBuilder) checkListedFiles(ctx context.Context, e *entry, objects *fileCursor) error {
	found, err := objects.readableFilesOf(e.stem)
	if err != nil {
		return err
	}

	var size int64
	for _, o := range found {
		size += o.Size
	}

	if size == e.bytes {
		return nil
	}

	key := dataPrefix(e.folder, e.stem) + fileExtension(e.kind())
	switch {
	case len(found) > 0:
		return b.newProblem(key, wrongSize(size, e.bytes))
	case objects.ended && b.rechecks < lookAhead: // The set can be newer than the listing of the objects.
		b.rechecks++
		return b.verifyFile(ctx, chain.File{Key: key, Bytes: e.bytes})
	}

	return b.newProblem(key, store.ErrNotFound)
}

func (b *outlineBuilder) addEntry(ctx context.Context, e entry) error {
	w := writerKey{epoch: e.epoch, fork: e.fork, run: e.run}

	unusual := e.hasFlag(flagUnusual)
	manifest, read := b.cachedManifest(e.key)
	if !read && (unusual || b.sampleManifests[w] == nil) {
		var err error
		if manifest, err = b.readManifest(ctx, &e); err != nil {
			return err
		}

		read = true
	}

	if read && manifest == nil {
		return nil
	}

	if read && !unusual && b.sampleManifests[w] == nil {
		b.sampleManifests[w] = manifest
	}

	p := piece{
		first:     e,
		last:      e,
		bytes:     e.bytes,
		mergeable: e.kind() == chain.Log && !unusual && !e.hasFlag(flagDamaged) && b.continuesLastLog(&e),
	}
	b.previous = e
	switch {
	case p.mergeable && b.mergeLogs && b.mergeIntoLastLog(&e):
		return nil
	case read && !(p.mergeable && b.mergeLogs):
		p.set = withTags(*manifest)
	default:
		p.set = e.outlineSet(b.sampleManifests[w])
	}

	if e.kind() == chain.Log {
		b.lastLogPiece = len(b.pieces)
	}

	b.pieces = append(b.pieces, p)

	return nil
}

// continuesLastLog reports whether a log continues the last one, with the same writer and clock. Any other log stays a piece of
// its own, because the clock can have gone back within it.
func (b *outlineBuilder) continuesLastLog(e *entry) bool {
	if b.lastLogPiece < 0 {
		return false
	}

	l := &b.pieces[b.lastLogPiece].last
	zone := b.pieces[b.lastLogPiece].set.Zone

	return l.lastLSN == e.firstLSN && l.epoch == e.epoch && l.fork == e.fork && l.run == e.run && l.utcOffset == e.utcOffset &&
		zoneOffset(zone, l.finishTime()) == zoneOffset(zone, e.finishTime())
}

// mergeIntoLastLog adds a log that follows the last run to it, unless a day or a line ends between them.
func (b *outlineBuilder) mergeIntoLastLog(e *entry) bool {
	p := &b.pieces[b.lastLogPiece]
	if l := &p.last; !p.mergeable ||
		!strings.HasPrefix(e.stem, l.stem[:len("20060102")]) ||
		hasCutBetween(b.cuts, l.lastLSN, e.lastLSN) {
		return false
	}

	p.last = *e
	p.bytes = p.bytes + e.bytes
	p.set.LastLSN, p.set.End, p.set.Finish = e.lastLSN, e.endTime(), laterOf(p.set.Finish, e.finishTime())

	return true
}
