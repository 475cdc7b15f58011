package controller

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// managerLimit is the deadline of asking one instance manager for its status.
const managerLimit = 3 * time.Second

// managerFunc asks the instance manager in a pod for its status.
type managerFunc func(ctx context.Context, key ag.Key, pod string, address ag.Pod) (ag.Manager, error)

// hindered repeats what an instance manager says of its server's settings and node.
func (s *scope) hindered(replica string, m ag.Manager) {
	if s.collations == nil {
		s.collations = map[string]string{}
	}
	s.collations[replica] = m.Collation
	for _, text := range m.Problems {
		s.problem(Problem{Reason: v1alpha1.ReasonServerHindered, Replica: replica, Message: text})
	}
}

// noteManagers does so for all replicas of a group.
func (s *scope) noteManagers(snapshot ag.Snapshot) {
	for i := range snapshot.Replicas {
		s.hindered(snapshot.Replicas[i].Name, snapshot.Replicas[i].Manager)
	}
}

// askManager is hindered for a standalone instance, at which no engine looks. A manager
// that does not answer says nothing.
func (r *InstanceReconciler) askManager(ctx context.Context, sc *scope, i *v1alpha1.SQLServerInstance) ag.Manager {
	pod := sc.pods[i.ReplicaName()]
	if r.Manager == nil || pod == nil || !workload.Runs(pod) || pod.Status.PodIP == "" {
		return ag.Manager{}
	}
	ctx, cancel := context.WithTimeout(ctx, managerLimit)
	defer cancel()
	address := ag.Pod{Exists: true, UID: string(pod.UID), IP: pod.Status.PodIP, Port: sc.server.Port()}
	m, err := r.Manager(ctx, ag.Key{Namespace: i.Namespace, Name: i.Name}, pod.Name, address)
	if err == nil {
		sc.hindered(pod.Name, m)
	}
	return m
}
