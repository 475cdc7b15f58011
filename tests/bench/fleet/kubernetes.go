//go:build linux

package main

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// nodes is the size of the cluster: nine servers on each node at 300 groups.
const nodes = 100

func nodeName(n int) string { return fmt.Sprintf("node-%d", n%nodes) }

func bootID(node string) string { return "boot-of-" + node }

func (f *farm) createNodes(ctx context.Context) error {
	for n := range nodes {
		name := nodeName(n)
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{
			Name: name,
			Labels: map[string]string{
				corev1.LabelHostname:     name,
				corev1.LabelTopologyZone: fmt.Sprintf("zone-%d", n%3),
				corev1.LabelArchStable:   "amd64",
				corev1.LabelOSStable:     "linux",
			},
		}}

		node.Status.NodeInfo.BootID = bootID(name)
		node.Status.Conditions = []corev1.NodeCondition{{
			Type:               corev1.NodeReady,
			Status:             corev1.ConditionTrue,
			LastTransitionTime: metav1.Now(),
		}}
		if err := f.live.Create(ctx, node); err != nil {
			return err
		}

		node.Spec.Taints = nil // admission has added not-ready
		if err := f.live.Update(ctx, node); err != nil {
			return err
		}
	}

	return nil
}

// syncPod is the scheduler and the kubelets. The replicas of a group get different nodes.
func (f *farm) syncPod(ctx context.Context, r reconcile.Request) (reconcile.Result, error) {
	object := &corev1.Pod{}
	if err := f.cached.Get(ctx, r.NamespacedName, object); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}

	p := f.pod(r.Namespace, r.Name)
	switch {
	case object.DeletionTimestamp != nil:
		if p != nil {
			p.stop()
		}

		return reconcile.Result{}, client.IgnoreNotFound(
			f.live.Delete(ctx, object, client.GracePeriodSeconds(0), client.Preconditions{UID: &object.UID}),
		)
	case object.Spec.NodeName == "":
		var group, ordinal int
		if _, err := fmt.Sscanf(object.Name, groupName+"-%d", &group, &ordinal); err != nil {
			return reconcile.Result{}, reconcile.TerminalError(fmt.Errorf("the farm runs only replicas: %w", err))
		}

		err := f.live.SubResource("binding").Create(ctx, object, &corev1.Binding{
			ObjectMeta: metav1.ObjectMeta{Name: object.Name},
			Target:     corev1.ObjectReference{Name: nodeName(group*replicas + ordinal)},
		})
		if !apierrors.IsConflict(err) {
			return reconcile.Result{}, err
		}
	case p == nil || p.UID != object.UID:
		if p != nil {
			p.stop()
		}

		f.startPod(object)
	}

	return reconcile.Result{}, nil
}

// binder gives each PVC a volume.
type binder struct{ client.Client }

func (b binder) Reconcile(ctx context.Context, claim *corev1.PersistentVolumeClaim) (reconcile.Result, error) {
	var err error
	switch {
	case claim.Spec.VolumeName == "":
		claim.Spec.VolumeName = "pvc-" + string(claim.UID)
		err = b.Update(ctx, claim)
	case claim.Status.Phase != corev1.ClaimBound:
		claim.Status = corev1.PersistentVolumeClaimStatus{
			Phase:       corev1.ClaimBound,
			AccessModes: claim.Spec.AccessModes,
			Capacity:    claim.Spec.Resources.Requests,
		}
		err = b.Status().Update(ctx, claim)
	}

	return reconcile.Result{}, err
}

// servicesOf returns the write Service of a pod's group. The controller reads the EndpointSlices of no other.
func (f *farm) servicesOf(ctx context.Context, pod client.Object) []reconcile.Request {
	g := &v1alpha1.SQLServerAvailabilityGroup{}
	if f.cached.Get(ctx, client.ObjectKey{
		Namespace: pod.GetNamespace(),
		Name:      pod.GetLabels()[v1alpha1.LabelAG],
	}, g) != nil {
		return nil
	}

	return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: g.Namespace, Name: g.ListenerName()}}}
}

// router writes the EndpointSlices of write Services.
type router struct{ *farm }

func (r router) Reconcile(ctx context.Context, service *corev1.Service) (reconcile.Result, error) {
	if service.Spec.Selector[v1alpha1.LabelRole] != v1alpha1.RolePrimary {
		return reconcile.Result{}, nil
	}

	var pods corev1.PodList
	if err := r.cached.List(
		ctx, &pods, client.InNamespace(service.Namespace), client.MatchingLabels(service.Spec.Selector),
	); err != nil {
		return reconcile.Result{}, err
	}

	slice := &discoveryv1.EndpointSlice{
		AddressType: discoveryv1.AddressTypeIPv4,
		ObjectMeta: metav1.ObjectMeta{
			Namespace: service.Namespace,
			Name:      service.Name,
			Labels:    map[string]string{discoveryv1.LabelServiceName: service.Name},
		},
	}
	var names []string
	for i := range pods.Items {
		names = append(names, pods.Items[i].Name)
	}

	slices.Sort(names)

	for i, name := range names {
		slice.Endpoints = append(slice.Endpoints, discoveryv1.Endpoint{
			// The API server refuses loopback addresses here. These are reserved for documentation, and
			// are never dialed.
			Addresses:  []string{fmt.Sprintf("192.0.2.%d", i+1)},
			Conditions: discoveryv1.EndpointConditions{Ready: ptr.To(true)},
			TargetRef:  &corev1.ObjectReference{Kind: "Pod", Namespace: service.Namespace, Name: name},
		})
	}

	key := client.ObjectKeyFromObject(service)
	if slices.Equal(names, r.routesOf(key)) {
		return reconcile.Result{}, nil
	}

	err := r.asKubernetes.Update(ctx, slice.DeepCopy())
	if apierrors.IsNotFound(err) {
		err = r.asKubernetes.Create(ctx, slice)
	}

	if err == nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.routes[key] = names
	}

	return reconcile.Result{}, err
}

func (f *farm) routesOf(service client.ObjectKey) []string {
	f.mu.Lock()
	defer f.mu.Unlock()

	return f.routes[service]
}
