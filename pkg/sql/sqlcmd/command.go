package sqlcmd

import (
	"errors"
	"fmt"
	"strings"
)

// isCommand reports whether a line without spaces around it is for sqlcmd and not for the server. EXIT and QUIT need no
// colon, as in scripts for osql.
func isCommand(line string) bool {
	if strings.HasPrefix(line, ":") {
		return !strings.HasPrefix(line, "::")
	}

	return strings.HasPrefix(line, "!!") || strings.EqualFold(line, "quit") || isExit(line)
}

// isExit reports whether a line is EXIT, alone or with parentheses.
func isExit(line string) bool {
	if len(line) < 4 || !strings.EqualFold(line[:4], "exit") {
		return false
	}

	rest := strings.TrimSpace(line[4:])

	return rest == "" || rest[0] == '('
}

// stripCommandComment removes the comments behind a command. Any other line is returned as it is.
func stripCommandComment(line string) string {
	text := strings.TrimSpace(line)
	if !isCommand(text) && (len(text) < 4 || !strings.EqualFold(text[:4], "exit")) {
		return line
	}

	word, _ := cutFirstWord(text)
	// The value of a variable and the name of a file may look like a comment.
	words := map[string]int{":setvar": 2, ":r": 1}[strings.ToLower(word)]
	quoted := false
	for i := 1; i < len(text); i++ {
		blank := text[i] == ' ' || text[i] == '\t'
		wasBlank := text[i-1] == ' ' || text[i-1] == '\t'
		switch {
		case quoted:
			quoted = text[i] != '"'
		case wasBlank && !blank && words > 0:
			words = words - 1
			quoted = text[i] == '"'
		case text[i] == '"':
			quoted = true
		case words == 0 && !blank && (wasBlank || text[i-1] == '"') && hasOnlyComments(text[i:]):
			if command := strings.TrimSpace(text[:i]); isCommand(command) {
				return command
			}

			return line
		}
	}

	return line
}

func hasOnlyComments(text string) bool {
	rest, end := withoutComments(text)
	return strings.TrimSpace(rest) == "" && end.kind != kindBlockComment
}

// runCommand runs a sqlcmd command, which is not sent to the server.
func (r *Reader) runCommand(line string, within []string) error {
	bare := strings.TrimPrefix(line, ":")
	switch {
	case strings.HasPrefix(bare, "!!"):
		return errors.New("!! is not supported: run the program outside the script")
	case isExit(bare):
		return r.exitScript(strings.TrimSpace(bare[len("exit"):]))
	case strings.EqualFold(bare, "quit"):
		return r.exitScript("")
	}

	word, rest := cutFirstWord(line)
	switch strings.ToLower(word) {
	case ":setvar":
		return r.Variables.Define(rest)
	case ":r":
		return r.includeFile(rest, within)
	case ":on":
		switch strings.ToLower(strings.Join(strings.Fields(rest), " ")) {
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
		return fmt.Errorf("expected nothing behind %s", word)
	}

	return fmt.Errorf("%s is not supported: use :setvar, :r, :on error, :reset or :quit", word)
}

// exitScript ends the script. Without parentheses it drops the open batch. With them it sends that batch with
// the query at its end.
func (r *Reader) exitScript(parentheses string) error {
	if parentheses != "" {
		query, closed := strings.CutSuffix(parentheses[1:], ")")
		switch {
		case !r.ExitQueries:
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

func (r *Reader) includeFile(rest string, within []string) error {
	// The name is the rest of the line. Quotes can enclose any part of it, as in :r $(Path)"\a file.sql".
	if strings.Count(rest, `"`)%2 != 0 {
		return errors.New("expected a closing double quote in the name of the file")
	}

	file := strings.ReplaceAll(rest, `"`, "")
	if file == "" {
		return errors.New("expected :r FILE")
	}

	s, err := r.Open(file, within[len(within)-1])
	if err != nil {
		return err
	}

	return r.readFile(s, within)
}
