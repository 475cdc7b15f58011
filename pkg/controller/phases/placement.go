package phases

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/placement"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
)

// phasePlacement records which pods are on nodes that are being drained, which share a node, and which wait for one.
func (r *Runner) phasePlacement(ctx context.Context, sc *scope.Scope) error {
	if err := r.findDrainingNodes(ctx, sc); err != nil {
		return err
	}

	// The nodes and volumes are read only for replicas that share a node or cannot be scheduled.
	affected := slices.Concat(slices.Collect(maps.Values(placement.ReplicasBySharedNode(sc.Pods)))...)
	for _, problem := range sc.Problems {
		if isAboutUnschedulablePod(sc, problem) {
			affected = append(affected, problem.Replica())
		}
	}

	if len(affected) == 0 {
		return nil
	}

	layout, err := r.readLayout(ctx, sc, affected)
	if err != nil {
		return err
	}

	sc.SharedNodes = layout.SharedNodes()

	// If a pod is waiting for a particular node, its problem says that instead.
	for i, problem := range sc.Problems {
		if wait := layout.DescribeWaitForDrainedNode(problem.Replica()); wait != nil &&
			isAboutUnschedulablePod(sc, problem) {
			sc.Problems[i] = scope.ProblemOf(problem.Reason, problem.Replica(), *wait)
		}
	}

	return nil
}

// findDrainingNodes records in the scope which nodes of the resource's pods are being drained.
func (r *Runner) findDrainingNodes(ctx context.Context, sc *scope.Scope) error {
	for _, pod := range sc.Pods {
		if pod.Spec.NodeName == "" {
			continue
		}

		var node corev1.Node
		if err := r.Get(ctx, client.ObjectKey{Name: pod.Spec.NodeName}, &node); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("read node %s: %w", pod.Spec.NodeName, err)
		}

		if kubestore.IsDraining(&node) {
			sc.Draining = append(sc.Draining, node.Name)
		}
	}

	return nil
}

// isAboutUnschedulablePod reports whether the problem says that an existing pod cannot be scheduled.
func isAboutUnschedulablePod(sc *scope.Scope, problem scope.Problem) bool {
	return problem.Reason == v1alpha1.ReasonUnschedulable && sc.Pods[problem.Replica()] != nil
}

// readLayout reads what is needed to explain where pods can run: all nodes, and the node affinity of the volumes of the
// given replicas.
func (r *Runner) readLayout(ctx context.Context, sc *scope.Scope, replicas []string) (placement.Layout, error) {
	var nodes corev1.NodeList
	if err := r.List(ctx, &nodes, client.UnsafeDisableDeepCopy); err != nil {
		return placement.Layout{}, fmt.Errorf("list the nodes: %w", err)
	}

	layout := placement.Layout{
		Spec:    sc.Server.Spec,
		Pods:    sc.Pods,
		Nodes:   nodes.Items,
		Volumes: map[string]placement.Volumes{},
	}
	for _, replica := range replicas {
		volumes, err := r.podVolumes.lookUpVolumes(ctx, r.Client, sc.Pods[replica])
		if err != nil {
			return layout, err
		}

		layout.Volumes[replica] = volumes
	}

	return layout, nil
}

// podVolumes remembers on which nodes the volumes of each pod can be used. That saves requests, because
// PersistentVolumes are not in the cache, and the volumes of a pod never change.
type podVolumes struct {
	mu    sync.Mutex
	byPod map[types.NamespacedName]volumesOfPod
}

type volumesOfPod struct {
	uid types.UID
	placement.Volumes
}

// lookUpVolumes returns the node affinity of the pod's volumes. It remembers the result once all PVCs are bound.
func (p *podVolumes) lookUpVolumes(ctx context.Context, c *kube.Client, pod *corev1.Pod) (placement.Volumes, error) {
	key := client.ObjectKeyFromObject(pod)
	p.mu.Lock()
	cached, ok := p.byPod[key]
	p.mu.Unlock()

	if ok && cached.uid == pod.UID {
		return cached.Volumes, nil
	}

	volumes, isFinal, err := readVolumes(ctx, c, pod)
	if err != nil || !isFinal {
		return volumes, err
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	if p.byPod == nil {
		p.byPod = map[types.NamespacedName]volumesOfPod{}
	}

	p.byPod[key] = volumesOfPod{uid: pod.UID, Volumes: volumes}

	return volumes, nil
}

// readVolumes reads the node affinity of the pod's volumes. isFinal says whether the result may be cached. It is false
// while a PVC is not bound yet.
func readVolumes(
	ctx context.Context,
	c *kube.Client,
	pod *corev1.Pod,
) (volumes placement.Volumes, isFinal bool, err error) {
	for _, podVolume := range pod.Spec.Volumes {
		if podVolume.PersistentVolumeClaim == nil {
			continue
		}

		var claim corev1.PersistentVolumeClaim

		err := c.Read(ctx, client.ObjectKey{
			Namespace: pod.Namespace,
			Name:      podVolume.PersistentVolumeClaim.ClaimName,
		}, &claim)
		if client.IgnoreNotFound(err) != nil {
			return placement.Volumes{}, false, fmt.Errorf(
				"read PVC %s: %w", podVolume.PersistentVolumeClaim.ClaimName, err,
			)
		}

		if claim.Spec.VolumeName == "" {
			return placement.Volumes{}, false, nil
		}

		var volume corev1.PersistentVolume
		switch err := c.Live.Get(ctx, client.ObjectKey{Name: claim.Spec.VolumeName}, &volume); {
		case apierrors.IsNotFound(err), apierrors.IsForbidden(err):
			return placement.Volumes{}, true, nil // the affinity stays unknown, and another read would not help
		case err != nil:
			return placement.Volumes{}, false, fmt.Errorf("read volume %s: %w", claim.Spec.VolumeName, err)
		}

		if affinity := volume.Spec.NodeAffinity; affinity != nil && affinity.Required != nil {
			volumes.Affinities = append(volumes.Affinities, affinity.Required)
		}
	}

	volumes.Known = true

	return volumes, true, nil
}
