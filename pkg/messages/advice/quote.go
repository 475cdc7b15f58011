package advice

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"
)

// Quote quotes an argument, if necessary, so that a POSIX shell passes it on unchanged.
func Quote(text string) string { return cmp.Or(quoteUnlessPlain(text, "_-.@:/%+="), "''") }

// QuoteArgument is [Quote] that also leaves the commas of a list, as in "pod,pvc", without quotes.
func QuoteArgument(text string) string { return cmp.Or(quoteUnlessPlain(text, "_-.@:/%+=,"), "''") }

// quoteWord quotes a name or a statement for a shell, unless it has only letters, digits and the characters "_-.". An
// empty text stays empty.
func quoteWord(text string) string { return quoteUnlessPlain(text, "_-.") }

// quoteUnlessPlain quotes a text for a shell, unless it consists only of ASCII letters, digits and safePunctuation.
func quoteUnlessPlain(text, safePunctuation string) string {
	if strings.Trim(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"+safePunctuation) == "" {
		return text
	}

	// Plain quotes cannot hold a control character safely: a real line break would look like another line of output,
	// and the shell would not turn an escaped one back into a line break.
	if strings.ContainsFunc(text, unicode.IsControl) {
		return quoteWithEscapes(text)
	}

	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// quoteWithEscapes quotes a text as $'…', which bash, zsh and POSIX.1-2024 know. It writes control characters, single
// quotes and backslashes as octal escapes, such as \012.
func quoteWithEscapes(text string) string {
	var quoted strings.Builder

	for _, r := range text {
		if !unicode.IsControl(r) && r != '\'' && r != '\\' {
			quoted.WriteRune(r)
			continue
		}

		for _, b := range []byte(string(r)) {
			fmt.Fprintf(&quoted, `\%03o`, b)
		}
	}

	return "$'" + quoted.String() + "'"
}

// looksLikeFlag reports whether a quoted argument begins with a hyphen, so that it must stand after "--".
func looksLikeFlag(quoted string) bool { return strings.HasPrefix(strings.TrimLeft(quoted, "$'"), "-") }
