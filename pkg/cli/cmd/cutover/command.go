// Package cutover has the verbs cutover, which opens a standby, and reopen, which undoes the closing of its source.
//
// The plugin is the only link between the two clusters, and it remembers nothing: the annotation of the source and the
// status of the standby say which step is next.
package cutover

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
)

type options struct {
	change.Call
	sourceContext, sourceNamespace, sourceName string
	allowDataLoss                              bool
	without                                    []string
}

// New returns the verb cutover.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &options{Call: change.Call{Factory: f, Streams: s, Verb: "cutover"}}
	cmd := &cobra.Command{
		Use:   "cutover NAME",
		Short: "Open a standby, so that it takes the place of its source",
		Long: `Open a standby: recover its databases, restore the newest logins and jobs, and create the group.
With --source-context, the source is closed first, and the standby opens only when it has the source's last backups.
If the source is lost, use --allow-data-loss: the standby opens with the backups that the store has.
If the command is interrupted, run it again; it continues where it stopped.`,
		Example: fmt.Sprintf(`  %[1]s cutover demo --source-context east
  # the other cluster is gone
  %[1]s cutover demo --allow-data-loss`, f.Name()),
		Args: arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Do(cmd.Context(), &change.Result{}, o.run)
		},
	}
	o.AddTo(cmd, 30*time.Minute)
	fl := cmd.Flags()
	fl.StringVar(&o.sourceContext, "source-context", "", "Context of the kubeconfig in which the source runs")
	fl.StringVar(&o.sourceNamespace, "source-namespace", "",
		"Namespace of the source; by default the one that its archive names")
	fl.StringVar(&o.sourceName, "source-name", "", "Name of the source; by default the one that its archive names")
	fl.BoolVar(&o.allowDataLoss, "allow-data-loss", false,
		"Open without the source, and lose what it has committed since its last backups")
	fl.StringArrayVar(&o.without, "without", nil, "Database to give up, because it cannot be opened; can be repeated")

	return cmd
}

func (o *options) run(ctx context.Context, r *change.Result) error {
	switch {
	case o.allowDataLoss && o.sourceContext != "":
		return exit.Errorf(exit.Usage, "leave one out",
			"--source-context loses no data, and --allow-data-loss is for a source that cannot be reached")
	case o.sourceContext == "" && o.sourceNamespace+o.sourceName != "":
		return exit.Errorf(exit.Usage, "add --source-context",
			"--source-namespace and --source-name need the context of the source")
	}

	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	s := backups.Of(&o.Call)
	if s.Restore != nil && s.Restore.Standby != nil && s.Restore.Standby.Opened {
		return o.followEarlierCutover(ctx, r)
	}

	if err := cmp.Or(o.checkStandby(s), o.Held()); err != nil {
		return err
	}

	if _, err := o.Attach(func(q *v1alpha1.Request) bool { return q.Kind == v1alpha1.RequestCutover }); err != nil {
		return err
	}

	switch {
	case o.sourceContext != "":
		return o.runPlanned(ctx, r)
	case o.allowDataLoss:
		return o.runForced(ctx, r)
	}

	return exit.Errorf(exit.Refused,
		"if the source still runs: "+o.Command("cutover", o.Name, "--source-context", "CONTEXT")+"; if it is lost: "+
			o.Command("cutover", o.Name, "--allow-data-loss"),
		"%s has the data of %s; the source may have committed more since", o.Name, o.formatTimeWithAge(s.Restore.RestoredTo))
}

// checkStandby refuses a server that is no standby, or has a database that cannot be opened.
func (o *options) checkStandby(s backups.Server) error {
	status := "see " + o.Command("status", o.Name)
	switch {
	case !v1alpha1.Following(s.Spec.RestoreFrom, s.Restore):
		return exit.Errorf(exit.Refused,
			"a standby is created with spec.restoreFrom.follow, or with create --restore-follow",
			"%s is not a standby", o.Name)
	case s.Restore == nil || s.Restore.Standby == nil:
		return exit.Errorf(exit.Refused, status, "%s has not restored anything yet", o.Name)
	}

	all := s.Restore.Databases
	for _, name := range o.without {
		// A planned cutover also gives up databases that only the source has; see checkWithout.
		if o.sourceContext == "" && lacksDatabase(s, name) {
			return exit.Errorf(exit.NotFound, o.spellingHint(name, databasesOf(s)),
				"%s has no database %s", o.Name, backups.Printable(name))
		}
	}

	for _, d := range all {
		if d.State != string(backup.DatabaseRestored) && !slices.Contains(o.without, d.Name) {
			return exit.Errorf(exit.Refused, "wait for it, or give it up with --without; "+status,
				"database %s cannot be opened yet: %s",
				backups.Printable(d.Name), backups.Printable(cmp.Or(d.Message, "its restore has not begun")))
		}
	}

	return nil
}

// lacksDatabase reports whether the status shows that the standby has no such database.
func lacksDatabase(s backups.Server, database string) bool {
	all := s.Restore.Databases
	isListed := slices.ContainsFunc(all, func(d v1alpha1.RestoredDatabase) bool { return d.Name == database })

	return len(all) == int(s.Restore.TotalDatabases) && !isListed
}

// runForced opens the standby with the backups that the store has.
func (o *options) runForced(ctx context.Context, r *change.Result) error {
	q, err := o.Submit(ctx, r, o.forcedPlan(), "cutover", o.newRequest("", false))
	if err != nil || q == nil {
		return err
	}

	r.Request = q
	r.RequestID = q.ID
	t := o.StartProgress(r)
	defer t.Stop()
	t.Done("request %s sent", q.ID)

	return o.waitUntilOpen(ctx, r, t, time.Time{})
}

// followEarlierCutover follows a cutover that an earlier run has brought about.
func (o *options) followEarlierCutover(ctx context.Context, r *change.Result) error {
	t := o.StartProgress(r)
	defer t.Stop()

	if o.Dry() || backups.Of(&o.Call).Restore.Phase == v1alpha1.ServerRestoreDone {
		r.Result = change.ResultAlreadySo
		r.Message = "the cutover of " + o.Name + " has already happened"
		t.Done("%s", r.Message)

		return nil
	}

	return o.waitUntilOpen(ctx, r, t, time.Time{})
}

func (o *options) newRequest(closure string, hold bool) v1alpha1.Request {
	return v1alpha1.Request{
		Kind:          v1alpha1.RequestCutover,
		AllowDataLoss: o.allowDataLoss,
		Cutover: &v1alpha1.CutoverRequest{
			UID:     string(backups.Of(&o.Call).GetUID()),
			Closure: closure,
			Hold:    hold,
			Without: o.without,
		},
	}
}
