package desired

import (
	"os"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestTheSampleOfANetworkPolicyFitsThePods(t *testing.T) {
	t.Parallel()

	text, err := os.ReadFile("../../../deploy/samples/networkpolicy.yaml")
	if err != nil {
		t.Fatal(err)
	}

	var policy networkingv1.NetworkPolicy
	if err := yaml.UnmarshalStrict(text, &policy); err != nil {
		t.Fatal(err)
	}

	servers, err := metav1.LabelSelectorAsSelector(&policy.Spec.PodSelector)
	if err != nil {
		t.Fatal(err)
	}

	var in []int32
	for _, rule := range policy.Spec.Ingress {
		for _, p := range rule.Ports {
			in = append(in, p.Port.IntVal)
		}
	}

	g := &v1alpha1.SQLServerAvailabilityGroup{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}

	g.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, 1)
	i := &v1alpha1.SQLServerInstance{ObjectMeta: metav1.ObjectMeta{Name: "shop"}}
	for _, s := range []Server{For(g), For(i)} {
		pod := s.Pod(s.Replicas[0], PodOptions{})
		if !servers.Matches(labels.Set(pod.Labels)) {
			t.Errorf("%s: the policy is not for pods with %v", s.Kind, pod.Labels)
		}

		for _, p := range pod.Spec.Containers[0].Ports {
			if !slices.Contains(in, p.ContainerPort) {
				t.Errorf("%s: port %d is closed", s.Kind, p.ContainerPort)
			}
		}
	}

	if servers.Matches(labels.Set{"app": "web"}) {
		t.Error("it limits the pods of applications")
	}

	var out []string
	for _, rule := range policy.Spec.Egress {
		for _, p := range rule.Ports {
			protocol := corev1.ProtocolTCP
			if p.Protocol != nil {
				protocol = *p.Protocol
			}

			out = append(out, string(protocol)+" "+p.Port.String())
		}
	}

	for _, want := range []string{
		"UDP 53", "TCP 53", "TCP 443", "TCP 6443", "TCP 5022", "TCP 8443", "TCP 9000", "TCP 80",
		"UDP 88", "TCP 88", "UDP 389", "TCP 389", "TCP 3268",
	} {
		if !slices.Contains(out, want) {
			t.Errorf("servers cannot reach %s", want)
		}
	}
}
