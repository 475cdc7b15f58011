package failover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/wiring"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Engine runs passes over one group; *live.System is the real one.
type Engine interface {
	Look(ctx context.Context, key ag.Key, clk clock.Clock) (agops.Report, error)
	Drive(ctx context.Context, key ag.Key, clk clock.Clock, done func(agops.Report) bool) (agops.Report, error)
	// Release hands an operation that was started here to the next run.
	Release(ctx context.Context, key ag.Key) (bool, error)
	Close()
}

// EngineFunc creates an engine that acts under this identity and reports every action.
type EngineFunc func(
	config *rest.Config,
	c client.Client,
	clk clock.Clock,
	identity string,
	progress func(agops.Done),
) Engine

// newLiveEngine reaches servers and instance managers through the API server.
func newLiveEngine(
	config *rest.Config,
	c client.Client,
	clk clock.Clock,
	identity string,
	progress func(agops.Done),
) Engine {
	return wiring.New(wiring.Options{
		Client:   c,
		Reader:   c,
		Clock:    clk,
		Identity: identity,
		Progress: progress,
		Dial:     cluster.PodDialer(config),
	})
}

const (
	// defaultLeaderLeaseDuration is how long it holds when the Lease does not say so.
	defaultLeaderLeaseDuration = 15 * time.Second
	// leaderLeaseMargin is waited longer, so that a slow renewal is not taken for none.
	leaderLeaseMargin = 3 * time.Second
	// observeTimeout is the deadline of the first look at everything, which waits for slow views.
	observeTimeout = 3 * time.Minute
	// rejoinTimeout is how long the old primary is waited for once the move itself is done.
	rejoinTimeout = 45 * time.Second
	// releaseTimeout is the deadline of giving away what was begun.
	releaseTimeout = 5 * time.Second
)

func (o *Options) groupKey() ag.Key { return ag.Key{Namespace: o.Namespace, Name: o.Name} }

// observeDirectly replaces the status, which no operator keeps up to date, with what the plugin observes now.
func (o *Options) observeDirectly(ctx context.Context) error {
	config, err := o.Factory.RESTConfig()
	if err != nil {
		return err
	}

	host, err := os.Hostname()
	if err != nil {
		host = "unknown"
	}

	who := o.WhoAmI(ctx)
	if who == "" {
		who = "unknown"
	}

	o.engine = o.Engine(config, o.Client, o.Factory.Clock(), "direct/"+who+"@"+host, o.printAction)
	ctx, cancel := context.WithTimeout(ctx, observeTimeout)
	defer cancel()

	report, err := o.engine.Look(ctx, o.groupKey(), o.Factory.Clock())
	if err != nil {
		o.engine.Close()
		return fmt.Errorf("read the state of %s: %w", o.Name, err)
	}

	if !report.Memory.Initialized {
		o.engine.Close()
		return exit.Errorf(exit.Refused, "", "%s is not initialized yet: there is no primary to replace", o.Name)
	}

	overwriteStatus(o.Group, report)

	if report.Authority.Operation == nil { // else the look has stopped at the operation of another owner
		o.forceTargets = forceTargetsInBlocks(report.Decision.Blocks)
	}

	return nil
}

// overwriteStatus writes what was seen over the copy of the status that this call decides by.
func overwriteStatus(g *v1alpha1.SQLServerAvailabilityGroup, r agops.Report) {
	s := &g.Status

	s.PrimaryReplica = ""
	s.TargetPrimary = ""
	if s.Authority == nil {
		s.Authority = &v1alpha1.AuthorityStatus{}
	}

	s.Authority.Holder = r.Authority.Holder.Replica
	s.Authority.Operation = nil
	if op := r.Authority.Operation; op != nil {
		s.TargetPrimary = op.Target
		s.Authority.Operation = &v1alpha1.OperationStatus{
			ID:     op.ID,
			Kind:   string(op.Kind),
			Phase:  string(op.Phase),
			From:   op.From,
			Target: op.Target,
		}
	}

	s.Memory = cmp.Or(s.Memory, &v1alpha1.MemoryStatus{})

	s.Memory.Certificates = kubestore.CertificateStatuses(r.Memory.Certificates)
	s.ReplicaStatuses = nil
	for _, x := range r.Snapshot.Replicas {
		out := v1alpha1.ReplicaStatus{
			Name:           x.Name,
			Role:           string(x.Local.Role),
			SequenceNumber: x.Local.Sequence,
			Fenced:         x.Fenced,
			Reachable:      x.Local.Answered(),
		}
		if x.Mode == ag.ModeSynchronous {
			out.AvailabilityMode = v1alpha1.SynchronousCommit
		}

		if x.Local.Role == ag.RolePrimary && (x.Name == r.Authority.Holder.Replica || !r.Authority.Exists) {
			s.PrimaryReplica = x.Name
		}

		for _, d := range r.Decision.Readiness {
			if d.Replica == x.Name {
				out.FailoverReady = d.Ready
				out.FailoverRefusal = d.Message
				if d.Rule != "" && !d.Ready {
					out.FailoverRefusal = string(d.Rule) + ": " + d.Message
				}
			}
		}

		s.ReplicaStatuses = append(s.ReplicaStatuses, out)
	}
}

// printAction prints what was tried, good or bad.
func (o *Options) printAction(d agops.Done) {
	if o.progress == nil {
		return
	}

	if d.Err != nil {
		o.progress.Warn("%s: %v", d.What, d.Err)
		return
	}

	o.progress.Done("%s", d.What)
}

// runDirect carries out the request in the foreground. The request is stored in the group as usual, so an
// operator that returns meanwhile can finish it. The process that loses a compare-and-swap on the Lease
// stops and reads the state again.
func (o *Options) runDirect(ctx context.Context, r *change.Result, pending *v1alpha1.Request) error {
	o.progress = o.StartProgress(r)
	defer o.progress.Stop()

	if err := o.refuseIfOperatorActive(ctx); err != nil {
		return err
	}

	o.progress.Stop()

	if pending == nil && change.Operation(o.Group) != nil {
		if blocked, err := o.finishOperation(ctx, r); !blocked {
			return err
		}
	}

	if pending == nil {
		var err error
		if pending, err = o.confirmAndSend(ctx, r); err != nil {
			return err
		}
	}

	r.RequestID = pending.ID
	r.Request = pending
	o.progress.Done("request %s sent; performing it from here", pending.ID)
	drive, cancel := o.withTimeout(ctx)
	defer cancel()
	clk := o.Factory.Clock()
	var answered time.Time

	report, err := o.engine.Drive(drive, o.groupKey(), clk, func(p agops.Report) bool {
		last := p.Memory.LastResult
		if last == nil || last.ID != pending.ID || last.Result == v1alpha1.RequestRunning {
			o.showProgress(p)
			return false
		}

		if last.Result != v1alpha1.RequestDone {
			return true
		}

		if answered.IsZero() {
			answered = clk.Now()
			o.progress.Step("waiting for the old primary to rejoin as a secondary")
		}

		return isSettled(p) || clk.Since(answered) > rejoinTimeout
	})
	last := report.Memory.LastResult
	if last == nil || last.ID != pending.ID || last.Result == v1alpha1.RequestRunning {
		return o.abandonOperation(drive, r, err)
	}

	g := o.Group.DeepCopy()
	g.Status.History = nil
	for _, h := range report.Memory.History {
		if h.RequestID == pending.ID {
			r.From = h.From
			r.To = h.To
			r.WritesDown = change.WritesDown(g.Status.Outages, h.StartedAt, h.CompletedAt).Seconds()
		}
	}

	return o.reportOutcome(g, v1alpha1.LastRequestStatus{
		ID:      last.ID,
		Target:  last.Target,
		Result:  last.Result,
		Reason:  last.Reason,
		Message: last.Message,
	}, r, o.progress)
}

// finishOperation completes an operation that another process began and can no longer finish. It first waits for the
// operation's deadline, as for every operation of another owner. It stops early, and reports blocked, if the operation
// is blocked until a forced failover such as this call.
func (o *Options) finishOperation(ctx context.Context, r *change.Result) (blocked bool, err error) {
	op := change.Operation(o.Group)
	o.progress.Done("finishing the %s from %s to %s from here", op.Kind, cmp.Or(op.From, "none"), cmp.Or(op.Target, "-"))
	drive, cancel := o.withTimeout(ctx)
	defer cancel()

	report, err := o.engine.Drive(drive, o.groupKey(), o.Factory.Clock(), func(p agops.Report) bool {
		o.showProgress(p)
		o.forceTargets = forceTargetsInBlocks(p.Decision.Blocks)

		return isSettled(p) || o.isAwaitedForcedFailover()
	})
	if err == nil && o.isAwaitedForcedFailover() {
		overwriteStatus(o.Group, report)
		return true, nil
	}

	if report.Authority.Operation != nil || err != nil {
		return false, o.abandonOperation(drive, r, err)
	}

	r.To = report.Authority.Holder.Replica
	r.Result = change.ResultDone
	o.progress.Done("%s is the primary", cmp.Or(r.To, "-"))

	if o.To != "" && r.To != o.To {
		return false, exit.Errorf(exit.Unexpected, o.Command("failover", o.Name, "--direct", "--to", o.To),
			"the primary is %s, not %s", cmp.Or(r.To, "-"), o.To)
	}

	return false, nil
}

// withTimeout by --timeout.
func (o *Options) withTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	if o.Timeout <= 0 {
		return context.WithCancel(ctx)
	}

	return context.WithTimeoutCause(ctx, o.Timeout, errDirectTimeout)
}

// showProgress what a pass found.
func (o *Options) showProgress(p agops.Report) {
	if op := p.Authority.Operation; op != nil {
		o.progress.Step("%s: %s -> %s", op.Phase, cmp.Or(op.From, "none"), cmp.Or(op.Target, "-"))
	} else {
		o.progress.Step("checking the group")
	}

	for _, b := range p.Decision.Blocks {
		o.progress.Step("blocked: %s %s", b.Rule, b.Message)
	}
}

var errDirectTimeout = errors.New("timeout")

// isSettled: the record is at rest and every server that answers has its role.
func isSettled(p agops.Report) bool {
	if p.Authority.Operation != nil || len(p.Outcomes) > 0 {
		return false
	}

	for _, x := range p.Snapshot.Replicas {
		if x.Local.Reach == ag.ReachOK && x.Local.Role != ag.RolePrimary && x.Local.Role != ag.RoleSecondary {
			return false
		}
	}

	return true
}

// abandonOperation handles an operation that this run leaves unfinished. It stays so until the operator or
// another run continues it.
func (o *Options) abandonOperation(ctx context.Context, r *change.Result, err error) error {
	hint := "to finish it, start the operator or run: " + o.Command("failover", o.Name, "--direct")
	r.Result = change.ResultRunning
	// Its own context has ended: what is given away here must be given all the same.
	release, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseTimeout)
	defer cancel()

	if _, err := o.engine.Release(release, o.groupKey()); err != nil {
		o.progress.Warn("could not release the operation (%v): the next run must wait until its deadline", err)
	}

	switch {
	case errors.Is(context.Cause(ctx), errDirectTimeout):
		return exit.Errorf(exit.Timeout, hint,
			"not finished after %s: the failover is incomplete and the group may have no primary (%v)",
			humanize.Duration(o.Timeout), err)
	case ctx.Err() != nil:
		return exit.Errorf(exit.Interrupted, hint,
			"interrupted: the failover is incomplete and the group may have no primary")
	}

	return exit.With(exit.Unexpected, hint, fmt.Errorf("change the primary of %s: %w", o.Name, err))
}

// refuseIfOperatorActive refuses while a controller is active, which shows as a renewal of the leader Lease while it is watched.
// It compares no clocks of different machines. If the leader Lease may not be read, the verb continues: the group's own
// Lease keeps two processes from acting against each other.
func (o *Options) refuseIfOperatorActive(ctx context.Context) error {
	var first coordinationv1.Lease

	key := client.ObjectKey{Namespace: o.OperatorNamespace, Name: manifests.Name}
	err := o.Client.Get(ctx, key, &first)
	switch {
	case apierrors.IsNotFound(err):
		return nil
	case apierrors.IsForbidden(err):
		o.progress.Warn("cannot tell whether an operator is running: you are not allowed to read Lease %s in namespace %s",
			manifests.Name, o.OperatorNamespace)

		return nil
	case err != nil:
		return fmt.Errorf("check whether an operator is running: %w", err)
	}

	if first.Spec.HolderIdentity == nil || *first.Spec.HolderIdentity == "" {
		return nil
	}

	wait := defaultLeaderLeaseDuration
	if s := first.Spec.LeaseDurationSeconds; s != nil && *s > 0 {
		wait = time.Duration(*s) * time.Second
	}

	clk := o.Factory.Clock()
	end := clk.Now().Add(wait + leaderLeaseMargin)
	ticker := clk.NewTicker(time.Second)
	defer ticker.Stop()
	o.progress.Step("checking for %s whether operator %s is still active",
		humanize.Duration(wait+leaderLeaseMargin), *first.Spec.HolderIdentity)

	for clk.Now().Before(end) {
		select {
		case <-ctx.Done():
			return exit.Errorf(exit.Interrupted, "", "interrupted; nothing was changed")
		case <-ticker.C():
		}

		var now coordinationv1.Lease
		if err := o.Client.Get(ctx, key, &now); err != nil {
			continue // the API server is asked again before anything is done
		}

		if now.Spec.HolderIdentity == nil || *now.Spec.HolderIdentity == "" {
			return nil
		}

		if now.ResourceVersion != first.ResourceVersion {
			return exit.Errorf(exit.Refused, "run it without --direct: "+o.Command("failover", o.Name),
				"cannot use --direct: operator %s is active", *now.Spec.HolderIdentity)
		}
	}

	return nil
}
