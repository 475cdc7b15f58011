package foreign

import (
	"cmp"
	"slices"
	"strings"
)

// maxPatterns bounds the work for files whose names have nothing in common.
const maxPatterns = 32

// otherDatabaseFilter returns a filter for the files that clearly belong to another database than the named one. Their
// names follow the pattern of this database's files, with another name in its place. For the database "shop" with the
// file shop_1.bak, hr_1.bak is such a file.
func otherDatabaseFilter(files []*File, name string) func(*File) bool {
	name = strings.ToLower(name)
	nameInSeries := kindWords.Replace(name) // A series lacks words such as "log", also within the database's name.

	var patterns []string
	for _, file := range files {
		if nameInSeries == "" || len(patterns) >= maxPatterns {
			break
		}

		series := file.Hint.series
		hasName := hasWord(file.Hint.lowerName, name) && strings.Contains(series, nameInSeries)

		if hasName && !slices.Contains(patterns, series) {
			patterns = append(patterns, series)
		}
	}

	return func(file *File) bool {
		return !hasWord(file.Hint.lowerName, name) && slices.ContainsFunc(patterns, func(pattern string) bool {
			return matchesWithOtherName(file.Hint.series, pattern, nameInSeries)
		})
	}
}

// matchesWithOtherName reports whether replacing name in pattern by some other name gives series. For example, the
// series "hr/hr_*" matches the pattern "shop/shop_*" with the name "shop". The pattern must contain the name.
func matchesWithOtherName(series, pattern, name string) bool {
	fixedParts := strings.Split(pattern, name)
	occurrences := len(fixedParts) - 1

	otherStart := len(fixedParts[0])
	otherLength := len(name) + (len(series)-len(pattern))/occurrences

	if otherLength <= 0 || otherStart+otherLength > len(series) {
		return false
	}

	otherName := series[otherStart : otherStart+otherLength]

	return strings.Join(fixedParts, otherName) == series
}

// Forecast is what the names in a listing say about a [Search].
type Forecast struct {
	// Unread is the most files that it leaves unread, if it trusts names.
	Unread int
	// Newer names those of them that are not older than the database's newest file, and NewerBytes is their size.
	Newer      []string
	NewerBytes int64
	// Costly is true if reading the newer ones adds more than a search spends to check names.
	Costly bool
}

// ForecastOf predicts from file names alone which files an import of the named database leaves unread, and what reading
// the newer ones would cost. It sets Hint and Unread in each file of the listing.
func ForecastOf(listing []File, name string) (forecast Forecast) {
	var state searchState
	for i := range listing {
		file := &listing[i]
		file.Hint = HintOf(file.Name)
		file.Unread = true
		state.files = append(state.files, file)
	}

	state.sortNewestFirst()
	state.findCandidates(NewCatalog(nil), &Database{}, name)

	if len(state.candidates) == 0 {
		return forecast
	}

	readFirst := filesUpToDataBackup(state.candidates, 0)
	forecast.Unread = len(state.files) - len(readFirst)

	isNamedLikeOther := otherDatabaseFilter(state.files, name)
	newestStart := state.latestStart(state.candidates[0])

	for _, file := range unreadFiles(state.files, state.notOlderThan(newestStart)) {
		if isNamedLikeOther(file) {
			forecast.Newer = append(forecast.Newer, file.Name)
			forecast.NewerBytes += file.Bytes
		} else if !slices.Contains(readFirst, file) {
			forecast.Unread-- // The search reads this file too.
		}
	}

	largest := slices.MaxFunc(state.candidates, func(a, b *File) int { return cmp.Compare(a.Bytes, b.Bytes) })
	forecast.Costly = forecast.NewerBytes > largest.Bytes/extraReadDivisor

	return forecast
}
