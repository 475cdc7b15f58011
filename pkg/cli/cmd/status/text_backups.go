package status

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxBackupNotes is how many remarks about the backups are shown without -v.
const maxBackupNotes = 3

// printBackups prints the summary's rows about backups. There are none if nothing is known.
func (t *textPrinter) printBackups(state status.Backups, serverName string) {
	label := "Backups"
	for _, row := range t.backupRows(state, serverName) {
		t.printWrappedRow(label, row)
		label = ""
	}
}

// printEncryption prints the state of the encryption in one row, if the spec declares any. If it is blocked, the row
// points to the diagnosis, which has the cause.
func (t *textPrinter) printEncryption(encryption *status.Encryption) {
	if encryption == nil {
		return
	}

	textByState := map[string]string{
		status.Encrypted:         encryption.Message,
		status.Encrypting:        "in progress: " + encryption.Message,
		status.EncryptionUnknown: "unknown: " + encryption.Message,
		status.EncryptionBlocked: "blocked; see above",
	}
	t.printWrappedRow("Encryption", textByState[encryption.State])
}

// printWithHangingIndent prints a label followed by a text that wraps at the terminal's width. The further lines are
// indented by indent columns, so that they line up behind the label.
func (t *textPrinter) printWithHangingIndent(label string, indent int, text string) {
	text = iostreams.EscapeText(text)
	for part := range strings.SplitSeq(
		iostreams.Wrap(text, max(t.options.Width-indent, 0), t.options.Self.TrailingFlags()), "\n",
	) {
		t.printLine("%s%s", label, strings.TrimLeft(part, " "))
		label = strings.Repeat(" ", indent)
	}
}

// backupRows returns the lines about backups for the summary. The first says to which time the server can be restored.
// The others follow only if the operator takes the backups.
func (t *textPrinter) backupRows(state status.Backups, serverName string) []string {
	rows := []string{backups.Restorable(state, t.options.Now)}
	if rows[0] == "" {
		return nil
	}

	if state.Mode == v1alpha1.BackupDiscardLog || state.Mode == v1alpha1.BackupExternal {
		return rows
	}

	rows = append(rows, backups.Exceptions(state, t.options.Now)...)
	if state.Store != "" {
		rows = append(rows, "in "+state.Store)
	}

	rows = append(rows, backups.KeepLines(state.Keep)...)

	for _, running := range state.Running {
		rows = append(rows,
			fmt.Sprintf("in progress on %s: %s, %s %d%%",
				running.Replica, backups.Printable(running.Database), running.Step, running.Percent))
	}

	if state.SpoolFiles > 0 && (len(state.Problems) > 0 || t.options.Verbose > 0) {
		rows = append(rows, describeSpool(state))
	}

	if len(state.NotChecked) > 0 && state.Message == "" {
		rows = append(rows, "not checked: databases outside the group on "+strings.Join(state.NotChecked, ", "))
	}

	rows = append(rows, backups.ProofLines(state.RestoreTest, t.options.Now)...)
	if t.options.Verbose > 0 && state.Archive != "" {
		rows = append(rows, "archive "+state.Archive)
	}

	if state.RecoveryKeySaved != nil && !*state.RecoveryKeySaved {
		rows = append(rows, "the recovery key is not saved yet; to print it:",
			t.options.Self.Command("backup key", serverName))
	}

	return rows
}

// printRestorable prints the possible loss and the restorable time of each database, for -v.
func (t *textPrinter) printRestorable(state status.Backups) {
	if len(state.Restorable) == 0 {
		return
	}

	table := ui.Table{Header: []string{"DATABASE", "POSSIBLE LOSS", "RESTORABLE"}}
	for _, database := range state.Restorable {
		table.Rows = append(table.Rows, backups.RestorableRow(database, state, t.options.Now))
	}

	t.startSection("Backups by database")
	t.buffer.WriteString(table.String())
}

func describeSpool(state status.Backups) string {
	return fmt.Sprintf("not in the store yet: %s (%s)",
		humanize.Count(state.SpoolFiles, "backup"), humanize.Size(state.SpoolBytes))
}

// printCostOfFailingBackups prints how far a restore reaches and which backups wait, for a screen without a summary.
func (t *textPrinter) printCostOfFailingBackups(state status.Backups, found diagnosis.Diagnosis) {
	isOfBackups := func(f diagnosis.Finding) bool { return f.Topic == diagnosis.TopicBackups }

	reach := backups.Restorable(state, t.options.Now)
	isClosed := func(database backup.Restorable) bool { return database.State != "" && !database.IsLeftOut() }

	if isAtRisk := hasFinding(found, isOfBackups) ||
		slices.ContainsFunc(state.Restorable, isClosed); reach == "" ||
		!isAtRisk {
		return
	}

	t.startSection("Backups")

	for _, line := range append([]string{reach}, backups.Exceptions(state, t.options.Now)...) {
		t.printWithHangingIndent("  ", len("  "), line)
	}

	if state.SpoolFiles > 0 {
		t.printLine("  %s", describeSpool(state))
	}
}

// printBackupNotes prints the remarks about backups that the diagnosis lacks. That has the failures, and the databases
// that are not online.
func (t *textPrinter) printBackupNotes(state status.Backups, found diagnosis.Diagnosis) {
	const indent = "           "

	notes := slices.DeleteFunc(slices.Clone(state.Problems), func(note status.BackupProblem) bool {
		isOfSameDatabase := func(f diagnosis.Finding) bool { return f.Database == note.Database }
		repeatsCause := slices.ContainsFunc(diagnosis.CausesOfBackupProblem(note.Reason), found.Has)

		return state.IsFailure(note) || repeatsCause ||
			(note.Reason == rules.ReasonNotOnline && hasFinding(found, isOfSameDatabase))
	})

	shown := notes
	if t.options.Verbose == 0 {
		shown = shown[:min(len(shown), maxBackupNotes)]
	}

	for i, note := range shown {
		if i == 0 {
			t.printLine("")
		}

		t.printWithHangingIndent("· Backups  ", len(indent), backups.ProblemText(note, t.options.Now))

		if note.Remedy != "" && (i == 0 || note.Remedy != shown[i-1].Remedy) {
			t.printWithHangingIndent(indent+"fix  ", len(indent+"fix  "), note.Remedy)
		}
	}

	// MoreProblems counts those that the instance managers have left out of their reports, which -v cannot show.
	if hidden := len(notes) - len(shown) + state.MoreProblems; hidden > 0 {
		t.printLine("· Backups  and %d more", hidden)
	}
}
