package desired

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// Names of ports, in containers and Services.
const (
	PortNameTDS      = "tds"
	PortNameEndpoint = "endpoint"
	PortNameProbes   = "probes"
	PortNameManager  = "manager"
)

// HeadlessService returns the Service that gives every pod a DNS name. It includes pods that are not ready, because
// replicas must find each other while they start.
func (s Server) HeadlessService() *corev1.Service {
	svc := s.newService(s.Name)
	ports := []corev1.ServicePort{servicePort(PortNameTDS, s.Port(), PortNameTDS)}
	if s.Group != nil {
		ports = append(ports, servicePort(PortNameEndpoint, s.EndpointPort(), PortNameEndpoint))
	}

	ports = append(ports, servicePort(PortNameManager, v1alpha1.PortManager, PortNameManager))
	svc.Spec = corev1.ServiceSpec{
		Type:                     corev1.ServiceTypeClusterIP,
		ClusterIP:                corev1.ClusterIPNone,
		PublishNotReadyAddresses: true,
		Selector:                 s.Selector(),
		Ports:                    ports,
	}

	return svc
}

func (s Server) newService(name string) *corev1.Service {
	return &corev1.Service{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Service"},
		ObjectMeta: s.ownedObjectMeta(name),
	}
}

func servicePort(name string, number int32, target string) corev1.ServicePort {
	return corev1.ServicePort{
		Name:       name,
		Port:       number,
		TargetPort: intstr.FromString(target),
		Protocol:   corev1.ProtocolTCP,
	}
}

// PodDisruptionBudget returns a budget that allows one eviction at a time. It returns nil for a single
// server, whose budget would only block drains. It uses an absolute minAvailable, because maxUnavailable
// requires an owner with a scale subresource.
func (s Server) PodDisruptionBudget() *policyv1.PodDisruptionBudget {
	if len(s.Replicas) < 2 {
		return nil
	}

	return &policyv1.PodDisruptionBudget{
		TypeMeta:   metav1.TypeMeta{APIVersion: "policy/v1", Kind: "PodDisruptionBudget"},
		ObjectMeta: s.ownedObjectMeta(s.Name),
		Spec: policyv1.PodDisruptionBudgetSpec{
			MinAvailable: ptr.To(intstr.FromInt(len(s.Replicas) - 1)),
			Selector:     &metav1.LabelSelector{MatchLabels: s.Selector()},
			// A replica that is not ready protects no data, so it must not block the drain of a node.
			UnhealthyPodEvictionPolicy: ptr.To(policyv1.AlwaysAllow),
		},
	}
}

// DefaultDomain is the DNS domain of most clusters.
const DefaultDomain = "cluster.local"

// DNSNames returns the subject alternative names of a replica's certificate: every name by which the replica is reached
// in a cluster with this DNS domain, including the Services that route to it.
func (s Server) DNSNames(replica, domain string) []string {
	host := v1alpha1.HostName(replica)
	names := []string{host}
	addQualifiedNames := func(name string) {
		names = append(names, name,
			fmt.Sprintf("%s.%s", name, s.Namespace),
			fmt.Sprintf("%s.%s.svc", name, s.Namespace),
			fmt.Sprintf("%s.%s.svc.%s", name, s.Namespace, domain))
	}
	addQualifiedNames(host + "." + s.Name)

	if host != replica {
		// The host name was shortened. The pod's full name does not resolve in DNS, but it identifies the replica.
		addQualifiedNames(replica + "." + s.Name)
	}

	for _, name := range s.serviceNames() {
		addQualifiedNames(name)
	}

	names = append(names, "localhost")
	if s.Spec.TLS != nil {
		for _, name := range s.Spec.TLS.DNSNames {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}

	return names
}

// UserCertificateNames returns the DNS names that a user's certificate must have: those that the operator verifies,
// and those that clients use.
func (s Server) UserCertificateNames() []string {
	var names []string
	for _, replica := range s.Replicas {
		names = append(names, s.HostName(replica))
	}

	for _, service := range s.Services()[1:] { // all but the headless Service
		names = append(names, fmt.Sprintf("%s.%s.svc", service.Name, s.Namespace))
	}

	return append(names, s.Spec.TLS.DNSNames...)
}

// serviceNames returns the names of the Services for clients. It includes disabled ones, so that the certificate is
// still valid when they are enabled again.
func (s Server) serviceNames() []string {
	var names []string
	if s.Group == nil {
		names = append(names, s.Instance.ServiceName())
	} else {
		names = append(names, s.Group.ListenerName(), s.Group.ReadOnlyListenerName())
	}

	for _, a := range s.additionalServices() {
		names = append(names, a.Name)
	}

	return names
}

// HostName returns a replica's name inside the cluster, against which its certificates are verified.
func (s Server) HostName(replica string) string {
	return fmt.Sprintf("%s.%s.%s.svc", v1alpha1.HostName(replica), s.Name, s.Namespace)
}
