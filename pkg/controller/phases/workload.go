package phases

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

const (
	// podStopRecheck is how often the operator polls for proof that an old pod has stopped, in addition to
	// the watch on nodes.
	podStopRecheck = 5 * time.Second
)

// phaseWorkload ensures that each replica has one pod, and records which pods are outdated.
func (r *Runner) phaseWorkload(ctx context.Context, sc *scope.Scope) error {
	// The configuration phase reports an account that cannot be read.
	account := &corev1.ServiceAccount{}
	if err := r.Read(ctx, client.ObjectKeyFromObject(sc.Server.ServiceAccount()), account); err == nil {
		sc.Account = account
	}

	var errs []error
	for _, replica := range sc.Server.Replicas {
		if err := r.reconcilePod(ctx, sc, replica); err != nil {
			errs = append(errs, err)
		}
	}

	return errors.Join(errs...)
}

// reconcilePod records the state of a replica's pod in the scope, and then creates, schedules or deletes the pod as
// needed. It leaves a pod of another owner alone.
func (r *Runner) reconcilePod(ctx context.Context, sc *scope.Scope, replica string) error {
	if err := r.Secrets.NoteCertificate(ctx, sc, replica); err != nil {
		return err
	}

	facts, err := r.podFacts(ctx, sc, replica)
	if err != nil {
		return err
	}

	pod := facts.Pod
	if pod != nil {
		if pod.DeletionTimestamp != nil {
			sc.AddTrouble(replica, workload.CannotStop(pod, facts.Node, r.Clock.Now()))
			sc.Requeue(podStopRecheck)
		}

		if owner := metav1.GetControllerOf(pod); owner == nil || owner.UID != sc.Server.UID {
			return r.handleForeignPod(sc, pod, owner)
		}

		r.labelPod(ctx, sc, pod)

		if err := r.inspectPod(ctx, sc, replica, pod, facts.Node); err != nil {
			return err
		}
	} else {
		reportUnwrittenObject(sc, replica)
	}

	return r.carryOutPodPlan(ctx, sc, replica, facts)
}

// carryOutPodPlan takes the next step for a replica's pod, as package workload plans it from the facts: delete the pod,
// create it, or let it be scheduled.
func (r *Runner) carryOutPodPlan(ctx context.Context, sc *scope.Scope, replica string, facts workload.PodFacts) error {
	plan := workload.PlanPod(facts)
	if plan.Record != nil && facts.Pod != nil {
		plan.Record.HasEncryptionSetting = desired.HasEncryptionSetting(facts.Pod)
	}

	// The data PVC records the replica's last pod. That record is updated before anything else happens.
	if plan.Record != nil && (!sc.Paused || sc.Lifecycle.KeepsServersDown()) {
		switch err := r.RecordPod(ctx, facts.Claim, *plan.Record); {
		case apierrors.IsConflict(err):
			sc.Requeue(scope.AfterWrite)
			return nil
		case err != nil:
			return err
		}
	}

	rejections := sc.ProblemsThat(func(problem scope.Problem) bool {
		return problem.Replica() == replica && problem.Reason == v1alpha1.ReasonInvalidSpec
	})
	isClaimRejected := facts.Pod == nil && facts.Claim == nil && len(rejections) > 0

	if plan.Trouble != nil && !isClaimRejected {
		sc.AddTrouble(replica, plan.Trouble)
		sc.Requeue(podStopRecheck)
	}

	pod := facts.Pod
	podsMayBeCreated := !facts.MustNotCreate

	switch {
	case plan.Remove:
		return r.RemovePod(ctx, sc, pod, "it has terminated ("+string(pod.Status.Phase)+")")
	case sc.LostSecret != "" && podsMayBeCreated && workload.CannotMount(pod, sc.LostSecret, r.Clock.Now()):
		// The new pod does not mount the lost Secret.
		return r.RemovePod(ctx, sc, pod, "it cannot start without Secret "+sc.LostSecret)
	case podsMayBeCreated && sc.Trial.MustFallBack(pod, r.Clock.Now()):
		return r.fallBack(ctx, sc, pod)
	case plan.Create:
		return r.createPod(ctx, sc, replica, plan)
	case plan.Release && !sc.Paused: // the PVC records the pod, so it may be scheduled
		return r.removeSchedulingGate(ctx, pod)
	}

	return nil
}

// handleForeignPod handles a pod that has a replica's name but does not belong to this resource. If it belongs to an
// earlier resource of the same name, garbage collection deletes it. Otherwise a person must act.
func (r *Runner) handleForeignPod(sc *scope.Scope, pod *corev1.Pod, owner *metav1.OwnerReference) error {
	if owner != nil && owner.Kind == sc.Server.Kind && owner.Name == sc.Server.Name {
		sc.Requeue(podStopRecheck)
		return nil
	}

	sc.AddProblem(scope.ProblemOf(v1alpha1.ReasonNameTaken, pod.Name, describeForeignPod(sc.Server, pod)))
	sc.Requeue(scope.InputRecheck)

	return nil
}

// RemovePod deletes a pod so that it is replaced, and records an event with the cause. It keeps a running pod if the
// API server would reject the replacement.
func (r *Runner) RemovePod(ctx context.Context, sc *scope.Scope, pod *corev1.Pod, cause string) error {
	if ok, err := r.CheckReplaceable(ctx, sc, pod); !ok {
		return err
	}

	return r.deletePod(ctx, sc, pod, cause)
}

// deletePod deletes the pod with this UID, and records an event with the reason. A primary's pod first gets the reason
// as an annotation, for the group's history of role changes.
func (r *Runner) deletePod(ctx context.Context, sc *scope.Scope, pod *corev1.Pod, cause string) error {
	if pod.Labels[v1alpha1.LabelRole] == v1alpha1.RolePrimary {
		annotated := pod.DeepCopy()
		metav1.SetMetaDataAnnotation(&annotated.ObjectMeta, v1alpha1.AnnotationReplaced, cause)
		// Without the note, only a text in the history is less exact.
		_ = r.Patch(
			ctx,
			annotated,
			client.MergeFromWithOptions(pod, client.MergeFromWithOptimisticLock{}),
			client.FieldOwner(kube.FieldManager),
		)
	}

	uid := pod.UID
	err := r.Delete(ctx, pod, client.Preconditions{UID: &uid})
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
		return fmt.Errorf("delete pod %s: %w", pod.Name, err)
	}

	r.RecordEvent(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventPodReplaced, "Delete",
		"deleted pod %s to replace it: %s", pod.Name, cause)
	sc.Requeue(scope.AfterWrite)

	return nil
}

// pullDigest returns a hash of the settings with which a new pod pulls its images. It is separate from the pod's
// digest, because a change of these settings must not restart a running server.
func (r *Runner) pullDigest(sc *scope.Scope) string {
	return desired.DigestOf([]any{
		sc.Server.Spec.ImagePullSecrets, sc.Server.Spec.ImagePullPolicy, r.Settings.OperatorImage,
		r.Settings.OperatorPullPolicy,
	})
}

// newPodMayFixPull reports whether a pod is not running because an image pull fails, and a new pod would pull with
// different settings. It compares digests instead of pod specs, because admission may have changed the pod.
func (r *Runner) newPodMayFixPull(sc *scope.Scope, pod *corev1.Pod, trouble *diagnosis.Finding) bool {
	pullFails := trouble != nil &&
		trouble.Reason == v1alpha1.ReasonImagePullFailed &&
		!workload.HasRunningContainer(pod)

	return pullFails && pod.Annotations[v1alpha1.AnnotationPullDigest] != r.pullDigest(sc)
}

// MustWaitForFirstStart reports whether an outdated pod must be kept for now because its server is starting for the
// first time. If so, it records the reason in the scope and asks for another pass.
func (r *Runner) MustWaitForFirstStart(sc *scope.Scope, pod *corev1.Pod) bool {
	remaining := workload.RemainingFirstStart(pod, r.Clock.Now())
	if remaining > 0 {
		sc.HoldRollout(pod.Name + " is starting for the first time")
		sc.Requeue(remaining)
	}

	return remaining > 0
}
