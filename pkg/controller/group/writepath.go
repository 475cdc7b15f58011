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

// isNudgeDue reports whether it is time to nudge a lagging Service, which means to change an annotation so that
// Kubernetes updates its endpoints. That is due nudgeInterval after the primary got its label, or after the last nudge.
func (p writePath) isNudgeDue(now time.Time) bool {
	last := p.labeledSince
	if p.nudgedAt.After(last) {
		last = p.nudgedAt
	}

	return now.Sub(last) >= nudgeInterval
}

// followPrimary makes sure that the write Services route to the current primary. It nudges a Service that lags: it
// changes an annotation, which makes Kubernetes update the EndpointSlices at once. Without that, Kubernetes can back
// off for minutes after an outage of the API server, and leave the Service without endpoints.
//
// Until all Services route correctly, it asks for another pass, also after an error. Then it does nothing until the
// primary changes.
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

// needsNoNudge reports whether a write Service can be left alone. That is so if it already routes to the primary only,
// or if the operator does not own it or may not check it. It reads the stored Service into service.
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

// loadWritePath returns what is remembered about the routing of the group's write Services to the primary. If the
// primary's pod has changed, it returns a new state, so that the routing is checked again.
func (m *memory) loadWritePath(groupUID, primaryPodUID types.UID, now time.Time) writePath {
	if path := m.stateOf(groupUID).writePath; path != nil && path.primary == primaryPodUID {
		return *path
	}

	return writePath{primary: primaryPodUID, labeledSince: now}
}

func (m *memory) storeWritePath(group types.UID, path writePath) {
	m.updateState(group, func(state *groupState) { state.writePath = &path })
}
