package group

import (
	"context"
	"slices"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
)

// brokenRouteRecheck is the delay between checks of the route while Kubernetes may still be updating it.
const brokenRouteRecheck = 250 * time.Millisecond

// routes records, by group, the result of the last check of the route from the write Service to the primary.
type routes struct{ seen sync.Map }

type routeState struct {
	// versions holds the resourceVersions of the Service and the pod when the EndpointSlices last contained the pod.
	// The slices are not read again until one of them changes.
	versions string
	// brokenSince is when the route was first found broken.
	brokenSince time.Time
}

func (r *routes) forgetGroup(group types.UID) { r.seen.Delete(group) }

// checkRoute returns why the write Service does not route to the primary. It returns nil if it does, or
// if no primary is up.
func (r *Reconciler) checkRoute(ctx context.Context, f status.GroupFacts) *status.CutOff {
	if w := f.Writes(); w.Down() || !w.PrimaryUp() || !f.Initialized() {
		r.routes.forgetGroup(f.Group.UID)
		return nil
	}

	stored, _ := r.routes.seen.Load(f.Group.UID)

	seen, _ := stored.(routeState)
	versions, v := r.checkWriteService(ctx, f, seen.versions)
	if v == nil {
		r.routes.seen.Store(f.Group.UID, routeState{versions: versions})
		return nil
	}

	if seen.brokenSince.IsZero() {
		seen = routeState{brokenSince: f.Now}
		r.routes.seen.Store(f.Group.UID, seen)
	}

	recent := f.Now.Sub(seen.brokenSince) < status.RouteGrace
	if recent {
		f.Scope.Requeue(brokenRouteRecheck)
	}

	return &status.CutOff{Verdict: *v, Recent: recent}
}

func (r *Reconciler) checkWriteService(
	ctx context.Context,
	f status.GroupFacts,
	known string,
) (versions string, cut *status.Verdict) {
	name := f.Group.ListenerName()
	pod := f.Scope.Pods[f.Holder()]
	if pod == nil {
		return "", status.NotRouted(name, f.Holder(), "the replica has no pod")
	}

	service, err := r.ReadService(ctx, pod.Namespace, name)
	if cut := status.CheckSelector(name, service, err, pod); cut != nil {
		return "", cut
	}

	versions = service.ResourceVersion + "/" + pod.ResourceVersion
	if versions == known {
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
