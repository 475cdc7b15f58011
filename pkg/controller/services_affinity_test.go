package controller

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The load balancers of AWS and Oracle Cloud refuse a Service with any session affinity.
func TestALoadBalancerForReadersHasNoAffinityUnlessAUserSetsIt(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	after := func(spec, service string, want corev1.ServiceAffinity) {
		t.Helper()
		a.change(t, ns, "shop", spec)
		pass(t, r, ns, "shop", 1)

		if got := a.service(t, ns, service).Spec.SessionAffinity; got != want {
			t.Errorf("after %s the affinity of %s is %s, want %s", spec, service, got, want)
		}
	}
	after(`{"readOnlyListener":{"serviceType":"NodePort"}}`, "shop-ro", corev1.ServiceAffinityClientIP)
	after(`{"readOnlyListener":{"serviceType":"LoadBalancer"}}`, "shop-ro", corev1.ServiceAffinityNone)
	after(
		`{"additionalServices":[{"name":"reads","role":"Secondary","serviceType":"LoadBalancer"}]}`,
		"reads",
		corev1.ServiceAffinityNone,
	)

	sticky := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"sessionAffinity":"ClientIP"}}`))
	if err := a.cli.Patch(t.Context(), a.service(t, ns, "shop-ro"), sticky); err != nil {
		t.Fatal(err)
	}

	after(`{"readOnlyListener":{"labels":{"team":"sales"}}}`, "shop-ro", corev1.ServiceAffinityClientIP)
}
