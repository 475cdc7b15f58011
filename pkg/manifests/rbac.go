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

// namespacedRules returns the permissions that the operator needs in every watched namespace, each with its reason.
func namespacedRules() []rule {
	return []rule{
		{
			why:    "read the resources that it reconciles",
			groups: []string{v1alpha1.Group},
			resources: []string{
				"sqlserveravailabilitygroups", "sqlserverinstances", "sqlserverdatabases", "sqlserverlogins",
			},
			verbs: []string{"get", "list", "watch"},
		},
		{
			why:    "write their status",
			groups: []string{v1alpha1.Group},
			resources: []string{
				"sqlserveravailabilitygroups/status", "sqlserverinstances/status", "sqlserverdatabases/status",
				"sqlserverlogins/status",
			},
			verbs: []string{"get", "patch", "update"},
		},
		{
			why:       "set owners on the objects that it creates, so that they are deleted with the resource",
			groups:    []string{v1alpha1.Group},
			resources: []string{"sqlserveravailabilitygroups/finalizers", "sqlserverinstances/finalizers"},
			verbs:     []string{"update"},
		},
		{
			why: "with deletionPolicy Delete, keep a deleted SQLServerDatabase or SQLServerLogin " +
				"until its database or login is dropped",
			groups:    []string{v1alpha1.Group},
			resources: []string{"sqlserverdatabases", "sqlserverlogins"},
			verbs:     []string{"patch"},
		},
		{
			why: "create the temporary instance of a restore test, and delete it; " +
				"Kubernetes deletes its volume with it",
			groups:    []string{v1alpha1.Group},
			resources: []string{"sqlserverinstances"},
			verbs:     []string{"create", "delete"},
		},
		{
			why:       "run one pod per replica, label it with its role, replace outdated pods",
			groups:    []string{""},
			resources: []string{"pods"},
			verbs:     []string{"get", "list", "watch", "create", "patch", "delete"},
		},
		{
			why:       "create and grow volumes; it cannot delete them unless you grant that",
			groups:    []string{""},
			resources: []string{"persistentvolumeclaims"},
			verbs:     []string{"get", "list", "watch", "create", "patch"},
		},
		{
			why:       "the Services and the configuration of each group",
			groups:    []string{""},
			resources: []string{"services", "configmaps"},
			verbs:     []string{"get", "list", "watch", "create", "patch", "delete"},
		},
		{
			why:       "check that the write Service routes to the new primary",
			groups:    []string{"discovery.k8s.io"},
			resources: []string{"endpointslices"},
			verbs:     []string{"list"},
		},
		{
			why:       "the passwords and certificates of each group, and the Secrets in its spec",
			groups:    []string{""},
			resources: []string{"secrets"},
			verbs:     []string{"get", "list", "watch", "create", "patch"},
		},
		{
			why: "delete the certificates of a removed replica, the Secrets of a login that is dropped, " +
				"and the operator's copy of a backup store's credentials when it is no longer needed",
			groups:    []string{""},
			resources: []string{"secrets"},
			verbs:     []string{"delete"},
		},
		{
			why:       "one ServiceAccount per group",
			groups:    []string{""},
			resources: []string{"serviceaccounts"},
			verbs:     []string{"get", "list", "watch", "create", "patch"},
		},
		{
			why:       "one Role per group, which lets its pods renew their own Lease",
			groups:    []string{"rbac.authorization.k8s.io"},
			resources: []string{"roles", "rolebindings"},
			verbs:     []string{"get", "list", "watch", "create", "patch"},
		},
		{
			why:       "the Lease that records the primary",
			groups:    []string{"coordination.k8s.io"},
			resources: []string{"leases"},
			verbs:     []string{"get", "list", "watch", "create", "update", "patch"},
		},
		{
			why:       "one PodDisruptionBudget per group",
			groups:    []string{"policy"},
			resources: []string{"poddisruptionbudgets"},
			verbs:     []string{"get", "list", "watch", "create", "patch", "delete"},
		},
		{
			why:       "report what happened",
			groups:    []string{"", "events.k8s.io"},
			resources: []string{"events"},
			verbs:     []string{"create", "patch"},
		},
		{
			why:       "let the pods read their own group (a Role can only grant rights that the operator has)",
			groups:    []string{v1alpha1.Group},
			resources: []string{"sqlserveravailabilitygroups", "sqlserverinstances"},
			verbs:     []string{"get"},
		},
	}
}

// clusterRules returns the permissions that the operator needs in the whole cluster. They cover objects without a
// namespace, such as nodes, and the cleanup in a namespace whose deletion has already removed the operator's Role.
func clusterRules() []rule {
	return []rule{
		{
			why:       "confirm that a server stopped: the boot ID and the taints of its node",
			groups:    []string{""},
			resources: []string{"nodes"},
			verbs:     []string{"get", "list", "watch"},
		},
		{
			why:       "set the reclaim policy of bound volumes",
			groups:    []string{""},
			resources: []string{"persistentvolumes"},
			verbs:     []string{"get", "patch"},
		},
		{
			why:       "keep a new server from starting empty beside the volumes of a deleted namespace",
			groups:    []string{""},
			resources: []string{"persistentvolumes"},
			verbs:     []string{"list"},
		},
		{
			why:       "check whether a StorageClass allows expansion",
			groups:    []string{"storage.k8s.io"},
			resources: []string{"storageclasses"},
			verbs:     []string{"get", "list", "watch"},
		},
		{
			why:       "confirm that the volumes of an instance are detached from a lost node",
			groups:    []string{"storage.k8s.io"},
			resources: []string{"volumeattachments"},
			verbs:     []string{"get"},
		},
		{
			why:       "check that the API server enforces spec.deletionProtection",
			groups:    []string{"admissionregistration.k8s.io"},
			resources: []string{"validatingadmissionpolicies", "validatingadmissionpolicybindings"},
			verbs:     []string{"list"},
		},
		{
			why:       "check whether a watched namespace was recreated, or has lost its Role by being deleted",
			groups:    []string{""},
			resources: []string{"namespaces"},
			verbs:     []string{"get"},
		},
		{
			why:       "remove its finalizers in a namespace that is being deleted, so that the deletion ends",
			groups:    []string{v1alpha1.Group},
			resources: []string{"sqlserverdatabases", "sqlserverlogins"},
			verbs:     []string{"list", "patch"},
		},
	}
}

// operatorNamespaceRules returns the permissions that the operator needs in its own namespace, for leader election.
func operatorNamespaceRules() []rule {
	return []rule{
		{
			why:       "leader election",
			groups:    []string{"coordination.k8s.io"},
			resources: []string{"leases"},
			verbs:     []string{"get", "create", "update", "patch"},
		},
		{
			why:       "leader election events",
			groups:    []string{"", "events.k8s.io"},
			resources: []string{"events"},
			verbs:     []string{"create", "patch"},
		},
	}
}

// userRoles returns two ClusterRoles that the operator does not use itself. One lets users declare databases and
// logins. The other lets Service Binding controllers read logins.
func userRoles(o Options) []runtime.Object {
	role := func(name string, labels map[string]string, rule rbacv1.PolicyRule) runtime.Object {
		all := installationLabels(o)
		maps.Copy(all, labels)

		return &rbacv1.ClusterRole{
			TypeMeta:   metav1.TypeMeta{APIVersion: rbacv1.SchemeGroupVersion.String(), Kind: "ClusterRole"},
			ObjectMeta: metav1.ObjectMeta{Name: o.clusterWideName(name), Labels: all},
			Rules:      []rbacv1.PolicyRule{rule},
		}
	}

	return []runtime.Object{
		// A user who may edit a namespace may declare databases and logins on its servers.
		role(v1alpha1.ManagedBy+"-databases", map[string]string{
			"rbac.authorization.k8s.io/aggregate-to-admin": "true",
			"rbac.authorization.k8s.io/aggregate-to-edit":  "true",
		},
			rbacv1.PolicyRule{
				APIGroups: []string{v1alpha1.Group},
				Resources: []string{"sqlserverdatabases", "sqlserverlogins"},
				Verbs:     []string{"get", "list", "watch", "create", "update", "patch", "delete"},
			}),
		// Implementations of the Service Binding specification gather the rights that they need by this label.
		role(v1alpha1.ManagedBy+"-service-binding", map[string]string{"servicebinding.io/controller": "true"},
			rbacv1.PolicyRule{
				APIGroups: []string{v1alpha1.Group},
				Resources: []string{"sqlserverlogins"},
				Verbs:     []string{"get", "list", "watch"},
			}),
	}
}

func policyRules(rules []rule) []rbacv1.PolicyRule {
	out := make([]rbacv1.PolicyRule, 0, len(rules))
	for _, r := range rules {
		out = append(out, rbacv1.PolicyRule{APIGroups: r.groups, Resources: r.resources, Verbs: r.verbs})
	}

	return out
}
