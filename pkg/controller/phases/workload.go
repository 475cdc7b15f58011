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
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/workload"
)

const (
	// unprovenAgain is how often a missing proof of death is looked for, beside the node's events.
	unprovenAgain = 5 * time.Second
)

// phaseWorkload keeps one pod a replica.
func (s *Runner) phaseWorkload(ctx context.Context, sc *scope.Scope) error {
	var errs []error
	for _, replica := range sc.Server.Replicas {
		if err := s.replicaPod(ctx, sc, replica); err != nil {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

func (s *Runner) replicaPod(ctx context.Context, sc *scope.Scope, replica string) error {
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
			sc.Requeue(unprovenAgain)
		}
		if owner := metav1.GetControllerOf(pod); owner == nil || owner.UID != sc.Server.UID {
			return s.foreignPod(sc, pod, owner)
		}
		s.labelPod(ctx, sc, pod)
		sc.Pods[replica] = pod
		trouble := workload.Diagnose(pod)
		sc.AddTrouble(replica, trouble)
		due := sc.RestartRefused == nil && scope.RestartDue(sc.Restart, pod)
		if due {
			sc.Restarts = append(sc.Restarts, replica)
		}
		remount, again := workload.NeedsRemount(sc.Claims[replica], pod, s.Clock.Now())
		sc.Requeue(again)
		if remount {
			sc.Remount = append(sc.Remount, replica)
		}
		if due || remount || pod.Annotations[v1alpha1.AnnotationDigest] != sc.PodDigest(replica) || s.pullsDifferently(sc, pod, trouble) {
			sc.Outdated = append(sc.Outdated, replica)
		}
	}
	plan := workload.PlanPod(facts)
	if plan.Record != nil && !sc.Paused {
		switch err := s.record(ctx, facts.Claim, *plan.Record); {
		case apierrors.IsConflict(err):
			sc.Requeue(scope.AfterWrite)
			return nil
		case err != nil:
			return err
		}
	}
	if plan.Trouble != nil {
		sc.AddTrouble(replica, plan.Trouble)
		sc.Requeue(unprovenAgain)
	}
	switch {
	case plan.Remove:
		return s.RemovePod(ctx, sc, pod, "it has terminated ("+string(pod.Status.Phase)+")")
	case sc.LostSecret != "" && !facts.Hold && workload.CannotMount(pod, sc.LostSecret, s.Clock.Now()):
		return s.RemovePod(ctx, sc, pod, "it cannot start without Secret "+sc.LostSecret)
	case plan.Create:
		return s.createPod(ctx, sc, replica, plan)
	case plan.Release && !sc.Paused:
		return s.release(ctx, pod)
	}
	return nil
}

func (s *Runner) podFacts(ctx context.Context, sc *scope.Scope, replica string) (workload.PodFacts, error) {
	f := workload.PodFacts{Claim: sc.Claims[replica], Hold: sc.Paused || sc.Fatal}
	if f.Claim != nil {
		last, err := workload.ParseLastPod(f.Claim)
		if err != nil {
			return f, fmt.Errorf("%w. If no pod uses the volume, remove the annotation: kubectl annotate pvc %s %s- -n %s", err, f.Claim.Name, v1alpha1.AnnotationLastPod, f.Claim.Namespace)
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
	if f.Node, err = s.node(ctx, f); err != nil {
		return f, err
	}
	f.End = s.Ends.Of(f.Last.UID)
	return f, nil
}

// node is what counts about the node of the pod that is there, or of the one that vanished. What
// could prove the end of a pod, now or later, comes from the API server: a cache that fills anew may
// show an older boot, or a taint that was taken away.
func (s *Runner) node(ctx context.Context, f workload.PodFacts) (workload.NodeView, error) {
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

// foreignPod: a pod of the replica's name that is not this resource's. One of an
// earlier resource of the same name goes by itself, through garbage collection.
func (s *Runner) foreignPod(sc *scope.Scope, pod *corev1.Pod, owner *metav1.OwnerReference) error {
	if owner != nil && owner.Kind == sc.Server.Kind && owner.Name == sc.Server.Name {
		sc.Requeue(unprovenAgain)
		return nil
	}
	sc.AddProblem(scope.Problem{Reason: v1alpha1.ReasonNameTaken, Replica: pod.Name,
		Message: "a pod of that name exists and belongs to another owner. Delete it, or create the resource with another name"})
	sc.Requeue(scope.InputRecheck)
	return nil
}

// record writes down on the claim what is known of the pod that uses it.
func (s *Runner) record(ctx context.Context, claim *corev1.PersistentVolumeClaim, l workload.LastPod) error {
	before := claim.DeepCopy()
	if err := workload.SetLastPod(claim, l); err != nil {
		return fmt.Errorf("record the pod of PVC %s: %w", claim.Name, err)
	}
	// With the version that was read: an old view must never overwrite a newer record.
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	if err := s.Patch(ctx, claim, patch, client.FieldOwner(kube.FieldManager)); err != nil {
		return fmt.Errorf("record the pod of PVC %s: %w", claim.Name, err)
	}
	return nil
}

// createPod makes the pod, after the decision was made again on what the API server
// itself says of the claim: a cache may be behind, and two servers on one volume
// would destroy it. Create fails when a pod of that name is there.
func (s *Runner) createPod(ctx context.Context, sc *scope.Scope, replica string, planned workload.PodPlan) error {
	claim, err := s.claimOf(ctx, sc.Server.Namespace, replica)
	if err != nil {
		return err
	}
	facts := workload.PodFacts{Claim: claim}
	if claim != nil {
		if facts.Last, err = workload.ParseLastPod(claim); err != nil {
			return err
		}
	}
	if facts.Node, err = s.node(ctx, facts); err != nil {
		return err
	}
	facts.End = s.Ends.Of(facts.Last.UID)
	again := workload.PlanPod(facts)
	if !again.Create || again.Node != planned.Node {
		sc.Requeue(scope.AfterWrite)
		return nil
	}
	size := claim.Spec.Resources.Requests[corev1.ResourceStorage]
	pod := sc.Server.Pod(replica, desired.PodOptions{
		OperatorImage: s.Settings.OperatorImage, OperatorPullPolicy: s.Settings.OperatorPullPolicy,
		ConfigKey: configKey, ConfigDigest: sc.RestartDigest(replica), Node: again.Node, Restart: scope.RestartID(sc.Restart),
		WithoutSASecret: sc.LostSecret != "",
	})
	pod.Annotations[v1alpha1.AnnotationVolumeSize] = size.String()
	pod.Annotations[v1alpha1.AnnotationPullDigest] = s.pullDigest(sc)
	pod.Spec.SchedulingGates = []corev1.PodSchedulingGate{{Name: workload.Gate}}
	err = s.Create(ctx, pod, client.FieldOwner(kube.FieldManager))
	switch {
	case apierrors.IsAlreadyExists(err):
		sc.Requeue(scope.AfterWrite)
		return nil
	case kube.Rejected(err): // by the namespace's policy, a quota, or for a wrong field
		sc.AddProblem(scope.Problem{Reason: v1alpha1.ReasonInvalidSpec, Replica: replica, Message: "the API server rejects the pod: " + err.Error() + quotaRemedy(err)})
		sc.Requeue(scope.InputRecheck)
		return nil
	case err != nil:
		return fmt.Errorf("create pod %s: %w", replica, err)
	}
	sc.Pods[replica] = pod
	// When one of these writes is lost, the next pass makes it up from the pod that is there.
	switch err := s.record(ctx, claim, workload.LastPod{UID: pod.UID}); {
	case apierrors.IsConflict(err):
		sc.Requeue(scope.AfterWrite)
	case err != nil:
		return err
	default:
		if err := s.release(ctx, pod); err != nil {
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

// quotaRemedy says where to set what a ResourceQuota requires of every container.
func quotaRemedy(err error) string {
	if !strings.Contains(err.Error(), "failed quota") || !strings.Contains(err.Error(), "must specify") {
		return ""
	}
	return ". Set it in spec.resources, for example spec.resources.limits.cpu"
}

// release lets the scheduler have the pod.
func (s *Runner) release(ctx context.Context, pod *corev1.Pod) error {
	before := pod.DeepCopy()
	pod.Spec.SchedulingGates = slices.DeleteFunc(pod.Spec.SchedulingGates, func(g corev1.PodSchedulingGate) bool { return g.Name == workload.Gate })
	err := s.Patch(ctx, pod, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}), client.FieldOwner(kube.FieldManager))
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
		return fmt.Errorf("release pod %s to the scheduler: %w", pod.Name, err)
	}
	return nil
}

// RemovePod deletes exactly this pod.
func (s *Runner) RemovePod(ctx context.Context, sc *scope.Scope, pod *corev1.Pod, why string) error {
	uid := pod.UID
	err := s.Delete(ctx, pod, client.Preconditions{UID: &uid})
	if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsConflict(err) {
		return fmt.Errorf("delete pod %s: %w", pod.Name, err)
	}
	s.Event(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventPodReplaced, "Delete", "deleted pod %s to replace it: %s", pod.Name, why)
	sc.Requeue(scope.AfterWrite)
	return nil
}

// pullDigest names how a new pod pulls its images. Pods have it beside their digest, because a change of it
// restarts no server.
func (s *Runner) pullDigest(sc *scope.Scope) string {
	return desired.DigestOf([]any{sc.Server.Spec.ImagePullSecrets, sc.Server.Spec.ImagePullPolicy, s.Settings.OperatorImage, s.Settings.OperatorPullPolicy})
}

// pullsDifferently tells whether a pod runs nothing because an image cannot be pulled, and a new pod would pull it
// with other settings. It compares what pods were created from: admission may have changed the pod itself.
func (s *Runner) pullsDifferently(sc *scope.Scope, pod *corev1.Pod, trouble *workload.Trouble) bool {
	return trouble != nil && trouble.Reason == v1alpha1.ReasonImagePullFailed && !workload.Runs(pod) &&
		pod.Annotations[v1alpha1.AnnotationPullDigest] != s.pullDigest(sc)
}

// FirstStart tells whether a new server is left alone for now, although its pod is outdated.
func (s *Runner) FirstStart(sc *scope.Scope, pod *corev1.Pod) bool {
	left := workload.FirstStart(pod, s.Clock.Now())
	if left > 0 {
		sc.Waits = pod.Name + " is starting for the first time"
		sc.Requeue(left)
	}
	return left > 0
}
