package group

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/encryption"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/readers"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/expiry"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/requests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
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
	// Scheduler lets healthy groups rest. It may be nil.
	Scheduler       *scheduler.Scheduler
	writePaths      writePaths
	readerMemory    readers.Memory
	budgets         budgets
	switchoverWaits switchoverWaits
	upkeeps         upkeeps
	routes          routes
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

	if wait := r.Scheduler.Admit(group, r.isUrgent(ctx, group), r.Clock.Now()); wait != nil {
		return *wait, nil
	}

	defer func() { r.Scheduler.Done(ag.Key(req.NamespacedName), r.Clock.Now()) }()

	return r.runPass(ctx, group)
}

// runPass runs the engine's step first. The step does not depend on the upkeep of the group's objects, so that a broken
// Service cannot stop a failover and a slow write cannot delay it.
func (r *Reconciler) runPass(ctx context.Context, group *v1alpha1.SQLServerAvailabilityGroup) (ctrl.Result, error) {
	began := r.Clock.Now()
	report, err := r.stepEngine(ctx, group)
	stepped := r.Clock.Now()

	last, fresh := r.upkeeps.startAndWait(ctx, group, report, r.runUpkeep)
	facts := r.collectFacts(ctx, group, report, err, last, fresh)
	if !fresh {
		facts.Scope.Requeue(scope.AfterWrite)
	}

	var current bool
	var writeErr error
	if !facts.Unchecked || (report != nil && facts.Initialized()) {
		if !r.Scheduler.Defers(ag.Key(client.ObjectKeyFromObject(group)), report, stepped) {
			current, writeErr = r.writeStatus(ctx, facts)
		}

		r.updateMetrics(facts, r.Clock.Since(began))
	}

	pass := scheduler.Pass{GroupFacts: facts, Complete: fresh && current}
	if report == nil {
		result := r.Scheduler.After(ctx, pass, facts.Scope.RequeueAfter)
		if err = kube.IgnoreCanceled(ctx, errors.Join(facts.Err, writeErr)); err != nil {
			result.RequeueAfter = 0
		}

		return result, err
	}

	// Errors are logged, not returned: the queue's back-off would delay the engine's next step.
	if err = kube.IgnoreCanceled(ctx, writeErr); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot write the status of the group")
	}

	next := max(report.Next-r.Clock.Since(stepped), minRequeueDelay)

	return r.Scheduler.After(ctx, pass, min(next, cmp.Or(facts.Scope.RequeueAfter, next))), nil
}

// runUpkeep runs one upkeep: the phases, the routing of readers and writers, the disruption budget and the rollout.
func (r *Reconciler) runUpkeep(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
	newest func() *agops.Report,
) (*scope.Scope, error) {
	sc := scope.New(desired.For(group), group)
	if report := newest(); report != nil {
		sc.Measured = report.Snapshot
	}

	sc.Restart = scope.GroupRestart(group)
	sc.ReadersLabeled = r.readerMemory.Settled(group.UID, r.Clock.Now())
	sc.MissingFields, sc.DefinitionKnown = r.MissingFields(ctx, "SQLServerAvailabilityGroup")

	sc.RestartRefused = scope.RestartRefusal(sc.Restart, group)
	err := errors.Join(scope.LoadGroupConfig(group, sc), r.Phases.Run(ctx, sc))
	if report := newest(); report != nil {
		err = errors.Join(err, r.updateReadableLabels(ctx, sc, report), r.routeReaders(ctx, sc, group, report))
		for i := range report.Snapshot.Replicas {
			replica := &report.Snapshot.Replicas[i]
			err = errors.Join(err, r.Phases.ReleaseVolumes(ctx, sc, replica.Name, replica.Manager))
		}
	}

	err = errors.Join(err, r.retireRemovedReplicas(ctx, sc, group, newest()))
	r.followPrimary(ctx, status.GroupFacts{Group: group, Scope: sc, Report: newest(), Now: r.Clock.Now()})

	err = errors.Join(err, r.applyDisruptionBudget(ctx, sc, group, newest()))
	replaced := false
	if report := newest(); report != nil {
		var replaceErr error
		replaced, replaceErr = r.Phases.LostVolumes.Replace(ctx, sc, report, err == nil, r.Phases.RemovePod)
		err = errors.Join(err, replaceErr)
	}

	if report := newest(); err == nil && report != nil && !replaced {
		expiry.Facts{Scope: sc, Report: report, Now: r.Clock.Now()}.MarkRestarts()
		err = r.advanceRollout(ctx, sc, group, report)
	}

	if report := newest(); report != nil && report.Authority.Operation == nil {
		err = errors.Join(err, r.Phases.Password.Advance(ctx, sc, report.Snapshot.Replicas))
		r.Phases.Encryption.Advance(
			ctx, sc, report.Snapshot.Replicas, report.Authority.Holder.Replica, report.Authority.Epoch,
		)
	}

	return sc, errors.Join(err,
		r.Phases.EndStep(ctx, sc, status.GroupFacts{Group: group, Scope: sc, Report: newest()}.Back))
}

// forgetGroup drops all in-memory state of a deleted group.
func (r *Reconciler) forgetGroup(key types.NamespacedName) {
	r.Scheduler.Forget(ag.Key(key))
	r.Metrics.Forget(key)
	r.Metrics.ObserveBackups(desired.KindGroup, key, nil)
	r.Phases.Secrets.Forget(desired.KindGroup, key)
	r.Phases.Backups.Forget(desired.KindGroup, key)

	if uid := r.upkeeps.forgetGroup(key); uid != "" {
		r.Engine.Forget(string(uid))
		r.writePaths.forgetGroup(uid)
		r.routes.forgetGroup(uid)
		r.readerMemory.Forget(uid)
		r.budgets.forgetGroup(uid)
		r.switchoverWaits.forgetGroup(uid)
	}
}

// updateMetrics updates the metrics with the results of a pass.
func (r *Reconciler) updateMetrics(f status.GroupFacts, took time.Duration) {
	if r.Metrics == nil {
		return
	}

	next := f.Group.Status.DeepCopy()
	f.Fill(next)
	r.Metrics.ObserveBackups(desired.KindGroup, client.ObjectKeyFromObject(f.Group), f.Backups.Failing)
	r.Metrics.Observe(metrics.Pass{
		Group:       client.ObjectKeyFromObject(f.Group),
		Status:      next,
		Ready:       f.Scope.ReadyPods(),
		SafeTargets: f.SafeTargets(),
		Report:      f.Report,
		Took:        took,
	})
}

// stepEngine runs one step of the engine and records its events. It returns no report for a new group
// that has no pods yet.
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
		r.Event(group, e.Type, e.Reason, "Reconcile", "%s", events.Shorten(e.Message))
	}

	return &report, nil
}

// minRequeueDelay is the shortest delay after which a pass asks to be run again.
const minRequeueDelay = 100 * time.Millisecond

// writeStatus writes the status if it has changed. current is true if the status in the facts was already up to date.
func (r *Reconciler) writeStatus(ctx context.Context, f status.GroupFacts) (current bool, err error) {
	if f.Overtaken() {
		return false, nil
	}

	next := f.Group.DeepCopy()
	fillStatus(f, next)

	if equality.Semantic.DeepEqual(f.Group.Status, next.Status) {
		return true, nil
	}

	fresh := &v1alpha1.SQLServerAvailabilityGroup{}

	return false, r.PatchStatus(ctx, f.Group, fresh, func(next server.View) {
		f.Group = withStatus(f.Group, fresh.Status)
		fillStatus(f, next.Group)
	}, func(next server.View) []events.Event {
		return slices.Concat(
			events.OfGroup(fresh.Status, next.Group.Status, f.Scope.Restart),
			events.OfUpgrade(fresh.Status, next.Group),
			requests.Events(server.Of(fresh), next),
		)
	})
}

// fillStatus updates the group's status from the facts.
func fillStatus(f status.GroupFacts, g *v1alpha1.SQLServerAvailabilityGroup) {
	f.Fill(&g.Status)
	requests.Facts{Scope: f.Scope, Report: f.Report, Backup: f.Backups.Answer, Now: f.Now}.Fill(server.Of(g))
	encryption.Fill(f.Scope.Encryption, server.Of(g), f.Now)
	f.Scope.Directory.Fill(server.Of(g), f.Now)
	server.Of(g).NoteProblems(f.Now)
}

func withStatus(
	g *v1alpha1.SQLServerAvailabilityGroup,
	s v1alpha1.SQLServerAvailabilityGroupStatus,
) *v1alpha1.SQLServerAvailabilityGroup {
	c := g.DeepCopy()
	s.DeepCopyInto(&c.Status)

	return c
}

// leaseChangesExceptRenewals passes all events of a Lease except renewals, which occur every two seconds.
func leaseChangesExceptRenewals() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, ok1 := e.ObjectOld.(*coordinationv1.Lease)
		after, ok2 := e.ObjectNew.(*coordinationv1.Lease)
		if !ok1 || !ok2 {
			return true
		}

		b := before.Spec.DeepCopy()
		a := after.Spec.DeepCopy()
		b.RenewTime = nil
		a.RenewTime = nil
		b.AcquireTime = nil
		a.AcquireTime = nil

		return !equality.Semantic.DeepEqual(b, a) || !kubestore.SameAnnotations(before, after)
	}}
}

// idleStatusChanges passes the changes of a resting group's status. Another reconciler may have written what its conditions
// depend on, or the last pass may have compared its findings with a cache that was behind.
func (r *Reconciler) idleStatusChanges() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		return r.Scheduler.Calm(ag.Key(client.ObjectKeyFromObject(e.ObjectNew)))
	}}
}

// SetupWithManager registers the reconciler and its watches with the manager.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	r.upkeeps.waitTimeout = upkeepTimeout
	if err := mgr.Add(&r.upkeeps); err != nil {
		return err
	}

	b := r.Watch(mgr, "availabilitygroup", &v1alpha1.SQLServerAvailabilityGroup{}, v1alpha1.ComponentAG).
		Owns(&policyv1.PodDisruptionBudget{}).
		Owns(&coordinationv1.Lease{}, builder.WithPredicates(leaseChangesExceptRenewals()))
	if r.Scheduler != nil {
		b = b.WatchesRawSource(r.Scheduler).
			Watches(&v1alpha1.SQLServerAvailabilityGroup{}, scheduler.Arrivals()).
			Watches(
				&v1alpha1.SQLServerAvailabilityGroup{},
				&handler.EnqueueRequestForObject{},
				builder.WithPredicates(r.idleStatusChanges()),
			)
	}

	return b.Complete(r)
}
