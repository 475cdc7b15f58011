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
	// databaseVolumes holds the data volume and then the log volume, if there is one. scratch holds the others.
	databaseVolumes, scratchVolumes []volume
	// pod is nil unless a pod has a node.
	pod *corev1.Pod
}

// Find records in the scope which replicas have lost their volumes. A resource that has never run has none to lose.
func (k *Reconciler) Find(ctx context.Context, sc *scope.Scope) error {
	if !scope.Started(sc.Server) {
		return nil
	}

	var replicas []replica
	for _, name := range sc.Server.Replicas {
		r, err := k.readReplica(ctx, sc, name)
		if err != nil {
			return err
		}

		replicas = append(replicas, r)
	}

	copyLeft := slices.ContainsFunc(replicas, replica.mayHaveCopy)
	for _, r := range replicas {
		lost := r.findLoss(k.Clock.Now())
		k.annotateLoss(ctx, sc, r.databaseVolumes[0].claim, lost)

		switch {
		case r.isBeingCreated(), lost != nil && k.startsEmpty(sc, r, lost, copyLeft):
			sc.StartsEmpty = append(sc.StartsEmpty, r.name)
		case lost != nil:
			sc.Lost[r.name] = lost
			sc.Requeue(scope.InputRecheck)
		}

		k.replaceScratch(ctx, sc, r)
	}

	return nil
}

// startsEmpty reports whether a replica that has lost its copy gets empty volumes now. If not, it may
// record the cause in lost.
func (k *Reconciler) startsEmpty(sc *scope.Scope, r replica, lost *scope.LostVolume, copyLeft bool) bool {
	was := replicaStatus(sc, r.name)
	switch {
	case sc.Server.Instance != nil:
		reportInstanceLoss(sc, lost)
		return false
	case !r.isCleared() || (!copyLeft && !r.witness):
		return false
	case was.Connected:
		lost.Next = "It gets a new volume when its previous server has stopped: the primary is still connected to it"
		return false
	}

	// The status has neither a volume nor a message of a replica that was just added.
	if !sc.Paused && !sc.Fatal && (was.Volume != nil || was.Message != "") {
		k.Event(sc.Resource, corev1.EventTypeWarning, v1alpha1.EventVolumeReplaced, "Create",
			"%s has lost its volume, and gets an empty one that is seeded from the primary", r.name)
	}

	return true
}

func (k *Reconciler) readReplica(ctx context.Context, sc *scope.Scope, name string) (replica, error) {
	r := replica{name: name}
	if g := sc.Server.Group; g != nil {
		i := slices.Index(g.ReplicaNames(), name)
		r.witness = i >= 0 && g.Replicas()[i].AvailabilityMode == v1alpha1.ConfigurationOnly
	}

	pod := &corev1.Pod{}
	switch err := k.Read(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: name}, pod); {
	case client.IgnoreNotFound(err) != nil:
		return r, fmt.Errorf("read pod %s: %w", name, err)
	case err == nil && pod.Spec.NodeName != "" && metav1.IsControlledBy(pod, sc.Resource):
		r.pod = pod
	}

	placed := r.pod != nil && k.nodeExists(ctx, r.pod.Spec.NodeName)
	for _, want := range sc.Server.Volumes(name) {
		v := volume{kind: want.Kind, name: want.Kind.ClaimName(name), claim: &corev1.PersistentVolumeClaim{}}
		switch err := k.Read(ctx, client.ObjectKey{Namespace: sc.Server.Namespace, Name: v.name}, v.claim); {
		case apierrors.IsNotFound(err):
			v.claim = nil
		case err != nil:
			return r, fmt.Errorf("read PVC %s: %w", v.name, err)
		}

		v.loss = kubestore.ClaimLoss(v.claim)
		if v.loss == ag.VolumePresent && !placed {
			v.node = k.findGoneNode(ctx, v.claim)
			if v.node != "" {
				v.loss = ag.VolumeNodeGone
			}
		}

		if v.kind == v1alpha1.VolumeData || v.kind == v1alpha1.VolumeLog {
			r.databaseVolumes = append(r.databaseVolumes, v)
		} else {
			r.scratchVolumes = append(r.scratchVolumes, v)
		}
	}

	return r, nil
}

// findLoss returns what the replica has lost, or nil.
func (r replica) findLoss(now time.Time) *scope.LostVolume {
	i := slices.IndexFunc(r.databaseVolumes, func(v volume) bool { return v.loss != ag.VolumePresent })
	if i < 0 || r.isBeingCreated() {
		return nil
	}

	l := &scope.LostVolume{LostVolume: r.databaseVolumes[i].describeLoss(r.databaseVolumes[0].claim, now), Pod: r.pod}
	for _, v := range r.databaseVolumes {
		if v.claim != nil && v.claim.DeletionTimestamp == nil {
			l.Remains = append(l.Remains, v.claim)
		}
	}

	return l
}

// describeLoss describes the volume's loss. Its time continues that in the annotation of noted, which may be nil,
// for the same cause.
func (v volume) describeLoss(noted *corev1.PersistentVolumeClaim, now time.Time) v1alpha1.LostVolume {
	l := v1alpha1.LostVolume{
		Claim: v.name,
		Cause: string(v.loss),
		Node:  v.node,
		Since: metav1.NewTime(now.UTC().Truncate(time.Second)),
	}
	if noted != nil {
		if was := v1alpha1.ParseLostVolume(noted.Annotations); was != nil &&
			was.Claim == l.Claim &&
			was.Cause == l.Cause &&
			was.Node == l.Node {
			l.Since = was.Since
		}
	}

	return l
}

// isBeingCreated reports whether only the log PVC is missing beside a new data volume. No pod has used
// that, so there was no log.
func (r replica) isBeingCreated() bool {
	data := r.databaseVolumes[0]

	return len(r.databaseVolumes) > 1 && r.databaseVolumes[1].claim == nil && data.loss == ag.VolumePresent && r.pod == nil &&
		data.claim.Annotations[v1alpha1.AnnotationLastPod] == "" &&
		v1alpha1.ParseLostVolume(data.claim.Annotations) == nil
}

// isCleared reports whether nothing of the old copy is left: no PVC, and no pod that could still run on its volumes.
func (r replica) isCleared() bool {
	return r.pod == nil && !slices.ContainsFunc(r.databaseVolumes, func(v volume) bool { return v.claim != nil })
}

// mayHaveCopy reports whether other replicas could be seeded from this one, now or when its node is back.
func (r replica) mayHaveCopy() bool {
	gone := slices.ContainsFunc(r.databaseVolumes, func(v volume) bool {
		return v.loss != ag.VolumePresent && v.loss != ag.VolumeNodeGone
	})

	return !r.witness && (!gone || (r.pod != nil && r.pod.DeletionTimestamp == nil))
}

// annotateLoss keeps the annotation of a PVC equal to lost, which may be nil. The engine and the plugin read it, and it lets
// the time of the loss survive a restart of the operator.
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
	if g := sc.Server.Group; g != nil {
		for _, r := range g.Status.ReplicaStatuses {
			if r.Name == name {
				return r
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
