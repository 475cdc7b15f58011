package database

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// initOptions holds the arguments and flags of `database init`.
type initOptions struct {
	change.Call
	database string
	again    bool
	scripts  scriptFiles
}

// newInitCommand returns the command `database init`.
func newInitCommand(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &initOptions{Call: change.Call{Factory: f, Streams: s, Verb: "database init"}}
	cmd := &cobra.Command{
		Use:   "init NAME DATABASE --again",
		Short: "Drop a database whose init scripts did not finish, and run them again",
		Long: `Drop a database whose init scripts have failed, were interrupted or hang, create it again, and run all scripts from the first.

Only such a database is ever dropped: not one whose scripts have ended, not one that was adopted, and not one that is in use.
With --init, corrected files take the place of spec.initScripts.`,
		Example: fmt.Sprintf(`  %[1]s database init demo orders --again

  # With corrected scripts
  %[1]s database init demo orders --again --init schema.sql data.sql`, f.Name()),
		Args: checkArgsBeforeScripts,
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			o.database = args[1]
			if !o.again {
				return exit.Errorf(exit.Usage,
					"for the first run: "+f.Program().Command("database add", o.Name, o.database, "--init", "FILE"),
					"expected --again")
			}

			if err := o.scripts.readAndCheck(o.database, args[2:]); err != nil {
				return err
			}

			return o.Do(cmd.Context(), &change.Result{Target: o.database}, o.run)
		},
	}
	cmd.Flags().BoolVar(&o.again, "again", false, "Drop the unfinished database, and run the scripts again")
	o.scripts.addFlags(cmd)
	o.AddTo(cmd, 10*time.Minute)

	return cmd
}

// findUnfinished loads the server, and returns the database's object if its init scripts have not finished.
func (o *initOptions) findUnfinished(ctx context.Context) (*v1alpha1.SQLServerDatabase, error) {
	if err := o.LoadAny(ctx); err != nil {
		return nil, err
	}

	objects, err := listDatabaseObjects(ctx, &o.Call)
	if err != nil {
		return nil, err
	}

	i := slices.IndexFunc(objects, func(d v1alpha1.SQLServerDatabase) bool {
		return strings.EqualFold(d.DatabaseName(), o.database) && d.InitUnfinished()
	})
	if i < 0 {
		return nil, exit.Errorf(exit.Refused,
			"to run a script in it: "+o.Command("sql", o.Name, "-d", o.database, "-i", "FILE"),
			"cannot run the init scripts again: %s has no database %s with unfinished init scripts", o.Name, o.database)
	}

	return &objects[i], o.CheckNotPaused()
}

// run asks for confirmation, writes the scripts, and requests that the operator runs them again.
func (o *initOptions) run(ctx context.Context, result *change.Result) error {
	object, err := o.findUnfinished(ctx)
	if err != nil {
		return err
	}

	plan := &change.Plan{
		Title: fmt.Sprintf("Run the init scripts of database %s on %s/%s again", o.database, o.Namespace, o.Name),
		Level: change.Outage,
	}
	if object.Status.Init.Phase == v1alpha1.InitRunning {
		plan.Add("stop", "a script that is still running is interrupted")
	}

	plan.Add("drop", "the unfinished database %s on %s, with everything in it; this cannot be undone",
		o.database, object.Status.Init.Replica)
	o.scripts.addToPlan(plan, object)
	plan.Add("effect", "the database is created again on the primary, and all scripts run from the first")

	desired := object.DeepCopy()
	if len(o.scripts.paths) > 0 {
		desired.Spec.InitScripts = o.scripts.scriptRefs(object.Name)
	}

	if err := o.PlanSpec(plan, object, desired); err != nil {
		return err
	}

	if confirmed, err := o.Propose(ctx, result, plan); !confirmed {
		return err
	}

	id := change.NewID("init")
	request := v1alpha1.Request{
		ID:     id,
		Kind:   v1alpha1.RequestInit,
		Target: object.Status.Init.ID,
		Reason: o.Reason,
		At:     o.Now(),
		By:     o.WhoAmI(ctx),
	}
	metav1.SetMetaDataAnnotation(&desired.ObjectMeta, v1alpha1.AnnotationRequest, request.String())

	if err := o.scripts.writeConfigMaps(ctx, &o.Call, desired); err != nil {
		return err
	}

	if err := o.PatchObject(ctx, desired, object); err != nil {
		return err
	}

	result.Plan = plan.Lines
	result.RequestID = id
	result.Request = request

	return o.waitForScripts(ctx, result, desired)
}

// waitForScripts waits until the operator has run the scripts again and the database is ready.
func (o *initOptions) waitForScripts(
	ctx context.Context,
	result *change.Result,
	object *v1alpha1.SQLServerDatabase,
) error {
	progress := o.StartProgress(result)
	defer progress.Stop()

	return change.FollowObject(ctx, &o.Call, progress, object, func(object *v1alpha1.SQLServerDatabase) (bool, error) {
		lastRequest := object.Status.LastRequest
		ready := change.ReadyOf(object)

		switch {
		case lastRequest == nil || lastRequest.ID != result.RequestID:
			progress.Step("waiting for the operator to take the request")
		case endedWithoutSuccess(lastRequest):
			return false, exit.Errorf(exit.Refused, "", "cannot run the init scripts again: %s", lastRequest.Message)
		case !o.Wait:
			result.Result = change.ResultRunning
			return true, nil
		case lastRequest.Result == v1alpha1.RequestRunning || ready == nil:
			progress.Step("%s", lastRequest.Message)
		case ready.Status == metav1.ConditionTrue:
			progress.Done("%s", ready.Message)
			result.Result = change.ResultDone
			result.Message = ready.Message

			return true, nil
		case needsManualFix(ready.Reason) || needsConsent(ready.Reason):
			return false, exit.Errorf(exit.Refused, o.Factory.Name()+" explain "+ready.Reason,
				"database %s is not ready: %s", o.database, ready.Message)
		// StepBeginning is a placeholder until the task has found something to do.
		case object.Status.Step != "" && object.Status.Step != ag.StepBeginning:
			progress.Step("%s", object.Status.Step)
		default:
			progress.Step("%s", ready.Message)
		}

		return false, nil
	})
}
