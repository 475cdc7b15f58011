package status

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxBackupProblems is how many problems of the backups are shown without -v.
const maxBackupProblems = 3

// printBackups prints the rows of the summary. There are none if nothing is known, as with an older operator.
func (t *textPrinter) printBackups(b status.Backups, name string) {
	label := "Backups"
	for _, row := range t.backupRows(b, name) {
		t.printHanging(fmt.Sprintf("  %-18s  ", label), 22, row)
		label = ""
	}
}

// printEncryption prints one row. The cause of a block is among the problems.
func (t *textPrinter) printEncryption(e *status.Encryption) {
	if e != nil {
		t.printHanging(fmt.Sprintf("  %-18s  ", "Encryption"), 22, map[string]string{
			status.Encrypted:         e.Message,
			status.Encrypting:        "in progress: " + e.Message,
			status.EncryptionUnknown: "unknown: " + e.Message,
			status.EncryptionBlocked: "blocked; see Problems",
		}[e.State])
	}
}

// printHanging prints a text after a label that takes indent columns, and continues a long text below its own start.
func (t *textPrinter) printHanging(label string, indent int, text string) {
	text = iostreams.EscapeText(text)
	for part := range strings.SplitSeq(iostreams.Wrap(text, max(t.options.Width-indent, 0), t.options.Self.Place()), "\n") {
		t.printLine("%s%s", label, strings.TrimLeft(part, " "))
		label = strings.Repeat(" ", indent)
	}
}

func (t *textPrinter) backupRows(b status.Backups, name string) []string {
	rows := []string{backups.Restorable(b, t.options.Now)}
	if rows[0] == "" {
		return nil
	}

	if b.Mode == v1alpha1.BackupDiscardLog || b.Mode == v1alpha1.BackupExternal {
		return rows
	}

	switch {
	case b.Store == "":
	case t.options.isWide():
		rows[0] += " · in " + b.Store
	default:
		rows = append(rows, "in "+b.Store)
	}

	for _, r := range b.Running {
		rows = append(rows,
			fmt.Sprintf("in progress on %s: %s, %s %d%%", r.Replica, backups.Printable(r.Database), r.Step, r.Percent))
	}

	if b.SpoolFiles > 0 && (len(b.Problems) > 0 || t.options.Verbose > 0) {
		rows = append(rows, fmt.Sprintf("not in the store yet: %s (%s)",
			humanize.Count(b.SpoolFiles, "backup"), humanize.Size(b.SpoolBytes)))
	}

	if len(b.NotChecked) > 0 && b.Message == "" {
		rows = append(rows, "not checked: databases outside the group on "+strings.Join(b.NotChecked, ", "))
	}

	rows = append(rows, backups.ProofLines(b.RestoreTest, t.options.Now)...)
	if t.options.Verbose > 0 && b.Archive != "" {
		rows = append(rows, "archive "+b.Archive)
	}

	if b.RecoveryKeySaved != nil && !*b.RecoveryKeySaved {
		rows = append(rows, "the recovery key is not saved yet; to print it:", t.options.Self.Command("backup key", name))
	}

	return rows
}

// printBackupProblems prints what is wrong with the backups, what that means for the applications, and what to do.
func (t *textPrinter) printBackupProblems(b status.Backups, writable bool) {
	const below = "           "

	shown := b.Problems
	if t.options.Verbose == 0 {
		shown = shown[:min(len(shown), maxBackupProblems)]
	}

	// The next try is that of the store, which no conflict waits for.
	retried := slices.IndexFunc(shown, func(p status.BackupProblem) bool {
		return p.Severity != backup.SeverityConflict
	})
	for i, p := range shown {
		mark := "·"
		if p.Serious() {
			mark = t.applyStyle(iostreams.StyleYellow, "!")
		}

		if i == 0 {
			t.printLine("")
		}

		t.printHanging(mark+" Backups  ", len(below), backups.ProblemText(p, t.options.Now))

		fix := p.Remedy
		if i > 0 && fix == shown[i-1].Remedy {
			fix = ""
		}

		if i == retried && b.NextTry != nil && b.NextTry.After(t.options.Now) {
			fix = backups.Clauses(fix, "next try in "+humanize.Age(b.NextTry.Sub(t.options.Now)))
		}

		if effect := backups.Effect(p, writable && i == 0, t.options.Now); effect != "" {
			t.printHanging(below, len(below), effect)
		}

		if fix != "" {
			t.printHanging(below+"fix  ", len(below+"fix  "), fix)
		}
	}

	switch hidden := len(b.Problems) - len(shown); {
	case hidden > 0:
		t.printLine(below+"and %d more; -v shows more of them", hidden+b.MoreProblems)
	case b.MoreProblems > 0:
		t.printLine(below+"and %d more", b.MoreProblems)
	}
}
