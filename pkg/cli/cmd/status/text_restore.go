package status

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// restoreShownFor is how long a finished restore of the server is shown without -v.
const restoreShownFor = 24 * time.Hour

// printRestore prints the progress or the result of restoring a server from an archive (spec.restoreFrom), which
// includes a standby. A restore that finished long ago is shown only with -v.
func (t *textPrinter) printRestore(restore *v1alpha1.ServerRestoreStatus) {
	if restore == nil {
		return
	}

	finishedLongAgo := restore.CompletedAt != nil && t.options.Now.Sub(restore.CompletedAt.Time) > restoreShownFor
	isOrdinaryStart := restore.Reason == v1alpha1.ReasonNothingToRestore

	if (finishedLongAgo || isOrdinaryStart) && t.options.Verbose == 0 {
		return
	}

	// Until a restore has begun, there is only a message to show.
	if restore.Archive == "" || (restore.Rebuild && restore.StartedAt == nil) {
		if restore.Reason == v1alpha1.ReasonRestoringServer || restore.Phase == v1alpha1.ServerRestoreSkipped {
			t.startSection("Restore")
			t.printWrappedRow("State", restore.Message)
		}

		return
	}

	t.startSection("Restore")
	t.printWrappedRow("From", "archive "+restore.Archive+", as of "+backups.RestoredTo(restore, t.options.Now))

	progress := backups.RestoreProgress(restore)
	if restore.Phase == v1alpha1.ServerRestoreJoining {
		progress += " · joining the group"
	}

	if v1alpha1.Following(nil, restore) { // a standby before its cutover; the status tells that without the spec
		progress = fmt.Sprintf(
			"%d of %s following %s",
			restore.RestoredDatabases,
			humanize.Count(int(restore.TotalDatabases), "database"),
			cmp.Or(restore.Standby.Source, "the archive"),
		)
	}

	t.printWrappedRow("Progress", progress)

	if standby := restore.Standby; standby != nil && standby.Request != "" {
		t.printWrappedRow("Cutover", standby.Request+": "+
			backups.Printable(cmp.Or(standby.Waiting, "the standby has the last backups")))
	}

	t.printUnfinishedDatabases(restore)

	for _, note := range restore.Notes {
		t.printWrappedRow("Note", backups.Printable(note))
	}
}

// printUnfinishedDatabases prints a row for each database of a restore that has failed, is being restored, or waits for
// a reason that the operator names.
func (t *textPrinter) printUnfinishedDatabases(restore *v1alpha1.ServerRestoreStatus) {
	for _, database := range restore.Databases {
		switch name := backups.Printable(database.Name); backup.DatabaseState(database.State) {
		case backup.DatabaseFailed:
			inOneLine := strings.ReplaceAll(database.Message, "\n", "; ")
			t.printWrappedRow("Not restored", name+": "+backups.Printable(inOneLine))
		case backup.DatabaseRestoring:
			t.printWrappedRow("In progress", name+": "+backups.Printable(database.Message))
		case backup.DatabaseRestored, backup.DatabaseWaiting:
			if database.Message != "" {
				t.printWrappedRow("Waiting", name+": "+backups.Printable(database.Message))
			}
		}
	}
}
