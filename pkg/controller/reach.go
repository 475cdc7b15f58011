package controller

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// followTime is how long labels and EndpointSlices may take to route to a new primary before that counts as an outage.
const followTime = 2 * time.Second

// followAgain is the delay between checks of the route while Kubernetes may still be updating it.
const followAgain = 250 * time.Millisecond

// cutOff says why the write Service does not lead to a primary that accepts writes, or why that is not known.
type cutOff struct {
	verdict
	// recent: Kubernetes may still be following a change.
	recent bool
}

// reaches remembers, by group, what was seen of the way from the write Service to the primary.
type reaches struct{ seen sync.Map }

type reach struct {
	// versions of Service and pod at which the EndpointSlices led to the pod. At rest they are not read again.
	versions string
	// cutSince is since when they do not.
	cutSince time.Time
}

func (r *reaches) forget(group types.UID) { r.seen.Delete(group) }

// checkReach is nil while the write Service leads to the primary, and while there is no primary to lead to.
func (r *GroupReconciler) checkReach(ctx context.Context, f groupFacts) *cutOff {
	if w := f.writes(); w.Down() || !w.PrimaryUp() || !f.initialized() {
		r.reaches.forget(f.Group.UID)
		return nil
	}
	stored, _ := r.reaches.seen.Load(f.Group.UID)
	seen, _ := stored.(reach)
	versions, v := r.followService(ctx, f, seen.versions)
	if v == nil {
		r.reaches.seen.Store(f.Group.UID, reach{versions: versions})
		return nil
	}
	if seen.cutSince.IsZero() {
		seen = reach{cutSince: f.Now}
		r.reaches.seen.Store(f.Group.UID, seen)
	}
	recent := f.Now.Sub(seen.cutSince) < followTime
	if recent {
		f.Scope.Requeue(followAgain)
	}
	return &cutOff{verdict: *v, recent: recent}
}

func (r *GroupReconciler) followService(ctx context.Context, f groupFacts, known string) (versions string, cut *verdict) {
	name, pod := f.Group.ListenerName(), f.Scope.Pods[f.holder()]
	if pod == nil {
		return "", notReached(name, f.holder(), "the replica has no pod")
	}
	service, err := r.service(ctx, pod.Namespace, name)
	if cut := checkSelector(name, service, err, pod); cut != nil {
		return "", cut
	}
	if versions = service.ResourceVersion + "/" + pod.ResourceVersion; versions == known {
		return versions, nil
	}
	switch pods, err := r.leadsTo(ctx, pod.Namespace, name); {
	case apierrors.IsForbidden(err): // an installation without this right goes by the labels
	case err != nil:
		return "", reachUnknown(name, err)
	case !slices.Contains(pods, pod.Name):
		return "", notReached(name, pod.Name, "Kubernetes has not added the pod to the Service's EndpointSlices")
	}
	return versions, nil
}

// service reads a Service, from the cache if it is there.
func (s *shared) service(ctx context.Context, namespace, name string) (*corev1.Service, error) {
	service := &corev1.Service{}
	err := s.read(ctx, client.ObjectKey{Namespace: namespace, Name: name}, service)
	return service, err
}

// checkSelector returns nil if the Service of that name selects the pod, and otherwise why it does not. The caller passes
// the result of reading the Service: service and err.
func checkSelector(name string, service *corev1.Service, err error, pod *corev1.Pod) *verdict {
	switch {
	case apierrors.IsNotFound(err):
		return notReached(name, pod.Name, "the Service does not exist")
	case err != nil:
		return reachUnknown(name, err)
	}
	for _, key := range slices.Sorted(maps.Keys(service.Spec.Selector)) {
		if value, has := pod.Labels[key]; !has || value != service.Spec.Selector[key] {
			return notReached(name, pod.Name, fmt.Sprintf("the Service selects the label %s=%s, which the pod does not have", key, service.Spec.Selector[key]))
		}
	}
	return nil
}

func notReached(service, pod, why string) *verdict {
	v := no(v1alpha1.ReasonServiceLeadsElsewhere, fmt.Sprintf("clients cannot reach %s through Service %s: %s", pod, service, why))
	return &v
}

func reachUnknown(service string, err error) *verdict {
	v := unsure(v1alpha1.ReasonServiceLeadsElsewhere, fmt.Sprintf("cannot tell where Service %s leads: %v", service, err))
	return &v
}

// overrule takes back what a status says of a primary that clients cannot reach. At the end of a failover, and of a
// group's creation, the Service needs a moment: the reason and the phase then stay what they were.
func (c cutOff) overrule(f groupFacts, before, s *v1alpha1.SQLServerAvailabilityGroupStatus) {
	reason, phase := c.reason, v1alpha1.PhaseDegraded
	if was := findCondition(before.Conditions, v1alpha1.ConditionAvailable); c.recent && was.Status == metav1.ConditionFalse {
		reason, phase = was.Reason, before.Phase
	}
	for _, kind := range []string{v1alpha1.ConditionAvailable, v1alpha1.ConditionReady, v1alpha1.ConditionHealthy} {
		restoreCondition(before.Conditions, &s.Conditions, kind)
		meta.SetStatusCondition(&s.Conditions, metav1.Condition{
			Type: kind, Status: c.status, Reason: reason, Message: withinCondition(c.message),
			ObservedGeneration: f.Group.Generation, LastTransitionTime: metav1.NewTime(f.Now),
		})
	}
	if s.Phase == v1alpha1.PhaseHealthy || s.Phase == v1alpha1.PhaseDegraded {
		if phase == v1alpha1.PhasePaused {
			phase = v1alpha1.PhaseDegraded
		}
		s.Phase, s.Reason = phase, c.message
	}
}
