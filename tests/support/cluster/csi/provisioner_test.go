//go:build linux

package csi

import (
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/fake"
)

// provisionerFixture has one claim of 1Gi that Kubernetes has handed to the driver. The test plays Kubernetes' part.
type provisionerFixture struct {
	provisioner
	t *testing.T
}

const fixtureVolume = "pvc-1234"

func storageOf(size string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(size)}
}

func newProvisionerFixture(t *testing.T, policy corev1.PersistentVolumeReclaimPolicy) provisionerFixture {
	client := fake.NewClientset(
		&storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: "standard"}, ReclaimPolicy: &policy},
		&corev1.PersistentVolumeClaim{
			ObjectMeta: metav1.ObjectMeta{
				Namespace:   "default",
				Name:        "data",
				UID:         "1234",
				Annotations: map[string]string{annotationProvisioner: DriverName},
			},
			Spec: corev1.PersistentVolumeClaimSpec{
				StorageClassName: new("standard"),
				Resources:        corev1.VolumeResourceRequirements{Requests: storageOf("1Gi")},
			},
		},
	)

	return provisionerFixture{
		t: t,
		provisioner: provisioner{
			core:    client.CoreV1(),
			classes: client.StorageV1().StorageClasses(),
			store:   &store{dir: t.TempDir()},
		},
	}
}

func (f provisionerFixture) must(err error) {
	f.t.Helper()

	if err != nil {
		f.t.Fatal(err)
	}
}

func (f provisionerFixture) claim() *corev1.PersistentVolumeClaim {
	claim, err := f.core.PersistentVolumeClaims("default").Get(f.t.Context(), "data", metav1.GetOptions{})
	f.must(err)

	return claim
}

func (f provisionerFixture) changeClaim(change func(*corev1.PersistentVolumeClaim)) {
	claim := f.claim()
	change(claim)

	_, err := f.core.PersistentVolumeClaims("default").Update(f.t.Context(), claim, metav1.UpdateOptions{})
	f.must(err)
}

func (f provisionerFixture) volumes() []corev1.PersistentVolume {
	volumes, err := f.core.PersistentVolumes().List(f.t.Context(), metav1.ListOptions{})
	f.must(err)

	return volumes.Items
}

func (f provisionerFixture) round() error {
	return f.reconcile(f.t.Context(), []corev1.PersistentVolumeClaim{*f.claim()}, f.volumes())
}

func (f provisionerFixture) provisionAndBind() {
	f.must(f.round())
	f.must(f.round())

	f.changeClaim(func(claim *corev1.PersistentVolumeClaim) {
		claim.Spec.VolumeName = fixtureVolume
		claim.Status = corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound, Capacity: storageOf("1Gi")}
	})
}

func TestProvisioner_GrowsAVolumeAndLeavesTheRestToTheKubelet(t *testing.T) {
	t.Parallel()

	f := newProvisionerFixture(t, corev1.PersistentVolumeReclaimDelete)
	f.provisionAndBind()
	f.must(f.round())

	if statuses := f.claim().Status.AllocatedResourceStatuses; len(statuses) > 0 {
		t.Errorf("a claim that has its size is %v", statuses)
	}

	f.changeClaim(func(claim *corev1.PersistentVolumeClaim) { claim.Spec.Resources.Requests = storageOf("2Gi") })
	f.must(f.round())

	if stored, err := f.store.get(fixtureVolume); stored.CapacityBytes != 2<<30 {
		t.Errorf("the store has %+v, %v", stored, err)
	}

	if size := f.volumes()[0].Spec.Capacity.Storage().String(); size != "2Gi" {
		t.Errorf("the volume has %s", size)
	}

	statuses := f.claim().Status.AllocatedResourceStatuses
	if statuses[corev1.ResourceStorage] != corev1.PersistentVolumeClaimNodeResizePending {
		t.Errorf("the claim is %v", statuses)
	}

	f.changeClaim(func(claim *corev1.PersistentVolumeClaim) {
		claim.Status.AllocatedResourceStatuses[corev1.ResourceStorage] = corev1.PersistentVolumeClaimNodeResizeInProgress
	})
	f.must(f.round())

	statuses = f.claim().Status.AllocatedResourceStatuses
	if statuses[corev1.ResourceStorage] != corev1.PersistentVolumeClaimNodeResizeInProgress {
		t.Errorf("the kubelet's status was changed to %v", statuses)
	}
}

func TestProvisioner_DeletesOnlyAReleasedVolumeThatIsNotRetained(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		policy corev1.PersistentVolumeReclaimPolicy
		phase  corev1.PersistentVolumePhase
		stays  bool
	}{
		{policy: corev1.PersistentVolumeReclaimDelete, phase: corev1.VolumeReleased},
		{policy: corev1.PersistentVolumeReclaimDelete, phase: corev1.VolumeBound, stays: true},
		{policy: corev1.PersistentVolumeReclaimRetain, phase: corev1.VolumeReleased, stays: true},
	} {
		f := newProvisionerFixture(t, c.policy)
		f.provisionAndBind()

		volumes := f.volumes()
		volumes[0].Status.Phase = c.phase
		f.must(f.reconcile(t.Context(), nil, volumes))

		if _, err := f.store.get(fixtureVolume); (err == nil) != c.stays {
			t.Errorf("%+v: the store says %v", c, err)
		}

		if left := len(f.volumes()); (left == 1) != c.stays {
			t.Errorf("%+v: %d volumes are left", c, left)
		}
	}
}

func TestProvisioner_LeavesTheClaimsOfOthersAlone(t *testing.T) {
	t.Parallel()

	f := newProvisionerFixture(t, corev1.PersistentVolumeReclaimDelete)
	f.changeClaim(func(claim *corev1.PersistentVolumeClaim) {
		claim.Annotations[annotationProvisioner] = "example.com"
	})
	f.must(f.round())

	if volumes := f.volumes(); len(volumes) > 0 {
		t.Errorf("it has created %s", volumes[0].Name)
	}
}

func TestProvisioner_SaysOnceWhyItRefusesAClaim(t *testing.T) {
	t.Parallel()

	for want, change := range map[error]func(*corev1.PersistentVolumeClaim){
		errBlockVolume: func(claim *corev1.PersistentVolumeClaim) {
			claim.Spec.VolumeMode = new(corev1.PersistentVolumeBlock)
		},
		errSelector: func(claim *corev1.PersistentVolumeClaim) { claim.Spec.Selector = &metav1.LabelSelector{} },
		errContentSource: func(claim *corev1.PersistentVolumeClaim) {
			claim.Spec.DataSource = &corev1.TypedLocalObjectReference{Kind: "PersistentVolumeClaim", Name: "other"}
		},
	} {
		f := newProvisionerFixture(t, corev1.PersistentVolumeReclaimDelete)
		f.changeClaim(change)

		for range 2 {
			if err := f.round(); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
		}

		events, err := f.core.Events("default").List(t.Context(), metav1.ListOptions{})
		f.must(err)

		if len(events.Items) != 1 || events.Items[0].Message != want.Error() {
			t.Errorf("want one event that says %q, got %+v", want, events.Items)
		}
	}
}

// Without the finalizer, Kubernetes can remove a volume that was deleted before its claim, and its data would stay.
func TestProvisioner_HoldsADeletedVolumeUntilItsPolicyIsCarriedOut(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		policy          corev1.PersistentVolumeReclaimPolicy
		phase           corev1.PersistentVolumePhase
		held, dataStays bool
	}{
		{policy: corev1.PersistentVolumeReclaimDelete, phase: corev1.VolumeBound, held: true, dataStays: true},
		{policy: corev1.PersistentVolumeReclaimDelete, phase: corev1.VolumeReleased},
		{policy: corev1.PersistentVolumeReclaimDelete, phase: corev1.VolumeAvailable},
		{policy: corev1.PersistentVolumeReclaimRetain, phase: corev1.VolumeReleased, dataStays: true},
	} {
		f := newProvisionerFixture(t, c.policy)
		f.provisionAndBind()

		volumes := f.volumes()
		volumes[0].Status.Phase = c.phase
		volumes[0].DeletionTimestamp = new(metav1.Now())
		f.must(f.reconcile(t.Context(), nil, volumes))

		if _, err := f.store.get(fixtureVolume); (err == nil) != c.dataStays {
			t.Errorf("%+v: the store says %v", c, err)
		}

		if finalizers := f.volumes()[0].Finalizers; (len(finalizers) > 0) != c.held {
			t.Errorf("%+v: the finalizers are %v", c, finalizers)
		}
	}
}
