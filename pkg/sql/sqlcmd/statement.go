package sqlcmd

import (
	"slices"
	"strings"
	"unicode"
)

// IsIncompleteStatement reports whether a text that ends with a semicolon is only part of a statement: it is inside
// BEGIN and END, or in a procedure, function or trigger, which extends to the next GO. If such a text were sent alone,
// the following lines would run outside their condition or procedure.
func IsIncompleteStatement(text string) bool {
	words := upperCaseWords(text)

	// CREATE OR ALTER is treated like ALTER.
	if len(words) > 3 && slices.Equal(words[:3], []string{"CREATE", "OR", "ALTER"}) {
		words = words[2:]
	}

	return definesRoutine(words) || hasOpenBlock(words)
}

// definesRoutine reports whether the words begin the definition of a procedure, a function or a trigger.
func definesRoutine(words []string) bool {
	if len(words) < 2 {
		return false
	}

	return (words[0] == "CREATE" || words[0] == "ALTER") &&
		slices.Contains([]string{"PROC", "PROCEDURE", "FUNCTION", "TRIGGER"}, words[1])
}

// hasOpenBlock reports whether a BEGIN or a CASE among the words lacks its END.
func hasOpenBlock(words []string) bool {
	// Before these words, BEGIN is a statement of its own and opens no block. The same holds for END CONVERSATION.
	beginStatements := []string{"TRAN", "TRANSACTION", "DISTRIBUTED", "DIALOG", "CONVERSATION"}

	depth := 0
	for i, word := range words {
		next := ""
		if i+1 < len(words) {
			next = words[i+1]
		}

		switch {
		case word == "CASE", word == "BEGIN" && !slices.Contains(beginStatements, next):
			depth++
		case word == "END" && next != "CONVERSATION" && depth > 0:
			depth--
		}
	}

	return depth > 0
}

// upperCaseWords returns the words of a text in upper case, without strings, quoted names and comments.
func upperCaseWords(text string) []string {
	var code strings.Builder
	var state State
	for i := 0; i < len(text); {
		next, size := state.consumeToken(text[i:])
		if state.InCode() && next.InCode() {
			code.WriteString(text[i : i+size])
		} else {
			code.WriteByte(' ')
		}

		state = next
		i += size
	}

	return strings.FieldsFunc(strings.ToUpper(code.String()), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("_@#$", r)
	})
}
