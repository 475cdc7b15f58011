// Package fence is `kubectl mssql fence`: stop the SQL Server of one replica and keep it out of
// failover and client traffic until it is unfenced. Begin reading at fenceReplica for a group, or at fenceInstance.
package fence

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
)

// New returns the fence command with its subcommands on, off and list.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "fence",
		Short: "Stop a replica and keep it stopped; its data is kept",
		Long: `Fence a replica: stop its SQL Server and keep it out of failover and client traffic until you unfence it.

SQL Server stays stopped when the pod or the operator restarts; the volumes and the data are kept. The pod stays
until a change of the spec replaces it. Who fenced the replica, when and why is recorded in an annotation of the
group.`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 {
				hint := arguments.DidYouMean(cmd, args[0]) + fmt.Sprintf("see %s --help", cmd.CommandPath())
				return exit.Errorf(exit.Usage, hint, "unknown verb %q: expected on, off or list", args[0])
			}

			return nil
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newOnCommand(f, s), newOffCommand(f, s), newListCommand(f, s))

	return cmd
}

// newOnCommand returns the command `fence on`.
func newOnCommand(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Call: change.Call{Factory: f, Streams: s, Verb: "fence on"}}
	cmd := &cobra.Command{
		Use:   "on NAME REPLICA",
		Short: "Fence a replica: stop its SQL Server and keep it stopped",
		Long: `Fence a replica: stop its SQL Server and keep it stopped.

If the replica is the primary, a switchover comes first, without data loss. A fence that would block writes is
refused, and you confirm the fence of the last replica that can take over with its name. A standalone instance
has one server, NAME-0: it is stopped until you unfence it.`,
		Example: fmt.Sprintf(`  %[1]s fence on demo demo-2 --reason "disk is failing"`, f.Name()),
		Args:    arguments.Between(2, 2, "group or instance name, replica"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			o.Target = args[1]

			return o.run(cmd.Context(), o.fence)
		},
	}
	o.AddTo(cmd, 2*time.Minute)
	cmd.Flags().StringVar(&o.OperatorNamespace, "operator-namespace", defaultOperatorNamespace,
		"Namespace of the operator")

	return cmd
}

// newOffCommand returns the command `fence off`.
func newOffCommand(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Call: change.Call{Factory: f, Streams: s, Verb: "fence off"}}
	cmd := &cobra.Command{
		Use:     "off NAME REPLICA",
		Short:   "Unfence a replica",
		Long:    "Unfence a replica: its SQL Server starts and catches up, and the replica can take over again.",
		Example: fmt.Sprintf(`  %[1]s fence off demo demo-2`, f.Name()),
		Args:    arguments.Between(2, 2, "group or instance name, replica"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			o.Target = args[1]

			return o.run(cmd.Context(), o.unfence)
		},
	}
	o.AddTo(cmd, 5*time.Minute)

	return cmd
}
