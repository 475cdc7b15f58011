package phases

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// strayFilesTimeout is short, because the pass of a group waits for the answer.
const strayFilesTimeout = 2 * time.Second

// StrayFilesFunc asks a replica's instance manager for the database files that are outside its volumes right now. Such
// files are lost with the pod.
type StrayFilesFunc func(ctx context.Context, key ag.Key, replica string, pod ag.Pod) ([]string, error)

// mustKeepForStrayFiles reports whether a pod that is about to be replaced has database files outside its volumes,
// which the instance manager's last periodic check has not seen yet. The next pass finds them in the manager's status,
// and names them or refuses the restart. If the manager does not respond, its last check counts, because a new pod is
// the remedy for a server that hangs and for an instance manager that is too old.
func (s *Runner) mustKeepForStrayFiles(ctx context.Context, sc *scope.Scope, pod *corev1.Pod) bool {
	canBeAsked := s.StrayFiles != nil && workload.Runs(pod) && pod.Status.PodIP != ""
	if !canBeAsked || sc.MayLoseFiles(pod.Name) {
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, strayFilesTimeout)
	defer cancel()

	key := ag.Key{Namespace: sc.Server.Namespace, Name: sc.Server.Name}
	address := ag.Pod{Exists: true, UID: string(pod.UID), IP: pod.Status.PodIP}

	files, err := s.StrayFiles(ctx, key, pod.Name, address)
	if err != nil || len(files) == 0 {
		return false
	}

	sc.Replacing = ""
	sc.WhyRolloutWaits = "files outside the volumes are lost with the pod of " + pod.Name
	sc.Requeue(scope.AfterWrite)

	return true
}
