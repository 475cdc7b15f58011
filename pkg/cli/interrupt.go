package cli

import (
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/help/rights"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

// explainInterruptions makes cmd and all its subcommands say, after Ctrl-C, whether they have changed anything.
func explainInterruptions(cmd *cobra.Command, f *factory.Kube) {
	for _, step := range []*func(*cobra.Command, []string) error{&cmd.PersistentPreRunE, &cmd.RunE} {
		run := *step
		if run == nil {
			continue
		}

		*step = func(c *cobra.Command, args []string) error {
			err := run(c, args)
			if err == nil || !errors.Is(c.Context().Err(), context.Canceled) {
				return err
			}

			// A verb that only reads can open a tunnel too, which the factory must count as a possible change.
			need, _ := rights.Of(c)
			onlyReads := isDryRun(c) || need.Level == rights.View

			return explainInterruption(err, context.Cause(c.Context()), f.MayHaveChanged() && !onlyReads)
		}
	}

	for _, subcommand := range cmd.Commands() {
		explainInterruptions(subcommand, f)
	}
}

// explainInterruption rewords an error that has Go's words for a canceled context, or those of the signal that is its
// cause. Any other error is the verb's own account, and stays. The words count because libraries do not always wrap.
func explainInterruption(err, cause error, mayHaveChanged bool) error {
	const word = "interrupted"

	step := strings.NewReplacer(context.Canceled.Error(), word, cause.Error(), word).Replace(err.Error())
	if step == err.Error() {
		return err
	}

	if !mayHaveChanged {
		return exit.Errorf(exit.Interrupted, "", "interrupted; nothing was changed in the cluster")
	}

	hint := hintOf(err)
	if hint == "" || exit.Of(err) != exit.Interrupted {
		hint = "what was sent is not undone: look at the state before you run the command again"
	}

	return exit.Errorf(exit.Interrupted, hint, "%s; something may already have been changed", step)
}
