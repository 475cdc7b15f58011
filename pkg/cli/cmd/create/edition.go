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
	if i < 0 { // not quoted: it may be a product key
		return exit.Errorf(exit.Usage, "use one of "+strings.Join(editions, ", "),
			"--edition must name an edition of SQL Server")
	}

	o.group.Edition = editions[i]

	return nil
}

// checkEdition refuses an edition that the image's version does not have, or that cannot run a group. It repeats flags
// in its hints, so it must follow the checks that keep keys out of them.
func (o *options) checkEdition() error {
	g := &o.group
	version := ag.VersionOfTag(cmp.Or(g.Image, ServerImage))
	switch e := ag.EditionOf(g.Edition, version); {
	case e.Absent:
		return exit.Errorf(exit.Usage, "choose another --edition, or name an image of another version with --image",
			"cannot create %s: %s has no edition %s", g.Name, ag.ProductName(version), e.Name)
	case !o.isInstance && !e.HasGroups():
		return exit.Errorf(exit.Unexpected, o.suggestInstanceCommands(), "cannot create group %s: %s",
			g.Name, e.WhyNoGroups())
	}

	return nil
}

// suggestInstanceCommands returns the commands for an instance that moves with its volumes and for its standby. They
// have those of the user's flags that an instance takes too.
func (o *options) suggestInstanceCommands() string {
	g, self, known := &o.group, o.factory.Program().In(o.group.Namespace), newInstance(o.factory, o.streams).Flags()
	moving := []string{g.Name, "--move-on-node-loss"}
	standby := []string{advice.StandbyName(g.Name), "--restore-follow", "--restore-server", g.Name}
	o.flags.Visit(func(f *pflag.Flag) {
		if known.Lookup(f.Name) == nil || f.Name == backups.SameStoreFlag { // that one has set the other flags
			return
		}

		moving = append(moving, flagArguments(f.Name, f)...)
		kind, rest, _ := strings.Cut(f.Name, "-")
		switch source := "restore-" + strings.Replace(rest, "store", "from", 1); {
		case kind == "backup" && known.Lookup(source) != nil:
			standby = append(standby, flagArguments(source, f)...)
		case !slices.Contains([]string{"backup", "restore", "recovery", "encrypt"}, kind):
			standby = append(standby, flagArguments(f.Name, f)...)
		}
	})

	lines := []string{
		"create an instance that moves to another node when its own is lost; its StorageClass needs the annotation " +
			v1alpha1.AnnotationDetachFences + ":",
		"  " + self.Command("create instance", moving...),
	}
	for _, name := range g.Databases {
		lines = append(lines, "  "+self.Command("database add", g.Name, name))
	}

	lines = append(lines, "against the loss of its disk, add a standby after the first backup:")
	if !g.Backup.Managed() {
		lines = append(lines, "  "+backups.SetUp(self, g.Name))
		standby = append(standby, "--restore-from", "s3://BUCKET/PREFIX", "--restore-secret", "SECRET")
	}

	if !g.Backup.Managed() || cluster.HasRecoveryKey(g.Backup) {
		standby = append(standby, "--recovery-key-secret", v1alpha1.RecoverySecretName(g.Name))
	}

	return strings.Join(append(lines, "  "+self.Command("create instance", standby...)), "\n       ")
}

// flagArguments returns the arguments that give the value of f to the flag with this name.
func flagArguments(name string, f *pflag.Flag) (args []string) {
	values := []string{f.Value.String()}
	if list, ok := f.Value.(pflag.SliceValue); ok {
		values = list.GetSlice()
	}

	for _, v := range values {
		if v == f.NoOptDefVal && v != "" {
			args = append(args, "--"+name)
		} else {
			args = append(args, "--"+name+"="+v)
		}
	}

	return args
}
