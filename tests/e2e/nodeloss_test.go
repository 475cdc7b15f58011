package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/workload"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/cluster"
	"github.com/kubectl-mssql/kubectl-mssql/tests/support/cluster/csi"
)

// Instances leave nodes that are lost in five ways. No node gets a taint, so they share Kubernetes' wait
// of six minutes.
func TestNodeLoss(t *testing.T) {
	e := suite(t, "nodeloss", needsProcesses, needsServerFaults)
	ctx := t.Context()
	c := e.cluster.(*cluster.Local)
	must := func(errs ...error) {
		t.Helper()

		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	must(c.AttachVolumes(ctx), e.detachingClass(ctx, "fencing", csi.DetachRevokes, true),
		e.detachingClass(ctx, "unvouched", csi.DetachIgnored, false),
		e.detachingClass(ctx, "untrue", csi.DetachIgnored, true))
	e.startStore(t)
	addNode := func() string {
		node, err := c.AddNode(ctx)
		must(err)

		return node
	}
	spare := addNode() // so that half of the nodes stay Ready
	start := func(name string) *moving { return e.createMoving(t, name, "fencing", addNode()) }
	killed := start("killed")
	frozen := start("frozen")
	cut := start("cut")
	deleted := start("deleted")
	kubelet := start("kubelet")
	unvouched := e.createMoving(t, "unvouched", "unvouched", cut.node)
	untrue := e.createMoving(t, "untrue", "untrue", kubelet.node)

	pinned := e.createMoving(t, "pinned", "fencing", cut.node)
	safe := []*moving{killed, frozen, cut, deleted, kubelet}
	for _, m := range safe {
		m.write(t, "orders", "stock", "audit")
	}

	untrue.write(t, "orders")
	unvouched.write(t, "orders")
	pinned.write(t)
	e.pinVolume(t, pinned.claim(ctx).Spec.VolumeName, cut.node)

	for _, m := range safe {
		m.waitBackedUp(t)
	}

	// The first move is measured. The others follow half a minute later, and lose their controller at each step.
	must(c.Kill(ctx, killed.node))
	notReady := killed.when(t, "NotReady", killed.nodeNotReady)
	share := killed.when(t, "without its pod", killed.podGone).Sub(notReady) - moveAfter
	must(c.Freeze(ctx, frozen.node), c.Partition(ctx, cut.node, cluster.Cut{From: cluster.PeerAll}),
		c.StopKubelet(ctx, kubelet.node),
		c.Kill(ctx, deleted.node), e.client.Delete(ctx, &corev1.Node{
			ObjectMeta: metav1.ObjectMeta{Name: deleted.node},
		}))
	killController := func() {
		var acting *corev1.Pod
		eventually(t, "led by a controller", 100*time.Millisecond, time.Minute, func() bool {
			acting = e.actingController(t)
			return workload.Ready(acting)
		})
		_, id, _ := strings.Cut(acting.Status.ContainerStatuses[0].ContainerID, "://")
		must(syscall.Kill(processesOf(t, id)[0], syscall.SIGKILL))
		e.kubectl(t, "-n", acting.Namespace, "delete", "pod", acting.Name).must(t, 0) // a new one has no back-off
	}
	frozen.when(t, "NotReady", frozen.nodeNotReady)
	killController()
	frozen.when(t, "without its pod", frozen.podGone)
	killController()
	frozen.says(t, "waiting for Kubernetes to detach the volumes from node "+frozen.node)

	detached := killed.when(t, "detached", killed.detached)
	share += killed.when(t, "on another node", killed.moved).Sub(detached)
	t.Logf("the operator's own share of the outage: %s", share.Round(100*time.Millisecond))
	frozen.when(t, "detached", frozen.detached)
	killController()
	frozen.when(t, "on another node", frozen.moved)
	killController()

	for _, m := range append(safe, untrue) {
		m.when(t, "on another node", m.moved)
		m.writers["orders"].waitCount(t, 5, 3*time.Minute)
	}

	t.Run("an untrue annotation gives two writers", func(t *testing.T) { untrue.local.waitCount(t, 5, time.Minute) })
	t.Run("without the annotation nothing moves", func(t *testing.T) {
		unvouched.says(t, v1alpha1.AnnotationDetachFences)

		if unvouched.podGone(ctx) || unvouched.detached(ctx) {
			t.Error("the pod or its attachment is gone")
		}
	})
	t.Run("a local volume does not move", func(t *testing.T) {
		pinned.says(t, "is local to its node")

		if pinned.podGone(ctx) || pinned.detached(ctx) {
			t.Error("the pod or its attachment is gone")
		}
	})
	t.Run("the manager ends a server whose volume is gone", func(t *testing.T) {
		eventually(t, "without the old processes", time.Second, time.Minute, func() bool {
			return syscall.Kill(kubelet.managerPID, 0) != nil
		})
	})
	must(c.Thaw(ctx, frozen.node), c.Heal(ctx, cut.node), c.Start(ctx, kubelet.node), c.Start(ctx, killed.node))
	// they have died with their nodes
	killed.local = nil
	deleted.local = nil

	for _, m := range safe {
		t.Run(m.name, func(t *testing.T) {
			m.when(t, "avoiding its old node", func(context.Context) bool {
				return strings.Contains(
					m.claim(ctx).Annotations[v1alpha1.AnnotationMounts],
					`"`+m.node+`"`,
				) // all nodes share one boot ID
			})
			m.checkRows(t)
		})
	}

	t.Run("nothing moves while most nodes are NotReady", func(t *testing.T) {
		e.loseMostNodes(t, c, killed.node, spare, frozen.node, cut.node, kubelet.node)
	})
}

// loseMostNodes kills the node of a new instance while the kubelets of the others are stopped.
func (e *env) loseMostNodes(t *testing.T, c *cluster.Local, own string, others ...string) {
	each := func(change func(context.Context, string) error, nodes ...string) {
		for _, node := range nodes {
			if err := change(t.Context(), node); err != nil {
				t.Fatal(err)
			}
		}
	}
	each(c.StopKubelet, others...)
	m := e.createMoving(t, "crowd", "fencing", own)
	m.write(t)
	each(c.Kill, own)
	due := m.when(t, "NotReady", m.nodeNotReady).Add(moveAfter + 10*time.Second)
	m.says(t, "most nodes are NotReady")
	m.when(t, "overdue", func(ctx context.Context) bool { return m.podGone(ctx) || time.Now().After(due) })

	if m.podGone(t.Context()) {
		t.Error("the pod is gone")
	}

	each(c.Start, others...)
	m.when(t, "without its pod", m.podGone)
}

func (e *env) detachingClass(ctx context.Context, name, detach string, vouched bool) error {
	return e.client.Create(ctx, &storagev1.StorageClass{
		ObjectMeta: metav1.ObjectMeta{
			Name:        name,
			Annotations: map[string]string{v1alpha1.AnnotationDetachFences: fmt.Sprint(vouched)},
		},
		Provisioner: csi.DriverName,
		Parameters:  map[string]string{csi.ParameterDetach: detach},
	})
}
