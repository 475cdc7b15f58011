package advice

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"
)

// Quote quotes an argument, if necessary, so that a POSIX shell passes it on unchanged.
func Quote(text string) string { return cmp.Or(quoteUnless(text, "_-.@:/%+="), "''") }

// quoteWord is a stricter [Quote] for names and statements. It leaves an empty text empty.
func quoteWord(text string) string { return quoteUnless(text, "_-.") }

// quoteUnless quotes a text for a shell, unless it consists only of ASCII letters, digits and the characters in marks.
func quoteUnless(text, marks string) string {
	if strings.Trim(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"+marks) == "" {
		return text
	}

	// Between plain quotes, a line break could pass for another line of output, and an escaped one would
	// be another name.
	if strings.ContainsFunc(text, unicode.IsControl) {
		return quoteWithEscapes(text)
	}

	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

// quoteWithEscapes uses the quotes $'…' of bash, zsh and POSIX.1-2024, with each byte of a control character in octal.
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
