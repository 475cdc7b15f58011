// Package restart is `kubectl mssql restart`: restart one replica, or all of a group one at a time.
package restart

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/imagepull"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Options of one call.
type Options struct {
	change.Call
	// Target replica; empty for all of them.
	Target string
	images imagepull.Watch
	// plansUpgrade is true if the plan has named an upgrade to a newer major version.
	plansUpgrade bool
}

// New is the command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{Call: change.Call{Factory: f, Streams: s, Verb: "restart"}}
	cmd := &cobra.Command{
		Use:   "restart NAME [REPLICA]",
		Short: "Restart one replica, or all replicas of a group one at a time",
		Long: `Restart one replica, all replicas of an availability group one at a time, or a standalone instance.

Secondaries are restarted first, each after the previous one has caught up. Then comes one switchover, and the
old primary is restarted last. If the settings of the group let no other replica take over automatically, the
plan says so, and writes stop while the primary restarts. The request is stored in the group: the operator
continues if this command, or the operator itself, is interrupted.`,
		Example: fmt.Sprintf(`  # all replicas, with one switchover
  %[1]s restart demo --reason "new kernel"

  # one replica
  %[1]s restart demo demo-2`, f.Name()),
		Args: arguments.Between(1, 2, "group or instance name, replica"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			if len(args) == 2 {
				o.Target = args[1]
				if o.Target == "" { // it would mean all of them
					return exit.Errorf(exit.Usage,
						"check the variable that it comes from, or leave it out to restart all replicas",
						"the name of the replica is empty")
				}
			}

			return o.Run(cmd.Context())
		},
	}
	o.AddTo(cmd, 15*time.Minute)

	return cmd
}

// Run checks, asks, orders and follows.
func (o *Options) Run(ctx context.Context) error {
	return o.Do(ctx, &change.Result{Target: o.Target}, o.run)
}

func (o *Options) run(ctx context.Context, r *change.Result) error {
	if err := o.LoadAny(ctx); err != nil {
		return err
	}

	if err := o.Held(); err != nil {
		return err
	}

	if o.Instance != nil {
		return o.restartInstance(ctx, r)
	}

	if o.Target != "" {
		if err := o.Replica(o.Target); err != nil {
			return err
		}
	}

	r.From, r.Order = o.Group.Status.PrimaryReplica, o.restartOrder()

	pending, err := o.Attach(func(p *v1alpha1.Request) bool {
		return p.Kind == v1alpha1.RequestRestart && p.Target == o.Target
	})
	if err != nil {
		return err
	}

	if pending == nil {
		p, err := o.checkAndPlan(ctx)
		if err != nil {
			return err
		}

		if pending, err = o.confirmAndSend(ctx, r, p); err != nil || pending == nil {
			return err
		}
	}

	r.RequestID = pending.ID
	r.Request = pending

	return o.followRestart(ctx, r, pending.ID)
}

// restartOrder of the replicas that are restarted.
func (o *Options) restartOrder() []string {
	if o.Target != "" {
		return []string{o.Target}
	}

	return change.Order(o.Group)
}

// confirmAndSend asks and orders; nil without an error after a dry run.
func (o *Options) confirmAndSend(ctx context.Context, r *change.Result, p *change.Plan) (*v1alpha1.Request, error) {
	losesFiles := o.AddLossOfFiles(p, "restart")

	return o.Send(r, p, func() v1alpha1.Request {
		q := o.Seen(ctx, v1alpha1.Request{
			ID:      change.NewID("re"),
			Kind:    v1alpha1.RequestRestart,
			Target:  o.Target,
			Upgrade: o.plansUpgrade,
		})
		q.AllowDataLoss = losesFiles
		q.ExpectedSequence = 0 // the configuration may change while replicas come and go

		return q
	}, func(q v1alpha1.Request) error { return o.Place(ctx, q) })
}

// checkAndPlan is the safety gate and the plan.
func (o *Options) checkAndPlan(ctx context.Context) (*change.Plan, error) {
	g := o.Group
	if err := o.refuseUnsafeRestart(ctx); err != nil {
		return nil, err
	}

	what := o.Target
	level := change.Reversible

	if what == "" {
		what = "all replicas, one at a time"
	}

	p := &change.Plan{Title: fmt.Sprintf("Restart %s/%s: %s", g.Namespace, g.Name, what), Level: level, Word: g.Name}
	if o.Target == "" && len(o.restartOrder()) > 1 {
		p.Add("order", "%s", change.OrderText(g))
	}

	moves := o.Target == "" || o.Target == g.Status.PrimaryReplica
	switch {
	case moves && change.DataReplicas(g) == 1:
		p.Add("effect", "writes stop until SQL Server has restarted: there is no other replica")
		p.Raise(change.Outage)
	case moves:
		o.AddMove(ctx, p, o.Target != "")
		p.Raise(change.Outage)
	default:
		p.Add("effect", "its readers are disconnected; writes continue")
	}

	change.AddFailoverGap(p, g, o.restartOrder())

	if moves {
		if err := o.addPrimaryUpgrade(p); err != nil {
			return nil, err
		}
	}

	stalled := map[string]bool{}
	for _, name := range o.restartOrder() {
		w := change.Judge(g, name)
		if text := w.Describe(); text != "" && !w.Primary && !stalled[text] {
			stalled[text] = true
			p.Add("writes", "while %s is down: %s", name, text)
			p.Raise(change.Outage)
		}
	}

	p.Add("after", "each replica catches up before the next one restarts; the operator continues without this command")

	return p, nil
}

// refuseUnsafeRestart what could not be carried out, or would stop writes for want of a successor.
func (o *Options) refuseUnsafeRestart(ctx context.Context) error {
	g := o.Group
	status := o.Command("status", o.Name)
	if !g.Status.InitializationComplete {
		return exit.Errorf(exit.Refused, status, "%s is not initialized yet", o.Name)
	}

	for _, s := range g.Status.ReplicaStatuses {
		if s.Fenced && (o.Target == "" || o.Target == s.Name) {
			return exit.Errorf(exit.Refused, o.Command("fence off", o.Name, s.Name),
				"cannot restart %s: it is fenced, and its SQL Server is kept stopped", s.Name)
		}
	}

	intent := running.Change{Kind: running.Restart}
	if o.Target != "" || change.DataReplicas(g) == 1 {
		intent.Replicas = o.restartOrder()
	}

	if err := o.Intend(ctx, intent); err != nil {
		return err
	}

	p := g.Status.PrimaryReplica
	if o.Target == "" && p == "" {
		return exit.Errorf(exit.Refused, status+"; you can restart a single replica by name",
			"cannot restart all replicas: there is no primary")
	}

	if (o.Target == "" || o.Target == p) &&
		p != "" &&
		change.DataReplicas(g) > 1 &&
		g.RestartsInPlace(p) == "" &&
		len(change.Judge(g, p).Successors) == 0 {
		return exit.Errorf(exit.Refused,
			o.Command("failover", o.Name, "--dry-run")+" shows which rule refuses each replica",
			"cannot restart primary %s: no replica can take over without data loss: %s", p, describeRefusals(g))
	}

	return nil
}

func describeRefusals(g *v1alpha1.SQLServerAvailabilityGroup) string {
	const mostNamed = 3

	var out []string
	for _, d := range g.Status.OutsideDatabases {
		// one that is still outside the group prevents no promotion
		if d.Reason == v1alpha1.ReasonJoining && len(d.Replicas) == 0 {
			out = append(out, "database "+d.Name+" is still joining the group")
		}
	}

	out = humanize.First(out, mostNamed)
	for _, s := range g.Status.ReplicaStatuses {
		if s.Name != g.Status.PrimaryReplica && s.FailoverRefusal != "" {
			out = append(out, s.Name+": "+s.FailoverRefusal)
		}
	}

	return strings.Join(out, "; ")
}

// followRestart waits until the operator reports that all replicas have restarted, and all of them are synchronized.
func (o *Options) followRestart(ctx context.Context, r *change.Result, id string) error {
	t := o.StartProgress(r)
	defer t.Stop()
	t.Done("request %s sent", id)

	return o.Follow(ctx, t, func(g *v1alpha1.SQLServerAvailabilityGroup) (bool, error) {
		a := server.Of(g).Answer(id)
		if a == nil {
			t.Step("waiting for the operator to accept the request")
			return false, nil
		}

		r.Result = a.Result

		r.Reason = a.Reason
		r.Message = a.Message
		if a.Result == v1alpha1.RequestRefused || a.Result == v1alpha1.RequestFailed {
			return true, exit.Errorf(exit.Refused, o.Command("status", o.Name), "the operator refused the request: %s",
				a.Message)
		}

		if !o.Wait {
			t.Done("accepted; the operator continues in the background")
			return true, nil
		}

		r.To = change.Rolling(t, g, r.Order, r.From)
		if a.Result == v1alpha1.RequestDone && o.isRestartComplete(g) {
			t.Done("%s restarted", strings.Join(r.Order, ", "))
			return true, nil
		}

		return false, o.checkImagePulls(ctx, t, "sqlserveravailabilitygroup", g)
	})
}

// isRestartComplete reports whether the restarted replicas are synchronized again.
func (o *Options) isRestartComplete(g *v1alpha1.SQLServerAvailabilityGroup) bool {
	for _, name := range o.restartOrder() {
		if !change.IsSynchronized(change.StatusOf(g, name)) {
			return false
		}
	}

	return o.Target != "" || change.RolledOut(change.Condition(g, v1alpha1.ConditionRollingChange))
}
