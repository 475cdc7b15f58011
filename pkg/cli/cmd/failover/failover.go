// Package failover is `kubectl mssql failover`: it asks the operator for a switchover or a forced
// failover, or performs it itself under the group's Lease when no operator is running.
package failover

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/arguments"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/factory"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/iostreams"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/running"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Options of one call.
type Options struct {
	change.Call
	To       string
	DataLoss string
	// Direct runs the engine here; OperatorNamespace is the namespace of the leader Lease.
	Direct            bool
	OperatorNamespace string

	NewID func() string
	// Engine makes what runs the passes of --direct.
	Engine EngineFunc

	maxLossSeconds int
	engine         Engine
	progress       *change.Progress
	// forceTargets are the replicas to which a block offers a forced failover.
	forceTargets []string
}

// New is the command.
func New(f factory.Factory, s *iostreams.IOStreams) *cobra.Command {
	o := &Options{
		Call: change.Call{
			Factory: f,
			Streams: s,
			Verb:    "failover",
			Alone:   "if no operator runs, add --direct to the same command",
		},
		Engine: newLiveEngine,
		NewID:  func() string { return change.NewID("fo") },
	}
	cmd := &cobra.Command{
		Use:     "failover NAME",
		Aliases: []string{"switchover"},
		Short:   "Switch over to another replica, or force a failover",
		Long: `Make another replica of an availability group the primary.

A switchover loses no data: it is refused unless the target has every commit. With --allow-data-loss the
failover is forced, and the plan shows first what may be lost.

The operator performs it, and continues if this command is interrupted. With --direct this command performs
it, for when no operator is running: by the same rules and under the same Lease. If it is interrupted, another
run or the operator can finish it.`,
		Example: fmt.Sprintf(`  # let the operator choose the replica
  %[1]s failover demo

  # to a specific replica, without a confirmation prompt
  %[1]s failover demo --to demo-1 --yes

  # which replicas can take over, and why the others cannot
  %[1]s failover demo --dry-run

  # no operator is running
  %[1]s failover demo --direct`, f.Name()),
		Args: arguments.OneName("availability group"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.Name = args[0]
			return o.Run(cmd.Context())
		},
	}
	o.AddTo(cmd, 2*time.Minute)
	fl := cmd.Flags()
	fl.StringVar(&o.To, "to", "", "Replica that becomes the primary; by default the operator chooses")
	fl.StringVar(&o.DataLoss, "allow-data-loss", "",
		"Force the failover and accept data loss: at most this many seconds of commits, or \"unlimited\"")
	fl.Lookup("allow-data-loss").NoOptDefVal = "unlimited"
	fl.BoolVar(&o.Direct, "direct", false, "Perform the failover from here, when no operator is running")
	fl.StringVar(&o.OperatorNamespace, "operator-namespace", manifests.DefaultNamespace,
		"With --direct: namespace of the operator")

	return cmd
}

// Run checks, asks, requests and waits.
func (o *Options) Run(ctx context.Context) error {
	return o.Do(ctx, &change.Result{Target: o.To}, o.run)
}

func (o *Options) run(ctx context.Context, r *change.Result) error {
	var err error
	if o.maxLossSeconds, err = parseMaxLoss(o.DataLoss); err != nil {
		return err
	}

	if o.maxLossSeconds != 0 && o.To == "" {
		return exit.Errorf(exit.Usage, "add --to REPLICA", "--allow-data-loss needs a target replica")
	}

	if err := o.Load(ctx); err != nil {
		return err
	}

	if o.To != "" {
		if err := o.Replica(o.To); err != nil {
			return err
		}
	}

	if err := o.Held(); err != nil {
		return err
	}

	o.forceTargets = forceTargetsInStatus(o.Group)
	if o.Direct {
		if err := o.observeDirectly(ctx); err != nil {
			return err
		}

		defer o.engine.Close()
	}

	g := o.Group

	r.From = g.Status.PrimaryReplica
	busy := o.Intend(ctx, o.intendedChange())
	if o.Dry() {
		return o.dryRun(ctx, r)
	}

	if o.isAlreadyPrimary() && g.Status.TargetPrimary == "" {
		fmt.Fprintf(o.Streams.ErrOut, "%s %s is already the primary\n", o.Streams.Mark(iostreams.MarkOK), o.To)
		r.To = o.To
		r.Result = change.ResultAlreadySo
		r.Message = "already the primary"

		return nil
	}

	pending, err := o.Attach(o.isSameRequest)
	if err != nil {
		return err
	}

	if busy != nil && pending == nil && !o.isAwaitedForcedFailover() && (!o.Direct || o.isPromotingOtherReplica()) {
		return busy
	}

	if o.Direct {
		return o.runDirect(ctx, r, pending)
	}

	if pending == nil {
		if pending, err = o.confirmAndSend(ctx, r); err != nil {
			return err
		}
	}

	r.RequestID = pending.ID
	r.Request = pending

	return o.followRequest(ctx, r, pending.ID)
}

// intendedChange is a switchover, unless the primary has failed or the user forces the move.
func (o *Options) intendedChange() running.Change {
	s := &o.Group.Status
	c := running.Change{Kind: running.Switchover, Replicas: []string{s.PrimaryReplica}, Request: true}
	if p := change.StatusOf(o.Group, s.PrimaryReplica); p == nil ||
		!p.Reachable ||
		o.maxLossSeconds != 0 ||
		meta.IsStatusConditionFalse(s.Conditions, v1alpha1.ConditionAvailable) {
		c.Kind = running.Failover
	}

	return c
}

// isAlreadyPrimary: the target is the primary, and there is nothing to do. A primary whose configuration cannot be
// committed may be promoted onto itself, and so may one that a block asks the user to choose.
func (o *Options) isAlreadyPrimary() bool {
	s := o.Group.Status
	stuck := o.maxLossSeconds != 0 && meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionConfigurationCommitPending)

	return o.To != "" && s.PrimaryReplica == o.To && !stuck && !o.isTargetOffered()
}

// isSameRequest: the pending order is the one that this call would place.
func (o *Options) isSameRequest(p *v1alpha1.Request) bool {
	return p.Kind == v1alpha1.RequestFailover && p.AllowDataLoss == (o.maxLossSeconds != 0) && (o.To == "" || p.Target == o.To)
}

// isPromotingOtherReplica: the primary is on its way to another replica than the one asked for.
func (o *Options) isPromotingOtherReplica() bool {
	op := change.Operation(o.Group)
	return op != nil && o.To != "" && op.Target != o.To
}

// parseMaxLoss reads --allow-data-loss: 0 is planned, −1 unlimited.
func parseMaxLoss(text string) (int, error) {
	switch text {
	case "":
		return 0, nil
	case "unlimited":
		return -1, nil
	}

	d, err := time.ParseDuration(text)
	if err != nil {
		d, err = time.ParseDuration(text + "s")
	}

	if err != nil || d < time.Second {
		return 0, exit.Errorf(exit.Usage, "write it as --allow-data-loss=60, or --allow-data-loss=unlimited",
			"%q is not a number of seconds", text)
	}

	return int(d / time.Second), nil
}

// newRequest is the order of this call.
func (o *Options) newRequest(ctx context.Context) v1alpha1.Request {
	return o.Seen(ctx, v1alpha1.Request{
		ID:             o.NewID(),
		Kind:           v1alpha1.RequestFailover,
		Target:         o.requestTarget(),
		AllowDataLoss:  o.maxLossSeconds != 0,
		MaxLossSeconds: max(o.maxLossSeconds, 0),
	})
}

// confirmAndSend shows the plan, asks, and sends the request.
func (o *Options) confirmAndSend(ctx context.Context, r *change.Result) (*v1alpha1.Request, error) {
	p := o.buildPlan(ctx)
	r.Plan = p.Lines
	if err := o.Ask(p); err != nil {
		return nil, err
	}

	q := o.newRequest(ctx)
	if err := o.Place(ctx, q); err != nil {
		return nil, err
	}

	return &q, nil
}

// followRequest prints each step once, until the operator has answered.
func (o *Options) followRequest(ctx context.Context, r *change.Result, id string) error {
	t := o.StartProgress(r)
	defer t.Stop()
	t.Done("request %s sent", id)

	return o.Follow(ctx, t, func(g *v1alpha1.SQLServerAvailabilityGroup) (bool, error) {
		a := server.Of(g).Answer(id)
		if a == nil {
			t.Step("waiting for the operator to accept the request")
			return false, nil
		}

		t.Operation(g)

		switch {
		case a.Result == v1alpha1.RequestDone && g.Status.PrimaryReplica == "":
			// The answer is written a moment before the status names the new primary, which the next command looks for.
			return false, nil
		case a.Result != v1alpha1.RequestRunning:
			return true, o.reportOutcome(g, *a, r, t)
		case !o.Wait:
			t.Done("accepted; the operator continues in the background")
			r.To = a.Target
			r.Result = a.Result

			return true, nil
		}

		return false, nil
	})
}

// reportOutcome tells the answer.
func (o *Options) reportOutcome(
	g *v1alpha1.SQLServerAvailabilityGroup,
	a v1alpha1.LastRequestStatus,
	r *change.Result,
	t *change.Progress,
) error {
	r.To = a.Target
	r.Result = a.Result
	r.Reason = a.Reason

	r.Message = a.Message
	took := ""
	if i := slices.IndexFunc(g.Status.History, func(h v1alpha1.RoleChange) bool {
		return h.RequestID == a.ID
	}); i >= 0 {
		h := g.Status.History[i]

		r.From = h.From
		r.To = h.To
		for _, s := range h.Timeline {
			t.Done("%s", s.What)
		}

		if !h.CompletedAt.IsZero() {
			r.WritesDown = change.WritesDown(g.Status.Outages, h.StartedAt.Time, h.CompletedAt.Time).Seconds()
			took = " in " + humanize.Age(h.CompletedAt.Sub(h.StartedAt.Time))
		}
	}

	switch a.Result {
	case v1alpha1.RequestDone:
		if r.To == "" {
			r.To = g.Status.PrimaryReplica
		}

		t.Done("%s promoted%s", r.To, took)

		return nil
	case v1alpha1.RequestRefused:
		return exit.Errorf(exit.Refused, o.Command("failover", o.Name, "--dry-run")+" shows every replica",
			"the operator refused the request: %s", a.Message)
	}

	return exit.Errorf(exit.Unexpected, o.Command("status", o.Name), "the failover did not succeed: %s", a.Message)
}
