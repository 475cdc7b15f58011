package sqlcmd

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// maxRepeat is how often GO N may repeat a batch.
const maxRepeat = 100000

// GoLine returns how many times a GO line runs the preceding batch, or 0 if the line is not a GO line. Only a count and
// comments may follow GO. GO is not T-SQL, and must not be sent to the server.
func GoLine(line string) (count int, err error) {
	line = strings.TrimSpace(line)
	if len(line) < 2 || !strings.EqualFold(line[:2], "GO") {
		return 0, nil
	}

	rest, end := withoutComments(line[2:])
	if rest != "" && !strings.ContainsAny(rest[:1], " \t;") {
		return 0, nil
	}

	if end.kind == kindBlockComment {
		return 0, errors.New("end the comment behind GO on the same line")
	}

	f := strings.Fields(rest)
	if len(f) == 0 {
		return 1, nil
	}

	if n, err := strconv.Atoi(f[0]); err == nil && len(f) == 1 && n > 0 && n <= maxRepeat {
		return n, nil
	}

	return 0, fmt.Errorf("expected GO, or GO with a number from 1 to %d, got %s", maxRepeat, line)
}

// Go is [GoLine] for a line that begins in state s. As in Management Studio, comments may stand before GO; they are
// returned, and belong to the batch that it ends.
func (s State) Go(line string) (comments string, count int, err error) {
	for i := 0; i < len(line) && (s.InCode() || s.kind == kindBlockComment); {
		next, n := s.consumeToken(line[i:])
		if s.InCode() && next.kind != kindBlockComment && line[i] != ' ' && line[i] != '\t' {
			count, err = GoLine(line[i:])
			return strings.TrimRight(line[:i], " \t"), count, err
		}

		s = next
		i = i + n
	}

	return "", 0, nil
}

// withoutComments replaces each comment with a space, and also returns the state at the end of the text.
func withoutComments(text string) (string, State) {
	var b strings.Builder
	var s State
	for i := 0; i < len(text); {
		next, n := s.consumeToken(text[i:])
		switch {
		case !s.inComment() && !next.inComment():
			b.WriteString(text[i : i+n])
		case !s.inComment():
			b.WriteByte(' ')
		}

		s = next
		i = i + n
	}

	return b.String(), s
}

type stateKind int

const (
	kindCode stateKind = iota
	kindString
	kindQuotedName
	kindBracketedName
	kindBlockComment
	kindLineComment
)

// closingBytes holds the closing byte of each kind of quotation.
const closingBytes = "\x00'\"]"

// State is the lexer's state at the end of a text: in code, or inside a string, a quoted name or a
// comment. The zero value is code.
type State struct {
	kind  stateKind
	depth int // of nested comments
}

// InCode is false inside a string, a quoted name or a comment, where commands and GO are text.
func (s State) InCode() bool { return s.kind == kindCode }

func (s State) inComment() bool { return s.kind == kindBlockComment || s.kind == kindLineComment }

// After returns the state at the end of a text that begins in state s.
func (s State) After(text string) State {
	for i := 0; i < len(text); {
		if !canChangeState[text[i]] {
			i++
			continue
		}

		var n int
		s, n = s.consumeToken(text[i:])
		i += n
	}

	return s
}

// canChangeState has the bytes at which a state can change.
var canChangeState = [256]bool{'-': true, '/': true, '*': true, '\'': true, '"': true, '[': true, ']': true, '\n': true}

// consumeToken consumes one token, and returns the new state and the token's length in bytes.
func (s State) consumeToken(text string) (State, int) {
	two := text[:min(2, len(text))]
	switch s.kind {
	case kindCode:
		switch {
		case two == "--":
			return State{kind: kindLineComment}, 2
		case two == "/*":
			return State{kind: kindBlockComment, depth: 1}, 2
		case text[0] == '\'':
			return State{kind: kindString}, 1
		case text[0] == '"':
			return State{kind: kindQuotedName}, 1
		case text[0] == '[':
			return State{kind: kindBracketedName}, 1
		}
	case kindString, kindQuotedName, kindBracketedName:
		switch end := closingBytes[s.kind]; {
		case text[0] != end:
		case len(two) == 2 && two[1] == end: // a doubled closing character is an escape
			return s, 2
		default:
			return State{}, 1
		}
	case kindLineComment:
		if text[0] == '\n' {
			return State{}, 1
		}
	case kindBlockComment:
		switch {
		case two == "/*":
			return State{kind: kindBlockComment, depth: s.depth + 1}, 2
		case two == "*/" && s.depth == 1:
			return State{}, 2
		case two == "*/":
			return State{kind: kindBlockComment, depth: s.depth - 1}, 2
		}
	}

	return s, 1
}
