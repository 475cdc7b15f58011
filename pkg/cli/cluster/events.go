package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/reasons"
)

// These are the kinds of the operator's resources, as events name them.
const (
	kindGroup    = "SQLServerAvailabilityGroup"
	kindInstance = "SQLServerInstance"
)

// Event is one event, or a series of equal ones.
type Event struct {
	Time    time.Time `json:"time"` // time of the latest event of the series
	First   time.Time `json:"first"`
	Count   int32     `json:"count"`
	Type    string    `json:"type"` // Normal or Warning
	Reason  string    `json:"reason"`
	Code    string    `json:"code"` // code for explain; empty if there is none
	Object  string    `json:"object"`
	Message string    `json:"message"`

	// UID identifies a series of equal events.
	UID string `json:"-"`
}

// EventsOf returns the events of a group or an instance and of its pods, PVCs and other objects, oldest first. It
// leaves out the operator's own events.
func EventsOf(ctx context.Context, c client.Client, ns, name string) ([]Event, error) {
	concerns, err := newObjectFilter(ctx, c, ns, name)
	if err != nil {
		return nil, err
	}

	list, err := readEvents(ctx, c, ns, concerns)
	SortEvents(list)

	return list, err
}

func readEvents(
	ctx context.Context,
	c client.Client,
	ns string,
	concerns func(corev1.ObjectReference) bool,
) ([]Event, error) {
	var list corev1.EventList
	if err := c.List(ctx, &list, client.InNamespace(ns)); err != nil {
		return []Event{}, fmt.Errorf("list events in namespace %s: %w", ns, err)
	}

	out := []Event{}
	for i := range list.Items {
		if e := &list.Items[i]; concerns(e.InvolvedObject) {
			out = append(out, eventOf(e, ""))
		}
	}

	return out, nil
}

// SortEvents sorts the events, oldest first.
func SortEvents(list []Event) {
	slices.SortStableFunc(list, func(a, b Event) int {
		if c := a.Time.Compare(b.Time); c != 0 {
			return c
		}

		return strings.Compare(a.Object+a.Reason, b.Object+b.Reason)
	})
}

// newObjectFilter returns a filter for the objects of a group or an instance. If there is no such group, the filter assumes a
// single replica, which covers an instance and a resource that was deleted.
func newObjectFilter(ctx context.Context, c client.Client, ns, name string) (func(corev1.ObjectReference) bool, error) {
	own := map[string]bool{kindGroup: true, kindInstance: true}
	var replicas []string

	var g v1alpha1.SQLServerAvailabilityGroup
	err := c.Get(ctx, client.ObjectKey{Namespace: ns, Name: name}, &g)
	switch {
	case err == nil:
		replicas = g.ReplicaNames()
	case !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err):
		return nil, fmt.Errorf("read %s: %w", name, err)
	default:
		replicas = []string{name + "-0"}
	}

	names := map[string]bool{}
	for _, n := range []string{
		name,
		name + "-rw",
		name + "-ro",
		g.ListenerName(),
		g.ReadOnlyListenerName(),
		v1alpha1.LeaseName(name),
		v1alpha1.OperatorSecretName(name),
		v1alpha1.CASecretName(name),
		v1alpha1.DefaultSAPasswordSecretName(name),
		v1alpha1.ConfigMapName(name),
		v1alpha1.ServiceAccountName(name),
		name + "-client",
	} {
		names[n] = true
	}

	for _, r := range replicas {
		names[r], names[v1alpha1.ReplicaTLSSecretName(r)] = true, true
	}

	return func(ref corev1.ObjectReference) bool {
		switch {
		case own[ref.Kind]:
			return ref.Name == name
		case ref.Kind == "PersistentVolumeClaim": // <volume>-<replica>
			return slices.ContainsFunc(replicas, func(r string) bool { return strings.HasSuffix(ref.Name, "-"+r) })
		}

		return names[ref.Name]
	}, nil
}

// OperatorEvents returns the events of the operator's pods and of its Lease. unseen describes the namespaces whose
// events could not be read. Both are empty if the user may not list Deployments in all namespaces.
func OperatorEvents(ctx context.Context, c client.Client, ns string) (list []Event, unseen []string) {
	var deployments appsv1.DeploymentList
	if err := c.List(ctx, &deployments, client.MatchingLabels{
		manifests.LabelPart: manifests.LabelPartValue,
	}); err != nil {
		return nil, nil // few users can list all namespaces, and few need to
	}

	for _, dep := range deployments.Items {
		var found corev1.EventList
		if err := c.List(ctx, &found, client.InNamespace(dep.Namespace)); err != nil {
			unseen = append(unseen,
				fmt.Sprintf("the operator's events in namespace %s: %s", dep.Namespace, apierrors.ReasonForError(err)))

			continue
		}

		for i := range found.Items {
			e := &found.Items[i]
			if (e.InvolvedObject.Kind == "Lease" && dep.Namespace != ns) ||
				strings.HasPrefix(e.InvolvedObject.Name, dep.Name) {
				list = append(list, eventOf(e, "operator: "))
			}
		}
	}

	return list, unseen
}

func eventOf(e *corev1.Event, prefix string) Event {
	out := Event{
		First:   e.FirstTimestamp.Time,
		Time:    e.LastTimestamp.Time,
		Count:   max(e.Count, 1),
		Type:    e.Type,
		Reason:  e.Reason,
		Code:    reasons.Code(e.Reason),
		Object:  prefix + shortKindName(e.InvolvedObject.Kind) + "/" + e.InvolvedObject.Name,
		Message: strings.TrimSpace(e.Message),
		UID:     string(e.UID) + e.Namespace + "/" + e.Name,
	}
	if !e.EventTime.IsZero() && out.First.IsZero() {
		out.First = e.EventTime.Time
	}

	if s := e.Series; s != nil {
		out.Count = max(s.Count, 1)
		out.Time = s.LastObservedTime.Time
	}

	if out.Time.IsZero() {
		out.Time = out.First
	}

	if out.Time.IsZero() {
		out.Time = e.CreationTimestamp.Time
	}

	if out.First.IsZero() {
		out.First = out.Time
	}

	out.First = out.First.UTC()
	out.Time = out.Time.UTC()

	return out
}

// shortKindName returns the short name of a kind, as kubectl accepts it.
func shortKindName(kind string) string {
	switch kind {
	case kindGroup:
		return "sqlag"
	case kindInstance:
		return "sqli"
	case "PersistentVolumeClaim":
		return "pvc"
	}

	return strings.ToLower(kind)
}
