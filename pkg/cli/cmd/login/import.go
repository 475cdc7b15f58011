package login

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql/loginimport"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// importOptions holds the arguments and flags of `login import`.
type importOptions struct {
	change.Call
	source         source
	target         target
	names          []string
	all, overwrite bool
}

const (
	// callTimeout limits the time to log in, and that of each batch.
	callTimeout = 30 * time.Second
	// maxNames bounds the arguments; --all has no limit.
	maxNames = 1000
)

// newImport returns the command `login import`.
func newImport(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &importOptions{Call: change.Call{Factory: f, Streams: s, Verb: "login import"}}
	o.target.Call = &o.Call
	cmd := &cobra.Command{
		Use:   "import NAME [LOGIN...]",
		Short: "Copy logins from another server, with their passwords",
		Long: `Copy SQL logins from another server, with their SIDs and password hashes, so that applications keep their passwords and
the users of imported databases keep their logins. The source is only read. The hashes pass through this machine and a
port-forward; they are not printed, and no Kubernetes object holds them.

Default database, language, password policy, disabled state and DENY permissions are copied. Server roles and granted server
permissions are only shown. If one of the logins cannot be imported, none is. The command can be repeated.

The password of the source comes from --password-file, from MSSQL_SOURCE_PASSWORD or from the terminal. The target is reached
as with the verb sql: as sa with the password in its Secret, or with MSSQL_PASSWORD.`,
		Example: fmt.Sprintf(`  %[1]s login import demo --from old-server,1433 --login sa web reports

  # All SQL logins, from a server whose certificate your own authority has signed
  %[1]s login import demo --from old-server --source-ca-file ca.pem --all`, f.Name()),
		Args: arguments.Between(1, maxNames, "group or instance, logins"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			o.names = args[1:]

			return o.Do(cmd.Context(), &change.Result{Target: o.source.from}, o.run)
		},
	}
	flags := cmd.Flags()
	o.source.addFlags(flags)
	flags.StringVar(&o.target.login, "target-login", "sa", "Login on the target; a member of sysadmin")
	flags.BoolVar(&o.all, "all", false, "Import all SQL logins but sa")
	flags.BoolVar(&o.overwrite, "overwrite", false,
		"Give logins that were imported before the source's password and settings again")
	o.AddTo(cmd, time.Minute)

	return cmd
}

// run reads the logins of both servers, shows the plan, and imports the logins once the user has confirmed.
func (o *importOptions) run(ctx context.Context, result *change.Result) error {
	// Exactly one of the two must be given.
	if o.all == (len(o.names) > 0) {
		return exit.Errorf(exit.Usage, "", "expected either the names of logins or --all")
	}

	if err := o.source.parseFlags(); err != nil {
		return err
	}

	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if err := o.CheckAwake(); err != nil {
		return err
	}

	if err := o.target.resolveConnection(ctx); err != nil {
		return err
	}

	sourceLogins, err := o.source.readLogins(ctx, o.Streams)
	if err != nil {
		return err
	}

	targetLogins, err := o.target.readLogins(ctx, o.target.primary)
	if err != nil {
		return err
	}

	if o.all {
		o.names = sourceLogins.SQLLogins()
		if len(o.names) == 0 {
			return exit.Errorf(exit.NotFound, "", "%s shows %s no SQL login but sa", o.source.from, o.source.login)
		}
	}

	steps := loginimport.Plan(sourceLogins, targetLogins, o.names, o.overwrite)

	plan, err := o.planImport(steps)
	if err != nil {
		return err
	}

	if confirmed, err := o.Propose(ctx, result, plan); !confirmed {
		return err
	}

	result.Plan = plan.Lines
	o.NoteReason(ctx, o.Object())

	return o.importLogins(ctx, result, steps)
}

// maxUnremarkableLogins is how many logins the plan lists without -v, besides those that change or have notes.
const maxUnremarkableLogins = 5

// planImport returns the plan to confirm, or an error if any login cannot be imported.
func (o *importOptions) planImport(steps []loginimport.Step) (*change.Plan, error) {
	plan := &change.Plan{
		Title: fmt.Sprintf("Import %s from %s to %s/%s",
			humanize.Count(len(steps), "login"), o.source.from, o.Namespace, o.Name),
		Level: change.Reversible,
	}
	var refused []string
	for i, step := range steps {
		if step.Action == loginimport.Refuse {
			refused = append(refused, step.Name+" "+step.Notes[0])
		}

		// In a long list, a login that is not changed and has no notes is shown only with -v.
		isDetail := i >= maxUnremarkableLogins && step.Action != loginimport.Change && len(step.Notes) == 0
		text := strings.Join(append([]string{step.Name}, step.Notes...), "; it ")
		plan.DetailIf(isDetail, string(step.Action), "%s", text)

		if step.Action != loginimport.Keep {
			// The step grants access, or changes the password of a login that is in use.
			plan.Raise(change.Outage)
		}
	}

	if len(refused) > 0 {
		return nil, exit.Errorf(exit.Refused, "name only the other logins; nothing was changed",
			"cannot import the logins:\n%s", strings.Join(refused, "\n"))
	}

	plan.Add("source", "is only read")
	plan.Add("undo", "DROP LOGIN on the primary removes a new login; a replaced password cannot be brought back")

	return plan, nil
}

// importLogins creates or changes the logins on the primary, and waits until the secondaries have them.
func (o *importOptions) importLogins(ctx context.Context, result *change.Result, steps []loginimport.Step) error {
	progress := o.StartProgress(result)
	defer progress.Stop()
	changed := 0

	err := o.target.withSession(ctx, o.target.primary, func(conn mssql.Conn) error {
		for _, step := range steps {
			if step.Action == loginimport.Keep {
				continue
			}

			ctx, cancel := context.WithTimeout(ctx, callTimeout)
			err := conn.Exec(ctx, step.Statement().Text())
			cancel()

			if err != nil {
				return exit.Errorf(exit.Unexpected, "the command can be repeated",
					"cannot import login %s after %d others: %s", step.Name, changed, redactServerError(err))
			}

			changed++
		}

		return nil
	})
	if err != nil {
		return err
	}

	whereLoginsAre, err := o.waitForSecondaries(ctx, progress, steps)
	if err != nil {
		return err
	}

	result.Result = change.ResultDone
	result.Message = fmt.Sprintf("logins imported: %d, there before: %d; %s",
		changed, len(steps)-changed, whereLoginsAre)
	if changed == 0 {
		result.Result = change.ResultAlreadySo
	}

	progress.Done("%s", result.Message)

	return nil
}

// redactServerError returns the text of an error. Of an error from SQL Server it gives only the number, because the
// message can quote the statement, and so the password hash.
func redactServerError(err error) string {
	if errorNumbers := mssql.AsError(err).All; len(errorNumbers) > 0 {
		return fmt.Sprintf("SQL Server answered with Msg %d", errorNumbers[0])
	}

	return err.Error()
}

// waitForSecondaries waits until the other replicas have copied the logins. It returns a sentence that
// says where the logins are.
func (o *importOptions) waitForSecondaries(
	ctx context.Context,
	progress *change.Progress,
	steps []loginimport.Step,
) (string, error) {
	pendingReplicas, whereLoginsAre := o.target.secondariesThatCopy()
	if len(pendingReplicas) == 0 {
		return whereLoginsAre, nil
	}

	if !o.Wait {
		return "the other replicas were not checked", nil
	}

	ctx, cancel := o.WithTimeout(ctx)
	defer cancel()
	ticker := o.Factory.Clock().NewTicker(time.Second)
	defer ticker.Stop()

	hasAllLogins := func(replica string) bool {
		server, err := o.target.readLogins(ctx, replica)
		isMissing := func(step loginimport.Step) bool { return !server.Has(step.Want) }

		return err == nil && !slices.ContainsFunc(steps, isMissing)
	}

	for {
		pendingReplicas = slices.DeleteFunc(pendingReplicas, hasAllLogins)
		if len(pendingReplicas) == 0 {
			return whereLoginsAre, nil
		}

		progress.Step("waiting for %s to copy the logins", strings.Join(pendingReplicas, " and "))

		select {
		case <-ticker.C():
		case <-ctx.Done():
			return "", exit.Errorf(exit.Timeout, o.Command("status", o.Name),
				"the logins are on %s, and were not seen on %s yet; a replica copies them when it responds",
				o.target.primary, strings.Join(pendingReplicas, " and "))
		}
	}
}
