package failover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/kube/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/steps"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/wiring"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Engine runs the operator's failover logic for one group inside the plugin. Look observes the group once, and Drive
// observes and acts until done returns true. *live.System is the real implementation.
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

// newLiveEngine returns an engine that reaches the servers and instance managers through the API server.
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
	// defaultLeaderLeaseDuration applies if the operator's leader Lease states no duration.
	defaultLeaderLeaseDuration = 15 * time.Second
	// leaderLeaseMargin is added to that duration, so that a slow renewal is not mistaken for a stopped operator.
	leaderLeaseMargin = 3 * time.Second
	// observeTimeout limits the first observation of the group, which waits for slow system views.
	observeTimeout = 3 * time.Minute
	// rejoinTimeout limits the wait for the old primary to rejoin after the promotion.
	rejoinTimeout = 45 * time.Second
	// releaseTimeout limits the release of an unfinished operation to the next run.
	releaseTimeout = 5 * time.Second
)

func (o *Options) groupKey() ag.Key { return ag.Key{Namespace: o.Namespace, Name: o.Name} }

// printAction prints an action that the engine has tried, with its error if it failed.
func (o *Options) printAction(action agops.Done) {
	if o.progress == nil {
		return
	}

	if action.Err != nil {
		o.progress.Warn("%s: %v", action.What, action.Err)
		return
	}

	o.progress.DetailDone(action.What)
}

// runDirect performs the failover in the plugin (--direct), and waits for its result. pending is an identical request
// that is already stored in the group, or nil. A new request is stored as usual, so an operator that returns meanwhile
// can finish it. If both act, the one that loses the compare-and-swap on the Lease stops and reads the state again.
func (o *Options) runDirect(ctx context.Context, result *change.Result, pending *v1alpha1.Request) error {
	if err := o.checkNoOperatorRuns(ctx, result); err != nil {
		return err
	}

	defer o.progress.Stop()

	if pending == nil && change.Operation(o.Group) != nil {
		// An unfinished operation comes first. The command sends a request only if that operation is blocked and waits
		// for the forced failover that the user asks for.
		if blocked, err := o.finishOperation(ctx, result); !blocked {
			return err
		}

		// The plan is about the state that this operation has left.
		o.evidence.Lease = change.ReadLease(ctx, o.Client, o.Factory, o.Group)
	}

	drive := func(request *v1alpha1.Request) error {
		result.RequestID = request.ID
		result.Request = request
		o.progress.Done("request %s sent; performing it from here", request.ID)

		return o.driveRequest(ctx, result, request)
	}

	if pending != nil {
		return drive(pending)
	}

	return o.confirmAndSend(ctx, result, drive)
}

// driveRequest runs the engine until the failover request has ended, and reports its outcome. If the engine stops
// earlier, the unfinished operation is released for the operator or a later call.
func (o *Options) driveRequest(ctx context.Context, result *change.Result, request *v1alpha1.Request) error {
	driveCtx, cancel := o.withTimeout(ctx)
	defer cancel()
	clk := o.Factory.Clock()
	var promotedAt time.Time

	// The engine runs until the request has ended. After a success, it also gives the old primary time to rejoin.
	isFinished := func(pass agops.Report) bool {
		if !hasFinalResult(pass, request.ID) {
			o.showProgress(pass)
			return false
		}

		if pass.Memory.LastResult.Result != v1alpha1.RequestDone {
			return true
		}

		if promotedAt.IsZero() {
			promotedAt = clk.Now()
			o.progress.Step("waiting for the old primary to rejoin as a secondary")
		}

		// Without the operator, nothing else would make the secondaries follow, for which commits wait.
		return isSettled(pass) || (clk.Since(promotedAt) > rejoinTimeout && !pass.Decision.AwaitsSecondaries)
	}

	report, err := o.engine.Drive(driveCtx, o.groupKey(), clk, isFinished)
	if !hasFinalResult(report, request.ID) {
		return o.releaseUnfinishedOperation(driveCtx, result, err)
	}

	if !promotedAt.IsZero() && !isSettled(report) {
		o.progress.Warn("not every replica has rejoined yet")
	}

	// The history in the status predates this run, so the details come from the engine's report. reportOutcome gets a
	// history without times, so that it does not overwrite them.
	group := o.Group.DeepCopy()
	group.Status.History = nil
	for _, roleChange := range report.Memory.History {
		if roleChange.RequestID == request.ID {
			group.Status.History = []v1alpha1.RoleChange{
				{RequestID: request.ID, Kind: roleChange.Kind, From: roleChange.From, To: roleChange.To},
			}
			result.WritesDown = change.WritesDown(
				group.Status.Outages, roleChange.StartedAt, roleChange.CompletedAt,
			).Seconds()
		}
	}

	return o.reportOutcome(group, answerOf(report.Memory.LastResult), result, o.progress)
}

// hasFinalResult reports whether the request with this ID has ended, successfully or not.
func hasFinalResult(report agops.Report, requestID string) bool {
	last := report.Memory.LastResult
	return last != nil && last.ID == requestID && last.Result != v1alpha1.RequestRunning
}

// finishOperation completes a switchover or failover that another process began and can no longer finish. The engine
// takes it over once its deadline has passed. blocked is true if the operation cannot finish without the forced
// failover that the user asks for; the caller then sends that request.
func (o *Options) finishOperation(ctx context.Context, result *change.Result) (blocked bool, err error) {
	op := change.Operation(o.Group)
	o.progress.Done("finishing the %s from %s to %s from here",
		ag.OperationKind(op.Kind).DisplayName(), cmp.Or(op.From, "none"), cmp.Or(op.Target, "-"))
	driveCtx, cancel := o.withTimeout(ctx)
	defer cancel()

	report, err := o.engine.Drive(driveCtx, o.groupKey(), o.Factory.Clock(), func(pass agops.Report) bool {
		o.showProgress(pass)
		o.suggestedForceTargets = forceTargetsInBlocks(pass.Decision.Blocks)

		return isSettled(pass) || o.isAwaitedForcedFailover()
	})
	if err == nil && o.isAwaitedForcedFailover() {
		o.adoptObservation(report)
		return true, nil
	}

	if report.Authority.Operation != nil || err != nil {
		return false, o.releaseUnfinishedOperation(driveCtx, result, err)
	}

	result.To = report.Authority.Holder.Replica
	result.Result = change.ResultDone
	o.progress.Done("%s is the primary", cmp.Or(result.To, "-"))

	if o.To != "" && result.To != o.To {
		return false, exit.Errorf(exit.Unexpected, o.Command("failover", o.Name, "--direct", "--to", o.To),
			"the primary is %s, not %s", cmp.Or(result.To, "-"), o.To)
	}

	return false, nil
}

// withTimeout returns a context that is canceled with errDirectTimeout after --timeout, if one is set.
func (o *Options) withTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	if o.Timeout <= 0 {
		return context.WithCancel(ctx)
	}

	return context.WithTimeoutCause(ctx, o.Timeout, errDirectTimeout)
}

// showProgress prints the operation in progress, and what blocks it.
func (o *Options) showProgress(report agops.Report) {
	if op := report.Authority.Operation; op != nil {
		o.progress.Step("%s", steps.DescribeRoleChange(string(op.Kind), op.From, op.Target))
		o.progress.DetailStep(steps.DescribePhase(string(op.Phase), op.From, op.Target))
	} else {
		o.progress.Step("checking the group")
	}

	for _, block := range report.Decision.Blocks {
		if o.Verbose {
			o.progress.Step("blocked: %s %s", block.Rule, block.Message)
		} else {
			o.progress.Step("blocked: %s", block.Message)
		}
	}
}

var errDirectTimeout = errors.New("timeout")

// isSettled reports whether the engine has nothing left to do: no operation is in progress, the last pass took no
// action, no secondary is awaited, and every server that responds is a primary or a secondary.
func isSettled(report agops.Report) bool {
	if report.Authority.Operation != nil || len(report.Outcomes) > 0 || report.Decision.AwaitsSecondaries {
		return false
	}

	for _, replica := range report.Snapshot.Replicas {
		if replica.Local.Reach == ag.ReachOK &&
			replica.Local.Role != ag.RolePrimary &&
			replica.Local.Role != ag.RoleSecondary {
			return false
		}
	}

	return true
}

// releaseUnfinishedOperation gives up the ownership of the operation, so that the operator or a later --direct can
// continue it at once. It returns the error that tells the user why the command has stopped: a timeout, an interrupt,
// or engineErr.
func (o *Options) releaseUnfinishedOperation(ctx context.Context, result *change.Result, engineErr error) error {
	hint := "to finish it, start the operator or run: " + o.Command("failover", o.Name, "--direct")
	result.Result = change.ResultRunning
	// The release must happen even though ctx may already be canceled.
	releaseCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), releaseTimeout)
	defer cancel()

	if _, err := o.engine.Release(releaseCtx, o.groupKey()); err != nil {
		o.progress.Warn("could not release the operation (%v): the next run must wait until its deadline", err)
	}

	switch {
	case errors.Is(context.Cause(ctx), errDirectTimeout):
		return exit.Errorf(exit.Timeout, hint,
			"not finished after %s: the failover is incomplete and the group may have no primary (%v)",
			humanize.Duration(o.Timeout), engineErr)
	case ctx.Err() != nil:
		return exit.Errorf(exit.Interrupted, hint,
			"interrupted: the failover is incomplete and the group may have no primary")
	}

	return exit.With(exit.Unexpected, hint, fmt.Errorf("change the primary of %s: %w", o.Name, engineErr))
}
