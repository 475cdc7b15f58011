package controller

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clocktesting "k8s.io/utils/clock/testing"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
)

func TestAClaimThatAUserCreatedIsLabeledAndAForeignPodIsNamed(t *testing.T) {
	t.Parallel()

	a := needAPIServer(t)
	ns := a.namespace(t)
	for _, o := range []client.Object{
		&corev1.PersistentVolumeClaim{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: ns,
				Name:      "data-shop-0",
				Labels:    map[string]string{v1alpha1.LabelInstance: "an-application"},
			},
			Spec: corev1.PersistentVolumeClaimSpec{
				AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
				Resources: corev1.VolumeResourceRequirements{
					Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("10Gi")},
				},
			},
		},
		&corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "shop-1"},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "web", Image: "x"}}},
		},
	} {
		if err := a.cli.Create(t.Context(), o); err != nil {
			t.Fatal(err)
		}
	}

	a.createGroup(t, ns, "shop", goodPassword)
	r, _ := groupReconciler(a.cached(t, ns), a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 2)

	if l := a.claim(t, ns, "data-shop-0").Labels; l[v1alpha1.LabelManagedBy] != v1alpha1.ManagedBy ||
		l[v1alpha1.LabelReplica] != "shop-0" ||
		l[v1alpha1.LabelInstance] != "an-application" {
		t.Errorf("labels of the PVC: %v", l)
	}

	if c := a.condition(t, ns, v1alpha1.ConditionConfigured); c.Reason != v1alpha1.ReasonNameTaken ||
		!strings.Contains(c.Message, "shop-1") {
		t.Errorf("%+v", c)
	}

	if l := a.pod(t, ns, "shop-1").Labels; len(l) > 0 {
		t.Errorf("the foreign pod was labeled: %v", l)
	}
}

func TestALabelThatWasRemovedFromAPodComesBack(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	first, _ := a.running(t, ns, "")

	r, _ := groupReconciler(a.cached(t, ns), a.cli, first.Engine)
	before := a.pod(t, ns, "shop-0")
	for _, label := range []string{
		v1alpha1.LabelInstance, v1alpha1.LabelComponent, v1alpha1.LabelManagedBy, v1alpha1.LabelAG,
	} {
		a.patch(t, a.pod(t, ns, "shop-0"), `{"metadata":{"labels":{"`+label+`":null}}}`)
		eventually(t, label+" is back", func(context.Context) (bool, string) {
			pass(t, r, ns, "shop", 1)
			pod := a.pod(t, ns, "shop-0")

			return pod.UID == before.UID && pod.Labels[label] == before.Labels[label], fmt.Sprint(pod.Labels)
		})
	}
}

func TestAGroupIsNotAvailableWhileItsWriteServiceCannotReachThePrimary(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	r, _ := a.running(t, ns, "")
	// With a running clock, status.RouteGrace could end between two passes, and the second would rightly
	// record an outage.
	r.Clock = clocktesting.NewFakePassiveClock(r.Clock.Now())
	expect := func(when string, want metav1.ConditionStatus, words string) {
		t.Helper()
		pass(t, r, ns, "shop", 1)

		s := a.group(t, ns, "shop").Status
		for _, kind := range []string{v1alpha1.ConditionAvailable, v1alpha1.ConditionReady, v1alpha1.ConditionHealthy} {
			if c := status.FindCondition(s.Conditions, kind); c.Status != want || !strings.Contains(c.Message, words) {
				t.Errorf("%s: %+v", when, c)
			}
		}

		if s.PrimaryReplica != "shop-0" || (s.Phase == v1alpha1.PhaseHealthy) == (words != "") {
			t.Errorf("%s: primary %q, phase %s", when, s.PrimaryReplica, s.Phase)
		}

		version := a.group(t, ns, "shop").ResourceVersion
		if pass(t, r, ns, "shop", 1); a.group(t, ns, "shop").ResourceVersion != version {
			t.Errorf("%s: the status is written again", when)
		}
	}
	expect("at first", metav1.ConditionTrue, "")
	// A paused group is not mended.
	a.patch(t, a.group(t, ns, "shop"), `{"metadata":{"annotations":{"`+v1alpha1.AnnotationPaused+`":"true"}}}`)
	a.patch(t, a.pod(t, ns, "shop-0"), `{"metadata":{"labels":{"`+v1alpha1.LabelInstance+`":null}}}`)
	a.leadWrites(t, ns)
	expect("without the label", metav1.ConditionFalse, v1alpha1.LabelInstance)
	a.patch(t, a.group(t, ns, "shop"), `{"metadata":{"annotations":null}}`)
	expect("until the EndpointSlices follow", metav1.ConditionFalse, "EndpointSlices")
	a.leadWrites(t, ns, "shop-0")
	expect("in the end", metav1.ConditionTrue, "")
}

func TestAnInstanceIsNotAvailableWhileItsServiceDoesNotSelectItsPod(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)

	ns := a.namespace(t)
	i := object(t, goodInstance, ns)
	if err := a.cli.Create(t.Context(), i); err != nil {
		t.Fatal(err)
	}

	r, _ := instanceReconciler(a.cli, a.cli)
	pass(t, r, ns, "shop", 1)
	a.run(t, ns, "shop-0", a.node(t, "boot-1", true))
	a.patch(t, a.pod(t, ns, "shop-0"), `{"metadata":{"labels":{"`+v1alpha1.LabelComponent+`":null}}}`)

	for _, c := range []struct{ paused, reason string }{
		{paused: "true", reason: v1alpha1.ReasonServiceLeadsElsewhere},
		{paused: "false", reason: v1alpha1.ReasonAsExpected},
	} {
		a.patch(t, i, `{"metadata":{"annotations":{"`+v1alpha1.AnnotationPaused+`":"`+c.paused+`"}}}`)
		pass(t, r, ns, "shop", 1)

		got := &v1alpha1.SQLServerInstance{}
		if err := a.cli.Get(t.Context(), client.ObjectKeyFromObject(i), got); err != nil {
			t.Fatal(err)
		}

		if available := status.FindCondition(
			got.Status.Conditions, v1alpha1.ConditionAvailable,
		); available.Reason != c.reason {
			t.Errorf("paused %s: %+v", c.paused, available)
		}
	}
}

func TestTheMomentThatAServiceNeedsToFollowIsNoFaultOfItsOwn(t *testing.T) {
	t.Parallel()

	for recent, want := range map[bool]string{true: "FailingOver NoPrimary", false: "Degraded ServiceLeadsElsewhere"} {
		f := threeInStep()
		f.MissingRoute = &status.CutOff{Verdict: *status.NotRouted("shop-rw", "shop-0", "not yet"), WithinGrace: recent}
		s := &v1alpha1.SQLServerAvailabilityGroupStatus{
			Phase: v1alpha1.PhaseFailingOver,
			Conditions: []metav1.Condition{
				{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonNoPrimary},
			},
		}
		f.Fill(s)

		c := status.FindCondition(s.Conditions, v1alpha1.ConditionAvailable)
		if got := string(s.Phase) + " " + c.Reason; got != want || c.Status != metav1.ConditionFalse {
			t.Errorf("recent %t: %s, Available is %s", recent, got, c.Status)
		}
	}
}
