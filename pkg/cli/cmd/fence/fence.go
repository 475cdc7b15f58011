package fence

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

const defaultOperatorNamespace = manifests.DefaultNamespace

// Options of one call.
type Options struct {
	change.Call
	Target            string
	OperatorNamespace string
}

// action is one of the two verbs.
type action func(context.Context, *change.Result) error

// Run one of the two, for a group or for an instance.
func (o *Options) Run(ctx context.Context, group, instance action) error {
	return o.Do(ctx, &change.Result{Target: o.Target}, func(ctx context.Context, r *change.Result) error {
		return o.loadAndDispatch(ctx, r, group, instance)
	})
}

func (o *Options) loadAndDispatch(ctx context.Context, r *change.Result, do, instance action) error {
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if o.Instance != nil && o.Target != o.Instance.ReplicaName() {
		return exit.Errorf(exit.NotFound, "use the name of that server",
			"%s is an instance, and its only server is %s", o.Name, o.Instance.ReplicaName())
	}

	if o.Instance == nil {
		if err := o.Replica(o.Target); err != nil {
			return err
		}
	}

	if err := o.Held(); err != nil {
		return err
	}

	if o.Instance != nil {
		return instance(ctx, r)
	}

	r.From = o.Group.Status.PrimaryReplica

	return do(ctx, r)
}

// readFences are the orders in the group or instance.
func (o *Options) readFences(x client.Object) ([]v1alpha1.FencedReplica, error) {
	list, err := v1alpha1.ParseFenced(x.GetAnnotations()[v1alpha1.AnnotationFenced])
	if err != nil {
		kind := "sqlag"
		if o.Instance != nil {
			kind = "sqli"
		}

		return nil, exit.With(
			exit.Unexpected,
			"show it: "+o.Factory.Program().Kubectl("get %s -n %s %s -o yaml", kind, o.Namespace, o.Name),
			err,
		)
	}

	return list, nil
}

// fenceReplica fences.
func (o *Options) fenceReplica(ctx context.Context, r *change.Result) error {
	list, err := o.readFences(o.Group)
	if err != nil {
		return err
	}

	if f := change.FindFence(list, o.Target); f != nil {
		fmt.Fprintf(o.Streams.ErrOut, "%s %s is %s\n", o.Streams.Mark(iostreams.MarkOK), o.Target, change.FenceText(*f))
		r.Result, r.Message = change.ResultAlreadySo, change.FenceText(*f)

		if s := change.StatusOf(o.Group, o.Target); (s != nil && s.State == ag.StateFenced) || o.Dry() {
			return nil
		}

		return o.waitUntilFenced(ctx, r)
	}

	if err := o.Intend(ctx, running.Change{Kind: running.Fence, Replicas: []string{o.Target}}); err != nil {
		return err
	}

	w := change.Judge(o.Group, o.Target)
	if err := o.refuseUnsafeFence(ctx, w); err != nil {
		return err
	}

	p := o.buildPlan(ctx, w)
	if applied, err := o.applyFence(ctx, r, p, "fence a replica of"); !applied {
		return err
	}

	return o.waitUntilFenced(ctx, r)
}

// applyFence applies the plan, and adds the target to the fenced replicas. what is the action, for error messages.
func (o *Options) applyFence(ctx context.Context, r *change.Result, p *change.Plan, what string) (applied bool, err error) {
	entry := v1alpha1.FencedReplica{Replica: o.Target, Reason: o.Reason, Since: o.Now(), By: o.WhoAmI(ctx)}
	r.Plan = p.Lines
	r.Request = entry

	text, err := json.Marshal([]v1alpha1.FencedReplica{entry})
	if err != nil {
		return false, fmt.Errorf("write the fence: %w", err)
	}

	return o.Apply(r, p, v1alpha1.AnnotationFenced+"="+string(text), func() error {
		return o.PatchServer(ctx, what, func(s server.View) error {
			now, err := o.readFences(s.Object())
			if err != nil {
				return err
			}

			return change.WriteFences(s.Object(), append(now, entry))
		})
	})
}

// refuseUnsafeFence is the safety gate. It refuses a fence that would stop writes, or leave no replica to take over
// from the primary.
func (o *Options) refuseUnsafeFence(ctx context.Context, w change.Without) error {
	g := o.Group
	status := o.Command("status", o.Name) + " shows every replica"
	switch {
	case !g.Status.InitializationComplete:
		return exit.Errorf(exit.Refused, status, "%s is not initialized yet", o.Name)
	case w.Primary && len(w.Successors) == 0:
		return exit.Errorf(exit.Refused,
			o.Command("failover", o.Name, "--dry-run")+" shows which rule refuses each replica",
			"cannot fence %s: it is the primary and no other replica can take over without data loss", o.Target)
	case w.NoQuorum():
		return exit.Errorf(exit.Refused, status,
			"cannot fence %s: only %d of %d voting replicas would remain; without quorum, "+
				"writes stop at the next configuration change", o.Target, w.Left, w.Voters)
	case w.Stalls() && w.Required:
		return exit.Errorf(exit.Refused, status, "cannot fence %s: %s", o.Target, w.Describe())
	case w.Primary && g.Status.PrimaryReplica != "":
		return o.requireActiveOperator(ctx)
	}

	return nil
}

// requireActiveOperator refuses a fence of the primary while no operator is there to switch over first.
// Without the right to read the Lease nothing is refused.
func (o *Options) requireActiveOperator(ctx context.Context) error {
	lock, err := cluster.ReadLeaderLease(ctx, o.Client, o.OperatorNamespace, o.Factory)
	if err != nil || !lock.Silent() {
		return nil //nolint:nilerr // a courtesy: without the right to read it nothing is known
	}

	return exit.Errorf(exit.Refused, "switch over first: "+o.Command("failover", o.Name, "--direct"),
		"cannot fence %s: it is the primary, and there has been no heartbeat for %s from the operator, "+
			"which has to switch over first", o.Target, humanize.Age(lock.Age.Truncate(time.Second)))
}

// buildPlan is what will happen.
func (o *Options) buildPlan(ctx context.Context, w change.Without) *change.Plan {
	g := o.Group
	p := &change.Plan{
		Title: fmt.Sprintf("Fence %s/%s: %s", g.Namespace, g.Name, o.Target),
		Level: change.Reversible,
		Word:  o.Target,
		Undo:  o.Command("fence off", o.Name, o.Target),
	}
	switch {
	case w.Primary:
		p.Add("checks", "can take over without data loss: %s", strings.Join(w.Successors, ", "))
		p.Add("effect", "a switchover comes first, writes stop %s; then SQL Server on %s is stopped",
			change.Expected(g), o.Target)
		o.AddOutage(ctx, p, w.Successors...)
		o.AddLeftBehind(p)
		p.Raise(change.Outage)
	default:
		p.Add("effect", "SQL Server on %s is stopped; its readers are disconnected", o.Target)
	}

	if text := w.Describe(); text != "" {
		p.Add("writes", "%s", text)
		p.Raise(change.Outage)
	}

	if w.Headless {
		p.Add("risk",
			"there is no primary: without %s, fewer replicas can prove what was committed, "+
				"and failover may stay blocked", o.Target)
		p.Raise(change.Copy)
	}

	if w.LastCandidate {
		p.Add("risk", "afterwards no replica can take over from the primary: if it fails, writes stop until you act")
		p.Raise(change.Copy)
	}

	p.Add("after",
		"the pod and its data are kept; until %s is back, the primary cannot truncate its transaction log: "+
			"watch its disk space", o.Target)
	p.Add("undo", "%s", p.Undo)

	return p
}

// waitUntilFenced follows until the server is stopped, and until another replica is primary
// where this one was.
func (o *Options) waitUntilFenced(ctx context.Context, r *change.Result) error {
	t := o.StartProgress(r)
	defer t.Stop()
	before := r.From
	t.Done("fence of %s requested", o.Target)

	return o.Follow(ctx, t, func(g *v1alpha1.SQLServerAvailabilityGroup) (bool, error) {
		list, err := o.readFences(g)
		if err != nil {
			return false, err
		}

		if change.FindFence(list, o.Target) == nil {
			return false, exit.Errorf(exit.Conflict, "", "%s was unfenced by someone else", o.Target)
		}

		t.Operation(g)

		s := change.StatusOf(g, o.Target)
		if before == o.Target && g.Status.PrimaryReplica != "" && g.Status.PrimaryReplica != before {
			r.To = g.Status.PrimaryReplica
			t.Done("%s promoted", r.To)
		}

		switch {
		case s == nil || !s.Fenced:
			t.Step("waiting for the operator to notice")
		case !o.Wait:
			t.Done("accepted; the operator continues in the background")
			r.Result = change.ResultRunning

			return true, nil
		case s.State == ag.StateFenced && !s.Ready && g.Status.PrimaryReplica != o.Target:
			t.Done("%s fenced: SQL Server is stopped", o.Target)

			if r.Result == "" {
				r.Result = change.ResultDone
			}

			return true, nil
		case change.Operation(g) == nil:
			t.Step("%s is stopping", o.Target)
		}

		return false, nil
	})
}

// unfenceReplica takes the fence away.
func (o *Options) unfenceReplica(ctx context.Context, r *change.Result) error {
	list, err := o.readFences(o.Group)
	if err != nil {
		return err
	}

	if change.FindFence(list, o.Target) == nil {
		fmt.Fprintf(o.Streams.ErrOut, "%s %s is not fenced\n", o.Streams.Mark(iostreams.MarkOK), o.Target)
		r.Result = change.ResultAlreadySo
		r.Message = "not fenced"

		return nil
	}

	p := &change.Plan{Title: fmt.Sprintf("Unfence %s/%s: %s", o.Namespace, o.Name, o.Target), Level: change.Reversible}
	p.Add("was", "%s", change.FenceText(*change.FindFence(list, o.Target)))
	p.Add("effect", "SQL Server starts and catches up; then the replica can take over again")

	r.Plan = p.Lines
	apply := func(g *v1alpha1.SQLServerAvailabilityGroup) error {
		now, err := o.readFences(g)
		if err != nil {
			return err
		}

		return change.WriteFences(g, slices.DeleteFunc(now, func(f v1alpha1.FencedReplica) bool {
			return f.Replica == o.Target
		}))
	}
	if applied, err := o.Apply(r, p, "", func() error {
		return o.Patch(ctx, "unfence a replica of", apply)
	}); !applied {
		return err
	}

	t := o.StartProgress(r)
	defer t.Stop()
	t.Done("%s unfenced", o.Target)

	return o.Follow(ctx, t, func(g *v1alpha1.SQLServerAvailabilityGroup) (bool, error) {
		s := change.StatusOf(g, o.Target)
		switch {
		case s == nil || s.Fenced:
			t.Step("waiting for the operator to notice")
		case !o.Wait:
			t.Done("accepted; SQL Server is starting")
			r.Result = change.ResultRunning

			return true, nil
		case change.IsSynchronized(s):
			t.Done("%s is back: %s", o.Target, s.State)
			r.Result = change.ResultDone

			return true, nil
		default:
			t.Step("%s", change.Joining(s))
		}

		return false, nil
	})
}
