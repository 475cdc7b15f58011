package backups

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/cmdline"
)

var serverForm = regexp.MustCompile(`^([a-z0-9][a-z0-9-]{0,62}/)?[a-z0-9][a-z0-9.-]{0,62}$`)

// SameStoreFlag is the name of the flag with which a restored server backs up to the store that it comes from.
const SameStoreFlag = "backup-same-store"

// restoreStoreFlags are the flags --restore-… that describe the store.
var restoreStoreFlags = []string{"from", "endpoint", "region", "addressing-style", "ca-configmap", "secret"}

// policyFlag returns the --backup-… counterpart of a --restore-… flag whose name is given without its prefix: "region"
// gives "backup-region", and "from" gives "backup-store".
func policyFlag(name string) string { return policyPrefix + strings.Replace(name, "from", "store", 1) }

// RestoreFlags are the flags --restore-… and --recovery-key-… that set spec.restoreFrom of a new server.
type RestoreFlags struct {
	store                                 StoreFlags
	secret, ca, archive, server, at, jobs string
	databases                             []string
	keySecret, backup                     string
	follow, sameStore                     bool
	// KeyFile is the file with the recovery key, and IgnoredArchive the newer archive that a user has
	// chosen not to restore.
	KeyFile, IgnoredArchive string
}

// AddTo registers the flags.
func (f *RestoreFlags) AddTo(cmd *cobra.Command) {
	f.store.urlFlag = "from"
	f.store.AddTo(cmd, "restore-")
	flags := cmd.Flags()
	flags.Lookup("restore-from").Usage = "Store from which databases, logins and jobs are restored: " +
		"s3://BUCKET/PREFIX or https://ACCOUNT.blob.core.windows.net/CONTAINER/PREFIX"
	flags.StringVar(&f.secret, "restore-secret", "",
		"Secret with the keys of that store; without one, the pods' cloud identity is used")
	flags.StringVar(&f.ca, "restore-ca-configmap", "",
		"ConfigMap with the CA certificate of that store, as NAME or NAME/KEY")
	flags.StringVar(&f.archive, "restore-archive", "", "Archive to restore, as backup list shows it")
	flags.StringVar(&f.server, "restore-server", "",
		"Group or instance whose newest archive is restored, as NAME or NAMESPACE/NAME; by default the new one's name")
	flags.StringVar(&f.at, "restore-at", "",
		"Moment to restore to: '2026-12-17 14:00' in your time zone, RFC 3339, or '10m ago'; by default the latest")
	flags.StringVar(&f.backup, "restore-backup", "", "Named backup to restore, in the place of a moment")
	flags.BoolVar(&f.follow, "restore-follow", false,
		"Create a standby: it stays closed and takes each new backup, until a cutover")
	flags.StringArrayVar(&f.databases, "restore-database", nil, "Database to restore; can be repeated; by default all")
	flags.StringVar(&f.jobs, "restore-jobs", string(v1alpha1.JobsDisabled),
		"State of the restored SQL Server Agent jobs: Disabled, or Enabled as they were")
	flags.StringVar(&f.IgnoredArchive, "restore-ignore-archive", "",
		"Newer archive of this server in spite of which an older one is restored")
	flags.StringVar(&f.KeyFile, "recovery-key-file", "",
		"File with the recovery key of the backups; it is stored in a Secret")
	flags.StringVar(&f.keySecret, "recovery-key-secret", "",
		"Secret that has the recovery key of the backups in its entry "+v1alpha1.RecoveryKeyPrivate)
	flags.BoolVar(&f.sameStore, SameStoreFlag, false,
		"Back up to the store of --restore-from, into a new archive; --backup-secret can name other keys for it")
	offerCompletions(cmd, "restore-jobs", string(v1alpha1.JobsDisabled), string(v1alpha1.JobsEnabled))
}

// Given reports whether any of the flags is on the command line.
func (f *RestoreFlags) Given() (given bool) {
	f.store.cmd.Flags().Visit(func(flag *pflag.Flag) {
		given = given || strings.HasPrefix(flag.Name, "restore-") || strings.HasPrefix(flag.Name, "recovery-key-")
	})

	return given
}

// ShareStore implements --backup-same-store, with which a restored server backs up to the store that it was restored
// from. It copies each --restore-… flag that describes the store to its --backup-… counterpart.
func (f *RestoreFlags) ShareStore() error {
	flags := f.store.cmd.Flags()
	switch mode := v1alpha1.BackupMode(flags.Lookup("backup-mode").Value.String()); {
	case !f.sameStore:
		return nil
	case !f.store.isGiven("from"):
		return usageError("name the store with --backup-store", "--%s needs --restore-from", SameStoreFlag)
	case mode == v1alpha1.BackupExternal || mode == v1alpha1.BackupDiscardLog:
		return usageError("leave one out", "--%s has no effect with the backup mode %s", SameStoreFlag, mode)
	}

	// The store is checked before its flags are copied, so that an error names the flag that was typed.
	if _, err := f.store.Apply(nil); err != nil {
		return err
	}

	for _, name := range restoreStoreFlags {
		switch backupFlag := policyFlag(name); {
		case flags.Changed(backupFlag) && name != "secret":
			// --backup-secret is allowed, because the keys for the restore may be read-only.
			return usageError("leave one out", "--%s must not be combined with --%s", SameStoreFlag, backupFlag)
		case !flags.Changed(backupFlag) && f.store.isGiven(name):
			_ = flags.Set(backupFlag, flags.Lookup("restore-"+name).Value.String()) // a string flag accepts any text
		}
	}

	return nil
}

// SetUpCommand returns the "backup configure" command that makes a server back up to the store that it is restored
// from. Without --restore-… flags, the command has placeholders for the store.
func (f *RestoreFlags) SetUpCommand(program cmdline.Program, server string) string {
	if !f.Given() {
		return SetUpCommand(program, server)
	}

	args := []string{server}
	for _, name := range restoreStoreFlags {
		if f.store.isGiven(name) {
			args = append(args, "--"+policyFlag(name), f.store.cmd.Flag("restore-"+name).Value.String())
		}
	}

	return program.Command("backup configure", args...)
}

// Spec builds spec.restoreFrom of a new server from the flags, or returns nil if none is given. It does not handle
// --recovery-key-file: the caller stores that key in a Secret, and adds the reference.
func (f *RestoreFlags) Spec(server string, now time.Time) (*v1alpha1.ServerRestoreFrom, error) {
	if !f.Given() {
		return nil, nil
	}

	storeSpec, err := f.store.Apply(nil)
	if err != nil {
		return nil, err
	}

	if err := cmp.Or(
		f.checkCombinations(server),
		CheckNotEmpty(f.store.cmd, "restore-at"),
		CheckBackupFlag(f.store.cmd, "restore-backup", "restore-at", "restore-follow"),
	); err != nil {
		return nil, err
	}

	setReferencesFromFlags(storeSpec, f.secret, f.ca)

	from := &v1alpha1.ServerRestoreFrom{
		Store:     *storeSpec,
		Archive:   f.archive,
		Follow:    f.follow,
		Databases: slices.Compact(slices.Sorted(slices.Values(f.databases))),
	}
	// Without a named archive, the newest one of a server is restored, by default of the new server's name.
	if f.archive == "" {
		from.Server = cmp.Or(f.server, server)
	}

	if f.store.isGiven("jobs") {
		from.Jobs = v1alpha1.RestoredJobs(f.jobs)
	}

	if f.keySecret != "" {
		from.RecoveryKeySecretRef = &v1alpha1.SecretReference{Name: f.keySecret}
	}

	at, err := ParseTime("--restore-at", f.at, now)
	if err == nil && at.At.After(now) {
		err = usageError("check the date and the time zone; leave the flag out for the latest moment",
			"--restore-at %s is in the future", Exact(at.At))
	}

	at.Backup = f.backup
	from.PointInTime = at.PointInTime()

	return from, err
}

// checkCombinations returns a usage error for flags that contradict each other or have an invalid value.
func (f *RestoreFlags) checkCombinations(server string) error {
	switch {
	case f.archive != "" && f.server != "":
		return usageError("leave one out", "--restore-archive and --restore-server both choose the archive")
	case f.follow && f.at != "":
		return usageError("leave one out", "--restore-follow takes each new backup, so it cannot stop at --restore-at")
	case f.archive != "" && archive.CheckID(f.archive) != nil:
		return usageError("backup list --store shows the archives",
			"--restore-archive must be a name such as demo-k3v9x2, got %q", f.archive)
	case f.server != "" && !serverForm.MatchString(f.server):
		return usageError("write NAME or NAMESPACE/NAME",
			"--restore-server must name a group or an instance, got %q", f.server)
	case f.jobs != string(v1alpha1.JobsDisabled) && f.jobs != string(v1alpha1.JobsEnabled):
		return usageError("use Disabled or Enabled", "unknown state of jobs %q", f.jobs)
	case f.KeyFile != "" && f.keySecret != "":
		return usageError("leave one out", "--recovery-key-file and --recovery-key-secret both name the recovery key")
	case f.jobs == string(v1alpha1.JobsEnabled) && f.KeyFile == "" && f.keySecret == "":
		return usageError("add --recovery-key-file", "jobs are restored only with the recovery key")
	case f.secret == v1alpha1.BackupSecretName(server):
		return usageError("give your Secret another name, such as "+server+"-store",
			"the operator writes Secret %s itself", f.secret)
	case slices.Contains(f.databases, ""):
		return usageError("leave the flag out to restore all", "--restore-database must name a database")
	}

	return nil
}
