package group

import (
	"context"
	"fmt"
	"slices"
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

// writePath is the state of the route to the primary of one group. A new operator process starts without it, and so
// checks the route once.
type writePath struct {
	primary      types.UID // the UID of the primary's pod
	labeledSince time.Time // when that pod was first seen with the role label
	nudgedAt     time.Time // when a Service was last nudged
	routed       bool      // whether the EndpointSlices route to that pod
}

// isNudgeDue reports whether the next nudge is due.
func (p writePath) isNudgeDue(now time.Time) bool {
	last := p.labeledSince
	if p.nudgedAt.After(last) {
		last = p.nudgedAt
	}

	return now.Sub(last) >= nudgeInterval
}

// followPrimary checks that the write Services route to the primary, and nudges those that lag by changing an
// annotation, which makes Kubernetes update their EndpointSlices. After a failure it asks for another pass instead of
// returning an error.
//
// The EndpointSlice controller of Kubernetes doubles its back-off after every failure, up to minutes, and
// it fails for a while after an outage of the API server because its cache is stale. The primary is then
// up and labeled, but the Service has no endpoints. Any change of the Service triggers an immediate
// retry, so the operator changes an annotation (a nudge) until the slices contain the primary. After
// that, nothing is read or written until the primary changes.
func (r *Reconciler) followPrimary(ctx context.Context, facts status.GroupFacts) {
	primary := labeledPrimaryPod(facts)
	if primary == nil || facts.Scope.Paused {
		return
	}

	path := r.memory.loadWritePath(facts.Group.UID, primary.UID, facts.Now)
	if path.routed {
		return
	}

	defer func() {
		r.memory.storeWritePath(facts.Group.UID, path)

		if !path.routed {
			facts.Scope.Requeue(scope.RouteRecheck)
		}
	}()

	path.routed = true // until a Service is found that lags
	nudgeIsDue := path.isNudgeDue(facts.Now)

	for _, service := range facts.Scope.Server.Services() {
		if desired.TargetRole(service) != v1alpha1.ServiceRolePrimary {
			continue
		}

		upToDate, err := r.needsNoNudge(ctx, facts.Group, service, primary.Name)
		if upToDate {
			continue
		}

		path.routed = false

		if err != nil || !nudgeIsDue {
			continue
		}

		timestamp := facts.Now.UTC().Format(time.RFC3339)
		body := fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationNudged, timestamp)

		patch := client.RawPatch(types.MergePatchType, []byte(body))
		if err := r.Patch(ctx, service, patch, client.FieldOwner(kube.FieldManager)); err == nil {
			path.nudgedAt = facts.Now
		}
	}
}

// needsNoNudge reports whether a write Service needs no nudge: it routes to the primary only, or the operator does not
// own it or cannot check it.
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

	routedPods, err := r.PodsBehind(ctx, group.Namespace, service.Name)
	if apierrors.IsForbidden(err) {
		return true, nil // without the right to read EndpointSlices, a retry cannot succeed
	}

	return err == nil && slices.Equal(routedPods, []string{primary}), err
}

// labeledPrimaryPod returns the primary's pod if it is up and has the role label that the write Service
// selects, and otherwise nil.
func labeledPrimaryPod(facts status.GroupFacts) *corev1.Pod {
	if !facts.Writes().PrimaryUp() {
		return nil
	}

	pod := facts.Scope.Pods[facts.Holder()]
	if pod == nil || pod.Labels[v1alpha1.LabelRole] != v1alpha1.RolePrimary {
		return nil
	}

	return pod
}

// loadWritePath returns the stored state of the group's route, or a new state if the primary's pod has changed.
func (m *memory) loadWritePath(group, primary types.UID, now time.Time) writePath {
	if path := m.stateOf(group).writePath; path != nil && path.primary == primary {
		return *path
	}

	return writePath{primary: primary, labeledSince: now}
}

func (m *memory) storeWritePath(group types.UID, path writePath) {
	m.updateState(group, func(state *groupState) { state.writePath = &path })
}
