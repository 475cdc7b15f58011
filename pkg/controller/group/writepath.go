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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
)

const (
	// nudgeInterval is how long the EndpointSlices may lag before the first nudge, and the delay between nudges.
	nudgeInterval = 5 * time.Second
)

// writePaths makes the write Service route to a new primary promptly.
//
// The EndpointSlice controller of Kubernetes doubles its back-off after every failure, up to minutes, and
// it fails for a while after an outage of the API server because its cache is stale. The primary is then
// up and labeled, but the Service has no endpoints. Any change of the Service triggers an immediate
// retry, so the operator changes an annotation (a nudge) until the slices contain the primary. After
// that, nothing is read or written until the primary changes.
type writePaths struct {
	mu    sync.Mutex
	known map[types.UID]writePath // by group
}

// writePath is the state of one group: since when its primary has been labeled, when a Service was last nudged, and
// whether the EndpointSlices route to that primary. A new operator process starts without it, and so checks once.
type writePath struct {
	primary      types.UID // the UID of the primary's pod
	labeledSince time.Time
	nudgedAt     time.Time
	routed       bool
}

// isNudgeDue reports whether the next nudge is due.
func (p writePath) isNudgeDue(now time.Time) bool {
	last := p.labeledSince
	if p.nudgedAt.After(last) {
		last = p.nudgedAt
	}

	return now.Sub(last) >= nudgeInterval
}

// followPrimary checks the write Services once and nudges those that lag. It returns no error: after a
// failure it asks for another pass.
func (r *Reconciler) followPrimary(ctx context.Context, f status.GroupFacts) {
	pod := labeledPrimaryPod(f)
	if pod == nil || f.Scope.Paused {
		return
	}

	p := r.writePaths.loadPath(f.Group.UID, pod.UID, f.Now)
	if p.routed {
		return
	}

	defer func() {
		r.writePaths.storePath(f.Group.UID, p)

		if !p.routed {
			f.Scope.Requeue(scope.RouteRecheck)
		}
	}()

	p.routed = true
	due := p.isNudgeDue(f.Now)
	for _, service := range f.Scope.Server.Services() {
		if desired.LeadsTo(service) != v1alpha1.ServiceRolePrimary {
			continue
		}

		follows, err := r.needsNoNudge(ctx, f.Group, service, pod.Name)
		p.routed = p.routed && follows
		if follows || err != nil || !due {
			continue
		}

		patch := fmt.Sprintf(
			`{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationNudged, f.Now.UTC().Format(time.RFC3339),
		)
		if err := r.Patch(
			ctx, service, client.RawPatch(types.MergePatchType, []byte(patch)), client.FieldOwner(kube.FieldManager),
		); err == nil {
			p.nudgedAt = f.Now
		}
	}
}

// needsNoNudge reports whether a write Service needs no nudge: it routes to the primary only, or the operator does not own
// it or cannot check it.
func (r *Reconciler) needsNoNudge(
	ctx context.Context,
	group *v1alpha1.SQLServerAvailabilityGroup,
	service *corev1.Service,
	primary string,
) (bool, error) {
	if err := r.Get(ctx, client.ObjectKeyFromObject(service), service); err != nil {
		return false, err
	}

	if !metav1.IsControlledBy(service, group) {
		return true, nil // the Service has another owner, which the network phase reports
	}

	leads, err := r.PodsBehind(ctx, group.Namespace, service.Name)
	if apierrors.IsForbidden(err) {
		return true, nil // without the right to read EndpointSlices, a retry cannot succeed
	}

	return err == nil && slices.Equal(leads, []string{primary}), err
}

// labeledPrimaryPod returns the primary's pod if it is up and has the role label that the write Service
// selects, and otherwise nil.
func labeledPrimaryPod(f status.GroupFacts) *corev1.Pod {
	if !f.Writes().PrimaryUp() {
		return nil
	}

	pod := f.Scope.Pods[f.Holder()]
	if pod == nil || pod.Labels[v1alpha1.LabelRole] != v1alpha1.RolePrimary {
		return nil
	}

	return pod
}

func (w *writePaths) loadPath(group, primary types.UID, now time.Time) writePath {
	w.mu.Lock()
	defer w.mu.Unlock()

	if p, ok := w.known[group]; ok && p.primary == primary {
		return p
	}

	return writePath{primary: primary, labeledSince: now}
}

func (w *writePaths) storePath(group types.UID, p writePath) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.known == nil {
		w.known = map[types.UID]writePath{}
	}

	w.known[group] = p
}

func (w *writePaths) forgetGroup(group types.UID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.known, group)
}
