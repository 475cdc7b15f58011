package sqlcmd

import (
	"slices"
	"strings"
	"unicode"
)

// Incomplete reports whether a text that ends with a semicolon is only part of a statement: it is inside BEGIN and END,
// or in a procedure, function or trigger, which extends to the next GO. If such a text were sent alone, the following
// lines would run outside their condition or procedure.
func Incomplete(text string) bool {
	w := upperCaseWords(text)
	if len(w) > 3 && w[0] == "CREATE" && w[1] == "OR" && w[2] == "ALTER" {
		w = w[2:]
	}

	if len(w) > 1 &&
		(w[0] == "CREATE" || w[0] == "ALTER") &&
		slices.Contains([]string{"PROC", "PROCEDURE", "FUNCTION", "TRIGGER"}, w[1]) {
		return true
	}

	open := 0
	for i, word := range w {
		next := ""
		if i+1 < len(w) {
			next = w[i+1]
		}

		switch {
		case word == "CASE",
			word == "BEGIN" &&
				!slices.Contains([]string{"TRAN", "TRANSACTION", "DISTRIBUTED", "DIALOG", "CONVERSATION"}, next):
			open++
		case word == "END" && next != "CONVERSATION" && open > 0:
			open--
		}
	}

	return open > 0
}

// upperCaseWords returns the words of a text in upper case, without strings, quoted names and comments.
func upperCaseWords(text string) []string {
	var b strings.Builder
	var s State
	for i := 0; i < len(text); {
		next, n := s.consumeToken(text[i:])
		if s.InCode() && next.InCode() {
			b.WriteString(text[i : i+n])
		} else {
			b.WriteByte(' ')
		}

		s = next
		i = i + n
	}

	return strings.FieldsFunc(strings.ToUpper(b.String()), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("_@#$", r)
	})
}
