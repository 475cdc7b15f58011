package iostreams

import (
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// IsControl reports whether a terminal acts on a character: the control characters C0, DEL and C1, and those that
// override the direction of text.
func IsControl(r rune) bool {
	overridesDirection := (r >= '\u202a' && r <= '\u202e') || (r >= '\u2066' && r <= '\u2069')

	return unicode.IsControl(r) || overridesDirection
}

// EscapeLine returns a text that a terminal shows on one line, and does not act on. Tabs stay.
func EscapeLine(text string) string { return escapeExcept(text, "\t") }

// EscapeText is [EscapeLine] for a text that can have several lines.
func EscapeText(text string) string { return escapeExcept(text, "\t", "\n", "\r\n") }

// escapeExcept writes control characters, and bytes that are not UTF-8, as Go does in a string: \x1b. The allowed
// sequences stay as they are.
func escapeExcept(text string, allowed ...string) string {
	var escaped strings.Builder
	copied := 0

	for i := 0; i < len(text); {
		r, size := utf8.DecodeRuneInString(text[i:])
		invalid := r == utf8.RuneError && size == 1

		if !invalid && !IsControl(r) {
			i += size
			continue
		}

		if length := prefixLength(text[i:], allowed); length > 0 {
			i += length
			continue
		}

		escaped.WriteString(text[copied:i])
		escaped.WriteString(strings.Trim(strconv.Quote(text[i:i+size]), `"`))
		i += size
		copied = i
	}

	if copied == 0 {
		return text
	}

	return escaped.String() + text[copied:]
}

// prefixLength returns the length of the first of some prefixes that a text begins with, or 0.
func prefixLength(text string, prefixes []string) int {
	for _, prefix := range prefixes {
		if strings.HasPrefix(text, prefix) {
			return len(prefix)
		}
	}

	return 0
}

// EscapeOutput makes Out and ErrOut escape all that is written to them, as [EscapeText] does, so that no verb can pass
// a control character of a server to the terminal. Where a stream has color, the styles of [Paint] stay. Output for
// programs must be written to [Verbatim].
func (s *IOStreams) EscapeOutput() {
	s.Out = &escapingWriter{to: Verbatim(s.Out), hasColor: s.ColorOut}
	s.ErrOut = &escapingWriter{to: Verbatim(s.ErrOut), hasColor: s.ColorErr}
}

// Verbatim returns a writer to the same stream that escapes nothing.
func Verbatim(w io.Writer) io.Writer {
	if escaping, ok := w.(*escapingWriter); ok {
		return escaping.to
	}

	return w
}

// escapingWriter keeps no state, so each write must have whole characters and whole styles.
type escapingWriter struct {
	to       io.Writer
	hasColor func() bool
}

func (w *escapingWriter) Write(p []byte) (int, error) {
	allowed := []string{"\t", "\n", "\r\n"}
	if w.hasColor() {
		allowed = append(allowed, styleCodes...)
	}

	if _, err := io.WriteString(w.to, escapeExcept(string(p), allowed...)); err != nil {
		return 0, err
	}

	return len(p), nil
}
