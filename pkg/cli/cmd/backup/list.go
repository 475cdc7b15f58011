package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

type listOptions struct {
	change.Call
	access   backups.Access
	database string
}

// newListCommand returns the command `backup list`.
func newListCommand(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &listOptions{Call: change.Call{Factory: f, Streams: s, Flags: change.Flags{Output: ui.NewOutput()}}}
	cmd := &cobra.Command{
		Use:   "list NAME",
		Short: "Show to which times each database can be restored",
		Long: `Show to which times each database of a group or instance can be restored, with the holes in between, and the named backups.

An instance manager reads the store for you. With --store, the plugin reads it from this machine and needs no
cluster: it lists every archive in the store, or the one that you name in the place of NAME. An archive is the
folder with the backups of one group or instance.

` + backups.AccessHelp,
		Example: fmt.Sprintf(`  %[1]s backup list demo

  # when the cluster is gone
  %[1]s backup list --store s3://sql-backups/prod

  # one archive on your own S3 server
  %[1]s backup list --store s3://sql-backups/prod --endpoint https://s3.example.com:9000 demo-k3v9x2`, f.Name()),
		Args: func(cmd *cobra.Command, args []string) error {
			if o.access.Given() {
				return arguments.Between(0, 1, "archive")(cmd, args)
			}

			return arguments.Between(1, 1, "group or instance name; or use --store")(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				o.Name = args[0]
			}

			return o.run(cmd.Context())
		},
	}
	o.Output.AddTo(cmd)
	o.access.AddTo(cmd)
	cmd.Flags().StringVarP(&o.database, "database", "d", "",
		"Show only the database with exactly this name, and all of its history")
	cmd.Flags().BoolVarP(&o.Verbose, "verbose", "v", false, "Show each database, also those that are alike")

	return cmd
}

// run reads the backups and prints them. It fails after printing if an archive cannot be read.
func (o *listOptions) run(ctx context.Context) error {
	if err := o.Output.Validate(); err != nil {
		return err
	}

	read := o.readFromServer
	if o.access.Given() {
		read = o.readFromStore
	}

	progress := ui.NewProgress(o.Streams, o.Factory.Clock(), !o.Streams.StderrTTY)
	list, err := read(ctx, progress)
	progress.Stop()

	if err != nil {
		return err
	}

	list.isUnfolded = o.Verbose
	list.isOfOneDatabase = o.database != ""
	if list.isOfOneDatabase && !list.hasDatabases() && list.countUnreadable() == 0 {
		return exit.Errorf(exit.NotFound, "leave out --database to see the names",
			"%s has no backups of a database %s", list.Store, backups.Printable(o.database))
	}

	if err := o.printListing(list); err != nil {
		return err
	}

	if n := list.countUnreadable(); n > 0 {
		return exit.Errorf(exit.Unexpected, "", "the list is incomplete: cannot read %s", humanize.Count(n, "archive"))
	}

	return nil
}

// printListing prints the list of backups in the format that -o selects.
func (o *listOptions) printListing(list listing) error {
	if o.Output.IsText() {
		_, err := io.WriteString(o.Streams.Out,
			o.Streams.Plain(list.formatText(o.Factory.Clock().Now(), o.Streams.Width)))

		return err
	}

	var names []string
	for _, listed := range list.Archives {
		names = append(names, listed.Archive)
	}

	const compact = false

	return o.Output.Write(o.Streams.Out, list, compact, names...)
}

// readFromServer lists the backups of a group or instance by asking its instance managers or, while its servers are
// kept down, its store.
func (o *listOptions) readFromServer(ctx context.Context, progress *ui.Progress) (listing, error) {
	if err := o.LoadAny(ctx); err != nil {
		return listing{}, err
	}

	if err := backups.CheckManaged(&o.Call); err != nil {
		return listing{}, err
	}

	progress.Step("reading the backups of %s", o.Name)

	readTimeline := backups.Timeline
	if o.ReportedLifecycle().KeepsServersDown() {
		readTimeline = backups.TimelineWhileDown
	}

	timeline, err := readTimeline(ctx, &o.Call, o.database)
	if err != nil {
		return listing{}, err
	}

	server := backups.Of(&o.Call)

	list := newListing(backups.Describe(server.Spec.Backup.Store))
	list.Archives = append(list.Archives, listedArchive{
		Archive:   timeline.Archive,
		Namespace: o.Namespace,
		Name:      o.Name,
		Unusable:  append([]string{}, timeline.Unusable...),
		Databases: databasesOf(timeline, o.database, server.Retention(o.Factory.Clock().Now())),
		Named:     namedBackupsOf(timeline, o.database),
		absent:    timeline.Absent,
	})
	for i, database := range list.Archives[0].Databases {
		list.Archives[0].Databases[i].RestoreSeconds = backups.RestoreSeconds(&server.Tests, database.Name)
	}

	for _, problem := range o.findDroppedCertificateProblems(ctx, server) {
		progress.Warn("%s; %s", backups.Printable(problem.Message), backups.Printable(problem.Remedy))
	}

	list.EarlierArchives = append(list.EarlierArchives, server.Status.EarlierArchives...)
	if len(list.EarlierArchives) > 0 {
		progress.Warn("earlier times are in other archives; to list the newest: %s",
			backups.ListCommand(o.Factory.Program(), server.Spec.Backup.Store, list.EarlierArchives[0]))
	}

	return list, nil
}

// readFromStore lists the backups by reading the store from this machine, without a cluster. It reads the archive that
// the user has named, or else all archives.
func (o *listOptions) readFromStore(ctx context.Context, progress *ui.Progress) (listing, error) {
	spec, opened, err := openStore(&o.access, o.Name)
	if err != nil {
		return listing{}, err
	}

	list := newListing(backups.Describe(spec))
	ids := []string{o.Name}
	if o.Name == "" {
		progress.Step("listing the archives in %s", list.Store)

		all, err := archive.List(ctx, opened)
		if err != nil {
			return list, backups.Explain(err)
		}

		if len(all) == 0 {
			return list, exit.Errorf(exit.NotFound,
				"the URL must end with the prefix of spec.backup.store, without the archive",
				"there is no archive in %s", list.Store)
		}

		ids = nil
		for _, entry := range all {
			ids = append(ids, entry.ID)
		}
	}

	for _, id := range ids {
		progress.Step("reading archive %s", id)

		entry, err := o.readArchive(ctx, opened, id)
		if _, hasNewerFormat := errors.AsType[*archive.NewerFormat](err); hasNewerFormat {
			entry.Error = err.Error() // The other archives are still listed.
		} else if store.ReasonOf(err) == store.ReasonNotFound {
			return list, backups.Explain(cmp.Or(refuseServerName(ctx, opened, id), err))
		} else if err != nil {
			return list, backups.Explain(err)
		} else if entry.Name == "" {
			entry.Unusable = slices.Insert(
				entry.Unusable,
				0,
				"cannot use "+id+"/archive.json, which says whose archive "+
					"this is: it is missing, damaged or in an archive tier",
			)
		}

		list.Archives = append(list.Archives, entry)
	}

	return list, nil
}

// readArchive returns the databases and named backups of one archive. With an error, the result still
// names the archive.
func (o *listOptions) readArchive(ctx context.Context, opened store.Store, id string) (listedArchive, error) {
	listed := listedArchive{Archive: id, Unusable: []string{}, Databases: []listedDatabase{}, Named: []backup.Named{}}
	source, err := archive.Open(ctx, opened, id)
	if err != nil {
		return listed, err
	}

	listed.Namespace = source.Info().Namespace
	listed.Name = source.Info().Name

	contents, problems, err := source.Listing(ctx, o.database)

	listed.Databases = databasesOf(contents, o.database, backups.UnknownRetention(o.Factory.Clock().Now()))
	listed.Named = namedBackupsOf(contents, o.database)
	listed.Unusable = archive.DescribeProblems(problems)

	return listed, err
}

// refuseServerName helps a user who has typed the name of a server where the ID of an archive is expected. If the store
// has archives of a server with that name, it returns an error that lists them.
func refuseServerName(ctx context.Context, opened store.Store, name string) error {
	all, err := archive.List(ctx, opened)
	var archivesOfServer []string
	for _, entry := range all {
		if entry.Name == name {
			archivesOfServer = append(archivesOfServer,
				fmt.Sprintf("%s (%s)", entry.ID, backups.Printable(entry.Namespace+"/"+entry.Name)))
		}
	}

	if len(archivesOfServer) == 0 {
		return err
	}

	return exit.Errorf(exit.NotFound, "name one of its archives: "+strings.Join(archivesOfServer, ", "),
		"%s is the name of a server, not of an archive", name)
}
