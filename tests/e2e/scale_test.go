package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// A group of three shrinks to one and grows again while a client writes. The primary is among the replicas that leave,
// and on the local cluster the controller is killed in the middle of each direction.
func TestDayTwoScale(t *testing.T) {
	e := dayTwo(t)
	top := topology{group: "elastic", flags: []string{"--replicas", "3"}, secondaries: 2}
	e.ensureGroup(t, top)
	defer func() {
		if t.Failed() {
			t.Log(e.kubectl(t, "-n", namespace, "get", "sqlag", top.group, "-o", "yaml").stdout)
		}

		e.dropGroup(t, top)
	}()
	c := &changeScene{scene: e.scene(t, top, false, false)}
	first := e.podUID(t, "elastic-0")
	volumes := c.dataVolumes(t)
	gap := func(t *testing.T) float64 {
		t.Helper()
		c.client.waitCount(t, 20, time.Minute)
		longest := c.client.check(t).LongestGap
		c.client.reset(t)
		t.Logf("longest gap: %.1f s", longest)

		return longest
	}

	e.plugin(t, 2*time.Minute, "failover", c.group, "--to", "elastic-2", "-n", namespace, "--yes").must(t, 0)
	e.waitGroup(t, c.group, "healthy after the switchover", 2*time.Minute, healthy)
	switchover := gap(t)

	t.Run("an old manifest removes nothing", func(t *testing.T) {
		e.kubectl(t, "-n", namespace, "patch", "sqlag", c.group, "--type=json", "-p",
			`[{"op":"remove","path":"/spec/replicas/2"}]`).must(t, 0)

		g := e.waitGroup(t, c.group, "told in Configured", time.Minute,
			func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
				x := meta.FindStatusCondition(g.Status.Conditions, v1alpha1.ConditionConfigured)
				return x != nil && x.Reason == v1alpha1.ReasonScaleDownNotConfirmed && healthy(g)
			})
		if g.Status.PrimaryReplica != "elastic-2" || g.Status.ReadyReplicas != "3/3" {
			t.Errorf("the primary is %s, and %s replicas are ready", g.Status.PrimaryReplica, g.Status.ReadyReplicas)
		}

		if r := e.plugin(t, time.Minute, "status", c.group, "-n", namespace); !strings.Contains(
			strings.Join(strings.Fields(r.stdout), " "), "scale elastic --replicas 2",
		) {
			t.Errorf("status does not name the command:\n%s", r.stdout)
		}
	})
	t.Run("three to one", func(t *testing.T) {
		e.plugin(t, time.Minute, "scale", c.group, "-n", namespace, "--replicas", "1", "--yes").must(t, 5)
		done := c.background(
			"scale", c.group, "-n", namespace, "--replicas", "1", "--yes", "--confirm", c.group, "--timeout", "4m",
		)
		e.waitGroup(t, c.group, "one replica out of the commit rule",
			2*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
				return g.Status.CommitRule != nil && len(g.Status.CommitRule.Set) < 3
			})

		if e.local() {
			c.killController(t)
		}

		done(t).must(t, 0)
		e.waitGroup(t, c.group, "healthy alone", time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return healthy(g) &&
				g.Status.ReadyReplicas == "1/1" &&
				meta.IsStatusConditionTrue(g.Status.Conditions, v1alpha1.ConditionConfigured)
		})
		c.removed(t, "elastic-1")
		c.removed(t, "elastic-2")

		trusted := e.query(t, c.group, "master",
			"SELECT name FROM sys.certificates WHERE name LIKE 'kubectl_mssql_elastic%'")
		if len(trusted) != 1 {
			t.Errorf("the primary has these endpoint certificates: %v", trusted)
		}

		// The machine is shared, so the bound is generous.
		if longest := gap(t); longest > 2*switchover+3 {
			t.Errorf("writes stopped for %.1f s, and for %.1f s in a switchover", longest, switchover)
		}
	})
	t.Run("one to three", func(t *testing.T) {
		done := c.background("scale", c.group, "-n", namespace, "--replicas", "3", "--yes", "--timeout", "4m")
		e.waitGroup(t, c.group, "one replica back", 3*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return replica(g, "elastic-1").Role == "SECONDARY"
		})

		if e.local() {
			c.killController(t)
		}

		done(t).must(t, 0)
		e.waitGroup(t, c.group, "healthy and at rest", 2*time.Minute,
			func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
				return healthy(g) &&
					g.Status.SafeTargets == "2" &&
					meta.IsStatusConditionFalse(g.Status.Conditions, v1alpha1.ConditionRollingChange)
			})

		if longest := gap(t); longest > switchover+3 {
			t.Errorf("writes stopped for %.1f s, and for %.1f s in a switchover", longest, switchover)
		}

		if now := c.dataVolumes(t); now != volumes {
			t.Errorf("the volumes were %v, and are %v", volumes, now)
		}
	})

	if e.podUID(t, "elastic-0") != first {
		t.Error("the pod of elastic-0 was replaced")
	}

	t.Run("a returned replica has every row", func(t *testing.T) {
		e.plugin(t, 2*time.Minute, "failover", c.group, "--to", "elastic-2", "-n", namespace, "--yes").must(t, 0)
		gap(t)
	})
}

// dataVolumes returns the UIDs of the three data PVCs.
func (c *changeScene) dataVolumes(t *testing.T) (uids [3]types.UID) {
	t.Helper()

	for i := range uids {
		var claim corev1.PersistentVolumeClaim
		if err := c.e.client.Get(t.Context(), client.ObjectKey{
			Namespace: namespace,
			Name:      fmt.Sprintf("data-%s-%d", c.group, i),
		}, &claim); err != nil {
			t.Error(err)
		}

		uids[i] = claim.UID
	}

	return uids
}

// removed checks that a replica has neither a pod nor a Secret, and that its PVC records the end of its last pod.
func (c *changeScene) removed(t *testing.T, name string) {
	t.Helper()

	for what, o := range map[string]client.Object{
		name:                                &corev1.Pod{},
		v1alpha1.ReplicaTLSSecretName(name): &corev1.Secret{},
	} {
		if err := c.e.client.Get(t.Context(), client.ObjectKey{
			Namespace: namespace,
			Name:      what,
		}, o); !apierrors.IsNotFound(err) {
			t.Errorf("%s is still there: %v", what, err)
		}
	}

	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "data-" + name}}
	err := c.e.client.Get(t.Context(), client.ObjectKeyFromObject(claim), claim)
	if last := claim.Annotations[v1alpha1.AnnotationLastPod]; err != nil || !strings.Contains(last, `"ended"`) {
		t.Errorf("PVC %s: %v, last pod %s", claim.Name, err, last)
	}
}
