package sqlcmd

import (
	"iter"
	"strings"
	"unicode/utf8"
)

// Word is a keyword or a name of a batch.
type Word struct {
	Text string
	// Quoted is true if the word stands in brackets or double quotes, and so is no keyword.
	Quoted bool
	// Line is the word's line in the batch, counted from 1.
	Line int
}

// Is reports whether the word is this keyword, ignoring case.
func (w Word) Is(keyword string) bool { return !w.Quoted && strings.EqualFold(w.Text, keyword) }

// Words returns the keywords and names of a batch, each with its line number. It skips strings and comments.
func Words(text string) iter.Seq[Word] {
	return func(yield func(Word) bool) {
		var state State

		line := 1
		for i := 0; i < len(text); {
			next, size := state.consumeToken(text[i:])
			if state.InCode() {
				if word, wordSize := wordAt(text[i:], next); wordSize > 0 {
					word.Line = line
					if !yield(word) {
						return
					}

					// Skip the whole word with its quotes, after which the lexer is in code again.
					next = state
					size = wordSize
				}
			}

			line += strings.Count(text[i:i+size], "\n")
			state = next
			i += size
		}
	}
}

// wordAt returns the keyword or name at the start of a text, and its size in bytes. The size is 0 if the text begins
// with something else. The lexer's state shows whether the first character opens a quoted name.
func wordAt(text string, stateAfterFirstToken State) (Word, int) {
	if stateAfterFirstToken.kind == kindBracketedName || stateAfterFirstToken.kind == kindQuotedName {
		return quotedNameAt(text, closingBytes[stateAfterFirstToken.kind])
	}

	size := 0
	for size < len(text) && isWordByte(text[size]) {
		size++
	}

	return Word{Text: text[:size]}, size
}

// quotedNameAt returns the quoted name with which a text begins, and its size including the quotes. The size is 0 if
// the name is not closed.
func quotedNameAt(text string, closing byte) (Word, int) {
	quote := string(closing)
	escapedQuote := quote + quote

	for i := 1; i < len(text); i++ {
		if strings.HasPrefix(text[i:], escapedQuote) {
			i++
		} else if text[i] == closing {
			return Word{Text: strings.ReplaceAll(text[1:i], escapedQuote, quote), Quoted: true}, i + 1
		}
	}

	return Word{}, 0
}

// isWordByte reports whether a byte can be part of a keyword or an unquoted name. Every character outside ASCII can.
func isWordByte(char byte) bool {
	isLetter := ('a' <= char && char <= 'z') || ('A' <= char && char <= 'Z')
	isDigit := '0' <= char && char <= '9'

	return char >= utf8.RuneSelf || isLetter || isDigit || strings.IndexByte("_@#$", char) >= 0
}
