package phases

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/podcheck"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// newPod builds a replica's pod from the spec. The pod must run on pinnedNode, unless that is "".
func (r *Runner) newPod(ctx context.Context, sc *scope.Scope, replica, pinnedNode string) (*corev1.Pod, error) {
	options, err := r.podOptions(ctx, sc, replica)
	options.Node = pinnedNode

	return sc.ServerFor(replica).Pod(replica, options), err
}

// podOptions returns the inputs of a replica's new pod that do not come from the spec, apart from its nodes.
func (r *Runner) podOptions(ctx context.Context, sc *scope.Scope, replica string) (desired.PodOptions, error) {
	platformUser, err := podcheck.PlatformChoosesUser(ctx, r.Client, sc.Server.Namespace)

	return desired.PodOptions{
		OperatorImage:      r.Settings.OperatorImage,
		OperatorPullPolicy: r.Settings.OperatorPullPolicy,
		ConfigKey:          configKey,
		ConfigDigest:       sc.RestartDigestOfNewPod(replica),
		Restart:            scope.RestartID(sc.Restart),
		WithoutSASecret:    sc.LostSecret != "",
		ForceEncryption:    sc.NewPodsForceEncryption(),
		PlatformUser:       platformUser,
	}, err
}

// phaseReferences reports settings that keep pods from starting: invalid metadata for the ServiceAccount, a scheduler
// that does not run, and an unusable Secret, ConfigMap or PVC that the spec names. It reads those objects only while a
// pod is outdated, does not run or is about to be rebuilt, so that a healthy resource causes no requests.
func (r *Runner) phaseReferences(ctx context.Context, sc *scope.Scope) error {
	if _, invalid := sc.Server.AccountMetadata(); len(invalid) > 0 {
		sc.AddProblem(scope.NewProblem(v1alpha1.ReasonInvalidSpec,
			fmt.Sprintf(
				"spec.serviceAccount has labels or annotations that Kubernetes does not accept, "+
					"and that are left out: %s", strings.Join(invalid, ", ")),
			advice.Do("Correct them", sc.EditCommand())))
	}

	needsCheck := len(sc.Outdated) > 0 || hasRebuildFence(sc)
	for _, replica := range sc.Server.Replicas {
		if pod := sc.Pods[replica]; pod != nil && !workload.HasRunningContainer(pod) {
			needsCheck = true
			r.reportIgnoredPod(sc, pod)
		}
	}

	if !needsCheck || sc.ArePodsRefused() {
		return nil
	}

	_, err := r.checkSpecUsable(ctx, sc)

	return err
}

// hasRebuildFence reports whether reinit has fenced a replica. It deletes the volume only after the status shows the
// fence, so that same status must say whether the replica would come back.
func hasRebuildFence(sc *scope.Scope) bool {
	// The engine does not confirm fences that cannot be parsed.
	fences, _ := v1alpha1.ParseFenced(sc.Resource.GetAnnotations()[v1alpha1.AnnotationFenced])

	return slices.ContainsFunc(fences, func(fence v1alpha1.FencedReplica) bool {
		_, isForRebuild := server.ClaimToRebuild(&fence)
		return isForRebuild
	})
}

// reportIgnoredPod reports a pod that the scheduler in spec.schedulerName ignores. Kubernetes says nothing if no
// scheduler has that name.
func (r *Runner) reportIgnoredPod(sc *scope.Scope, pod *corev1.Pod) {
	if sc.Server.Spec.SchedulerName == "" || !workload.AwaitsOtherScheduler(pod) {
		return
	}

	sc.Requeue(scope.InputRecheck)

	if r.Clock.Since(pod.CreationTimestamp.Time) > workload.SchedulerTimeout {
		sc.AddProblem(scope.ProblemOf(v1alpha1.ReasonUnschedulable, pod.Name, advice.Explanation{
			Title:    "scheduler not responding",
			Sentence: "the scheduler " + pod.Spec.SchedulerName + " has not looked at the pod",
			Steps:    []advice.Step{advice.Do("Check that it runs, or correct spec.schedulerName", sc.EditCommand())},
		}))
	}
}

// checkSpecUsable reports whether pods may be created from the spec. If not, it records why, and blocks the rollout.
func (r *Runner) checkSpecUsable(ctx context.Context, sc *scope.Scope) (bool, error) {
	problem, err := podcheck.CheckSpec(ctx, r.Live, sc.Server)
	if problem != nil {
		refusePods(sc, *problem)
	}

	return problem == nil && err == nil, err
}

// CheckReplaceable reports whether a pod can be deleted without leaving its replica down. For a running pod it checks
// that the replacement would get its objects and be accepted by the API server. If not, it records why. Any other pod
// passes.
func (r *Runner) CheckReplaceable(ctx context.Context, sc *scope.Scope, oldPod *corev1.Pod) (bool, error) {
	if !workload.HasRunningContainer(oldPod) {
		return true, nil
	}

	// A replica that has lost a volume gets its PVCs only when its pod is gone.
	if sc.Lost[oldPod.Name] == nil {
		if ok, err := r.checkAddedVolumesUsable(ctx, sc, oldPod); !ok {
			return false, err
		}
	}

	if object := sc.UnwrittenObjects[oldPod.Name]; object != "" {
		sc.HoldRollout("the operator cannot write " + object)
		return false, nil
	}

	if ok, err := r.checkReplicaReadable(ctx, sc, oldPod); !ok {
		return false, err
	}

	return r.checkSuccessorAccepted(ctx, sc, oldPod)
}

// checkReplicaReadable reports whether the operator can watch and read a pod and its data PVC. Otherwise it can delete
// the pod, but not create the next one.
func (r *Runner) checkReplicaReadable(ctx context.Context, sc *scope.Scope, pod *corev1.Pod) (bool, error) {
	for _, failing := range r.Refusals.Failing(ag.Key(client.ObjectKeyFromObject(sc.Resource))) {
		if failing.Verb == "watch" && (failing.Resource == "pods" || failing.Resource == "persistentvolumeclaims") {
			sc.HoldRollout("the operator cannot watch " + failing.Resource)
			return false, nil
		}
	}

	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(pod), &corev1.Pod{}); client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("read pod %s: %w", pod.Name, err)
	}

	_, err := r.readDataClaim(ctx, pod.Namespace, pod.Name)

	return err == nil, err
}

// checkSuccessorAccepted reports whether the API server would accept a pod with the settings of the spec in place of
// this one. If not, it records why.
func (r *Runner) checkSuccessorAccepted(ctx context.Context, sc *scope.Scope, oldPod *corev1.Pod) (bool, error) {
	const anyNode = ""

	successor, err := r.newPod(ctx, sc, oldPod.Name, anyNode)
	if err != nil {
		return false, err
	}

	switch err := podcheck.CheckSuccession(ctx, r.Client, oldPod, successor, sc.Claims[oldPod.Name]); {
	case kube.IsRejected(err):
		rejection := explainRejectedPod(sc, err)
		rejection.Sentence = "the API server would reject a new pod, so the running ones stay"
		refusePods(sc, scope.ProblemOf(v1alpha1.ReasonPodRefused, "", rejection))

		return false, nil
	case err != nil:
		return false, fmt.Errorf("try out the new pod %s: %w", oldPod.Name, err)
	}

	return true, nil
}

// refusePods records why a new pod could not start. That blocks the creation of pods and the rollout.
func refusePods(sc *scope.Scope, problem scope.Problem) {
	problem.BlocksPods = true
	sc.AddProblem(problem)

	// The status must show neither a replacement in progress nor one that is scheduled for a restart window.
	sc.Replacing = ""
	sc.HoldRollout("a new pod could not start")
	sc.Window.Scheduled = ""
	sc.Requeue(scope.InputRecheck)
}
