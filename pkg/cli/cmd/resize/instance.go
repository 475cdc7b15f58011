package resize

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
)

// resizeInstance is the same for a standalone server, which no replica can take over.
func (o *Options) resizeInstance(ctx context.Context, r *change.Result) error {
	i := o.Instance
	if err := o.refuseMissingVolume(&i.Spec.ServerSpec); err != nil {
		return err
	}

	window, err := o.windowLine(i)
	if err != nil {
		return err
	}

	want := i.DeepCopy()
	o.applyToSpec(&want.Spec.ServerSpec)

	rolls := resourcesDiffer(&i.Spec.ServerSpec, &want.Spec.ServerSpec)
	grows := o.storageDiffers(&i.Spec.ServerSpec)
	if !rolls && !grows {
		if !o.Dry() && !o.isInstanceResized(i) {
			fmt.Fprintf(o.Streams.ErrOut, "%s already in the spec; following the change\n",
				o.Streams.Mark(iostreams.MarkOK))

			return o.followInstance(ctx, r)
		}

		fmt.Fprintf(o.Streams.ErrOut, "%s %s already has these resources\n", o.Streams.Mark(iostreams.MarkOK), o.Name)
		r.Result = change.ResultAlreadySo
		r.Message = "no change needed"

		return nil
	}

	p := &change.Plan{
		Title: fmt.Sprintf("Resize %s/%s: %s", i.Namespace, i.Name, o.describeRequest()),
		Level: change.Outage,
		Word:  i.Name,
	}
	if grows {
		if err := o.planStorage(ctx, p, &i.Spec.ServerSpec, ""); err != nil {
			return err
		}
	}

	if rolls {
		if err := o.Intend(ctx, running.Change{Kind: running.Rollout}); err != nil {
			return err
		}

		o.addMemoryLine(p, &want.Spec.ServerSpec)
		addEditionLine(p, &want.Spec.ServerSpec, i.Status.Version)
		p.Add("effect", "the pod is replaced: the server is down until it has restarted")
	}

	if window != "" {
		p.Add("waits", "%s", window)
	}

	if err := o.PlanServerSpec(p, o.applyToSpec); err != nil {
		return err
	}

	if applied, err := o.confirmAndPatch(ctx, r, p); !applied {
		return err
	}

	return o.followInstance(ctx, r)
}

// isInstanceResized: the operator has seen the present spec, and the server has it.
func (o *Options) isInstanceResized(i *v1alpha1.SQLServerInstance) bool {
	if _, pending := o.describeExpansions(nil, i); i.Status.ObservedGeneration != i.Generation || pending != "" {
		return false
	}

	if o.cpu == nil && o.memory == nil {
		return true
	}

	c := meta.FindStatusCondition(i.Status.Conditions, v1alpha1.ConditionRollingChange)

	return c != nil &&
		c.Status == metav1.ConditionFalse &&
		c.ObservedGeneration == i.Generation &&
		i.Status.Phase == v1alpha1.PhaseRunning
}

func (o *Options) followInstance(ctx context.Context, r *change.Result) error {
	t := o.StartProgress(r)
	defer t.Stop()
	t.Done("%s requested", o.describeRequest())

	return o.FollowInstance(ctx, t, func(i *v1alpha1.SQLServerInstance) (bool, error) {
		if i.Status.ObservedGeneration != i.Generation {
			t.Step("waiting for the operator to accept the request")
			return false, nil
		}

		_, pending := o.describeExpansions(nil, i)
		if c := meta.FindStatusCondition(i.Status.Conditions, v1alpha1.ConditionStorageResizing); c != nil &&
			pending != "" {
			if err := o.refuseUnsupportedExpansion(*c, i.Generation); err != nil {
				return false, err
			}
		}

		switch c := findScheduledRestart(i, pending != ""); {
		case c != nil && !o.isInstanceResized(i):
			t.Warn("%s", c.Message)
			r.Result = change.ResultRunning
			r.Reason = c.Reason
			r.Message = c.Message

			return true, nil
		case !o.Wait:
			t.Done("accepted; the operator continues in the background")
			r.Result = change.ResultRunning

			return true, nil
		case o.isInstanceResized(i):
			t.Done("%s resized: %s", i.Name, o.describeRequest())
			r.Result = change.ResultDone

			return true, nil
		case pending != "":
			t.Step("%s", pending)
		case i.Status.Reason != "":
			t.Step("%s", i.Status.Reason)
		}

		return false, nil
	})
}
