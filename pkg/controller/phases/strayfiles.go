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

// mustKeepForStrayFiles reports whether replacing a pod now would lose database files that are outside its volumes. It
// asks the instance manager, whose last periodic check may have missed a new file. If there are such files, the rollout
// waits for the next pass, which reports them. An instance manager that does not respond does not block the rollout,
// because a new pod is the remedy for one that hangs or is too old.
func (r *Runner) mustKeepForStrayFiles(ctx context.Context, sc *scope.Scope, pod *corev1.Pod) bool {
	canBeAsked := r.StrayFiles != nil && workload.HasRunningContainer(pod) && pod.Status.PodIP != ""
	if !canBeAsked || sc.MayLoseFiles(pod.Name) {
		return false
	}

	ctx, cancel := context.WithTimeout(ctx, strayFilesTimeout)
	defer cancel()

	key := ag.Key{Namespace: sc.Server.Namespace, Name: sc.Server.Name}
	address := ag.Pod{Exists: true, UID: string(pod.UID), IP: pod.Status.PodIP}

	files, err := r.StrayFiles(ctx, key, pod.Name, address)
	if err != nil || len(files) == 0 {
		return false
	}

	sc.Replacing = "" // no pod is being replaced after all
	sc.WhyRolloutWaits = "files outside the volumes are lost with the pod of " + pod.Name
	sc.Requeue(scope.AfterWrite)

	return true
}
