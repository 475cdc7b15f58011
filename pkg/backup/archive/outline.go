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
	// plain is true for logs that can be part of a run.
	plain bool
}

// scope says which sets an outline has.
type scope struct {
	// since leaves out what ended before, except the bases of differentials. Zero is no limit.
	since time.Time
	// until leaves out the logs that a restore to that time cannot need. Zero is no limit.
	until time.Time
	// runs joins logs, so that memory grows with days and not with sets.
	runs bool
	// checked leaves out the sets whose objects a listing does not show with their size.
	checked bool
}

// beyond is how many logs after a time are considered: two primaries can have written at once.
const beyond = 16

func (o *outline) archive() chain.Archive {
	a := chain.Archive{Sets: make([]chain.Set, len(o.pieces)), Terms: o.terms}
	for i := range o.pieces {
		a.Sets[i] = o.pieces[i].set
	}

	return a
}

// byID finds the pieces of sets.
func (o *outline) byID() map[string]*piece {
	all := make(map[string]*piece, len(o.pieces))
	for i := range o.pieces {
		all[o.pieces[i].set.ID] = &o.pieces[i]
	}

	return all
}

// folderData is a folder with its full and differential sets.
type folderData struct {
	name string
	data []entry
}

func (r *reader) withData(ctx context.Context, folders ...string) (all []folderData, err error) {
	for _, name := range folders {
		data, err := r.dataEntries(ctx, name)
		if err != nil {
			return nil, err
		}

		all = append(all, folderData{name: name, data: data})
	}

	return all, nil
}

// outline reads the folders of one family.
func (r *reader) outline(ctx context.Context, family []folderData, s scope) (*outline, error) {
	bases := map[string]bool{}
	for _, f := range family {
		for _, e := range f.data {
			if e.base != "" && !e.endTime().Before(s.since) {
				bases[e.base] = true
			}
		}
	}

	o := &outline{}
	for _, f := range family {
		f.data = slices.DeleteFunc(slices.Clone(f.data), func(e entry) bool {
			return e.endTime().Before(s.since) && !bases[e.guid]
		})
		b := &builder{reader: r, scope: s}
		if err := b.scan(ctx, f, stemAt(s.since), afterAll); err != nil {
			return nil, err
		}

		o.pieces = append(o.pieces, b.pieces...)
	}

	if err := r.addTerms(ctx, o, s.since); err != nil {
		return nil, err
	}

	return o, r.cutRuns(ctx, o, s)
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
		o.terms, err = r.termsFor(ctx, o.pieces[0].set.Family, slices.Min(epochs), slices.Max(epochs))
	}

	for i := 0; i < len(o.terms) && err == nil; i++ {
		err = r.postpone(ctx, o, &o.terms[i])
	}

	return err
}

// unlistedFor is how long a database is known to have been absent or closed in a term whose document lacks it. Release
// 0.3.0 left out one that had not opened by then.
const unlistedFor = 30 * time.Second

// postpone moves the start of a term that began without the database, such as one that was dropped or
// swapped out just before.
// A primary dates its term back, and none of its backups would ever confirm the last ones of that database.
func (r *reader) postpone(ctx context.Context, o *outline, t *chain.Term) error {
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
	names, err := r.termNames(ctx)
	for _, name := range names {
		if name.epoch != t.Epoch {
			continue
		}

		// Without a run, the document is damaged or is from a later primary.
		if doc, err := r.term(ctx, name); err != nil || doc.Run == "" || slices.ContainsFunc(doc.Databases, lists) {
			return err
		}
	}

	t.Since = t.Since.Add(unlistedFor)

	return err
}

// cutRuns lists again each run of which only a part belongs to a line, such as the last logs of a dying primary.
func (r *reader) cutRuns(ctx context.Context, o *outline, s scope) error {
	cuts := chain.Cuts(o.archive())
	for i := range o.pieces { // A successor's log can also begin within a run.
		if s := &o.pieces[i].set; s.Kind == chain.Log {
			cuts = append(cuts, s.FirstLSN)
		}
	}

	slices.SortFunc(cuts, chain.LSN.Compare)

	for i := 0; i < len(o.pieces); i++ {
		p := o.pieces[i]
		if !cutBetween(cuts, p.first.last, p.last.last) {
			continue
		}

		b := &builder{reader: r, scope: scope{runs: true, checked: s.checked}, cuts: cuts}
		if err := b.scan(ctx, folderData{name: p.first.folder}, p.first.stem, p.last.stem); err != nil {
			return err
		}

		o.pieces = slices.Replace(o.pieces, i, i+1, b.pieces...)
		i += len(b.pieces) - 1
	}

	return nil
}

func cutBetween(cuts []chain.LSN, low, high chain.LSN) bool {
	i, _ := slices.BinarySearchFunc(cuts, low, chain.LSN.Compare)
	return i < len(cuts) && cuts[i].Less(high)
}

// builder turns the listing of one folder into pieces.
type builder struct {
	*reader
	scope
	cuts   []chain.LSN
	pieces []piece
	// models has one manifest for each writer and fork. The others repeat its database and its term.
	models map[writer]*chain.Set
	// previous is the last set that was added, and run the piece of the last log, or -1.
	previous entry
	run      int
	rechecks int
}

type writer struct {
	epoch     int64
	fork, run string
}

// scan adds a folder's sets, with the logs between two stems.
func (b *builder) scan(ctx context.Context, f folderData, from, to string) error {
	b.models = map[writer]*chain.Set{}
	b.run = -1
	objects := b.files(ctx, f.name, from, nil)
	defer objects.stop()

	late := 0
	for e, err := range b.merged(ctx, f.name, f.data, from) {
		if err != nil {
			return err
		}

		if !b.until.IsZero() && e.endTime().After(b.until) {
			late++
		}

		if e.stem > to || late > beyond {
			break
		}

		// A set has two manifests if one manager adopted it while another recorded it.
		if e.stem == b.previous.stem || slices.Contains(b.refused, e.id) {
			continue
		}

		if b.checked && e.stem < from { // the base of a differential, which the listing of the objects does not reach
			_, err = b.verified(ctx, &e)
		} else if b.checked {
			err = b.check(ctx, &e, objects)
		}

		if err == nil {
			err = b.add(ctx, e)
		}

		if err := b.note(err); err != nil {
			return err
		}
	}

	return nil
}

// check returns a [*Problem] if the listing lacks a set's objects.
func (b *builder) check(ctx context.Context, e *entry, objects *files) error {
	found, err := objects.of(e.stem)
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

	key := dataPrefix(e.folder, e.stem) + ending(e.kind())
	switch {
	case len(found) > 0:
		return b.problem(key, wrongSize(size, e.bytes))
	case objects.ended && b.rechecks < beyond: // The set can be newer than the listing of the objects.
		b.rechecks++
		return b.verifyFile(ctx, chain.File{Key: key, Bytes: e.bytes})
	}

	return b.problem(key, store.ErrNotFound)
}

func (b *builder) add(ctx context.Context, e entry) error {
	w := writer{epoch: e.epoch, fork: e.fork, run: e.run}

	unusual := e.has(flagUnusual)
	manifest, read := b.known(e.key)
	if !read && (unusual || b.models[w] == nil) {
		var err error
		if manifest, err = b.manifest(ctx, &e); err != nil {
			return err
		}

		read = true
	}

	if read && manifest == nil {
		return nil
	}

	if read && !unusual && b.models[w] == nil {
		b.models[w] = manifest
	}

	p := piece{
		first: e,
		last:  e,
		bytes: e.bytes,
		plain: e.kind() == chain.Log && !unusual && !e.has(flagDamaged) && b.follows(&e),
	}
	b.previous = e
	switch {
	case p.plain && b.runs && b.extend(&e):
		return nil
	case read && !(p.plain && b.runs):
		p.set = tagged(*manifest)
	default:
		p.set = e.outline(b.models[w])
	}

	if e.kind() == chain.Log {
		b.run = len(b.pieces)
	}

	b.pieces = append(b.pieces, p)

	return nil
}

// follows reports whether a log continues the last one, with the same writer and clock. Any other log stays a piece of
// its own, because the clock can have gone back within it.
func (b *builder) follows(e *entry) bool {
	if b.run < 0 {
		return false
	}

	l := &b.pieces[b.run].last
	zone := b.pieces[b.run].set.Zone

	return l.last == e.first && l.epoch == e.epoch && l.fork == e.fork && l.run == e.run && l.offset == e.offset &&
		zoneOffset(zone, l.finishTime()) == zoneOffset(zone, e.finishTime())
}

// extend adds a log that follows the last run to it, unless a day or a line ends between them.
func (b *builder) extend(e *entry) bool {
	p := &b.pieces[b.run]
	if l := &p.last; !p.plain ||
		!strings.HasPrefix(e.stem, l.stem[:len("20060102")]) ||
		cutBetween(b.cuts, l.last, e.last) {
		return false
	}

	p.last = *e
	p.bytes = p.bytes + e.bytes
	p.set.LastLSN, p.set.End, p.set.Finish = e.last, e.endTime(), later(p.set.Finish, e.finishTime())

	return true
}
