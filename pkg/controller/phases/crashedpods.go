package phases

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/podcheck"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/crashes"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/nodefit"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// replicaRuns holds, by replica, what this process has seen of the latest containers of one resource.
type replicaRuns map[string]crashes.Run

// resourceKey identifies a group or an instance.
type resourceKey struct {
	kind string
	name types.NamespacedName
}

// ReplaceCrashedPods deletes the pods whose servers have crashed in service and wait for the kubelet's back-off. The
// next pass creates the new pods. Call it in every pass after Run, because it also notes which servers are in service.
// group is nil for a standalone instance.
func (r *Runner) ReplaceCrashedPods(
	ctx context.Context,
	sc *scope.Scope,
	servers ag.Snapshot,
	group *crashes.Group,
) error {
	runs := r.observeRuns(sc, servers)

	var errs []error
	for name, pod := range sc.Pods {
		whyKeep := crashes.WhyKeep(crashes.Facts{
			Pod:           pod,
			Run:           runs[name],
			Group:         group,
			OnHold:        sc.PauseRequested || isFenced(sc, name),
			Outdated:      slices.Contains(sc.Outdated, name),
			HasFilesInPod: hasScratchVolume(sc) || sc.LastKnownStrayFiles(name, ag.ManagerStatus{}) != "",
		})
		switch whyKeep {
		case crashes.NoReason:
			errs = append(errs, r.replaceCrashedPod(ctx, sc, pod))
		case crashes.NoBackOff: // This is the usual state of a pod.
		default:
			ctrl.LoggerFrom(ctx).V(1).Info("A crashed pod is kept", "pod", name, "why", whyKeep)
		}
	}

	return errors.Join(errs...)
}

// observeRuns adds what this pass has seen of the resource's containers to what earlier passes have seen,
// and reports new crashes.
func (r *Runner) observeRuns(sc *scope.Scope, servers ag.Snapshot) replicaRuns {
	key := resourceKey{kind: sc.Server.Kind, name: client.ObjectKeyFromObject(sc.Resource)}
	stored, _ := r.runs.Load(key)
	before, _ := stored.(replicaRuns)

	runs := replicaRuns{}
	for _, name := range sc.Server.Replicas {
		runs[name] = before[name]
		if pod := sc.Pods[name]; pod != nil {
			r.reportCrash(sc, name, before[name].NewCrash(pod))
			runs[name] = before[name].Observe(pod, servers.Find(name))
		}
	}

	r.runs.Store(key, runs)

	return runs
}

// reportCrash records an event for a crash, unless exit is nil. The pod's own record of it goes with the pod.
func (r *Runner) reportCrash(sc *scope.Scope, replica string, exit *corev1.ContainerStateTerminated) {
	if exit != nil {
		r.RecordEvent(sc.Resource, corev1.EventTypeWarning, v1alpha1.EventServerCrashed, "Observe",
			"SQL Server in pod %s has exited at %s with %s",
			replica, humanize.RFC3339(exit.FinishedAt.Time), workload.DescribeExit(exit))
	}
}

// isFenced reports whether a person has fenced the replica. An unreadable annotation may mean that too.
func isFenced(sc *scope.Scope, replica string) bool {
	fenced, err := v1alpha1.ParseFenced(sc.Resource.GetAnnotations()[v1alpha1.AnnotationFenced])

	return err != nil ||
		slices.ContainsFunc(fenced, func(f v1alpha1.FencedReplica) bool { return f.Replica == replica })
}

// hasScratchVolume reports whether the spec adds a volume whose files are lost with the pod.
func hasScratchVolume(sc *scope.Scope) bool {
	for _, volume := range sc.Server.Spec.AdditionalVolumes {
		if volume.EmptyDir != nil {
			return true
		}
	}

	return false
}

// replaceCrashedPod deletes a pod whose container waits, unless its successor could not start. It records how the
// container has exited in an event, because the status and the log go with the pod.
func (r *Runner) replaceCrashedPod(ctx context.Context, sc *scope.Scope, pod *corev1.Pod) error {
	if canStart, err := r.canStartAgainOnSameNode(ctx, sc, pod); !canStart {
		return err
	}

	// The version keeps the deletion from hitting a container that the kubelet has restarted since.
	options := []client.DeleteOption{client.Preconditions{UID: &pod.UID, ResourceVersion: &pod.ResourceVersion}}
	if workload.SuccessorNeedsNoProof(sc.Claims[pod.Name], pod) {
		options = append(options, client.GracePeriodSeconds(0))
	}

	sc.Requeue(scope.AfterWrite)

	switch err := r.Delete(ctx, pod, options...); {
	case apierrors.IsNotFound(err), apierrors.IsConflict(err):
		return nil
	case err != nil:
		return fmt.Errorf("delete the crashed pod %s: %w", pod.Name, err)
	}

	const note = "deleted pod %s to start SQL Server without the kubelet's back-off"

	// A container also exits without a fault, as when its replica is unfenced.
	if exit := crashes.LastExit(pod); exit.ExitCode == 0 {
		r.RecordEvent(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventPodReplaced, "Delete", note, pod.Name)
	} else {
		r.RecordEvent(sc.Resource, corev1.EventTypeWarning, v1alpha1.EventPodReplaced, "Delete",
			note+": it has crashed again, with %s", pod.Name, workload.DescribeExit(exit))
	}

	return nil
}

// canStartAgainOnSameNode reports whether an equal pod would have its volumes and Secrets, and be accepted by the API
// server and the node. If not, the wait for the kubelet is the shorter outage.
func (r *Runner) canStartAgainOnSameNode(ctx context.Context, sc *scope.Scope, pod *corev1.Pod) (bool, error) {
	claim := sc.Claims[pod.Name]
	hasVolumes := claim != nil && claim.DeletionTimestamp == nil && sc.Lost[pod.Name] == nil

	if !sc.CanCreatePod(pod.Name) || !hasVolumes || sc.LostSecret != "" {
		return false, nil
	}

	node := &corev1.Node{}
	if err := r.Get(ctx, client.ObjectKey{Name: pod.Spec.NodeName}, node); err != nil {
		return false, client.IgnoreNotFound(err)
	}

	if !workload.ViewNode(node).Ready || kubestore.IsDraining(node) || !nodefit.Accepts(node, pod.Spec) {
		return false, nil
	}

	successor, err := r.newPod(ctx, sc, pod.Name, node.Name)
	if err != nil {
		return false, err
	}

	// During an upgrade, a replica can be due for another image although its pod is not outdated.
	if successor.Annotations[v1alpha1.AnnotationDigest] != pod.Annotations[v1alpha1.AnnotationDigest] {
		return false, nil
	}

	switch err := podcheck.CheckSuccession(ctx, r.Client, pod, successor, claim); {
	case kube.IsRejected(err):
		return false, nil
	case err != nil:
		return false, fmt.Errorf("try out the new pod %s: %w", pod.Name, err)
	}

	return true, nil
}
