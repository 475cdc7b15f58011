// Package reinit is `kubectl mssql reinit`: delete a replica's volume and reseed the replica from
// the primary. The package rebuild does the work.
package reinit

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/rebuild"
)

// Options holds the arguments and the flags of one call of the command.
type Options struct {
	change.Call
	Target string
}

// New returns the reinit command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Call: change.Call{Factory: f, Streams: s, Verb: "reinit"}}
	cmd := &cobra.Command{
		Use:   "reinit NAME REPLICA",
		Short: "Delete a replica's volume and reseed the replica from the primary",
		Long: `Delete a replica's volume and reseed the replica from the primary.

The replica is fenced first, so that it cannot become the primary. Then the PVCs of its data and log
volumes and its pod are deleted; the operator recreates them, and SQL Server seeds every database from the primary.
Finally the replica is unfenced. It also works for a replica whose pod does not start or whose volume is lost.
The plan names each database, job and server object that only this replica has; you then type the group's name.
If the command is interrupted, run it again to continue. It is refused for the primary and for a replica that
the others need, which is checked again before each deletion. The operator must be running: nothing is deleted
until it has confirmed the fence.`,
		Example: fmt.Sprintf(`  %[1]s reinit demo demo-2 --reason "its disk lost pages"`, f.Name()),
		Args:    arguments.Between(2, 2, "group name, replica"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			o.Target = args[1]

			return o.Run(cmd.Context())
		},
	}
	o.AddTo(cmd, 0) // the common flags; by default, --timeout sets no limit

	return cmd
}

// Run checks that the replica can be reseeded safely, asks for confirmation, and replaces its volume step by step.
func (o *Options) Run(ctx context.Context) error {
	return o.Do(ctx, &change.Result{Target: o.Target}, o.run)
}

func (o *Options) run(ctx context.Context, result *change.Result) error {
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if o.Instance != nil {
		return exit.Errorf(exit.Refused, "",
			"cannot reinitialize %s: it is a standalone instance, and no other replica has its data", o.Name)
	}

	if err := o.CheckReplicaExists(o.Target); err != nil {
		return err
	}

	if err := o.CheckMayStopReplicas(); err != nil {
		return err
	}

	o.LookForOperator(ctx)

	return rebuild.Replica(ctx, &o.Call, o.Target, result)
}
