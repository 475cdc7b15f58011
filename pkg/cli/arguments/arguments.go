// Package arguments checks the arguments of a verb. The hint of its errors leads to the help.
package arguments

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
)

// OneName accepts exactly one argument, a name. The error says what it is the name of, such as "group or instance".
func OneName(of string) cobra.PositionalArgs {
	return Between(1, 1, of+" name")
}

// Between accepts from least to most arguments. The error describes them with what, such as "group name, replica".
func Between(least, most int, what string) cobra.PositionalArgs {
	expected := fmt.Sprintf("%d to %d arguments", least, most)
	switch {
	case least == most && most == 1:
		expected = "1 argument"
	case least == most:
		expected = fmt.Sprintf("%d arguments", most)
	case least == 0:
		expected = fmt.Sprintf("at most %d argument", most)
	}

	return func(cmd *cobra.Command, args []string) error {
		if len(args) >= least && len(args) <= most {
			return nil
		}

		return exit.Errorf(exit.Usage, fmt.Sprintf("see %s --help", cmd.CommandPath()), "expected %s (%s), got %d",
			expected, what, len(args))
	}
}
