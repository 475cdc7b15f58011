package e2e

import (
	"bytes"
	"context"
	"maps"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/isolate"
)

const copiedGroup = "shop"

// TestPlatform_Copy starts a copy of a group's volumes in another namespace, beside the original and its writer.
func TestPlatform_Copy(t *testing.T) {
	e := suite(t, "platform")
	e.startStore(t)

	for _, c := range []struct {
		name       string
		flags      []string
		withStatus bool
	}{
		{name: "plain", flags: []string{"--replicas", "3"}},
		{name: "contained", flags: []string{"--replicas", "2", "--contained"}, withStatus: true},
		{name: "standard", flags: []string{"--edition", "Standard"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			original := e.namespaceWithStoreKeys(t, "original-"+c.name)
			original.createGroupIfMissing(t, topology{group: copiedGroup, flags: append(c.flags, backupFlags()...)})
			testCopy(t, original, e.namespaceWithStoreKeys(t, "copy-"+c.name), c.withStatus)
		})
	}

	t.Run("as an instance", func(t *testing.T) { testCopyAsInstance(t, e.namespaceWithStoreKeys(t, "copy-instance")) })
	t.Run("the wrong volume first", func(t *testing.T) {
		testWrongTakeover(t, e.namespaceWithStoreKeys(t, "original-wrong"), e.namespaceWithStoreKeys(t, "copy-wrong"))
	})
}

// testWrongTakeover takes over the volume of a secondary, and follows the advice to start again from the primary's.
func testWrongTakeover(t *testing.T, original, copied *env) {
	t.Helper()

	original.createGroupIfMissing(t, topology{group: copiedGroup, flags: []string{"--replicas", "2"}})
	source := original.waitGroup(t, copiedGroup, "healthy", 3*time.Minute, healthy)
	writer := original.startWriter(t, copiedGroup, "original", "")
	beforeCopy := writer.waitCount(t, 20, time.Minute)

	naming := func(ordinal int) *v1alpha1.SQLServerAvailabilityGroup {
		group := source.DeepCopy()
		group.Annotations = map[string]string{
			v1alpha1.AnnotationTakeOverVolume: original.namespace + "/" + source.ReplicaName(ordinal),
		}

		return group
	}
	waitForPrimary := func(ordinal int) {
		copied.waitGroup(t, copiedGroup, "writable", 3*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			available := shownCondition(g.Status.Conditions, v1alpha1.ConditionAvailable)
			return g.Status.PrimaryReplica == source.ReplicaName(ordinal) && available.Status == metav1.ConditionTrue
		})
	}

	copied.restoreNamespace(t, original, naming(1))
	waitForPrimary(1)

	screen := copied.waitForAdvice(t, copiedGroup, "delete pvc")
	copied.kubectl(t, printedArguments(t, screen, `kubectl (delete sqlag .*) &&`)...).must(t, 0)
	copied.kubectl(t, printedArguments(t, screen, `&& kubectl (delete pvc .*)`)...).must(t, 0)
	copied.createRestored(t, naming(0))
	waitForPrimary(0)
	copied.waitGroup(t, copiedGroup, "healthy", 3*time.Minute, healthy)

	copied.wantRowsOf(t, copiedGroup, beforeCopy)
	wantUndisturbed(t, writer, beforeCopy, source)
}

// testCopyAsInstance opens the databases of a group in a standalone instance of the same namespace.
func testCopyAsInstance(t *testing.T, e *env) {
	t.Helper()

	const instance = "solo"

	e.createGroupIfMissing(t, topology{group: copiedGroup, flags: []string{"--replicas", "2"}})
	source := e.waitGroup(t, copiedGroup, "healthy", 3*time.Minute, healthy)
	writer := e.startWriter(t, copiedGroup, "original", "")
	beforeCopy := writer.waitCount(t, 20, time.Minute)

	e.copyDataVolume(t, e, source.Status.PrimaryReplica, instance+"-0")
	e.plugin(t, time.Minute, "create", "instance", instance, "-n", e.namespace, "--accept-eula", "--image", e.image,
		"--image-pull-policy", "IfNotPresent", "--storage", "1Gi", "--cpu", "10m", "--wait=false").must(t, 0)

	screen := e.waitForAdvice(t, instance, v1alpha1.AnnotationTakeOverVolume)
	e.kubectl(t, printedArguments(t, screen, `kubectl (annotate sqli .*)`)...).must(t, 0)
	e.waitInstance(t, e.namespace, instance, "ready", isInstanceReady)

	e.wantRowsOf(t, instance, beforeCopy)
	wantUndisturbed(t, writer, beforeCopy, source)
}

// waitForAdvice returns what status prints once that has a text.
func (e *env) waitForAdvice(t *testing.T, server, text string) (screen string) {
	t.Helper()

	eventually(t, "advised to use "+text, 2*time.Second, 2*time.Minute, func() bool {
		screen = e.plugin(t, time.Minute, "status", server, "-n", e.namespace).stdout
		return strings.Contains(screen, text)
	})

	return screen
}

// recreateWithoutStatus gives the copy a status that says that the group exists, and follows the advice for that.
func (e *env) recreateWithoutStatus(t *testing.T, source *v1alpha1.SQLServerAvailabilityGroup) {
	t.Helper()

	e.kubectl(t, "patch", "sqlag", copiedGroup, "-n", e.namespace, "--subresource=status", "--type=merge",
		"-p", `{"status":{"initializationComplete":true}}`).must(t, 0)

	screen := e.waitForAdvice(t, copiedGroup, "delete sqlag")
	e.kubectl(t, printedArguments(t, screen, `kubectl (delete sqlag .*)`)...).must(t, 0)
	e.createRestored(t, source.DeepCopy())
}

func testCopy(t *testing.T, original, copied *env, withStatus bool) {
	t.Helper()

	// The last primary is not the first replica, on which a new group would be created.
	const lastPrimary = copiedGroup + "-1"

	original.waitGroup(t, copiedGroup, "healthy", 3*time.Minute, healthy)
	original.plugin(t, 3*time.Minute, "failover", copiedGroup, "-n", original.namespace, "--to", lastPrimary, "--yes").
		must(t, 0)
	original.waitGroup(t, copiedGroup, "healthy", 3*time.Minute, healthy)
	source := original.waitGroup(t, copiedGroup, "backed up", 2*time.Minute, backedUp)

	writer := original.startWriter(t, copiedGroup, "original", "")
	writer.reset(t)
	beforeCopy := writer.waitCount(t, 20, time.Minute)

	copied.restoreNamespace(t, original, source)

	if withStatus {
		copied.recreateWithoutStatus(t, source)
	}

	// No server of the copy starts, and status says how to go on.
	screen := copied.waitForAdvice(t, copiedGroup, "="+original.namespace+"/"+lastPrimary)
	writer.waitCount(t, 100, time.Minute)
	wantUndisturbed(t, writer, beforeCopy, source)

	copied.kubectl(t, printedArguments(t, screen, `kubectl (annotate sqlag .*)`)...).must(t, 0)
	copied.waitGroup(t, copiedGroup, "writable", 3*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		available := shownCondition(g.Status.Conditions, v1alpha1.ConditionAvailable)
		return g.Status.PrimaryReplica == lastPrimary && available.Status == metav1.ConditionTrue
	})

	copied.waitForAdvice(t, copiedGroup, "reinit")

	for ordinal := range source.Replicas() {
		if replica := source.ReplicaName(ordinal); replica != lastPrimary {
			copied.rebuild(t, replica)
		}
	}

	copied.waitGroup(t, copiedGroup, "healthy", 3*time.Minute, healthy)

	own := copied.waitGroup(t, copiedGroup, "backed up", 2*time.Minute, backedUp)
	if own.Status.Backup.Archive == source.Status.Backup.Archive {
		t.Errorf("the copy writes to the original's archive %s", own.Status.Backup.Archive)
	}

	// A replica that was rebuilt has the rows too, and takes writes.
	copied.plugin(t, 3*time.Minute, "failover", copiedGroup, "-n", copied.namespace, "--yes").must(t, 0)
	copied.wantRowsOf(t, copiedGroup, beforeCopy)
	copied.startWriter(t, copiedGroup, "copy", "").check(t)

	wantUndisturbed(t, writer, beforeCopy, source)
}

// rebuild gives a replica an empty volume. While no other one can take over, the plan asks for the group's name.
func (e *env) rebuild(t *testing.T, replica string) {
	t.Helper()

	args := []string{"reinit", copiedGroup, replica, "-n", e.namespace, "--yes", "--confirm"}

	// The command changes nothing if the confirmation is the wrong one, or if the group has changed since its plan.
	const refused, notConfirmed = 4, 5

	eventually(t, "rebuilding "+replica, time.Second, 5*time.Minute, func() bool {
		got := e.plugin(t, 5*time.Minute, append(args, copiedGroup)...)
		if got.code == notConfirmed {
			got = e.plugin(t, 5*time.Minute, append(args, replica)...)
		}

		if got.code != refused {
			got.must(t, 0)
		}

		return got.code == 0
	})
}

// namespaceWithStoreKeys returns the cluster with a new namespace, which has the keys of the backup store.
func (e *env) namespaceWithStoreKeys(t *testing.T, name string) *env {
	t.Helper()

	own := *e
	own.namespace = name
	own.createForTest(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}})
	own.createRestored(t, e.read(t, storeSecret, &corev1.Secret{}))

	return &own
}

// read reads an object of this namespace, and returns it.
func (e *env) read(t *testing.T, name string, object client.Object) client.Object {
	t.Helper()

	if err := e.client.Get(t.Context(), client.ObjectKey{Namespace: e.namespace, Name: name}, object); err != nil {
		t.Fatal(err)
	}

	return object
}

// createRestored creates an object in this namespace as a tool for backups restores it: without its UID and its owners.
func (e *env) createRestored(t *testing.T, object client.Object) {
	t.Helper()

	object.SetNamespace(e.namespace)
	object.SetUID("")
	object.SetResourceVersion("")
	object.SetOwnerReferences(nil)
	object.SetManagedFields(nil)

	if err := client.IgnoreAlreadyExists(e.client.Create(t.Context(), object)); err != nil {
		t.Fatal(err)
	}
}

// restoreNamespace copies a group with its Secrets, its Lease and the files of its volumes into this namespace.
func (e *env) restoreNamespace(t *testing.T, original *env, group *v1alpha1.SQLServerAvailabilityGroup) {
	t.Helper()

	var secrets corev1.SecretList
	if err := e.client.List(t.Context(), &secrets, client.InNamespace(original.namespace)); err != nil {
		t.Fatal(err)
	}

	for i := range secrets.Items {
		e.createRestored(t, &secrets.Items[i])
	}

	e.createRestored(t, original.read(t, v1alpha1.LeaseName(group.Name), &coordinationv1.Lease{}))

	for ordinal := range group.Replicas() {
		e.copyDataVolume(t, original, group.ReplicaName(ordinal), group.ReplicaName(ordinal))
	}

	e.createRestored(t, group.DeepCopy())
}

// copyDataVolume gives a pod of this namespace a PVC with the files that a running replica of the original has now.
func (e *env) copyDataVolume(t *testing.T, original *env, replica, pod string) {
	t.Helper()

	var source corev1.Pod
	var claim corev1.PersistentVolumeClaim

	const data = v1alpha1.VolumeKind(v1alpha1.VolumeData)

	original.read(t, replica, &source)
	original.read(t, data.ClaimName(replica), &claim)

	if pod != replica {
		claim.ObjectMeta = metav1.ObjectMeta{Name: data.ClaimName(pod)}
	}

	claim.Spec.VolumeName = ""
	maps.DeleteFunc(claim.Annotations, func(key, _ string) bool {
		return !strings.HasPrefix(key, v1alpha1.Group) || key == v1alpha1.AnnotationLastPod
	})
	e.createRestored(t, &claim)

	filler := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "fill-" + replica},
		Spec: corev1.PodSpec{
			NodeSelector:    map[string]string{corev1.LabelHostname: source.Spec.NodeName},
			SecurityContext: source.Spec.SecurityContext,
			Containers: []corev1.Container{{
				Name:            "fill",
				Image:           e.image,
				ImagePullPolicy: corev1.PullIfNotPresent,
				Command:         []string{"/bin/sh", "-c", "sleep 600"},
				VolumeMounts:    []corev1.VolumeMount{{Name: "data", MountPath: v1alpha1.DirData}},
			}},
			Volumes: []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{
				PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name},
			}}},
		},
	}
	e.createRestored(t, filler)
	e.kubectl(t, "-n", e.namespace, "wait", "--for=condition=Ready", "pod/"+filler.Name, "--timeout=55s").must(t, 0)

	// tar fails if the server removes a file meanwhile.
	eventually(t, "copied", time.Second, 2*time.Minute, func() bool {
		files, err := e.runInPod(t, original.namespace, replica, nil, "tar cf - $(ls -A)")
		if err == nil {
			_, err = e.runInPod(t, e.namespace, filler.Name, files, "tar xf -")
		}

		if err != nil {
			t.Logf("copy the volume of %s: %v", replica, err)
		}

		return err == nil
	})

	if err := deletePod(t.Context(), e, filler); err != nil {
		t.Fatal(err)
	}
}

// runInPod runs a script in the folder of a pod's data volume, and returns its output without logging it.
func (e *env) runInPod(t *testing.T, namespace, pod string, input []byte, script string) ([]byte, error) {
	t.Helper()

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	cmd := exec.CommandContext(ctx, kubectlPath(t), "--kubeconfig", e.cluster.Kubeconfig(), "-n", namespace,
		"exec", "-i", pod, "--", "/bin/sh", "-c", "cd "+v1alpha1.DirData+" && "+script)
	cmd.Env = isolate.Environ()
	cmd.Stdin = bytes.NewReader(input)

	return cmd.Output()
}

// wantRowsOf fails unless a server in this namespace has every row that the original's writer has reported.
func (e *env) wantRowsOf(t *testing.T, server string, written report) {
	t.Helper()

	values := strings.Fields(e.plugin(t, time.Minute, "sql", server, "-n", e.namespace, "-d", "orders",
		"-o", "csv", "-Q", "SELECT n FROM dbo.written WHERE client = N'original'").must(t, 0).stdout)

	for _, rows := range written.Acknowledged {
		for n := rows.First; n <= rows.Last; n++ {
			if !slices.Contains(values, strconv.FormatInt(n, 10)) {
				t.Fatalf("the copy lacks row %d", n)
			}
		}
	}
}

// wantUndisturbed fails if a write has failed since the earlier report, or if the group's primary has moved since then.
func wantUndisturbed(t *testing.T, w *writer, earlier report, group *v1alpha1.SQLServerAvailabilityGroup) {
	t.Helper()

	got := w.check(t)
	hasFailure := func(g gap) bool { return !g.Failed.IsZero() }

	if got.LastError != earlier.LastError || len(got.Unknown) > 0 || slices.ContainsFunc(got.Gaps, hasFailure) {
		t.Fatalf("a write to the original has failed: %s", got.LastError)
	}

	if epoch := w.e.group(t, copiedGroup).Status.Authority.Epoch; epoch != group.Status.Authority.Epoch {
		t.Fatalf("the original has failed over: its epoch is %d, and was %d", epoch, group.Status.Authority.Epoch)
	}
}
