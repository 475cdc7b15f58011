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

// followAgain is the delay between checks of the route while Kubernetes may still be updating it.
const followAgain = 250 * time.Millisecond

// routes remembers, by group, what was seen of the way from the write Service to the primary.
type routes struct{ seen sync.Map }

type route struct {
	// versions of Service and pod at which the EndpointSlices led to the pod. At rest they are not read again.
	versions string
	// cutSince is since when they do not.
	cutSince time.Time
}

func (r *routes) forget(group types.UID) { r.seen.Delete(group) }

// checkRoute is nil while the write Service leads to the primary, and while there is no primary to lead to.
func (r *Reconciler) checkRoute(ctx context.Context, f status.GroupFacts) *status.CutOff {
	if w := f.Writes(); w.Down() || !w.PrimaryUp() || !f.Initialized() {
		r.routes.forget(f.Group.UID)
		return nil
	}
	stored, _ := r.routes.seen.Load(f.Group.UID)
	seen, _ := stored.(route)
	versions, v := r.followService(ctx, f, seen.versions)
	if v == nil {
		r.routes.seen.Store(f.Group.UID, route{versions: versions})
		return nil
	}
	if seen.cutSince.IsZero() {
		seen = route{cutSince: f.Now}
		r.routes.seen.Store(f.Group.UID, seen)
	}
	recent := f.Now.Sub(seen.cutSince) < status.RouteGrace
	if recent {
		f.Scope.Requeue(followAgain)
	}
	return &status.CutOff{Verdict: *v, Recent: recent}
}

func (r *Reconciler) followService(ctx context.Context, f status.GroupFacts, known string) (versions string, cut *status.Verdict) {
	name, pod := f.Group.ListenerName(), f.Scope.Pods[f.Holder()]
	if pod == nil {
		return "", status.NotRouted(name, f.Holder(), "the replica has no pod")
	}
	service, err := r.ReadService(ctx, pod.Namespace, name)
	if cut := status.CheckSelector(name, service, err, pod); cut != nil {
		return "", cut
	}
	if versions = service.ResourceVersion + "/" + pod.ResourceVersion; versions == known {
		return versions, nil
	}
	switch pods, err := r.PodsBehind(ctx, pod.Namespace, name); {
	case apierrors.IsForbidden(err): // an installation without this right goes by the labels
	case err != nil:
		return "", status.RouteUnknown(name, err)
	case !slices.Contains(pods, pod.Name):
		return "", status.NotRouted(name, pod.Name, "Kubernetes has not added the pod to the Service's EndpointSlices")
	}
	return versions, nil
}
