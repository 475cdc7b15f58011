package controller

import (
	"context"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestFurtherVolumesGrowAndStayMountedUntilTheyAreReleased(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)

	class := a.storageClass(t, true)
	text := "kind: SQLServerInstance\nmetadata: {name: db}\nspec: {acceptEula: \"Y\", storage: {storageClassName: " +
		class +
		", volumes: {log: {size: 2Gi}, tempdb: {size: 2Gi}, backup: {size: 2Gi}}}}"
	if err := a.cli.Create(t.Context(), object(t, text, ns)); err != nil {
		t.Fatal(err)
	}

	var released []string
	r, _ := instanceReconciler(a.cli, a.cli)
	r.Manager = func(_ context.Context, _ ag.Key, _ string, pod ag.Pod) (ag.ManagerStatus, error) {
		return ag.ManagerStatus{PodUID: pod.UID, ReleasedVolumes: released}, nil
	}
	get := func(name string, o client.Object) {
		t.Helper()

		if err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: name}, o); err != nil {
			t.Fatal(err)
		}
	}
	i := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "db"}}
	pod := &corev1.Pod{}
	claim := &corev1.PersistentVolumeClaim{}
	patch := func(spec string) error {
		return a.cli.Patch(t.Context(), i, client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`)))
	}
	change := func(volumes string) string {
		t.Helper()

		if err := patch(`{"storage":{"volumes":` + volumes + `}}`); err != nil {
			t.Fatal(err)
		}

		pass(t, r, ns, "db", 2)
		get("db", i)
		get("db-0", pod)

		return status.FindCondition(i.Status.Conditions, v1alpha1.ConditionStorageResizing).Message
	}
	pass(t, r, ns, "db", 1)

	for _, kind := range v1alpha1.VolumeKinds() {
		a.bind(t, ns, kind.ClaimName("db-0"))
	}

	a.run(t, ns, "db-0", a.node(t, "boot-1", true))
	a.podStatus(t, a.pod(t, ns, "db-0"), func(s *corev1.PodStatus) { s.PodIP = "127.0.0.1" })

	for spec, want := range map[string]string{
		`{"storage":{"volumes":null}}`:                                 "the log volume cannot be removed",
		`{"storage":{"volumes":{"log":{"storageClassName":"other"}}}}`: "storageClassName is immutable",
		`{"storage":{"volumes":{"tempdb":{"maxSize":"1Gi"}}}}`:         "maxSize must be at least size",
		`{"mssqlConf":{"filelocation.defaultlogdir":"/logs"}}`:         "must not set filelocation.defaultlogdir",
		`{"mssqlConf":{"filelocation.defaultbackupdir":"/share"}}`:     "must not set filelocation.defaultbackupdir",
	} {
		if err := patch(spec); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", spec, err)
		}
	}

	if message := change(`{"backup":null}`); !strings.Contains(message, "mounted until") ||
		pod.DeletionTimestamp != nil {
		t.Errorf("before the server has released the volume: %q, pod deleted at %v", message, pod.DeletionTimestamp)
	}

	if !desired.MountsClaim(pod, "backup-db-0") || !slices.Contains(pod.Spec.Containers[0].Args, "log,tempdb,backup") {
		t.Errorf("the pod lacks volumes: %v", pod.Spec.Containers[0].Args)
	}

	released = []string{"backup"}

	if message := change(`{}`); !strings.Contains(message, "kubectl delete pvc backup-db-0 -n "+ns) ||
		pod.DeletionTimestamp == nil {
		t.Errorf("afterwards: %q, pod deleted at %v", message, pod.DeletionTimestamp)
	}

	message := change(`{"log":{"size":"3Gi"},"backup":{"size":"2Gi"}}`)
	if !strings.Contains(message, "log-db-0 from 2Gi to 3Gi") ||
		len(i.Status.Volumes) != 3 ||
		i.Status.Volumes[0].Requested != "3Gi" {
		t.Errorf("growing: %q, %+v", message, i.Status.Volumes)
	}

	if get("backup-db-0", claim); claim.Annotations[v1alpha1.AnnotationReleased] != "" {
		t.Error("a volume that is in the spec again counts as released")
	}

	volume := &corev1.PersistentVolume{}
	if err := a.cli.Get(t.Context(), types.NamespacedName{Name: claim.Spec.VolumeName}, volume); err != nil ||
		volume.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain {
		t.Errorf("reclaim policy %s, %v", volume.Spec.PersistentVolumeReclaimPolicy, err)
	}
}

func TestANewVolumeIsAsLargeAsTheLargestOfItsKindAndAWitnessHasNone(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)

	ns := a.namespace(t)
	text := "kind: SQLServerAvailabilityGroup\nmetadata: {name: shop}\nspec: {acceptEula: \"Y\", storage: {volumes: " +
		"{log: {size: 2Gi}}}, " +
		"replicas: [{}, {}, {availabilityMode: ConfigurationOnly}]}"
	if err := a.cli.Create(t.Context(), object(t, text, ns)); err != nil {
		t.Fatal(err)
	}

	g := &v1alpha1.SQLServerAvailabilityGroup{}
	if err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: "shop"}, g); err != nil {
		t.Fatal(err)
	}

	grown := g.VolumesOf("shop-1")[1]
	grown.Size.Add(grown.Size)

	if err := a.cli.Create(t.Context(), desired.For(g).Claim("shop-1", grown)); err != nil {
		t.Fatal(err)
	}

	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)

	var claims corev1.PersistentVolumeClaimList
	if err := a.cli.List(t.Context(), &claims, client.InNamespace(ns)); err != nil {
		t.Fatal(err)
	}

	var got []string
	for _, c := range claims.Items {
		got = append(got, c.Name+" "+c.Spec.Resources.Requests.Storage().String())
	}

	if want := []string{
		"data-shop-0 10Gi", "data-shop-1 10Gi", "data-shop-2 10Gi", "log-shop-0 4Gi", "log-shop-1 4Gi",
	}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAServerIsNotStoppedForAVolumeThatCannotBeProvisioned(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)

	ns := a.namespace(t)
	i := object(t,
		"kind: SQLServerInstance\nmetadata: {name: db}\nspec: {acceptEula: \"Y\", storage: {storageClassName: "+
			a.storageClass(t, true)+"}}", ns)
	if err := a.cli.Create(t.Context(), i); err != nil {
		t.Fatal(err)
	}

	r, _ := instanceReconciler(a.cli, a.cli)
	r.Manager = func(_ context.Context, _ ag.Key, _ string, pod ag.Pod) (ag.ManagerStatus, error) {
		return ag.ManagerStatus{PodUID: pod.UID}, nil
	}
	pass(t, r, ns, "db", 1)
	a.bind(t, ns, "data-db-0")
	a.run(t, ns, "db-0", a.node(t, "boot-1", true))
	a.podStatus(t, a.pod(t, ns, "db-0"), func(s *corev1.PodStatus) { s.PodIP = "127.0.0.1" })

	class := &storagev1.StorageClass{
		ObjectMeta:  metav1.ObjectMeta{Name: "late-" + ns},
		Provisioner: "example.com/disks",
	}

	patch := `{"spec":{"storage":{"volumes":{"tempdb":{"size":"2Gi","storageClassName":"` + class.Name + `"}}}}}`
	if err := a.cli.Patch(t.Context(), i, client.RawPatch(types.MergePatchType, []byte(patch))); err != nil {
		t.Fatal(err)
	}

	pass(t, r, ns, "db", 2)

	now := &v1alpha1.SQLServerInstance{}
	if err := a.cli.Get(t.Context(), client.ObjectKeyFromObject(i), now); err != nil {
		t.Fatal(err)
	}

	c := status.FindCondition(now.Status.Conditions, v1alpha1.ConditionConfigured)
	if a.pod(t, ns, "db-0").DeletionTimestamp != nil ||
		!strings.Contains(c.Message, "StorageClass "+class.Name+" does not exist") {
		t.Fatalf("the pod was deleted, or the class is not named: %s", c.Message)
	}

	if err := a.cli.Create(t.Context(), class); err != nil {
		t.Fatal(err)
	}

	if pass(t, r, ns, "db", 2); a.pod(t, ns, "db-0").DeletionTimestamp == nil {
		t.Error("the pod stays although the class exists")
	}
}
