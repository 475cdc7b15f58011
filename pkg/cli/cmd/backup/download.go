package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/download"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/complete"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const continueHint = "run the same command again: it continues where it stopped"

type downloadOptions struct {
	change.Call
	access        backups.Access
	request       download.Request
	to            string
	quiet, dryRun bool
	// keyFile is --recovery-key-file, and keyFromFile its content or nil.
	keyFile     string
	keyFromFile serverset.Key
}

// newDownloadCommand returns the command `backup download`.
func newDownloadCommand(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &downloadOptions{Call: change.Call{Factory: f, Streams: s, Flags: change.Flags{Output: ui.NewOutput()}}}
	cmd := &cobra.Command{
		Use:   "download NAME",
		Short: "Save the backups of a database as files, for any SQL Server",
		Long: `Save the backups that lead to one moment of a database in a new or empty folder, with a restore.sql for any SQL Server.
If it is interrupted, the same command continues with the same moment.

It reads only the store, with the keys in the server's Secret. A store inside the cluster is reached through a
port-forward. With --store it needs no cluster: name an archive in the place of NAME.
The backups of master and msdb need the recovery key, from the server's Secret or from --recovery-key-file.

` + backups.AccessHelp,
		Example: fmt.Sprintf(`  %[1]s backup download demo --database orders --to ./orders

  # as it was ten minutes ago
  %[1]s backup download demo --database orders --at '10m ago' --to ./orders

  # with your own keys, or when the cluster is gone
  %[1]s backup download demo-k3v9x2 --store s3://sql-backups/prod --database orders --to ./orders`, f.Name()),
		Args: arguments.Between(1, 1, "group or instance; with --store, archive"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]

			if err := o.checkFlags(cmd); err != nil {
				return err
			}

			err := o.run(cmd.Context())
			if err != nil && errors.Is(cmd.Context().Err(), context.Canceled) {
				return exit.Errorf(exit.Interrupted, continueHint, "interrupted; the download is not complete")
			}

			return explainDownloadError(err)
		},
	}
	o.Output.AddTo(cmd)
	o.access.AddTo(cmd)
	flags := cmd.Flags()
	flags.StringVarP(&o.request.Database, "database", "d", "",
		"Database to download, by the name that it had at that time (required)")
	flags.StringVar(&o.to, "to", "", "New or empty folder for the files (required)")
	flags.StringVar(&o.request.At, "at", "",
		"Moment to reach: '2026-12-17 14:00' or '14:00' in your terminal's zone, RFC 3339, or '10m ago'; "+
			"by default the end of the backups")
	flags.StringVar(&o.request.Backup, "backup", "", "Named backup to download, in the place of a moment")
	flags.StringVar(&o.request.Replica, "replica", "",
		"Replica whose database to download, if several had one of that name outside the group, such as msdb")
	flags.StringVar(&o.request.Archive, "archive", "", "Earlier archive of this server; the current one by default")
	flags.StringVar(&o.keyFile, "recovery-key-file", "",
		"File with the recovery key, for master and msdb; by default the key in the server's Secret")
	flags.BoolVarP(&o.quiet, "quiet", "q", false, "Suppress progress output")
	flags.BoolVar(&o.dryRun, "dry-run", false, "Show what would be downloaded; write nothing")

	complete.Flag(cmd, "at", "latest")
	complete.Flag(cmd, "backup")
	complete.Backups(cmd, f)
	_ = cmd.MarkFlagDirname("to")
	_ = cmd.RegisterFlagCompletionFunc("to", cobra.FixedCompletions(nil, cobra.ShellCompDirectiveFilterDirs))

	return cmd
}

func (o *downloadOptions) checkFlags(cmd *cobra.Command) error {
	switch {
	case o.request.Database == "":
		return exit.Errorf(exit.Usage, o.listCommand(o.Name)+" shows the names",
			"--database must name the database to download")
	case o.to == "":
		return exit.Errorf(exit.Usage, "add --to with a new or empty folder", "--to must name the folder for the files")
	case o.request.Archive != "" && o.access.Given():
		return exit.Errorf(exit.Usage, "name the archive in the place of NAME",
			"--archive must not be combined with --store")
	case cmd.Flags().Changed("archive") && archive.CheckID(o.request.Archive) != nil:
		return exit.Errorf(exit.Usage, o.listCommand("")+" shows the archives",
			"--archive must be a name such as demo-k3v9x2, got %q", o.request.Archive)
	}

	return cmp.Or(o.Output.Validate(), backups.CheckNotEmpty(cmd, "at"),
		backups.CheckBackupFlag(cmd, "backup", "at", "replica"))
}

// run plans the download, or takes the plan of an incomplete one, and fills the folder.
func (o *downloadOptions) run(ctx context.Context) error {
	moment, err := backups.ParseTime("--at", o.request.At, o.Factory.Clock().Now())
	if err != nil {
		return err
	}

	if o.keyFile != "" {
		if o.keyFromFile, err = backups.ReadKeyFile(o.keyFile); err != nil {
			return err
		}
	}

	folder, err := download.OpenFolder(o.to)
	if err != nil {
		return err
	}

	progress := ui.NewProgress(o.Streams, o.Factory.Clock(), o.quiet)
	defer progress.Stop()

	progress.Spin("reading the backups of " + o.Name)

	source, opened, err := o.openArchive(ctx)
	if err != nil {
		return err
	}

	o.request.Archive = source.Info().ID

	planned, err := folder.Incomplete(ctx, o.request)
	if err != nil {
		return err
	}

	if planned != nil {
		progress.Warn("%s has a damaged or interrupted download, whose moment stays: %s", o.to,
			humanize.ExactIn(planned.Until(), o.localZone()))
	} else if planned, err = o.planDownload(ctx, source, moment, progress); err != nil {
		return err
	}

	if err := folder.CheckFreeFor(planned); err != nil {
		return err
	}

	if folder.Key, err = o.findKey(ctx, planned.Recipient()); err != nil {
		return err
	}

	if folder.HasChangedScript() {
		progress.Warn("%s was changed or moved, and stays unchecked; for a new one, delete it and run this again",
			download.ScriptName)
	}

	if !o.dryRun {
		if err := folder.Fetch(ctx, opened, planned, o.showPercent(progress, planned)); err != nil {
			return explainFetchError(err)
		}
	}

	progress.Stop()

	return o.printDownload(planned, progress)
}

// showPercent returns the function that shows how far a download is: continuously on a terminal, and else in tenths.
func (o *downloadOptions) showPercent(progress *ui.Progress, planned *download.Download) store.Progress {
	total := planned.Plan.Bytes()
	what := "downloading " + describeFiles(planned)

	return func(done int64) {
		percent := done * 100 / max(total, 1)
		if !o.Streams.StderrTTY {
			percent -= percent % 10
		}

		progress.Step("%s: %d%%", what, percent)
	}
}

func describeFiles(planned *download.Download) string {
	return humanize.Count(len(planned.Files()), "file") + " with " + humanize.Size(planned.Plan.Bytes())
}

// explainFetchError adds the next step to those failures of the store for which a download has its own.
func explainFetchError(err error) error {
	switch store.ReasonOf(err) {
	case store.ReasonNotFound:
		return exit.With(exit.NotFound, "the retention may have deleted it; start again in a new folder", err)
	case store.ReasonUnreachable, store.ReasonTimeout, store.ReasonUnavailable:
		return exit.With(exit.Unexpected, continueHint, err)
	default:
		return err
	}
}

// explainDownloadError adds the exit code and the next step to an error of the folder or the store.
func explainDownloadError(err error) error {
	if _, isExplained := errors.AsType[*exit.Error](err); isExplained {
		return err
	}

	if occupied, ok := errors.AsType[*download.OccupiedError](err); ok {
		return exit.With(exit.Refused, occupied.Remedy, err)
	}

	if _, isOfThisMachine := errors.AsType[*fs.PathError](err); isOfThisMachine {
		return exit.With(exit.Unexpected, "check the free space and your rights there; the same command then continues",
			fmt.Errorf("cannot save the download: %w", err))
	}

	return backups.Explain(err)
}
