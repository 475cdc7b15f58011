package phases

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/podstate"
)

// inspectPod adds a replica's pod to the scope, and records whether its node is down, why it does not run, and whether
// it is outdated. It also releases the removed volumes that the pod does not mount.
func (r *Runner) inspectPod(
	ctx context.Context,
	sc *scope.Scope,
	replica string,
	pod *corev1.Pod,
	node workload.NodeView,
) error {
	sc.Pods[replica] = pod
	if node.Exists && !node.Ready && !node.OutOfService {
		sc.NodesDown = append(sc.NodesDown, pod.Spec.NodeName)
	}

	if node.Exists && !node.Ready {
		podstate.MarkNodeNotReady(pod)
	}

	r.inspectSidecars(sc, pod)

	trouble := workload.Diagnose(pod)
	r.reportTrouble(ctx, sc, pod, trouble)

	restartRequested := sc.RestartRefused == nil && scope.RestartDue(sc.Restart, pod)
	if restartRequested {
		sc.PendingRestarts = append(sc.PendingRestarts, replica)
	}

	if err := r.releaseUnmounted(ctx, sc, pod); err != nil {
		return err
	}

	needsRemount := r.needsRemount(sc, pod)
	if needsRemount {
		sc.Remount = append(sc.Remount, replica)
	}

	hasOldToken := workload.HasTokenOfEarlierAccount(pod, sc.Account, r.Clock.Now())
	if hasOldToken {
		sc.OldTokens = append(sc.OldTokens, replica)
	}

	// Each of these cases is a reason to replace the pod. A pod in Releasing holds a PVC that is being deleted.
	switch {
	case restartRequested,
		needsRemount,
		hasOldToken,
		sc.TimingOutdated(pod),
		sc.LacksForcedEncryption(pod),
		slices.Contains(sc.Releasing, replica),
		sc.DigestOutdated(pod),
		r.newPodMayFixPull(sc, pod, trouble):
		sc.Outdated = append(sc.Outdated, replica)
	}

	return nil
}

// reportTrouble records why a pod does not run, with what the PVCs and the spec add to that. trouble may be nil.
func (r *Runner) reportTrouble(ctx context.Context, sc *scope.Scope, pod *corev1.Pod, trouble *diagnosis.Finding) {
	isBeingRetried := trouble == nil
	if isBeingRetried {
		if trouble = workload.DiagnoseRetry(pod, r.Clock.Now()); trouble == nil {
			return
		}
	}

	// No event announces that a retried start has got further, or that the trouble has lasted long enough for Stalled.
	sc.Requeue(workload.RetryTime)

	switch trouble.Reason {
	case v1alpha1.ReasonVolumePending:
		var claims []*corev1.PersistentVolumeClaim
		for _, volume := range sc.Server.Volumes(pod.Name) {
			claims = append(claims, sc.Claim(pod.Name, volume.Kind))
		}

		isMissing := func(class string) bool {
			missing, _ := r.isClassMissing(ctx, class) // Without an answer, the message is only less exact.
			return missing
		}

		trouble = cmp.Or(workload.DiagnoseClaims(claims, isMissing), trouble)
	case v1alpha1.ReasonUnschedulable:
		trouble = cmp.Or(workload.DiagnoseScheduling(pod, r.podsWithDatabases(ctx, sc)), trouble)
	case v1alpha1.ReasonServerDoesNotStart:
		given, _ := resourcesGivenTo(sc, pod)
		trouble = cmp.Or(workload.DiagnoseLoweredMemory(pod, given), blameSetting(sc, *trouble))
	}

	known := len(sc.Problems)
	if sc.AddTrouble(pod.Name, trouble); len(sc.Problems) > known {
		sc.Problems[known].IsBeingRetried = isBeingRetried
	}
}

// podsWithDatabases returns the cached pods of a group's replicas. A witness is left out, because it needs less.
func (r *Runner) podsWithDatabases(ctx context.Context, sc *scope.Scope) (pods []corev1.Pod) {
	group := sc.Server.Group
	if group == nil {
		return nil
	}

	for i, name := range group.ReplicaNames() {
		var pod corev1.Pod

		isWitness := group.Replicas()[i].AvailabilityMode == v1alpha1.ConfigurationOnly
		if !isWitness && r.Get(ctx, client.ObjectKey{Namespace: group.Namespace, Name: name}, &pod) == nil {
			pods = append(pods, pod)
		}
	}

	return pods
}

// blameSetting names spec.mssqlConf as the cause of a failed start, if SQL Server's error has one of its settings.
func blameSetting(sc *scope.Scope, trouble diagnosis.Finding) *diagnosis.Finding {
	settings, _ := config.UsableSettings(sc.Server.Spec.MSSQLConf)

	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if strings.Contains(strings.ToLower(trouble.Error), strings.ToLower(name)) {
			trouble.Sentence = "SQL Server does not start with " + name + " of spec.mssqlConf"
			trouble.Steps = []advice.Step{
				advice.Do("Correct spec.mssqlConf, or take the change back", sc.EditCommand()),
			}

			break
		}
	}

	return &trouble
}

// needsRemount reports whether the pod must restart to finish the expansion of a volume. Some file systems grow only
// when they are mounted again. If it is too early to tell, it asks for another pass.
func (r *Runner) needsRemount(sc *scope.Scope, pod *corev1.Pod) bool {
	return slices.ContainsFunc(v1alpha1.VolumeKinds(), func(kind v1alpha1.VolumeKind) bool {
		remount, recheckAfter := workload.NeedsRemount(sc.Claim(pod.Name, kind), pod, r.Clock.Now())
		sc.Requeue(recheckAfter)

		return remount
	})
}

// podFacts reads what package workload needs to plan a replica's pod: the pod, the record of the last pod on the data
// PVC, and the state of the nodes.
func (r *Runner) podFacts(ctx context.Context, sc *scope.Scope, replica string) (workload.PodFacts, error) {
	facts := workload.PodFacts{
		Claim:         sc.Claims[replica],
		MustNotCreate: sc.Paused || !sc.CanCreatePod(replica) || sc.Lost[replica] != nil,
	}
	if facts.Claim != nil {
		last, err := workload.ParseLastPod(facts.Claim)
		if err != nil {
			return facts, fmt.Errorf("%w. If no pod uses the volume, remove the annotation: %s",
				err,
				advice.On(facts.Claim.Namespace, "pvc", facts.Claim.Name).RemoveAnnotation(v1alpha1.AnnotationLastPod))
		}

		facts.LastPod = last
	}

	pod := &corev1.Pod{}
	err := r.Read(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: replica}, pod)
	switch {
	case err == nil:
		facts.Pod = pod
	case !apierrors.IsNotFound(err):
		return facts, fmt.Errorf("read pod %s: %w", replica, err)
	}

	err = r.addNodeFacts(ctx, &facts)

	return facts, err
}

// addNodeFacts adds to facts how the replica's last pod ended, and the state of that pod's node. If the replica needs a
// new pod, it also lists the nodes to avoid: those that may still have the volume mounted.
func (r *Runner) addNodeFacts(ctx context.Context, facts *workload.PodFacts) error {
	facts.End = r.Ends.Of(facts.LastPod.UID)

	var err error
	if facts.Node, err = r.readNodeOfPod(ctx, *facts); err != nil {
		return err
	}

	if facts.Pod != nil || facts.Claim == nil {
		return nil
	}

	mounts, parseErr := workload.ParseMounts(facts.Claim)
	for _, mount := range mounts {
		node, err := readNode(ctx, r.Live, mount.Node)
		if err != nil {
			return err
		}

		if mount.Stale(node) {
			facts.NodesWithStaleMount = append(facts.NodesWithStaleMount, mount.Node)
		}
	}

	return parseErr
}

// readNodeOfPod returns the state of the node that runs the replica's pod, or that ran its last one. It reads the cache
// first. If that state could serve as proof that the pod has stopped, it reads the node again from the API server,
// because a stale cache may show an older boot ID or a removed taint.
func (r *Runner) readNodeOfPod(ctx context.Context, facts workload.PodFacts) (workload.NodeView, error) {
	name := facts.LastPod.Node
	if facts.Pod != nil {
		name = facts.Pod.Spec.NodeName
	}

	if name == "" {
		return workload.NodeView{}, nil
	}

	cached, err := readNode(ctx, r.Client, name)
	if err != nil || !cached.Exists || !cached.CouldProveStop(facts) {
		return cached, err
	}

	return readNode(ctx, r.Live, name)
}

// readNode returns the state of a node. The result is the zero value if the node does not exist.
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
