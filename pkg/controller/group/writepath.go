package group

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
)

const (
	// pathPatience is how long they may take by themselves, and between two nudges.
	pathPatience = 5 * time.Second
)

// writePaths makes the write Service follow a new primary. Kubernetes' EndpointSlice
// controller doubles its pause after every failure, up to minutes, and after an outage of the
// API server it fails for a while because its cache is old: the primary is up and labelled, and
// the Service leads nowhere. Any change of the Service makes it try again at once, so the
// Service is nudged until the slices lead to the primary. From then on until the next
// primary nothing is read and nothing written.
type writePaths struct {
	mu    sync.Mutex
	known map[types.UID]writePath // by group
}

// writePath is one group's: since when its primary has the label, when it was nudged last,
// and whether the slices have followed. A controller that has just come looks once.
type writePath struct {
	primary  types.UID // the pod
	since    time.Time
	nudged   time.Time
	followed bool
}

// nudge tells whether the slices have had their time.
func (p writePath) nudge(now time.Time) bool {
	last := p.since
	if p.nudged.After(last) {
		last = p.nudged
	}
	return now.Sub(last) >= pathPatience
}

// followPrimary is one look. A failure is no error of the pass: the next look comes soon.
func (r *Reconciler) followPrimary(ctx context.Context, f status.GroupFacts) {
	pod := labelledPrimary(f)
	if pod == nil || f.Scope.Paused {
		return
	}
	p := r.paths.of(f.Group.UID, pod.UID, f.Now)
	if p.followed {
		return
	}
	defer func() {
		r.paths.keep(f.Group.UID, p)
		if !p.followed {
			f.Scope.Requeue(scope.RouteRecheck)
		}
	}()
	p.followed = true
	due := p.nudge(f.Now)
	for _, service := range f.Scope.Server.Services() {
		if desired.LeadsTo(service) != v1alpha1.ServiceRolePrimary {
			continue
		}
		follows, err := r.follows(ctx, f.Group, service, pod.Name)
		p.followed = p.followed && follows
		if follows || err != nil || !due {
			continue
		}
		patch := fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationNudged, f.Now.UTC().Format(time.RFC3339))
		if err := r.Patch(ctx, service, client.RawPatch(types.MergePatchType, []byte(patch)), client.FieldOwner(kube.FieldManager)); err == nil {
			p.nudged = f.Now
		}
	}
}

// follows tells whether a write Service leads to the primary and nowhere else, or is none of ours to touch.
func (r *Reconciler) follows(ctx context.Context, group *v1alpha1.SQLServerAvailabilityGroup, service *corev1.Service, primary string) (bool, error) {
	if err := r.Get(ctx, client.ObjectKeyFromObject(service), service); err != nil {
		return false, err
	}
	if !metav1.IsControlledBy(service, group) {
		return true, nil // somebody else's, which phase network reports
	}
	leads, err := r.PodsBehind(ctx, group.Namespace, service.Name)
	if apierrors.IsForbidden(err) {
		return true, nil // an installation without this right is not asked every two seconds
	}
	return err == nil && slices.Equal(leads, []string{primary}), err
}

// labelledPrimary is the pod of the holder, if it carries the label that the Service follows.
func labelledPrimary(f status.GroupFacts) *corev1.Pod {
	if !f.Writes().PrimaryUp() {
		return nil
	}
	pod := f.Scope.Pods[f.Holder()]
	if pod == nil || pod.Labels[v1alpha1.LabelRole] != v1alpha1.RolePrimary {
		return nil
	}
	return pod
}

func (w *writePaths) of(group, primary types.UID, now time.Time) writePath {
	w.mu.Lock()
	defer w.mu.Unlock()
	if p, ok := w.known[group]; ok && p.primary == primary {
		return p
	}
	return writePath{primary: primary, since: now}
}

func (w *writePaths) keep(group types.UID, p writePath) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.known == nil {
		w.known = map[types.UID]writePath{}
	}
	w.known[group] = p
}

func (w *writePaths) forget(group types.UID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.known, group)
}
