// Package sql implements `kubectl mssql sql`, which sends T-SQL to a replica without a SQL client on the machine.
// Begin with Options.Run. Scripts run in run.go, and interactive sessions in interactive.go.
package sql

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/complete"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/sqlcmd"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// loginTimeout bounds everything between the call and the first batch.
const loginTimeout = 20 * time.Second

// Options holds the flags, the dependencies and the session state of one call.
type Options struct {
	Name     string
	Encoding string
	Database string
	Login    string
	Output   string
	Timeout  time.Duration
	// Replicas has each --replica. Replica is the one of the present session, or "" for the primary.
	Replicas []string
	Replica  string
	// Outside asks for a session with the server itself, not inside its contained group.
	Outside bool
	// ForSpreadsheet defuses the cells of CSV output that a spreadsheet would take for formulas.
	ForSpreadsheet bool
	// Define has NAME=value of each -v.
	Define []string
	// Variables is auto, on or off.
	Variables string
	// Queries has each -Q, and Files each -i.
	Queries, Files []string

	program        string // how the user calls the plugin
	password       string
	contained      ag.Contained
	variables      sqlcmd.Variables
	connectionLost error // ended the connection of an interactive session
	onSecondary    bool  // the session goes to a replica that is not the primary

	Factory factory.Factory
	Streams *iostreams.IOStreams
	Getenv  func(string) string
	// LookupEnv tells an empty variable from a missing one.
	LookupEnv func(string) (string, bool)
}

// New returns the sql command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{program: f.Name(), Factory: f, Streams: s, Getenv: os.Getenv, LookupEnv: os.LookupEnv}
	cmd := &cobra.Command{
		Use:   "sql NAME",
		Short: "Run T-SQL on the primary or another replica",
		Long: `Run T-SQL on a server of an availability group or instance, through the API server.

It runs on the primary unless --replica names another replica. The login is sa with the password from the group's
Secret; with --login the password comes from the terminal, never from the command line. If MSSQL_PASSWORD is set, it is
the password of every login, also of sa: unset it to use the Secret.

In a contained group the session is inside the group, where its logins and jobs are. It is with the server itself if
you add --outside, or --replica without a database of the group in -d.

Scripts may have the commands GO, GO N, :setvar, :r, :on error, :reset, :quit and :exit of Microsoft's sqlcmd, and
variables: $(Name), defined by :setvar or -v. If a script defines none, $( is plain text. With --variables=on they also
come from the environment, as in sqlcmd. Scripts are read as UTF-8, or as UTF-16 with a byte order mark; --encoding names
another encoding. A script with an unknown command or variable, or with bytes that do not fit its encoding, is refused
before anything is sent. The first error stops a script. A transaction that is open at its end is rolled back, and the
exit code is 1.

Results go to standard output, messages and errors to standard error. Text output escapes control characters. CSV and
JSON have the values as they are, so a spreadsheet can run a cell as a formula: see --for-spreadsheet. JSON output is
one document.

Lines of an interactive session are saved in ~/.local/state/kubectl-mssql/sql_history (MSSQL_HISTORY names another
file, or off), except those that contain a password.`,
		Example: fmt.Sprintf(`  # one statement
  %[1]s sql demo -Q "SELECT @@SERVERNAME"

  # two scripts with GO lines, in one session
  %[1]s sql demo -d orders -i schema.sql -i data.sql

  # on two replicas, one after the other
  %[1]s sql demo --replica demo-0 --replica demo-1 -i server.sql

  # a deployment script with a variable
  %[1]s sql demo -i deploy.sql -v DatabaseName=orders

  # a script that an older Windows program saved
  %[1]s sql demo -i customers.sql --encoding windows-1252

  # as JSON, for programs
  %[1]s sql demo -Q "SELECT DB_NAME() AS db, SYSDATETIME() AS now" -o json

  # interactively, with a history
  %[1]s sql demo`, f.Name()),
		Args: arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Run(cmd.Context())
		},
	}
	flags := cmd.Flags()
	flags.StringArrayVarP(&o.Queries, "query", "Q", nil, "T-SQL to run; can be repeated")
	flags.StringArrayVarP(&o.Files, "input-file", "i", nil, "File with T-SQL, or - for standard input; can be repeated")
	flags.StringArrayVarP(&o.Define, "variable", "v", nil, "Variable of the script, as NAME=value; can be repeated")
	flags.StringVar(&o.Variables, "variables", variablesAuto,
		"Replace $(Name): auto (if the script or -v defines a variable), on (also from the environment) or off")
	flags.StringVar(&o.Encoding, "encoding", "",
		"Encoding or code page of a file that is not UTF-8 and has no byte order mark, such as windows-1252")
	flags.StringArrayVar(&o.Replicas, "replica", nil,
		"Replica to use; the primary by default. Repeat it to run a script on each in turn")
	flags.StringVarP(&o.Database, "database", "d", "", "Database to use; the default database of the login otherwise")
	flags.BoolVar(&o.Outside, "outside", false, "Connect to the server itself, not inside its contained group")
	flags.StringVar(&o.Login, "login", "sa", "Login name")
	flags.StringVarP(&o.Output, "output", "o", "text", "Output format: text, csv or json")
	flags.BoolVar(&o.ForSpreadsheet, "for-spreadsheet", false,
		"With -o csv, put an apostrophe before each cell that a spreadsheet would run as a formula")
	flags.DurationVar(&o.Timeout, "timeout", 0, "Time limit of one batch; 0 for no limit")
	complete.Flag(cmd, "variables", variablesAuto, variablesOn, variablesOff)

	return cmd
}

// Run checks the flags and the script, connects, and runs the script or an interactive session.
func (o *Options) Run(ctx context.Context) error {
	if err := o.validateFormatFlags(); err != nil {
		return err
	}

	if err := o.defineVariables(); err != nil {
		return err
	}

	interactive := o.Streams.StdinTTY && len(o.Queries)+len(o.Files) == 0
	if err := o.parseReplicas(interactive); err != nil {
		return err
	}

	if interactive {
		return o.runSession(ctx, nil)
	}

	loaded, err := o.loadScript(ctx)
	if err != nil {
		return err
	}

	defer loaded.files.Close()

	if len(o.Replicas) > 1 {
		return o.runOnEachReplica(ctx, loaded)
	}

	return o.runSession(ctx, loaded)
}

// runSession connects to one server, and runs a script, or an interactive session if there is none.
func (o *Options) runSession(ctx context.Context, loaded *script) error {
	conn, pod, closeAll, err := o.openConnection(ctx)
	if err != nil {
		return err
	}
	defer closeAll()

	if err := o.useDatabase(ctx, conn); err != nil {
		return err
	}

	stream, ok := conn.(mssql.Streamer)
	if !ok {
		return fmt.Errorf("the connection to %s cannot return results", pod)
	}

	if loaded == nil {
		err = o.runInteractive(ctx, stream, pod)
	} else {
		err = o.runScript(ctx, stream, loaded)
	}

	return o.endSession(ctx, conn, loaded, err)
}

// validateFormatFlags checks --output, --for-spreadsheet and --encoding.
func (o *Options) validateFormatFlags() error {
	switch format(o.Output) {
	case formatText, formatCSV, formatJSON:
	default:
		return exit.Errorf(exit.Usage, "use text, csv or json", "unknown output format %q", o.Output)
	}

	if o.ForSpreadsheet && format(o.Output) != formatCSV {
		return exit.Errorf(exit.Usage, "add -o csv", "--for-spreadsheet is only for CSV output")
	}

	if o.Encoding != "" {
		if err := textfile.CheckEncoding(o.Encoding); err != nil {
			return exit.With(exit.Usage,
				"use a name such as windows-1252, utf-16le or shift_jis, or a code page such as 850", err)
		}
	}

	return nil
}

// target is the server to connect to, and the place of the password of its sa.
type target struct {
	pod         string
	port        int32
	saSecret    string
	saSecretKey string
	spec        *v1alpha1.ServerSpec
}

// findTarget returns the server of the group with the given name, or else of the instance with that name.
func (o *Options) findTarget(ctx context.Context, c client.Client, namespace string) (target, error) {
	name := client.ObjectKey{Namespace: namespace, Name: o.Name}

	var group v1alpha1.SQLServerAvailabilityGroup
	err := c.Get(ctx, name, &group)
	switch {
	case err == nil:
		if err := change.RefuseIfKeptDown(server.Of(&group), o.Factory.Program()); err != nil {
			return target{}, err
		}

		o.warnIfClosed(server.Of(&group))
		change.ReadLease(ctx, c, o.Factory, &group).CorrectPrimary(&group, o.Streams.ErrOut)

		return o.chooseReplica(&group)
	case meta.IsNoMatchError(err):
		return target{}, exit.Errorf(exit.NotFound, o.Factory.Program().In("").Install(),
			"the operator is not installed in this cluster")
	case !apierrors.IsNotFound(err):
		return target{}, fmt.Errorf("read %s: %w", o.Name, err)
	}

	var instance v1alpha1.SQLServerInstance
	if err := c.Get(ctx, name, &instance); err != nil {
		if apierrors.IsNotFound(err) {
			return target{}, exit.Errorf(exit.NotFound,
				o.Factory.Program().Command("status")+" lists all groups and instances",
				"there is no availability group or instance %s in namespace %s", o.Name, namespace)
		}

		return target{}, fmt.Errorf("read %s: %w", o.Name, err)
	}

	if err := change.RefuseIfKeptDown(server.Of(&instance), o.Factory.Program()); err != nil {
		return target{}, err
	}

	if server.Of(&instance).IsDownForLostVolume() {
		return target{}, change.RefuseForLostVolume(o.Name, o.Factory.Program())
	}

	o.warnIfClosed(server.Of(&instance))

	pod := instance.ReplicaName()
	if o.Replica != "" && o.Replica != pod {
		return target{}, exit.Errorf(exit.NotFound, "leave out --replica: an instance has one server, "+pod,
			"%s has no replica %s", o.Name, o.Replica)
	}

	secret, key := instance.Spec.SAPasswordSecret(instance.Name)

	return target{
		pod:         pod,
		port:        portOrDefault(instance.Spec.Port),
		saSecret:    secret,
		saSecretKey: key,
		spec:        &instance.Spec.ServerSpec,
	}, nil
}

// chooseReplica returns the replica of --replica, or else the primary. It records in o whether the group is contained
// and whether the replica is a secondary, because the login depends on both.
func (o *Options) chooseReplica(group *v1alpha1.SQLServerAvailabilityGroup) (target, error) {
	o.contained = ag.Contained(group.Contained())

	pod := o.Replica
	if pod == "" {
		pod = group.Status.PrimaryReplica
	}

	replicas := group.ReplicaNames()
	if pod == "" {
		hint := fmt.Sprintf("choose one with --replica (%s), or wait: %s",
			strings.Join(replicas, ", "), o.Factory.Program().Command("status", o.Name, "-w"))

		return target{}, exit.Errorf(exit.Refused, hint, "%s has no primary now", o.Name)
	}

	if !slices.Contains(replicas, pod) {
		hint := "replicas: " + strings.Join(replicas, ", ")
		return target{}, exit.Errorf(exit.NotFound, hint, "%s has no replica %s", o.Name, pod)
	}

	o.onSecondary = pod != group.Status.PrimaryReplica
	secret, key := group.Spec.SAPasswordSecret(group.Name)

	return target{
		pod:         pod,
		port:        portOrDefault(group.Spec.Port),
		saSecret:    secret,
		saSecretKey: key,
		spec:        &group.Spec.ServerSpec,
	}, nil
}

func portOrDefault(p int32) int32 {
	if p == 0 {
		return v1alpha1.PortTDS
	}

	return p
}

// openConnection finds the server and the password, and logs in. It returns the connection, the name of the pod, and a
// function that closes the connection.
func (o *Options) openConnection(ctx context.Context) (mssql.Conn, string, func(), error) {
	kube, err := o.Factory.Client()
	if err != nil {
		return nil, "", nil, err
	}

	config, err := o.Factory.RESTConfig()
	if err != nil {
		return nil, "", nil, err
	}

	namespace, _, err := o.Factory.Namespace()
	if err != nil {
		return nil, "", nil, err
	}

	server, err := o.findTarget(ctx, kube, namespace)
	if err != nil {
		return nil, "", nil, err
	}

	if o.password == "" { // It is asked for only once, however many replicas follow.
		if o.password, err = o.readPassword(ctx, kube, namespace, server.saSecret, server.saSecretKey); err != nil {
			return nil, "", nil, err
		}
	}

	conn, closeAll, err := o.dialThroughTunnel(ctx, kube, config, namespace, server, o.password)
	if err != nil {
		return nil, "", nil, err
	}

	return conn, server.pod, closeAll, nil
}

// dialThroughTunnel opens a tunnel to the server's pod through the API server, and logs in within loginTimeout. It
// returns the connection, and a function that closes both the connection and the tunnel.
func (o *Options) dialThroughTunnel(
	ctx context.Context,
	kube client.Reader,
	config *rest.Config,
	namespace string,
	server target,
	password string,
) (mssql.Conn, func(), error) {
	dialCtx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()

	pod := client.ObjectKey{Namespace: namespace, Name: server.pod}

	verification, err := cluster.TunnelTLS(dialCtx, kube, o.Name, server.spec, pod)
	if err != nil {
		return nil, nil, err
	}

	tunnel, err := cluster.OpenTunnel(dialCtx, config, namespace, server.pod, server.port)
	if err != nil {
		return nil, nil, err
	}

	dialer := &mssql.Dialer{AppName: "kubectl mssql sql", LoginTimeout: 15 * time.Second}

	conn, err := dialer.Dial(dialCtx, tunnel.Addr(), mssql.Login{
		User:               o.Login,
		Database:           o.loginDatabase(),
		UseDefaultDatabase: o.usesDefaultDatabase(),
		ReadOnlyIntent:     o.onSecondary,
		Password:           func(context.Context) (string, error) { return password, nil },
		TLS:                verification,
	})
	if err != nil {
		tunnel.Close()

		return nil, nil, exit.With(
			exit.Of(err), o.loginFailureHint(server.saSecret, err),
			fmt.Errorf("log in to %s as %s: %w", server.pod, o.Login, err),
		)
	}

	return conn, func() {
		_ = conn.Close() // the session ends with its tunnel in any case
		tunnel.Close()
	}, nil
}
