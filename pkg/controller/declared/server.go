package declared

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Server is an availability group or an instance.
type Server struct {
	Key ag.Key
	UID string
	// Group or Instance is the resource; both are nil when there is none.
	Group    *v1alpha1.SQLServerAvailabilityGroup
	Instance *v1alpha1.SQLServerInstance
	// Primary is the replica that is asked, with its pod, under the epoch of its grant.
	Primary string
	Pod     ag.Pod
	Epoch   int64
	// Gone: there is none, or it is being deleted.
	Gone bool
	// Why says what keeps the primary from being asked; empty when it can be.
	Why string
	// Older is the object that declares the same and counts instead of this one, or empty.
	Older string
}

// findServer reads the group of that name, or the instance.
func findServer(ctx context.Context, c client.Reader, key client.ObjectKey) (Server, error) {
	s := Server{Key: ag.Key{Namespace: key.Namespace, Name: key.Name}}
	g, i := &v1alpha1.SQLServerAvailabilityGroup{}, &v1alpha1.SQLServerInstance{}
	var annotations map[string]string
	var port int32
	err := c.Get(ctx, key, g)
	switch {
	case err == nil:
		s.Group, s.UID, s.Primary, s.Gone = g, string(g.UID), g.Status.PrimaryReplica, g.DeletionTimestamp != nil
		annotations, port = g.Annotations, g.Spec.Port
		if g.Status.Authority != nil {
			s.Epoch = g.Status.Authority.Epoch
		}
	case !apierrors.IsNotFound(err):
		return s, fmt.Errorf("read availability group %s: %w", key.Name, err)
	default:
		err = c.Get(ctx, key, i)
		if apierrors.IsNotFound(err) {
			s.Gone, s.Why = true, "there is no availability group or instance "+key.Name
			return s, nil
		}
		if err != nil {
			return s, fmt.Errorf("read instance %s: %w", key.Name, err)
		}
		s.Instance, s.UID, s.Primary, s.Gone = i, string(i.UID), i.ReplicaName(), i.DeletionTimestamp != nil
		annotations, port = i.Annotations, i.Spec.Port
	}
	if s.Why = s.hindrance(annotations); s.Why != "" {
		return s, nil
	}
	pod := &corev1.Pod{}
	if err := c.Get(ctx, client.ObjectKey{Namespace: key.Namespace, Name: s.Primary}, pod); client.IgnoreNotFound(err) != nil {
		return s, fmt.Errorf("read pod %s: %w", s.Primary, err)
	}
	if pod.Status.PodIP == "" {
		s.Why = s.Primary + " is not running"
	}
	s.Pod = ag.Pod{Exists: true, UID: string(pod.UID), IP: pod.Status.PodIP, Port: port}
	return s, nil
}

func (s Server) hindrance(annotations map[string]string) string {
	_, paused := v1alpha1.Paused(annotations)
	switch {
	case s.Gone:
		return s.Key.Name + " is being deleted"
	case paused:
		return s.Key.Name + " is paused"
	case s.Primary == "":
		return s.Key.Name + " has no primary now"
	}
	return ""
}

// concerns tells whether a change of a group may concern its databases and logins.
func concerns(e event.UpdateEvent) bool {
	was, ok := e.ObjectOld.(*v1alpha1.SQLServerAvailabilityGroup)
	now, also := e.ObjectNew.(*v1alpha1.SQLServerAvailabilityGroup)
	return !ok || !also || was.Generation != now.Generation || was.Status.PrimaryReplica != now.Status.PrimaryReplica ||
		!equality.Semantic.DeepEqual(was.Status.OutsideDatabases, now.Status.OutsideDatabases) ||
		configuration(was) != configuration(now)
}

// configuration is the number of the group's configuration on its primary: a database that joins, or is removed,
// changes it.
func configuration(g *v1alpha1.SQLServerAvailabilityGroup) int64 {
	for _, r := range g.Status.ReplicaStatuses {
		if r.Name == g.Status.PrimaryReplica {
			return r.SequenceNumber
		}
	}
	return 0
}
