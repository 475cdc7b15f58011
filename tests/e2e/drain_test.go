package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

const drained = "drained"

// drains is a group with backups and a writer, on nodes that the test cordons and drains.
type drains struct {
	*scene
	nodes []string
	// switchover is the longest gap that a requested switchover has caused in this run.
	switchover float64
}

func TestDayTwoDrain(t *testing.T) {
	e := dayTwo(t, needsVolumeDriver)
	e.startStore(t)
	top := topology{group: drained, flags: append([]string{"--replicas", "3"}, backupFlags()...), secondaries: 2}
	e.ensureGroup(t, top)
	t.Cleanup(func() {
		e.reportIfFailed(t)
		e.dropWithin(drained)
	})
	e.waitGroup(t, drained, "backed up", 2*time.Minute, backedUp)
	d := &drains{scene: e.scene(t, top, false, false)}
	d.nodes = slices.Sorted(maps.Values(d.node))
	first := d.client.mark(t)
	e.plugin(t, 2*time.Minute, "failover", drained, "-n", namespace, "--yes").must(t, 0)
	d.switchover = d.gap(t)

	t.Run("an autoscaler's taint moves the primary", d.taint)
	t.Run("all nodes in turn, twice", d.inTurn)
	t.Run("two nodes at once", d.twoAtOnce)
	t.Run("the command in status spreads the replicas", d.spread)
	t.Run("a replica stays pending", d.pending)
	t.Run("a replica is being seeded", d.seeding)
	t.Run("failover is possible again soon after both secondaries are back", d.bothSecondaries)
	t.Run("the backups have no hole", func(t *testing.T) {
		last := d.client.mark(t)
		eventually(t, "restorable without a hole", 5*time.Second, 3*time.Minute, func() bool {
			return slices.ContainsFunc(e.windows(t, drained, "orders"), func(w struct{ From, Until time.Time }) bool {
				return !w.From.After(first.at) && !w.Until.Before(last.at)
			})
		})
	})
}

// dropWithin deletes a group after the test's context has ended.
func (e *env) dropWithin(group string) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	_ = e.client.Delete(ctx, &v1alpha1.SQLServerAvailabilityGroup{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: group},
	})
}

// gap waits for a healthy group, checks every acknowledged row, and returns the longest gap since the last call.
func (d *drains) gap(t *testing.T) float64 {
	t.Helper()
	d.client.waitCount(t, 20, 2*time.Minute)
	d.e.waitGroup(t, drained, "healthy", 3*time.Minute, healthy)
	gap := d.client.check(t).LongestGap
	d.client.reset(t)

	return gap
}

// oneSwitchover fails if writes have paused for much longer than at the requested switchover. A failover, or a commit
// that waits for a stopped secondary, takes ten seconds or more.
func (d *drains) oneSwitchover(t *testing.T) {
	t.Helper()
	gap := d.gap(t)
	t.Logf("longest gap %.1f s; that of a requested switchover was %.1f s", gap, d.switchover)

	if gap > d.switchover+7 {
		t.Errorf("writes paused for %.1f s", gap)
	}

	for _, h := range d.e.group(t, drained).Status.History {
		if (h.Kind != "planned" && h.Kind != "bootstrap") || h.Result != "done" {
			t.Errorf("a role change was no completed switchover: %+v", h)
		}
	}
}

func (d *drains) patchNode(ctx context.Context, node, spec string) error {
	return d.e.client.Patch(
		ctx,
		&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: node}},
		client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`)),
	)
}

// mark changes the spec of a node. The function that it returns undoes that, as does the end of the test.
func (d *drains) mark(t *testing.T, node, spec, undo string) func() {
	t.Helper()

	if err := d.patchNode(t.Context(), node, spec); err != nil {
		t.Fatal(err)
	}

	d.timeline.note("%s: %s", node, spec)
	back := func() {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()

		if err := d.patchNode(ctx, node, undo); err != nil {
			t.Error(err)
		}
	}
	t.Cleanup(back)

	return back
}

func (d *drains) cordon(t *testing.T, node string) func() {
	t.Helper()
	return d.mark(t, node, `{"unschedulable":true}`, `{"unschedulable":null}`)
}

// drain runs kubectl drain until the node is empty. It leaves only the writer, which has no controller.
func (d *drains) drain(t *testing.T, nodes ...string) {
	t.Helper()

	args := slices.Concat([]string{"drain"}, nodes, []string{
		"--ignore-daemonsets", "--delete-emptydir-data", "--pod-selector", "app.kubernetes.io/name", "--timeout", "50s",
	})
	for range 3 {
		if d.e.kubectl(t, args...).code == 0 {
			return
		}
	}

	d.e.plugin(t, time.Minute, "status", drained, "-n", namespace, "-v")
	t.Fatalf("%v cannot be drained: %+v",
		nodes, meta.FindStatusCondition(d.e.group(t, drained).Status.Conditions, v1alpha1.ConditionConfigured))
}

// where returns the primary, and the node of each replica.
func (d *drains) where(t *testing.T) (primary string, node map[string]string) {
	t.Helper()

	g := d.e.waitGroup(t, drained, "healthy", 3*time.Minute, healthy)
	node = map[string]string{}
	for _, r := range g.Status.ReplicaStatuses {
		node[r.Name] = r.Node
	}

	return g.Status.PrimaryReplica, node
}

// evict returns whether the disruption budget allows the eviction of a pod.
func (d *drains) evict(t *testing.T, pod string, dryRun ...string) bool {
	t.Helper()
	name := metav1.ObjectMeta{Namespace: namespace, Name: pod}

	err := d.e.client.SubResource("eviction").Create(t.Context(), &corev1.Pod{ObjectMeta: name}, &policyv1.Eviction{
		ObjectMeta:    name,
		DeleteOptions: &metav1.DeleteOptions{DryRun: dryRun},
	})
	if err != nil && !apierrors.IsTooManyRequests(err) {
		t.Fatal(err)
	}

	return err == nil
}

// says waits until the drain is blocked for this reason, and checks that status shows it.
func (d *drains) says(t *testing.T, why string) {
	t.Helper()
	d.e.waitGroup(t, drained, "blocked because "+why, time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return g.Status.Drain != nil &&
			g.Status.Drain.BlockedSince != nil &&
			strings.Contains(g.Status.Drain.Message, why)
	})

	if screen := d.e.plugin(t, time.Minute, "status", drained, "-n", namespace).stdout; !strings.Contains(screen, why) {
		t.Errorf("status does not say %q", why)
	}
}

func (d *drains) taint(t *testing.T) {
	primary, node := d.where(t)
	d.mark(t, node[primary], `{"taints":[{"key":"karpenter.sh/disrupted","effect":"NoSchedule"}]}`, `{"taints":null}`)

	g := d.e.waitGroup(t, drained, "switched over", time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return healthy(g) && g.Status.PrimaryReplica != primary
	})
	if want := "node " + node[primary] + " is being drained"; g.Status.History[0].Cause != want {
		t.Errorf("the cause is %q, want %q", g.Status.History[0].Cause, want)
	}

	d.oneSwitchover(t)
	d.e.plugin(t, time.Minute, "status", drained, "-n", namespace)
}

// inTurn waits for nothing between two nodes: only the disruption budget sets the pace.
func (d *drains) inTurn(t *testing.T) {
	first := d.authority(t).Epoch
	for _, node := range slices.Concat(d.nodes, d.nodes) {
		epoch := d.authority(t).Epoch
		uncordon := d.cordon(t, node)
		d.drain(t, node)
		uncordon()

		if moves := d.authority(t).Epoch - epoch; moves > 1 {
			t.Errorf("the drain of %s caused %d switchovers", node, moves)
		}
	}

	t.Logf("%d switchovers in all", d.authority(t).Epoch-first)
	d.oneSwitchover(t)
}

// spread follows the advice of status. After the drain of two nodes, all replicas are on the third.
func (d *drains) spread(t *testing.T) {
	for moved := 0; ; moved++ {
		_, node := d.where(t)
		if len(slices.Compact(slices.Sorted(maps.Values(node)))) == len(node) {
			if moved == 0 {
				t.Error("no replicas shared a node")
			}

			return
		}

		if moved == len(node)-1 {
			t.Fatalf("the replicas are still on %v", node)
		}

		var doc struct{ SharedNodes []struct{ Command string } }
		eventually(t, "offered a command", time.Second, 30*time.Second, func() bool {
			out := d.e.plugin(t, time.Minute, "status", drained, "-n", namespace, "-o", "json").stdout

			return json.Unmarshal([]byte(out), &doc) == nil &&
				len(doc.SharedNodes) == 1 &&
				doc.SharedNodes[0].Command != ""
		})
		d.e.plugin(t, time.Minute, "status", drained, "-n", namespace)
		words := strings.Fields(doc.SharedNodes[0].Command)
		d.e.plugin(t, 3*time.Minute, append(words[slices.Index(words, "restart"):], "--yes")...).must(t, 0)
	}
}

func (d *drains) twoAtOnce(t *testing.T) {
	primary, node := d.where(t)

	epoch := d.authority(t).Epoch
	two := []string{node[primary], d.nodes[(slices.Index(d.nodes, node[primary])+1)%len(d.nodes)]}
	for _, n := range two {
		d.cordon(t, n)
	}

	d.drain(t, two...)
	d.oneSwitchover(t)

	if moves := d.authority(t).Epoch - epoch; moves != 1 {
		t.Errorf("the drain caused %d switchovers", moves)
	}
}

// pending cordons the whole pool, so that an evicted replica finds no node.
func (d *drains) pending(t *testing.T) {
	primary, node := d.where(t)
	var uncordon []func()
	for _, n := range d.nodes {
		uncordon = append(uncordon, d.cordon(t, n))
	}

	secondary := d.another(primary)
	eventually(t, "evicted", time.Second, time.Minute, func() bool { return d.evict(t, secondary) })
	d.says(t, secondary+" is not ready")
	d.e.waitGroup(t, drained, "pending", time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return slices.ContainsFunc(g.Status.ReplicaStatuses, func(r v1alpha1.ReplicaStatus) bool {
			return r.State == "pending"
		})
	})
	d.says(t, "is being drained too")

	if d.evict(t, primary, metav1.DryRunAll) {
		t.Error("the primary can be evicted while a replica is pending")
	}

	free := (slices.Index(d.nodes, node[primary]) + 1) % len(d.nodes)
	uncordon[free]()
	d.e.waitGroup(t, drained, "switched over to the node that is back",
		2*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
			return slices.ContainsFunc(g.Status.ReplicaStatuses, func(r v1alpha1.ReplicaStatus) bool {
				return r.Name == g.Status.PrimaryReplica && r.Node == d.nodes[free]
			})
		})
	d.oneSwitchover(t)
}

// another returns a replica other than the given one.
func (d *drains) another(replica string) string {
	names := slices.Sorted(maps.Keys(d.node))
	return names[(slices.Index(names, replica)+1)%len(names)]
}

// seeding drains the primary's node while a new database is on its way to the secondaries.
func (d *drains) seeding(t *testing.T) {
	d.e.skipWithout(t, needsServerFaults)
	primary, node := d.where(t)
	stall := func(on int) {
		d.e.query(t, drained, "master", fmt.Sprintf("EXEC mssqlsim.fault @kind = N'seedstall', @on = N'%d'", on),
			"--replica", primary)
	}
	stall(1)
	d.e.kubectl(t, "-n", namespace, "patch", "sqlag", drained, "--type=json", "-p",
		`[{"op":"add","path":"/spec/databases/-","value":{"name":"second"}}]`).must(t, 0)
	d.e.waitGroup(t, drained, "seeding", time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return slices.ContainsFunc(g.Status.ReplicaStatuses, func(r v1alpha1.ReplicaStatus) bool {
			return r.State == "seeding"
		})
	})
	d.cordon(t, node[primary])
	d.says(t, "the operator holds evictions")
	// The disruption controller needs a moment to see the new budget.
	if wait.PollUntilContextTimeout(t.Context(), time.Second, 10*time.Second, true,
		func(context.Context) (bool, error) {
			return !d.evict(t, primary, metav1.DryRunAll), nil
		}) != nil {
		t.Error("the primary can be evicted while the secondaries are seeded")
	}

	stall(0)
	d.drain(t, node[primary])
	d.oneSwitchover(t)
}

// bothSecondaries deletes their pods, which no budget prevents, so that commits stop waiting for a secondary.
func (d *drains) bothSecondaries(t *testing.T) {
	primary, _ := d.where(t)
	var uncordon []func()
	for _, n := range d.nodes {
		uncordon = append(uncordon, d.cordon(t, n))
	}

	for _, pod := range []string{d.another(primary), d.another(d.another(primary))} {
		d.e.kubectl(t, "-n", namespace, "delete", "pod", pod).must(t, 0)
	}

	d.waitRule(t, 0, time.Minute)

	for _, undo := range uncordon {
		undo()
	}

	d.e.waitGroup(t, drained, "synchronized", 2*time.Minute, func(g *v1alpha1.SQLServerAvailabilityGroup) bool {
		return !slices.ContainsFunc(g.Status.ReplicaStatuses, func(r v1alpha1.ReplicaStatus) bool {
			return !r.Ready || r.SynchronizationState != "SYNCHRONIZED"
		})
	})
	d.waitRule(t, 1, 20*time.Second)
	d.gap(t)
}
