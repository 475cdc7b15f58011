package phases

import (
	"context"
	"fmt"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

// createPod creates a replica's pod. It first repeats the decision with the PVC as the API server has it,
// because the cache may be stale and two servers on one volume would destroy the data. The API server
// refuses the pod if one of that name exists.
func (r *Runner) createPod(ctx context.Context, sc *scope.Scope, replica string, cachedPlan workload.PodPlan) error {
	facts, err := r.readLiveClaimFacts(ctx, sc, replica)
	if err != nil {
		return err
	}

	if refuseIfForeign(sc, facts.Claim) { // another resource has created the PVC a moment ago
		return nil
	}

	if refuseVolumeOfOtherEdition(sc, replica, facts.Claim) {
		return nil
	}

	plan := workload.PlanPod(facts)
	if !plan.Create || plan.Node != cachedPlan.Node {
		sc.Requeue(scope.AfterWrite)
		return nil
	}

	options, err := r.podOptions(ctx, sc, replica)
	if err != nil {
		return err
	}

	options.Node, options.Avoid = plan.Node, facts.NodesWithStaleMount

	pod, err := r.choosePod(ctx, sc, replica, options)
	if pod == nil || err != nil {
		return err
	}

	r.annotateNewPod(sc, replica, pod, facts.Claim)
	// The gate keeps the pod from being scheduled until its PVC records it.
	pod.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: workload.Gate}}

	if created, err := r.submitPod(ctx, sc, replica, pod); !created {
		return err
	}

	sc.Pods[replica] = pod
	if err := r.recordAndUngate(ctx, sc, facts.Claim, pod); err != nil {
		return err
	}

	where := ""
	if plan.Node != "" {
		where = fmt.Sprintf(" on node %s, where the previous pod may still be running", plan.Node)
	}

	r.RecordEvent(
		sc.Resource, corev1.EventTypeNormal, v1alpha1.EventPodCreated, "Create", "created pod %s%s", replica, where,
	)

	return nil
}

// readLiveClaimFacts reads the facts for planning a replica's new pod, with the data PVC from the API server instead of
// the cache. It assumes that the replica has no pod.
func (r *Runner) readLiveClaimFacts(ctx context.Context, sc *scope.Scope, replica string) (workload.PodFacts, error) {
	claim, err := r.readDataClaim(ctx, sc.Server.Namespace, replica)
	if err != nil {
		return workload.PodFacts{}, err
	}

	facts := workload.PodFacts{Claim: claim}
	if claim != nil {
		if facts.LastPod, err = workload.ParseLastPod(claim); err != nil {
			return facts, err
		}
	}

	err = r.addNodeFacts(ctx, &facts)

	return facts, err
}

// annotateNewPod records on a new pod the sizes of its PVCs, its image and its pull settings, so that later passes can
// tell what has changed. The size of dataClaim is written last, because that PVC is newer than the scope's copy.
func (r *Runner) annotateNewPod(
	sc *scope.Scope,
	replica string,
	pod *corev1.Pod,
	dataClaim *corev1.PersistentVolumeClaim,
) {
	for _, kind := range sc.Server.ExtraVolumeKinds(replica) {
		workload.NoteSize(pod, sc.Claim(replica, kind))
	}

	workload.NoteSize(pod, dataClaim)
	delete(pod.Annotations, v1alpha1.AnnotationAccountUID) // spec.podAnnotations may be a copy of another pod's.
	workload.NoteAccount(pod, sc.Account)
	pod.Annotations[v1alpha1.AnnotationImage] = pod.Spec.Containers[0].Image
	pod.Annotations[v1alpha1.AnnotationPullDigest] = r.pullDigest(sc)
}

// submitPod sends a new pod to the API server, and reports whether it was created. If the pod exists already or is
// rejected, that is no error: submitPod asks for another pass, and records a rejection as a problem.
func (r *Runner) submitPod(
	ctx context.Context,
	sc *scope.Scope,
	replica string,
	pod *corev1.Pod,
) (created bool, err error) {
	err = r.Create(ctx, pod, client.FieldOwner(kube.FieldManager))
	switch {
	case apierrors.IsAlreadyExists(err):
		sc.Requeue(scope.AfterWrite)
		return false, nil
	case kube.IsRejected(err): // by an admission policy or a quota, or because of an invalid field
		sc.AddProblem(scope.ProblemOf(v1alpha1.ReasonInvalidSpec, replica, explainRejectedPod(sc, err)))
		sc.Requeue(scope.InputRecheck)

		return false, nil
	case err != nil:
		return false, fmt.Errorf("create pod %s: %w", replica, err)
	}

	return true, nil
}

// recordAndUngate records a new pod on its data PVC, and then lets it be scheduled. If one of these writes fails, the
// next pass repeats it for the existing pod.
func (r *Runner) recordAndUngate(
	ctx context.Context,
	sc *scope.Scope,
	claim *corev1.PersistentVolumeClaim,
	pod *corev1.Pod,
) error {
	record := workload.LastPod{UID: pod.UID, HasEncryptionSetting: desired.HasEncryptionSetting(pod)}

	switch err := r.RecordPod(ctx, claim, record); {
	case apierrors.IsConflict(err):
		sc.Requeue(scope.AfterWrite)
		return nil
	case err != nil:
		return err
	}

	return r.removeSchedulingGate(ctx, pod)
}

// rejectedObjectName matches the part of the API server's refusal that differs between replicas.
var rejectedObjectName = regexp.MustCompile(`(pods|persistentvolumeclaims) "[^"]*" is forbidden: `)

// explainRejectedPod says why the API server rejects a pod. Pods with the same cause get the same explanation.
func explainRejectedPod(sc *scope.Scope, err error) advice.Explanation {
	answer := rejectedObjectName.ReplaceAllString(err.Error(), "")

	rejection, isKnown := diagnosis.ExplainRejection(server.Of(sc.Resource), "the pod", answer)
	if !isKnown {
		rejection.Title = "pod rejected"
		rejection.Steps = []advice.Step{
			advice.Do("Change the rule that it names, or make the spec obey it", sc.EditCommand()),
		}
	}

	return rejection
}

// removeSchedulingGate removes the operator's scheduling gate, so that the pod can be scheduled.
func (r *Runner) removeSchedulingGate(ctx context.Context, pod *corev1.Pod) error {
	before := pod.DeepCopy()

	pod.Spec.SchedulingGates = slices.DeleteFunc(pod.Spec.SchedulingGates, func(g corev1.PodSchedulingGate) bool {
		return g.Name == workload.Gate
	})
	err := r.Patch(
		ctx,
		pod,
		client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}),
		client.FieldOwner(kube.FieldManager),
	)
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
		return fmt.Errorf("release pod %s to the scheduler: %w", pod.Name, err)
	}

	return nil
}
