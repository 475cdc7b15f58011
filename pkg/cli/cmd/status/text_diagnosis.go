package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

const (
	// defaultProseWidth is where the diagnosis wraps if the width of the output is unknown.
	defaultProseWidth = 100
	// entryIndent is the width of the labels of an entry.
	entryIndent = 9
)

// printDiagnosis prints an entry for each root cause. Its prose is wrapped, and its commands are not.
func (t *textPrinter) printDiagnosis(found diagnosis.Diagnosis) {
	var lastResorts []status.Line

	entries := status.Entries(found, t.options.Now, t.options.Verbose > 0)
	for i, entry := range entries {
		if entry.Code != "" {
			entry.Causes[0].Text += " (" + entry.Code + ")"
		}

		t.printVerbatim("")
		t.printEntryLines("Cause", "", entry.Causes)
		t.printEntryLines("Effect", "", entry.Effects)
		t.printEntryLines("Do", "Or", entry.Steps)

		lastResorts = append(lastResorts, entry.LastResorts...)
		laterStepMayEndOutage := found.Writes == diagnosis.WritesFail && i < len(entries)-1

		if len(lastResorts) > 0 && !laterStepMayEndOutage {
			t.printVerbatim("\n" + t.applyStyle(iostreams.StyleRed, "Last resort"))
			t.printEntryLines("", "Or", lastResorts)
			lastResorts = nil
		}
	}
}

// printEntryLines prints lines with a label for the first, and another for each further one.
func (t *textPrinter) printEntryLines(label, nextLabel string, lines []status.Line) {
	indent := strings.Repeat(" ", entryIndent)

	for _, line := range lines {
		label = cmp.Or(line.Label, label)

		padded := fmt.Sprintf("%-*s", entryIndent, label)
		if label != "" {
			padded = t.applyStyle(iostreams.StyleBold, padded)
		}

		t.printProse(padded, indent, line.Text)

		if line.Quote != "" {
			t.printProse(indent+"> ", indent+"> ", line.Quote)
		}

		if line.Command != "" {
			t.printVerbatim(indent + "  " + iostreams.EscapeLine(line.Command))
		}

		label = nextLabel
	}
}

// printProse prints a text as one paragraph. Only a command is indented further, so that a name or an error that
// a user has chosen cannot pose as one.
func (t *textPrinter) printProse(prefix, nextPrefix, text string) {
	width := cmp.Or(t.options.Width, t.streams.Columns, defaultProseWidth) - len(nextPrefix)

	var line string
	for word := range strings.FieldsSeq(t.streams.Plain(text)) {
		word = iostreams.EscapeLine(word)

		if line != "" && len([]rune(line+" "+word)) > width {
			t.printVerbatim(prefix + line)
			prefix, line = nextPrefix, ""
		}

		line = strings.TrimPrefix(line+" "+word, " ")
	}

	t.printVerbatim(prefix + line)
}

// showsOnlyTrouble reports whether the screen leaves out what is well, which it does without -v while there is a cause.
// A warning that costs nothing yet does not count.
func (t *textPrinter) showsOnlyTrouble(trouble status.Trouble) bool {
	found := trouble.Diagnosis
	isUnhealthy := found.Health != diagnosis.Healthy && len(found.Causes) > 0
	affectsDatabase := hasFinding(found, func(f diagnosis.Finding) bool { return f.Database != "" })

	return t.options.Verbose == 0 && (isUnhealthy || affectsDatabase || found.Impact() != diagnosis.NoImpact)
}

// hasFinding reports whether a finding of a root cause passes the test.
func hasFinding(found diagnosis.Diagnosis, test func(diagnosis.Finding) bool) bool {
	return slices.ContainsFunc(found.Causes, func(cause diagnosis.Cause) bool {
		return slices.ContainsFunc(cause.Findings, test)
	})
}
