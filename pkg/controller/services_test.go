package controller

import (
	"maps"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
)

// service reads a Service; nil when there is none.
func (a apiServer) service(t *testing.T, ns, name string) *corev1.Service {
	t.Helper()
	svc := &corev1.Service{}

	err := a.cli.Get(t.Context(), types.NamespacedName{Namespace: ns, Name: name}, svc)
	if client.IgnoreNotFound(err) != nil {
		t.Fatal(err)
	}

	if err != nil {
		return nil
	}

	return svc
}

// change patches the spec of a group as a person would.
func (a apiServer) change(t *testing.T, ns, name, spec string) {
	t.Helper()

	g := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: name}}
	if err := a.cli.Patch(t.Context(), g,
		client.RawPatch(types.MergePatchType, []byte(`{"spec":`+spec+`}`))); err != nil {
		t.Fatal(err)
	}
}

func TestAServiceHasTheFieldsOfTheSpec(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	a.change(
		t,
		ns,
		"shop",
		`{"listener":{"serviceType":"LoadBalancer","labels":{"team":"sales","app":"theirs"},"externalTrafficPolicy":"Local",
		"loadBalancerSourceRanges":["10.0.0.0/8"],"loadBalancerClass":"example.com/internal"}}`,
	)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)

	svc := a.service(t, ns, "shop-rw")
	s := svc.Spec
	switch {
	case svc.Labels["team"] != "sales":
		t.Errorf("the user's label is missing: labels %v, %+v", svc.Labels, s)
	case svc.Labels[v1alpha1.LabelApp] != "shop":
		t.Errorf("wrong label app: labels %v, %+v", svc.Labels, s)
	case s.ExternalTrafficPolicy != corev1.ServiceExternalTrafficPolicyLocal:
		t.Errorf("wrong traffic policy: labels %v, %+v", svc.Labels, s)
	case len(s.LoadBalancerSourceRanges) != 1:
		t.Errorf("want one source range: labels %v, %+v", svc.Labels, s)
	case s.LoadBalancerClass == nil:
		t.Fatalf("no load balancer class: labels %v, %+v", svc.Labels, s)
	case *s.LoadBalancerClass != "example.com/internal":
		t.Errorf("wrong load balancer class: labels %v, %+v", svc.Labels, s)
	case s.Ports[0].NodePort == 0:
		t.Errorf("no node port: labels %v, %+v", svc.Labels, s)
	}

	// Back to the inside of the cluster: what only a load balancer has is gone, and said to have no effect.
	a.change(t, ns, "shop", `{"listener":{"serviceType":"ClusterIP"}}`)
	pass(t, r, ns, "shop", 1)

	s = a.service(t, ns, "shop-rw").Spec
	switch {
	case s.Type != corev1.ServiceTypeClusterIP:
		t.Errorf("wrong type: %+v", s)
	case s.Ports[0].NodePort != 0:
		t.Errorf("a node port is left: %+v", s)
	case s.ExternalTrafficPolicy != "":
		t.Errorf("a traffic policy is left: %+v", s)
	case len(s.LoadBalancerSourceRanges) != 0:
		t.Errorf("source ranges are left: %+v", s)
	}

	c := status.FindCondition(a.group(t, ns, "shop").Status.Conditions, v1alpha1.ConditionSettingsIgnored)
	if !strings.Contains(c.Message, "externalTrafficPolicy, loadBalancerSourceRanges, loadBalancerClass") {
		t.Errorf("%+v", c)
	}
}

func TestWhatTheSpecLeavesOutOfAServiceStaysAsOthersSetIt(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	a.change(t, ns, "shop", `{"listener":{"serviceType":"NodePort"}}`)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)
	svc := a.service(t, ns, "shop-rw")
	chosen := svc.Spec.Ports[0].NodePort

	svc.Spec.ExternalTrafficPolicy = corev1.ServiceExternalTrafficPolicyLocal
	svc.Labels["cost-center"] = "7"
	if err := a.cli.Update(t.Context(), svc); err != nil {
		t.Fatal(err)
	}

	// A change of another field applies the whole Service again.
	a.change(t, ns, "shop", `{"listener":{"annotations":{"a":"b"}}}`)
	pass(t, r, ns, "shop", 1)

	svc = a.service(t, ns, "shop-rw")
	if svc.Annotations["a"] != "b" {
		t.Fatalf("it was not applied: %v", svc.Annotations)
	}

	if svc.Spec.Ports[0].NodePort != chosen ||
		svc.Spec.ExternalTrafficPolicy != corev1.ServiceExternalTrafficPolicyLocal ||
		svc.Labels["cost-center"] != "7" {
		t.Errorf("node port %d became %+v, labels %v", chosen, svc.Spec, svc.Labels)
	}
}

func TestSettingsThatKubernetesRejectsKeepNoPodFromBeingCreated(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	a.change(t, ns, "shop", `{"listener":{"serviceType":"LoadBalancer","loadBalancerSourceRanges":["10.0.0.0/99"]}}`)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)

	c := status.FindCondition(a.group(t, ns, "shop").Status.Conditions, v1alpha1.ConditionConfigured)
	if c.Reason != v1alpha1.ReasonInvalidSpec ||
		!strings.Contains(c.Message, "shop-rw") ||
		!strings.Contains(c.Message, "10.0.0.0/99") {
		t.Errorf("%+v", c)
	}

	if n := len(a.pods(t, ns)); n != 3 {
		t.Errorf("%d pods", n)
	}

	a.change(t, ns, "shop", `{"listener":{"loadBalancerSourceRanges":["10.0.0.0/9"]}}`)
	pass(t, r, ns, "shop", 1)

	if a.service(t, ns, "shop-rw") == nil {
		t.Error("there is no Service after the correction")
	}
}

// lead writes the slice of a Service, as Kubernetes' controller does.
func (a apiServer) lead(t *testing.T, ns, service, pod string) {
	t.Helper()

	slice := &discoveryv1.EndpointSlice{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: ns,
			Name:      service,
			Labels:    map[string]string{discoveryv1.LabelServiceName: service},
		},
		AddressType: discoveryv1.AddressTypeIPv4,
		Endpoints: []discoveryv1.Endpoint{{
			Addresses: []string{"10.0.0.1"},
			TargetRef: &corev1.ObjectReference{Kind: "Pod", Name: pod},
		}},
	}
	if err := a.cli.Create(t.Context(), slice); err != nil {
		t.Fatal(err)
	}
}

func TestARenamedListenerKeepsItsOldServiceUntilTheNewOneLeadsSomewhere(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)
	ns := a.namespace(t)
	a.createGroup(t, ns, "shop", goodPassword)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)
	a.lead(t, ns, "shop-rw", "shop-0")
	a.change(t, ns, "shop", `{"listener":{"name":"sql"}}`)
	pass(t, r, ns, "shop", 2)

	if a.service(t, ns, "sql") == nil || a.service(t, ns, "shop-rw") == nil {
		t.Fatal("the new Service is missing, or the old one is gone before clients can use the new one")
	}

	a.lead(t, ns, "sql", "shop-0")
	pass(t, r, ns, "shop", 1)

	if a.service(t, ns, "shop-rw") != nil {
		t.Error("the old Service stays")
	}
}

func TestAdditionalServicesComeAndGoWithTheirEntries(t *testing.T) {
	t.Parallel()
	a := needAPIServer(t)

	ns := a.namespace(t)
	theirs := &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Namespace: ns, Name: "theirs"},
		Spec:       corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 80}}},
	}
	if err := a.cli.Create(t.Context(), theirs); err != nil {
		t.Fatal(err)
	}

	a.createGroup(t, ns, "shop", goodPassword)
	a.change(
		t,
		ns,
		"shop",
		`{"additionalServices":[{"name":"writes","serviceType":"NodePort"},{"name":"reads","role":"Secondary","port":1500},{"name":"all","role":"Any"},{"name":"theirs"}]}`,
	)
	r, _ := groupReconciler(a.cli, a.cli, &fakeEngine{})
	pass(t, r, ns, "shop", 1)

	if n := len(a.pods(t, ns)); n != 3 {
		t.Errorf("%d pods: a name that is taken must not keep them from being created", n)
	}

	c := status.FindCondition(a.group(t, ns, "shop").Status.Conditions, v1alpha1.ConditionConfigured)
	if c.Reason != v1alpha1.ReasonNameTaken || !strings.Contains(c.Message, "theirs") {
		t.Errorf("%+v", c)
	}

	for name, like := range map[string]string{"writes": "shop-rw", "reads": "shop-ro"} {
		got := a.service(t, ns, name)
		want := a.service(t, ns, like)
		if got == nil ||
			!maps.Equal(got.Spec.Selector, want.Spec.Selector) ||
			got.Spec.SessionAffinity != want.Spec.SessionAffinity {
			t.Errorf("%s does not lead where %s leads: %+v", name, like, got)
		}
	}

	if got := a.service(t, ns, "all").Spec.Selector; len(got) != 2 {
		t.Errorf("role Any selects by %v", got)
	}

	if got := a.service(t, ns, "reads").Spec.Ports[0].Port; got != 1500 {
		t.Errorf("port %d", got)
	}

	a.change(t, ns, "shop", `{"additionalServices":[{"name":"reads","role":"Secondary"}]}`)
	pass(t, r, ns, "shop", 1)

	for name, stays := range map[string]bool{
		"writes":  false,
		"all":     false,
		"reads":   true,
		"theirs":  true,
		"shop-rw": true,
	} {
		if (a.service(t, ns, name) != nil) != stays {
			t.Errorf("%s: want it there %v", name, stays)
		}
	}
}
