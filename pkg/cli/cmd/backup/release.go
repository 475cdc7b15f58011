package backup

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/complete"
)

// newReleaseCommand returns the command `backup release`. It shares its options with `backup create`, because both send
// a request about a backup and wait for the outcome.
func newReleaseCommand(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &createOptions{
		Call:        change.Call{Factory: f, Streams: s, Verb: "backup release"},
		kind:        v1alpha1.RequestReleaseBackup,
		requestNoun: "release",
	}
	cmd := &cobra.Command{
		Use:   "release NAME",
		Short: "Stop keeping a named backup",
		Long: `Give up a named backup before its date. This cannot be undone.

The name is free again at once. The files expire like those of any other backup: within a day if they are older than the retention.
A weekly, monthly or yearly backup is not replaced by another one of its period.`,
		Example: fmt.Sprintf(`  %[1]s backup release demo --name before-migration

  # without a prompt
  %[1]s backup release demo --name before-migration --yes --confirm=before-migration`, f.Name()),
		Args: arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Do(cmd.Context(), &change.Result{}, o.run)
		},
	}
	o.AddTo(cmd, 0)
	cmd.Flags().StringVar(&o.namedBackup.Name, "name", "", "Name of the backup, as backup list shows it (required)")
	complete.Flag(cmd, "name")

	return cmd
}
