package history

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/rolechanges"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/journal"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// formatJournal returns the table of changes, requests, crashes and restores, newest last, and says what it covers.
func formatJournal(document rolechanges.Document, width int) string {
	if document.JournalSince == nil {
		return ""
	}

	coverage := fmt.Sprintf("Recorded since %s; the latest %d entries of each kind are kept.\n",
		humanize.RFC3339(*document.JournalSince), journal.MaxPerKind)
	if len(document.Journal) == 0 {
		return "No changes or crashes are recorded.\n  " + coverage
	}

	table := ui.Table{Header: []string{"WHEN", "KIND", "BY", "WHAT"}}
	for _, entry := range slices.Backward(document.Journal) {
		table.Rows = append(table.Rows, []string{
			humanize.RFC3339(entry.At.Time), string(entry.Kind), cmp.Or(entry.By, "-"), describe(entry),
		})
	}

	return table.WithLastColumnBelow(width) + "  " + coverage
}

// describe returns what an entry says, such as: spec.image: a -> b (reason: CHG-101).
func describe(entry v1alpha1.JournalEntry) string {
	what := entry.New

	switch {
	case entry.Kind == v1alpha1.JournalControl:
		what = cmp.Or(entry.New, "off")
	case entry.Kind == v1alpha1.JournalSpec && entry.Old == entry.New:
		what = "changed " + entry.New
	case entry.Kind == v1alpha1.JournalSpec:
		what = cmp.Or(entry.Old, "(not set)") + " -> " + cmp.Or(entry.New, "(not set)")
	}

	if entry.Reason != "" {
		what += " (reason: " + entry.Reason + ")"
	}

	return entry.Subject + ": " + what
}
