package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
)

// Service for clients.
type ServiceSpec struct {
	// Name of the Service.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name,omitempty"`
	// Port to which clients connect.
	// +kubebuilder:default=1433
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port,omitempty"`
	// Type of the Service. ClusterIP: clients inside the cluster. NodePort: also through a port of every node.
	// LoadBalancer: also through a load balancer.
	// +kubebuilder:default=ClusterIP
	// +kubebuilder:validation:Enum=ClusterIP;NodePort;LoadBalancer
	ServiceType corev1.ServiceType `json:"serviceType,omitempty"`
	// Annotations of the Service, for example for a cloud's load balancer.
	// +optional
	Annotations    map[string]string `json:"annotations,omitempty"`
	ServiceOptions `json:",inline"`
	ReaderOptions  `json:",inline"`
}

// Where the operator sends readers when no secondary can serve them.
// +kubebuilder:validation:Enum=Primary;None
type ReadFallback string

const (
	ReadFallbackPrimary ReadFallback = "Primary"
	ReadFallbackNone    ReadFallback = "None"
)

// Settings of the read-only Service. Other Services do not have them.
type ReaderOptions struct {
	// Only for readOnlyListener: whether the Service exists. Default true.
	// +optional
	Enabled *bool `json:"enabled,omitempty"`
	// Only for readOnlyListener: seconds that a secondary can be behind the primary and still serve readers. If it is
	// not set, there is no limit.
	// +optional
	// +kubebuilder:validation:Minimum=1
	MaxLagSeconds *int32 `json:"maxLagSeconds,omitempty"`
	// Only for readOnlyListener: where readers go when no secondary can serve them. Primary: to the primary. None:
	// nowhere. Default Primary.
	// +optional
	Fallback ReadFallback `json:"fallback,omitempty"`
}

// FallsBackToPrimary reports whether the primary serves readers while no secondary can.
func (o ReaderOptions) FallsBackToPrimary() bool { return o.Fallback != ReadFallbackNone }

// Settings that every Service for clients can have. What is not set here stays as Kubernetes or others set it.
type ServiceOptions struct {
	// Additional labels of the Service.
	// +optional
	Labels map[string]string `json:"labels,omitempty"`
	// Port of every node that leads to the Service, usually from 30000 to 32767. If it is not set, Kubernetes
	// chooses one. Has an effect only with serviceType NodePort or LoadBalancer.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	NodePort int32 `json:"nodePort,omitempty"`
	// Cluster: every node accepts clients from outside, and their addresses are hidden from SQL Server. Local: only
	// the node with the server does, and addresses are kept, but after a failover clients also wait until the load
	// balancer has found the new node. Has an effect only with serviceType NodePort or LoadBalancer.
	// +optional
	// +kubebuilder:validation:Enum=Cluster;Local
	ExternalTrafficPolicy corev1.ServiceExternalTrafficPolicy `json:"externalTrafficPolicy,omitempty"`
	// Address ranges, for example 10.0.0.0/8, from which clients can connect through the load balancer, if the cloud
	// supports it. Has an effect only with serviceType LoadBalancer.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=100
	LoadBalancerSourceRanges []string `json:"loadBalancerSourceRanges,omitempty"`
	// Which load balancer controller serves the Service. If it is not set, the cluster's default does. Kubernetes
	// does not let it change. Has an effect only with serviceType LoadBalancer.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	LoadBalancerClass string `json:"loadBalancerClass,omitempty"`
	// ClientIP: the connections of one client go to the same server. None: to any.
	// +optional
	// +kubebuilder:validation:Enum=None;ClientIP
	SessionAffinity corev1.ServiceAffinity `json:"sessionAffinity,omitempty"`
	// Port of every node for the load balancer's health check. Kubernetes does not let it change. Has an effect only
	// with serviceType LoadBalancer and externalTrafficPolicy Local.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	HealthCheckNodePort int32 `json:"healthCheckNodePort,omitempty"`
}

// Which pods a Service leads to.
// +kubebuilder:validation:Enum=Primary;Secondary;Any
type ServiceRole string

const (
	ServiceRolePrimary   ServiceRole = "Primary"
	ServiceRoleSecondary ServiceRole = "Secondary"
	ServiceRoleAny       ServiceRole = "Any"
)

// One more Service for clients.
type AdditionalServiceSpec struct {
	// Name of the Service.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z]([-a-z0-9]*[a-z0-9])?$`
	Name string `json:"name"`
	// Primary: the same pods as listener. Secondary: the same pods as readOnlyListener. Any: every server that accepts
	// logins. An instance has one server, to which Primary and Any lead. Default Primary.
	// +optional
	Role ServiceRole `json:"role,omitempty"`
	// Port to which clients connect. Default 1433.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	Port int32 `json:"port,omitempty"`
	// Type of the Service: ClusterIP, NodePort or LoadBalancer. Default ClusterIP.
	// +optional
	// +kubebuilder:validation:Enum=ClusterIP;NodePort;LoadBalancer
	ServiceType corev1.ServiceType `json:"serviceType,omitempty"`
	// Annotations of the Service, for example for a cloud's load balancer.
	// +optional
	Annotations    map[string]string `json:"annotations,omitempty"`
	ServiceOptions `json:",inline"`
}

// Service returns the fields that an additional Service has in common with the server's main Service.
func (a AdditionalServiceSpec) Service() ServiceSpec {
	return ServiceSpec{
		Name:           a.Name,
		Port:           a.Port,
		ServiceType:    a.ServiceType,
		Annotations:    a.Annotations,
		ServiceOptions: a.ServiceOptions,
	}
}
