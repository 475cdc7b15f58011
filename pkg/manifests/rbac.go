package manifests

import (
	"maps"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// rule is one permission of the controller with the reason why it is needed.
// The reasons are printed in docs/reference/permissions.md.
type rule struct {
	why       string
	groups    []string
	resources []string
	verbs     []string
}

// namespacedRules are needed in every watched namespace.
func namespacedRules() []rule {
	return []rule{
		{"read the resources that it reconciles", []string{v1alpha1.Group}, []string{"sqlserveravailabilitygroups", "sqlserverinstances", "sqlserverdatabases", "sqlserverlogins"}, []string{"get", "list", "watch"}},
		{"write their status", []string{v1alpha1.Group}, []string{"sqlserveravailabilitygroups/status", "sqlserverinstances/status", "sqlserverdatabases/status", "sqlserverlogins/status"}, []string{"get", "patch", "update"}},
		{"set owners on the objects that it creates, so that they are deleted with the resource", []string{v1alpha1.Group}, []string{"sqlserveravailabilitygroups/finalizers", "sqlserverinstances/finalizers"}, []string{"update"}},
		{"keep the object of a database or login until that is dropped, where its deletionPolicy is Delete", []string{v1alpha1.Group}, []string{"sqlserverdatabases", "sqlserverlogins"}, []string{"patch"}},
		{"create the temporary instance of a restore test, and delete it; Kubernetes deletes its volume with it", []string{v1alpha1.Group}, []string{"sqlserverinstances"}, []string{"create", "delete"}},
		{"run one pod per replica, label it with its role, replace outdated pods", []string{""}, []string{"pods"}, []string{"get", "list", "watch", "create", "patch", "delete"}},
		{"create and grow volumes; it cannot delete them unless you grant that", []string{""}, []string{"persistentvolumeclaims"}, []string{"get", "list", "watch", "create", "patch"}},
		{"the Services and the configuration of each group", []string{""}, []string{"services", "configmaps"}, []string{"get", "list", "watch", "create", "patch", "delete"}},
		{"check that the write Service routes to the new primary", []string{"discovery.k8s.io"}, []string{"endpointslices"}, []string{"list"}},
		{"the passwords and certificates of each group, and the Secrets in its spec", []string{""}, []string{"secrets"}, []string{"get", "list", "watch", "create", "patch"}},
		{"delete the certificates of a removed replica, the Secrets of a login with its object, where its deletionPolicy is Delete, and its copy of a backup store's credentials with the policy", []string{""}, []string{"secrets"}, []string{"delete"}},
		{"one ServiceAccount per group", []string{""}, []string{"serviceaccounts"}, []string{"get", "list", "watch", "create", "patch"}},
		{"one Role per group, which lets its pods renew their own Lease", []string{"rbac.authorization.k8s.io"}, []string{"roles", "rolebindings"}, []string{"get", "list", "watch", "create", "patch"}},
		{"the Lease that records the primary", []string{"coordination.k8s.io"}, []string{"leases"}, []string{"get", "list", "watch", "create", "update", "patch"}},
		{"one PodDisruptionBudget per group", []string{"policy"}, []string{"poddisruptionbudgets"}, []string{"get", "list", "watch", "create", "patch", "delete"}},
		{"report what happened", []string{"", "events.k8s.io"}, []string{"events"}, []string{"create", "patch"}},
		{"let the pods read their own group (a Role can only grant rights that the operator has)", []string{v1alpha1.Group}, []string{"sqlserveravailabilitygroups", "sqlserverinstances"}, []string{"get"}},
	}
}

// clusterRules are needed once, for objects outside namespaces and for what must outlive a namespace's Role.
func clusterRules() []rule {
	return []rule{
		{"confirm that a server stopped: the boot ID and the taints of its node", []string{""}, []string{"nodes"}, []string{"get", "list", "watch"}},
		{"set the reclaim policy of bound volumes", []string{""}, []string{"persistentvolumes"}, []string{"get", "patch"}},
		{"check whether a StorageClass allows expansion", []string{"storage.k8s.io"}, []string{"storageclasses"}, []string{"get", "list", "watch"}},
		{"confirm that the volumes of an instance are detached from a lost node", []string{"storage.k8s.io"}, []string{"volumeattachments"}, []string{"get"}},
		{"check whether a watched namespace in which it has lost its Role is being deleted", []string{""}, []string{"namespaces"}, []string{"get"}},
		{"remove its finalizers in such a namespace, so that the deletion ends", []string{v1alpha1.Group}, []string{"sqlserverdatabases", "sqlserverlogins"}, []string{"list", "patch"}},
	}
}

// ownRules are needed in the operator's own namespace.
func ownRules() []rule {
	return []rule{
		{"leader election", []string{"coordination.k8s.io"}, []string{"leases"}, []string{"get", "create", "update", "patch"}},
		{"leader election events", []string{"", "events.k8s.io"}, []string{"events"}, []string{"create", "patch"}},
	}
}

// userRoles are for people and for other operators, not for this one.
func userRoles(o Options) []runtime.Object {
	role := func(name string, labels map[string]string, rule rbacv1.PolicyRule) runtime.Object {
		all := owned(o)
		maps.Copy(all, labels)
		return &rbacv1.ClusterRole{
			TypeMeta:   metav1.TypeMeta{APIVersion: rbacv1.SchemeGroupVersion.String(), Kind: "ClusterRole"},
			ObjectMeta: metav1.ObjectMeta{Name: o.clusterName(name), Labels: all}, Rules: []rbacv1.PolicyRule{rule},
		}
	}
	return []runtime.Object{
		// A user who may edit a namespace may declare databases and logins on its servers.
		role(v1alpha1.ManagedBy+"-databases", map[string]string{"rbac.authorization.k8s.io/aggregate-to-admin": "true", "rbac.authorization.k8s.io/aggregate-to-edit": "true"},
			rbacv1.PolicyRule{
				APIGroups: []string{v1alpha1.Group}, Resources: []string{"sqlserverdatabases", "sqlserverlogins"},
				Verbs: []string{"get", "list", "watch", "create", "update", "patch", "delete"},
			}),
		// Implementations of the Service Binding specification gather the rights that they need by this label.
		role(v1alpha1.ManagedBy+"-service-binding", map[string]string{"servicebinding.io/controller": "true"},
			rbacv1.PolicyRule{APIGroups: []string{v1alpha1.Group}, Resources: []string{"sqlserverlogins"}, Verbs: []string{"get", "list", "watch"}}),
	}
}

func policyRules(rules []rule) []rbacv1.PolicyRule {
	out := make([]rbacv1.PolicyRule, 0, len(rules))
	for _, r := range rules {
		out = append(out, rbacv1.PolicyRule{APIGroups: r.groups, Resources: r.resources, Verbs: r.verbs})
	}
	return out
}
