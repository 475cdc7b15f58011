package database

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/download"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/complete"
)

// importOptions holds the arguments and flags of `database import`.
type importOptions struct {
	change.Call
	paths              []string
	from               v1alpha1.DatabaseImportFrom
	newName            string
	certificateSecrets []string
	sourceFlags        backups.SourceFlags
}

// importRequest is the field "request" in the result of an import, a cutover or a cancellation.
type importRequest struct {
	// Object is the SQLServerDatabase that carries out the import.
	Object string                         `json:"object"`
	Spec   v1alpha1.SQLServerDatabaseSpec `json:"spec"`
	// Plan is null unless files were checked, and Status until the operator has started.
	Plan   *backup.RestorePlan             `json:"plan"`
	Status *v1alpha1.DatabaseRestoreStatus `json:"status"`
	// Upload is null unless this call has sent files.
	Upload *uploadReport `json:"upload"`
	// Differences say what is left to do.
	Differences []string `json:"differences"`
}

// newImportCommand returns the command `database import`.
func newImportCommand(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &importOptions{Call: change.Call{Factory: f, Streams: s, Verb: "database import"}}
	cmd := &cobra.Command{
		Use:   "import NAME [FILE...]",
		Short: "Create a database from the backups of another server",
		Long: `Create a database from backups of another SQL Server, on Windows or Linux, and add it to the group. No existing database is changed.

Name files or folders on this machine, or a source, which is an object store. The headers of the files say
which database they hold, and which full, differential and log backups and stripes belong together. In a source, files whose names
suggest older backups or other databases are counted and not read, unless you add --read-all. Files that are newer than the
database's last backup are read, unless you add --trust-names.

SQL Server may need whole files to read their headers, so a dry run may send them. After Ctrl-C or a broken connection, the same command continues where it stopped.
The files of a backup download are restored up to its moment.
With --follow the database stays RESTORING and takes each new backup in the source, until database cutover.`,
		Example: fmt.Sprintf(`  %[1]s database import demo ./Sales.bak

  # One database of a folder with full, differential and log backups, under another name
  %[1]s database import demo ./backups --database Sales --new-name sales_test

  # Follow a server that is still in use
  %[1]s database import demo --source old --source-url s3://sql/old --source-secret old-keys --path Sales/ --follow`,
			f.Name()),
		Args: func(cmd *cobra.Command, args []string) error {
			return arguments.Between(1, 1, "group or instance, then files")(cmd, args[:min(len(args), 1)])
		},
		ValidArgsFunction: func(
			cmd *cobra.Command,
			args []string,
			prefix string,
		) ([]cobra.Completion, cobra.ShellCompDirective) {
			if len(args) > 0 {
				return nil, cobra.ShellCompDirectiveDefault
			}

			return complete.Names(f, complete.Any)(cmd, args, prefix)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			o.paths = args[1:]

			return o.Do(cmd.Context(), &change.Result{}, o.run)
		},
	}
	o.AddTo(cmd, 0)
	flags := cmd.Flags()
	flags.StringVarP(&o.from.Database, "database", "d", "",
		"Name of the database in the backups; by default the only one in the files, or the last part of --path")
	flags.StringVar(&o.newName, "new-name", "", "Name of the new database; by default that in the backups")
	flags.StringArrayVar(&o.certificateSecrets, "certificate-secret", nil,
		"Secret with a certificate for TDE or encrypted backups, "+
			"in the keys certificate, privateKey and password; repeat it for several")
	flags.StringVar(&o.from.Source, "source", "",
		"Entry of the server's spec.sources to import from; --source-url declares it")
	flags.StringVar(&o.from.Path, "path", "", "Folder or file in the source; by default all of it")
	flags.BoolVar(&o.from.Follow, "follow", false, "Keep taking new backups from the source until database cutover")
	flags.BoolVar(&o.from.EnableBroker, "enable-broker", false,
		"Turn Service Broker on, for queues and query notifications; a group refuses that later")
	flags.BoolVar(&o.from.ReadAll, "read-all", false,
		"Download and read every file of the source, whatever its name suggests")
	flags.BoolVar(&o.from.TrustNames, "trust-names", false,
		"Skip newer files that are named like another database's backups; if a name misleads, the import lacks data")
	o.sourceFlags.AddTo(cmd)

	for _, flag := range []string{"database", "new-name", "certificate-secret", "source", "path"} {
		complete.Flag(cmd, flag)
	}

	return cmd
}

// importer holds the state of one run of `database import`.
type importer struct {
	*importOptions
	*importWatch
	// objects are the SQLServerDatabase objects of the server.
	objects []v1alpha1.SQLServerDatabase
	// foundEarlierUpload is true if an earlier command has sent a part of the files.
	foundEarlierUpload bool
	// toMoment is the download at whose moment the import stops, or nil.
	toMoment *download.Download
	// thumbprints maps each Secret of --certificate-secret that the user may read to its certificate's thumbprint.
	thumbprints map[string]string
}

// run carries out `database import`. It checks the flags, and imports either files of this machine or backups from an
// object store.
func (o *importOptions) run(ctx context.Context, result *change.Result) error {
	store, err := o.sourceFlags.Store()
	flagsErr := o.completeImportFrom(store)

	if err = cmp.Or(err, flagsErr); err != nil {
		return err
	}

	im := &importer{importOptions: o, importWatch: newImportWatch(&o.Call, result)}
	defer im.progress.Stop()

	if o.from.Upload != nil {
		return im.importFromFiles(ctx)
	}

	return im.importFromSource(ctx, store)
}

// completeImportFrom checks the flags against each other, and fills in the rest of o.from, the future spec.importFrom.
// sourceStore is the store that --source-url describes, or nil.
func (o *importOptions) completeImportFrom(sourceStore *v1alpha1.StoreSpec) error {
	from := &o.from
	if err := refuseSecretList(o.certificateSecrets); err != nil {
		return err
	}

	setCertificateSecrets(from, o.certificateSecrets)

	hasFiles := len(o.paths) > 0
	namesSource := from.Source != "" || from.Path != "" || sourceStore != nil

	switch {
	case hasFiles && (namesSource || from.Follow):
		return exit.Errorf(exit.Usage, "name files, or a source",
			"files must not be combined with --source, --source-url, --path or --follow")
	case from.TrustNames && (hasFiles || from.ReadAll):
		return exit.Errorf(exit.Usage, "leave out --trust-names",
			"--trust-names must not be combined with files or --read-all, which read every file")
	case hasFiles:
		from.Upload = &v1alpha1.ImportUpload{}
		return nil
	case from.Source == "":
		return exit.Errorf(exit.Usage, "for example: "+o.Command("database import", o.Name, "./Sales.bak"),
			"expected files, a folder or --source")
	}

	// The object needs a name before the backup headers are read, so the name is guessed from --path. The operator
	// refuses a name that is not in the headers.
	if from.Database == "" && o.newName == "" {
		from.Database = path.Base("/" + from.Path)
		for _, extension := range []string{".bak", ".BAK"} {
			from.Database = strings.TrimSuffix(from.Database, extension)
		}
	}

	if from.Database == "/" {
		return exit.Errorf(exit.Usage, "add --database with its name on the source",
			"a source without --path needs --database")
	}

	return nil
}

// loadAndCheck reads the server and its SQLServerDatabase objects. It fails if the server is paused, or if a Secret of
// --certificate-secret is unusable.
func (im *importer) loadAndCheck(ctx context.Context) (err error) {
	if err := im.LoadAny(ctx); err != nil {
		return err
	}

	im.objects, err = listDatabaseObjects(ctx, &im.Call)

	im.LookForOperator(ctx)

	pausedErr := im.CheckNotPaused()
	certificateErr := im.checkCertificates(ctx)

	return cmp.Or(err, pausedErr, certificateErr)
}

// joinLines joins texts into one error message or hint. It drops empty lines, and indents the others to
// align with the first.
func joinLines(texts ...string) string {
	var all []string
	for line := range strings.SplitSeq(strings.Join(texts, "\n"), "\n") {
		if line != "" {
			all = append(all, backups.Printable(line))
		}
	}

	return strings.Join(all, "\n       ")
}
