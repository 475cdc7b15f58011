package e2e

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
)

var shipped = topology{group: "shipped", secondaries: 2}

// shippedSpec has a sidecar that prints the error log, ignores SIGTERM, and crashes while the file /state/crash exists.
// Its name sorts after mssql, because the helpers take the first container in a pod's status for the server.
const shippedSpec = `
acceptEula: "Y"
image: IMAGE
imagePullPolicy: IfNotPresent
replicas: [{}, {}, {}]
databases: [{name: orders}]
storage: {dataVolumeSize: 1Gi}
resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 2Gi}}
additionalVolumes: [{name: state, emptyDir: {}}]
sidecars:
  - name: shipper
    image: IMAGE
    command: [/bin/sh, -c]
    args: ["trap '' TERM; tail -n +1 -F /logs/errorlog & until [ -e /state/crash ]; do sleep 1; done; exit 3"]
    logsMountPath: /logs
    volumeMounts: [{name: state, mountPath: /state}]
`

// failoverTolerance is how much two failovers may differ on a busy machine. It is far less than the failover wait,
// which is what a missing proof of the server's exit would cost.
const failoverTolerance = 5 * time.Second

// TestPlatform_Sidecars runs a group with a log shipper, first working and then crashing in a loop.
func TestPlatform_Sidecars(t *testing.T) {
	e := suite(t, "platform", needsProcesses)
	e.createForTest(t, shippedGroup(t, e.image))
	e.waitGroup(t, shipped.group, "healthy", 4*time.Minute, healthy)
	s := e.scene(t, shipped, false, false)

	t.Run("reads the error log and nothing else", s.checkSidecarAccess)
	t.Run("ignoring SIGTERM does not hold up the pod", s.deleteSecondaryInTime)

	usual := s.timeKilledPrimary(t)

	t.Run("a crash loop moves nothing", s.crashSidecars)

	crashing := s.timeKilledPrimary(t)
	t.Logf("a killed primary stops writes for %s while the sidecars run, and for %s while they crash", usual, crashing)

	if crashing > usual+failoverTolerance {
		t.Error("crashing sidecars delay the failover")
	}
}

func shippedGroup(t *testing.T, image string) client.Object {
	t.Helper()

	spec := map[string]any{}
	if err := yaml.Unmarshal([]byte(strings.ReplaceAll(shippedSpec, "IMAGE", image)), &spec); err != nil {
		t.Fatal(err)
	}

	group := &unstructured.Unstructured{Object: map[string]any{"spec": spec}}
	group.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(desired.KindGroup))
	group.SetNamespace(namespace)
	group.SetName(shipped.group)

	return group
}

// shellIn runs a script in a container of a replica.
func (s *scene) shellIn(t *testing.T, replica, container, script string) result {
	t.Helper()

	return s.e.kubectl(t, "-n", namespace, "exec", replica, "-c", container, "--", "/bin/sh", "-c", script)
}

// checkSidecarAccess checks what the sidecar of the primary can read and write.
func (s *scene) checkSidecarAccess(t *testing.T) {
	logs := s.e.plugin(t, time.Minute, "logs", s.group, s.primary, "-n", namespace).must(t, 0).stdout
	if !slices.ContainsFunc(strings.Split(logs, "\n"), func(line string) bool {
		return strings.Contains(line, s.primary+"/shipper") && strings.Contains(line, "SQL Server")
	}) {
		t.Error("logs shows no line of the error log from the sidecar")
	}

	private := []string{desired.DirToken, desired.DirSA, desired.DirOperator, desired.DirTLS, desired.DirData + "/data"}
	for _, folder := range private {
		hasFiles := "ls " + folder + " | grep -q . && echo yes; true"
		if s.shellIn(t, s.primary, v1alpha1.ContainerName, hasFiles).must(t, 0).stdout == "" {
			t.Errorf("the server has no files in %s, so that folder proves nothing", folder)
		}

		if s.shellIn(t, s.primary, "shipper", hasFiles).must(t, 0).stdout != "" {
			t.Errorf("the sidecar sees files in %s", folder)
		}
	}

	if s.shellIn(t, s.primary, "shipper", "touch /logs/own && echo yes; true").must(t, 0).stdout != "" {
		t.Error("the sidecar can write to the folder of error logs")
	}
}

// deleteSecondaryInTime deletes the pod of a secondary, and checks that it is gone long before its grace period ends.
func (s *scene) deleteSecondaryInTime(t *testing.T) {
	replica := s.secondaries[0]
	begin := time.Now()

	s.e.kubectl(t, "-n", namespace, "delete", "pod", replica, "--timeout=30s").must(t, 0)
	t.Logf("the pod was gone after %s", time.Since(begin).Round(100*time.Millisecond))

	s.e.waitGroup(t, s.group, "without that pod", time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return !healthy(g)
	})
	s.e.waitGroup(t, s.group, "healthy again", 2*time.Minute, healthy)
}

// timeKilledPrimary kills the primary's server, checks every acknowledged row, and returns the gap in the writes.
func (s *scene) timeKilledPrimary(t *testing.T) time.Duration {
	t.Helper()
	s.failsOver(t)

	return time.Duration(s.client.check(t).LongestGap * float64(time.Second)).Round(100 * time.Millisecond)
}

// crashSidecars makes the sidecars of all replicas crash in a loop, and checks that only a problem comes of it.
func (s *scene) crashSidecars(t *testing.T) {
	replicas := s.e.group(t, s.group).ReplicaNames()
	epoch := s.authority(t).Epoch
	s.client.reset(t)

	for _, replica := range replicas {
		s.shellIn(t, replica, "shipper", "touch /state/crash").must(t, 0)
	}

	s.e.waitGroup(t, s.group, "in a crash loop", time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return meta.IsStatusConditionFalse(g.Status.Conditions, v1alpha1.ConditionSidecarsReady) &&
			!slices.ContainsFunc(replicas, func(replica string) bool { return !s.sidecarHasRestarted(t, replica) })
	})
	s.noFailedWrite(t, 10*time.Second)
	s.client.check(t)

	if got := s.authority(t).Epoch; got != epoch {
		t.Errorf("the epoch went from %d to %d", epoch, got)
	}

	if group := s.e.group(t, s.group); !healthy(group) {
		t.Errorf("the group is %s: %s", group.Status.Phase, group.Status.Reason)
	}

	status := s.e.plugin(t, time.Minute, "status", s.group, "-n", namespace).stdout
	if !strings.Contains(strings.Join(strings.Fields(status), " "), "sidecar shipper") {
		t.Errorf("status does not name the sidecar:\n%s", status)
	}
}

func (s *scene) sidecarHasRestarted(t *testing.T, replica string) bool {
	t.Helper()

	var pod corev1.Pod
	if err := s.e.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: replica}, &pod); err != nil {
		t.Fatal(err)
	}

	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.Name == "shipper" && c.RestartCount > 0
	})
}
