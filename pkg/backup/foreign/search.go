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
	// extraReadDivisor bounds what a search reads only to check names: the bytes of the plan, divided by this.
	extraReadDivisor = 5
	// maxMisdatedFiles is how many files can be stored after the last backup, with older dates in their names, before
	// a search concludes that the folder was copied as a whole. Then the times in the store do not show an order.
	maxMisdatedFiles = 10
)

// Search chooses the files whose headers are read, because SQL Server needs a whole file for that.
type Search struct {
	// Wanted and NewName are as for [Catalog.Choose]. Last is the newest set of an import that has begun, or nil.
	Wanted, NewName string
	LastRestored    *chain.Set
	// All reads every file.
	All bool
	// TrustNames spares the newer files that are named like another database's backups. Follow does too, because the
	// next log or the cutover shows a backup that is missing.
	TrustNames, Follow bool
}

// Reading is the state of a [Search].
type Reading struct {
	// NextFiles are the files to read before the search is asked again. Without any it has ended.
	NextFiles []*File
	// Useful has the keys of the files that were read and may be restored.
	Useful map[string]bool
	// Note counts the files that were not read, or is empty.
	Note string
}

// searchState holds what one call of [Search.Step] knows about the files.
type searchState struct {
	Search
	// files has all files, the newest first. candidates has those that may belong to the wanted database.
	files, candidates []*File
	byKey             map[string]*File
	// hasWrongTimesInNames is true if a header has contradicted the time in a file's name.
	hasWrongTimesInNames bool
}

// Step returns the files whose backup headers to read next. Reading a header needs the whole file, so the search tries
// to read few. The caller reads them and calls Step again, until it returns none. A backup that is missing or in doubt
// widens the search.
func (s Search) Step(files []File) Reading {
	state := &searchState{Search: s, byKey: map[string]*File{}}
	catalog := NewCatalog(files)

	for i := range files {
		file := &files[i]
		state.files = append(state.files, file)
		state.byKey[file.Key] = file
		state.hasWrongTimesInNames = state.hasWrongTimesInNames || hasWrongTimeInName(file)
	}

	state.sortNewestFirst()

	database, _ := catalog.Choose(s.Wanted, s.NewName)
	if s.LastRestored != nil {
		database = catalog.Continue(s.Wanted, *s.LastRestored)
	}

	if database == nil {
		database = &Database{catalog: catalog}
	}

	reading := state.chooseNextFiles(catalog, database)

	unread := unreadFiles(state.files, nil)
	if len(reading.NextFiles) == 0 && s.All {
		reading.NextFiles = unread
	} else if len(unread) > 0 {
		// So far, reading.Note is empty or a clause about newer files. It becomes the end of the first sentence.
		reading.Note = fmt.Sprintf("%d of %d files were not read, because their names and times suggest older "+
			"backups or other databases%s. "+
			"If names can mislead, import with --read-all (importFrom.readAll)", len(unread), len(files), reading.Note)
	}

	return reading
}

// hasWrongTimeInName reports whether one of a file's headers contradicts the time in its name.
func hasWrongTimeInName(file *File) bool {
	if file.Hint.nameTime.IsZero() {
		return false
	}

	return slices.ContainsFunc(file.Headers, func(h Header) bool {
		return h.Start.Sub(file.Hint.nameTime).Abs() > nameTimeTolerance
	})
}

func (s *searchState) sortNewestFirst() {
	slices.SortStableFunc(s.files, func(a, b *File) int { return s.latestStart(b).Compare(s.latestStart(a)) })
}

// latestStart returns the latest time at which a file's backup can have begun, by the source's clock. It uses the time
// in the name if that can be trusted, and otherwise the time at which the store got the file.
func (s *searchState) latestStart(f *File) time.Time {
	if s.hasWrongTimesInNames || f.Hint.nameTime.IsZero() {
		return f.Modified.Add(maxClockAhead)
	}

	return f.Hint.nameTime
}

// startOfSet returns when a backup set began. The time in its header can disagree with the times of its files, so it
// returns the earliest of them.
func (s *searchState) startOfSet(set *chain.Set) time.Time {
	start := set.Start
	for _, part := range set.Files {
		if f := s.byKey[part.Key]; f != nil && s.latestStart(f).Before(start) {
			start = s.latestStart(f)
		}
	}

	return start
}

// unreadFiles returns the files that are not read yet and match. A nil function matches all.
func unreadFiles(files []*File, match func(*File) bool) []*File {
	return slices.DeleteFunc(slices.Clone(files), func(f *File) bool {
		return !f.Unread || (match != nil && !match(f))
	})
}

// notOlderThan returns a filter for the files whose backup can have begun at the given time or later.
func (s *searchState) notOlderThan(at time.Time) func(*File) bool {
	return func(f *File) bool { return !s.latestStart(f).Before(at) }
}

// findCandidates fills s.candidates with the files that may be backups of the database. Those have its name in their
// file name, or are named in the same pattern as one of its known backups. It reports whether any file has the name. If
// none has, all files are candidates.
func (s *searchState) findCandidates(catalog *Catalog, database *Database, name string) (anyFileHasName bool) {
	name = strings.ToLower(withoutPadding(name))

	knownSeries := map[string]bool{}
	for _, b := range database.backups {
		knownSeries[s.byKey[b.Files[0].Key].Hint.series] = true
	}

	// The files of a database "shop_test" have the word "shop" too, but do not belong to "shop".
	longerNames := slices.DeleteFunc(catalog.Databases(), func(other string) bool {
		return len(withoutPadding(other)) <= len(name) || !hasWord(strings.ToLower(other), name)
	})

	for _, file := range s.files {
		hasName := func(name string) bool { return hasWord(file.Hint.lowerName, strings.ToLower(name)) }
		anyFileHasName = anyFileHasName || hasName(name)

		if knownSeries[file.Hint.series] || (hasName(name) && !slices.ContainsFunc(longerNames, hasName)) {
			s.candidates = append(s.candidates, file)
		}
	}

	if !anyFileHasName {
		s.candidates = s.files
	}

	return anyFileHasName
}

// chooseNextFiles plans a restore with the headers that are known, and returns the unread files that can complete or
// improve that plan. The Note of the result is only a clause, which the caller puts into a sentence.
func (s *searchState) chooseNextFiles(catalog *Catalog, database *Database) (reading Reading) {
	name := cmp.Or(DatabaseNameIn(s.Wanted), s.NewName)

	// A database that was chosen as the only one is a guess until all files are read, or all have its name.
	lacksDatabaseName := func(f *File) bool { return !hasWord(strings.ToLower(f.Key), strings.ToLower(database.Name)) }
	isGuess := s.LastRestored == nil &&
		len(catalog.historiesMatching(name)) == 0 &&
		slices.ContainsFunc(s.files, lacksDatabaseName)

	anyFileHasName := s.findCandidates(catalog, database, name)
	plan := s.planWithKnownHeaders(database)

	// base is the newest data backup of the plan, or else its first step. last is its last step.
	var base, last chain.Set
	reading.Useful = map[string]bool{}
	for i, step := range plan.Steps {
		last = step.Set
		if i == 0 || last.Kind != chain.Log {
			base = last
		}

		reading.markUseful(&last)
	}

	// Backups beyond the end of the plan become restorable when the missing files are found.
	lacksFullBackup := false
	for _, b := range database.backups {
		if last.LastLSN.Less(b.LastLSN) {
			reading.markUseful(&b.Set)
			lacksFullBackup = lacksFullBackup || (s.LastRestored == nil && database.lacksBaseOf(b))
		}
	}

	hasNoPlan := len(plan.Steps) == 0
	unreadCandidates := unreadFiles(s.candidates, nil)

	switch {
	// The user must add a certificate first.
	case hasNoPlan && anyFileHasName && len(catalog.CertificateObstacles()) > 0:
	case lacksFullBackup && len(unreadCandidates) > 0:
		reading.NextFiles = likelyFullBackup(unreadCandidates)
	case hasNoPlan && len(unreadCandidates) > 0:
		reading.NextFiles = filesUpToDataBackup(unreadCandidates, len(catalog.backups))
	case hasNoPlan && len(catalog.historiesMatching(name)) > 1: // The user must choose a history first.
	case hasNoPlan, isGuess:
		reading.NextFiles = filesUpToDataBackup(unreadFiles(s.files, nil), len(catalog.backups))
	default:
		reading.NextFiles = s.filesRequiredAfter(s.startOfSet(&base), len(database.gapInOwnHistory(last)) > 0)
		if len(reading.NextFiles) == 0 {
			reading.NextFiles, reading.Note = s.possiblyNewerFiles(plan, &last, s.skippableFilter(catalog, name))
		}
	}

	return reading
}

// planWithKnownHeaders returns the restore that the files read so far allow. For an import that has begun, its steps
// are the last restored set and those that follow it.
func (s *searchState) planWithKnownHeaders(database *Database) chain.Restore {
	plan, _ := database.Plan()
	if s.LastRestored != nil {
		position := database.RefreshPosition(chain.Position{Last: *s.LastRestored})
		plan.Steps = append([]chain.Step{{Set: position.Last}}, chain.Next(database.Archive(), position, nil).Steps...)
	}

	return plan
}

// markUseful records that the files of a backup set may be restored.
func (r *Reading) markUseful(set *chain.Set) {
	for _, f := range set.Files {
		r.Useful[f.Key] = true
	}
}

// filesUpToDataBackup returns the first files of a list, up to and including the first that is not named like a log
// backup. Once many backups are known, it returns more files, so that a long search needs few steps.
func filesUpToDataBackup(files []*File, knownBackups int) []*File {
	const knownBackupsPerFile = 50

	firstData := slices.IndexFunc(files, func(f *File) bool { return !f.Hint.isLog })
	if firstData < 0 {
		return files
	}

	count := max(firstData+1, knownBackups/knownBackupsPerFile)

	return files[:min(count, len(files))]
}

// likelyFullBackup guesses which unread file is a full backup, and returns it as a list of one. It takes the first
// large file that is not named like a log or differential backup. If all are named like that, it returns all files.
func likelyFullBackup(files []*File) []*File {
	full := unreadFiles(files, func(f *File) bool { return !f.Hint.isLog && !f.Hint.isDifferential })
	if len(full) == 0 {
		return files
	}

	largest := slices.MaxFunc(full, func(a, b *File) int { return cmp.Compare(a.Bytes, b.Bytes) }).Bytes

	return unreadFiles(full, func(f *File) bool { return f.Bytes >= largest/2 })[:1]
}

// filesRequiredAfter returns the files that must be read although there is already a plan, whose data backup began at
// baseStart. hasGap is true if the plan does not reach the newest known backup.
func (s *searchState) filesRequiredAfter(baseStart time.Time, hasGap bool) []*File {
	seenSeries := map[string]bool{}
	seenLogInSeries := map[string]bool{}
	isRecent := s.notOlderThan(baseStart)

	var next []*File
	for _, file := range s.candidates {
		hint := &file.Hint

		// A series is the files whose names differ only in time, number and kind of backup. The newest file and the
		// newest log of each series are always read. They reveal another server's history, and names in another time
		// zone.
		isNewestOfSeries := !seenSeries[hint.series] || (hint.isLog && !seenLogInSeries[hint.series])
		isRequired := isRecent(file) || file.Late || isNewestOfSeries // A late file came after the first listing.

		if file.Unread && isRequired {
			next = append(next, file)
		}

		seenSeries[hint.series] = true
		seenLogInSeries[hint.series] = seenLogInSeries[hint.series] || hint.isLog
	}

	// A gap widens the search to somewhat older candidates, and then to the other files of that age.
	for _, files := range [][]*File{s.candidates, s.files} {
		if hasGap && len(next) == 0 {
			next = unreadFiles(files, s.notOlderThan(baseStart.Add(-nameTimeTolerance)))
		}
	}

	if len(next) > 0 {
		return next
	}

	// A series that begins after the data backup can be a manual backup, or the database under a new name. Reading
	// its smallest file is enough to find out.
	smallest := map[string]*File{}
	for _, file := range s.files {
		series := file.Hint.series
		if !file.Unread || !isRecent(file) {
			seenSeries[series] = true
		}

		if smallest[series] == nil || file.Bytes < smallest[series].Bytes {
			smallest[series] = file
		}
	}

	return unreadFiles(s.files, func(f *File) bool {
		return !seenSeries[f.Hint.series] && smallest[f.Hint.series] == f
	})
}

// skippableFilter returns a filter for the files that can stay unread although they are newer than the last known
// backup. Those are named like the backups of another database. A search skips them only if it trusts file names, or
// follows a source that still takes backups.
func (s *searchState) skippableFilter(catalog *Catalog, name string) func(*File) bool {
	isNamedLikeOther := otherDatabaseFilter(s.files, name)
	knownDatabases := catalog.Databases()

	return func(file *File) bool {
		if (s.TrustNames || s.Follow) && isNamedLikeOther(file) {
			return true
		}

		return s.Follow && slices.ContainsFunc(knownDatabases, func(other string) bool {
			return !isSameName(other, name) && hasWord(file.Hint.lowerName, strings.ToLower(other))
		})
	}
}

// possiblyNewerFiles returns the unread files that may hold a newer backup than lastSet, with which the plan ends. It
// also returns a clause about them for the user's note. Files that are unlikely to matter are returned only as far as a
// budget of bytes allows.
func (s *searchState) possiblyNewerFiles(
	plan chain.Restore,
	lastSet *chain.Set,
	isSkippable func(*File) bool,
) (next []*File, clause string) {
	// The search may read somewhat more than the plan restores. What it has already read counts against that.
	budget := plan.Bytes() + plan.Bytes()/extraReadDivisor
	for _, file := range s.files {
		if !file.Unread {
			budget -= file.Bytes
		}
	}

	if len(lastSet.Files) == 0 || s.byKey[lastSet.Files[0].Key] == nil {
		return nil, ""
	}

	lastFile := s.byKey[lastSet.Files[0].Key]
	mayHaveBegunLater := s.notOlderThan(s.latestStart(lastFile))
	newer := unreadFiles(s.files, func(f *File) bool {
		return f.Modified.After(lastFile.Modified) || mayHaveBegunLater(f)
	})
	// In a folder that was copied as a whole, a later time in the store does not mean a later backup.
	copiedAsWhole := s.countMisdatedFiles(lastFile) > maxMisdatedFiles

	for _, file := range newer {
		mayBeLast := mayHaveBegunLater(file) || !copiedAsWhole
		if file.Bytes <= budget || (mayBeLast && !isSkippable(file)) {
			next = append(next, file)
			budget -= file.Bytes
		}
	}

	if len(newer) > 0 {
		clause = fmt.Sprintf("; the last backup is older than %d of them, such as %s", len(newer), newer[0].Name)
	}

	return next, clause
}

// countMisdatedFiles counts the files that were stored after the reference file, although their names say that they are
// older.
func (s *searchState) countMisdatedFiles(reference *File) (count int) {
	for _, f := range s.files {
		if f.Modified.After(reference.Modified) && s.latestStart(f).Before(s.latestStart(reference)) {
			count++
		}
	}

	return count
}
