package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// settings are the flags with a text that says how a verb works, not what it works on. As in kubectl, their last value
// wins, so that a command line can override an alias.
var settings = []string{
	"output", "template", "dry-run", "confirm", "reason", "level", "log-level", "until", "for", "encoding", "variables",
	"record", "operator-namespace", "allow-data-loss", "profile", "durability", "edition", "restart-window",
	"image", "image-pull-policy", "registry", "cpu", "cpu-limit", "memory",
	"backup-mode", "backup-if-archive-exists", "restore-jobs",
}

// settingFamilies are the endings of settings that exist for each volume or store, such as --backup-region.
var settingFamilies = []string{"storage", "storage-class", "endpoint", "region", "addressing-style", "schedule"}

func isSetting(name string) bool {
	return slices.Contains(settings, name) ||
		slices.ContainsFunc(settingFamilies, func(ending string) bool { return strings.HasSuffix(name, ending) })
}

// refuseSecondTargets makes each flag of cmd and of its subcommands that takes one text refuse a second one, unless it
// is a setting. So a new flag cannot drop a replica, a database or a file unnoticed. The shared flags are all settings.
func refuseSecondTargets(cmd *cobra.Command, sharedFlags *pflag.FlagSet) {
	cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		isShared := sharedFlags.Lookup(flag.Name) == flag
		if flag.Value.Type() == "string" && !isShared && !isSetting(flag.Name) {
			arguments.Once(flag)
		}
	})

	for _, subcommand := range cmd.Commands() {
		refuseSecondTargets(subcommand, sharedFlags)
	}
}

// sqlNameFlags are the flags whose values are names of databases or logins.
var sqlNameFlags = []string{
	"database", "new-name", "restore-database", "backup-exclude", "encrypt-databases", "without",
	"login", "target-login",
}

// checkSQLNames refuses a name of a database or a login that is too long for SQL Server, in the flags and in the
// arguments that the usage line calls DATABASE or LOGIN.
func checkSQLNames(cmd *cobra.Command, args []string) error {
	for _, name := range sqlNameFlags {
		if !cmd.Flags().Changed(name) {
			continue
		}

		if err := arguments.CheckSQLNames("--"+name, arguments.ValuesOf(cmd.Flag(name))...); err != nil {
			return err
		}
	}

	switch {
	case hasArgument(cmd, args, 1, "DATABASE"):
		return arguments.CheckSQLNames("the database", args[1])
	case hasArgument(cmd, args, 1, "LOGIN"), hasArgument(cmd, args, 1, "LOGIN..."):
		return arguments.CheckSQLNames("the login", args[1:]...)
	}

	return nil
}

// checkNeededSwitches refuses a flag that would do nothing, because the switch that it refines is off.
func checkNeededSwitches(cmd *cobra.Command) error {
	for _, pair := range []struct{ flag, needs string }{
		{flag: "interval", needs: "watch"},
		{flag: "operator-namespace", needs: "pre"},
	} {
		needed := cmd.Flag(pair.needs)
		if cmd.Flags().Changed(pair.flag) && needed != nil && needed.Value.String() == "false" {
			return exit.Errorf(exit.Usage, "add --"+pair.needs+", or leave it out",
				"--%s needs --%s", pair.flag, pair.needs)
		}
	}

	return nil
}
