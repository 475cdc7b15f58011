package backup

import (
	"cmp"
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/installation"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

type testOptions struct{ change.Call }

func newTest(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &testOptions{change.Call{Factory: f, Streams: s, Verb: "backup test"}}
	cmd := &cobra.Command{
		Use:   "test NAME",
		Short: "Restore the backups on a temporary server now, and check them",
		Long: `Restore the newest backups on a temporary server now, and check them with DBCC CHECKDB.

The temporary server has the edition and the memory of the original, and is deleted afterwards. Clients keep writing.
If the command is interrupted, the test continues; run it again to follow it.`,
		Example: fmt.Sprintf(`  %[1]s backup test demo

  # without waiting; status shows the result
  %[1]s backup test demo --wait=false`, f.Name()),
		Args: arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Do(cmd.Context(), &change.Result{}, o.run)
		},
	}
	o.AddTo(cmd, 0)

	return cmd
}

func (o *testOptions) run(ctx context.Context, r *change.Result) error {
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if err := cmp.Or(backups.Managed(&o.Call), o.Held()); err != nil {
		return err
	}

	server := backups.Of(&o.Call)
	dry := o.Dry()
	switch asked := server.GetAnnotations()[v1alpha1.AnnotationRestoreTest]; {
	case server.Tests.Current != nil:
		r.RequestID = server.Tests.Request
	case asked != "" && asked != server.Tests.Request:
		r.RequestID = asked
	default:
		if err := o.requestTest(ctx, r, server); err != nil || dry {
			return err
		}
	}

	if dry {
		r.Result = change.ResultAlreadySo
		r.Message = "a restore test is already requested or in progress"
		printDone(o.Streams, r.Message)

		return nil
	}

	return o.waitForTest(ctx, r)
}

// requestTest shows the plan and writes the request.
func (o *testOptions) requestTest(ctx context.Context, r *change.Result, server backups.Server) (err error) {
	if err := installation.RequireRequestAPI(
		ctx, o.Client, o.Namespace, o.Factory.Program(), manifests.RequestAPIBackup,
	); err != nil {
		return err
	}

	p := &change.Plan{Title: fmt.Sprintf("Test the backups of %s/%s", o.Namespace, o.Name), Level: change.Reversible}
	p.Add("effect", "up to %s of databases get a marker, and are restored and checked; clients keep writing",
		server.Spec.Backup.Effective().RestoreTest.MaxSize)
	p.Add("needs", "one more server of the edition %s with a volume, until the test ends",
		cmp.Or(server.Spec.Edition, "Developer"))
	r.Plan, r.RequestID = p.Lines, change.NewID("test")
	_, err = o.Apply(r, p, "", func() error {
		return o.Annotate(ctx, "request a restore test of", v1alpha1.AnnotationRestoreTest, r.RequestID)
	})

	return err
}

func (o *testOptions) waitForTest(ctx context.Context, r *change.Result) error {
	t := o.StartProgress(r)
	defer t.Stop()
	run := ""

	return backups.Follow(ctx, &o.Call, t, func(s backups.Server) (bool, error) {
		tests := s.Tests
		begun := run != "" || tests.Request == r.RequestID
		switch {
		case !s.Spec.Backup.Managed():
			return true, exit.Errorf(exit.Conflict, "", "the operator no longer takes the backups of %s", o.Name)
		case begun && (tests.Current == nil || (run != "" && tests.Current.ID != run)):
			return true, o.reportResult(t, r, tests)
		case !begun && s.GetAnnotations()[v1alpha1.AnnotationRestoreTest] != r.RequestID:
			return true, exit.Errorf(exit.Conflict, "run the command again", "the request %s was removed or replaced",
				r.RequestID)
		case !o.Wait && (tests.Current != nil || tests.Waiting != ""):
			r.Result = v1alpha1.RequestRunning
			t.Done("accepted; the test continues in the background")

			return true, nil
		case begun:
			run = tests.Current.ID
			t.Step("%s", backups.Printable(tests.Current.Message))
		default:
			t.Step("%s", cmp.Or(tests.Waiting, "waiting for the operator to begin the test"))
		}

		return false, nil
	})
}

// reportResult tells the result of the test that has ended last.
func (o *testOptions) reportResult(t *change.Progress, r *change.Result, tests v1alpha1.RestoreTestStatus) error {
	last := cmp.Or(tests.Last, &v1alpha1.RestoreTestResult{
		Result:  v1alpha1.RestoreTestSkipped,
		Message: "the backups go to another archive now",
	})

	r.Message = last.Message
	message := backups.Printable(last.Message)
	if last.Result == v1alpha1.RestoreTestSkipped {
		r.Result = v1alpha1.RequestRefused
		r.Reason = v1alpha1.ReasonRestoreUnproven

		return exit.Errorf(exit.Refused, "remove the cause, and run the command again",
			"the restore test was skipped: %s", message)
	}

	if last.Result != v1alpha1.RestoreTestSucceeded {
		r.Result = v1alpha1.RequestFailed
		r.Reason = v1alpha1.ReasonRestoreUnproven

		return exit.Errorf(exit.Unexpected, o.Factory.Name()+" explain "+r.Reason, "the restore test failed: %s",
			message)
	}

	r.Result = v1alpha1.RequestDone
	t.Done("proven in %s: %s", humanize.Age(last.CompletedAt.Sub(last.StartedAt.Time)), message)

	for _, line := range backups.Unproven(tests.Proofs()) {
		t.Warn("%s", line)
	}

	return nil
}
