package sqlcmd

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// maxRepeat is how often GO N may repeat a batch.
const maxRepeat = 100000

// GoLine parses a line that may be the batch separator GO. It returns how often the preceding batch must run: 1 for
// "GO", 5 for "GO 5", and 0 if the line is no GO line. Only a count and comments may follow GO.
func GoLine(line string) (int, error) {
	line = strings.TrimSpace(line)
	if len(line) < 2 || !strings.EqualFold(line[:2], "GO") {
		return 0, nil
	}

	rest, endState := withoutComments(line[2:])
	if rest != "" && !strings.ContainsAny(rest[:1], " \t;") {
		return 0, nil // The line begins with a longer word, such as GOTO.
	}

	if endState.kind == kindBlockComment {
		return 0, errors.New("end the comment behind GO on the same line")
	}

	arguments := strings.Fields(rest)
	if len(arguments) == 0 {
		return 1, nil
	}

	count, err := strconv.Atoi(arguments[0])
	isValidCount := err == nil && count > 0 && count <= maxRepeat

	if isValidCount && len(arguments) == 1 {
		return count, nil
	}

	return 0, fmt.Errorf("expected GO, or GO with a number from 1 to %d, got %s", maxRepeat, line)
}

// ParseGoLine checks whether a line is the batch separator GO. s is the lexer's state at the start of the line. count
// is how often the preceding batch must run, or 0 if the line is no GO line. As in Management Studio, block comments
// may stand before GO. They are returned, because they belong to the preceding batch.
func (s State) ParseGoLine(line string) (comments string, count int, err error) {
	// Skip blanks and block comments up to the first other character. A line that begins in a string is no GO line.
	for i := 0; i < len(line) && (s.InCode() || s.kind == kindBlockComment); {
		next, size := s.consumeToken(line[i:])
		if s.InCode() && next.kind != kindBlockComment && !isBlank(line[i]) {
			count, err = GoLine(line[i:])
			return strings.TrimRight(line[:i], " \t"), count, err
		}

		s = next
		i += size
	}

	return "", 0, nil
}

// withoutComments replaces each comment with a space, and also returns the state at the end of the text.
func withoutComments(text string) (string, State) {
	var result strings.Builder
	var state State
	for i := 0; i < len(text); {
		next, size := state.consumeToken(text[i:])
		switch {
		case !state.inComment() && !next.inComment():
			result.WriteString(text[i : i+size])
		case !state.inComment():
			result.WriteByte(' ') // A comment begins here.
		}

		state = next
		i += size
	}

	return result.String(), state
}

// stateKind says what the lexer is reading: code, a 'string', a "quoted name", a [bracketed name], or a comment.
type stateKind int

const (
	kindCode stateKind = iota
	kindString
	kindQuotedName
	kindBracketedName
	kindBlockComment
	kindLineComment
)

// closingBytes has the byte that closes a string or a name, at the index of its stateKind.
const closingBytes = "\x00'\"]"

// State is the lexer's state at the end of a text: in code, or inside a string, a quoted name or a
// comment. The zero value is code.
type State struct {
	kind  stateKind
	depth int // of nested comments
}

// InCode reports whether the lexer is in plain T-SQL, and not in a string, a quoted name or a comment. Only there do GO
// and the commands of sqlcmd have an effect.
func (s State) InCode() bool { return s.kind == kindCode }

// InQuotes reports whether the lexer is in a string or in a quoted name.
func (s State) InQuotes() bool { return !s.InCode() && !s.inComment() }

func (s State) inComment() bool { return s.kind == kindBlockComment || s.kind == kindLineComment }

// After runs the lexer over a text, starting in state s, and returns the state at the end. For example, the state after
// "SELECT 'a" is inside a string.
func (s State) After(text string) State {
	for i := 0; i < len(text); {
		if !canChangeState[text[i]] {
			i++
			continue
		}

		var size int
		s, size = s.consumeToken(text[i:])
		i += size
	}

	return s
}

// canChangeState has the bytes at which a state can change.
var canChangeState = [256]bool{'-': true, '/': true, '*': true, '\'': true, '"': true, '[': true, ']': true, '\n': true}

// consumeToken reads one token from the start of a text that is not empty, and returns the state after it and its size
// in bytes. A token is a comment delimiter, an escaped closing character, or else a single byte.
func (s State) consumeToken(text string) (State, int) {
	firstTwo := text[:min(2, len(text))]

	switch s.kind {
	case kindCode:
		switch {
		case firstTwo == "--":
			return State{kind: kindLineComment}, 2
		case firstTwo == "/*":
			return State{kind: kindBlockComment, depth: 1}, 2
		case text[0] == '\'':
			return State{kind: kindString}, 1
		case text[0] == '"':
			return State{kind: kindQuotedName}, 1
		case text[0] == '[':
			return State{kind: kindBracketedName}, 1
		}
	case kindString, kindQuotedName, kindBracketedName:
		closing := closingBytes[s.kind]
		if text[0] != closing {
			return s, 1
		}

		// A doubled closing character is an escape.
		if len(firstTwo) == 2 && firstTwo[1] == closing {
			return s, 2
		}

		return State{}, 1
	case kindLineComment:
		if text[0] == '\n' {
			return State{}, 1
		}
	case kindBlockComment:
		// In T-SQL, block comments nest.
		switch {
		case firstTwo == "/*":
			return State{kind: kindBlockComment, depth: s.depth + 1}, 2
		case firstTwo == "*/" && s.depth == 1:
			return State{}, 2
		case firstTwo == "*/":
			return State{kind: kindBlockComment, depth: s.depth - 1}, 2
		}
	}

	return s, 1
}
