package foreign

import (
	"cmp"
	"slices"
	"strings"
)

// maxPatterns bounds the work for files whose names have nothing in common.
const maxPatterns = 32

// namedLikeOthers returns the test for a file whose name clearly belongs to another database: it is that of a file of
// this one, with another name in each place of this one's.
func namedLikeOthers(files []*File, name string) func(*File) bool {
	name = strings.ToLower(name)

	inSeries := kindWords.Replace(name)
	var patterns []string
	for _, f := range files {
		if p := f.Hint.series; inSeries != "" &&
			len(patterns) < maxPatterns &&
			hasWord(f.Hint.lowerName, name) &&
			strings.Contains(p, inSeries) &&
			!slices.Contains(patterns, p) {
			patterns = append(patterns, p)
		}
	}

	return func(f *File) bool {
		return !hasWord(f.Hint.lowerName, name) && slices.ContainsFunc(patterns, func(pattern string) bool {
			parts := strings.Split(pattern, inSeries)
			series := f.Hint.series
			length := len(inSeries) + (len(series)-len(pattern))/(len(parts)-1)

			return length > 0 &&
				len(parts[0])+length <= len(series) &&
				strings.Join(parts, series[len(parts[0]):][:length]) == series
		})
	}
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

// ForecastOf judges a listing for the database with a name. It sets the hints of the files.
func ForecastOf(listing []File, name string) (o Forecast) {
	var s searchState
	for i := range listing {
		listing[i].Hint, listing[i].Unread, s.files = HintOf(listing[i].Name), true, append(s.files, &listing[i])
	}

	s.sortNewestFirst()

	if s.findCandidates(NewCatalog(nil), &Database{}, name); len(s.candidates) == 0 {
		return o
	}

	read := filesUpToDataBackup(s.candidates, 0)

	ofOther := namedLikeOthers(s.files, name)
	o.Unread = len(s.files) - len(read)
	for _, f := range unreadFiles(s.files, s.notOlderThan(s.latestStart(s.candidates[0]))) {
		if ofOther(f) {
			o.Newer = append(o.Newer, f.Name)
			o.NewerBytes = o.NewerBytes + f.Bytes
		} else if !slices.Contains(read, f) {
			o.Unread--
		}
	}

	o.Costly = o.NewerBytes > slices.MaxFunc(s.candidates, func(a, b *File) int {
		return cmp.Compare(a.Bytes, b.Bytes)
	}).Bytes/extraReadDivisor

	return o
}
