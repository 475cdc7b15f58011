package group

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/metrics"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/scheduler"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/tasks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/readers"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/expiry"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/apirefusal"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// Reconciler reconciles availability groups.
type Reconciler struct {
	*kube.Client
	Phases  *phases.Runner
	Engine  Engine
	Metrics *metrics.Metrics
	// Scheduler lets healthy groups be idle, so that they need fewer passes. It may be nil.
	Scheduler *scheduler.Scheduler
	// Tasks carries the results of dry runs to the instance managers. If it is nil, there are no dry runs.
	Tasks tasks.Sender
	// ObservePrimary gets the status of the primary's instance manager in each upkeep. It may be nil.
	ObservePrimary func(ag.Key, ag.ManagerStatus)

	// The remaining fields hold what the reconciler remembers about each group between passes.
	memory       memory
	readerMemory readers.Memory
	upkeeps      upkeeps
	// statusWrites has the UIDs of the groups whose status is being written.
	statusWrites sync.Map
}

// Reconcile runs one pass over one group, unless the group must wait for its turn.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	group := &v1alpha1.SQLServerAvailabilityGroup{}
	err := r.Get(ctx, req.NamespacedName, group)
	if apierrors.IsNotFound(err) || (err == nil && group.DeletionTimestamp != nil) {
		// Garbage collection deletes the objects that the group owns. Its volumes are kept.
		r.forgetGroup(req.NamespacedName)
		return ctrl.Result{}, nil
	}

	if err != nil {
		return ctrl.Result{}, err
	}

	// The scheduler limits how many groups have a pass at once. If this one must wait, it returns when to try again.
	if wait := r.Scheduler.Admit(group, r.isUrgent(ctx, group), r.Clock.Now()); wait != nil {
		return *wait, nil
	}

	defer func() { r.Scheduler.Done(ag.Key(req.NamespacedName), r.Clock.Now()) }()

	return r.runPass(apirefusal.ForServer(ctx, ag.Key(req.NamespacedName)), group)
}

// runPass runs one step of the failover engine, starts the upkeep of the group's Kubernetes objects in the background,
// writes the status, and schedules the next pass. The engine's step comes first, so that a broken Service or a slow
// write cannot delay a failover. While clients wait for a new primary, most of the rest waits too.
func (r *Reconciler) runPass(ctx context.Context, group *v1alpha1.SQLServerAvailabilityGroup) (ctrl.Result, error) {
	passStart := r.Clock.Now()
	report, stepErr := r.stepEngine(ctx, group)
	stepEnd := r.Clock.Now()

	deferral := r.Scheduler.Defer(ag.Key(client.ObjectKeyFromObject(group)), report, stepEnd)
	if !server.Of(group).Lifecycle().ExpectsServers() {
		deferral = scheduler.Deferral{} // Waking needs the upkeep, and the status shows no outage.
	}

	r.recordQueuedEvents(group, deferral)
	lastUpkeep, upkeepIsFresh := r.keepObjects(ctx, group, report, deferral)

	facts := r.collectFacts(ctx, group, report, stepErr, lastUpkeep, upkeepIsFresh)
	if !upkeepIsFresh && !deferral.OtherWork {
		facts.Scope.Requeue(scope.AfterWrite)
	}

	var statusWasCurrent bool
	var writeErr error

	// Write a status only if there is something to say: an upkeep has finished, or the engine has
	// reported on an initialized group.
	hasFindings := !facts.PhasesHaveNotRun || (report != nil && facts.Initialized())
	if hasFindings {
		if deferral.Status {
			r.deferStatus(ctx, facts, deferral.StatusDueIn)
		} else {
			statusWasCurrent, writeErr = r.reportStatus(ctx, facts)
			r.recordQueuedEvents(group, deferral)
		}

		r.updateMetrics(facts, r.Clock.Since(passStart))
	}

	pass := scheduler.Pass{GroupFacts: facts, Complete: upkeepIsFresh && statusWasCurrent}
	if report == nil { // the step has failed, or the group has no pods yet
		result := r.Scheduler.ScheduleNextPass(ctx, pass, facts.Scope.RequeueAfter)

		err := kube.IgnoreCanceled(ctx, errors.Join(facts.Err, writeErr))
		if err != nil {
			result.RequeueAfter = 0 // after an error, the queue's back-off decides
		}

		return result, err
	}

	// Errors are logged, not returned: the queue's back-off would delay the engine's next step.
	if err := kube.IgnoreCanceled(ctx, writeErr); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Cannot write the status of the group")
	}

	// The next pass is due when the engine wants its next step, or earlier if the scope asks for that.
	delay := max(report.Next-r.Clock.Since(stepEnd), minRequeueDelay)
	if pass.Complete && server.Of(group).Lifecycle().HasStoppedServers() {
		delay = asleepPassInterval
	}

	if facts.Scope.RequeueAfter != 0 {
		delay = min(delay, facts.Scope.RequeueAfter)
	}

	return r.Scheduler.ScheduleNextPass(ctx, pass, delay), nil
}

// runUpkeep reconciles the group's Kubernetes objects. It creates and updates them, routes readers and writers, applies
// the disruption budget, and advances the rollout.
//
// It runs in the background while the engine continues, so each part calls latestReport for the newest state of the
// servers. That returns nil if the engine's latest step has failed.
func (r *Reconciler) runUpkeep(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
	latestReport func() *agops.Report,
) (*scope.Scope, error) {
	sc := scope.New(desired.For(group), group)
	if report := latestReport(); report != nil {
		sc.ManagerSnapshot = report.Snapshot

		if primary := report.Snapshot.Find(report.Authority.Holder.Replica); primary != nil && r.ObservePrimary != nil {
			r.ObservePrimary(ag.Key(client.ObjectKeyFromObject(group)), primary.Manager)
		}
	}

	r.dryRunIfDue(ctx, sc, group, latestReport())

	if isLeaseRefused(r.refusedDryRuns(group), sc.ManagerSnapshot) {
		sc.BlockRestarts("the API server refuses the Lease, without which no restarted server becomes the primary")
	}

	// Collect the inputs of the phases, which create and update the objects.
	sc.Restart = scope.GroupRestart(group)
	sc.NoteWindow(r.Clock.Now())
	sc.ReadersLabeled = r.readerMemory.Settled(group.UID, r.Clock.Now())
	sc.NoteMissingFields(r.MissingFields(ctx, "SQLServerAvailabilityGroup"))
	sc.RestartRefused = scope.RestartRefusal(sc.Restart, group)

	err := errors.Join(scope.LoadGroupConfig(group, sc), r.Phases.Run(ctx, sc))

	if report := latestReport(); report != nil {
		err = errors.Join(err, r.replaceCrashedPods(ctx, sc, report))
		err = errors.Join(err, r.updateReadableLabels(ctx, sc, report), r.routeReaders(ctx, sc, group, report))
		for i := range report.Snapshot.Replicas {
			replica := &report.Snapshot.Replicas[i]
			err = errors.Join(err, r.Phases.RecordStrayFiles(ctx, sc, replica.Name, replica.Manager))
			err = errors.Join(err, r.Phases.ReleaseVolumes(ctx, sc, replica.Name, replica.Manager))
		}
	} else {
		err = errors.Join(err, r.keepReadersOnReadyServers(ctx, sc))
	}

	err = errors.Join(err, r.retireRemovedReplicas(ctx, sc, group, latestReport()))
	r.followPrimary(ctx, status.GroupFacts{Group: group, Scope: sc, Report: latestReport(), Now: r.Clock.Now()})
	err = errors.Join(err, r.applyDisruptionBudget(ctx, sc, group, latestReport()))

	replacedLostVolume := false
	if report := latestReport(); report != nil {
		mayAct := !sc.BlocksRestarts

		var replaceErr error
		replacedLostVolume, replaceErr = r.Phases.LostVolumes.Replace(ctx, sc, report, mayAct, r.Phases.RemovePod)
		err = errors.Join(err, replaceErr)
	}

	// The rollout takes a replica down, so it advances only if no volume was just replaced.
	if report := latestReport(); report != nil && !replacedLostVolume {
		certificates := expiry.Facts{Scope: sc, Report: report, Now: r.Clock.Now()}
		certificates.MarkRestarts()
		certificates.MarkRejected()

		err = errors.Join(err, r.advanceRollout(ctx, sc, group, report))
	}

	// Password rotation and encryption wait while the primary changes.
	if report := latestReport(); report != nil && report.Authority.Operation == nil {
		primary := report.Authority.Holder.Replica
		err = errors.Join(err,
			r.Phases.AdvanceFeatures(ctx, sc, report.Snapshot.Replicas, primary, report.Authority.Epoch))
	}

	facts := status.GroupFacts{Group: group, Scope: sc, Report: latestReport(), Now: r.Clock.Now()}
	err = errors.Join(err, r.Phases.EndRolloutStep(ctx, sc, facts.HasRejoined))

	return sc, errors.Join(err, r.advanceHibernation(ctx, facts))
}

// forgetGroup drops all in-memory state of a deleted group.
func (r *Reconciler) forgetGroup(key types.NamespacedName) {
	r.Scheduler.Forget(ag.Key(key))
	r.Metrics.Forget(key)
	r.Metrics.ObserveBackups(desired.KindGroup, key, nil) // nil removes the metrics
	r.Phases.Forget(desired.KindGroup, key)

	if uid := r.upkeeps.forgetGroup(key); uid != "" {
		r.Engine.Forget(string(uid))
		r.memory.forgetGroup(uid)
		r.readerMemory.Forget(uid)
	}
}

// updateMetrics updates the metrics with the results of a pass.
func (r *Reconciler) updateMetrics(facts status.GroupFacts, took time.Duration) {
	if r.Metrics == nil {
		return
	}

	newStatus := facts.Group.Status.DeepCopy()
	facts.Fill(newStatus)
	r.Metrics.ObserveBackups(desired.KindGroup, client.ObjectKeyFromObject(facts.Group), facts.Backups.Failing)
	r.Metrics.Observe(metrics.Pass{
		Group:       client.ObjectKeyFromObject(facts.Group),
		Status:      newStatus,
		Ready:       facts.Scope.ReadyPods(),
		SafeTargets: facts.SafeTargets(),
		Report:      facts.Report,
		Took:        took,
	})
}

// stepEngine runs one step of the engine and queues its events. It returns no report for a new group without pods.
func (r *Reconciler) stepEngine(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
) (*agops.Report, error) {
	if !group.Status.InitializationComplete && len(r.cachedPods(ctx, group)) == 0 {
		return nil, nil
	}

	report, err := r.Engine.Step(ctx, ag.Key{Namespace: group.Namespace, Name: group.Name})
	if err != nil {
		return nil, fmt.Errorf("availability: %w", err)
	}

	for _, e := range report.Events {
		if !server.Of(group).Lifecycle().ExpectsServers() {
			e.Type = corev1.EventTypeNormal // The loss of the primary was asked for.
		}

		r.queueEvents(group.UID, events.Event{Kind: e.Type, Reason: e.Reason, Note: e.Message})
	}

	// The rollout sees this too, and so stops no primary that no replica could replace.
	return withoutRefusedTargets(&report, r.refusedDryRuns(group)), nil
}

// minRequeueDelay is the shortest delay after which a pass asks to be run again.
const minRequeueDelay = 100 * time.Millisecond

// leaseChangesExceptRenewals passes all events of a Lease except renewals, which occur every two seconds.
func leaseChangesExceptRenewals() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, oldIsLease := e.ObjectOld.(*coordinationv1.Lease)
		after, newIsLease := e.ObjectNew.(*coordinationv1.Lease)
		if !oldIsLease || !newIsLease {
			return true
		}

		sameSpec := equality.Semantic.DeepEqual(specWithoutTimes(before), specWithoutTimes(after))

		return !sameSpec || !kubestore.SameAnnotations(before, after)
	}}
}

// specWithoutTimes returns a copy of the Lease's spec without the times that a renewal changes.
func specWithoutTimes(lease *coordinationv1.Lease) *coordinationv1.LeaseSpec {
	spec := lease.Spec.DeepCopy()
	spec.RenewTime = nil
	spec.AcquireTime = nil

	return spec
}

// idleStatusChanges returns a predicate that triggers a pass on any update of an idle group, even one of its status
// only. An idle group gets few passes. Without this, it would be slow to notice a status that another reconciler has
// written, or that its last pass read from a stale cache.
func (r *Reconciler) idleStatusChanges() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		return r.Scheduler.MayBeIdle(ag.Key(client.ObjectKeyFromObject(e.ObjectNew)))
	}}
}

// SetupWithManager registers the reconciler and its watches with the manager.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	r.upkeeps.waitTimeout = upkeepTimeout
	if err := mgr.Add(&r.upkeeps); err != nil {
		return err
	}

	watches := r.Watch(mgr, "availabilitygroup", &v1alpha1.SQLServerAvailabilityGroup{}, v1alpha1.ComponentAG).
		Owns(&policyv1.PodDisruptionBudget{}).
		Owns(&coordinationv1.Lease{}, builder.WithPredicates(leaseChangesExceptRenewals()))
	if r.Scheduler != nil {
		watches = watches.WatchesRawSource(r.Scheduler).
			Watches(&v1alpha1.SQLServerAvailabilityGroup{}, scheduler.Arrivals()).
			Watches(
				&v1alpha1.SQLServerAvailabilityGroup{},
				&handler.EnqueueRequestForObject{},
				builder.WithPredicates(r.idleStatusChanges()),
			)
	}

	return watches.Complete(r)
}
