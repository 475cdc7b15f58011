package backup

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/complete"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

// createOptions holds the flags of `backup create` and `backup release`, which both send a request about backups.
type createOptions struct {
	change.Call
	kind v1alpha1.RequestKind
	// requestNoun is what messages call the request.
	requestNoun         string
	database, keepUntil string
	namedBackup         v1alpha1.NamedBackupRequest
}

// newCreateCommand returns the command `backup create`.
func newCreateCommand(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &createOptions{
		Call:        change.Call{Factory: f, Streams: s, Verb: "backup create"},
		kind:        v1alpha1.RequestBackup,
		requestNoun: "backup",
	}
	cmd := &cobra.Command{
		Use:   "create NAME",
		Short: "Take a full backup now, and wait until it is in the store",
		Long: `Take a full backup of each database now, and wait until it is in the store.

The last lines name the databases that are in the store, and those that were left out on purpose, such as excluded
and offline ones. If any other database gets no backup, the command names it and fails.

The backup is copy-only: the schedule and the differential backups continue as before. Only a backup that has to start a log chain is a regular one. Clients keep writing.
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
	cmd.Flags().StringVarP(&o.database, "database", "d", "", "Database to back up; by default all of them")
	cmd.Flags().StringVar(&o.namedBackup.Name, "name", "",
		"Name by which the backup is listed and restored; needs --keep-until")
	cmd.Flags().StringVar(&o.keepUntil, "keep-until", "",
		"Last day on which the named backup is kept, such as 2030-06-30 in your terminal's zone, or a time in RFC 3339")
	complete.Flag(cmd, "name")
	complete.Flag(cmd, "keep-until")

	return cmd
}

// parseNameFlags checks --name, and parses --keep-until into o.namedBackup. A plain backup has neither flag, and a
// release has only --name.
func (o *createOptions) parseNameFlags() error {
	if o.kind == v1alpha1.RequestBackup {
		return nil
	}

	if err := backup.CheckName(o.namedBackup.Name); err != nil || o.kind == v1alpha1.RequestReleaseBackup {
		return exit.With(exit.Usage, "set it with --name", err) // nil if err is nil
	}

	now := o.Factory.Clock().Now()
	example := "for example: --keep-until " + now.AddDate(0, 3, 0).Format(time.DateOnly)

	if o.keepUntil == "" {
		return exit.Errorf(exit.Usage, example, "--name requires --keep-until")
	}

	text := o.keepUntil
	if day, err := time.Parse(time.DateOnly, text); err == nil {
		// A date means the end of that day in the terminal's zone.
		text = backups.Exact(time.Date(day.Year(), day.Month(), day.Day(), 23, 59, 59, 0, now.Location()))
	}

	until, err := backups.ParseTime("--keep-until", text, now)
	if err != nil || !until.At.After(now) {
		rule := "a date in the future"
		if err != nil {
			rule = "a valid date in the form YYYY-MM-DD"
		}

		return exit.Errorf(exit.Usage, example, "--keep-until must be %s, got %q", rule, o.keepUntil)
	}

	if latestTime := time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC); until.At.After(latestTime) {
		until.At = latestTime // RFC 3339 has no later year
	}

	o.namedBackup.KeepUntil.Time = until.At.Truncate(time.Second)

	return nil
}

// run carries out `backup create` or `backup release`. It sends the request to the operator, unless the same one is
// already in progress, and waits for the outcome.
func (o *createOptions) run(ctx context.Context, result *change.Result) error {
	if err := o.parseNameFlags(); err != nil {
		return err
	}

	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if err := cmp.Or(backups.CheckManaged(&o.Call), o.CheckNotPaused()); err != nil {
		return err
	}

	if o.kind == v1alpha1.RequestNamedBackup {
		if err := o.ServerSpec().Backup.KeepPolicy().CheckNotReserved(o.namedBackup.Name); err != nil {
			return exit.With(exit.Refused, "choose another name", err)
		}
	}

	o.LookForOperator(ctx)

	// If the same request is already in progress, the command follows it and sends no other.
	request, err := o.FindSamePendingRequest(func(pending *v1alpha1.Request) bool {
		isSameBackup := pending.Backup.Name == o.namedBackup.Name &&
			pending.Backup.KeepUntil.Equal(&o.namedBackup.KeepUntil)

		return pending.Kind == o.kind && pending.Target == o.database && isSameBackup
	})
	switch {
	case err != nil:
		return err
	case request != nil && o.Dry():
		result.Result = change.ResultAlreadySo
		result.Message = "already in progress: " + request.ID
		printDone(o.Streams, result.Message)

		return nil
	case request == nil:
		// After a dry run, request stays nil.
		if request, err = o.submitRequest(ctx, result); err != nil || request == nil {
			return err
		}
	}

	result.Request = request
	result.RequestID = request.ID

	return o.waitForRequest(ctx, result, request)
}

func (o *createOptions) describeDatabases() string {
	if o.database == "" {
		return "each database"
	}

	return "database " + backups.Printable(o.database)
}

// submitRequest shows the plan and writes the request. It returns nil without an error after a dry run.
func (o *createOptions) submitRequest(ctx context.Context, result *change.Result) (*v1alpha1.Request, error) {
	var plan *change.Plan
	if o.kind == v1alpha1.RequestReleaseBackup {
		plan = o.planRelease(ctx)
	} else {
		plan = o.planBackup()
	}

	plan.Add("store", "%s", backups.Describe(backups.Of(&o.Call).Spec.Backup.Store))

	return o.Submit(ctx, result, plan, "backup", v1alpha1.Request{
		Kind:   o.kind,
		Target: o.database,
		Backup: o.namedBackup,
	})
}

func (o *createOptions) planBackup() *change.Plan {
	plan := &change.Plan{Title: fmt.Sprintf("Back up %s/%s", o.Namespace, o.Name), Level: change.Reversible}
	plan.Add("effect", "a copy-only full backup of %s; clients keep writing", o.describeDatabases())

	if o.kind == v1alpha1.RequestNamedBackup {
		plan.Add("name", "%s, kept until %s", o.namedBackup.Name, backups.Exact(o.namedBackup.KeepUntil.Time))
	}

	return plan
}

// suggestNextStep returns the hint for a request that was refused or has failed.
func (o *createOptions) suggestNextStep(outcome v1alpha1.LastRequestStatus) string {
	// An instance manager refuses a release only for its name, and the operator gives that the reason of any failure.
	isRefusedByManager := outcome.Result == v1alpha1.RequestRefused && outcome.Reason == v1alpha1.ReasonBackupFailed
	if isRefusedByManager && o.kind == v1alpha1.RequestReleaseBackup {
		return "it may be released already; to see the names: " + o.Command("backup list", o.Name)
	}

	hint := o.Command("status", o.Name)
	if outcome.Reason != "" {
		hint += "; " + o.Factory.Name() + " explain " + outcome.Reason
	}

	return hint
}

// reportSuccess prints what a request has done.
func (o *createOptions) reportSuccess(progress *change.Progress, outcome v1alpha1.LastRequestStatus) {
	if o.database != "" || o.kind == v1alpha1.RequestReleaseBackup {
		progress.Done("%s", cmp.Or(outcome.Message, "the "+o.requestNoun+" has ended"))
		return
	}

	if o.kind == v1alpha1.RequestNamedBackup {
		progress.Done("backup %s is kept until %s", o.namedBackup.Name, backups.Exact(o.namedBackup.KeepUntil.Time))
	}

	if outcome.Backup == nil {
		progress.Warn("the backup has ended, but the operator does not say which databases it has; see %s",
			o.Command("backup list", o.Name))
	}

	reportDatabases(progress, outcome.Backup)
}

// reportDatabases prints which databases a backup has, and which it has left out. report can be nil.
func reportDatabases(progress *change.Progress, report *v1alpha1.RequestedBackupStatus) {
	stored, caveats := server.DescribeRequestedBackup(report)
	for _, sentence := range stored {
		progress.Done("%s", backups.Printable(sentence))
	}

	for _, sentence := range caveats {
		progress.Warn("%s", backups.Printable(sentence))
	}
}

// waitForRequest shows the progress of the request until the operator has finished with it.
func (o *createOptions) waitForRequest(ctx context.Context, result *change.Result, request *v1alpha1.Request) error {
	progress := o.StartProgress(result)
	defer progress.Stop()
	progress.Done("request %s sent", request.ID)

	return o.FollowRequest(ctx, progress, request, func(outcome v1alpha1.LastRequestStatus) (bool, error) {
		result.Result = outcome.Result
		result.Reason = outcome.Reason

		result.Message = outcome.Message
		hint := o.suggestNextStep(outcome)

		switch {
		case outcome.Result == v1alpha1.RequestDone:
			o.reportSuccess(progress, outcome)
			return true, nil
		case outcome.Result == v1alpha1.RequestRefused:
			return true, exit.Errorf(exit.Refused, hint, "the operator refused the %s: %s",
				o.requestNoun, outcome.Message)
		case outcome.Result == v1alpha1.RequestCancelled:
			return true, exit.Errorf(
				exit.Conflict, "run the command again", "the %s %s was canceled", o.requestNoun, request.ID,
			)
		case outcome.Result != v1alpha1.RequestRunning:
			reportDatabases(progress, outcome.Backup)
			return true, exit.Errorf(exit.Unexpected, hint, "the %s failed: %s", o.requestNoun, outcome.Message)
		case !o.Wait:
			progress.Done("accepted; the %s continues in the background", o.requestNoun)
			return true, nil
		}

		progress.Step("%s", cmp.Or(outcome.Message, "backing up "+o.describeDatabases()))

		return false, nil
	})
}
