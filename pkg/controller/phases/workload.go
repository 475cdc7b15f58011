package phases

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

const (
	// podStopRecheck is how often the operator polls for proof that an old pod has stopped, in addition to
	// the watch on nodes.
	podStopRecheck = 5 * time.Second
)

// phaseWorkload ensures that each replica has one pod, and records which pods are outdated.
func (s *Runner) phaseWorkload(ctx context.Context, sc *scope.Scope) error {
	var errs []error
	for _, replica := range sc.Server.Replicas {
		if err := s.reconcilePod(ctx, sc, replica); err != nil {
			errs = append(errs, err)
		}
	}

	return errors.Join(errs...)
}

func (s *Runner) reconcilePod(ctx context.Context, sc *scope.Scope, replica string) error {
	if err := s.Secrets.NoteCertificate(ctx, sc, replica); err != nil {
		return err
	}

	facts, err := s.podFacts(ctx, sc, replica)
	if err != nil {
		return err
	}

	pod := facts.Pod
	if pod != nil {
		if pod.DeletionTimestamp != nil {
			sc.AddTrouble(replica, workload.CannotStop(pod, facts.Node, s.Clock.Now()))
			sc.Requeue(podStopRecheck)
		}

		if owner := metav1.GetControllerOf(pod); owner == nil || owner.UID != sc.Server.UID {
			return s.handleForeignPod(sc, pod, owner)
		}

		s.labelPod(ctx, sc, pod)

		sc.Pods[replica] = pod
		if n := facts.Node; n.Exists && !n.Ready && !n.OutOfService {
			sc.NodesDown = append(sc.NodesDown, pod.Spec.NodeName)
		}

		trouble := workload.Diagnose(pod)
		sc.AddTrouble(replica, trouble)

		due := sc.RestartRefused == nil && scope.RestartDue(sc.Restart, pod)
		if due {
			sc.Restarts = append(sc.Restarts, replica)
		}

		if err := s.releaseUnmounted(ctx, sc, pod); err != nil {
			return err
		}

		remount := s.needsRemount(sc, pod)
		if remount {
			sc.Remount = append(sc.Remount, replica)
		}

		if due ||
			remount ||
			sc.TimingOutdated(pod) ||
			slices.Contains(sc.Releasing, replica) ||
			pod.Annotations[v1alpha1.AnnotationDigest] != sc.PodDigest(replica) ||
			s.newPodMayFixPull(sc, pod, trouble) {
			sc.Outdated = append(sc.Outdated, replica)
		}
	}

	plan := workload.PlanPod(facts)
	if plan.Record != nil && !sc.Paused {
		switch err := s.RecordPod(ctx, facts.Claim, *plan.Record); {
		case apierrors.IsConflict(err):
			sc.Requeue(scope.AfterWrite)
			return nil
		case err != nil:
			return err
		}
	}

	if plan.Trouble != nil {
		sc.AddTrouble(replica, plan.Trouble)
		sc.Requeue(podStopRecheck)
	}

	switch {
	case plan.Remove:
		return s.RemovePod(ctx, sc, pod, "it has terminated ("+string(pod.Status.Phase)+")")
	case sc.LostSecret != "" && !facts.Hold && workload.CannotMount(pod, sc.LostSecret, s.Clock.Now()):
		return s.RemovePod(ctx, sc, pod, "it cannot start without Secret "+sc.LostSecret)
	case plan.Create:
		return s.createPod(ctx, sc, replica, plan)
	case plan.Release && !sc.Paused:
		return s.removeSchedulingGate(ctx, pod)
	}

	return nil
}

// needsRemount reports whether the file system of one of the pod's volumes grows only when it is mounted again.
func (s *Runner) needsRemount(sc *scope.Scope, pod *corev1.Pod) bool {
	return slices.ContainsFunc(v1alpha1.VolumeKinds(), func(kind v1alpha1.VolumeKind) bool {
		remount, again := workload.NeedsRemount(sc.Claim(pod.Name, kind), pod, s.Clock.Now())
		sc.Requeue(again)

		return remount
	})
}

func (s *Runner) podFacts(ctx context.Context, sc *scope.Scope, replica string) (workload.PodFacts, error) {
	f := workload.PodFacts{Claim: sc.Claims[replica], Hold: sc.Paused || sc.Fatal || sc.Lost[replica] != nil}
	if f.Claim != nil {
		last, err := workload.ParseLastPod(f.Claim)
		if err != nil {
			return f, fmt.Errorf("%w. If no pod uses the volume, remove the annotation: %s",
				err, advice.On(f.Claim.Namespace, "pvc", f.Claim.Name).RemoveAnnotation(v1alpha1.AnnotationLastPod))
		}

		f.Last = last
	}

	pod := &corev1.Pod{}
	err := s.Read(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: replica}, pod)
	switch {
	case err == nil:
		f.Pod = pod
	case !apierrors.IsNotFound(err):
		return f, fmt.Errorf("read pod %s: %w", replica, err)
	}

	err = s.addNodeFacts(ctx, &f)

	return f, err
}

// addNodeFacts reads what the nodes say about the pod and the volume.
func (s *Runner) addNodeFacts(ctx context.Context, f *workload.PodFacts) (err error) {
	f.End = s.Ends.Of(f.Last.UID)
	if f.Node, err = s.readNodeOfPod(ctx, *f); err != nil || f.Pod != nil || f.Claim == nil {
		return err
	}

	mounts, err := workload.ParseMounts(f.Claim)
	for _, m := range mounts {
		if node, err := readNode(ctx, s.Live, m.Node); err != nil {
			return err
		} else if m.Stale(node) {
			f.Avoid = append(f.Avoid, m.Node)
		}
	}

	return err
}

// readNodeOfPod returns the state of the node of the current pod or, if there is none, of the deleted one. Any state that can
// prove that a pod has stopped, now or later, is read from the API server: a cache that is refilling may show an older
// boot ID, or a taint that was removed.
func (s *Runner) readNodeOfPod(ctx context.Context, f workload.PodFacts) (workload.NodeView, error) {
	name := f.Last.Node
	if f.Pod != nil {
		name = f.Pod.Spec.NodeName
	}

	if name == "" {
		return workload.NodeView{}, nil
	}

	seen, err := readNode(ctx, s.Client, name)
	if err != nil || !seen.Exists || !seen.CouldProve(f) {
		return seen, err
	}

	return readNode(ctx, s.Live, name)
}

func readNode(ctx context.Context, from client.Reader, name string) (workload.NodeView, error) {
	node := &corev1.Node{}

	err := from.Get(ctx, client.ObjectKey{Name: name}, node)
	if apierrors.IsNotFound(err) {
		return workload.NodeView{}, nil
	}

	if err != nil {
		return workload.NodeView{}, fmt.Errorf("read node %s: %w", name, err)
	}

	return workload.ViewNode(node), nil
}

// handleForeignPod handles a pod that has a replica's name but does not belong to this resource. If it belongs to an earlier
// resource of the same name, garbage collection deletes it. Otherwise a person must.
func (s *Runner) handleForeignPod(sc *scope.Scope, pod *corev1.Pod, owner *metav1.OwnerReference) error {
	if owner != nil && owner.Kind == sc.Server.Kind && owner.Name == sc.Server.Name {
		sc.Requeue(podStopRecheck)
		return nil
	}

	sc.AddProblem(scope.Problem{
		Reason:  v1alpha1.ReasonNameTaken,
		Replica: pod.Name,
		Message: "a pod of that name exists and belongs to another owner. " +
			"Delete it, or create the resource with another name",
	})
	sc.Requeue(scope.InputRecheck)

	return nil
}

// createPod creates a replica's pod. It first repeats the decision with the PVC as the API server has it,
// because the cache may be stale and two servers on one volume would destroy the data. The API server
// refuses the pod if one of that name exists.
func (s *Runner) createPod(ctx context.Context, sc *scope.Scope, replica string, planned workload.PodPlan) error {
	claim, err := s.readDataClaim(ctx, sc.Server.Namespace, replica)
	if err != nil {
		return err
	}

	facts := workload.PodFacts{Claim: claim}
	if claim != nil {
		if facts.Last, err = workload.ParseLastPod(claim); err != nil {
			return err
		}
	}

	if err := s.addNodeFacts(ctx, &facts); err != nil {
		return err
	}

	again := workload.PlanPod(facts)
	if !again.Create || again.Node != planned.Node {
		sc.Requeue(scope.AfterWrite)
		return nil
	}

	if usable, err := s.checkSpecUsable(ctx, sc); !usable {
		return err
	}

	pod, err := s.newPod(ctx, sc, replica, again.Node, facts.Avoid...)
	if err != nil {
		return err
	}

	for _, kind := range sc.Server.Mounted(replica) {
		workload.NoteSize(pod, sc.Claim(replica, kind))
	}

	workload.NoteSize(pod, claim)
	pod.Annotations[v1alpha1.AnnotationImage] = sc.ServerFor(replica).Spec.Image
	pod.Annotations[v1alpha1.AnnotationPullDigest] = s.pullDigest(sc)
	pod.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: workload.Gate}}

	err = s.Create(ctx, pod, client.FieldOwner(kube.FieldManager))
	switch {
	case apierrors.IsAlreadyExists(err):
		sc.Requeue(scope.AfterWrite)
		return nil
	case kube.Rejected(err): // by an admission policy or a quota, or because of an invalid field
		sc.AddProblem(scope.Problem{
			Reason:  v1alpha1.ReasonInvalidSpec,
			Replica: replica,
			Message: "the API server rejects the pod: " + err.Error() + quotaRemedy(err),
		})
		sc.Requeue(scope.InputRecheck)

		return nil
	case err != nil:
		return fmt.Errorf("create pod %s: %w", replica, err)
	}

	sc.Pods[replica] = pod
	// If one of these writes fails, the next pass repeats it for the existing pod.
	switch err := s.RecordPod(ctx, claim, workload.LastPod{UID: pod.UID}); {
	case apierrors.IsConflict(err):
		sc.Requeue(scope.AfterWrite)
	case err != nil:
		return err
	default:
		if err := s.removeSchedulingGate(ctx, pod); err != nil {
			return err
		}
	}

	where := ""
	if again.Node != "" {
		where = fmt.Sprintf(" on node %s, where the previous pod may still be running", again.Node)
	}

	s.Event(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventPodCreated, "Create", "created pod %s%s", replica, where)

	return nil
}

// quotaRemedy returns a hint if a ResourceQuota has rejected a pod for missing requests or limits, and otherwise "".
func quotaRemedy(err error) string {
	if !strings.Contains(err.Error(), "failed quota") || !strings.Contains(err.Error(), "must specify") {
		return ""
	}

	return ". Set it in spec.resources, for example spec.resources.limits.cpu"
}

// removeSchedulingGate removes the operator's scheduling gate, so that the pod can be scheduled.
func (s *Runner) removeSchedulingGate(ctx context.Context, pod *corev1.Pod) error {
	before := pod.DeepCopy()

	pod.Spec.SchedulingGates = slices.DeleteFunc(pod.Spec.SchedulingGates, func(g corev1.PodSchedulingGate) bool {
		return g.Name == workload.Gate
	})
	err := s.Patch(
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

// RemovePod deletes the pod with this UID, never a newer one of the same name, and records an event with the reason
// why. It keeps an outdated pod that runs if the API server would reject its successor.
func (s *Runner) RemovePod(ctx context.Context, sc *scope.Scope, pod *corev1.Pod, why string) error {
	if ok, err := s.Replaceable(ctx, sc, pod); !ok {
		return err
	}

	return s.deletePod(ctx, sc, pod, why)
}

func (s *Runner) deletePod(ctx context.Context, sc *scope.Scope, pod *corev1.Pod, why string) error {
	if pod.Labels[v1alpha1.LabelRole] == v1alpha1.RolePrimary {
		noted := pod.DeepCopy()
		metav1.SetMetaDataAnnotation(&noted.ObjectMeta, v1alpha1.AnnotationReplaced, why)
		// Without the note, only a text in the history is less exact.
		_ = s.Patch(
			ctx,
			noted,
			client.MergeFromWithOptions(pod, client.MergeFromWithOptimisticLock{}),
			client.FieldOwner(kube.FieldManager),
		)
	}

	uid := pod.UID
	err := s.Delete(ctx, pod, client.Preconditions{UID: &uid})
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
		return fmt.Errorf("delete pod %s: %w", pod.Name, err)
	}

	s.Event(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventPodReplaced, "Delete",
		"deleted pod %s to replace it: %s", pod.Name, why)
	sc.Requeue(scope.AfterWrite)

	return nil
}

// pullDigest returns a hash of the settings with which a new pod pulls its images. It is separate from the pod's
// digest, because a change of these settings must not restart a running server.
func (s *Runner) pullDigest(sc *scope.Scope) string {
	return desired.DigestOf([]any{
		sc.Server.Spec.ImagePullSecrets, sc.Server.Spec.ImagePullPolicy, s.Settings.OperatorImage,
		s.Settings.OperatorPullPolicy,
	})
}

// newPodMayFixPull reports whether a pod is not running because an image pull fails, and a new pod would pull with
// different settings. It compares digests instead of pod specs, because admission may have changed the pod.
func (s *Runner) newPodMayFixPull(sc *scope.Scope, pod *corev1.Pod, trouble *workload.Trouble) bool {
	return trouble != nil && trouble.Reason == v1alpha1.ReasonImagePullFailed && !workload.Runs(pod) &&
		pod.Annotations[v1alpha1.AnnotationPullDigest] != s.pullDigest(sc)
}

// FirstStart reports whether an outdated pod must be kept for now because its server is starting for the first time. If
// so, it records the reason in the scope and asks for another pass.
func (s *Runner) FirstStart(sc *scope.Scope, pod *corev1.Pod) bool {
	left := workload.FirstStart(pod, s.Clock.Now())
	if left > 0 {
		sc.Waits = pod.Name + " is starting for the first time"
		sc.Requeue(left)
	}

	return left > 0
}
