package status

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// restoreShownFor is how long a finished restore of the server is shown without -v.
const restoreShownFor = 24 * time.Hour

// printRestore prints the progress or the result of spec.restoreFrom. What is in its way is among the problems.
func (t *textPrinter) printRestore(r *v1alpha1.ServerRestoreStatus) {
	if r == nil || (r.CompletedAt != nil && t.options.Now.Sub(r.CompletedAt.Time) > restoreShownFor && t.options.Verbose == 0) {
		return
	}

	row := func(label, text string) { t.printHanging(fmt.Sprintf("  %-18s  ", label), 22, text) }
	if r.Archive == "" {
		if r.Reason == v1alpha1.ReasonRestoringServer || r.Phase == v1alpha1.ServerRestoreSkipped {
			t.startSection("Restore")
			row("State", r.Message)
		}

		return
	}

	t.startSection("Restore")
	row("From", "archive "+r.Archive+", as of "+backups.InZone(r.RestoredTo, t.options.Now))

	progress := backups.RestoreProgress(r)
	if r.Phase == v1alpha1.ServerRestoreJoining {
		progress += " · joining the group"
	}

	if v1alpha1.Following(nil, r) {
		progress = fmt.Sprintf(
			"%d of %s following %s",
			r.RestoredDatabases,
			humanize.Count(int(r.TotalDatabases), "database"),
			cmp.Or(r.Standby.Source, "the archive"),
		)
	}

	row("Progress", progress)

	if s := r.Standby; s != nil && s.Request != "" {
		row("Cutover", s.Request+": "+
			backups.Printable(cmp.Or(s.Waiting, "the standby has the last backups; to open it, run the cutover again")))
	}

	for _, d := range r.Databases {
		switch name := backups.Printable(d.Name); backup.DatabaseState(d.State) {
		case backup.DatabaseFailed:
			row("Not restored", name+": "+backups.Printable(d.Message))
		case backup.DatabaseRestoring:
			row("In progress", name+": "+backups.Printable(d.Message))
		case backup.DatabaseRestored, backup.DatabaseWaiting:
			if d.Message != "" {
				row("Waiting", name+": "+backups.Printable(d.Message))
			}
		}
	}

	for _, note := range r.Notes {
		row("Note", backups.Printable(note))
	}
}
