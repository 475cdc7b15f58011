package cli

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// checkVerb returns the error for a verb that does not exist. Cobra parses the flags first, and would complain of
// those of the intended verb instead.
func checkVerb(root *cobra.Command, args []string) error {
	parent, rest, err := root.Find(args)
	if isGroupOfVerbs := err == nil && parent.HasSubCommands(); !isGroupOfVerbs {
		return nil
	}

	words := positionalArguments(parent, rest)
	if len(words) == 0 || words[0] == cobra.ShellCompRequestCmd || words[0] == cobra.ShellCompNoDescRequestCmd {
		return nil // Cobra adds the verbs for completion only when it executes.
	}

	// In "--watch status demo" the verb is right, but passes for the value of a flag that is in the wrong place.
	skipped := rest[:slices.Index(rest, words[0])]
	if slices.ContainsFunc(parent.Commands(), func(verb *cobra.Command) bool {
		return slices.Contains(skipped, verb.Name())
	}) {
		return nil
	}

	return parent.ValidateArgs(words)
}

// positionalArguments returns those of args that are neither flags nor their values. It sets no flag, and skips those
// that the command does not have.
func positionalArguments(cmd *cobra.Command, args []string) []string {
	cmd.InitDefaultHelpFlag()

	flags := pflag.NewFlagSet(cmd.Name(), pflag.ContinueOnError)
	flags.ParseErrorsAllowlist.UnknownFlags = true
	flags.AddFlagSet(cmd.Flags())
	flags.AddFlagSet(cmd.InheritedFlags())

	// Cobra reports an error in the flags when it parses them itself.
	_ = flags.ParseAll(args, func(*pflag.Flag, string) error { return nil })

	return flags.Args()
}
