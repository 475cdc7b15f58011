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

// Find records in the scope which replicas have lost their volumes. A resource that has never run has none to lose.
func (k *Reconciler) Find(ctx context.Context, sc *scope.Scope) error {
	if !scope.HasStarted(sc.Server) {
		return nil
	}

	var replicas []replica
	for _, name := range sc.Server.Replicas {
		current, err := k.readReplica(ctx, sc, name)
		if err != nil {
			return err
		}

		replicas = append(replicas, current)
	}

	anyCopyLeft := slices.ContainsFunc(replicas, replica.mayHaveCopy)
	for _, current := range replicas {
		lost := current.findLoss(k.Clock.Now())
		k.annotateLoss(ctx, sc, current.databaseVolumes[0].claim, lost)

		switch {
		case current.isBeingCreated(), lost != nil && k.startsEmpty(sc, current, lost, anyCopyLeft):
			sc.StartsEmpty = append(sc.StartsEmpty, current.name)
		case lost != nil:
			sc.Lost[current.name] = lost
			sc.Requeue(scope.InputRecheck)
		}

		k.replaceScratch(ctx, sc, current)
	}

	return nil
}

// startsEmpty reports whether a replica that has lost its copy gets empty volumes now, and records an event if so. If
// not, it may record the cause in lost. anyCopyLeft says whether there is a replica to seed from.
func (k *Reconciler) startsEmpty(sc *scope.Scope, affected replica, lost *scope.LostVolume, anyCopyLeft bool) bool {
	if sc.Server.Instance != nil {
		reportInstanceLoss(sc, lost)
		return false
	}

	canBeRebuilt := anyCopyLeft || affected.witness // a witness has no databases to seed
	if !affected.isCleared() || !canBeRebuilt {
		return false
	}

	status := replicaStatus(sc, affected.name)
	if status.Connected {
		lost.Next = "It gets a new volume when its previous server has stopped: the primary is still connected to it"
		return false
	}

	// A replica that was just added has lost nothing. The status has neither a volume nor a message for it.
	isNewReplica := status.Volume == nil && status.Message == ""
	if !sc.Paused && !sc.Fatal && !isNewReplica {
		k.Event(sc.Resource, corev1.EventTypeWarning, v1alpha1.EventVolumeReplaced, "Create",
			"%s has lost its volume, and gets an empty one that is seeded from the primary", affected.name)
	}

	return true
}

// readReplica reads a replica's pod and PVCs, and determines for each volume whether it is lost.
func (k *Reconciler) readReplica(ctx context.Context, sc *scope.Scope, name string) (replica, error) {
	result := replica{name: name}
	if group := sc.Server.Group; group != nil {
		i := slices.Index(group.ReplicaNames(), name)
		result.witness = i >= 0 && group.Replicas()[i].AvailabilityMode == v1alpha1.ConfigurationOnly
	}

	pod := &corev1.Pod{}
	switch err := k.Read(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: name}, pod); {
	case client.IgnoreNotFound(err) != nil:
		return result, fmt.Errorf("read pod %s: %w", name, err)
	case err == nil && pod.Spec.NodeName != "" && metav1.IsControlledBy(pod, sc.Resource):
		result.pod = pod
	}

	// If the pod's node exists, no volume can be local to a node that is gone.
	podNodeExists := result.pod != nil && k.nodeExists(ctx, result.pod.Spec.NodeName)

	for _, want := range sc.Server.Volumes(name) {
		found := volume{kind: want.Kind, name: want.Kind.ClaimName(name), claim: &corev1.PersistentVolumeClaim{}}
		switch err := k.Read(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: found.name}, found.claim); {
		case apierrors.IsNotFound(err):
			found.claim = nil
		case err != nil:
			return result, fmt.Errorf("read PVC %s: %w", found.name, err)
		}

		found.loss = kubestore.ClaimLoss(found.claim)
		if found.loss == ag.VolumePresent && !podNodeExists {
			found.node = k.findGoneNode(ctx, found.claim)
			if found.node != "" {
				found.loss = ag.VolumeNodeGone
			}
		}

		if found.kind == v1alpha1.VolumeData || found.kind == v1alpha1.VolumeLog {
			result.databaseVolumes = append(result.databaseVolumes, found)
		} else {
			result.scratchVolumes = append(result.scratchVolumes, found)
		}
	}

	return result, nil
}

// findLoss describes the first of the data and log volumes that is lost, with the PVCs of those two that still exist.
// It returns nil if neither is lost.
func (r replica) findLoss(now time.Time) *scope.LostVolume {
	i := slices.IndexFunc(r.databaseVolumes, func(v volume) bool { return v.loss != ag.VolumePresent })
	if i < 0 || r.isBeingCreated() {
		return nil
	}

	lost := &scope.LostVolume{
		LostVolume: r.databaseVolumes[i].describeLoss(r.databaseVolumes[0].claim, now),
		Pod:        r.pod,
	}
	for _, v := range r.databaseVolumes {
		if v.claim != nil && v.claim.DeletionTimestamp == nil {
			lost.Remains = append(lost.Remains, v.claim)
		}
	}

	return lost
}

// describeLoss describes the volume's loss. If the PVC annotated, which may be nil, already records the same loss, the
// result keeps the time of that record.
func (v volume) describeLoss(annotated *corev1.PersistentVolumeClaim, now time.Time) v1alpha1.LostVolume {
	loss := v1alpha1.LostVolume{
		Claim: v.name,
		Cause: string(v.loss),
		Node:  v.node,
		Since: metav1.NewTime(now.UTC().Truncate(time.Second)),
	}
	if annotated == nil {
		return loss
	}

	recorded := v1alpha1.ParseLostVolume(annotated.Annotations)
	if recorded == nil {
		return loss
	}

	if recorded.Claim == loss.Claim && recorded.Cause == loss.Cause && recorded.Node == loss.Node {
		loss.Since = recorded.Since
	}

	return loss
}

// isBeingCreated reports whether only the log PVC is missing beside a new data volume. No pod has used that volume, so
// there was no log to lose.
func (r replica) isBeingCreated() bool {
	data := r.databaseVolumes[0]

	logClaimMissing := len(r.databaseVolumes) > 1 && r.databaseVolumes[1].claim == nil
	if !logClaimMissing || data.loss != ag.VolumePresent || r.pod != nil {
		return false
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

// annotateLoss keeps the annotation of a PVC equal to lost, which may be nil. The engine and the plugin read it, and it
// lets the time of the loss survive a restart of the operator.
func (k *Reconciler) annotateLoss(
	ctx context.Context,
	sc *scope.Scope,
	claim *corev1.PersistentVolumeClaim,
	lost *scope.LostVolume,
) {
	if claim == nil || claim.DeletionTimestamp != nil {
		return
	}

	before := claim.DeepCopy()
	delete(claim.Annotations, v1alpha1.AnnotationLost)

	if lost != nil {
		text, _ := json.Marshal(lost.LostVolume) // strings and a time always marshal
		metav1.SetMetaDataAnnotation(&claim.ObjectMeta, v1alpha1.AnnotationLost, string(text))
	}

	k.WriteMetadata(ctx, sc, "PVC", before, claim)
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
func reportInstanceLoss(sc *scope.Scope, lost *scope.LostVolume) {
	lost.Blocked = true
	lost.Next = "The operator does not start the instance on an empty volume. " + scope.RestoreAdvice(sc.Server)
	if lost.Pod != nil && lost.Pod.DeletionTimestamp == nil && lost.Loss() != ag.VolumeNodeGone {
		lost.Next = "The server loses its data when its pod stops, so the operator keeps that pod. " +
			"Back up the databases now. " +
			"More: " + advice.Explain(v1alpha1.ReasonVolumeLost)
	}

	sc.AddProblem(scope.Problem{Reason: v1alpha1.ReasonVolumeLost, Message: lost.Message()})
}
