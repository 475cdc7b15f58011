package backup

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/complete"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// createOptions are those of a verb that sends a request about backups.
type createOptions struct {
	change.Call
	kind v1alpha1.RequestKind
	// noun is what messages call the request.
	noun                string
	database, keepUntil string
	named               v1alpha1.NamedBackupRequest
}

func newCreate(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &createOptions{
		Call: change.Call{Factory: f, Streams: s, Verb: "backup create"},
		kind: v1alpha1.RequestBackup,
		noun: "backup",
	}
	cmd := &cobra.Command{
		Use:   "create NAME",
		Short: "Take a full backup now, and wait until it is in the store",
		Long: `Take a full backup of every database now, and wait until it is in the store.

The backup is copy-only: the schedule and the differential backups continue as before. Clients keep writing.
If the command is interrupted, the backup continues; run it again to follow it.

With --name and --keep-until, the backup stays until that date whatever the retention is, and restores can name it.
It has the databases of the primary, each as of the end of its own backup.`,
		Example: fmt.Sprintf(`  %[1]s backup create demo --reason "before the migration"

  # keep it for longer than the retention
  %[1]s backup create demo --name before-migration --keep-until 2030-06-30

  # one database, without waiting
  %[1]s backup create demo --database orders --wait=false`, f.Name()),
		Args: arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			if cmd.Flags().Changed("name") || cmd.Flags().Changed("keep-until") {
				o.kind = v1alpha1.RequestNamedBackup
			}

			return o.Do(cmd.Context(), &change.Result{Target: o.database}, o.run)
		},
	}
	o.AddTo(cmd, 0)
	cmd.Flags().StringVar(&o.database, "database", "", "Database to back up; by default all of them")
	cmd.Flags().StringVar(&o.named.Name, "name", "",
		"Name by which the backup is listed and restored; needs --keep-until")
	cmd.Flags().StringVar(&o.keepUntil, "keep-until", "",
		"Last day on which the named backup is kept, such as 2030-06-30 in your terminal's zone, or a time in RFC 3339")
	arguments.Once(cmd.Flags(), "database", "name", "keep-until")
	complete.Flag(cmd, "name")
	complete.Flag(cmd, "keep-until")

	return cmd
}

// parseNameFlags checks --name and reads --keep-until.
func (o *createOptions) parseNameFlags() error {
	if o.kind == v1alpha1.RequestBackup {
		return nil
	}

	if err := backup.CheckName(o.named.Name); err != nil || o.kind == v1alpha1.RequestReleaseBackup {
		return exit.With(exit.Usage, "set it with --name", err)
	}

	now := o.Factory.Clock().Now()
	text := o.keepUntil
	if day, err := time.Parse(time.DateOnly, text); err == nil {
		text = backups.Exact(time.Date(day.Year(), day.Month(), day.Day(), 23, 59, 59, 0, now.Location()))
	}

	until, err := backups.ParseTime("--keep-until", text, now)
	if err != nil || !until.At.After(now) {
		rule := "a date in the future"
		if err != nil {
			rule = "a valid date in the form YYYY-MM-DD"
		}

		return exit.Errorf(exit.Usage, "for example: --keep-until "+now.AddDate(0, 3, 0).Format(time.DateOnly),
			"--keep-until must be %s, got %q", rule, o.keepUntil)
	}

	if last := time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC); until.At.After(last) {
		until.At = last // RFC 3339 has no later year
	}

	o.named.KeepUntil.Time = until.At.Truncate(time.Second)

	return nil
}

func (o *createOptions) run(ctx context.Context, r *change.Result) error {
	if err := o.parseNameFlags(); err != nil {
		return err
	}

	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if err := cmp.Or(backups.Managed(&o.Call), o.Held()); err != nil {
		return err
	}

	q, err := o.Attach(func(p *v1alpha1.Request) bool {
		return p.Kind == o.kind &&
			p.Target == o.database &&
			p.Backup.Name == o.named.Name &&
			p.Backup.KeepUntil.Equal(&o.named.KeepUntil)
	})
	switch {
	case err != nil:
		return err
	case q != nil && o.Dry():
		r.Result = change.ResultAlreadySo
		r.Message = "already in progress: " + q.ID
		printDone(o.Streams, r.Message)

		return nil
	case q == nil:
		if q, err = o.submitRequest(ctx, r); err != nil || q == nil {
			return err
		}
	}

	r.Request = q
	r.RequestID = q.ID

	return o.waitForRequest(ctx, r, q)
}

func (o *createOptions) describeDatabases() string {
	if o.database == "" {
		return "every database"
	}

	return "database " + backups.Printable(o.database)
}

// submitRequest shows the plan and writes the request. It returns nil without an error after a dry run.
func (o *createOptions) submitRequest(ctx context.Context, r *change.Result) (*v1alpha1.Request, error) {
	need := manifests.RequestAPINamedBackup
	if o.kind == v1alpha1.RequestBackup {
		need = manifests.RequestAPIBackup
	}

	if err := installation.RequireRequestAPI(ctx, o.Client, o.Namespace, o.Factory.Program(), need); err != nil {
		return nil, err
	}

	p := &change.Plan{Title: fmt.Sprintf("Back up %s/%s", o.Namespace, o.Name), Level: change.Reversible}
	if o.kind == v1alpha1.RequestReleaseBackup {
		p.Title = fmt.Sprintf("Release backup %s of %s/%s", o.named.Name, o.Namespace, o.Name)
		p.Level = change.Loss
		p.Word = o.named.Name
		p.Add("effect",
			"it can no longer be restored by its name, and its files are deleted once they are older "+
				"than the retention")
	} else {
		p.Add("effect", "a copy-only full backup of %s; clients keep writing", o.describeDatabases())
	}

	if o.kind == v1alpha1.RequestNamedBackup {
		p.Add("name", "%s, kept until %s", o.named.Name, backups.Exact(o.named.KeepUntil.Time))
	}

	p.Add("store", "%s", backups.Describe(backups.Of(&o.Call).Spec.Backup.Store))

	return o.Submit(ctx, r, p, "backup", v1alpha1.Request{Kind: o.kind, Target: o.database, Backup: o.named})
}

func (o *createOptions) waitForRequest(ctx context.Context, r *change.Result, q *v1alpha1.Request) error {
	t := o.StartProgress(r)
	defer t.Stop()
	t.Done("request %s sent", q.ID)

	return o.FollowRequest(ctx, t, q, func(a v1alpha1.LastRequestStatus) (bool, error) {
		r.Result = a.Result
		r.Reason = a.Reason

		r.Message = a.Message
		hint := o.Command("status", o.Name)
		if a.Reason != "" {
			hint += "; " + o.Factory.Name() + " explain " + a.Reason
		}

		switch {
		case a.Result == v1alpha1.RequestDone:
			t.Done("%s", cmp.Or(a.Message, "the full backup of "+o.describeDatabases()+" is in the store"))
			return true, nil
		case a.Result == v1alpha1.RequestRefused:
			return true, exit.Errorf(exit.Refused, hint, "the operator refused the %s: %s", o.noun, a.Message)
		case a.Result == v1alpha1.RequestCancelled:
			return true, exit.Errorf(exit.Conflict, "run the command again", "the %s %s was canceled", o.noun, q.ID)
		case a.Result != v1alpha1.RequestRunning:
			return true, exit.Errorf(exit.Unexpected, hint, "the %s failed: %s", o.noun, a.Message)
		case !o.Wait:
			t.Done("accepted; the %s continues in the background", o.noun)
			return true, nil
		}

		t.Step("%s", cmp.Or(a.Message, "backing up "+o.describeDatabases()))

		return false, nil
	})
}
