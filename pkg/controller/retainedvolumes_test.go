package controller

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server/diagnosis"
)

var freeVolumesCommand = regexp.MustCompile(`^kubectl patch pv (.*) --type merge -p '(.*)'$`)

// agingReader lists the volumes whose names begin with "old" as created an hour ago, and so before their namespace.
type agingReader struct {
	client.Reader
	// listErr fails each list of volumes.
	listErr error
}

func (r *agingReader) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	volumes, isOfVolumes := list.(*corev1.PersistentVolumeList)
	if !isOfVolumes {
		return r.Reader.List(ctx, list, opts...)
	}

	err := errors.Join(r.listErr, r.Reader.List(ctx, list, opts...))

	for i := range volumes.Items {
		if volume := &volumes.Items[i]; strings.HasPrefix(volume.Name, "old") {
			volume.CreationTimestamp.Time = volume.CreationTimestamp.Add(-time.Hour)
		}
	}

	return err
}

// recreatedServer is the new server "shop", in a cluster that may have volumes of an earlier one.
type recreatedServer struct {
	apiServer
	t          *testing.T
	ns, kind   string
	object     server.Object
	reader     *agingReader
	reconciler reconcile.Reconciler
}

func newRecreatedServer(t *testing.T, kind string) *recreatedServer {
	t.Helper()

	a := needAPIServer(t)
	s := &recreatedServer{apiServer: a, t: t, ns: a.namespace(t), kind: kind, reader: &agingReader{Reader: a.cli}}
	s.object = &v1alpha1.SQLServerInstance{}
	s.reconciler, _ = instanceReconciler(a.cli, s.reader)

	if kind == desired.KindGroup {
		s.object = &v1alpha1.SQLServerAvailabilityGroup{}
		s.reconciler, _ = groupReconciler(a.cli, s.reader, &fakeEngine{})
	}

	return s
}

func forBothKinds(t *testing.T, test func(*testing.T, *recreatedServer)) {
	t.Helper()

	for _, kind := range []string{desired.KindInstance, desired.KindGroup} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			test(t, newRecreatedServer(t, kind))
		})
	}
}

func (s *recreatedServer) must(err error) {
	s.t.Helper()

	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *recreatedServer) dataClaims() []string {
	if s.kind == desired.KindGroup {
		return []string{"data-shop-0", "data-shop-1"}
	}

	return []string{"data-shop-0"}
}

// leaveVolumes adds a Released volume for each data PVC, and returns their names.
func (s *recreatedServer) leaveVolumes(age string) (names []string) {
	for _, claim := range s.dataClaims() {
		volume := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{
			GenerateName: age + "-",
			Annotations:  map[string]string{"pv.kubernetes.io/provisioned-by": "example.com"},
		}}
		volume.Spec = corev1.PersistentVolumeSpec{
			Capacity:                      corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")},
			AccessModes:                   []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimRetain,
			StorageClassName:              "earlier",
			ClaimRef:                      &corev1.ObjectReference{Namespace: s.ns, Name: claim, UID: "deleted"},
		}
		volume.Spec.CSI = &corev1.CSIPersistentVolumeSource{Driver: "example.com", VolumeHandle: s.ns + claim}

		s.must(s.cli.Create(s.t.Context(), volume))
		s.release(volume)
		names = append(names, volume.Name)
	}

	return names
}

func (s *recreatedServer) release(volume *corev1.PersistentVolume) {
	volume.Status.Phase = corev1.VolumeReleased
	s.must(s.cli.Status().Update(s.t.Context(), volume))
}

func (s *recreatedServer) volume(name string) *corev1.PersistentVolume {
	volume := &corev1.PersistentVolume{}
	s.must(s.cli.Get(s.t.Context(), client.ObjectKey{Name: name}, volume))

	return volume
}

func (s *recreatedServer) apply(spec string) {
	if s.kind == desired.KindGroup {
		spec += ", replicas: [{}, {}]"
	}

	manifest := fmt.Sprintf("kind: %s\nmetadata: {name: shop}\nspec: {acceptEula: \"Y\"%s}", s.kind, spec)
	s.must(s.cli.Create(s.t.Context(), object(s.t, manifest, s.ns)))
}

// reconcile runs two passes, and returns the volume that each PVC then names.
func (s *recreatedServer) reconcile() (volumes []string) {
	s.t.Helper()
	pass(s.t, s.reconciler, s.ns, "shop", 2)
	s.must(s.cli.Get(s.t.Context(), client.ObjectKey{Namespace: s.ns, Name: "shop"}, s.object))

	for _, claim := range s.claims() {
		volumes = append(volumes, claim.Spec.VolumeName)
	}

	return volumes
}

func (s *recreatedServer) claims() []corev1.PersistentVolumeClaim {
	var claims corev1.PersistentVolumeClaimList
	s.must(s.cli.List(s.t.Context(), &claims, client.InNamespace(s.ns)))

	return claims.Items
}

func (s *recreatedServer) wantWait() {
	s.t.Helper()

	claims := s.reconcile()

	stalled := status.FindCondition(server.Of(s.object).Status().Conditions, v1alpha1.ConditionStalled)
	if stalled.Reason != v1alpha1.ReasonVolumesRetained || len(claims)+len(s.pods(s.t, s.ns)) > 0 {
		s.t.Fatalf("the server has %d PVCs, and the condition %+v", len(claims), stalled)
	}
}

func (s *recreatedServer) wantEmptyStart() {
	s.t.Helper()

	if got := s.reconcile(); !slices.Equal(got, make([]string, len(s.dataClaims()))) {
		s.t.Fatalf("the PVCs name the volumes %q", got)
	}
}

// printedCommand returns the parts of the command in the diagnosis that has this form.
func (s *recreatedServer) printedCommand(form *regexp.Regexp) []string {
	s.t.Helper()

	for _, finding := range diagnosis.Collect(server.Of(s.object), diagnosis.Trusted) {
		for _, step := range finding.Steps {
			if parts := form.FindStringSubmatch(step.Command); parts != nil {
				return parts[1:]
			}
		}
	}

	s.t.Fatalf("no step has a command like %s: %s", form, server.Of(s.object).Status().Reason)

	return nil
}

func (s *recreatedServer) takeBack() {
	s.t.Helper()

	command := s.printedCommand(freeVolumesCommand)
	for name := range strings.FieldsSeq(command[0]) {
		s.patch(s.t, s.volume(name), command[1])
	}
}

// deleteClaims deletes the pods and the PVCs, and releases their volumes.
func (s *recreatedServer) deleteClaims() {
	for _, pod := range s.pods(s.t, s.ns) {
		s.deletePod(s.t, s.ns, pod.Name, 0)
	}

	for _, claim := range s.claims() {
		s.must(s.cli.Delete(s.t.Context(), &claim))
		s.patch(s.t, &claim, `{"metadata":{"finalizers":null}}`)

		if claim.Spec.VolumeName != "" {
			s.release(s.volume(claim.Spec.VolumeName))
		}
	}
}

// bindClaims does what the volume controller does for PVCs that name their volumes.
func (s *recreatedServer) bindClaims() {
	for _, claim := range s.claims() {
		volume := s.volume(claim.Spec.VolumeName)
		s.patch(s.t, volume, fmt.Sprintf(`{"spec":{"claimRef":{"uid":%q}}}`, claim.UID))

		claim.Status.Phase = corev1.ClaimBound
		s.must(s.cli.Status().Update(s.t.Context(), &claim))
	}
}

func TestAfterADeletedNamespace_TheServerWaitsUntilItsVolumesAreTakenBack(t *testing.T) {
	t.Parallel()
	forBothKinds(t, func(t *testing.T, s *recreatedServer) {
		old := s.leaveVolumes("old")
		s.apply(", storage: {storageClassName: other, dataVolumeSize: 5Gi}")
		s.wantWait()
		s.takeBack()

		if got := s.reconcile(); !slices.Equal(got, old) || len(s.pods(t, s.ns)) != len(old) {
			t.Fatalf("the PVCs name the volumes %q, want %q", got, old)
		}

		if spec := s.claims()[0].Spec; *spec.StorageClassName != "earlier" ||
			spec.Resources.Requests.Storage().String() != "1Gi" {
			t.Errorf("the PVC does not fit its volume: %+v", spec)
		}

		if s.secret(t, s.ns, "shop-sa") == nil {
			t.Error("sa has no Secret")
		}
	})
}

func TestAfterADeletedNamespace_AbandonedVolumesStayAsTheyAre(t *testing.T) {
	t.Parallel()
	forBothKinds(t, func(t *testing.T, s *recreatedServer) {
		before := s.volume(s.leaveVolumes("old")[0])
		s.apply("")
		s.wantWait()

		command := s.printedCommand(annotateCommand)
		s.patch(t, s.object, fmt.Sprintf(`{"metadata":{"annotations":{%q:"an-earlier-uid"}}}`, command[0]))
		s.wantWait()

		s.patch(t, s.object, fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, command[0], command[1]))
		s.wantEmptyStart()

		if after := s.volume(before.Name); after.ResourceVersion != before.ResourceVersion {
			t.Errorf("the volume was changed: %+v", after)
		}
	})
}

func TestInALivingNamespace_DeletingThePVCsAbandonsTheVolumes(t *testing.T) {
	t.Parallel()
	forBothKinds(t, func(_ *testing.T, s *recreatedServer) {
		s.leaveVolumes("old")
		s.leaveVolumes("young")
		s.apply("")
		s.wantEmptyStart()
	})
}

func TestInALivingNamespace_VolumesThatWereTakenBackAreAbandonedLikeOthers(t *testing.T) {
	t.Parallel()

	s := newRecreatedServer(t, desired.KindInstance)
	s.leaveVolumes("old")
	s.apply("")
	s.wantWait()
	s.takeBack()
	s.reconcile()
	s.bindClaims()
	s.reconcile()

	s.deleteClaims() // No server has run, so the resource is still like a new one.
	s.wantEmptyStart()
}

func TestAFailedListOfVolumesIsNoAnswer(t *testing.T) {
	t.Parallel()

	s := newRecreatedServer(t, desired.KindInstance)
	s.apply("")
	s.reader.listErr = apierrors.NewServiceUnavailable("later")

	if _, err := s.reconciler.Reconcile(t.Context(), requestFor(s.ns, "shop")); err == nil || len(s.claims()) > 0 {
		t.Fatalf("the server has %d PVCs after the error %v", len(s.claims()), err)
	}

	s.reader.listErr = apierrors.NewForbidden(corev1.Resource("persistentvolumes"), "", errors.New("no rule"))
	s.wantEmptyStart()
}

func TestAContainedGroupGetsNoNewMachineKeyForVolumesThatHaveOne(t *testing.T) {
	t.Parallel()

	s := newRecreatedServer(t, desired.KindGroup)
	s.leaveVolumes("old")
	s.apply(", contained: true")
	s.wantWait()
	s.takeBack()
	s.reconcile()

	if s.secret(t, s.ns, "shop-machine-key") != nil || len(s.pods(t, s.ns)) != 2 {
		t.Errorf("the group has a new key, or no pods: %s", server.Of(s.object).Status().Reason)
	}
}

func TestAnInstanceThatLostItsPVCTakesItsVolumeBackWithOneCommand(t *testing.T) {
	t.Parallel()

	s := newRecreatedServer(t, desired.KindInstance)
	s.apply("")
	s.reconcile()

	instance := s.instance(t, s.ns, "shop")
	instance.Status.Version = "17.0"
	s.must(s.cli.Status().Update(t.Context(), instance))
	s.deleteClaims()
	left := s.leaveVolumes("young")

	if got := s.reconcile(); len(got) > 0 {
		t.Fatalf("the instance has got the PVCs %q", got)
	}

	s.takeBack()

	if got := s.reconcile(); !slices.Equal(got, left) || len(s.pods(t, s.ns)) != 1 {
		t.Errorf("the PVC names %q, want %q: %s", got, left, server.Of(s.object).Status().Reason)
	}
}
