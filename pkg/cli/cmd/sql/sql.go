// Package sql is `kubectl mssql sql`: T-SQL to a replica, without a client on the machine.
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
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/complete"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/sqlcmd"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/textfile"
)

// loginTimeout bounds everything between the call and the first batch.
const loginTimeout = 20 * time.Second

// Options of one call.
type Options struct {
	Name     string
	Encoding string
	Replica  string
	Database string
	Login    string
	Output   string
	Timeout  time.Duration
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

// New is the command.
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
	fl := cmd.Flags()
	fl.StringArrayVarP(&o.Queries, "query", "Q", nil, "T-SQL to run; can be repeated")
	fl.StringArrayVarP(&o.Files, "input-file", "i", nil, "File with T-SQL, or - for standard input; can be repeated")
	fl.StringArrayVarP(&o.Define, "variable", "v", nil, "Variable of the script, as NAME=value; can be repeated")
	fl.StringVar(&o.Variables, "variables", variablesAuto,
		"Replace $(Name): auto (if the script or -v defines a variable), on (also from the environment) or off")
	fl.StringVar(&o.Encoding, "encoding", "",
		"Encoding or code page of a file that is not UTF-8 and has no byte order mark, such as windows-1252")
	fl.StringVar(&o.Replica, "replica", "", "Replica to use; the primary by default")
	fl.StringVarP(&o.Database, "database", "d", "", "Database to use; the default database of the login otherwise")
	fl.BoolVar(&o.Outside, "outside", false, "Connect to the server itself, not inside its contained group")
	fl.StringVar(&o.Login, "login", "sa", "Login name")
	fl.StringVarP(&o.Output, "output", "o", "text", "Output format: text, csv or json")
	fl.BoolVar(&o.ForSpreadsheet, "for-spreadsheet", false,
		"With -o csv, put an apostrophe before each cell that a spreadsheet would run as a formula")
	fl.DurationVar(&o.Timeout, "timeout", 0, "Time limit of one batch; 0 for no limit")
	complete.Flag(cmd, "variables", variablesAuto, variablesOn, variablesOff)

	return cmd
}

// Run connects and sends.
func (o *Options) Run(ctx context.Context) error {
	switch format(o.Output) {
	case formatText, formatCSV, formatJSON:
	default:
		return exit.Errorf(exit.Usage, "use text, csv or json", "unknown output format %q", o.Output)
	}

	if o.ForSpreadsheet && format(o.Output) != formatCSV {
		return exit.Errorf(exit.Usage, "add -o csv", "--for-spreadsheet is only for CSV output")
	}

	if o.Encoding != "" {
		if err := textfile.Known(o.Encoding); err != nil {
			return exit.With(exit.Usage,
				"use a name such as windows-1252, utf-16le or shift_jis, or a code page such as 850", err)
		}
	}

	if err := o.defineVariables(); err != nil {
		return err
	}

	interactive := o.Streams.StdinTTY && len(o.Queries)+len(o.Files) == 0
	var s *script
	if !interactive {
		var err error
		if s, err = o.loadScript(ctx); err != nil {
			return err
		}

		defer s.files.Close()
	}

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

	if interactive {
		err = o.runInteractive(ctx, stream, pod)
	} else {
		err = o.runScript(ctx, stream, s)
	}

	return o.endSession(ctx, conn, s, err)
}

// findTarget finds the pod and the Secret of sa's password.
func (o *Options) findTarget(
	ctx context.Context,
	c client.Client,
	ns string,
) (pod string, port int32, secret, key string, err error) {
	var g v1alpha1.SQLServerAvailabilityGroup
	err = c.Get(ctx, client.ObjectKey{Namespace: ns, Name: o.Name}, &g)
	switch {
	case err == nil:
		pod, o.contained = o.Replica, ag.Contained(g.Contained())
		if pod == "" {
			pod = g.Status.PrimaryReplica
		}

		if pod == "" {
			return "", 0, "", "", exit.Errorf(exit.Refused,
				fmt.Sprintf("choose one with --replica (%s), or wait: %s",
					strings.Join(g.ReplicaNames(), ", "), o.Factory.Program().Command("status", o.Name, "-w")),
				"%s has no primary now", o.Name)
		}

		if !slices.Contains(g.ReplicaNames(), pod) {
			return "", 0, "", "", exit.Errorf(
				exit.NotFound, "replicas: "+strings.Join(g.ReplicaNames(), ", "), "%s has no replica %s", o.Name, pod,
			)
		}

		o.onSecondary = pod != g.Status.PrimaryReplica
		secret, key = g.Spec.SAPasswordSecret(g.Name)

		return pod, portOrDefault(g.Spec.Port), secret, key, nil
	case meta.IsNoMatchError(err):
		return "", 0, "", "", exit.Errorf(exit.NotFound, o.Factory.Program().In("").Install(),
			"the operator is not installed in this cluster")
	case !apierrors.IsNotFound(err):
		return "", 0, "", "", fmt.Errorf("read %s: %w", o.Name, err)
	}

	var i v1alpha1.SQLServerInstance
	if err := c.Get(ctx, client.ObjectKey{Namespace: ns, Name: o.Name}, &i); err != nil {
		if apierrors.IsNotFound(err) {
			return "", 0, "", "", exit.Errorf(exit.NotFound,
				o.Factory.Program().Command("status")+" lists all groups and instances",
				"there is no availability group or instance %s in namespace %s", o.Name, ns)
		}

		return "", 0, "", "", fmt.Errorf("read %s: %w", o.Name, err)
	}

	secret, key = i.Spec.SAPasswordSecret(i.Name)

	return i.Name + "-0", portOrDefault(i.Spec.Port), secret, key, nil
}

func portOrDefault(p int32) int32 {
	if p == 0 {
		return v1alpha1.PortTDS
	}

	return p
}

func (o *Options) openConnection(ctx context.Context) (mssql.Conn, string, func(), error) {
	c, err := o.Factory.Client()
	if err != nil {
		return nil, "", nil, err
	}

	config, err := o.Factory.RESTConfig()
	if err != nil {
		return nil, "", nil, err
	}

	ns, _, err := o.Factory.Namespace()
	if err != nil {
		return nil, "", nil, err
	}

	pod, port, secret, key, err := o.findTarget(ctx, c, ns)
	if err != nil {
		return nil, "", nil, err
	}

	password, err := o.readPassword(ctx, c, ns, secret, key)
	if err != nil {
		return nil, "", nil, err
	}

	dialCtx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()

	tun, err := cluster.OpenTunnel(dialCtx, config, ns, pod, port)
	if err != nil {
		return nil, "", nil, err
	}

	// The tunnel ends on the pod's own loopback and is authenticated by the API server
	// and the kubelet, so the server's certificate adds nothing here.
	d := &mssql.Dialer{AppName: "kubectl mssql sql", LoginTimeout: 15 * time.Second}

	conn, err := d.Dial(dialCtx, tun.Addr(), mssql.Login{
		User:           o.Login,
		Database:       o.loginDatabase(),
		OwnDatabase:    o.usesDefaultDatabase(),
		ReadOnlyIntent: o.onSecondary,
		Password:       func(context.Context) (string, error) { return password, nil },
	})
	if err != nil {
		tun.Close()

		return nil, "", nil, exit.With(
			exit.Of(err), o.loginFailureHint(secret, err), fmt.Errorf("log in to %s as %s: %w", pod, o.Login, err),
		)
	}

	return conn, pod, func() {
		_ = conn.Close() // the session ends with its tunnel in any case
		tun.Close()
	}, nil
}
