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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// initOptions of one call.
type initOptions struct {
	change.Call
	database string
	again    bool
	scripts  scriptFiles
}

func newInit(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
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

func (o *initOptions) findUnfinished(ctx context.Context) (*v1alpha1.SQLServerDatabase, error) {
	if err := o.LoadAny(ctx); err != nil {
		return nil, err
	}

	all, err := listDatabaseObjects(ctx, &o.Call)
	if err != nil {
		return nil, err
	}

	i := slices.IndexFunc(all, func(d v1alpha1.SQLServerDatabase) bool {
		return strings.EqualFold(d.DatabaseName(), o.database) && d.InitUnfinished()
	})
	if i < 0 {
		return nil, exit.Errorf(exit.Refused,
			"to run a script in it: "+o.Command("sql", o.Name, "-d", o.database, "-i", "FILE"),
			"cannot run the init scripts again: %s has no database %s with unfinished init scripts", o.Name, o.database)
	}

	return &all[i], o.Held()
}

func (o *initOptions) run(ctx context.Context, r *change.Result) error {
	d, err := o.findUnfinished(ctx)
	if err != nil {
		return err
	}

	p := &change.Plan{
		Title: fmt.Sprintf("Run the init scripts of database %s on %s/%s again", o.database, o.Namespace, o.Name),
		Level: change.Outage,
	}
	if d.Status.Init.Phase == v1alpha1.InitRunning {
		p.Add("stop", "a script that is still running is interrupted")
	}

	p.Add("drop", "the unfinished database %s on %s, with everything in it; this cannot be undone",
		o.database, d.Status.Init.Replica)
	o.scripts.addToPlan(p, d)
	p.Add("effect", "the database is created again on the primary, and all scripts run from the first")

	want := d.DeepCopy()
	if len(o.scripts.paths) > 0 {
		want.Spec.InitScripts = o.scripts.scriptRefs(d.Name)
	}

	if err := o.PlanSpec(p, d, want); err != nil {
		return err
	}

	if confirmed, err := o.Propose(r, p); !confirmed {
		return err
	}

	id := change.NewID("init")
	q := v1alpha1.Request{
		ID:     id,
		Kind:   v1alpha1.RequestInit,
		Target: d.Status.Init.ID,
		Reason: o.Reason,
		At:     o.Now(),
		By:     o.WhoAmI(ctx),
	}
	metav1.SetMetaDataAnnotation(&want.ObjectMeta, v1alpha1.AnnotationRequest, q.String())

	if err := o.scripts.writeConfigMaps(ctx, &o.Call, want); err != nil {
		return err
	}

	if err := o.PatchObject(ctx, want, d); err != nil {
		return err
	}

	r.Plan = p.Lines
	r.RequestID = id
	r.Request = q

	return o.waitForScripts(ctx, r, want)
}

func (o *initOptions) waitForScripts(ctx context.Context, r *change.Result, d *v1alpha1.SQLServerDatabase) error {
	t := o.StartProgress(r)
	defer t.Stop()

	return change.FollowObject(ctx, &o.Call, t, d, func(d *v1alpha1.SQLServerDatabase) (bool, error) {
		last, ready := d.Status.LastRequest, change.ReadyOf(d)
		switch {
		case last == nil || last.ID != r.RequestID:
			t.Step("waiting for the operator to take the request")
		case last.Result != v1alpha1.RequestRunning && last.Result != v1alpha1.RequestDone:
			return false, exit.Errorf(exit.Refused, "", "cannot run the init scripts again: %s", last.Message)
		case !o.Wait:
			r.Result = change.ResultRunning
			return true, nil
		case last.Result == v1alpha1.RequestRunning || ready == nil:
			t.Step("%s", last.Message)
		case ready.Status == metav1.ConditionTrue:
			t.Done("%s", ready.Message)
			r.Result = change.ResultDone
			r.Message = ready.Message

			return true, nil
		case needsManualFix(ready.Reason) || needsConsent(ready.Reason):
			return false, exit.Errorf(exit.Refused, o.Factory.Name()+" explain "+ready.Reason,
				"database %s is not ready: %s", o.database, ready.Message)
		case d.Status.Step != "" && d.Status.Step != ag.StepBeginning:
			t.Step("%s", d.Status.Step)
		default:
			t.Step("%s", ready.Message)
		}

		return false, nil
	})
}
