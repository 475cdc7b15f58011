package controller

import (
	"errors"
	"fmt"
	"os"
	"runtime/debug"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/profiling"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/timerslack"
)

// NewCommand returns the command `controller`, which the operator's Deployment runs. It is hidden from
// the plugin's help.
// forward connects to pods if the flag --port-forward is set.
func NewCommand(streams genericiooptions.IOStreams, forward ForwardFunc) *cobra.Command {
	cmd := &cobra.Command{
		Use:    "controller",
		Short:  "Run as the operator",
		Hidden: true,
		Args:   cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return fmt.Errorf("%s needs a subcommand: run", cmd.CommandPath())
		},
	}
	cmd.AddCommand(newRunCommand(streams, forward))

	return cmd
}

// newRunCommand returns the command `controller run`, which starts the operator. If the operator loses its leadership
// or its namespaces change, the command restarts the process.
func newRunCommand(streams genericiooptions.IOStreams, forward ForwardFunc) *cobra.Command {
	options := DefaultOptions(os.Getenv)
	options.Forward = forward
	var profiles profiling.Flag
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Reconcile availability groups and instances",
		Long: "Reconcile availability groups and instances. For availability groups, " +
			"this is the external cluster manager.\n\n" +
			"The cluster is the one that KUBECONFIG names, or else that of the pod's service account.",
		Example: "  kubectl-mssql controller run --operator-image=example.com/kubectl-mssql:0.1.0",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := options.Validate(); err != nil {
				return err
			}

			if err := kubestore.SetShortAPIServerTimeouts(); err != nil {
				return err
			}

			limitMemory(os.Getenv, os.ReadFile, debug.SetMemoryLimit)
			_ = timerslack.Relax() // a failure only costs processor time

			stop, err := profiles.Serve(cmd.Context())
			if err != nil {
				return err
			}

			defer stop()

			cfg, err := ctrl.GetConfig()
			if err != nil {
				return fmt.Errorf("find the cluster: %w", err)
			}

			err = Run(cmd.Context(), cfg, options, streams.ErrOut)
			if errors.Is(err, ErrLeadershipLost) || errors.Is(err, ErrNamespacesChanged) {
				return errors.Join(err, restartProcess())
			}

			return err
		},
	}
	options.AddFlags(cmd.Flags())
	profiles.AddTo(cmd.Flags())

	return cmd
}
