package sqlcmd

import (
	"iter"
	"strings"
)

// Word is a keyword or a name of a batch.
type Word struct {
	Text string
	// Quoted: the word stands in brackets or double quotes, and so is no keyword.
	Quoted bool
	// Line of the batch, from 1.
	Line int
}

// Is reports whether the word is a keyword.
func (w Word) Is(keyword string) bool { return !w.Quoted && strings.EqualFold(w.Text, keyword) }

// Words returns the keywords and names of a batch, without its strings and comments.
func Words(text string) iter.Seq[Word] {
	return func(yield func(Word) bool) {
		var s State
		for i, line := 0, 1; i < len(text); {
			next, n := s.consumeToken(text[i:])
			if s.InCode() {
				if w, size := wordAt(text[i:], next); size > 0 {
					w.Line = line
					if !yield(w) {
						return
					}

					next = s
					n = size
				}
			}

			line += strings.Count(text[i:i+n], "\n")
			s = next
			i = i + n
		}
	}
}

// wordAt returns the word with which a text begins, and its size in the text; 0 if there is none. The
// first byte leads to next.
func wordAt(text string, next State) (w Word, size int) {
	if next.kind == kindBracketedName || next.kind == kindQuotedName {
		end := string(closingBytes[next.kind])
		for size = 1; size < len(text); size++ {
			if strings.HasPrefix(text[size:], end+end) {
				size++
			} else if text[size] == end[0] {
				return Word{Text: strings.ReplaceAll(text[1:size], end+end, end), Quoted: true}, size + 1
			}
		}

		return Word{}, 0
	}

	for size < len(text) && isWordByte(text[size]) {
		size++
	}

	return Word{Text: text[:size]}, size
}

func isWordByte(c byte) bool {
	return c >= 0x80 || ('a' <= c|0x20 && c|0x20 <= 'z') || ('0' <= c && c <= '9') || strings.IndexByte("_@#$", c) >= 0
}
