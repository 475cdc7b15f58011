package group

import (
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/scheduler"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// withdrawalDelay is how long after the status was due a pass may still be running before "writes OK" is withdrawn
// without it.
const withdrawalDelay = 500 * time.Millisecond

// deferredStatus is what passes have found since the status was last written.
type deferredStatus struct {
	outage status.UnreportedOutage
	// withdrawal sets the condition Available to Unknown, unless it is stopped in time. It may be nil.
	withdrawal *time.Timer
}

func (d *deferredStatus) stopWithdrawal() {
	if d.withdrawal != nil {
		d.withdrawal.Stop()
		d.withdrawal = nil
	}
}

// deferStatus notes the beginning or end of an outage that this pass does not report. If the status must report the
// outage after dueIn, it asks for a pass then. That pass can take long, as with slow views, so a timer withdraws
// "writes OK" if it is late.
func (r *Reconciler) deferStatus(ctx context.Context, facts status.GroupFacts, dueIn time.Duration) {
	writes := facts.Writes()
	withdraw := func() { r.withdrawDeferred(context.WithoutCancel(ctx), facts) }

	facts.Scope.Requeue(dueIn)

	r.memory.updateState(facts.Group.UID, func(state *groupState) {
		deferred := &state.deferredStatus
		deferred.outage = deferred.outage.With(writes, facts.Now)
		deferred.stopWithdrawal()

		if dueIn > 0 && writes.State != ag.WritesOK {
			deferred.withdrawal = time.AfterFunc(dueIn+withdrawalDelay, withdraw)
		}
	})
}

// withdrawDeferred ends "writes OK" in the stored status, for the outage that the pass with these facts has found.
func (r *Reconciler) withdrawDeferred(ctx context.Context, facts status.GroupFacts) {
	key := ag.Key(client.ObjectKeyFromObject(facts.Group))

	err := changeAvailableStatus(ctx, r.Live, r.Client, key, func(group *v1alpha1.SQLServerAvailabilityGroup) {
		markUncertain(group, facts.Operation(), facts.Writes(), r.Clock.Now(), nil /* no replica is unready */)
	})
	if err != nil {
		ctrl.LoggerFrom(ctx).Info("Cannot update the condition Available", "error", err.Error())
		return
	}

	r.Scheduler.NoteStatusWritten(key, facts.Writes(), r.Clock.Now())
}

// reportStatus writes the status if it has changed, with the outage that earlier passes have left unreported.
// wasCurrent is true if the status was already up to date.
func (r *Reconciler) reportStatus(ctx context.Context, facts status.GroupFacts) (wasCurrent bool, err error) {
	if facts.IsOutdated() { // the Lease changed during the observation, so the facts are inconsistent
		return false, nil
	}

	// A pass is canceled when the controller stops or another one leads. Its failures say nothing about the group.
	if errors.Is(ctx.Err(), context.Canceled) {
		return false, nil
	}

	facts.Unreported = r.memory.stateOf(facts.Group.UID).deferredStatus.outage

	wasCurrent, err = r.writeStatus(ctx, facts)
	if errors.Is(err, errStatusPending) {
		return false, nil
	}

	if err != nil {
		return false, err
	}

	r.Scheduler.NoteStatusWritten(ag.Key(client.ObjectKeyFromObject(facts.Group)), facts.Writes(), r.Clock.Now())
	r.memory.updateState(facts.Group.UID, func(state *groupState) {
		state.deferredStatus.stopWithdrawal()
		state.deferredStatus = deferredStatus{}
	})

	return wasCurrent, nil
}

// queueEvents adds events to those that recordQueuedEvents records. The queue keeps the events of the engine and those
// of the status in order while they wait for the end of an outage.
func (r *Reconciler) queueEvents(group types.UID, added ...events.Event) {
	r.memory.updateState(group, func(state *groupState) { state.queuedEvents = append(state.queuedEvents, added...) })
}

// recordQueuedEvents records the group's events, unless they must wait.
func (r *Reconciler) recordQueuedEvents(group *v1alpha1.SQLServerAvailabilityGroup, deferral scheduler.Deferral) {
	if deferral.OtherWork {
		return
	}

	var due []events.Event

	r.memory.updateState(group.UID, func(state *groupState) { due, state.queuedEvents = state.queuedEvents, nil })
	r.RecordEvents(group, due)
}

// keepObjects runs the upkeep of the group's objects as far as the deferral allows, and returns its latest result, or
// nil. isFresh is true if that result is from this pass.
func (r *Reconciler) keepObjects(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
	report *agops.Report,
	deferral scheduler.Deferral,
) (last *upkeepResult, isFresh bool) {
	switch {
	case !deferral.OtherWork:
		return r.upkeeps.startAndWait(ctx, group, report, r.runUpkeep)
	case roleChangeNeedsUpkeep(report):
		r.upkeeps.startUnlessRunning(ctx, group, report, r.runUpkeep)
	default:
		r.upkeeps.noteReport(group, report)
	}

	return r.upkeeps.latestResult(group)
}

// roleChangeNeedsUpkeep reports whether the upkeep cannot wait for the end of a role change. While all pods are
// ready, the disruption budget must be told to protect the target. A missing pod must be created, because its container
// proves that the old one has ended.
func roleChangeNeedsUpkeep(report *agops.Report) bool {
	replicas := report.Snapshot.Replicas
	allPodsAreReady := !slices.ContainsFunc(replicas, func(r ag.Replica) bool { return !r.Pod.Ready })
	lacksPod := slices.ContainsFunc(replicas, func(r ag.Replica) bool { return !r.Pod.Exists })

	return (report.Authority.Operation != nil && allPodsAreReady) || lacksPod
}
