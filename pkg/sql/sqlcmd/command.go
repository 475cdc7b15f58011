package sqlcmd

import (
	"errors"
	"fmt"
	"strings"
)

// isCommand reports whether a trimmed line is a command for sqlcmd, such as ":setvar" or "!!dir", and not T-SQL for the
// server. EXIT and QUIT need no colon, as in scripts for osql. A line that begins with "::" is T-SQL.
func isCommand(line string) bool {
	if strings.HasPrefix(line, ":") {
		return !strings.HasPrefix(line, "::")
	}

	return strings.HasPrefix(line, "!!") || strings.EqualFold(line, "quit") || isExit(line)
}

// isExit reports whether a line is EXIT, alone or with parentheses.
func isExit(line string) bool {
	if !startsWithExit(line) {
		return false
	}

	rest := strings.TrimSpace(line[len("exit"):])

	return rest == "" || rest[0] == '('
}

func startsWithExit(line string) bool {
	return len(line) >= len("exit") && strings.EqualFold(line[:len("exit")], "exit")
}

// stripCommandComment removes the comments that follow a sqlcmd command. Any other line is returned as it is.
func stripCommandComment(line string) string {
	// EXIT followed by a comment is recognized as a command only after the comment is removed.
	text := strings.TrimSpace(line)
	if !isCommand(text) && !startsWithExit(text) {
		return line
	}

	start := findTrailingComment(text)
	if start < 0 {
		return line
	}

	if command := strings.TrimSpace(text[:start]); isCommand(command) {
		return command
	}

	return line
}

// findTrailingComment returns the index at which the comments at the end of a sqlcmd command begin, or -1 if there are
// none. In `:r a.sql -- setup`, that is the index of "--". A comment can begin only outside double quotes, and only
// after a space, a tab or a closing quote.
func findTrailingComment(text string) int {
	// The value of a variable and the name of a file may look like a comment, so those arguments are skipped.
	argumentsToSkip := 0

	command, _ := cutFirstWord(text)
	switch strings.ToLower(command) {
	case ":setvar":
		argumentsToSkip = 2
	case ":r":
		argumentsToSkip = 1
	}

	inQuotes := false
	for i := 1; i < len(text); i++ {
		startsWord := isBlank(text[i-1]) && !isBlank(text[i])
		followsQuote := text[i-1] == '"' && !isBlank(text[i])

		switch {
		case inQuotes:
			inQuotes = text[i] != '"'
		case startsWord && argumentsToSkip > 0:
			argumentsToSkip--
			inQuotes = text[i] == '"'
		case text[i] == '"':
			inQuotes = true
		case argumentsToSkip == 0 && (startsWord || followsQuote):
			if hasOnlyComments(text[i:]) {
				return i
			}
		}
	}

	return -1
}

func isBlank(char byte) bool { return char == ' ' || char == '\t' }

// hasOnlyComments reports whether a text has nothing but white space and comments, and leaves no block comment open.
func hasOnlyComments(text string) bool {
	rest, endState := withoutComments(text)
	return strings.TrimSpace(rest) == "" && endState.kind != kindBlockComment
}

// runCommand runs a sqlcmd command, which is not sent to the server. includeStack has the paths of the files that are
// being read, the present one last.
func (r *Reader) runCommand(line string, includeStack []string) error {
	// These three commands work with and without a colon.
	withoutColon := strings.TrimPrefix(line, ":")
	switch {
	case strings.HasPrefix(withoutColon, "!!"):
		return errors.New("!! is not supported: run the program outside the script")
	case isExit(withoutColon):
		return r.exitScript(strings.TrimSpace(withoutColon[len("exit"):]))
	case strings.EqualFold(withoutColon, "quit"):
		return r.exitScript("")
	}

	command, arguments := cutFirstWord(line)
	switch strings.ToLower(command) {
	case ":setvar":
		return r.Variables.Define(arguments)
	case ":r":
		return r.includeFile(arguments, includeStack)
	case ":on":
		switch strings.ToLower(strings.Join(strings.Fields(arguments), " ")) {
		case "error exit":
			r.ignoreErrors = false
		case "error ignore":
			r.ignoreErrors = true
		default:
			return fmt.Errorf("expected :on error exit or :on error ignore, got %s", line)
		}

		return nil
	case ":reset":
		r.discardBatch()
		return nil
	case ":exit", ":quit":
		return fmt.Errorf("expected nothing behind %s", command)
	}

	return fmt.Errorf("%s is not supported: use :setvar, :r, :on error, :reset or :quit", command)
}

// exitScript carries out EXIT or QUIT, which end the script. parentheses is the text after the command: "", "()" or
// "(query)". A plain EXIT discards the unfinished batch. With parentheses, that batch is sent first, with the query
// appended.
func (r *Reader) exitScript(parentheses string) error {
	if parentheses != "" {
		query, closed := strings.CutSuffix(parentheses[1:], ")")
		switch {
		case !r.AllowExitQuery: // The caller does not allow this form.
			return errors.New(":exit with a statement is not supported: send the statement as a batch")
		case !closed:
			return errors.New("expected :exit(query) on one line")
		}

		if err := r.appendToBatch(query); err != nil {
			return err
		}

		r.endBatch(Batch{Count: 1, Exit: strings.TrimSpace(query) != ""})
	}

	r.discardBatch()
	r.ended = true

	return nil
}

// includeFile runs the command :r, which reads another file in place of the command's line.
func (r *Reader) includeFile(argument string, includeStack []string) error {
	// The name is the rest of the line. Quotes can enclose any part of it, as in :r $(Path)"\a file.sql".
	if strings.Count(argument, `"`)%2 != 0 {
		return errors.New("expected a closing double quote in the name of the file")
	}

	file := strings.ReplaceAll(argument, `"`, "")
	if file == "" {
		return errors.New("expected :r FILE")
	}

	source, err := r.Open(file, includeStack[len(includeStack)-1])
	if err != nil {
		return err
	}

	return r.readFile(source, includeStack)
}
