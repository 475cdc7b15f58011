//go:build linux

package simulation

import (
	"errors"
	"reflect"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate"
)

// platform is the Kubernetes of the sweep of API requests. It binds PVCs, runs the operator's pods on the simulated
// nodes, and routes Services. The cluster's own API server only keeps notes for the kubelets and the checker. mu is
// held throughout this file.
type platform struct {
	*cluster
	store *objectStore
	// lastApplied has the newest server-side apply of each URL.
	lastApplied map[string][]byte
	// admit returns the error for a request that is being refused. isRefused only asks, without a request.
	admit     func(apiCall) error
	isRefused func(apiCall) bool
	// routesAreStale is true if a pod or a Service has changed since the EndpointSlices were written.
	routesAreStale bool
	// reported is what each kubelet has last written.
	reported map[*node]*corev1.PodStatus
}

const platformInterval = 500 * time.Millisecond

// takeOver empties a new cluster: its own controllers never lead, and its nodes wait for pods.
func (p *platform) takeOver(c *cluster) {
	p.cluster = c
	p.lastApplied = map[string][]byte{}
	p.reported = map[*node]*corev1.PodStatus{}
	p.store = &objectStore{tables: map[reflect.Type]*objectTable{}, onChange: p.followChange}

	for _, k := range c.controllers {
		k.host.isOff = true
	}

	for _, n := range c.nodes {
		n.isRemoved = true

		machine := nodeObject(n.name, n.bootID())
		machine.Labels = map[string]string{corev1.LabelHostname: n.name}
		p.store.putObject(machine)
	}

	p.store.putObject(&corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}})
	p.store.putObject(&storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: "standard"}})
	p.runControllers()
}

// followChange tells the checker of the Lease and the labels, and the instance managers of their configuration.
func (p *platform) followChange(stored *storedObject) {
	switch object := stored.Object.(type) {
	case *coordinationv1.Lease:
		p.api.setLease(p.api.proc, object)
	case *corev1.Service:
		p.routesAreStale = true
	case *corev1.Pod:
		p.routesAreStale = true

		p.api.changePod(object.Name, func(pod *corev1.Pod) {
			if pod.Labels = object.Labels; stored.change == watch.Deleted {
				pod.Labels = nil
			}
		})
		p.onLabelsChanged()
	case *corev1.ConfigMap:
		if text := object.Data[config.Key]; text != "" {
			p.config = orPanic(config.Parse([]byte(text)))
			p.backups.policy.Store(p.config.Backup)
		}
	}
}

// authorizeCall gives the instance managers the rights of their Role, once that is bound.
func (p *platform) authorizeCall(call apiCall) error {
	name := v1alpha1.ServiceAccountName(groupName)
	role := findObject[*rbacv1.Role](p.store, name)
	isBound := role != nil && findObject[*rbacv1.RoleBinding](p.store, name) != nil

	allowsCall := func(rule rbacv1.PolicyRule) bool {
		return slices.Contains(rule.Verbs, call.verb) && slices.Contains(rule.Resources, call.resource)
	}
	if call.caller != byManager || (isBound && slices.ContainsFunc(role.Rules, allowsCall)) {
		return nil
	}

	return apierrors.NewForbidden(schema.GroupResource{Resource: call.resource}, "", errors.New("no Role allows it"))
}

func (p *platform) runControllers() {
	p.world.runAfter(platformInterval, p.runControllers)

	for _, claim := range allObjects[*corev1.PersistentVolumeClaim](p.store) {
		if claim.Status.Phase != corev1.ClaimBound {
			p.bindClaim(claim.DeepCopy())
		}
	}

	for _, n := range p.nodes {
		p.runKubelet(n)
	}

	if p.routesAreStale {
		p.routesAreStale = false

		for _, service := range allObjects[*corev1.Service](p.store) {
			p.routeService(service)
		}
	}
}

func (p *platform) bindClaim(claim *corev1.PersistentVolumeClaim) {
	volume := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "pv-" + claim.Name}}
	volume.Spec.ClaimRef = &corev1.ObjectReference{Namespace: namespace, Name: claim.Name, UID: claim.UID}
	volume.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimDelete
	volume.Spec.Capacity = claim.Spec.Resources.Requests
	p.store.putObject(volume)

	claim.Spec.VolumeName = volume.Name
	claim.Spec.StorageClassName = new("standard")
	claim.Status.Phase = corev1.ClaimBound
	claim.Status.Capacity = claim.Spec.Resources.Requests
	p.store.putObject(claim)
}

func (p *platform) routeService(service *corev1.Service) {
	slice := &discoveryv1.EndpointSlice{ObjectMeta: metav1.ObjectMeta{
		Namespace: namespace,
		Name:      service.Name,
		Labels:    labels.Merge(service.Labels, labels.Set{discoveryv1.LabelServiceName: service.Name}),
	}}

	for _, pod := range allObjects[*corev1.Pod](p.store) {
		if pod.Status.PodIP != "" && labels.SelectorFromSet(service.Spec.Selector).Matches(labels.Set(pod.Labels)) {
			isReady := service.Spec.PublishNotReadyAddresses || (podstate.Ready(pod) && pod.DeletionTimestamp == nil)

			slice.Endpoints = append(slice.Endpoints, discoveryv1.Endpoint{
				TargetRef:  &corev1.ObjectReference{Name: pod.Name},
				Conditions: discoveryv1.EndpointConditions{Ready: &isReady},
			})
		}
	}

	p.store.putObject(slice)
}

// routesOnlyTo reports whether all clients of a Service reach this replica.
func (p *platform) routesOnlyTo(service string, n *node) bool {
	slice := findObject[*discoveryv1.EndpointSlice](p.store, service)
	if slice == nil || len(slice.Endpoints) != 1 {
		return false
	}

	return slice.Endpoints[0].TargetRef.Name == n.name && *slice.Endpoints[0].Conditions.Ready
}

func (p *platform) deleteGracefully(pod *corev1.Pod) {
	if pod.DeletionTimestamp == nil {
		pod = pod.DeepCopy()
		pod.DeletionTimestamp = &metav1.Time{Time: time.Now().Add(terminationGracePeriod)}
		pod.DeletionGracePeriodSeconds = new(int64(terminationGracePeriod.Seconds()))
		p.store.putObject(pod)
	}
}

// runKubelet starts, reports and stops the pod that has the node's name.
func (p *platform) runKubelet(n *node) {
	switch pod := findObject[*corev1.Pod](p.store, n.name); {
	case pod == nil || string(pod.UID) != n.podUID:
		n.isRemoved = true
		n.killContainer("its pod is gone", 137)

		if pod != nil && len(pod.Spec.SchedulingGates) == 0 && !slices.ContainsFunc(pod.Spec.Volumes, p.isMissing) {
			p.startPod(n, pod)
		}
	case pod.Status.Phase == corev1.PodSucceeded:
		p.store.removeObject(pod)
	case pod.DeletionTimestamp != nil && !n.isPodTerminating:
		n.isRemoved = true
		n.deletePod()
	default:
		p.reportPod(n, pod)
	}
}

// isMissing reports whether a volume keeps its pod from starting.
func (p *platform) isMissing(volume corev1.Volume) bool {
	switch {
	case volume.Secret != nil && volume.Secret.Optional == nil:
		return findObject[*corev1.Secret](p.store, volume.Secret.SecretName) == nil
	case volume.ConfigMap != nil && volume.ConfigMap.Optional == nil:
		return findObject[*corev1.ConfigMap](p.store, volume.ConfigMap.Name) == nil
	}

	return false
}

func (p *platform) startPod(n *node, pod *corev1.Pod) {
	n.podUID = string(pod.UID)
	n.isRemoved = false
	n.isPodTerminating = false
	n.lastTermination = nil
	n.startContainer()
	n.reportPodStatus()
	p.reportPod(n, pod)
}

func (p *platform) reportPod(n *node, pod *corev1.Pod) {
	n.setReady(n.isContainerRunning() && n.manager.loops.Ready() == nil)

	status := p.api.pods[n.name].Status.DeepCopy()
	status.ContainerStatuses[0].Ready = status.Conditions[0].Status == corev1.ConditionTrue

	if n.isPodTerminating && status.ContainerStatuses[0].State.Terminated != nil {
		status.Phase = corev1.PodSucceeded
	}

	if !reflect.DeepEqual(status, p.reported[n]) {
		p.reported[n] = status

		pod = pod.DeepCopy()
		pod.Spec.NodeName = n.name
		pod.Status = *status
		p.store.putObject(pod)
	}
}
