package controller

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/ignored"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/metrics"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// InstanceReconciler reconciles standalone instances.
type InstanceReconciler struct {
	*shared
	Phases *phaseRunner
	// Version asks the server in a pod for its product version, Manager its instance manager.
	Version versionFunc
	Manager managerFunc
	Metrics *metrics.Metrics
}

// instanceAgain is the period of passes over an instance at rest.
const instanceAgain = 5 * time.Minute

// Reconcile makes one pass over one instance.
func (r *InstanceReconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	instance := &v1alpha1.SQLServerInstance{}
	switch err := r.Get(ctx, req.NamespacedName, instance); {
	case apierrors.IsNotFound(err), err == nil && instance.DeletionTimestamp != nil:
		r.Phases.Secrets.forget(desired.KindInstance, req.NamespacedName)
		r.Metrics.ObserveInstance(req.NamespacedName, nil)
		return ctrl.Result{}, nil
	case err != nil:
		return ctrl.Result{}, err
	}
	sc := scope.New(desired.ForInstance(instance), instance)
	sc.Requeue(instanceAgain)
	sc.Restart = scope.InstanceRestart(instance)
	sc.MissingFields, sc.DefinitionKnown = r.missingFields(ctx, "SQLServerInstance")
	err := errors.Join(scope.LoadInstanceConfig(instance, sc), r.Phases.runPhases(ctx, sc))
	if err == nil {
		err = r.replaceOutdated(ctx, sc)
	}
	manager := r.askManager(ctx, sc, instance)
	facts := instanceFacts{Instance: instance, Scope: sc, Manager: manager, Err: err, Now: r.Clock.Now()}
	facts.Version = r.version(ctx, sc, instance)
	if pod := sc.Pods[instance.ReplicaName()]; workload.Ready(pod) {
		service, err := r.service(ctx, pod.Namespace, instance.ServiceName())
		facts.CutOff = checkSelector(instance.ServiceName(), service, err, pod)
	}
	if facts.CutOff != nil {
		sc.Requeue(scope.InputRecheck)
	}
	writeErr := r.writeStatus(ctx, facts)
	next := instance.Status.DeepCopy()
	facts.fill(next)
	r.Metrics.ObserveInstance(req.NamespacedName, next.Conditions)
	if err = ignoreCanceled(ctx, errors.Join(err, writeErr)); err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: sc.RequeueAfter}, nil
}

// replaceOutdated ends the pod of an instance whose settings changed: there is
// nobody to hand over to.
func (r *InstanceReconciler) replaceOutdated(ctx context.Context, sc *scope.Scope) error {
	if sc.Paused || sc.Fatal {
		return nil
	}
	for _, name := range sc.Replaceable() {
		if pod := sc.Pods[name]; pod != nil && pod.DeletionTimestamp == nil {
			if sc.Server.Instance.Status.Version == "" && r.Phases.firstStart(sc, pod) {
				continue
			}
			sc.Next = name
			return r.Phases.removePod(ctx, sc, pod, sc.ReplaceReason(name))
		}
	}
	return nil
}

// version is asked for once the pod is ready and when it is not known for this image.
func (r *InstanceReconciler) version(ctx context.Context, sc *scope.Scope, i *v1alpha1.SQLServerInstance) string {
	pod := sc.Pods[i.ReplicaName()]
	if r.Version == nil || !workload.Ready(pod) || pod.Status.PodIP == "" {
		return i.Status.Version
	}
	if i.Status.Version != "" && i.Status.Phase == v1alpha1.PhaseRunning && i.Status.ObservedGeneration == i.Generation {
		return i.Status.Version
	}
	address := ag.Pod{Exists: true, UID: string(pod.UID), IP: pod.Status.PodIP, Port: sc.Server.Port()}
	v, err := r.Version(ctx, ag.Key{Namespace: i.Namespace, Name: i.Name}, pod.Name, address)
	if err != nil {
		ctrl.LoggerFrom(ctx).V(1).Info("the server did not report its version", "error", err.Error())
		return i.Status.Version
	}
	return v
}

// instanceFacts is all that the status of an instance is made from.
type instanceFacts struct {
	Instance *v1alpha1.SQLServerInstance
	Scope    *scope.Scope
	Manager  ag.Manager
	Version  string
	Err      error
	Now      time.Time
	// CutOff is set while the Service for clients is not known to select the ready pod.
	CutOff *verdict
}

// fill writes what was seen into the status; it is pure.
func (f instanceFacts) fill(s *v1alpha1.SQLServerInstanceStatus) {
	s.ObservedGeneration = f.Instance.Generation
	s.Version = f.Version
	port := f.Instance.Spec.Service.Port
	if port == 0 {
		port = v1alpha1.PortTDS
	}
	s.Endpoint = fmt.Sprintf("%s.%s.svc:%d", f.Instance.ServiceName(), f.Instance.Namespace, port)
	configured := configured(f.Scope, f.Err)
	up := f.Scope.ReadyPods() > 0
	available := no(v1alpha1.ReasonStarting, notReadyText(f))
	if up {
		available = yes(v1alpha1.ReasonAsExpected, "the server accepts logins; clients connect to "+s.Endpoint)
	} else if configured.status != "True" {
		available = no(configured.reason, configured.message)
	}
	if f.CutOff != nil {
		available = *f.CutOff
	}
	conditions := map[string]verdict{
		v1alpha1.ConditionConfigured:      configured,
		v1alpha1.ConditionAvailable:       available,
		v1alpha1.ConditionStorageResizing: resizing(f.Scope),
		v1alpha1.ConditionRollingChange:   instanceRolling(f),
	}
	if v, known := unsavedLogs(f.Instance.ReplicaName(), f.Manager); known {
		conditions[v1alpha1.ConditionLogsBackedUp] = v
	}
	if v, known := instanceBackedUp(f.Instance.ReplicaName(), f.Manager, f.Now); known {
		conditions[v1alpha1.ConditionDatabasesBackedUp] = v
	}
	if f.Manager.Users != nil {
		conditions[v1alpha1.ConditionUsersHaveLogins] = orphanedUsers(*f.Manager.Users, nil)
	}
	withdrawUnchecked(conditions, s.Conditions, f.Now, notReported(f.Instance.ReplicaName()), ofThePrimary()...)
	if v, told := definitionOutdated(f.Scope, s.Conditions); told {
		conditions[v1alpha1.ConditionDefinitionOutdated] = v
	}
	if v, told := settingsIgnored(ignored.OfInstance(f.Instance, f.Scope.Running())); told {
		conditions[v1alpha1.ConditionSettingsIgnored] = v
	}
	setConditions(&s.Conditions, f.Instance.Generation, f.Now, conditions)
	s.Volume = volumeStatus(f.Scope, f.Instance.ReplicaName())
	answerInstanceRestart(f, s)
	switch {
	case f.Scope.Paused:
		s.Phase, s.Reason = v1alpha1.PhasePaused, "the annotation "+v1alpha1.AnnotationPaused+" stops all changes; the server keeps running"
	case up:
		s.Phase, s.Reason = v1alpha1.PhaseRunning, available.message
	case configured.status == "True":
		s.Phase, s.Reason = v1alpha1.PhaseStarting, available.message
	case configured.reason == v1alpha1.ReasonServerDoesNotStart:
		s.Phase, s.Reason = v1alpha1.PhaseFailed, configured.message
	default:
		s.Phase, s.Reason = v1alpha1.PhasePending, configured.message
	}
}

// notReadyText says why the server is not up, as far as its pod tells.
func notReadyText(f instanceFacts) string {
	pod := f.Scope.Pods[f.Instance.ReplicaName()]
	switch {
	case pod == nil:
		return "the server has no pod yet"
	case pod.DeletionTimestamp != nil:
		return "the server's pod is stopping"
	case pod.Spec.NodeName == "":
		return "the server's pod is waiting for a node"
	case workload.Runs(pod):
		return "the server does not accept logins, or its node " + pod.Spec.NodeName + " does not respond"
	}
	return "the server does not accept logins yet"
}

func (r *InstanceReconciler) writeStatus(ctx context.Context, f instanceFacts) error {
	next := f.Instance.DeepCopy()
	f.fill(&next.Status)
	if equality.Semantic.DeepEqual(f.Instance.Status, next.Status) {
		return nil
	}
	fresh := &v1alpha1.SQLServerInstance{}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(f.Instance), fresh); err != nil {
		return client.IgnoreNotFound(err)
	}
	if fresh.UID != f.Instance.UID {
		return nil
	}
	next = fresh.DeepCopy()
	f.fill(&next.Status)
	if equality.Semantic.DeepEqual(fresh.Status, next.Status) {
		return nil
	}
	if err := r.Status().Patch(ctx, next, client.MergeFrom(fresh), client.FieldOwner(fieldManager)); err != nil {
		if apierrors.IsNotFound(err) {
			return nil
		}
		return fmt.Errorf("write the status: %w", err)
	}
	r.tell(next, events.Transitions(fresh.Status.Conditions, next.Status.Conditions, fresh.Status.Phase, next.Status.Phase, next.Status.Reason))
	return nil
}
