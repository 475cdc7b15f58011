package foreign

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

const (
	// maxClockAhead is how far a source's clock can be ahead of UTC.
	maxClockAhead = 14 * time.Hour
	// nameTimeTolerance is how far the time in a name can be from that in the header: zones differ, and a
	// date has no hour.
	nameTimeTolerance = 36 * time.Hour
	// A search reads up to one part in extraReadDivisor of a plan's bytes on top, to check names.
	extraReadDivisor = 5
	// maxMisdatedFiles is how many files can be stored after the last backup, with older dates in their names, before
	// a search concludes that the folder was copied as a whole. Then the times in the store do not show an order.
	maxMisdatedFiles = 10
)

// Search chooses the files whose headers are read, because SQL Server needs a whole file for that.
type Search struct {
	// Wanted and NewName are as for [Catalog.Choose]. Last is the newest set of an import that has begun, or nil.
	Wanted, NewName string
	Last            *chain.Set
	// All reads every file.
	All bool
	// TrustNames spares the newer files that are named like another database's backups. Follow does too, because the
	// next log or the cutover shows a backup that is missing.
	TrustNames, Follow bool
}

// Reading is the state of a [Search].
type Reading struct {
	// Next are the files to read before the search is asked again. Without any it has ended.
	Next []*File
	// Useful has the keys of the files that were read and may be restored.
	Useful map[string]bool
	// Note counts the files that were not read, or is empty.
	Note string
}

// searchState is one look at the files.
type searchState struct {
	Search
	// files are in order, the newest first, and ours those that may belong to the database.
	files, candidates []*File
	byKey             map[string]*File
	// nameTimesAreWrong is true if a header has contradicted the time in a name.
	nameTimesAreWrong bool
}

// Step says what to read next. Whatever is missing or in doubt widens the search.
func (q Search) Step(files []File) Reading {
	s, c := &searchState{Search: q, byKey: map[string]*File{}}, NewCatalog(files)
	for i := range files {
		f := &files[i]
		s.files = append(s.files, f)
		s.byKey[f.Key] = f
		s.nameTimesAreWrong = s.nameTimesAreWrong ||
			(!f.Hint.nameTime.IsZero() &&
				slices.ContainsFunc(f.Headers, func(h Header) bool {
					return h.Start.Sub(f.Hint.nameTime).Abs() > nameTimeTolerance
				}))
	}

	s.sortNewestFirst()

	d, _ := c.Choose(q.Wanted, q.NewName)
	if q.Last != nil {
		d = c.Continue(q.Wanted, *q.Last)
	}

	r := s.chooseNextFiles(c, cmp.Or(d, &Database{catalog: c}))
	if rest := unreadFiles(s.files, nil); len(r.Next) == 0 && q.All {
		r.Next = rest
	} else if len(rest) > 0 {
		r.Note = fmt.Sprintf("%d of %d files were not read, because their names and times suggest older backups or "+
			"other databases%s. "+
			"If names can mislead, import with --read-all (importFrom.readAll)", len(rest), len(files), r.Note)
	}

	return r
}

func (s *searchState) sortNewestFirst() {
	slices.SortStableFunc(s.files, func(a, b *File) int { return s.latestStart(b).Compare(s.latestStart(a)) })
}

// latestStart is when a file's backup began at the latest, by the source's clock.
func (s *searchState) latestStart(f *File) time.Time {
	if s.nameTimesAreWrong || f.Hint.nameTime.IsZero() {
		return f.Modified.Add(maxClockAhead)
	}

	return f.Hint.nameTime
}

// startOfSet is the time of a set in the order of the files.
func (s *searchState) startOfSet(set *chain.Set) time.Time {
	at := set.Start
	for _, part := range set.Files {
		if f := s.byKey[part.Key]; f != nil && s.latestStart(f).Before(at) {
			at = s.latestStart(f)
		}
	}

	return at
}

// unreadFiles returns the files that are not read yet and match. A nil function matches all.
func unreadFiles(files []*File, match func(*File) bool) []*File {
	return slices.DeleteFunc(slices.Clone(files), func(f *File) bool {
		return !f.Unread || (match != nil && !match(f))
	})
}

func (s *searchState) notOlderThan(at time.Time) func(*File) bool {
	return func(f *File) bool { return !s.latestStart(f).Before(at) }
}

// findCandidates takes the files that have the database's name, or are named like one with its backups. If no
// file has the name, it takes all.
func (s *searchState) findCandidates(c *Catalog, d *Database, name string) (named bool) {
	name = strings.ToLower(withoutPadding(name))

	series := map[string]bool{}
	for _, b := range d.backups {
		series[s.byKey[b.Files[0].Key].Hint.series] = true
	}

	longer := slices.DeleteFunc(c.Databases(), func(other string) bool {
		return len(withoutPadding(other)) <= len(name) || !hasWord(strings.ToLower(other), name)
	})
	for _, f := range s.files {
		has := func(name string) bool { return hasWord(f.Hint.lowerName, strings.ToLower(name)) }
		named = named || has(name)
		if series[f.Hint.series] || (has(name) && !slices.ContainsFunc(longer, has)) {
			s.candidates = append(s.candidates, f)
		}
	}

	if !named {
		s.candidates = s.files
	}

	return named
}

func (s *searchState) chooseNextFiles(c *Catalog, d *Database) (r Reading) {
	name := cmp.Or(NameIn(s.Wanted), s.NewName)
	// That the files have only one database is certain only when all are read, or all have its name.
	guessed := s.Last == nil &&
		len(c.historiesMatching(name)) == 0 &&
		slices.ContainsFunc(s.files, func(f *File) bool {
			return !hasWord(strings.ToLower(f.Key), strings.ToLower(d.Name))
		})

	named := s.findCandidates(c, d, name)
	plan, _ := d.Plan()
	if s.Last != nil {
		at := d.Locate(chain.Position{Last: *s.Last})
		plan.Steps = append([]chain.Step{{Set: at.Last}}, chain.Next(d.Archive(), at, nil).Steps...)
	}

	var base, last chain.Set
	r.Useful = map[string]bool{}
	for i, step := range plan.Steps {
		last = step.Set
		if i == 0 || last.Kind != chain.Log {
			base = last
		}

		r.markUseful(&last)
	}

	lacksBase := false
	for _, b := range d.backups {
		if last.LastLSN.Less(b.LastLSN) {
			r.markUseful(&b.Set)
			lacksBase = lacksBase ||
				(s.Last == nil &&
					b.Kind == chain.Differential &&
					(d.Backup(b.BaseGUID) == nil || d.Backup(b.BaseGUID).lacksStripes))
		}
	}

	switch rest := unreadFiles(s.candidates, nil); {
	case len(plan.Steps) == 0 && named && len(c.Locked()) > 0:
	case lacksBase && len(rest) > 0:
		r.Next = likelyFullBackup(rest)
	case len(plan.Steps) == 0 && len(rest) > 0:
		r.Next = filesUpToDataBackup(rest, len(c.backups))
	case len(plan.Steps) == 0 && len(c.historiesMatching(name)) > 1: // the user must choose a history
	case len(plan.Steps) == 0, guessed:
		r.Next = filesUpToDataBackup(unreadFiles(s.files, nil), len(c.backups))
	default:
		r.Next = s.filesRequiredAfter(s.startOfSet(&base), len(d.gapInOwnHistory(last)) > 0)
		if len(r.Next) == 0 {
			r.Next, r.Note = s.possiblyNewerFiles(plan, &last, s.skippableFilter(c, name))
		}
	}

	return r
}

func (r *Reading) markUseful(set *chain.Set) {
	for _, f := range set.Files {
		r.Useful[f.Key] = true
	}
}

// filesUpToDataBackup returns the first files, up to one that may be a data backup. With many backups it returns
// more, so that steps stay few.
func filesUpToDataBackup(files []*File, backups int) []*File {
	if i := slices.IndexFunc(files, func(f *File) bool { return !f.Hint.isLog }); i >= 0 {
		return files[:min(max(i+1, backups/50), len(files))]
	}

	return files
}

// likelyFullBackup returns the first file that has the name and the size of a full backup, or all if none
// has such a name.
func likelyFullBackup(files []*File) []*File {
	full := unreadFiles(files, func(f *File) bool { return !f.Hint.isLog && !f.Hint.isDifferential })
	if len(full) == 0 {
		return files
	}

	largest := slices.MaxFunc(full, func(a, b *File) int { return cmp.Compare(a.Bytes, b.Bytes) }).Bytes

	return unreadFiles(full, func(f *File) bool { return f.Bytes >= largest/2 })[:1]
}

// filesRequiredAfter returns the files that must be read although there is a plan from a data backup at a time.
func (s *searchState) filesRequiredAfter(base time.Time, gap bool) []*File {
	// The newest file and the newest log of each series show another server's history, and names in another time zone.
	seen := map[string]bool{}
	seenLog := map[string]bool{}

	recent := s.notOlderThan(base)
	var next []*File
	for _, f := range s.candidates {
		h := &f.Hint
		if f.Unread && (recent(f) || f.Late || !seen[h.series] || (h.isLog && !seenLog[h.series])) {
			next = append(next, f)
		}

		seen[h.series], seenLog[h.series] = true, seenLog[h.series] || h.isLog
	}

	for _, wider := range [][]*File{s.candidates, s.files} {
		if gap && len(next) == 0 {
			next = unreadFiles(wider, s.notOlderThan(base.Add(-nameTimeTolerance)))
		}
	}

	if len(next) > 0 {
		return next
	}

	// A series that begins after the data backup can be a manual backup, or the database under a new
	// name. Its smallest file tells.
	smallest := map[string]*File{}
	for _, f := range s.files {
		series := f.Hint.series
		seen[series] = seen[series] || !f.Unread || !recent(f)
		if smallest[series] == nil || f.Bytes < smallest[series].Bytes {
			smallest[series] = f
		}
	}

	return unreadFiles(s.files, func(f *File) bool { return !seen[f.Hint.series] && smallest[f.Hint.series] == f })
}

// skippableFilter returns the test for the files that can stay unread although they are newer than the last backup.
func (s *searchState) skippableFilter(c *Catalog, name string) func(*File) bool {
	ofOther := namedLikeOthers(s.files, name)
	known := c.Databases()

	return func(f *File) bool {
		has := func(other string) bool {
			return !isSameName(other, name) && hasWord(f.Hint.lowerName, strings.ToLower(other))
		}

		return ((s.TrustNames || s.Follow) && ofOther(f)) || (s.Follow && slices.ContainsFunc(known, has))
	}
}

// possiblyNewerFiles returns the files that may be newer than a plan's last one, and a clause that counts them. It
// takes those that are spared, or were only copied later with many others, as far as the spare bytes go.
func (s *searchState) possiblyNewerFiles(
	plan chain.Restore,
	last *chain.Set,
	spared func(*File) bool,
) (next []*File, clause string) {
	spare := plan.Bytes() + plan.Bytes()/extraReadDivisor
	for _, f := range s.files {
		if !f.Unread {
			spare -= f.Bytes
		}
	}

	if len(last.Files) == 0 || s.byKey[last.Files[0].Key] == nil {
		return nil, ""
	}

	end := s.byKey[last.Files[0].Key]
	later := s.notOlderThan(s.latestStart(end))

	newer := unreadFiles(s.files, func(f *File) bool { return f.Modified.After(end.Modified) || later(f) })
	copiedAsWhole := s.countMisdatedFiles(end) > maxMisdatedFiles
	for _, f := range newer {
		mayBeLast := later(f) || !copiedAsWhole
		if f.Bytes <= spare || (mayBeLast && !spared(f)) {
			next = append(next, f)
			spare = spare - f.Bytes
		}
	}

	if len(newer) > 0 {
		clause = fmt.Sprintf("; the last backup is older than %d of them, such as %s", len(newer), newer[0].Name)
	}

	return next, clause
}

// countMisdatedFiles counts the files that were stored after a file, although their names say that they are older.
func (s *searchState) countMisdatedFiles(last *File) (count int) {
	for _, f := range s.files {
		if f.Modified.After(last.Modified) && s.latestStart(f).Before(s.latestStart(last)) {
			count++
		}
	}

	return count
}
