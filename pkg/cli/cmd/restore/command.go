// Package restore is `kubectl mssql restore`: bring one database back from the backups.
// The command writes a SQLServerDatabase, and the operator performs the restore. Begin reading at runRestore.
package restore

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/complete"
)

// options holds the arguments and flags of one call of the command.
type options struct {
	change.Call
	database, at, newName, archive, backup string
	replace                                bool
}

// New returns the restore command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &options{Call: change.Call{Factory: f, Streams: s, Verb: "restore"}}
	cmd := &cobra.Command{
		Use:   "restore NAME",
		Short: "Restore a database from the backups, to a point in time",
		Long: `Restore one database from the backups that the operator has taken. Without --replace, no existing database is changed.

If the database still exists, the result is a copy beside it, under a new name: on the primary only, in SIMPLE recovery and
without backups. If it was dropped, it comes back under its own name, joins the group and is backed up again. The copies
that it has left on the secondaries are dropped after the restore, if you confirm that by typing its name.

With --replace it takes the place of the live database, which loses all later commits. The old one stays, read-only, under
another name. You confirm that by typing the name of the database. A database that is SUSPECT or RECOVERY_PENDING comes
back with all its commits if the tail of its log can be backed up. It is dropped, and its files are kept.

The plan is shown and checked before anything is created. Ctrl-C leaves the restore running; the same command follows it again.`,
		Example: fmt.Sprintf(`  # A copy of orders as it was ten minutes ago
  %[1]s restore demo --database orders --at '10m ago'

  # To a time in your terminal's zone, under a name of your choice
  %[1]s restore demo --database orders --at '2026-12-17 14:00' --new-name orders_1400

  # Bring back a database that was dropped
  %[1]s restore demo --database orders

  # Put orders back to how it was ten minutes ago
  %[1]s restore demo --database orders --at '10m ago' --replace

  # Put orders back to a named backup
  %[1]s restore demo --database orders --backup before-migration --replace

  # See the plan only
  %[1]s restore demo --database orders --at 2026-12-17T14:00:00Z --dry-run`, f.Name()),
		Args: arguments.Between(1, 1, "group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := cmp.Or(
				backups.CheckNotEmpty(cmd, "at"), backups.CheckBackupFlag(cmd, "backup", "at"),
			); err != nil {
				return err
			}

			o.Name = args[0]

			return o.Do(cmd.Context(), &change.Result{}, o.run)
		},
	}
	o.AddTo(cmd, 0)
	flags := cmd.Flags()
	flags.StringVarP(&o.database, "database", "d", "",
		"Database to restore, by the name that it had at that time (required)")
	flags.StringVar(&o.at, "at", "",
		"Moment to restore to: '2026-12-17 14:00' or '14:00' in your terminal's zone, RFC 3339, or '10m ago'; "+
			"the latest by default")
	flags.StringVar(&o.newName, "new-name", "",
		"Name of the restored database; by default its own if that is free, else its own with the time")
	flags.StringVar(&o.archive, "archive", "",
		"Earlier archive of this server to restore from; the current one by default")
	flags.StringVar(&o.backup, "backup", "", "Named backup to restore, in the place of a moment")
	flags.BoolVar(&o.replace, "replace", false,
		"Put the restored database in the place of the live one, which stays read-only under another name")
	complete.Flag(cmd, "at", "latest")
	complete.Flag(cmd, "new-name")
	complete.Flag(cmd, "backup")
	complete.Backups(cmd, f)

	return cmd
}
