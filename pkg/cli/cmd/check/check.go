// Package check is `kubectl mssql check`: can the cluster run the operator, and is what is
// installed healthy? Nothing is ever written.
package check

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/check"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/ui"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// Options of one call.
type Options struct {
	Name              string
	Pre               bool
	AllNamespaces     bool
	OperatorNamespace string
	Output            string
	Production        bool
	Strict            bool
	Wait              bool
	Timeout           time.Duration

	Factory factory.Factory
	Streams *iostreams.IOStreams
}

// New is the command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{
		Factory:           f,
		Streams:           s,
		OperatorNamespace: manifests.DefaultNamespace,
		Timeout:           5 * time.Minute,
		Output:            formatText,
	}
	cmd := &cobra.Command{
		Use:   "check [NAME]",
		Short: "Check the cluster before installing, or the operator and its groups afterwards",
		Long: `Check the cluster, the operator and its groups, without changing anything.

With --pre: can the operator be installed, and can SQL Server run here? Without it: versions, CRDs, controllers,
roles, and for each group or instance of the namespace its state, Lease, certificates, volumes, disruption budget
and distribution over nodes. Each problem has a code; explain CODE describes it.

Notes name what is missing for production: a licensed edition, a memory limit, a fixed image tag, more than one
replica, backups and alerts. With --production they are warnings.

Exit status: 0 for success, notes or warnings, 1 if a check failed, 10 for warnings with --strict.`,
		Example: fmt.Sprintf(`  # before the operator is installed
  %[1]s check --pre

  # the operator, and all groups and instances of the namespace
  %[1]s check

  # only the problems of one group, one line each
  %[1]s check demo -o short

  # fail unless the group is ready for production
  %[1]s check demo --production --strict

  # in a pipeline: wait until there are no warnings
  %[1]s check demo --strict --wait --timeout 10m`, f.Name()),
		Args: arguments.Between(0, 1, "group or instance name"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 {
				o.Name = args[0]
			}

			if err := o.Validate(); err != nil {
				return err
			}

			return o.Run(cmd.Context())
		},
	}
	fl := cmd.Flags()
	fl.BoolVar(&o.Pre, "pre", false, "Check whether the operator can be installed here")
	fl.BoolVarP(&o.AllNamespaces, "all-namespaces", "A", false, "Check the groups and instances of all namespaces")
	fl.StringVar(&o.OperatorNamespace, "operator-namespace", o.OperatorNamespace,
		"With --pre: namespace to install the operator in")
	fl.StringVarP(&o.Output, "output", "o", o.Output, "Output format: text, short (problems only) or json")
	fl.BoolVar(&o.Production, "production", false, "Report as warnings what is missing for production")
	fl.BoolVar(&o.Strict, "strict", false, "Exit with 10 if there are warnings")
	fl.BoolVar(&o.Wait, "wait", false, "Repeat until no check fails (with --strict: until there are no warnings)")
	fl.DurationVar(&o.Timeout, "timeout", o.Timeout, "Time limit of --wait")

	return cmd
}

// Validate refuses what does not go together.
func (o *Options) Validate() error {
	switch o.Output {
	case formatText, formatShort, formatJSON:
	default:
		return exit.Errorf(exit.Usage, "use -o text, -o short or -o json", "unknown output format %q", o.Output)
	}

	switch {
	case o.Pre && o.Name != "":
		return exit.Errorf(exit.Usage, "leave out the name", "--pre checks the cluster, not %s", o.Name)
	case o.Pre && o.Production:
		return exit.Errorf(exit.Usage, "use --production once a group or an instance exists",
			"--pre and --production cannot be combined")
	case o.AllNamespaces && o.Name != "":
		return exit.Errorf(exit.Usage, "use -n", "a name and --all-namespaces cannot be combined")
	}

	return nil
}

// Run checks, prints and gives the result as exit code.
func (o *Options) Run(ctx context.Context) error {
	ch, err := o.newChecker()
	if err != nil {
		return err
	}

	rows := o.runChecks(ctx, ch)
	if o.Wait {
		if rows, err = o.repeatUntilPassed(ctx, ch, rows); err != nil {
			return err
		}
	}

	r := check.Summarize(rows)
	r.ExitCode = int(o.exitCodeOf(r))
	if err := writeReport(o.Streams, o.Output, r, rows, o.Factory.Name()); err != nil {
		return err
	}

	switch exit.Code(r.ExitCode) {
	case exit.OK:
		return nil
	case exit.Warnings:
		return exit.Errorf(exit.Warnings, "", "%d warnings with --strict", r.Warnings)
	default:
		return exit.Errorf(exit.Unexpected, "", "%d of %d checks failed", r.Failed, len(r.Rows))
	}
}

func (o *Options) newChecker() (*check.Checker, error) {
	config, err := o.Factory.RESTConfig()
	if err != nil {
		return nil, err
	}

	ns, _, err := o.Factory.Namespace()
	if err != nil {
		return nil, err
	}

	c, err := o.Factory.Client()
	if err != nil {
		return nil, err
	}

	managers, err := cluster.NewManagers(config)
	if err != nil {
		return nil, err
	}

	render := manifests.Default()
	render.Namespace = o.OperatorNamespace

	return &check.Checker{
		Client:        c,
		Server:        check.AskServer(config, o.Factory.Clock()),
		Namespace:     ns,
		Self:          o.Factory.Program(),
		Render:        render,
		LookUpAccount: managers.LookUpAccount,
	}, nil
}

func (o *Options) runChecks(ctx context.Context, ch *check.Checker) []check.Row {
	if o.Pre {
		return ch.Pre(ctx)
	}

	namespace := ch.Namespace
	if o.AllNamespaces {
		namespace = ""
	}

	rows := ch.Installed(ctx, namespace, o.Name)
	if o.Production {
		return check.ForProduction(rows)
	}

	return rows
}

func (o *Options) exitCodeOf(r check.Report) exit.Code {
	switch {
	case r.Failed > 0:
		return exit.Unexpected
	case r.Warnings > 0 && o.Strict:
		return exit.Warnings
	}

	return exit.OK
}

// repeatUntilPassed repeats the checks every two seconds. The last rows are printed in any case.
func (o *Options) repeatUntilPassed(ctx context.Context, ch *check.Checker, rows []check.Row) ([]check.Row, error) {
	waiting, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	report := ui.NewProgress(o.Streams, o.Factory.Clock(), o.Output == formatJSON)
	defer report.Stop()
	ticker := o.Factory.Clock().NewTicker(2 * time.Second)
	defer ticker.Stop()

	for {
		r := check.Summarize(rows)
		if o.exitCodeOf(r) == exit.OK {
			return rows, nil
		}

		report.Step("%d failed, %d warnings; first: %s", r.Failed, r.Warnings, describeWorstRow(rows))

		select {
		case <-waiting.Done():
			if errors.Is(ctx.Err(), context.Canceled) {
				return nil, exit.Errorf(exit.Interrupted, "", "interrupted")
			}

			return rows, nil
		case <-ticker.C():
		}

		if next := o.runChecks(waiting, ch); waiting.Err() == nil {
			rows = next
		}
	}
}

func describeWorstRow(rows []check.Row) string {
	for _, want := range []check.Status{check.Fail, check.Warn} {
		for _, r := range rows {
			if r.Status == want {
				return r.Name + ": " + r.Message
			}
		}
	}

	return ""
}
