// Package cli is the plugin: the root of its verbs, which are the packages below cmd.
package cli

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/cancel"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/check"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/completion"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/connectionstring"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/create"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/cutover"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/dashboard"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/database"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/explain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/failover"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/fence"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/history"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/install"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/login"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/logs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/pause"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/portforward"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/reinit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/report"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/resize"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/restart"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/restore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/rotate"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/scale"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/sql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/uninstall"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/upgrade"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/version"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/complete"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/help"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
)

// Groups of verbs in the help text.
const (
	groupOperator = "operator"
	groupCreate   = "create"
	groupInspect  = "see"
	groupFailover = "move"
	groupFence    = "hold"
	groupChange   = "change"
	groupData     = "data"
	groupShell    = "shell"
)

// NewRoot builds the command tree. argv0 decides how we call ourselves: kubectl
// starts plugins as kubectl-mssql, and people type `kubectl mssql`.
func NewRoot(argv0 string, s *iostreams.IOStreams) *cobra.Command {
	name := DisplayName(argv0)
	flags := genericclioptions.NewConfigFlags(true)
	f := factory.New(flags, name)

	root := &cobra.Command{
		Use:   "kubectl-mssql",
		Short: "SQL Server availability groups and instances in Kubernetes",
		Long: `Install, create, monitor and operate SQL Server availability groups in Kubernetes.

Every verb works in the namespace of the current context unless you set -n.`,
		Example: fmt.Sprintf(`  %[1]s create ag demo --database orders --accept-eula
  %[1]s status demo
  %[1]s failover demo`, name),
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: name},
		SilenceUsage:  true,
		SilenceErrors: true,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}

			hint := arguments.DidYouMean(cmd, args[0]) + "%s --help lists the verbs"
			if args[0] == "connect" { // three things that people may mean by it
				hint = "%[1]s sql NAME for a session, %[1]s port-forward NAME for a local port, " +
					"%[1]s connection-string NAME for an application"
			}

			return exit.Errorf(exit.Usage, fmt.Sprintf(hint, name), "unknown verb %q", args[0])
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	s.EscapeOutput()
	root.SetIn(s.In)
	root.SetOut(s.Out)
	root.SetErr(s.ErrOut)
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		if e, ok := errors.AsType[*pflag.ValueRequiredError](err); ok && e.GetSpecifiedName() == "dry-run" {
			return exit.With(exit.Usage, "use --dry-run=client or --dry-run=server", err)
		}

		if e, ok := errors.AsType[*pflag.InvalidValueError](err); ok && e.GetFlag().Name == "dry-run" {
			return exit.Errorf(exit.Usage, "use --dry-run alone", "--dry-run of %s takes no value", cmd.CommandPath())
		}

		return exit.With(exit.Usage, fmt.Sprintf("see %s --help", cmd.CommandPath()), err)
	})
	color := string(s.Color)
	shared := pflag.NewFlagSet("options", pflag.ContinueOnError)
	flags.AddFlags(shared)
	shared.StringVar(&color, "color", color, "Use color: auto, always or never")
	shared.BoolVar(&s.ASCII, "ascii", s.ASCII, "Print only ASCII characters")
	plugin := func(cmd *cobra.Command, group string) *cobra.Command {
		cmd.GroupID = group
		// The kubeconfig flags hang on the plugin's verbs only: the operator and the
		// instance manager must not inherit --context.
		cmd.PersistentFlags().AddFlagSet(shared)
		before := cmd.PersistentPreRunE
		cmd.PersistentPreRunE = func(c *cobra.Command, args []string) error {
			discardControllerRuntimeLogs(s)

			switch m := iostreams.ColorMode(color); m {
			case iostreams.ColorAuto, iostreams.ColorAlways, iostreams.ColorNever:
				s.Color = m
			default:
				return exit.Errorf(exit.Usage, "use auto, always or never",
					"--color must be auto, always or never, got %q", color)
			}

			if before != nil {
				if err := before(c, args); err != nil {
					return err
				}
			}

			if sendsRequests(group, c) {
				return installation.CheckSkew(c.Context(), f, s)
			}

			return nil
		}

		return cmd
	}
	root.AddGroup(
		&cobra.Group{ID: groupOperator, Title: "Operator:"},
		&cobra.Group{ID: groupCreate, Title: "Create:"},
		&cobra.Group{ID: groupInspect, Title: "Inspect:"},
		&cobra.Group{ID: groupFailover, Title: "Fail over and restart:"},
		&cobra.Group{ID: groupFence, Title: "Fence and pause:"},
		&cobra.Group{ID: groupChange, Title: "Change:"},
		&cobra.Group{ID: groupData, Title: "Data:"},
		&cobra.Group{ID: groupShell, Title: "Shell:"},
	)
	root.AddCommand(
		plugin(install.New(f, s), groupOperator),
		plugin(upgrade.New(f, s), groupOperator),
		plugin(uninstall.New(f, s), groupOperator),
		plugin(check.New(f, s), groupOperator),
		plugin(version.New(f, s), groupOperator),
		plugin(create.New(f, s), groupCreate),
		plugin(status.New(f, s), groupInspect),
		plugin(status.NewList(f, s), groupInspect),
		plugin(dashboard.New(f, s), groupInspect),
		plugin(history.New(f, s), groupInspect),
		plugin(events.New(f, s), groupInspect),
		plugin(logs.New(f, s), groupInspect),
		plugin(report.New(f, s), groupInspect),
		plugin(explain.New(name, s), groupInspect),
		plugin(sql.New(f, s), groupData),
		plugin(database.New(f, s), groupData),
		plugin(restore.New(f, s), groupData),
		plugin(login.New(f, s), groupData),
		plugin(backup.New(f, s), groupData),
		plugin(connectionstring.New(f, s), groupData),
		plugin(portforward.New(f, s), groupData),
		plugin(failover.New(f, s), groupFailover),
		plugin(cutover.New(f, s), groupFailover),
		plugin(cutover.NewReopen(f, s), groupFailover),
		plugin(restart.New(f, s), groupFailover),
		plugin(cancel.New(f, s), groupFailover),
		plugin(fence.New(f, s), groupFence),
		plugin(pause.New(f, s), groupFence),
		plugin(pause.NewResume(f, s), groupFence),
		plugin(pause.NewMaintenance(f, s), groupFence), // hidden: the names of 0.1.0
		plugin(resize.New(f, s), groupChange),
		plugin(scale.New(f, s), groupChange),
		plugin(reinit.New(f, s), groupChange),
		plugin(rotate.New(f, s), groupChange),
	)
	shell := completion.New(argv0, filepath.SplitList(os.Getenv("PATH")), name, s)
	shell.GroupID = groupShell
	root.AddCommand(shell)
	complete.Tree(root, f, flags)
	root.SetHelpCommandGroupID(groupShell)
	help.AddTo(root, s, shared)
	markArgumentErrorsAsUsage(root)

	return root
}

// sendsRequests tells whether a verb sends orders to the operator, so that their versions
// must fit. A dry run on the client's side needs no cluster and asks none.
func sendsRequests(group string, c *cobra.Command) bool {
	switch group {
	case groupOperator, groupInspect, groupData, groupShell:
		return false
	}

	if c.Name() == "list" { // a list within a group of writing verbs
		return false
	}

	dry := c.Flag("dry-run")

	return c.Runnable() && (dry == nil || dry.Value.String() == "" || dry.Value.String() == "false")
}

// markArgumentErrorsAsUsage gives every verb's complaint about its arguments the exit code of
// wrong usage and the way to the help.
func markArgumentErrorsAsUsage(cmd *cobra.Command) {
	if check := cmd.Args; check != nil {
		cmd.Args = func(c *cobra.Command, args []string) error {
			err := check(c, args)
			var coded *exit.Error
			if err == nil || errors.As(err, &coded) {
				return err
			}

			hint := fmt.Sprintf("see %s --help", c.CommandPath())
			if len(args) > 0 {
				hint = arguments.DidYouMean(c, args[0]) + hint
			}

			return exit.With(exit.Usage, hint, err)
		}
	}

	for _, c := range cmd.Commands() {
		markArgumentErrorsAsUsage(c)
	}
}

// DisplayName is "kubectl mssql" when kubectl started us, else the file's own name.
func DisplayName(argv0 string) string {
	base := strings.TrimSuffix(filepath.Base(argv0), ".exe")
	if rest, ok := strings.CutPrefix(base, "kubectl-"); ok {
		return "kubectl " + strings.ReplaceAll(rest, "_", "-")
	}

	if strings.HasPrefix(base, "kubectl_complete-") {
		return "kubectl mssql"
	}

	return base
}
