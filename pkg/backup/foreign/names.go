package foreign

import (
	"cmp"
	"regexp"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Hint is what the name of a file suggests. It never decides what is restored.
type Hint struct {
	// lowerName is the name in lower case. series is what the files of one database have in common: the name without
	// its time or running number, and without the words for the kind of backup.
	lowerName, series string
	// nameTime is the time in the name, or zero. A date alone counts as the end of that day.
	nameTime              time.Time
	isLog, isDifferential bool
}

var (
	stampInName = regexp.MustCompile(
		`(20\d\d)[-_./]?(\d\d)[-_./]?(\d\d)(?:[-_.t ]?(\d\d)[-_.:]?(\d\d)[-_.:]?(\d\d)?)?[-_\d]*`,
	)
	lastNumber = regexp.MustCompile(`\d+(\.\w+)?$`)
	kindWords  = strings.NewReplacer(
		"differential", "", "diff", "", "dif", "", "full", "", "logs", "", "log", "", "trn", "", "bak", "",
	)
)

// HintOf guesses from a file's path when the backup was taken, what kind it is, and which series of files it belongs
// to. It knows the names that maintenance plans, log shipping and common scripts write.
func HintOf(name string) Hint {
	hint := Hint{lowerName: strings.ToLower(name)}
	// The time stamp, or else a running number, is replaced by a placeholder, so that the files of a series get the
	// same text.
	rest := stampInName.ReplaceAllStringFunc(hint.lowerName, func(text string) string {
		groups := stampInName.FindStringSubmatch(text)
		date := groups[1] + groups[2] + groups[3]
		// A date without a time counts as the end of that day.
		clock := cmp.Or(groups[4], "23") + cmp.Or(groups[5], "59") + cmp.Or(groups[6], "59")

		at, err := time.Parse("20060102150405", date+clock)
		if err != nil {
			return text
		}

		hint.nameTime = at

		return "*"
	})
	if hint.nameTime.IsZero() {
		rest = lastNumber.ReplaceAllString(rest, "#")
	}

	hint.series = kindWords.Replace(rest)
	hint.isLog = hasWord(rest, "trn") || hasWord(rest, "log") || hasWord(rest, "logs")
	hint.isDifferential = hasWord(rest, "dif") || hasWord(rest, "diff") || hasWord(rest, "differential")

	return hint
}

// hasWord reports whether a text has a word with neither a letter nor a digit beside it.
func hasWord(text, word string) bool {
	for from := 0; word != ""; from++ {
		i := strings.Index(text[from:], word)
		if i < 0 {
			break
		}

		from += i

		before, _ := utf8.DecodeLastRuneInString(text[:from])
		after, _ := utf8.DecodeRuneInString(text[from+len(word):])
		if !unicode.In(before, unicode.Letter, unicode.Digit) && !unicode.In(after, unicode.Letter, unicode.Digit) {
			return true
		}
	}

	return false
}
