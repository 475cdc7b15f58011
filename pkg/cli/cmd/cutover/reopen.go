package cutover

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

type reopenOptions struct{ change.Call }

// NewReopen returns the verb reopen.
func NewReopen(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &reopenOptions{change.Call{Factory: f, Streams: s, Verb: "reopen"}}
	cmd := &cobra.Command{
		Use:   "reopen NAME",
		Short: "Open a server again that a cutover has closed",
		Long: `Open a group or an instance again that a cutover has closed. Run it in the cluster of that source.
If the standby may have opened, both servers would take writes, so you must type the name.`,
		Example: fmt.Sprintf("  %s reopen demo --context east", f.Name()),
		Args:    arguments.OneName("group or instance"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Do(cmd.Context(), &change.Result{}, o.run)
		},
	}
	o.AddTo(cmd, 2*time.Minute)

	return cmd
}

func (o *reopenOptions) run(ctx context.Context, r *change.Result) error {
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	seen := backups.Of(&o.Call).GetAnnotations()
	closure := v1alpha1.Closed(seen)
	if closure == nil {
		r.Result = change.ResultAlreadySo
		r.Message = o.Name + " is not closed"
		t := o.StartProgress(r)
		defer t.Stop()
		t.Done("%s", r.Message)

		return nil
	}

	if err := o.Held(); err != nil {
		return err
	}

	p := o.buildPlan(closure)
	r.Plan = p.Lines
	if confirmed, err := o.Propose(r, p); !confirmed {
		return err
	}

	err := setClosure(ctx, &o.Call, "reopen", "", func(now client.Object) error {
		if now.GetAnnotations()[v1alpha1.AnnotationClosed] != seen[v1alpha1.AnnotationClosed] {
			return exit.Errorf(exit.Conflict, "run the command again",
				"the cutover of %s has moved on since the plan was shown", o.Name)
		}

		return nil
	})
	if err != nil {
		return err
	}

	return o.waitUntilAvailable(ctx, r)
}

func (o *reopenOptions) buildPlan(c *v1alpha1.Closure) *change.Plan {
	standby := cmp.Or(c.Standby, "the standby")
	p := &change.Plan{Title: fmt.Sprintf("Reopen %s/%s", o.Namespace, o.Name), Level: change.Reversible}
	p.Add("effect", "its Services route clients again; sessions are no longer ended after up to 5 seconds")

	if c.Stage != v1alpha1.ClosureHandedOver {
		p.Add("standby", "%s has not opened, and keeps following", standby)
		return p
	}

	p.Level = change.Loss
	p.Word = o.Name
	p.Add("danger",
		"%s has taken over, so there would be two writers. %s lacks all that was committed there, "+
			"and nothing merges the two", standby, o.Name)
	p.Add("instead", "to move back without data loss, create a standby of %s here, and cut over to that", standby)

	return p
}

func (o *reopenOptions) waitUntilAvailable(ctx context.Context, r *change.Result) error {
	t := o.StartProgress(r)
	defer t.Stop()

	return backups.Follow(ctx, &o.Call, t, func(s backups.Server) (bool, error) {
		if o.Wait && !meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionAvailable) {
			t.Step("waiting for the operator to open the Services")
			return false, nil
		}

		r.Result = change.ResultDone
		r.Message = o.Name + " is no longer closed"
		t.Done("%s", r.Message)

		return true, nil
	})
}

// setClosure writes the annotation, or removes it for "", if the resource passes a check.
func setClosure(ctx context.Context, c *change.Call, what, text string, check func(client.Object) error) error {
	return c.PatchServer(ctx, what, func(s server.View) error {
		if err := check(s.Object()); err != nil {
			return err
		}

		if delete(s.Meta().Annotations, v1alpha1.AnnotationClosed); text != "" {
			metav1.SetMetaDataAnnotation(s.Meta(), v1alpha1.AnnotationClosed, text)
		}

		return nil
	})
}
