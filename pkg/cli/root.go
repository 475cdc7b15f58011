package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericclioptions"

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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/hibernate"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/history"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/install"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/login"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/logs"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cmd/patch"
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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/help"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/help/rights"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/complete"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/installation"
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

// NewRoot builds the command tree. argv0 decides the name in help texts and hints, because kubectl starts the plugin as
// kubectl-mssql while people type `kubectl mssql`.
func NewRoot(argv0 string, s *iostreams.IOStreams) *cobra.Command {
	name := DisplayName(argv0)
	kubeconfigFlags := genericclioptions.NewConfigFlags(true)
	f := factory.New(kubeconfigFlags, name)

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
		Args:          rejectUnknownVerb(name),
		RunE:          func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}

	s.EscapeOutput()
	root.SetIn(s.In)
	root.SetOut(s.Out)
	root.SetErr(s.ErrOut)
	root.SetFlagErrorFunc(explainFlagError)

	color := string(s.Color)
	sharedFlags := pflag.NewFlagSet("options", pflag.ContinueOnError)
	kubeconfigFlags.AddFlags(sharedFlags)
	sharedFlags.StringVar(&color, "color", color, "Use color: auto, always or never")
	sharedFlags.BoolVar(&s.ASCII, "ascii", s.ASCII, "Print only ASCII characters")

	var clientLogLevel int
	sharedFlags.IntVar(&clientLogLevel, "client-log-level", 0,
		"Log level of the Kubernetes client, like -v of kubectl; 6, the highest, shows each request")

	// pluginVerb puts a verb into a group of the help text, and gives it the shared flags and the checks before a run.
	pluginVerb := func(cmd *cobra.Command, group string) *cobra.Command {
		cmd.GroupID = group

		// Only the plugin's verbs get the kubeconfig flags, because the operator and the
		// instance manager must not inherit --context.
		cmd.PersistentFlags().AddFlagSet(sharedFlags)
		ownPreRun := cmd.PersistentPreRunE
		cmd.PersistentPreRunE = func(c *cobra.Command, args []string) error {
			discardControllerRuntimeLogs(s)

			if err := setColorMode(s, color); err != nil {
				return err
			}

			if err := setClientLogLevel(s, clientLogLevel); err != nil {
				return err
			}

			if err := cmp.Or(checkSQLNames(c, args), checkNeededSwitches(c)); err != nil {
				return err
			}

			if err := resolveNames(c, args, f); err != nil {
				return err
			}

			if ownPreRun != nil {
				if err := ownPreRun(c, args); err != nil {
					return err
				}
			}

			return installation.CheckSkew(c.Context(), f, rights.Path(c), toleratedSkew(c))
		}

		return cmd
	}

	addHelpGroups(root)

	addVerbs(root, name, f, s, pluginVerb)

	shell := completion.New(argv0, filepath.SplitList(os.Getenv("PATH")), name, s)
	shell.GroupID = groupShell
	root.AddCommand(shell)
	complete.Tree(root, f, kubeconfigFlags)
	root.SetHelpCommandGroupID(groupShell)
	help.AddTo(root, s, sharedFlags)
	markArgumentErrorsAsUsage(root)
	unifyDryRun(root)
	refuseSecondTargets(root, sharedFlags)
	explainInterruptions(root, f)

	return root
}

// addVerbs adds the verbs of the plugin to the root command. It passes each through pluginVerb, which puts the verb
// under a heading of the help, and gives it the shared flags.
func addVerbs(
	root *cobra.Command,
	name string,
	f *factory.Kube,
	s *iostreams.IOStreams,
	pluginVerb func(cmd *cobra.Command, group string) *cobra.Command,
) {
	root.AddCommand(
		pluginVerb(install.New(f, s), groupOperator),
		pluginVerb(upgrade.New(f, s), groupOperator),
		pluginVerb(uninstall.New(f, s), groupOperator),
		pluginVerb(check.New(f, s), groupOperator),
		pluginVerb(version.New(f, s), groupOperator),
		pluginVerb(create.New(f, s), groupCreate),
		pluginVerb(status.New(f, s), groupInspect),
		pluginVerb(status.NewList(f, s), groupInspect),
		pluginVerb(dashboard.New(f, s), groupInspect),
		pluginVerb(history.New(f, s), groupInspect),
		pluginVerb(events.New(f, s), groupInspect),
		pluginVerb(logs.New(f, s), groupInspect),
		pluginVerb(report.New(f, s), groupInspect),
		pluginVerb(explain.New(name, s), groupInspect),
		pluginVerb(sql.New(f, s), groupData),
		pluginVerb(database.New(f, s), groupData),
		pluginVerb(restore.New(f, s), groupData),
		pluginVerb(login.New(f, s), groupData),
		pluginVerb(backup.New(f, s), groupData),
		pluginVerb(connectionstring.New(f, s), groupData),
		pluginVerb(portforward.New(f, s), groupData),
		pluginVerb(failover.New(f, s), groupFailover),
		pluginVerb(cutover.New(f, s), groupFailover),
		pluginVerb(cutover.NewReopen(f, s), groupFailover),
		pluginVerb(restart.New(f, s), groupFailover),
		pluginVerb(cancel.New(f, s), groupFailover),
		pluginVerb(fence.New(f, s), groupFence),
		pluginVerb(pause.New(f, s), groupFence),
		pluginVerb(pause.NewResume(f, s), groupFence),
		pluginVerb(hibernate.New(f, s), groupFence),
		pluginVerb(hibernate.NewWake(f, s), groupFence),
		pluginVerb(patch.New(f, s), groupChange),
		pluginVerb(resize.New(f, s), groupChange),
		pluginVerb(scale.New(f, s), groupChange),
		pluginVerb(reinit.New(f, s), groupChange),
		pluginVerb(rotate.New(f, s), groupChange),
	)
}

// addHelpGroups adds the headings under which the help lists the verbs.
func addHelpGroups(root *cobra.Command) {
	root.AddGroup(
		&cobra.Group{ID: groupOperator, Title: "Operator:"},
		&cobra.Group{ID: groupCreate, Title: "Create:"},
		&cobra.Group{ID: groupInspect, Title: "Inspect:"},
		&cobra.Group{ID: groupFailover, Title: "Fail over and restart:"},
		&cobra.Group{ID: groupFence, Title: "Fence, pause and hibernate:"},
		&cobra.Group{ID: groupChange, Title: "Change:"},
		&cobra.Group{ID: groupData, Title: "Data:"},
		&cobra.Group{ID: groupShell, Title: "Shell:"},
	)
}

// rejectUnknownVerb returns the argument check of the root command, where any argument is a verb that does not exist.
func rejectUnknownVerb(programName string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			return nil
		}

		hint := arguments.DidYouMean(cmd, args[0]) + "%s --help lists the verbs"
		if args[0] == "connect" { // People may mean any of three verbs by it.
			hint = "%[1]s sql NAME for a session, %[1]s port-forward NAME for a local port, " +
				"%[1]s connection-string NAME for an application"
		}

		return exit.Errorf(exit.Usage, fmt.Sprintf(hint, programName), "unknown verb %q", args[0])
	}
}

// explainFlagError turns an error in the flags into a usage error with a hint. --dry-run gets its own hint, because
// some commands have no dry run on the server.
func explainFlagError(cmd *cobra.Command, err error) error {
	if e, ok := errors.AsType[*pflag.InvalidValueError](err); ok && e.GetFlag().Name == "dry-run" {
		return exit.Errorf(exit.Usage, "use --dry-run alone",
			"--dry-run of %s takes no value other than client or none", cmd.CommandPath())
	}

	unknown, isUnknown := errors.AsType[*pflag.NotExistError](err)
	if isUnknown && unknown.GetSpecifiedName() == "v" && unknown.GetSpecifiedShortnames() == "" {
		return exit.With(exit.Usage, "to see the requests to the API server, use --client-log-level 6", err)
	}

	return exit.With(exit.Usage, fmt.Sprintf("see %s --help", cmd.CommandPath()), rewordParseError(err))
}

// setColorMode checks the value of --color and applies it to the streams.
func setColorMode(streams *iostreams.IOStreams, color string) error {
	switch mode := iostreams.ColorMode(color); mode {
	case iostreams.ColorAuto, iostreams.ColorAlways, iostreams.ColorNever:
		streams.Color = mode
	default:
		return exit.Errorf(exit.Usage, "use auto, always or never",
			"--color must be auto, always or never, got %q", color)
	}

	return nil
}

// toleratedSkew returns how far apart the versions of plugin and operator can be for a command. Whatever it does not
// name needs the same release, unless it only reads.
func toleratedSkew(cmd *cobra.Command) installation.SkewLevel {
	isOn := func(flag string) bool { return cmd.Flag(flag).Value.String() == "true" }

	if cmd.HasSubCommands() || isDryRun(cmd) {
		return installation.FurtherApart
	}

	switch rights.Path(cmd) {
	case "install", "upgrade", "uninstall":
		return installation.FurtherApart
	case "report", "sql", "connection-string", "port-forward", "backup download": // These only read from Kubernetes.
		return installation.FurtherApart
	case "backup key":
		if !isOn("saved") {
			return installation.FurtherApart
		}
	case "failover":
		if isOn("direct") { // It asks nothing of the operator.
			return installation.FurtherApart
		}

		return installation.OneReleaseApart
	case "fence on", "fence off", "restore":
		return installation.OneReleaseApart
	case "backup delete": // It needs only the role view, because it writes to the store alone.
		return installation.SameRelease
	}

	if need, _ := rights.Of(cmd); need.Level == rights.View {
		return installation.FurtherApart
	}

	return installation.SameRelease
}

// markArgumentErrorsAsUsage wraps the argument check of cmd and of all its subcommands, so that an error without an
// exit code becomes a usage error with a hint at --help.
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

// DisplayName returns the name by which the user calls the program: "kubectl mssql" for a kubectl plugin,
// or else the file name.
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
