package clitest

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
)

// kind is one resource of the API.
type kind struct {
	group, version, resource, kind string
	namespaced                     bool
	subresources                   []string
}

func (k kind) gvk() schema.GroupVersionKind {
	return schema.GroupVersionKind{Group: k.group, Version: k.version, Kind: k.kind}
}

// knownKinds returns the resources that the fake API server can serve.
func knownKinds() []kind {
	return []kind{
		{
			group:        "",
			version:      "v1",
			resource:     "namespaces",
			kind:         "Namespace",
			namespaced:   false,
			subresources: []string{"status"},
		},
		{
			group:        "",
			version:      "v1",
			resource:     "nodes",
			kind:         "Node",
			namespaced:   false,
			subresources: []string{"status"},
		},
		{
			group:        "",
			version:      "v1",
			resource:     "persistentvolumes",
			kind:         "PersistentVolume",
			namespaced:   false,
			subresources: []string{"status"},
		},
		{
			group:        "",
			version:      "v1",
			resource:     "pods",
			kind:         "Pod",
			namespaced:   true,
			subresources: []string{"status", "log", "portforward", "exec", "proxy"},
		},
		{
			group:        "",
			version:      "v1",
			resource:     "services",
			kind:         "Service",
			namespaced:   true,
			subresources: []string{"status"},
		},
		{group: "", version: "v1", resource: "endpoints", kind: "Endpoints", namespaced: true, subresources: nil},
		{group: "", version: "v1", resource: "secrets", kind: "Secret", namespaced: true, subresources: nil},
		{group: "", version: "v1", resource: "configmaps", kind: "ConfigMap", namespaced: true, subresources: nil},
		{
			group:        "",
			version:      "v1",
			resource:     "serviceaccounts",
			kind:         "ServiceAccount",
			namespaced:   true,
			subresources: nil,
		},
		{
			group:        "",
			version:      "v1",
			resource:     "resourcequotas",
			kind:         "ResourceQuota",
			namespaced:   true,
			subresources: []string{"status"},
		},
		{group: "", version: "v1", resource: "limitranges", kind: "LimitRange", namespaced: true, subresources: nil},
		{
			group:        "",
			version:      "v1",
			resource:     "persistentvolumeclaims",
			kind:         "PersistentVolumeClaim",
			namespaced:   true,
			subresources: []string{"status"},
		},
		{group: "", version: "v1", resource: "events", kind: "Event", namespaced: true, subresources: nil},
		{group: "events.k8s.io", version: "v1", resource: "events", kind: "Event", namespaced: true, subresources: nil},
		{
			group:        "apps",
			version:      "v1",
			resource:     "deployments",
			kind:         "Deployment",
			namespaced:   true,
			subresources: []string{"status", "scale"},
		},
		{
			group:        "apps",
			version:      "v1",
			resource:     "replicasets",
			kind:         "ReplicaSet",
			namespaced:   true,
			subresources: []string{"status"},
		},
		{
			group:        "apps",
			version:      "v1",
			resource:     "statefulsets",
			kind:         "StatefulSet",
			namespaced:   true,
			subresources: []string{"status"},
		},
		{
			group:        "policy",
			version:      "v1",
			resource:     "poddisruptionbudgets",
			kind:         "PodDisruptionBudget",
			namespaced:   true,
			subresources: []string{"status"},
		},
		{
			group:        "coordination.k8s.io",
			version:      "v1",
			resource:     "leases",
			kind:         "Lease",
			namespaced:   true,
			subresources: nil,
		},
		{
			group:        "discovery.k8s.io",
			version:      "v1",
			resource:     "endpointslices",
			kind:         "EndpointSlice",
			namespaced:   true,
			subresources: nil,
		},
		{
			group:        "networking.k8s.io",
			version:      "v1",
			resource:     "networkpolicies",
			kind:         "NetworkPolicy",
			namespaced:   true,
			subresources: nil,
		},
		{
			group:        "monitoring.coreos.com",
			version:      "v1",
			resource:     "podmonitors",
			kind:         "PodMonitor",
			namespaced:   true,
			subresources: nil,
		},
		{
			group:        "monitoring.coreos.com",
			version:      "v1",
			resource:     "prometheusrules",
			kind:         "PrometheusRule",
			namespaced:   true,
			subresources: nil,
		},
		{
			group:        "admissionregistration.k8s.io",
			version:      "v1",
			resource:     "validatingadmissionpolicies",
			kind:         "ValidatingAdmissionPolicy",
			namespaced:   false,
			subresources: nil,
		},
		{
			group:        "admissionregistration.k8s.io",
			version:      "v1",
			resource:     "validatingadmissionpolicybindings",
			kind:         "ValidatingAdmissionPolicyBinding",
			namespaced:   false,
			subresources: nil,
		},
		{
			group:        "scheduling.k8s.io",
			version:      "v1",
			resource:     "priorityclasses",
			kind:         "PriorityClass",
			namespaced:   false,
			subresources: nil,
		},
		{
			group:        "storage.k8s.io",
			version:      "v1",
			resource:     "storageclasses",
			kind:         "StorageClass",
			namespaced:   false,
			subresources: nil,
		},
		{
			group:        "storage.k8s.io",
			version:      "v1",
			resource:     "csidrivers",
			kind:         "CSIDriver",
			namespaced:   false,
			subresources: nil,
		},
		{
			group:        "rbac.authorization.k8s.io",
			version:      "v1",
			resource:     "roles",
			kind:         "Role",
			namespaced:   true,
			subresources: nil,
		},
		{
			group:        "rbac.authorization.k8s.io",
			version:      "v1",
			resource:     "rolebindings",
			kind:         "RoleBinding",
			namespaced:   true,
			subresources: nil,
		},
		{
			group:        "rbac.authorization.k8s.io",
			version:      "v1",
			resource:     "clusterroles",
			kind:         "ClusterRole",
			namespaced:   false,
			subresources: nil,
		},
		{
			group:        "rbac.authorization.k8s.io",
			version:      "v1",
			resource:     "clusterrolebindings",
			kind:         "ClusterRoleBinding",
			namespaced:   false,
			subresources: nil,
		},
		{
			group:        "apiextensions.k8s.io",
			version:      "v1",
			resource:     "customresourcedefinitions",
			kind:         "CustomResourceDefinition",
			namespaced:   false,
			subresources: []string{"status"},
		},
		{
			group:        "admissionregistration.k8s.io",
			version:      "v1",
			resource:     "validatingwebhookconfigurations",
			kind:         "ValidatingWebhookConfiguration",
			namespaced:   false,
			subresources: nil,
		},
		{
			group:        "admissionregistration.k8s.io",
			version:      "v1",
			resource:     "mutatingwebhookconfigurations",
			kind:         "MutatingWebhookConfiguration",
			namespaced:   false,
			subresources: nil,
		},
		{
			group:        "authentication.k8s.io",
			version:      "v1",
			resource:     "selfsubjectreviews",
			kind:         "SelfSubjectReview",
			namespaced:   false,
			subresources: nil,
		},
		{
			group:        "authorization.k8s.io",
			version:      "v1",
			resource:     "selfsubjectaccessreviews",
			kind:         "SelfSubjectAccessReview",
			namespaced:   false,
			subresources: nil,
		},
		{
			group:        "authorization.k8s.io",
			version:      "v1",
			resource:     "selfsubjectrulesreviews",
			kind:         "SelfSubjectRulesReview",
			namespaced:   false,
			subresources: nil,
		},
		{
			group:        "kubectl-mssql.io",
			version:      "v1alpha1",
			resource:     "sqlserveravailabilitygroups",
			kind:         "SQLServerAvailabilityGroup",
			namespaced:   true,
			subresources: []string{"status"},
		},
		{
			group:        "kubectl-mssql.io",
			version:      "v1alpha1",
			resource:     "sqlserverinstances",
			kind:         "SQLServerInstance",
			namespaced:   true,
			subresources: []string{"status"},
		},
		{
			group:        "kubectl-mssql.io",
			version:      "v1alpha1",
			resource:     "sqlserverdatabases",
			kind:         "SQLServerDatabase",
			namespaced:   true,
			subresources: []string{"status"},
		},
		{
			group:        "kubectl-mssql.io",
			version:      "v1alpha1",
			resource:     "sqlserverlogins",
			kind:         "SQLServerLogin",
			namespaced:   true,
			subresources: []string{"status"},
		},
	}
}

// findKindByGVK looks up one of the kinds that the fake API server knows.
func findKindByGVK(gvk schema.GroupVersionKind) (kind, bool) {
	for _, k := range knownKinds() {
		if k.gvk() == gvk {
			return k, true
		}
	}

	return kind{}, false
}

// findKindByResource looks up one of the kinds that the fake API server knows, by its plural name.
func findKindByResource(group, resource string) (kind, bool) {
	for _, k := range knownKinds() {
		if k.group == group && k.resource == resource {
			return k, true
		}
	}

	return kind{}, false
}

// resourceList returns the discovery document of an API group and version, or nil if the server does not serve them.
func (a *API) resourceList(group, version string) *metav1.APIResourceList {
	a.mu.Lock()
	defer a.mu.Unlock()

	list := &metav1.APIResourceList{
		TypeMeta:     metav1.TypeMeta{APIVersion: "v1", Kind: "APIResourceList"},
		GroupVersion: schema.GroupVersion{Group: group, Version: version}.String(),
	}
	for _, k := range knownKinds() {
		if k.group != group || k.version != version || a.absent[k.resource] {
			continue
		}

		list.APIResources = append(list.APIResources, metav1.APIResource{
			Name:       k.resource,
			Namespaced: k.namespaced,
			Kind:       k.kind,
			Verbs:      metav1.Verbs{"get", "list", "watch", "create", "update", "patch", "delete"},
		})
		for _, s := range k.subresources {
			list.APIResources = append(list.APIResources, metav1.APIResource{
				Name:       k.resource + "/" + s,
				Namespaced: k.namespaced,
				Kind:       k.kind,
				Verbs:      metav1.Verbs{"get", "update", "patch", "create"},
			})
		}
	}

	if len(list.APIResources) == 0 {
		return nil
	}

	return list
}

// groupList returns the discovery document that lists the served API groups, without the core group.
func (a *API) groupList() *metav1.APIGroupList {
	out := &metav1.APIGroupList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "APIGroupList"}}
	var seen []string
	for _, k := range knownKinds() {
		if k.group == "" || slices.Contains(seen, k.group) || a.resourceList(k.group, k.version) == nil {
			continue
		}

		seen = append(seen, k.group)
		out.Groups = append(out.Groups, apiGroup(k.group, k.version))
	}

	return out
}

func apiGroup(group, version string) metav1.APIGroup {
	v := metav1.GroupVersionForDiscovery{GroupVersion: group + "/" + version, Version: version}

	return metav1.APIGroup{
		TypeMeta:         metav1.TypeMeta{APIVersion: "v1", Kind: "APIGroup"},
		Name:             group,
		Versions:         []metav1.GroupVersionForDiscovery{v},
		PreferredVersion: v,
	}
}

func newUID(n int64) types.UID { return types.UID(fmt.Sprintf("00000000-0000-4000-8000-%012d", n)) }

// simulateControllers sets the status that a cluster's controllers would set soon after a write: a CRD is established,
// and a Deployment is available.
func simulateControllers(object *unstructured.Unstructured) {
	switch object.GetKind() {
	case "CustomResourceDefinition":
		_ = unstructured.SetNestedSlice(object.Object, []any{
			map[string]any{"type": "Established", "status": "True"},
			map[string]any{"type": "NamesAccepted", "status": "True"},
		}, "status", "conditions") // a map of JSON values can always be set

		names, _, _ := unstructured.NestedMap(object.Object, "spec", "names")
		_ = unstructured.SetNestedMap(object.Object, names, "status", "acceptedNames")
		if _, has, _ := unstructured.NestedStringSlice(object.Object, "status", "storedVersions"); !has {
			_ = unstructured.SetNestedStringSlice(object.Object, []string{"v1alpha1"}, "status", "storedVersions")
		}
	case "Deployment":
		if _, has, _ := unstructured.NestedMap(object.Object, "status"); has {
			return
		}

		replicas, found, _ := unstructured.NestedInt64(object.Object, "spec", "replicas")
		if f, isFloat, _ := unstructured.NestedFloat64(object.Object, "spec", "replicas"); isFloat {
			replicas = int64(f)
			found = true
		}

		if !found {
			replicas = 1
		}

		_ = unstructured.SetNestedMap(object.Object, map[string]any{
			"observedGeneration": int64(1 << 40),
			"replicas":           replicas,
			"updatedReplicas":    replicas,
			"readyReplicas":      replicas,
			"availableReplicas":  replicas,
			"conditions":         []any{map[string]any{"type": "Available", "status": "True"}},
		}, "status")
	}
}
