package cli

import (
	"slices"
	"strconv"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// unifyDryRun makes --dry-run of cmd and of all its subcommands behave as that of kubectl: alone it means client, and
// none turns it off.
func unifyDryRun(cmd *cobra.Command) {
	if flag := cmd.Flags().Lookup("dry-run"); flag != nil {
		value := dryRunValue{Value: flag.Value}
		if !value.isSwitch() {
			flag.NoOptDefVal = "client"
		}

		flag.Value = value
	}

	for _, subcommand := range cmd.Commands() {
		unifyDryRun(subcommand)
	}
}

// dryRunValue translates the modes of kubectl for the --dry-run of a verb.
type dryRunValue struct{ pflag.Value }

// isSwitch reports whether the verb has only a dry run on the client, which is on or off.
func (v dryRunValue) isSwitch() bool { return v.Type() == "bool" }

// Set implements pflag.Value.
func (v dryRunValue) Set(mode string) error {
	switch {
	case v.isSwitch() && (mode == "client" || mode == "none"):
		mode = strconv.FormatBool(mode == "client")
	case mode == "none":
		mode = ""
	}

	return v.Value.Set(mode)
}

// isDryRun reports whether the user has asked for a dry run of any kind.
func isDryRun(cmd *cobra.Command) bool {
	flag := cmd.Flag("dry-run")
	return flag != nil && flag.Value.String() != "" && flag.Value.String() != "false"
}

// joinDryRunMode turns "--dry-run server" into "--dry-run=server", because the parser never gives the next word to a
// flag that can stand alone. It leaves the word where the verb can take it as an argument: a group can be named server.
func joinDryRunMode(root *cobra.Command, args []string) []string {
	i := slices.Index(args, "--dry-run")
	if i < 0 || i == len(args)-1 {
		return args
	}

	mode := args[i+1]
	if !slices.Contains([]string{"client", "server", "none", ""}, mode) {
		return args
	}

	cmd, rest, err := root.Find(args)
	if err != nil || cmd.Flag("dry-run") == nil {
		return args
	}

	if cmd.ValidateArgs(positionalArguments(cmd, rest)) == nil {
		return args
	}

	return joinDryRunMode(root, slices.Concat(args[:i], []string{"--dry-run=" + mode}, args[i+2:]))
}
