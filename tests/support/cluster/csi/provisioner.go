//go:build linux

package csi

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	storagev1client "k8s.io/client-go/kubernetes/typed/storage/v1"
)

// With these annotations, Kubernetes hands a claim to a provisioner, and leaves the deletion of a volume to it.
const (
	annotationProvisioner   = "volume.kubernetes.io/storage-provisioner"
	annotationProvisionedBy = "pv.kubernetes.io/provisioned-by"
)

// finalizerReclaim keeps a volume that is deleted before its claim, until its policy is carried out.
const finalizerReclaim = "external-provisioner.volume.kubernetes.io/finalizer"

var errSelector = errors.New("a claim with a selector gets no new volume")

// retryInterval is the longest time between two rounds of the provisioner.
const retryInterval = 5 * time.Second

// provisioner creates, grows and deletes volumes in place of the sidecars external-provisioner and external-resizer,
// which take minutes to compile. The kubelet's part is the same with both.
type provisioner struct {
	core    corev1client.CoreV1Interface
	classes storagev1client.StorageClassInterface
	store   *store
}

// run works until the context ends.
func (p provisioner) run(ctx context.Context) {
	for ctx.Err() == nil {
		if err := p.reconcileAndWait(ctx); err != nil && ctx.Err() == nil {
			fmt.Fprintln(os.Stderr, "provisioner:", err)
		}
	}
}

// reconcileAndWait does one round. It returns when a claim or a volume has changed since, or after retryInterval.
func (p provisioner) reconcileAndWait(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, retryInterval)
	defer cancel()

	// An API server that is down is not asked again at once.
	defer func() {
		if err != nil {
			<-ctx.Done()
		}
	}()

	claims, err := p.core.PersistentVolumeClaims("").List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}

	volumes, err := p.core.PersistentVolumes().List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}

	// One claim that fails must not delay the others.
	if err := p.reconcile(ctx, claims.Items, volumes.Items); err != nil {
		fmt.Fprintln(os.Stderr, "provisioner:", err)
	}

	claimChanges, err := p.core.PersistentVolumeClaims("").Watch(ctx, changesSince(claims))
	if err != nil {
		return err
	}
	defer claimChanges.Stop()

	volumeChanges, err := p.core.PersistentVolumes().Watch(ctx, changesSince(volumes))
	if err != nil {
		return err
	}
	defer volumeChanges.Stop()

	select {
	case <-claimChanges.ResultChan():
	case <-volumeChanges.ResultChan():
	case <-ctx.Done():
	}

	return nil
}

func changesSince(list metav1.ListInterface) metav1.ListOptions {
	return metav1.ListOptions{ResourceVersion: list.GetResourceVersion()}
}

func (p provisioner) reconcile(
	ctx context.Context, claims []corev1.PersistentVolumeClaim, volumes []corev1.PersistentVolume,
) error {
	var errs []error

	ours := map[string]*corev1.PersistentVolume{}

	for _, volume := range volumes {
		if volume.Annotations[annotationProvisionedBy] != DriverName {
			continue
		}

		ours[volume.Name] = &volume
		errs = append(errs, p.reclaim(ctx, &volume))
	}

	for _, claim := range claims {
		volume := ours[volumeNameOf(&claim)]

		switch {
		case volume == nil && waitsForVolume(&claim):
			errs = append(errs, p.reportFailure(ctx, &claim, "ProvisioningFailed", p.provision(ctx, &claim)))
		case volume != nil && claim.Status.Phase == corev1.ClaimBound:
			errs = append(errs, p.reportFailure(ctx, &claim, "VolumeResizeFailed", p.expand(ctx, &claim, volume)))
		}
	}

	return errors.Join(errs...)
}

// volumeNameOf is the name of the claim's volume, also before that exists.
func volumeNameOf(claim *corev1.PersistentVolumeClaim) string {
	if claim.Spec.VolumeName != "" {
		return claim.Spec.VolumeName
	}

	return "pvc-" + string(claim.UID)
}

func waitsForVolume(claim *corev1.PersistentVolumeClaim) bool {
	isOurs := claim.Annotations[annotationProvisioner] == DriverName && claim.Spec.StorageClassName != nil
	return isOurs && claim.Spec.VolumeName == "" && claim.DeletionTimestamp == nil
}

func referenceTo(claim *corev1.PersistentVolumeClaim) *corev1.ObjectReference {
	return &corev1.ObjectReference{
		APIVersion: "v1",
		Kind:       "PersistentVolumeClaim",
		Namespace:  claim.Namespace,
		Name:       claim.Name,
		UID:        claim.UID,
	}
}

func (p provisioner) provision(ctx context.Context, claim *corev1.PersistentVolumeClaim) error {
	if mode := claim.Spec.VolumeMode; mode != nil && *mode == corev1.PersistentVolumeBlock {
		return errBlockVolume
	}

	if claim.Spec.DataSource != nil || claim.Spec.DataSourceRef != nil {
		return errContentSource
	}

	if claim.Spec.Selector != nil {
		return errSelector
	}

	class, err := p.classes.Get(ctx, *claim.Spec.StorageClassName, metav1.GetOptions{})
	if err != nil {
		return err
	}

	name := volumeNameOf(claim)
	size := claim.Spec.Resources.Requests.Storage()

	if _, err := p.store.create(name, size.Value(), class.Parameters); err != nil {
		return err
	}

	volume := &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{
			Name:        name,
			Annotations: map[string]string{annotationProvisionedBy: DriverName},
			Finalizers:  []string{finalizerReclaim},
		},
		Spec: corev1.PersistentVolumeSpec{
			AccessModes:                   claim.Spec.AccessModes,
			Capacity:                      corev1.ResourceList{corev1.ResourceStorage: *size},
			ClaimRef:                      referenceTo(claim),
			PersistentVolumeReclaimPolicy: *class.ReclaimPolicy,
			StorageClassName:              class.Name,
			PersistentVolumeSource: corev1.PersistentVolumeSource{
				CSI: &corev1.CSIPersistentVolumeSource{
					Driver:           DriverName,
					VolumeHandle:     name,
					VolumeAttributes: class.Parameters,
				},
			},
		},
	}
	_, err = p.core.PersistentVolumes().Create(ctx, volume, metav1.CreateOptions{})

	return err
}

// expand grows the volume to what its claim requests, and then tells the kubelet to finish on the node.
func (p provisioner) expand(
	ctx context.Context, claim *corev1.PersistentVolumeClaim, volume *corev1.PersistentVolume,
) error {
	size := *volume.Spec.Capacity.Storage()

	if requested := claim.Spec.Resources.Requests.Storage(); requested.Cmp(size) > 0 {
		size = *requested

		if _, err := p.store.grow(volume.Name, size.Value(), false); err != nil {
			return err
		}

		volume.Spec.Capacity[corev1.ResourceStorage] = size

		if _, err := p.core.PersistentVolumes().Update(ctx, volume, metav1.UpdateOptions{}); err != nil {
			return err
		}
	}

	isFinished := claim.Status.Capacity.Storage().Cmp(size) >= 0
	_, kubeletIsTold := claim.Status.AllocatedResourceStatuses[corev1.ResourceStorage]

	if isFinished || (kubeletIsTold && claim.Status.AllocatedResources.Storage().Equal(size)) {
		return nil
	}

	markResizePendingOnNode(claim, size)
	_, err := p.core.PersistentVolumeClaims(claim.Namespace).UpdateStatus(ctx, claim, metav1.UpdateOptions{})

	return err
}

func markResizePendingOnNode(claim *corev1.PersistentVolumeClaim, size resource.Quantity) {
	claim.Status.AllocatedResources = corev1.ResourceList{corev1.ResourceStorage: size}
	claim.Status.AllocatedResourceStatuses = map[corev1.ResourceName]corev1.ClaimResourceStatus{
		corev1.ResourceStorage: corev1.PersistentVolumeClaimNodeResizePending,
	}
	claim.Status.Conditions = []corev1.PersistentVolumeClaimCondition{{
		Type:               corev1.PersistentVolumeClaimFileSystemResizePending,
		Status:             corev1.ConditionTrue,
		LastTransitionTime: metav1.Now(),
	}}
}

// reclaim carries out the policy of a volume that no claim uses any more.
func (p provisioner) reclaim(ctx context.Context, volume *corev1.PersistentVolume) error {
	isDeleted := volume.DeletionTimestamp != nil
	isUnused := volume.Status.Phase == corev1.VolumeReleased || (isDeleted && volume.Status.Phase != corev1.VolumeBound)
	isRetained := volume.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimDelete

	if !isUnused || (isRetained && !isDeleted) {
		return nil
	}

	if !isRetained {
		if err := p.store.remove(volume.Name); err != nil {
			return err
		}
	}

	if i := slices.Index(volume.Finalizers, finalizerReclaim); i >= 0 {
		volume.Finalizers = slices.Delete(volume.Finalizers, i, i+1)

		if _, err := p.core.PersistentVolumes().Update(ctx, volume, metav1.UpdateOptions{}); err != nil {
			return err
		}
	}

	if isDeleted {
		return nil
	}

	return p.core.PersistentVolumes().Delete(ctx, volume.Name, metav1.DeleteOptions{})
}

// reportFailure shows a failure, which may be nil, as one event of the claim. A conflict only needs another round.
func (p provisioner) reportFailure(
	ctx context.Context, claim *corev1.PersistentVolumeClaim, reason string, failure error,
) error {
	if failure == nil || apierrors.IsConflict(failure) {
		return nil
	}

	name := string(claim.UID) + "." + strings.ToLower(reason)
	event := &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Name: name, Namespace: claim.Namespace},
		InvolvedObject: *referenceTo(claim),
		Source:         corev1.EventSource{Component: DriverName},
		Type:           corev1.EventTypeWarning,
		Reason:         reason,
		Message:        failure.Error(),
		FirstTimestamp: metav1.Now(),
		LastTimestamp:  metav1.Now(),
	}

	_, err := p.core.Events(claim.Namespace).Create(ctx, event, metav1.CreateOptions{})
	if apierrors.IsAlreadyExists(err) {
		err = nil
	}

	return errors.Join(fmt.Errorf("claim %s/%s: %w", claim.Namespace, claim.Name, failure), err)
}
