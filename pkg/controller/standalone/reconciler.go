package standalone

import (
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/leader"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/metrics"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/encryption"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/images"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/expiry"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/requests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Reconciler reconciles standalone instances.
type Reconciler struct {
	*kube.Client
	Phases *phases.Runner
	// Version queries the server's product version, and Manager the status of its instance manager. Either may be nil.
	Version VersionFunc
	Manager ManagerFunc
	Metrics *metrics.Metrics
}

// maxPassInterval is the longest time between two passes over an instance.
const maxPassInterval = 5 * time.Minute

// Reconcile runs one pass over one instance.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	instance := &v1alpha1.SQLServerInstance{}
	switch err := r.Get(ctx, req.NamespacedName, instance); {
	case apierrors.IsNotFound(err), err == nil && instance.DeletionTimestamp != nil:
		r.Phases.Secrets.Forget(desired.KindInstance, req.NamespacedName)
		r.Phases.Backups.Forget(desired.KindInstance, req.NamespacedName)
		r.Metrics.ObserveInstance(req.NamespacedName, nil)
		r.Metrics.ObserveIntegrity(req.NamespacedName, nil)
		r.Metrics.ObserveCertificates(req.NamespacedName, nil)
		r.Metrics.ObserveBackups(desired.KindInstance, req.NamespacedName, nil)

		return ctrl.Result{}, nil
	case err != nil:
		return ctrl.Result{}, err
	}

	sc := scope.New(desired.For(instance), instance)
	now := r.Clock.Now()
	sc.Requeue(maxPassInterval)

	if atRest := instance.Status.Phase == v1alpha1.PhaseStandby &&
		instance.Annotations[v1alpha1.AnnotationRequest] == ""; sc.Server.RestoreUnfinished() && !atRest {
		sc.Requeue(scope.AfterWrite) // a change of status.restore triggers no pass
	}

	sc.Measured = r.measureVolumes(ctx, sc, instance)
	sc.Restart = scope.InstanceRestart(instance)
	sc.NoteWindow(now)

	sc.MissingFields, sc.DefinitionKnown = r.MissingFields(ctx, "SQLServerInstance")
	err := errors.Join(scope.LoadInstanceConfig(instance, sc), r.Phases.Run(ctx, sc))
	if err == nil {
		err = r.replaceOutdated(ctx, sc, now)
	}

	manager := r.observeManager(ctx, sc, instance)
	err = errors.Join(err, r.Phases.NodeLoss.Run(ctx, sc, manager))
	err = errors.Join(err, r.Phases.ReleaseVolumes(ctx, sc, instance.ReplicaName(), manager))
	err = errors.Join(err, r.Phases.Password.Advance(ctx, sc, backupView(sc, manager).Replicas))
	r.Phases.Encryption.Advance(ctx, sc, backupView(sc, manager).Replicas, instance.ReplicaName(), 0)

	if err == nil && (expiry.Facts{Scope: sc, Manager: manager, Now: r.Clock.Now()}).MarkRestarts() {
		err = r.replaceOutdated(ctx, sc, now)
	}

	err = errors.Join(err, r.Phases.EndStep(ctx, sc, workload.Ready))
	if q := sc.Server.Pending(); q != nil && q.Kind == v1alpha1.RequestRotateCertificates {
		sc.Requeue(scope.AfterWrite)
	}

	facts := status.InstanceFacts{Instance: instance, Scope: sc, Manager: manager, Err: err, Now: r.Clock.Now()}
	facts.Version = r.productVersion(ctx, sc, instance)
	if manager.Product != nil { // a restart can change the version without a change of the spec
		facts.Version = manager.Product.Version
	}

	if pod := sc.Pods[instance.ReplicaName()]; workload.Ready(pod) {
		service, err := r.ReadService(ctx, pod.Namespace, instance.ServiceName())
		facts.CutOff = status.CheckSelector(instance.ServiceName(), service, err, pod)
	}

	if facts.CutOff != nil {
		sc.Requeue(scope.InputRecheck)
	}

	facts.Backups = r.Phases.Backups.Observe(ctx, sc, sc.Server, backupView(sc, manager))
	r.Metrics.ObserveBackups(desired.KindInstance, req.NamespacedName, facts.Backups.Failing)
	writeErr := r.writeStatus(ctx, facts)
	next := instance.DeepCopy()
	fillStatus(facts, next)

	if !instance.IsRestoreTest() { // that one must raise no alert
		r.Metrics.ObserveInstance(req.NamespacedName, next.Status.Conditions)
		r.Metrics.ObserveIntegrity(req.NamespacedName, next.Status.Integrity)
		r.Metrics.ObserveCertificates(req.NamespacedName, next.Status.Certificates)
	}

	if err = kube.IgnoreCanceled(ctx, errors.Join(err, writeErr)); err != nil {
		return ctrl.Result{}, err
	}

	return ctrl.Result{RequeueAfter: sc.RequeueAfter}, nil
}

// replaceOutdated deletes the instance's pod if it is outdated. There is no other replica to switch over to, so the
// server is down until the new pod is ready. now is the time for which the scope has the restart window.
func (r *Reconciler) replaceOutdated(ctx context.Context, sc *scope.Scope, now time.Time) error {
	if sc.PauseAsked || sc.Fatal {
		return nil
	}

	manager := func(name string) ag.ManagerStatus {
		m, responds := r.fetchManagerStatus(ctx, sc, sc.Server.Instance, sc.Pods[name])
		if !responds {
			m.Reach = ag.ReachTimeout
		}

		return m
	}
	sc.RefuseRestartThatLosesFiles(manager)

	for _, name := range sc.SparingFiles(sc.Replaceable(), manager) {
		if pod := sc.Pods[name]; pod != nil && pod.DeletionTimestamp == nil {
			if sc.Server.Instance.Status.Version == "" && r.Phases.FirstStart(sc, pod) {
				continue
			}

			if sc.Image.Image.Previous != "" && !slices.Contains(sc.Restarts, name) {
				sc.Waits = images.AwaitsRestart(sc.Image.Image, pod.Namespace, sc.Server.Name)
				continue
			}

			seen := &ag.Replica{Manager: manager(name)}
			if sc.AwaitsWindow(name, expiry.Facts{Scope: sc, Manager: seen.Manager}.Superseded(name), now) {
				_, err := r.Phases.Replaceable(ctx, sc, pod) // report now what would fail in the window
				return err
			}

			if r.Version != nil &&
				workload.Runs(pod) &&
				pod.Status.PodIP != "" &&
				!workload.Ready(pod) &&
				!slices.Contains(sc.Restarts, name) {
				_, err := r.Version(ctx, ag.Key{
					Namespace: pod.Namespace,
					Name:      sc.Server.Name,
				}, name, addressOf(sc, pod))
				seen.Local.Err, _ = errors.AsType[*ag.Error](err) // it says why the server refuses logins
			}

			if held, err := r.Phases.Holds(ctx, sc, pod, seen); held {
				return err
			}

			sc.Next = name

			return r.Phases.Replace(ctx, sc, pod)
		}
	}

	return nil
}

// productVersion returns the server's product version. It queries a ready server unless the status already has the version for
// the current generation; if the query fails, it returns the version in the status.
func (r *Reconciler) productVersion(ctx context.Context, sc *scope.Scope, i *v1alpha1.SQLServerInstance) string {
	pod := sc.Pods[i.ReplicaName()]
	if r.Version == nil || !workload.Ready(pod) || pod.Status.PodIP == "" {
		return i.Status.Version
	}

	if i.Status.Version != "" &&
		i.Status.Phase == v1alpha1.PhaseRunning &&
		i.Status.ObservedGeneration == i.Generation {
		return i.Status.Version
	}

	v, err := r.Version(ctx, ag.Key{Namespace: i.Namespace, Name: i.Name}, pod.Name, addressOf(sc, pod))
	if err != nil {
		ctrl.LoggerFrom(ctx).V(1).Info("the server did not report its version", "error", err.Error())
		return i.Status.Version
	}

	return v
}

func (r *Reconciler) writeStatus(ctx context.Context, f status.InstanceFacts) error {
	next := f.Instance.DeepCopy()
	fillStatus(f, next)

	if equality.Semantic.DeepEqual(f.Instance.Status, next.Status) {
		return nil
	}

	fresh := &v1alpha1.SQLServerInstance{}

	return r.PatchStatus(ctx, f.Instance, fresh, func(next server.View) { fillStatus(f, next.Instance) },
		func(next server.View) []events.Event {
			s := next.Status()

			return slices.Concat(
				events.Transitions(fresh.Status.Conditions, s.Conditions, fresh.Status.Phase, s.Phase, s.Reason),
				requests.Events(server.Of(fresh), next),
			)
		})
}

// fillStatus updates the instance's status from the facts.
func fillStatus(f status.InstanceFacts, i *v1alpha1.SQLServerInstance) {
	f.Fill(&i.Status)
	requests.Facts{Scope: f.Scope, Manager: f.Manager, Backup: f.Backups.Answer, Now: f.Now}.Fill(server.Of(i))
	encryption.Fill(f.Scope.Encryption, server.Of(i), f.Now)
	f.Scope.Directory.Fill(server.Of(i), f.Now)
	server.Of(i).NoteProblems(f.Now)
}

// VersionFunc asks the server in a pod of a standalone instance for its product version.
type VersionFunc func(ctx context.Context, key ag.Key, pod string, address ag.Pod) (string, error)

// SetupWithManager registers the reconciler and its watches with the manager.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	return r.Watch(mgr, "instance", &v1alpha1.SQLServerInstance{}, v1alpha1.ComponentInstance).Complete(leader.Only(r))
}
