package phases

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/infra/kube"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/disks"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/scope"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/events"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

// resizeRecheck is how often a growing volume is polled, in addition to the watch on its PVC.
const resizeRecheck = 15 * time.Second

// phaseStorage creates and expands the PVCs. It runs before everything that needs a server, so that a full volume can
// grow while nothing else works.
func (r *Runner) phaseStorage(ctx context.Context, sc *scope.Scope) error {
	errs := []error{r.findRemovedVolumes(ctx, sc)}

	// All PVCs are read first, because the size of a new PVC depends on those of the other replicas.
	volumes, readErrs := r.readAllClaims(ctx, sc)
	errs = append(errs, readErrs...)

	// A failed write concerns only its own volume. After a failed read, it is unknown what a pod must mount.
	sc.BlocksPodCreation = sc.BlocksPodCreation || errors.Join(errs...) != nil

	for _, volume := range volumes {
		err := r.reconcileClaim(ctx, sc, volume.replica, volume.Volume)
		if kube.IsRejected(err) {
			rejection, _ := diagnosis.ExplainRejection(server.Of(sc.Resource), "a PVC", err.Error())
			sc.AddProblem(scope.ProblemOf(v1alpha1.ReasonInvalidSpec, volume.replica, rejection))
			sc.Requeue(scope.InputRecheck)

			continue
		}

		errs = append(errs, err)
	}

	return errors.Join(errs...)
}

// readAllClaims reads the PVCs of all replicas into the scope, and returns the volumes that the spec asks for. A volume
// whose PVC does not exist is included. One whose PVC cannot be read is left out, and adds an error.
func (r *Runner) readAllClaims(ctx context.Context, sc *scope.Scope) (volumes []replicaVolume, errs []error) {
	for _, replica := range sc.Server.Replicas {
		for _, volume := range sc.Server.Volumes(replica) {
			key := client.ObjectKey{Namespace: sc.Server.Namespace, Name: volume.Kind.ClaimName(replica)}

			claim := &corev1.PersistentVolumeClaim{}
			switch err := r.Read(ctx, key, claim); {
			case err == nil:
				sc.SetClaim(replica, volume.Kind, claim)
			case !apierrors.IsNotFound(err):
				errs = append(errs, fmt.Errorf("read PVC %s: %w", key.Name, err))
				continue
			}

			volumes = append(volumes, replicaVolume{replica: replica, Volume: volume})
		}
	}

	return volumes, errs
}

// replicaVolume is one volume of one replica.
type replicaVolume struct {
	replica string
	v1alpha1.Volume
}

// reconcileClaim creates the PVC of a volume if the scope has none. Otherwise it updates the PVC's labels, its
// StorageClass and its size, and the reclaim policy of its PersistentVolume.
func (r *Runner) reconcileClaim(ctx context.Context, sc *scope.Scope, replica string, volume v1alpha1.Volume) error {
	claim := sc.Claim(replica, volume.Kind)
	if claim == nil {
		return r.createClaim(ctx, sc, replica, volume)
	}

	if claim.DeletionTimestamp != nil || sc.Paused {
		return nil
	}

	r.protectAndLabelClaim(ctx, sc, replica, volume.Kind, claim)

	if err := r.reconcileStorageClass(ctx, sc, replica, volume.StorageClassName, claim); err != nil {
		return err
	}

	return errors.Join(r.growClaim(ctx, sc, replica, volume, claim), r.applyReclaimPolicy(ctx, sc, claim))
}

// createClaim creates the PVC of a replica's volume, unless the scope forbids that. If another replica has a larger PVC
// of this kind, the new one gets that size, because all replicas hold the same databases. A PVC that is to be replaced
// by a smaller one does not count.
func (r *Runner) createClaim(ctx context.Context, sc *scope.Scope, replica string, volume v1alpha1.Volume) error {
	if sc.BlocksPodCreation || sc.Paused || sc.MustNotCreateClaim(replica, volume.Kind) {
		return nil
	}

	for _, other := range sc.Server.Replicas {
		claim := sc.Claim(other, volume.Kind)
		if claim == nil || sc.IsOversized(claim) {
			continue
		}

		if claim.Spec.Resources.Requests.Storage().Cmp(volume.Size) > 0 {
			volume.Size = *claim.Spec.Resources.Requests.Storage()
		}
	}

	want := sc.Server.Claim(replica, volume)
	if free := sc.FreeVolumes[want.Name]; free != nil {
		workload.BindTo(want, free)
	}

	if err := r.Create(ctx, want, client.FieldOwner(kube.FieldManager)); err != nil && !apierrors.IsAlreadyExists(err) {
		if volume.Kind != v1alpha1.VolumeData { // The plan for a pod already waits for the data PVC.
			sc.UnwrittenObjects[replica] = "PVC " + want.Name
		}

		return fmt.Errorf("create PVC %s: %w", want.Name, err)
	}

	sc.SetClaim(replica, volume.Kind, want)

	return nil
}

// reconcileStorageClass makes an unbound PVC use the StorageClass in the spec. Such a PVC may be left from a deleted
// resource of the same name. A PVC without a class is patched. A PVC with another class is only reported: Kubernetes
// cannot change the class, and the operator deletes only the PVCs of lost volumes.
func (r *Runner) reconcileStorageClass(
	ctx context.Context,
	sc *scope.Scope,
	replica string,
	wantedClass *string,
	claim *corev1.PersistentVolumeClaim,
) error {
	if wantedClass == nil || !workload.Unbound(claim) || ptr.Equal(claim.Spec.StorageClassName, wantedClass) {
		return nil
	}

	if claim.Spec.StorageClassName == nil {
		return r.setStorageClass(ctx, sc, claim, wantedClass)
	}

	// Read the PVC again: the cache may be stale, and the message must not advise deleting a bound PVC.
	current, err := r.readClaim(ctx, claim.Namespace, claim.Name)
	if err != nil || current == nil || !workload.Unbound(current) {
		return err
	}

	sc.AddProblem(scope.ProblemOf(v1alpha1.ReasonVolumePending, replica, advice.Say(
		fmt.Sprintf(
			"PVC %s has StorageClass %q, but the spec says %q. It has no volume and holds no data",
			claim.Name, *claim.Spec.StorageClassName, *wantedClass),
		advice.Do("To replace it", advice.On(claim.Namespace, "pvc", claim.Name).Delete()))))

	return nil
}

// setStorageClass gives a StorageClass to an unbound PVC that has none. If the PVC has changed since it was read, it
// asks for another pass instead.
func (r *Runner) setStorageClass(
	ctx context.Context,
	sc *scope.Scope,
	claim *corev1.PersistentVolumeClaim,
	class *string,
) error {
	before := claim.DeepCopy()
	claim.Spec.StorageClassName = class
	// The patch is conditional on the resourceVersion, because the PVC may be bound at this moment.
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	switch err := r.Patch(ctx, claim, patch, client.FieldOwner(kube.FieldManager)); {
	case apierrors.IsConflict(err):
		sc.Requeue(scope.AfterWrite)
	case err != nil:
		return fmt.Errorf("set StorageClass %s on PVC %s: %w", *class, claim.Name, err)
	}

	return nil
}

// growClaim raises the storage request of a PVC to the size in the spec, or to the size that automatic growth asks for.
// It also reports an expansion that is in progress, and a PVC that is larger than the spec says.
func (r *Runner) growClaim(
	ctx context.Context,
	sc *scope.Scope,
	replica string,
	volume v1alpha1.Volume,
	claim *corev1.PersistentVolumeClaim,
) error {
	wanted := disks.WantedSize(volume, sc.DisksThatSetSizeOf(claim))
	volumeName := scope.VolumeName(replica, volume.Kind)
	requested := claim.Spec.Resources.Requests[corev1.ResourceStorage]
	capacity, bound := claim.Status.Capacity[corev1.ResourceStorage]
	lowerSizeHint := fmt.Sprintf(
		". To ask for less, set %s to a size above %s", fieldThatLimitsSize(volume, wanted), capacity.String())

	// An unfinished expansion may never succeed. If the spec now asks for a smaller one, lower the request.
	wantsSmallerExpansion := bound && requested.Cmp(wanted) > 0 && wanted.Cmp(capacity) > 0
	if wantsSmallerExpansion {
		switch err := r.patchClaimSize(ctx, claim, wanted); {
		case err == nil:
			requested = wanted
		case kube.IsRejected(err):
			lowerSizeHint = "" // Kubernetes accepts a lower request only from 1.34 on
		default:
			return fmt.Errorf("ask for %s in PVC %s: %w", wanted.String(), claim.Name, err)
		}
	}

	if requested.Cmp(volume.Size) > 0 {
		sc.VolumeRemarks = append(sc.VolumeRemarks, fmt.Sprintf(
			"PVC %s keeps its size of %s: Kubernetes cannot shrink it to the %s in %s",
			claim.Name, requested.String(), volume.Size.String(), volume.Kind.SizeField()))
	}

	if !bound {
		// An unbound PVC cannot be resized. A later pass expands it once it is bound.
		return nil
	}

	if requested.Cmp(wanted) < 0 {
		return r.startExpansion(ctx, sc, volumeName, volume, claim, wanted)
	}

	if capacity.Cmp(requested) < 0 {
		reportExpansion(sc, volumeName, claim, lowerSizeHint)
	}

	return nil
}

// reportExpansion records that a PVC is being expanded. If the expansion is failing, it also records the cause,
// followed by the hint.
func reportExpansion(sc *scope.Scope, volumeName string, claim *corev1.PersistentVolumeClaim, hint string) {
	sc.AddGrowing(volumeName, workload.GrowthText(claim))
	sc.Requeue(resizeRecheck)

	if why := workload.ResizeError(claim); why != "" {
		sc.CannotGrow = append(sc.CannotGrow, scope.NewProblem(v1alpha1.ReasonResizeInProgress,
			fmt.Sprintf("PVC %s: %s", claim.Name, strings.TrimSuffix(why, ".")+hint)))
	}
}

// startExpansion raises the storage request of a bound PVC to newSize. If the StorageClass or the API server does not
// allow that, it records why.
func (r *Runner) startExpansion(
	ctx context.Context,
	sc *scope.Scope,
	volumeName string,
	volume v1alpha1.Volume,
	claim *corev1.PersistentVolumeClaim,
	newSize resource.Quantity,
) error {
	oldSize := claim.Spec.Resources.Requests[corev1.ResourceStorage]

	allowed, whyNot, err := r.isExpandable(ctx, claim)
	if err != nil {
		return err
	}

	if !allowed {
		sentence := fmt.Sprintf("a %s volume cannot grow to %s: %s", volume.Kind, newSize.String(), whyNot)
		reportRefusedExpansion(sc, volumeName, whyNot, advice.Say(sentence))

		return nil
	}

	switch err := r.expandClaim(ctx, sc, volume, claim, newSize); {
	case apierrors.IsConflict(err):
		sc.Requeue(scope.AfterWrite)
		return nil
	case kube.IsRejected(err): // by a quota, for example
		answer := rejectedObjectName.ReplaceAllString(err.Error(), "")
		larger := fmt.Sprintf("a %s volume of %s", volume.Kind, newSize.String())
		rejection, _ := diagnosis.ExplainRejection(server.Of(sc.Resource), larger, answer)
		reportRefusedExpansion(sc, volumeName, err.Error(), rejection)
		sc.Requeue(scope.InputRecheck)

		return nil
	case err != nil:
		return fmt.Errorf("grow PVC %s to %s: %w", claim.Name, newSize.String(), err)
	}

	sc.AddGrowing(volumeName, workload.GrowthText(claim))
	sc.Requeue(resizeRecheck)
	r.RecordEvent(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventVolumeExpanding, "Expand",
		"PVC %s is growing from %s to %s", claim.Name, oldSize.String(), newSize.String())

	return nil
}

// reportRefusedExpansion notes on a volume why it cannot grow. Volumes with the same cause share one problem. That
// names no replica, because it would then count as the cause of all that ails the replica.
func reportRefusedExpansion(sc *scope.Scope, volumeName, note string, why advice.Explanation) {
	sc.VolumeNotes[volumeName] = events.Shorten(note)
	sc.CannotGrow = append(sc.CannotGrow, scope.ProblemOf(v1alpha1.ReasonExpansionUnsupported, "", why))
}

// patchClaimSize patches the storage request of a PVC. It updates claim only on success.
func (r *Runner) patchClaimSize(
	ctx context.Context,
	claim *corev1.PersistentVolumeClaim,
	size resource.Quantity,
	opts ...client.MergeFromOption,
) error {
	resized := claim.DeepCopy()
	resized.Spec.Resources.Requests[corev1.ResourceStorage] = size

	patch := client.MergeFromWithOptions(claim, opts...)
	if err := r.Patch(ctx, resized, patch, client.FieldOwner(kube.FieldManager)); err != nil {
		return err
	}

	resized.DeepCopyInto(claim)

	return nil
}

// isExpandable reports whether the PVC's StorageClass allows expansion, and if not, why.
func (r *Runner) isExpandable(ctx context.Context, claim *corev1.PersistentVolumeClaim) (bool, string, error) {
	if claim.Spec.StorageClassName == nil || *claim.Spec.StorageClassName == "" {
		return false, "it has no StorageClass that can expand it", nil
	}

	name := *claim.Spec.StorageClassName

	var class storagev1.StorageClass
	err := r.Live.Get(ctx, client.ObjectKey{Name: name}, &class)
	switch {
	case apierrors.IsNotFound(err):
		return false, fmt.Sprintf("StorageClass %s does not exist", name), nil
	case err != nil:
		return false, "", fmt.Errorf("read StorageClass %s: %w", name, err)
	case class.AllowVolumeExpansion == nil || !*class.AllowVolumeExpansion:
		return false, fmt.Sprintf("StorageClass %s does not set allowVolumeExpansion", name), nil
	}

	return true, "", nil
}

// applyReclaimPolicy sets the spec's reclaim policy on the PersistentVolume of a bound PVC. Otherwise the default of
// the StorageClass would decide whether data is deleted. The result is remembered, so that later passes do not read the
// volume again.
func (r *Runner) applyReclaimPolicy(ctx context.Context, sc *scope.Scope, claim *corev1.PersistentVolumeClaim) error {
	policy := sc.Server.Spec.Storage.ReclaimPolicy
	if policy == "" {
		policy = corev1.PersistentVolumeReclaimRetain
	}

	name := claim.Spec.VolumeName
	if claim.Status.Phase != corev1.ClaimBound || name == "" {
		return nil
	}

	if appliedPolicy, ok := r.appliedReclaimPolicies.Load(name); ok && appliedPolicy == policy {
		return nil
	}

	var volume corev1.PersistentVolume
	if err := r.Live.Get(ctx, client.ObjectKey{Name: name}, &volume); err != nil {
		if apierrors.IsForbidden(err) {
			return nil // The next pass tries again, and the status shows a refusal that lasts.
		}

		if apierrors.IsNotFound(err) { // another attempt would fail too
			r.appliedReclaimPolicies.Store(name, policy)
			return nil
		}

		return fmt.Errorf("read volume %s: %w", name, err)
	}

	if ref := volume.Spec.ClaimRef; ref == nil || ref.UID != claim.UID {
		return nil // the volume does not belong to this PVC
	}

	wanted := volume.DeepCopy()
	wanted.Spec.PersistentVolumeReclaimPolicy = policy
	workload.NoteClaim(wanted, claim)

	if !equality.Semantic.DeepEqual(wanted, &volume) {
		if err := r.Patch(ctx, wanted, client.MergeFrom(&volume), client.FieldOwner(kube.FieldManager)); err != nil {
			return fmt.Errorf("set the reclaim policy of volume %s to %s: %w", name, policy, err)
		}
	}

	r.appliedReclaimPolicies.Store(name, policy)

	return nil
}

// readDataClaim reads a replica's data PVC from the API server. It returns nil if there is none.
func (r *Runner) readDataClaim(ctx context.Context, namespace, replica string) (*corev1.PersistentVolumeClaim, error) {
	return r.readClaim(ctx, namespace, desired.DataClaimName(replica))
}

// readClaim reads a PVC from the API server. It returns nil if there is none.
func (r *Runner) readClaim(ctx context.Context, namespace, name string) (*corev1.PersistentVolumeClaim, error) {
	claim := &corev1.PersistentVolumeClaim{}

	err := r.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, claim)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}

	if err != nil {
		return nil, fmt.Errorf("read PVC %s: %w", name, err)
	}

	return claim, nil
}
