package lostvolumes

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/adapters/kubestore"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Reconciler finds and replaces lost volumes. It is safe for concurrent use on different resources.
type Reconciler struct {
	*kube.Client
	// forbiddenAt maps a namespace to the time at which the API server last refused to delete a PVC there.
	forbiddenAt sync.Map
}

// volume is one volume that a replica should have.
type volume struct {
	kind v1alpha1.VolumeKind
	name string
	// claim is nil if the PVC does not exist.
	claim *corev1.PersistentVolumeClaim
	loss  ag.VolumeLoss
	// node is set for the loss NodeGone.
	node string
}

// replica is what Kubernetes has of one replica.
type replica struct {
	name    string
	witness bool
	// databaseVolumes holds the data volume and then the log volume, if there is one. Together they are the replica's
	// copy of the databases. scratchVolumes holds the volumes for tempdb and for backups.
	databaseVolumes, scratchVolumes []volume
	// pod is nil unless the replica has a pod that is scheduled to a node.
	pod *corev1.Pod
}

// Find records in the scope which replicas have lost their data or log volume, and which may start on empty ones. It
// also replaces lost tempdb and backup volumes. A resource that has never run has nothing to lose.
func (r *Reconciler) Find(ctx context.Context, sc *scope.Scope) error {
	if !scope.HasStarted(sc.Server) {
		return nil
	}

	var replicas []replica
	for _, name := range sc.Server.Replicas {
		current, err := r.readReplica(ctx, sc, name)
		if err != nil {
			return err
		}

		replicas = append(replicas, current)
	}

	anyCopyLeft := slices.ContainsFunc(replicas, replica.mayHaveCopy)
	for _, current := range replicas {
		lost := current.findLoss(r.dateOfNewLoss(sc))
		dataClaim := current.databaseVolumes[0].claim
		r.annotateLoss(ctx, sc, dataClaim, lost)

		startsEmpty := current.isBeingCreated()
		if !startsEmpty && lost != nil {
			startsEmpty = r.decideEmptyStart(sc, current, lost, anyCopyLeft)
		}

		switch {
		case startsEmpty:
			sc.StartsEmpty = append(sc.StartsEmpty, current.name)
		case lost != nil:
			sc.Lost[current.name] = lost
			sc.Requeue(scope.InputRecheck)
		}

		r.replaceScratch(ctx, sc, current)
	}

	return nil
}

// dateOfNewLoss returns the time for a loss that no PVC records yet. A hibernation records none, so that a node's grace
// period begins at waking. Meanwhile the time must not advance, or each pass would write the status.
func (r *Reconciler) dateOfNewLoss(sc *scope.Scope) time.Time {
	if hibernation := sc.Server.Status().Hibernation; sc.Lifecycle.KeepsServersDown() && hibernation != nil {
		return hibernation.Since.Time
	}

	return r.Clock.Now()
}

// decideEmptyStart reports whether a replica that has lost its databases may get empty volumes now, and records an
// event if so. That requires that its old pod and PVCs are gone, and that a replica is left to seed from (anyCopyLeft).
// A standalone instance never may. Advice for the user goes into loss.
func (r *Reconciler) decideEmptyStart(
	sc *scope.Scope,
	affected replica,
	loss *scope.LostVolume,
	anyCopyLeft bool,
) bool {
	if sc.Server.Instance != nil {
		reportInstanceLoss(sc, affected, loss)
		return false
	}

	canBeRebuilt := anyCopyLeft || affected.witness // a witness has no databases to seed
	if !affected.isCleared() || !canBeRebuilt {
		return false
	}

	status := replicaStatus(sc, affected.name)
	if status.Connected {
		loss.Next = "It gets a new volume when its previous server has stopped: the primary is still connected to it"
		return false
	}

	// A replica that was just added has lost nothing. The status has neither a volume nor a message for it.
	isNewReplica := status.Volume == nil && status.Message == ""
	if !sc.Paused && !sc.BlocksPodCreation && !isNewReplica {
		eventType, cause := describeEmptyStart(status)
		r.RecordEvent(sc.Resource, eventType, v1alpha1.EventVolumeReplaced, "Create",
			"%s %s, and gets an empty one that is seeded from the primary", affected.name, cause)
	}

	return true
}

// readReplica reads a replica's pod and PVCs, and determines for each volume whether it is lost.
func (r *Reconciler) readReplica(ctx context.Context, sc *scope.Scope, name string) (replica, error) {
	result := replica{name: name}
	if group := sc.Server.Group; group != nil {
		i := slices.Index(group.ReplicaNames(), name)
		result.witness = i >= 0 && group.Replicas()[i].AvailabilityMode == v1alpha1.ConfigurationOnly
	}

	pod := &corev1.Pod{}
	switch err := r.Read(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: name}, pod); {
	case client.IgnoreNotFound(err) != nil:
		return result, fmt.Errorf("read pod %s: %w", name, err)
	case err == nil && pod.Spec.NodeName != "" && metav1.IsControlledBy(pod, sc.Resource):
		result.pod = pod
	}

	// If the pod's node exists, no volume can be local to a node that is gone.
	podNodeExists := result.pod != nil && r.cacheMayHaveNode(ctx, result.pod.Spec.NodeName)

	for _, want := range sc.Server.Volumes(name) {
		found, err := r.readVolume(ctx, sc, name, want.Kind, podNodeExists)
		if err != nil {
			return result, err
		}

		if found.kind == v1alpha1.VolumeData || found.kind == v1alpha1.VolumeLog {
			result.databaseVolumes = append(result.databaseVolumes, found)
		} else {
			result.scratchVolumes = append(result.scratchVolumes, found)
		}
	}

	return result, nil
}

// readVolume reads the PVC of one of a replica's volumes, and determines whether that volume is lost. A volume also
// counts as lost if it is local to a deleted node, which is impossible while the node of the replica's pod exists.
func (r *Reconciler) readVolume(
	ctx context.Context,
	sc *scope.Scope,
	replicaName string,
	kind v1alpha1.VolumeKind,
	podNodeExists bool,
) (volume, error) {
	found := volume{kind: kind, name: kind.ClaimName(replicaName), claim: &corev1.PersistentVolumeClaim{}}
	switch err := r.Read(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: found.name}, found.claim); {
	case apierrors.IsNotFound(err):
		found.claim = nil
	case err != nil:
		return volume{}, fmt.Errorf("read PVC %s: %w", found.name, err)
	}

	found.loss = kubestore.ClaimLoss(found.claim)
	if found.loss == ag.VolumePresent && !podNodeExists {
		found.node = r.findGoneNode(ctx, found.claim)
		if found.node != "" {
			found.loss = ag.VolumeNodeGone
		}
	}

	return found, nil
}

// findLoss describes the first of the data and log volumes that is lost, with the PVCs of those two that still exist.
// It returns nil if neither is lost.
func (r replica) findLoss(now time.Time) *scope.LostVolume {
	i := slices.IndexFunc(r.databaseVolumes, func(v volume) bool { return v.loss != ag.VolumePresent })
	if i < 0 || r.isBeingCreated() {
		return nil
	}

	dataClaim := r.databaseVolumes[0].claim

	lost := &scope.LostVolume{
		LostVolume: r.databaseVolumes[i].describeLoss(dataClaim, now),
		Pod:        r.pod,
	}
	for _, v := range r.databaseVolumes {
		if v.claim != nil && v.claim.DeletionTimestamp == nil {
			lost.Remains = append(lost.Remains, v.claim)
		}
	}

	return lost
}

// describeLoss returns the status entry for this lost volume. The loss dates from now, unless an annotation of
// recordingClaim already records the same loss with an earlier time. recordingClaim may be nil.
func (v volume) describeLoss(recordingClaim *corev1.PersistentVolumeClaim, now time.Time) v1alpha1.LostVolume {
	loss := v1alpha1.LostVolume{
		Claim: v.name,
		Cause: string(v.loss),
		Node:  v.node,
		Since: metav1.NewTime(now.UTC().Truncate(time.Second)),
	}
	if recordingClaim == nil {
		return loss
	}

	recorded := v1alpha1.ParseLostVolume(recordingClaim.Annotations)
	if recorded == nil {
		return loss
	}

	if recorded.Claim == loss.Claim && recorded.Cause == loss.Cause && recorded.Node == loss.Node {
		loss.Since = recorded.Since
	}

	return loss
}

// isBeingCreated reports whether the replica's log PVC is missing only because it has not been created yet. That is so
// if no pod has ever used the data volume, or a person has given up its server, so there is no log to lose.
func (r replica) isBeingCreated() bool {
	data := r.databaseVolumes[0]

	logClaimMissing := len(r.databaseVolumes) > 1 && r.databaseVolumes[1].claim == nil
	if !logClaimMissing || data.loss != ag.VolumePresent || r.pod != nil {
		return false
	}

	if record, found := serverRecordOf(data.claim); found && record.GivenUp {
		return true
	}

	neverUsed := data.claim.Annotations[v1alpha1.AnnotationLastPod] == ""

	return neverUsed && v1alpha1.ParseLostVolume(data.claim.Annotations) == nil
}

// isCleared reports whether nothing of the old copy is left: no PVC, and no pod that could still run on its volumes.
func (r replica) isCleared() bool {
	return r.pod == nil && !slices.ContainsFunc(r.databaseVolumes, func(v volume) bool { return v.claim != nil })
}

// mayHaveCopy reports whether other replicas could be seeded from this one, now or when its node is back.
func (r replica) mayHaveCopy() bool {
	lostForGood := slices.ContainsFunc(r.databaseVolumes, func(v volume) bool {
		return v.loss != ag.VolumePresent && v.loss != ag.VolumeNodeGone
	})
	// A pod keeps its volumes until it stops, even if their PVCs are being deleted.
	podRemains := r.pod != nil && r.pod.DeletionTimestamp == nil

	return !r.witness && (!lostForGood || podRemains)
}

// annotateLoss records a lost volume in an annotation of a PVC, or removes the annotation if loss is nil. The engine
// and the plugin read it, and it lets the time of the loss survive a restart of the operator.
func (r *Reconciler) annotateLoss(
	ctx context.Context,
	sc *scope.Scope,
	claim *corev1.PersistentVolumeClaim,
	loss *scope.LostVolume,
) {
	if claim == nil || claim.DeletionTimestamp != nil {
		return
	}

	before := claim.DeepCopy()
	delete(claim.Annotations, v1alpha1.AnnotationLost)

	if loss != nil {
		text, _ := json.Marshal(loss.LostVolume) // strings and a time always marshal
		metav1.SetMetaDataAnnotation(&claim.ObjectMeta, v1alpha1.AnnotationLost, string(text))
	}

	r.WriteMetadata(ctx, sc, "PVC", before, claim)
}

// replicaStatus returns what the group's status says of a replica.
func replicaStatus(sc *scope.Scope, name string) v1alpha1.ReplicaStatus {
	if group := sc.Server.Group; group != nil {
		for _, status := range group.Status.ReplicaStatuses {
			if status.Name == name {
				return status
			}
		}
	}

	return v1alpha1.ReplicaStatus{}
}

// reportInstanceLoss reports the loss of a standalone instance, which has no other copy and never gets an empty volume.
func reportInstanceLoss(sc *scope.Scope, affected replica, lost *scope.LostVolume) {
	lost.Blocked = true
	lost.Next = "The operator does not start the instance on an empty volume"
	lost.Steps = scope.RestoreSteps(sc.Server)

	if len(sc.RetainedVolumes) > 0 {
		lost.Steps = []advice.Step{takeBackStep(sc), scope.RestoreStep(sc.Server)}
	}

	if lost.Pod != nil && lost.Pod.DeletionTimestamp == nil && lost.Loss() != ag.VolumeNodeGone {
		lost.Next = "The server loses that volume when its pod stops, so the operator keeps the pod"
		lost.Steps = rescueSteps(sc, affected)
	}

	sc.AddProblem(scope.ProblemOf(v1alpha1.ReasonVolumeLost, "", lost.Explanation()))
}

// rescueSteps save the data of an instance whose pod still has the volume. A new backup policy would not reach that
// pod any more.
func rescueSteps(sc *scope.Scope, affected replica) (steps []advice.Step) {
	for _, v := range affected.databaseVolumes {
		if v.loss == ag.VolumeDeleting {
			steps = append(steps, advice.Do("Make sure that the data outlives the PVC, so that you can bind it again",
				advice.RetainVolume(v.claim.Spec.VolumeName)))
		}
	}

	backUp := advice.Do("Back up the databases yourself now, and copy the files out of the pod", "")
	if sc.Server.Spec.Backup.Managed() {
		backUp = advice.Do("Back up the databases now", advice.For(sc.Server.Namespace, sc.Server.Name).BackUp())
	}

	return append(steps, backUp,
		advice.Then("Follow \"No copy is left\" in docs/tasks/rebuild-a-replica.md", ""))
}

// describeEmptyStart returns the type of the event for a replica that gets an empty volume, and why it gets one.
func describeEmptyStart(status v1alpha1.ReplicaStatus) (eventType, cause string) {
	if events.IsForRebuild(status.Fence) {
		return corev1.EventTypeNormal, "has given up its volume for a reinit"
	}

	return corev1.EventTypeWarning, "has lost its volume"
}
