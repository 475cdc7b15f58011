package manifests

import (
	"slices"
	"strings"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

// ProtectionName is the name of the admission policy that enforces spec.deletionProtection, and of its binding. An
// installation outside the default namespace appends its namespace.
const ProtectionName = "kubectl-mssql-deletion-protection"

const (
	policyKind  = "ValidatingAdmissionPolicy"
	bindingKind = "ValidatingAdmissionPolicyBinding"
)

// The expressions of the policy read oldObject, because a request to delete has no object, and a request to delete a
// whole collection has no name. The API server evaluates them for each member of such a collection.
const (
	// mayDelete yields to a namespace that is being deleted. Its pods go in any case, and it would never finish.
	mayDelete = "!has(oldObject.spec.deletionProtection) || !oldObject.spec.deletionProtection || " +
		"has(namespaceObject.metadata.deletionTimestamp)"

	deletionRefusal = `"spec.deletionProtection is true. To delete " + oldObject.metadata.name + ` +
		`", first set that field to false, in Git or with: kubectl patch " + request.resource.resource + " " + ` +
		`oldObject.metadata.name + " -n " + oldObject.metadata.namespace + ` +
		`" --type merge -p '{\"spec\":{\"deletionProtection\":false}}'"`
)

// protectionPolicy returns the policy with which the API server refuses to delete a protected group or instance. It
// covers all namespaces, whichever the operator watches: the policies of several installations give the same answer.
func protectionPolicy(o Options) *admissionv1.ValidatingAdmissionPolicy {
	deletionOfServers := admissionv1.RuleWithOperations{
		Operations: []admissionv1.OperationType{admissionv1.Delete},
		Rule: admissionv1.Rule{
			APIGroups:   []string{v1alpha1.Group},
			APIVersions: []string{"*"},
			Resources:   []string{"sqlserveravailabilitygroups", "sqlserverinstances"},
			Scope:       new(admissionv1.NamespacedScope),
		},
	}

	return &admissionv1.ValidatingAdmissionPolicy{
		TypeMeta:   metav1.TypeMeta{APIVersion: admissionv1.SchemeGroupVersion.String(), Kind: policyKind},
		ObjectMeta: metav1.ObjectMeta{Name: o.clusterWideName(ProtectionName), Labels: installationLabels(o)},
		Spec: admissionv1.ValidatingAdmissionPolicySpec{
			FailurePolicy: new(admissionv1.Fail),
			// The defaults are written out, or each apply would replace this field and count as a change.
			MatchConstraints: &admissionv1.MatchResources{
				MatchPolicy:       new(admissionv1.Equivalent),
				NamespaceSelector: &metav1.LabelSelector{},
				ObjectSelector:    &metav1.LabelSelector{},
				ResourceRules:     []admissionv1.NamedRuleWithOperations{{RuleWithOperations: deletionOfServers}},
			},
			Validations: []admissionv1.Validation{{
				Expression:        mayDelete,
				MessageExpression: deletionRefusal,
				Reason:            new(metav1.StatusReasonForbidden),
			}},
		},
	}
}

// protectionBinding returns the binding without which the policy has no effect.
func protectionBinding(o Options) *admissionv1.ValidatingAdmissionPolicyBinding {
	name := o.clusterWideName(ProtectionName)

	return &admissionv1.ValidatingAdmissionPolicyBinding{
		TypeMeta:   metav1.TypeMeta{APIVersion: admissionv1.SchemeGroupVersion.String(), Kind: bindingKind},
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: installationLabels(o)},
		Spec: admissionv1.ValidatingAdmissionPolicyBindingSpec{
			PolicyName:        name,
			ValidationActions: []admissionv1.ValidationAction{admissionv1.Deny},
		},
	}
}

// ProtectionKinds returns the kinds of the binding and the policy for deletion protection, in the order of deletion.
func ProtectionKinds() []schema.GroupVersionKind {
	return []schema.GroupVersionKind{
		admissionv1.SchemeGroupVersion.WithKind(bindingKind),
		admissionv1.SchemeGroupVersion.WithKind(policyKind),
	}
}

// IsOptional reports whether the operator works without the installation's objects of a kind.
func IsOptional(kind schema.GroupVersionKind) bool { return slices.Contains(ProtectionKinds(), kind) }

// MaySkip reports whether an installation or its removal continues after an error with an object of a kind. It does if
// the kind is optional, and the cluster lacks it or the user has no right to it.
func MaySkip(kind schema.GroupVersionKind, err error) bool {
	return IsOptional(kind) && (meta.IsNoMatchError(err) || apierrors.IsForbidden(err))
}

// EnforcesProtection reports whether the policy of any installation is bound so that it refuses deletions in all
// namespaces.
func EnforcesProtection(
	policies []admissionv1.ValidatingAdmissionPolicy,
	bindings []admissionv1.ValidatingAdmissionPolicyBinding,
) bool {
	for _, policy := range policies {
		if !strings.HasPrefix(policy.Name, ProtectionName) || !selectsEverything(policy.Spec.MatchConstraints) {
			continue
		}

		for _, binding := range bindings {
			denies := slices.Contains(binding.Spec.ValidationActions, admissionv1.Deny)
			if binding.Spec.PolicyName == policy.Name && denies && selectsEverything(binding.Spec.MatchResources) {
				return true
			}
		}
	}

	return false
}

// selectsEverything reports whether no selector or exclusion narrows a policy or a binding.
func selectsEverything(match *admissionv1.MatchResources) bool {
	if match == nil {
		return true
	}

	return isEmptySelector(match.NamespaceSelector) &&
		isEmptySelector(match.ObjectSelector) &&
		len(match.ExcludeResourceRules) == 0
}

func isEmptySelector(selector *metav1.LabelSelector) bool {
	return selector == nil || len(selector.MatchLabels)+len(selector.MatchExpressions) == 0
}
