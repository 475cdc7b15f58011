package create

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// editions are the values of spec.edition.
var editions = strings.Fields(
	"Developer Express Standard Enterprise EnterpriseCore Evaluation Web StandardDeveloper EnterpriseDeveloper",
)

// parseEdition accepts an edition in any case, and spells it as the API does.
func (o *options) parseEdition() error {
	i := slices.IndexFunc(editions, func(e string) bool {
		return strings.EqualFold(e, cmp.Or(o.group.Edition, editions[0]))
	})
	if i < 0 {
		// The error does not repeat the value, which may be a product key.
		return exit.Errorf(exit.Usage, "use one of "+strings.Join(editions, ", "),
			"--edition must name an edition of SQL Server")
	}

	o.group.Edition = editions[i]

	return nil
}

// checkEdition refuses an edition that the image's version does not have, or that cannot run a group. Its hint repeats
// the user's flags, so it must run after the checks that refuse a secret key in a flag.
func (o *options) checkEdition() error {
	group := &o.group
	version := ag.VersionOfTag(cmp.Or(group.Image, ServerImage))
	switch edition := ag.EditionOf(group.Edition, version); {
	case edition.Absent:
		return exit.Errorf(exit.Usage, "choose another --edition, or name an image of another version with --image",
			"cannot create %s: %s has no edition %s", group.Name, ag.ProductName(version), edition.Name)
	case !o.isInstance && !edition.HasGroups():
		return exit.Errorf(exit.Unexpected, o.suggestInstanceCommands(), "cannot create group %s: %s",
			group.Name, edition.WhyNoGroups())
	}

	return nil
}

// suggestInstanceCommands returns the hint for an edition without groups. The hint has the commands for an instance
// that moves with its volumes, and for its standby. They repeat those of the user's flags that an instance takes too.
func (o *options) suggestInstanceCommands() string {
	group := &o.group
	program := o.factory.Program().In(o.group.Namespace)
	instanceFlags := newInstance(o.factory, o.streams).Flags()

	instanceArgs := []string{group.Name, "--move-on-node-loss"}
	standbyArgs := []string{advice.StandbyName(group.Name), "--restore-follow", "--restore-server", group.Name}
	o.flags.Visit(func(flag *pflag.Flag) {
		// The flag for the same store is skipped, because it has already set the backup flags.
		if instanceFlags.Lookup(flag.Name) == nil || flag.Name == backups.SameStoreFlag {
			return
		}

		instanceArgs = append(instanceArgs, flagArguments(flag.Name, flag)...)

		// The standby restores from where the instance backs up, so --backup-X becomes --restore-X, and
		// --backup-store becomes --restore-from.
		prefix, rest, _ := strings.Cut(flag.Name, "-")
		restoreFlag := "restore-" + strings.Replace(rest, "store", "from", 1)

		switch {
		case prefix == "backup" && instanceFlags.Lookup(restoreFlag) != nil:
			standbyArgs = append(standbyArgs, flagArguments(restoreFlag, flag)...)
		case !slices.Contains([]string{"backup", "restore", "recovery", "encrypt"}, prefix):
			standbyArgs = append(standbyArgs, flagArguments(flag.Name, flag)...)
		}
	})

	lines := []string{
		"create an instance that moves to another node when its own is lost; its StorageClass needs the annotation " +
			v1alpha1.AnnotationDetachFences + ":",
		"  " + program.Command("create instance", instanceArgs...),
	}
	for _, name := range group.Databases {
		lines = append(lines, "  "+program.Command("database add", group.Name, name))
	}

	lines = append(lines, "against the loss of its disk, add a standby after the first backup:")
	if !group.Backup.Managed() {
		lines = append(lines, "  "+backups.SetUpCommand(program, group.Name))
		standbyArgs = append(standbyArgs, "--restore-from", "s3://BUCKET/PREFIX", "--restore-secret", "SECRET")
	}

	if !group.Backup.Managed() || cluster.HasRecoveryKey(group.Backup) {
		standbyArgs = append(standbyArgs, "--recovery-key-secret", v1alpha1.RecoverySecretName(group.Name))
	}

	return strings.Join(append(lines, "  "+program.Command("create instance", standbyArgs...)), "\n       ")
}

// flagArguments returns the command-line arguments that pass the value of flag to the flag with this name.
func flagArguments(name string, flag *pflag.Flag) (args []string) {
	values := []string{flag.Value.String()}
	if list, ok := flag.Value.(pflag.SliceValue); ok {
		values = list.GetSlice()
	}

	for _, value := range values {
		if value == flag.NoOptDefVal && value != "" {
			args = append(args, "--"+name)
		} else {
			args = append(args, "--"+name+"="+value)
		}
	}

	return args
}
