package standalone

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/disks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// managerTimeout is the deadline for a status request to the instance manager.
const managerTimeout = 3 * time.Second

// settingsRecheck is the longest time until the status shows that a person has changed one of spec.serverSettings.
const settingsRecheck = 30 * time.Second

// databaseStateRecheck is the pause between two passes while a database is not online. No event announces that it has opened.
const databaseStateRecheck = 15 * time.Second

// ManagerFunc asks the instance manager in a pod for its status.
type ManagerFunc func(ctx context.Context, key ag.Key, pod string, address ag.Pod) (ag.ManagerStatus, error)

// firstReadingsPeriod is how long after its start an instance manager is asked often for its first readings of backups
// and users. No event announces them, and older managers never have them.
const firstReadingsPeriod = 3 * time.Minute

// observeManager returns the status of the instance manager, and records the problems that it reports in the scope. A
// manager that does not respond adds no problems.
func (r *Reconciler) observeManager(ctx context.Context, sc *scope.Scope, i *v1alpha1.SQLServerInstance) ag.ManagerStatus {
	pod := sc.Pods[i.ReplicaName()]

	m, responds := r.fetchManagerStatus(ctx, sc, i, pod)
	if !responds {
		return m
	}

	sc.Requeue(disks.Recheck(m, hasAutomaticGrowth(i)))
	sc.NoteManager(pod.Name, m)

	switch digest := config.OptionsDigest(i.Spec.ServerSettings); { // no event announces what happens to the settings
	case m.Settings != nil && m.Settings.Digest != digest:
		sc.Requeue(scope.InputRecheck)
	case digest != "":
		sc.Requeue(settingsRecheck)
	}

	if len(m.NotOnline) > 0 {
		sc.Requeue(databaseStateRecheck)
	}

	if (m.Backups == nil || m.Users == nil || (m.Archive != nil && !m.Archive.Known)) &&
		m.StartedAgo < firstReadingsPeriod {
		sc.Requeue(scope.InputRecheck)
	}

	return m
}

// fetchManagerStatus asks the instance manager in a pod, which may be nil.
func (r *Reconciler) fetchManagerStatus(
	ctx context.Context,
	sc *scope.Scope,
	i *v1alpha1.SQLServerInstance,
	pod *corev1.Pod,
) (m ag.ManagerStatus, responds bool) {
	if r.Manager == nil || pod == nil || !workload.Runs(pod) || pod.Status.PodIP == "" {
		return ag.ManagerStatus{}, false
	}

	limit := managerTimeout
	if len(sc.NodesDown) > 0 { // the wait would lengthen a move
		limit = time.Second
	}

	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	m, err := r.Manager(ctx, ag.Key{Namespace: i.Namespace, Name: i.Name}, pod.Name, addressOf(sc, pod))

	return m, err == nil
}

func addressOf(sc *scope.Scope, pod *corev1.Pod) ag.Pod {
	return ag.Pod{
		Exists:      true,
		UID:         string(pod.UID),
		IP:          pod.Status.PodIP,
		Port:        sc.Server.Port(),
		Terminating: pod.DeletionTimestamp != nil,
	}
}

// backupView presents the instance's server as a primary without secondaries.
func backupView(sc *scope.Scope, m ag.ManagerStatus) backups.View {
	server := ag.Replica{Name: sc.Server.Instance.ReplicaName(), Manager: m}
	if pod := sc.Pods[server.Name]; pod != nil {
		server.Pod = addressOf(sc, pod)
	}

	return backups.View{Primary: server.Name, Replicas: []ag.Replica{server}}
}
