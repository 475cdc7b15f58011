package phases

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/phases/podcheck"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
)

// newPod returns the pod that the operator would create for a replica now. If node is not empty, the pod is pinned to
// that node. avoid lists the nodes on which the pod must not run.
func (s *Runner) newPod(
	ctx context.Context,
	sc *scope.Scope,
	replica, node string,
	avoid ...string,
) (*corev1.Pod, error) {
	platformUser, err := podcheck.PlatformChoosesUser(ctx, s.Client, sc.Server.Namespace)
	if err != nil {
		return nil, err
	}

	return sc.ServerFor(replica).Pod(replica, desired.PodOptions{
		OperatorImage:      s.Settings.OperatorImage,
		OperatorPullPolicy: s.Settings.OperatorPullPolicy,
		ConfigKey:          configKey,
		ConfigDigest:       sc.RestartDigest(replica),
		Node:               node,
		Avoid:              avoid,
		Restart:            scope.RestartID(sc.Restart),
		WithoutSASecret:    sc.LostSecret != "",
		PlatformUser:       platformUser,
	}), nil
}

// phaseReferences checks the objects that the pod options name. It does so only while a pod is outdated or does not
// run, so that a healthy resource causes no requests.
func (s *Runner) phaseReferences(ctx context.Context, sc *scope.Scope) error {
	if _, invalid := sc.Server.AccountMetadata(); len(invalid) > 0 {
		sc.AddProblem(scope.Problem{
			Reason: v1alpha1.ReasonInvalidSpec,
			Message: fmt.Sprintf(
				"spec.serviceAccount has labels or annotations that Kubernetes does not accept, "+
					"and that are left out: "+
					"%s. Correct them", strings.Join(invalid, ", ")),
		})
	}

	needsCheck := len(sc.Outdated) > 0
	for _, replica := range sc.Server.Replicas {
		if pod := sc.Pods[replica]; pod != nil && !workload.Runs(pod) {
			needsCheck = true
			s.checkScheduler(sc, pod)
		}
	}

	if !needsCheck || sc.Fatal {
		return nil
	}

	_, err := s.checkSpecUsable(ctx, sc)

	return err
}

// schedulerTimeout is how long a scheduler may take to look at a pod.
const schedulerTimeout = time.Minute

// checkScheduler reports a pod that the scheduler in spec.schedulerName ignores. Kubernetes says nothing if no
// scheduler has that name.
func (s *Runner) checkScheduler(sc *scope.Scope, pod *corev1.Pod) {
	if sc.Server.Spec.SchedulerName == "" || pod.Spec.NodeName != "" {
		return
	}

	seenByScheduler := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodScheduled && c.Reason != corev1.PodReasonSchedulingGated
	})
	if seenByScheduler {
		return
	}

	sc.Requeue(scope.InputRecheck)

	if s.Clock.Since(pod.CreationTimestamp.Time) > schedulerTimeout {
		sc.AddProblem(scope.Problem{
			Reason:  v1alpha1.ReasonUnschedulable,
			Replica: pod.Name,
			Message: "the scheduler " + pod.Spec.SchedulerName +
				" has not looked at the pod. Check that it runs, or correct spec.schedulerName",
		})
	}
}

// checkSpecUsable reports whether pods may be created from the spec. If not, it records why, and blocks the rollout.
func (s *Runner) checkSpecUsable(ctx context.Context, sc *scope.Scope) (bool, error) {
	problem, err := podcheck.CheckSpec(ctx, s.Live, sc.Server)
	if problem != nil {
		refusePods(sc, problem.Reason, problem.Message)
	}

	return problem == nil && err == nil, err
}

// CheckReplaceable reports whether the API server would accept the successor of an outdated pod that runs. If
// not, it records why.
func (s *Runner) CheckReplaceable(ctx context.Context, sc *scope.Scope, old *corev1.Pod) (bool, error) {
	if !workload.Runs(old) || !slices.Contains(sc.Outdated, old.Name) {
		return true, nil
	}

	if ok, err := s.checkAddedVolumesUsable(ctx, sc, old); !ok {
		return false, err
	}

	successor, err := s.newPod(ctx, sc, old.Name, "")
	if err != nil {
		return false, err
	}

	switch err := podcheck.CheckReplacement(ctx, s.Client, old, successor); {
	case kube.Rejected(err):
		refusePods(sc, v1alpha1.ReasonPodRefused,
			"the API server would reject a new pod, so the running ones stay: "+err.Error()+quotaRemedy(err))

		return false, nil
	case err != nil:
		return false, fmt.Errorf("try out the new pod %s: %w", old.Name, err)
	}

	return true, nil
}

// refusePods records why a new pod could not start. That blocks the creation of pods and the rollout.
func refusePods(sc *scope.Scope, reason, message string) {
	sc.Refuse(reason, message)
	sc.Replacing = ""
	sc.WhyRolloutWaits = "a new pod could not start"
	sc.Window.Scheduled = ""
	sc.Requeue(scope.InputRecheck)
}
