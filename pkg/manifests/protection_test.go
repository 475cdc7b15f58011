package manifests

import (
	"errors"
	"fmt"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestEnforcesProtection_NeedsABindingThatDeniesEverywhere(t *testing.T) {
	t.Parallel()

	type bindingSpec = admissionv1.ValidatingAdmissionPolicyBindingSpec

	someNamespaces := &admissionv1.MatchResources{
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"tier": "prod"}},
	}
	warn := []admissionv1.ValidationAction{admissionv1.Warn}

	for name, tc := range map[string]struct {
		change func(*bindingSpec)
		want   bool
	}{
		"as rendered":       {change: func(*bindingSpec) {}, want: true},
		"only warns":        {change: func(b *bindingSpec) { b.ValidationActions = warn }},
		"of another policy": {change: func(b *bindingSpec) { b.PolicyName = ProtectionName }},
		"narrowed":          {change: func(b *bindingSpec) { b.MatchResources = someNamespaces }},
	} {
		options := Options{Namespace: "team"}
		policies := []admissionv1.ValidatingAdmissionPolicy{*protectionPolicy(options)}
		bindings := []admissionv1.ValidatingAdmissionPolicyBinding{*protectionBinding(options)}
		tc.change(&bindings[0].Spec)

		if got := EnforcesProtection(policies, bindings); got != tc.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestMaySkip_OnlyAnOptionalKindThatCannotBeHad(t *testing.T) {
	t.Parallel()

	unknownKind := fmt.Errorf("read it: %w", &meta.NoKindMatchError{})
	optional := ProtectionKinds()[0]

	if !MaySkip(optional, unknownKind) {
		t.Error("a cluster without admission policies stops the installation")
	}

	if MaySkip(optional, errors.New("timeout")) {
		t.Error("a passing error is skipped")
	}

	if MaySkip(MonitoringKinds()[0], unknownKind) {
		t.Error("a kind that the user has asked for is skipped")
	}
}
