package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
)

const moveAfter = 15 * time.Second

// moving is an instance whose node will be lost.
type moving struct {
	e          *env
	name, node string
	managerPID int
	first      corev1.Pod
	// writers use the Service, one for each database. local runs beside the first pod, and writes only to it.
	writers map[string]*writer
	local   *writer
	began   mark
}

func (e *env) createMoving(t *testing.T, name, class, node string) *moving {
	t.Helper()
	manifest := e.plugin(t, time.Minute, append([]string{
		"create", "instance", name, "-n", namespace, "--edition", "Standard", "--move-on-node-loss", "--accept-eula",
		"--image", e.image, "--image-pull-policy", "IfNotPresent", "--storage", "1Gi", "--storage-class", class,
		"--cpu", "10m", "--dry-run=client", "-o", "yaml",
	},
		backupFlags()...)...).must(t, 0).stdout
	// The toleration shortens the wait for the eviction of a pod whose manager still responds.
	placement := fmt.Sprintf(`spec: {nodeLoss: {afterSeconds: %.0f}, terminationGracePeriodSeconds: 30,
  tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 30}],
  affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [
    {weight: 100, preference: {matchFields: [{key: metadata.name, operator: In, values: [%s]}]}}]}}}`,
		moveAfter.Seconds(), node)
	var i v1alpha1.SQLServerInstance
	for _, text := range []string{manifest, placement} {
		if err := yaml.UnmarshalStrict([]byte(text), &i); err != nil {
			t.Fatal(err)
		}
	}

	if err := e.client.Create(t.Context(), &i); err != nil {
		t.Fatal(err)
	}

	return &moving{e: e, name: name, node: node, writers: map[string]*writer{}}
}

// write creates the databases and their writers, and waits for the first backups.
func (m *moving) write(t *testing.T, databases ...string) {
	t.Helper()
	var i v1alpha1.SQLServerInstance
	m.when(t, "running", func(ctx context.Context) bool {
		return m.get(ctx, m.name, &i) == nil &&
			i.Status.Phase == v1alpha1.PhaseRunning &&
			m.get(ctx, i.ReplicaName(), &m.first) == nil
	})

	if m.first.Spec.NodeName != m.node {
		t.Fatalf("%s runs on %s instead of %s", m.name, m.first.Spec.NodeName, m.node)
	}

	t.Log(meta.FindStatusCondition(i.Status.Conditions, v1alpha1.ConditionMoveReady))
	m.managerPID = processesOf(t, m.e.containerID(t, m.first.Name))[0]

	secret, key := i.Spec.SAPasswordSecret(m.name)
	start := func(name, node, host, database string) *writer {
		return m.e.runWriter(t, m.name, m.name+"-"+name, node, "/secret", &corev1.SecretVolumeSource{
			SecretName: secret,
			Items:      []corev1.KeyToPath{{Key: key, Path: "password"}},
		},
			"-server", fmt.Sprintf("%s:%d", host, v1alpha1.PortTDS), "-database", database, "-interval", "150ms")
	}
	for _, database := range databases {
		m.e.query(t, m.name, "master", "CREATE DATABASE "+database)
		m.writers[database] = start(database, "node1", i.ServiceName(), database)
	}

	if len(databases) > 0 {
		m.local = start("local", m.node, m.first.Status.PodIP, databases[0])
	}
}

func (m *moving) get(ctx context.Context, name string, o client.Object) error {
	return m.e.quick.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, o)
}

// when waits for a state, and returns the time at which it saw it.
func (m *moving) when(t *testing.T, what string, ok func(context.Context) bool) time.Time {
	t.Helper()
	eventually(t, m.name+" "+what, 100*time.Millisecond, 8*time.Minute, func() bool { return ok(t.Context()) })
	t.Logf("%s: %s is %s", time.Now().Format(time.TimeOnly), m.name, what)

	return time.Now()
}

func (m *moving) says(t *testing.T, text string) {
	t.Helper()
	var screen string
	defer func() { t.Log(screen) }()
	eventually(t, "saying "+text, 2*time.Second, 2*time.Minute, func() bool {
		screen = m.e.plugin(t, time.Minute, "status", m.name, "-n", namespace).stdout
		return strings.Contains(strings.Join(strings.Fields(screen), " "), text)
	})
}

func (m *moving) nodeNotReady(ctx context.Context) bool {
	var n corev1.Node
	return m.get(ctx, m.node, &n) == nil && !workload.ViewNode(&n).Ready
}

func (m *moving) podGone(ctx context.Context) bool {
	var p corev1.Pod
	err := m.get(ctx, m.first.Name, &p)

	return apierrors.IsNotFound(err) || (err == nil && p.UID != m.first.UID)
}

func (m *moving) moved(ctx context.Context) bool {
	var p corev1.Pod
	return m.get(ctx, m.first.Name, &p) == nil && p.Spec.NodeName != "" && p.Spec.NodeName != m.node
}

func (m *moving) claim(ctx context.Context) (c corev1.PersistentVolumeClaim) {
	_ = m.get(ctx, "data-"+m.first.Name, &c) // callers poll
	return c
}

func (m *moving) detached(ctx context.Context) bool {
	var all storagev1.VolumeAttachmentList
	volume := m.claim(ctx).Spec.VolumeName

	return volume != "" &&
		m.e.quick.List(ctx, &all) == nil &&
		!slices.ContainsFunc(all.Items, func(a storagev1.VolumeAttachment) bool {
			return a.Spec.NodeName == m.node && *a.Spec.Source.PersistentVolumeName == volume
		})
}

// waitBackedUp waits until each database can be restored, and marks that moment.
func (m *moving) waitBackedUp(t *testing.T) {
	t.Helper()

	for database := range m.writers {
		eventually(t, "backed up", 5*time.Second, 4*time.Minute, func() bool {
			return len(m.e.windows(t, m.name, database)) > 0
		})
	}

	m.began = m.writers["orders"].mark(t)
}

// checkRows finds each acknowledged row on the new server, no write of the old one since the move, and no
// hole in the backups.
func (m *moving) checkRows(t *testing.T) {
	var pod corev1.Pod
	if err := m.get(t.Context(), m.first.Name, &pod); err != nil {
		t.Fatal(err)
	}

	if m.local != nil {
		// a frozen client reads its last answer late
		if m.local.check(t).LastAck.After(pod.CreationTimestamp.Add(time.Second)) && m.name != "frozen" {
			t.Error("the old server has acknowledged a write after the creation of the new pod")
		}
	}

	for database, w := range m.writers {
		told := w.waitCount(t, 5, time.Minute)
		there, _ := w.rows(t, database)
		t.Logf("%s: %d rows, down for %.0f s", database, told.Count, told.LongestGap)

		if missing := told.missing(there, told.newest()); missing > 0 {
			t.Errorf("%d acknowledged rows of %s are lost", missing, database)
		}

		eventually(t, "restorable across the move", 10*time.Second, 3*time.Minute, func() bool {
			all := m.e.windows(t, m.name, database)
			return len(all) == 1 && !all[0].From.After(m.began.at) && all[0].Until.After(pod.CreationTimestamp.Time)
		})
	}
}
