package group

import (
	"context"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
)

// brokenRouteRecheck is the delay between checks of the route while Kubernetes may still be updating it.
const brokenRouteRecheck = 250 * time.Millisecond

// routeState is the result of the last check of one group's route.
type routeState struct {
	// checkedVersions holds the resourceVersions of the Service and the pod when the EndpointSlices last
	// contained the pod.
	// The slices are not read again until one of them changes.
	checkedVersions string
	// brokenSince is when the route was first found broken.
	brokenSince time.Time
}

func (m *memory) storeRoute(group types.UID, route routeState) {
	m.updateState(group, func(state *groupState) { state.route = route })
}

// checkRoute returns why the write Service does not route to the primary. It returns nil if it does, or
// if no primary is up.
func (r *Reconciler) checkRoute(ctx context.Context, facts status.GroupFacts) *status.CutOff {
	uid := facts.Group.UID

	if writes := facts.Writes(); writes.Down() || !writes.PrimaryUp() || !facts.Initialized() {
		r.memory.storeRoute(uid, routeState{})
		return nil
	}

	state := r.memory.stateOf(uid).route

	versions, fault := r.checkWriteService(ctx, facts, state.checkedVersions)
	if fault == nil {
		r.memory.storeRoute(uid, routeState{checkedVersions: versions})
		return nil
	}

	if state.brokenSince.IsZero() {
		state = routeState{brokenSince: facts.Now}
		r.memory.storeRoute(uid, state)
	}

	// Kubernetes may still be updating a route that has broken recently.
	recent := facts.Now.Sub(state.brokenSince) < status.RouteGrace
	if recent {
		facts.Scope.Requeue(brokenRouteRecheck)
	}

	return &status.CutOff{Verdict: *fault, WithinGrace: recent}
}

// checkWriteService checks that the write Service selects the primary's pod, and that its EndpointSlices contain the
// pod. It returns the fault, if there is one.
//
// On success it returns the resourceVersions of the Service and the pod. The caller passes them back as
// checkedVersions, so that the EndpointSlices are not read again while neither has changed.
func (r *Reconciler) checkWriteService(
	ctx context.Context,
	facts status.GroupFacts,
	checkedVersions string,
) (versions string, fault *status.Verdict) {
	name := facts.Group.ListenerName()
	pod := facts.Scope.Pods[facts.Holder()]
	if pod == nil {
		return "", status.NotRouted(name, facts.Holder(), "the replica has no pod")
	}

	service, err := r.ReadService(ctx, pod.Namespace, name)
	if fault := status.CheckSelector(name, service, err, pod); fault != nil {
		return "", fault
	}

	versions = service.ResourceVersion + "/" + pod.ResourceVersion
	if versions == checkedVersions {
		return versions, nil
	}

	switch pods, err := r.PodsBehind(ctx, pod.Namespace, name); {
	case apierrors.IsForbidden(err): // without the right to read EndpointSlices, only the labels are checked
	case err != nil:
		return "", status.RouteUnknown(name, err)
	case !slices.Contains(pods, pod.Name):
		return "", status.NotRouted(name, pod.Name, "Kubernetes has not added the pod to the Service's EndpointSlices")
	}

	return versions, nil
}
