package database

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/complete"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// cutoverOptions of one call.
type cutoverOptions struct {
	change.Call
	*importWatch
	database      string
	allowDataLoss bool
	// printedStatement is the statement that was printed last.
	printedStatement string
}

func newCutover(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &cutoverOptions{Call: change.Call{Factory: f, Streams: s, Verb: "database cutover"}}
	cmd := &cobra.Command{
		Use:   "cutover NAME DATABASE",
		Short: "End an import that follows another server, and open the database here",
		Long: `End an import that follows a source. The command prints a statement for the other server, which takes a last log backup and closes
the database there. You run it; the operator never connects to that server. When that backup has reached the source, the database
is recovered here with every commit, and joins the group.

With --allow-data-loss the database is recovered with the backups that it can reach now. You confirm that by typing its name.
Ctrl-C leaves the cutover waiting; the same command shows the same statement again.`,
		Example: fmt.Sprintf(`  %[1]s database cutover demo Sales

  # The other server is gone
  %[1]s database cutover demo Sales --allow-data-loss`, f.Name()),
		Args:              arguments.Between(2, 2, "group or instance, database"),
		ValidArgsFunction: complete.Imports(f),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			o.database = args[1]

			return o.Do(cmd.Context(), &change.Result{Target: o.database}, o.run)
		},
	}
	o.AddTo(cmd, 0)
	cmd.Flags().BoolVar(&o.allowDataLoss, "allow-data-loss", false,
		"Recover the database without a last backup; later commits of the other server are lost")

	return cmd
}

// findImport loads the server, and returns the object of a database that has spec.importFrom.
func findImport(ctx context.Context, c *change.Call, database string) (*v1alpha1.SQLServerDatabase, error) {
	if err := c.LoadAny(ctx); err != nil {
		return nil, err
	}

	all, err := listDatabaseObjects(ctx, c)
	if err != nil {
		return nil, err
	}

	d := findByDatabaseName(all, database)
	if d == nil || d.Spec.ImportFrom == nil {
		hint := c.Command("database list", c.Name)
		if d != nil && d.Replacing() {
			hint = "it is being replaced; to cancel that before its swap: " +
				backups.CancelReplacementCommand(c.Factory.Program(), d)
		} else if d != nil && (d.RestoreAsked() || d.Restoring()) {
			hint = "it is being restored; to cancel that: " + backups.CancelRestoreCommand(c.Factory.Program(), d)
		}

		return nil, exit.Errorf(exit.NotFound, hint, "%s has no import of a database %s",
			c.Name, backups.Printable(database))
	}

	return d, c.Held()
}

func (o *cutoverOptions) run(ctx context.Context, r *change.Result) error {
	d, err := findImport(ctx, &o.Call, o.database)
	if err != nil {
		return err
	}

	o.importWatch = newImportWatch(&o.Call, r)
	defer o.progress.Stop()
	o.recordInResult(d)

	name := backups.Printable(d.DatabaseName())
	finished := importPhase(d) == v1alpha1.RestoreDone
	switch {
	case !d.Spec.ImportFrom.Follow:
		return exit.Errorf(exit.Refused, o.Command("database list", o.Name),
			"cannot cut over %s: it was not imported with --follow, and opens by itself", name)
	case finished && o.Dry():
		r.Result = change.ResultAlreadySo
		r.Message = "the cutover of " + name + " has happened"
		o.progress.Done("%s", r.Message)

		return nil
	case !finished:
		if err := o.requestCutover(ctx, d); err != nil || o.Dry() {
			return err
		}
	}

	d, err = o.pollImport(ctx, d, func(now *v1alpha1.SQLServerDatabase) (bool, error) {
		return o.checkCutover(ctx, now)
	})
	if e, is := errors.AsType[*exit.Error](err); is &&
		r.Result == change.ResultRunning &&
		importPhase(d) == v1alpha1.RestoreRunning {
		e.Hint = joinLines("the cutover still waits for its backup; to follow it, run the same command again",
			"to withdraw it: "+o.withdrawCommand(d))
	}

	if finished && r.Result == change.ResultDone {
		r.Result = change.ResultAlreadySo
	}

	return err
}

func (o *cutoverOptions) withdrawCommand(d *v1alpha1.SQLServerDatabase) string {
	return o.Factory.Program().Kubectl("annotate sqldb %s -n %s %s-", d.Name, d.Namespace, v1alpha1.AnnotationRequest)
}

// requestCutover shows the plan and sends the request, unless the same one is running.
func (o *cutoverOptions) requestCutover(ctx context.Context, d *v1alpha1.SQLServerDatabase) (err error) {
	if d.ImportAsked() || importPhase(d) != v1alpha1.RestoreRunning || d.Import().LastBackup == nil {
		return exit.Errorf(exit.Refused, "follow the import: "+o.Command("status", o.Name, "-w"),
			"cannot cut over %s: %s", backups.Printable(d.DatabaseName()), joinLines(status.ImportOf(d).Text()))
	}

	running := server.Unanswered(server.Request(d), d.Status.LastRequest)
	if running != nil &&
		running.Kind == v1alpha1.RequestCutover &&
		running.AllowDataLoss == o.allowDataLoss &&
		!o.Dry() {
		o.result.RequestID = running.ID
		return nil
	}

	p := o.planCutover(d)
	o.result.Plan = p.Lines

	q := v1alpha1.Request{
		ID:            change.NewID("cutover"),
		Kind:          v1alpha1.RequestCutover,
		AllowDataLoss: o.allowDataLoss,
		Reason:        o.Reason,
		At:            o.Now(),
	}
	sent, err := o.Apply(o.result, p, q.String(), func() error {
		q.By = o.WhoAmI(ctx)
		return o.writeRequest(ctx, d, q)
	})
	if sent {
		o.result.RequestID = q.ID
	}

	return err
}

// writeRequest repeats the request if only the status has changed meanwhile, which each new backup causes.
func (o *cutoverOptions) writeRequest(ctx context.Context, d *v1alpha1.SQLServerDatabase, q v1alpha1.Request) error {
	before := d.Annotations[v1alpha1.AnnotationRequest]
	_, err := o.pollImport(ctx, d, func(now *v1alpha1.SQLServerDatabase) (bool, error) {
		if now.Generation != d.Generation || now.Annotations[v1alpha1.AnnotationRequest] != before {
			return false, exit.Errorf(exit.Conflict, "run the command again",
				"cannot change the object %s: it has changed since it was read", d.Name)
		}

		if err := o.Request(ctx, now, q); exit.Of(err) != exit.Conflict {
			return true, err
		}

		return false, nil
	})

	return err
}

func (o *cutoverOptions) planCutover(d *v1alpha1.SQLServerDatabase) *change.Plan {
	i := d.Import()
	name := backups.Printable(d.DatabaseName())
	server := backups.Printable(i.Server)
	p := &change.Plan{
		Title: fmt.Sprintf("Cut over database %s from %s to %s/%s", name, server, o.Namespace, o.Name),
		Level: change.Reversible,
	}
	p.Add("copy", "reaches the backup in %s, finished at %s by the clock of %s",
		backups.Printable(i.LastBackup.File), i.LastBackup.FinishedAt, server)

	if i.Gap != "" {
		p.Add("gap", "%s", backups.Printable(strings.ReplaceAll(i.Gap, "\n", "; ")))
	}

	if o.allowDataLoss {
		p.Level, p.Word = change.Loss, d.DatabaseName()
		p.Add("loss", "everything that %s has committed after the newest backup that the copy can reach", server)
		p.Add("effect", "nothing here stops %s: it can still accept writes, and those never arrive", server)
		p.Add("undo", "none: a recovered database takes no further backup")

		return p
	}

	p.Add("downtime", "writes stop when you run the statement on %s, until the database is ready here", server)
	p.Add("loss", "none: the database is recovered only after the backup of that statement")
	p.Add("undo", "until you run the statement: %s", o.withdrawCommand(d))

	return p
}

func (o *cutoverOptions) checkCutover(ctx context.Context, d *v1alpha1.SQLServerDatabase) (done bool, err error) {
	ready, last, name := change.ReadyOf(d), d.Status.LastRequest, backups.Printable(d.DatabaseName())

	heard := last != nil && last.ID == o.result.RequestID
	now := server.Request(d)
	switch {
	case ready == nil:
	case importPhase(d) == v1alpha1.RestoreDone:
		o.reportOutcome(d, ready.Status == metav1.ConditionTrue)
		return o.checkJoin(ctx, d, ready)
	case importPhase(d) != v1alpha1.RestoreRunning:
		return false, exit.Errorf(exit.Unexpected, o.reopenHint(d), "the import of %s has failed: %s",
			name, joinLines(ready.Message))
	case heard && last.Result != v1alpha1.RequestRunning && last.Result != v1alpha1.RequestDone:
		return false, exit.Errorf(
			exit.Refused, o.reopenHint(d), "cannot cut over %s: %s", name, joinLines(last.Message),
		)
	case now == nil || now.ID != o.result.RequestID:
		return false, exit.Errorf(exit.Conflict, o.reopenHint(d), "the cutover %s was withdrawn or replaced",
			o.result.RequestID)
	case heard:
		o.showStatement(d.Import())

		if ready.Reason == v1alpha1.ReasonWaitingForLastBackup {
			waits, _, _ := strings.Cut(ready.Message, advice.OnTheSource) // the rest repeats the statement
			ready = &metav1.Condition{Message: waits}
		} else if d.Import().Cutover == nil {
			ready = &metav1.Condition{Message: last.Message}
		}

		o.showRestoreProgress(d, ready)

		if !o.Wait {
			o.result.Result = change.ResultRunning
		}

		return !o.Wait, nil
	}

	o.progress.Step("waiting for the operator to accept request %s", o.result.RequestID)

	return false, nil
}

// showStatement prints to standard output, so that the statement can be piped, unless that is for the result.
func (o *cutoverOptions) showStatement(i *v1alpha1.DatabaseImportStatus) {
	if o.allowDataLoss || i.Cutover == nil || i.Cutover.Statement == o.printedStatement {
		return
	}

	o.printedStatement = i.Cutover.Statement
	o.progress.Stop()

	out := o.Streams.Out
	if !o.Output.Text() {
		out = o.Streams.ErrOut
	}

	fmt.Fprintf(o.Streams.ErrOut,
		"\nRun this on %s. It closes the database there, and its file must reach the source:\n\n",
		backups.Printable(i.Server))

	for line := range strings.Lines(o.printedStatement) {
		fmt.Fprintln(out, backups.Printable(strings.TrimSuffix(line, "\n")))
	}

	fmt.Fprintf(o.Streams.ErrOut, "\nTo go back before the cutover has ended, withdraw it, and run there: %s\n\n",
		joinLines(i.Cutover.Undo))
}

// reopenHint is the hint for a cutover that has not happened, although the other server may be closed.
func (o *cutoverOptions) reopenHint(d *v1alpha1.SQLServerDatabase) string {
	if i := d.Import(); i != nil && i.Cutover != nil && i.Cutover.Undo != "" {
		return joinLines(
			"if you have run the statement, this opens the database on the other server again: " + i.Cutover.Undo,
		)
	}

	return o.Command("database list", o.Name)
}

// reportOutcome says, once the database is ready, whether it has everything and how long the cutover took.
func (o *cutoverOptions) reportOutcome(d *v1alpha1.SQLServerDatabase, ready bool) {
	s, c := d.Status.Restore, d.Import().Cutover

	if !ready || o.result.RequestID == "" {
		return
	}

	if c == nil || !c.Complete {
		o.progress.Warn(
			"recovered without a last backup: what the other server has committed after the newest one is missing",
		)
	} else {
		o.progress.Done("every commit of %s has arrived", backups.Printable(d.Import().Server))
	}

	now, known := o.Factory.ServerTime()
	if known && c != nil && s.CompletedAt != nil {
		o.progress.Done("ready at %s, %s after the request and %s after the recovery",
			humanize.RFC3339(now), humanize.Age(now.Sub(c.RequestedAt.Time)), humanize.Age(now.Sub(s.CompletedAt.Time)))
	}
}
