// Package arguments checks the arguments of a verb. The hint of its errors leads to the help.
package arguments

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// OneName returns a check that accepts exactly one argument, a name. Its error mentions the kind of thing that is to be
// named, such as "group or instance".
func OneName(kind string) cobra.PositionalArgs {
	return Between(1, 1, kind+" name")
}

// Between returns a check that accepts minCount to maxCount arguments. Its error includes their description, as in
// "expected 2 arguments (group name, replica), got 1".
func Between(minCount, maxCount int, description string) cobra.PositionalArgs {
	expected := fmt.Sprintf("%d to %d arguments", minCount, maxCount)
	switch {
	case minCount == maxCount && maxCount == 1:
		expected = "1 argument"
	case minCount == maxCount:
		expected = fmt.Sprintf("%d arguments", maxCount)
	case minCount == 0:
		expected = fmt.Sprintf("at most %d argument", maxCount)
	}

	return func(cmd *cobra.Command, args []string) error {
		if len(args) >= minCount && len(args) <= maxCount {
			return nil
		}

		hint := fmt.Sprintf("see %s --help", cmd.CommandPath())
		if flag := flagWithoutItsValue(cmd); flag != "" && len(args) > maxCount {
			hint = fmt.Sprintf("if a value was meant for --%[1]s, write --%[1]s=VALUE; %s", flag, hint)
		}

		return exit.Errorf(exit.Usage, hint, "expected %s (%s), got %d", expected, description, len(args))
	}
}

// flagWithoutItsValue returns the name of a flag that was given without its optional value, or "". Such a flag takes a
// value only after "=", so a word after a space becomes an argument.
func flagWithoutItsValue(cmd *cobra.Command) (name string) {
	cmd.Flags().Visit(func(flag *pflag.Flag) {
		if flag.NoOptDefVal != "" && flag.Value.Type() != "bool" && flag.Value.String() == flag.NoOptDefVal {
			name = flag.Name
		}
	})

	return name
}
