package desired

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// AnnotationTestAccount on the instance of a restore test is restoreTest.serviceAccountName of its source.
const AnnotationTestAccount = v1alpha1.Group + "/restore-test-account"

// accountName returns the name of the pods' ServiceAccount.
//
// For a restore test, the user can choose the name through an annotation. It must end in "-restore-test", so that the
// test cannot take the account and the rights of another workload.
func (s Server) accountName() string {
	if s.Instance.IsRestoreTest() {
		if name := s.Instance.Annotations[AnnotationTestAccount]; strings.HasSuffix(name, "-restore-test") {
			return name
		}
	}

	return v1alpha1.ServiceAccountName(s.Name)
}

// ServiceAccount returns the pods' account. Its token is not mounted automatically; the pod has an
// explicit volume for it.
func (s Server) ServiceAccount() *corev1.ServiceAccount {
	automount := false
	meta := s.ownedObjectMeta(s.accountName())
	userMetadata, _ := s.AccountMetadata()
	meta.Labels = mergeMaps(userMetadata.Labels, meta.Labels)
	meta.Annotations = userMetadata.Annotations

	return &corev1.ServiceAccount{
		TypeMeta:                     metav1.TypeMeta{APIVersion: "v1", Kind: "ServiceAccount"},
		ObjectMeta:                   meta,
		AutomountServiceAccountToken: &automount,
	}
}

// Role lets the pods read their own resource and renew their own Lease, and nothing else.
func (s Server) Role() *rbacv1.Role {
	resource := "sqlserverinstances"
	if s.Group != nil {
		resource = "sqlserveravailabilitygroups"
	}

	rules := []rbacv1.PolicyRule{{
		APIGroups:     []string{v1alpha1.Group},
		Resources:     []string{resource},
		ResourceNames: []string{s.Name},
		Verbs:         []string{"get"},
	}}
	if s.IsClusterTypeExternal() {
		rules = append(rules, rbacv1.PolicyRule{
			APIGroups:     []string{"coordination.k8s.io"},
			Resources:     []string{"leases"},
			ResourceNames: []string{v1alpha1.LeaseName(s.Name)},
			Verbs:         []string{"get", "update", "watch"},
		})
	}

	return &rbacv1.Role{
		TypeMeta:   metav1.TypeMeta{APIVersion: rbacv1.SchemeGroupVersion.String(), Kind: "Role"},
		ObjectMeta: s.ownedObjectMeta(v1alpha1.ServiceAccountName(s.Name)),
		Rules:      rules,
	}
}

// RoleBinding binds the Role to the ServiceAccount.
func (s Server) RoleBinding() *rbacv1.RoleBinding {
	name := v1alpha1.ServiceAccountName(s.Name)

	return &rbacv1.RoleBinding{
		TypeMeta:   metav1.TypeMeta{APIVersion: rbacv1.SchemeGroupVersion.String(), Kind: "RoleBinding"},
		ObjectMeta: s.ownedObjectMeta(name),
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: name},
		Subjects:   []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Name: s.accountName(), Namespace: s.Namespace}},
	}
}
