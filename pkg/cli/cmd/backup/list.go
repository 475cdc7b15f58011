package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

type listOptions struct {
	change.Call
	access   backups.Access
	database string
}

func newList(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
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
	cmd.Flags().StringVar(&o.database, "database", "",
		"Show only the database with exactly this name, and all of its history")
	arguments.Once(cmd.Flags(), "database")

	return cmd
}

func (o *listOptions) run(ctx context.Context) error {
	if err := o.Output.Validate(); err != nil {
		return err
	}

	read := o.readFromServer
	if o.access.Given() {
		read = o.readFromStore
	}

	progress := ui.NewProgress(o.Streams, o.Factory.Clock(), !o.Streams.StderrTTY)
	l, err := read(ctx, progress)
	progress.Stop()

	if err != nil {
		return err
	}

	if o.database != "" && !l.hasDatabases() && l.countUnreadable() == 0 {
		return exit.Errorf(exit.NotFound, "leave out --database to see the names",
			"%s has no backups of a database %s", l.Store, backups.Printable(o.database))
	}

	if err := o.printListing(l); err != nil {
		return err
	}

	if n := l.countUnreadable(); n > 0 {
		return exit.Errorf(exit.Unexpected, "", "the list is incomplete: cannot read %s", humanize.Count(n, "archive"))
	}

	return nil
}

func (o *listOptions) printListing(l listing) error {
	if o.Output.Text() {
		_, err := io.WriteString(o.Streams.Out, o.Streams.Plain(l.formatText(o.Factory.Clock().Now(), o.Streams.Width)))
		return err
	}

	var names []string
	for _, a := range l.Archives {
		names = append(names, a.Archive)
	}

	return o.Output.Write(o.Streams.Out, l, false, names...)
}

// readFromServer asks the instance managers of a group or an instance.
func (o *listOptions) readFromServer(ctx context.Context, progress *ui.Progress) (listing, error) {
	if err := o.LoadAny(ctx); err != nil {
		return listing{}, err
	}

	if err := backups.Managed(&o.Call); err != nil {
		return listing{}, err
	}

	progress.Step("reading the backups of %s", o.Name)

	t, err := backups.Timeline(ctx, &o.Call, o.database)
	if err != nil {
		return listing{}, err
	}

	s := backups.Of(&o.Call)

	l := newListing(backups.Describe(s.Spec.Backup.Store))
	l.Archives = append(l.Archives, listedArchive{
		Archive:   t.Archive,
		Namespace: o.Namespace,
		Name:      o.Name,
		Unusable:  []string{},
		Databases: databasesOf(t.Timeline, o.database),
		Named:     namedBackupsOf(t, o.database),
	})
	for i, d := range l.Archives[0].Databases {
		l.Archives[0].Databases[i].RestoreSeconds = backups.RestoreSeconds(&s.Tests, d.Name)
	}

	for _, problem := range o.droppedCertificates(ctx, s) {
		progress.Warn("%s; %s", backups.Printable(problem.Message), backups.Printable(problem.Remedy))
	}

	l.EarlierArchives = append(l.EarlierArchives, s.Status.EarlierArchives...)
	if len(l.EarlierArchives) > 0 {
		progress.Warn("earlier times are in other archives; to list the newest: %s",
			backups.ListCommand(o.Factory.Program(), s.Spec.Backup.Store, l.EarlierArchives[0]))
	}

	return l, nil
}

// readFromStore reads the store from this machine.
func (o *listOptions) readFromStore(ctx context.Context, progress *ui.Progress) (listing, error) {
	spec, s, err := openStore(&o.access, o.Name)
	if err != nil {
		return listing{}, err
	}

	l := newListing(backups.Describe(spec))
	ids := []string{o.Name}
	if o.Name == "" {
		progress.Step("listing the archives in %s", l.Store)

		all, err := archive.List(ctx, s)
		if err != nil {
			return l, backups.Explain(err)
		}

		if len(all) == 0 {
			return l, exit.Errorf(exit.NotFound,
				"the URL must end with the prefix of spec.backup.store, without the archive",
				"there is no archive in %s", l.Store)
		}

		ids = nil
		for _, a := range all {
			ids = append(ids, a.ID)
		}
	}

	for _, id := range ids {
		progress.Step("reading archive %s", id)

		a, err := o.readArchive(ctx, s, id)
		if _, newer := errors.AsType[*archive.NewerFormat](err); newer {
			a.Error = err.Error()
		} else if store.ReasonOf(err) == store.ReasonNotFound {
			return l, backups.Explain(cmp.Or(refuseServerName(ctx, s, id), err))
		} else if err != nil {
			return l, backups.Explain(err)
		}

		l.Archives = append(l.Archives, a)
	}

	return l, nil
}

func (o *listOptions) readArchive(ctx context.Context, s store.Store, id string) (listedArchive, error) {
	out := listedArchive{Archive: id, Unusable: []string{}, Databases: []listedDatabase{}, Named: []backup.Named{}}
	a, err := archive.Open(ctx, s, id)
	if err != nil {
		return out, err
	}

	out.Namespace, out.Name = a.Info().Namespace, a.Info().Name

	t, problems, err := a.Listing(ctx, o.database)
	out.Databases, out.Named = databasesOf(t.Timeline, o.database), namedBackupsOf(t, o.database)
	for _, p := range problems {
		out.Unusable = append(out.Unusable, p.Error())
	}

	return out, err
}

// refuseServerName returns an error that names the archives of the servers with a name, or nil if the store has none.
func refuseServerName(ctx context.Context, s store.Store, name string) error {
	all, err := archive.List(ctx, s)
	var found []string
	for _, a := range all {
		if a.Name == name {
			found = append(found, fmt.Sprintf("%s (%s)", a.ID, backups.Printable(a.Namespace+"/"+a.Name)))
		}
	}

	if len(found) == 0 {
		return err
	}

	return exit.Errorf(exit.NotFound, "name one of its archives: "+strings.Join(found, ", "),
		"%s is the name of a server, not of an archive", name)
}
