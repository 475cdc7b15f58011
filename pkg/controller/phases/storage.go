package phases

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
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
)

// resizeRecheck is how often a growing volume is polled, in addition to the watch on its PVC.
const resizeRecheck = 15 * time.Second

// phaseStorage creates and expands the PVCs. It runs before everything that needs a server, so that a full volume can
// grow while nothing else works.
func (s *Runner) phaseStorage(ctx context.Context, sc *scope.Scope) error {
	errs := []error{s.findRemovedVolumes(ctx, sc)}
	var known []replicaVolume
	for _, replica := range sc.Server.Replicas {
		for _, v := range sc.Server.Volumes(replica) {
			live := &corev1.PersistentVolumeClaim{}
			switch err := s.Read(ctx, client.ObjectKey{
				Namespace: sc.Server.Namespace,
				Name:      v.Kind.ClaimName(replica),
			}, live); {
			case err == nil:
				sc.SetClaim(replica, v.Kind, live)
			case !apierrors.IsNotFound(err):
				errs = append(errs, fmt.Errorf("read PVC %s: %w", v.Kind.ClaimName(replica), err))
				continue
			}

			known = append(known, replicaVolume{replica: replica, Volume: v})
		}
	}

	for _, v := range known {
		err := s.reconcileClaim(ctx, sc, v.replica, v.Volume)
		if kube.Rejected(err) {
			// The rejection concerns only this volume. An error would block the creation of pods for all replicas.
			sc.AddProblem(scope.Problem{
				Reason:  v1alpha1.ReasonInvalidSpec,
				Replica: v.replica,
				Message: "the API server rejects a change: " + err.Error(),
			})
			sc.Requeue(scope.InputRecheck)

			continue
		}

		errs = append(errs, err)
	}

	return errors.Join(errs...)
}

// replicaVolume is one volume of one replica.
type replicaVolume struct {
	replica string
	v1alpha1.Volume
}

// reconcileClaim creates the PVC of a volume or, if the scope has it, reconciles it.
func (s *Runner) reconcileClaim(ctx context.Context, sc *scope.Scope, replica string, v v1alpha1.Volume) error {
	live := sc.Claim(replica, v.Kind)
	if live == nil {
		return s.createClaim(ctx, sc, replica, v)
	}

	if live.DeletionTimestamp != nil || sc.Paused {
		return nil
	}

	s.markClaim(ctx, sc, replica, v.Kind, live)

	if err := s.reconcileStorageClass(ctx, sc, replica, v.StorageClassName, live); err != nil {
		return err
	}

	if err := s.growClaim(ctx, sc, replica, v, live); err != nil {
		return err
	}

	return s.applyReclaimPolicy(ctx, sc, live)
}

// createClaim creates a PVC that is as large as the largest of its kind, because the replica gets the
// same databases as the others.
func (s *Runner) createClaim(ctx context.Context, sc *scope.Scope, replica string, v v1alpha1.Volume) error {
	if sc.Fatal || sc.Paused || sc.Withholds(replica, v.Kind) {
		return nil
	}

	for _, other := range sc.Server.Replicas {
		if c := sc.Claim(other, v.Kind); c != nil && c.Spec.Resources.Requests.Storage().Cmp(v.Size) > 0 {
			v.Size = *c.Spec.Resources.Requests.Storage()
		}
	}

	want := sc.Server.Claim(replica, v)
	if err := s.Create(ctx, want, client.FieldOwner(kube.FieldManager)); err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("create PVC %s: %w", want.Name, err)
	}

	sc.SetClaim(replica, v.Kind, want)

	return nil
}

// reconcileStorageClass reconciles the StorageClass of an unbound PVC, which may be from an earlier resource of the same name.
// Kubernetes allows a class to be added but not replaced, and the operator deletes only the PVCs of lost volumes, so a
// different class becomes a problem for a person.
func (s *Runner) reconcileStorageClass(
	ctx context.Context,
	sc *scope.Scope,
	replica string,
	class *string,
	live *corev1.PersistentVolumeClaim,
) error {
	if class == nil || !workload.Unbound(live) || ptr.Equal(live.Spec.StorageClassName, class) {
		return nil
	}

	if live.Spec.StorageClassName == nil {
		before := live.DeepCopy()
		live.Spec.StorageClassName = class
		// The patch is conditional on the resourceVersion, because the PVC may be bound at this moment.
		patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
		switch err := s.Patch(ctx, live, patch, client.FieldOwner(kube.FieldManager)); {
		case apierrors.IsConflict(err):
			sc.Requeue(scope.AfterWrite)
		case err != nil:
			return fmt.Errorf("set StorageClass %s on PVC %s: %w", *class, live.Name, err)
		}

		return nil
	}

	// Read the PVC again: the cache may be stale, and the message must not advise deleting a bound PVC.
	now, err := s.readClaim(ctx, live.Namespace, live.Name)
	if err != nil || now == nil || !workload.Unbound(now) {
		return err
	}

	sc.AddProblem(scope.Problem{
		Reason:  v1alpha1.ReasonVolumePending,
		Replica: replica,
		Message: fmt.Sprintf(
			"PVC %s has StorageClass %q, but the spec says %q. It has no volume and holds no data. To replace it: %s",
			live.Name, *live.Spec.StorageClassName, *class, advice.On(live.Namespace, "pvc", live.Name).Delete()),
	})

	return nil
}

// growClaim raises the storage request of a PVC to the size in the spec or that of automatic growth, if its
// StorageClass allows expansion.
func (s *Runner) growClaim(
	ctx context.Context,
	sc *scope.Scope,
	replica string,
	v v1alpha1.Volume,
	live *corev1.PersistentVolumeClaim,
) error {
	size := disks.Wanted(v, sc.Disks(sc.Measured))
	name := scope.VolumeName(replica, v.Kind)
	requested := live.Spec.Resources.Requests[corev1.ResourceStorage]

	capacity, bound := live.Status.Capacity[corev1.ResourceStorage]
	askForLess := fmt.Sprintf(". To ask for less, set %s to a size above %s", sizeField(v, size), capacity.String())
	if bound && requested.Cmp(size) > 0 && size.Cmp(capacity) > 0 {
		// The spec now asks for less than an unfinished expansion, which may never succeed, so lower the request.
		switch err := s.patchClaimSize(ctx, live, size); {
		case err == nil:
			requested = size
		case kube.Rejected(err):
			askForLess = "" // Kubernetes accepts a lower request from 1.34 on
		default:
			return fmt.Errorf("ask for %s in PVC %s: %w", size.String(), live.Name, err)
		}
	}

	if requested.Cmp(v.Size) > 0 {
		sc.VolumeRemarks = append(sc.VolumeRemarks, fmt.Sprintf(
			"PVC %s keeps its size of %s: Kubernetes cannot shrink it to the %s in %s",
			live.Name, requested.String(), v.Size.String(), v.Kind.SizeField()))
	}

	if requested.Cmp(size) >= 0 {
		if bound && capacity.Cmp(requested) < 0 {
			sc.AddGrowing(name, workload.GrowthText(live))
			sc.Requeue(resizeRecheck)

			if why := workload.ResizeError(live); why != "" {
				sc.CannotGrow = append(sc.CannotGrow, scope.Problem{
					Reason:  v1alpha1.ReasonResizeInProgress,
					Message: fmt.Sprintf("PVC %s: %s", live.Name, strings.TrimSuffix(why, ".")+askForLess),
				})
			}
		}

		return nil
	}

	if !bound {
		// An unbound PVC cannot be resized. A later pass expands it once it is bound.
		return nil
	}

	allowed, why, err := s.isExpandable(ctx, live)
	if err != nil {
		return err
	}

	if allowed {
		err = s.expandClaim(ctx, sc, v, live, size)
		if apierrors.IsConflict(err) {
			sc.Requeue(scope.AfterWrite)
			return nil
		}

		if kube.Rejected(err) { // by a quota, for example
			allowed = false
			why = err.Error()
			err = nil
			sc.Requeue(scope.InputRecheck)
		}
	}

	if err != nil {
		return fmt.Errorf("grow PVC %s to %s: %w", live.Name, size.String(), err)
	}

	if !allowed {
		sc.VolumeNotes[name] = events.Shorten(why)
		sc.CannotGrow = append(sc.CannotGrow, scope.Problem{
			Reason: v1alpha1.ReasonExpansionUnsupported,
			Message: fmt.Sprintf(
				"PVC %s cannot grow from %s to %s: %s", live.Name, requested.String(), size.String(), why),
		})

		return nil
	}

	sc.AddGrowing(name, workload.GrowthText(live))
	sc.Requeue(resizeRecheck)
	s.Event(sc.Resource, corev1.EventTypeNormal, v1alpha1.EventVolumeExpanding, "Expand",
		"PVC %s is growing from %s to %s", live.Name, requested.String(), size.String())

	return nil
}

// patchClaimSize patches the storage request of a PVC. It updates claim only on success.
func (s *Runner) patchClaimSize(
	ctx context.Context,
	claim *corev1.PersistentVolumeClaim,
	size resource.Quantity,
	opts ...client.MergeFromOption,
) error {
	next := claim.DeepCopy()
	next.Spec.Resources.Requests[corev1.ResourceStorage] = size
	if err := s.Patch(
		ctx, next, client.MergeFromWithOptions(claim, opts...), client.FieldOwner(kube.FieldManager),
	); err != nil {
		return err
	}

	next.DeepCopyInto(claim)

	return nil
}

// isExpandable reports whether the PVC's StorageClass allows expansion, and if not, why.
func (s *Runner) isExpandable(ctx context.Context, claim *corev1.PersistentVolumeClaim) (bool, string, error) {
	if claim.Spec.StorageClassName == nil || *claim.Spec.StorageClassName == "" {
		return false, "it has no StorageClass that can expand it", nil
	}

	name := *claim.Spec.StorageClassName

	var class storagev1.StorageClass
	err := s.Live.Get(ctx, client.ObjectKey{Name: name}, &class)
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

// applyReclaimPolicy sets the spec's reclaim policy on the bound volume, so that the default of the StorageClass does not
// decide whether data is deleted. Each process checks a volume once for each policy.
func (s *Runner) applyReclaimPolicy(ctx context.Context, sc *scope.Scope, claim *corev1.PersistentVolumeClaim) error {
	want := sc.Server.Spec.Storage.ReclaimPolicy
	if want == "" {
		want = corev1.PersistentVolumeReclaimRetain
	}

	name := claim.Spec.VolumeName
	if claim.Status.Phase != corev1.ClaimBound || name == "" {
		return nil
	}

	if done, ok := s.appliedReclaimPolicies.Load(name); ok && done == want {
		return nil
	}

	var volume corev1.PersistentVolume
	if err := s.Live.Get(ctx, client.ObjectKey{Name: name}, &volume); err != nil {
		if apierrors.IsForbidden(err) || apierrors.IsNotFound(err) {
			s.appliedReclaimPolicies.Store(name, want)
			return nil
		}

		return fmt.Errorf("read volume %s: %w", name, err)
	}

	if ref := volume.Spec.ClaimRef; ref == nil || ref.UID != claim.UID {
		return nil
	}

	if volume.Spec.PersistentVolumeReclaimPolicy != want {
		patch := client.RawPatch(types.MergePatchType,
			fmt.Appendf(nil, `{"spec":{"persistentVolumeReclaimPolicy":%q}}`, want))
		if err := s.Patch(ctx, &volume, patch, client.FieldOwner(kube.FieldManager)); err != nil {
			return fmt.Errorf("set the reclaim policy of volume %s to %s: %w", name, want, err)
		}
	}

	s.appliedReclaimPolicies.Store(name, want)

	return nil
}

// readDataClaim reads a replica's data PVC from the API server. It returns nil if there is none.
func (s *Runner) readDataClaim(ctx context.Context, namespace, replica string) (*corev1.PersistentVolumeClaim, error) {
	return s.readClaim(ctx, namespace, desired.DataClaimName(replica))
}

// readClaim reads a PVC from the API server. It returns nil if there is none.
func (s *Runner) readClaim(ctx context.Context, namespace, name string) (*corev1.PersistentVolumeClaim, error) {
	claim := &corev1.PersistentVolumeClaim{}

	err := s.Live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, claim)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}

	if err != nil {
		return nil, fmt.Errorf("read PVC %s: %w", name, err)
	}

	return claim, nil
}
