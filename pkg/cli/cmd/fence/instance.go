package fence

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
)

// isAvailable: the only server of an instance accepts logins.
func isAvailable(i *v1alpha1.SQLServerInstance) bool {
	return meta.IsStatusConditionTrue(i.Status.Conditions, v1alpha1.ConditionAvailable)
}

// fenceInstance stops the only server there is.
func (o *Options) fenceInstance(ctx context.Context, r *change.Result) error {
	list, err := o.readFences(o.Instance)
	if err != nil {
		return err
	}

	if f := change.FindFence(list, o.Target); f != nil {
		fmt.Fprintf(o.Streams.ErrOut, "%s %s is %s\n", o.Streams.Mark(iostreams.MarkOK), o.Target, change.FenceText(*f))
		r.Result, r.Message = change.ResultAlreadySo, change.FenceText(*f)

		if o.Dry() || !isAvailable(o.Instance) {
			return nil
		}

		return o.waitForInstance(ctx, r, false)
	}

	if err := o.Intend(ctx, running.Change{Kind: running.Fence}); err != nil {
		return err
	}

	p := &change.Plan{
		Title: fmt.Sprintf("Fence %s/%s: %s", o.Namespace, o.Name, o.Target),
		Level: change.Outage,
		Undo:  o.Command("fence off", o.Name, o.Target),
	}
	p.Add("effect", "the only server of %s is stopped: no client can connect until you unfence it", o.Name)
	p.Add("after", "the pod and its data are kept; SQL Server stays stopped when the pod or the operator restarts")
	p.Add("undo", "%s", p.Undo)

	if applied, err := o.applyFence(ctx, r, p, "fence"); !applied {
		return err
	}

	return o.waitForInstance(ctx, r, false)
}

// unfenceInstance lets it start.
func (o *Options) unfenceInstance(ctx context.Context, r *change.Result) error {
	list, err := o.readFences(o.Instance)
	if err != nil {
		return err
	}

	f := change.FindFence(list, o.Target)
	if f == nil {
		fmt.Fprintf(o.Streams.ErrOut, "%s %s is not fenced\n", o.Streams.Mark(iostreams.MarkOK), o.Target)
		r.Result = change.ResultAlreadySo
		r.Message = "not fenced"

		return nil
	}

	p := &change.Plan{Title: fmt.Sprintf("Unfence %s/%s: %s", o.Namespace, o.Name, o.Target), Level: change.Reversible}
	p.Add("was", "%s", change.FenceText(*f))
	p.Add("effect", "SQL Server starts")

	r.Plan = p.Lines
	apply := func(s server.View) error { return change.WriteFences(s.Instance, nil) } // it has one server
	if applied, err := o.Apply(r, p, "", func() error { return o.PatchServer(ctx, "unfence", apply) }); !applied {
		return err
	}

	return o.waitForInstance(ctx, r, true)
}

// waitForInstance until the server is as it was ordered to be.
func (o *Options) waitForInstance(ctx context.Context, r *change.Result, wantUp bool) error {
	t := o.StartProgress(r)
	defer t.Stop()

	word := "%s fenced: SQL Server is stopped"
	doing := "stopping"
	if wantUp {
		word = "%s is back: it accepts logins"
		doing = "starting"
	}

	t.Done("change of %s requested", o.Target)

	return o.FollowInstance(ctx, t, func(i *v1alpha1.SQLServerInstance) (bool, error) {
		switch {
		case isAvailable(i) == wantUp:
			t.Done(word, o.Target)

			if r.Result == "" {
				r.Result = change.ResultDone
			}

			return true, nil
		case !o.Wait:
			t.Done("the instance manager acts within seconds")
			r.Result = change.ResultRunning

			return true, nil
		}

		t.Step("%s is %s", o.Target, doing)

		return false, nil
	})
}
