package check

import (
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
)

// minTextWidth is the width to which a text is wrapped even if the terminal has less room for it.
const minTextWidth = 30

// layout fits the texts of the report to the terminal, and never breaks a command.
type layout struct {
	streams *iostreams.IOStreams
	// firstCommand matches the beginning of a command in a line, and nextCommand that of another one after it.
	firstCommand, nextCommand *regexp.Regexp
}

func newLayout(streams *iostreams.IOStreams, programName string) layout {
	program := `((?:kubectl|` + regexp.QuoteMeta(programName) + `) )`

	return layout{
		streams:      streams,
		firstCommand: regexp.MustCompile(`(?:^| )` + program),
		nextCommand:  regexp.MustCompile(`; ` + program),
	}
}

// format returns the lines of a text that begins in the given column, followed by its code if it has one. The text
// keeps its line breaks, and all lines but the first are indented to that column.
func (l layout) format(text, code string, column int) string {
	var lines []string
	for line := range strings.SplitSeq(strings.TrimSpace(text), "\n") {
		lines = append(lines, l.wrap(l.streams.Plain(oneLine(line)), column)...)
	}

	if code != "" {
		last := len(lines) - 1
		if withCode := lines[last] + "  (" + code + ")"; l.fits(withCode, column) {
			lines[last] = withCode
		} else {
			lines = append(lines, "("+code+")")
		}
	}

	return strings.Join(lines, "\n"+strings.Repeat(" ", column)) + "\n"
}

// wrap breaks a line that is too long. Each command in it gets a line of its own, however long that is.
func (l layout) wrap(line string, column int) (lines []string) {
	if l.fits(line, column) {
		return []string{line}
	}

	prose := line
	commands := ""

	if match := l.firstCommand.FindStringIndex(line); match != nil {
		prose = line[:match[0]]
		commands = l.nextCommand.ReplaceAllString(strings.TrimSpace(line[match[0]:]), "\n$1")
	}

	for word := range strings.FieldsSeq(prose) {
		if last := len(lines) - 1; last >= 0 && l.fits(lines[last]+" "+word, column) {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}

	if commands == "" {
		return lines
	}

	return append(lines, strings.Split(commands, "\n")...)
}

// fits reports whether the terminal has room for a line that begins in the given column.
func (l layout) fits(line string, column int) bool {
	return l.streams.Width == 0 || utf8.RuneCountInString(line) <= max(l.streams.Width-column, minTextWidth)
}
