package controller

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clocktesting "k8s.io/utils/clock/testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/policy/placement"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

// localVolume gives a PVC a volume that can be used on one node only.
func (a apiServer) localVolume(t *testing.T, ns, claim, node string) {
	t.Helper()

	volume := &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: ns + "-" + claim},
		Spec: corev1.PersistentVolumeSpec{
			AccessModes:            []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Capacity:               corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")},
			PersistentVolumeSource: corev1.PersistentVolumeSource{Local: &corev1.LocalVolumeSource{Path: "/disk"}},
			NodeAffinity: &corev1.VolumeNodeAffinity{
				Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
					MatchFields: []corev1.NodeSelectorRequirement{{
						Key:      metav1.ObjectNameField,
						Operator: corev1.NodeSelectorOpIn,
						Values:   []string{node},
					}},
				}}},
			},
		},
	}
	if err := a.cli.Create(t.Context(), volume); err != nil {
		t.Fatal(err)
	}

	a.patch(t, a.claim(t, ns, claim), `{"spec":{"volumeName":"`+volume.Name+`"}}`)
}

func TestADrainThatAPendingReplicaBlocksIsExplainedAndEnds(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	report := healthyReport("shop-0")
	report.Snapshot.Replicas[2].SeenByPrimary.Connected = false
	r, rec := groupReconciler(a.cli, a.cli, &fakeEngine{
		answer: func(ag.Key) (agops.Report, error) { return report, nil },
	})
	clock := clocktesting.NewFakeClock(time.Now())
	r.Clock = clock
	pass(t, r, ns, "shop", 1)
	node := a.node(t, "boot-1", true)
	a.run(t, ns, "shop-0", node)
	a.run(t, ns, "shop-1", node)
	a.localVolume(t, ns, "data-shop-2", node)
	a.podStatus(t, a.pod(t, ns, "shop-2"), func(s *corev1.PodStatus) {
		s.Conditions = []corev1.PodCondition{{
			Type:   corev1.PodScheduled,
			Status: corev1.ConditionFalse,
			Reason: corev1.PodReasonUnschedulable,
		}}
	})
	a.patch(t, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: node}}, `{"spec":{"unschedulable":true}}`)
	after := func(d time.Duration, stay int) v1alpha1.SQLServerAvailabilityGroupStatus {
		t.Helper()
		clock.Step(d)
		pass(t, r, ns, "shop", 1)

		var b policyv1.PodDisruptionBudget
		if err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: "shop"}, &b); err != nil ||
			b.Spec.MinAvailable.IntValue() != stay {
			t.Fatalf("%s pods must stay, want %d: %v", b.Spec.MinAvailable, stay, err)
		}

		return a.group(t, ns, "shop").Status
	}

	s := after(0, 3)
	if s.Drain == nil ||
		!strings.Contains(s.Drain.Message,
			"shop-1 stays on node "+node+", which is being drained: shop-2 is not ready") {
		t.Errorf("the drain: %+v", s.Drain)
	}

	if m := s.ReplicaStatuses[2].Message; !strings.Contains(m, "its volume is on node "+node) {
		t.Errorf("the pending replica: %q", m)
	}

	if len(s.SharedNodes) != 1 || len(s.SharedNodes[0].Replicas) != 2 {
		t.Errorf("shared nodes: %+v", s.SharedNodes)
	}

	if after(placement.HoldLimit-time.Second, 3); strings.Count(
		strings.Join(rec.all(), "\n"), v1alpha1.ReasonDrainWaits,
	) != 1 {
		t.Errorf("want one event DrainWaits in %q", rec.all())
	}

	s = after(time.Second, 1)
	if s.Drain.BlockedSince != nil {
		t.Errorf("the drain: %+v", s.Drain)
	}
}

func TestAnInstanceNamesItsDrainedNode(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)

	ns := a.namespace(t)
	i := object(t, "kind: SQLServerInstance\nmetadata: {name: solo}\nspec: {acceptEula: \"Y\"}\n", ns)
	if err := a.cli.Create(t.Context(), i); err != nil {
		t.Fatal(err)
	}

	r, _ := instanceReconciler(a.cli, a.cli)
	pass(t, r, ns, "solo", 1)
	node := a.node(t, "boot-1", true)
	a.run(t, ns, "solo-0", node)
	a.patch(t, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: node}}, `{"spec":{"unschedulable":true}}`)
	pass(t, r, ns, "solo", 1)

	if d := a.instance(t, ns, "solo").Status.Drain; d == nil ||
		!strings.HasPrefix(d.Message, "solo-0 is on node "+node+", which is being drained: writes stop") {
		t.Errorf("the drain: %+v", d)
	}
}

func TestAnInstanceOnADeadNodeIsNotStarting(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	ns := a.namespace(t)
	if err := a.cli.Create(t.Context(),
		object(t, "kind: SQLServerInstance\nmetadata: {name: solo}\nspec: {acceptEula: \"Y\"}\n", ns)); err != nil {
		t.Fatal(err)
	}

	r, _ := instanceReconciler(a.cli, a.cli)
	pass(t, r, ns, "solo", 1)
	node := a.node(t, "boot-1", true)
	a.run(t, ns, "solo-0", node)
	a.podStatus(t, a.pod(t, ns, "solo-0"), func(s *corev1.PodStatus) { s.Conditions = nil })

	for _, dead := range []bool{true, false} {
		a.nodeStatus(t, node, "boot-1", !dead)
		pass(t, r, ns, "solo", 1)

		s := a.instance(t, ns, "solo").Status
		c := meta.FindStatusCondition(s.Conditions, "ProblemFound")
		switch {
		case (s.Phase == v1alpha1.PhaseStarting) == dead:
			t.Errorf("wrong phase: dead is %t: %s: %s; %+v", dead, s.Phase, s.Reason, c)
		case strings.Contains(s.Reason, "out-of-service") != dead:
			t.Errorf("wrong advice on the taint: dead is %t: %s: %s; %+v", dead, s.Phase, s.Reason, c)
		case (c != nil && c.Message == "NodeNotReady") != dead:
			t.Errorf("wrong condition: dead is %t: %s: %s; %+v", dead, s.Phase, s.Reason, c)
		}
	}
}

func TestARunningInstanceIsProtectedFromAutoscalers(t *testing.T) {
	t.Parallel()
	const karpenter = "karpenter.sh/do-not-disrupt"
	a := needAPIServer(t)

	ns := a.namespace(t)
	i := object(t, "kind: SQLServerInstance\nmetadata: {name: solo}\nspec: {acceptEula: \"Y\"}\n", ns)
	if err := a.cli.Create(t.Context(), i); err != nil {
		t.Fatal(err)
	}

	r, _ := instanceReconciler(a.cli, a.cli)
	pass(t, r, ns, "solo", 1)
	a.run(t, ns, "solo-0", a.node(t, "boot-1", true))
	first := a.pod(t, ns, "solo-0")
	want := func(when, value string) string {
		t.Helper()
		pass(t, r, ns, "solo", 1)

		pod := a.pod(t, ns, "solo-0")
		if pod.UID != first.UID || pod.DeletionTimestamp != nil || pod.Annotations[karpenter] != value {
			t.Errorf("%s: deleted at %v, with %v", when, pod.DeletionTimestamp, pod.Annotations)
		}

		return pod.ResourceVersion
	}
	a.patch(t, first, `{"metadata":{"annotations":{"`+karpenter+
		`":null,"cluster-autoscaler.kubernetes.io/safe-to-evict":null,"kubectl-mssql.io/autoscaler-defaults":null}}}`)

	if want("a pod of an earlier release", "true") != want("at rest", "true") {
		t.Error("the pod is written at rest")
	}

	a.patch(t, i, `{"spec":{"podAnnotations":{"`+karpenter+`":"false"}}}`)

	if want("the user's value", "false") != want("at rest with it", "false") {
		t.Error("the pod is written at rest")
	}

	a.patch(t, i, `{"spec":{"podAnnotations":{"`+karpenter+`":"10m"}}}`)
	want("another value", "10m")
	a.patch(t, i, `{"spec":{"podAnnotations":null}}`)
	want("without the user's value", "true")
}
