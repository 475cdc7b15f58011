package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/cluster/csi"
)

// TestDayTwoDisks lets the primary of a group, and an instance, fill real file systems of 1 to 3 GiB,
// which are in memory.
func TestDayTwoDisks(t *testing.T) {
	e := dayTwo(t, needsVolumeDriver, needsServerFaults)
	class := &storagev1.StorageClass{
		ObjectMeta:           metav1.ObjectMeta{Name: "filling"},
		Provisioner:          csi.DriverName,
		AllowVolumeExpansion: ptr.To(true),
		VolumeBindingMode:    ptr.To(storagev1.VolumeBindingWaitForFirstConsumer),
		Parameters:           map[string]string{csi.ParameterEnforced: "true", csi.ParameterRefusals: "2"},
	}
	if err := client.IgnoreAlreadyExists(e.client.Create(t.Context(), class)); err != nil {
		t.Fatal(err)
	}

	flags := []string{"--storage-class", class.Name, "--memory", "6Gi"}
	top := topology{group: "disks", flags: append([]string{"--replicas", "3"}, flags...), secondaries: 2}
	alone := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "disk"}}
	e.plugin(t, time.Minute,
		append([]string{
			"create", "instance", alone.Name, "-n", namespace, "--accept-eula", "--image", e.image,
			"--image-pull-policy", "IfNotPresent", "--storage", "1Gi", "--cpu", "10m", "--wait=false",
		},
			flags...)...).must(t, 0)
	e.ensureGroup(t, top)
	s := e.scene(t, top, false, false)
	g := e.group(t, top.group)
	t.Cleanup(func() { e.dropWithVolumes(t, g, alone) })
	e.limitGrowth(t, g, "2Gi")
	e.waitGroup(t, g.Name, "measured", time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return pressure(g).Status == metav1.ConditionFalse
	})
	// The transaction log of the primary waits for a fenced replica.
	absent := s.secondaries[0]
	e.plugin(t, 2*time.Minute, "fence", "on", g.Name, absent, "-n", namespace, "--yes").must(t, 0)
	s.client.waitCount(t, 5, time.Minute)
	before := s.client.waitCount(t, 5, time.Minute)
	e.fill(t, g.Name, 10<<20, 3<<30)

	t.Run("it grows before a write fails, although the driver refuses twice", func(t *testing.T) {
		e.waitGroup(t, g.Name, "expanded", 3*time.Minute, allVolumesHave("2Gi"))

		if r := s.client.waitCount(t, 5, time.Minute); strings.Contains(r.LastError, "full") ||
			len(r.Unknown) != len(before.Unknown) {
			t.Errorf("a write failed: %s", r.LastError)
		}

		if events := e.kubectl(
			t, "get", "events", "-n", namespace, "--field-selector", "reason=VolumeResizeFailed",
		).stdout; !strings.Contains(events, "modified too recently") {
			t.Error("the driver has not refused")
		}

		e.plugin(t, time.Minute, "status", g.Name, "-n", namespace)
	})
	e.plugin(t, 2*time.Minute, "status", alone.Name, "-n", namespace)
	e.limitGrowth(t, alone, "2Gi")
	e.fill(t, alone.Name, 10<<20, 1200<<20)

	t.Run("at its limit the condition says when it is full", func(t *testing.T) { forecastHolds(t, s, absent) })

	t.Run("a full disk ends without a restart, with the old size in the spec", func(t *testing.T) {
		e.fill(t, g.Name, 10<<20, 2000<<20)
		e.limitGrowth(t, g, "3Gi")
		now := e.waitGroup(t, g.Name, "expanded again", 2*time.Minute,
			func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
				return allVolumesHave("3Gi")(g) && pressure(g).Status == metav1.ConditionFalse
			})
		s.client.waitCount(t, 20, time.Minute)

		if size := now.Spec.Storage.DataVolumeSize.String(); size != "1Gi" ||
			!meta.IsStatusConditionTrue(now.Status.Conditions, v1alpha1.ConditionConfigured) {
			t.Errorf("the spec has %s: %+v", size, now.Status.Conditions)
		}

		var pod corev1.Pod
		if err := e.client.Get(
			t.Context(), client.ObjectKey{Namespace: namespace, Name: s.primary}, &pod,
		); err != nil || restarts(&pod) != s.restarts[s.primary] || s.granted(t) {
			t.Errorf("the primary has restarted or changed: %v", err)
		}

		e.plugin(t, 3*time.Minute, "fence", "off", g.Name, absent, "-n", namespace, "--yes").must(t, 0)
		e.waitGroup(t, g.Name, "healthy", 2*time.Minute, healthy)
		s.client.check(t)
	})

	t.Run("an instance grows too", func(t *testing.T) {
		var document struct {
			Volumes []struct{ SizeBytes, AvailableBytes int64 }
		}
		err := wait.PollUntilContextTimeout(t.Context(), 5*time.Second, 2*time.Minute, true,
			func(context.Context) (bool, error) {
				err := json.Unmarshal(
					[]byte(e.plugin(t, time.Minute, "status", alone.Name, "-n", namespace, "-o", "json").stdout),
					&document,
				)

				return len(document.Volumes) == 1 &&
					document.Volumes[0].SizeBytes-document.Volumes[0].AvailableBytes > 1100<<20, err
			})
		if err != nil {
			t.Errorf("%+v: %v", document, err)
		}

		e.plugin(t, time.Minute, "status", alone.Name, "-n", namespace, "-v")
	})
}

// forecastHolds compares the first forecast at the limit with the time of the first failed write.
func forecastHolds(t *testing.T, s *scene, absent string) {
	t.Helper()
	g := s.e.waitGroup(t, s.group, "at its limit", 3*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return pressure(g).Reason == v1alpha1.ReasonGrowthLimitReached && replica(g, s.primary).Volume.FullAt != nil
	})
	told, fullAt := time.Now(), replica(g, s.primary).Volume.FullAt.Time
	t.Log(pressure(g).Message)

	err := wait.PollUntilContextTimeout(t.Context(), 200*time.Millisecond, 3*time.Minute, true,
		func(ctx context.Context) (bool, error) {
			r, _ := s.client.report(ctx)
			return strings.Contains(r.LastError, "is full"), nil
		})
	if err != nil {
		t.Fatal("no write has failed")
	}

	forecast := fullAt.Sub(told)
	truth := time.Since(told)
	t.Logf("forecast: full in %s; the first write failed after %s",
		forecast.Round(100*time.Millisecond), truth.Round(100*time.Millisecond))

	if (forecast - truth).Abs() > truth/5 {
		t.Error("the forecast is off by more than a fifth")
	}

	s.e.waitGroup(t, s.group, "full, with a log that waits",
		time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return strings.Contains(pressure(g).Message, "is full: ") &&
				strings.Contains(pressure(g).Message, "until it reaches "+absent)
		})
	s.e.plugin(t, time.Minute, "status", s.group, "-n", namespace)
}

func pressure(g *v1alpha1.SQLServerAvailabilityGroup) metav1.Condition {
	return ptr.Deref(
		meta.FindStatusCondition(g.Status.Conditions, v1alpha1.ConditionStoragePressure), metav1.Condition{},
	)
}

func allVolumesHave(size string) func(*v1alpha1.SQLServerAvailabilityGroup) bool {
	return func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		for _, r := range g.Status.ReplicaStatuses {
			if r.Volume == nil || r.Volume.Capacity != size {
				return false
			}
		}

		return true
	}
}

// limitGrowth sets growth.maxSize, and has the volumes deleted with their PVCs.
func (e *env) limitGrowth(t *testing.T, server client.Object, size string) {
	t.Helper()

	patch := client.RawPatch(types.MergePatchType,
		fmt.Appendf(nil, `{"spec":{"storage":{"reclaimPolicy":"Delete","growth":{"maxSize":%q}}}}`, size))
	if err := e.client.Patch(t.Context(), server, patch); err != nil {
		t.Fatal(err)
	}
}

// fill makes a file of the server grow by step bytes a second, until it has upTo.
func (e *env) fill(t *testing.T, server string, step, upTo int64) {
	t.Helper()
	e.plugin(t, time.Minute, "sql", server, "-n", namespace, "-Q",
		fmt.Sprintf("EXEC mssqlsim.fault @kind = 'fill', @step = '%d', @every = '1s', @upto = '%d'",
			step, upTo)).must(t, 0)
}

// dropWithVolumes deletes servers and their volumes, which returns the memory that those take.
func (e *env) dropWithVolumes(t *testing.T, servers ...client.Object) {
	e.reportIfFailed(t)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	for _, server := range servers {
		err := e.client.Delete(ctx, server)
		if err == nil {
			err = e.client.DeleteAllOf(
				ctx,
				&corev1.PersistentVolumeClaim{},
				client.InNamespace(namespace),
				client.MatchingLabels{v1alpha1.LabelInstance: server.GetName()},
			)
		}

		if err != nil {
			t.Errorf("delete %s: %v", server.GetName(), err)
		}
	}
}
