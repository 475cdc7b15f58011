package controller

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/server"
)

func TestAnotherClassAndASmallerSizeApplyOnlyToNewClaims(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	ns := a.namespace(t)
	oldClass := a.storageClass(t, true)
	newClass := oldClass + "-new"

	class := &storagev1.StorageClass{Provisioner: "example.com/disks", AllowVolumeExpansion: new(true)}
	class.Name = newClass

	if err := a.cli.Create(t.Context(), class); err != nil {
		t.Fatal(err)
	}

	// With a limit of growth, a PVC also follows the size of the others after it was created.
	shop := object(t, fmt.Sprintf("kind: SQLServerAvailabilityGroup\nmetadata: {name: shop}\n"+
		"spec: {acceptEula: \"Y\", replicas: [{}, {}], storage: {storageClassName: %s, growth: {maxSize: 50Gi}, "+
		"volumes: {log: {size: 2Gi, storageClassName: %[1]s}}}}", oldClass), ns)
	if err := a.cli.Create(t.Context(), shop); err != nil {
		t.Fatal(err)
	}

	get := func(name string, into client.Object) {
		t.Helper()

		if err := a.cli.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: name}, into); err != nil {
			t.Fatal(err)
		}
	}
	patch := func(target client.Object, text string) {
		t.Helper()

		if err := a.cli.Patch(t.Context(), target, client.RawPatch(types.MergePatchType, []byte(text))); err != nil {
			t.Fatal(err)
		}
	}

	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)

	var uids []string
	for _, name := range []string{"data-shop-0", "data-shop-1"} {
		var claim corev1.PersistentVolumeClaim

		a.bind(t, ns, name)
		get(name, &claim)
		uids = append(uids, string(claim.UID))
	}

	a.bind(t, ns, "log-shop-0")
	a.bind(t, ns, "log-shop-1")
	podBefore := a.pod(t, ns, "shop-0")

	patch(shop, fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}},"spec":{"storage":{"dataVolumeSize":"4Gi",
		"storageClassName":%q,"volumes":{"log":{"storageClassName":%[3]q}}}}}`,
		server.AnnotationOversized, strings.Join(uids, ","), newClass))
	pass(t, r, ns, "shop", 2)

	for _, name := range []string{"data-shop-1", "log-shop-1"} {
		var claim corev1.PersistentVolumeClaim

		get(name, &claim)
		patch(&claim, `{"metadata":{"finalizers":null}}`)

		if err := a.cli.Delete(t.Context(), &claim); err != nil {
			t.Fatal(err)
		}
	}

	pass(t, r, ns, "shop", 1)
	a.bind(t, ns, "data-shop-1")
	pass(t, r, ns, "shop", 2)

	var group v1alpha1.SQLServerAvailabilityGroup
	get("shop", &group)

	var got []string
	for _, replica := range group.Status.ReplicaStatuses {
		var claim corev1.PersistentVolumeClaim

		get("data-"+replica.Name, &claim)
		got = append(got, fmt.Sprintf("%s %s, outdated: data=%s log=%s", *claim.Spec.StorageClassName,
			replica.Volume.Requested, replica.Volume.OutdatedClass, replica.Volumes[0].OutdatedClass))
	}

	want := []string{
		fmt.Sprintf("%s 10Gi, outdated: data=%[1]s log=%[1]s", oldClass),
		newClass + " 4Gi, outdated: data= log=",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}

	if a.pod(t, ns, "shop-0").UID != podBefore.UID || group.Status.ReplicaStatuses[0].Outdated {
		t.Error("the change restarts a pod")
	}
}
