package docgen_test

import (
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/yaml"

	"github.com/kubectl-mssql/kubectl-mssql/cmd/generate/docgen"
)

// eachRule visits the rules of the ready-made roles whose name fits.
func eachRule(t *testing.T, fits func(role string) bool, visit func(role, resource string, verbs []string)) {
	t.Helper()

	files, err := docgen.Roles()
	if err != nil {
		t.Fatal(err)
	}

	seen := 0
	for _, text := range files {
		for _, doc := range strings.Split(text, "---\n")[1:] {
			var role rbacv1.ClusterRole
			if err := yaml.Unmarshal([]byte(doc), &role); err != nil {
				t.Fatal(err)
			}

			for _, rule := range role.Rules {
				for _, resource := range rule.Resources {
					if fits(role.Name) {
						seen++
						visit(role.Name, resource, rule.Verbs)
					}
				}
			}
		}
	}

	if seen == 0 {
		t.Fatal("no role fits")
	}
}

func writes(verbs []string) bool {
	return slices.ContainsFunc(verbs, func(v string) bool { return v != "get" && v != "list" && v != "watch" })
}

func TestRoles_ViewChangesNothingAndReadsNoSecret(t *testing.T) {
	t.Parallel()
	eachRule(t, func(role string) bool { return strings.HasPrefix(role, "kubectl-mssql-view") },
		func(role, resource string, verbs []string) {
			if (writes(verbs) && resource != "selfsubjectaccessreviews") ||
				slices.Contains([]string{"*", "secrets", "pods/exec", "pods/attach", "pods/portforward"}, resource) {
				t.Errorf("%s may %v %s", role, verbs, resource)
			}
		})
}

func TestRoles_ForTheClusterReadNoDataOfOtherApplications(t *testing.T) {
	t.Parallel()
	eachRule(t, func(role string) bool { return strings.HasSuffix(role, "-cluster") },
		func(role, resource string, verbs []string) {
			switch {
			case writes(verbs) && resource != "selfsubjectaccessreviews":
				t.Errorf("%v may write %v: %v", role, resource, verbs)
			case slices.Contains([]string{"*", "secrets", "configmaps", "events"}, resource):
				t.Errorf("%v may %v %v in all namespaces", role, verbs, resource)
			case strings.HasPrefix(resource, "pods"):
				t.Errorf("%v has access to pods in all namespaces: %v %v", role, verbs, resource)
			}
		})
}

func TestRoles_ForTheOperatorsNamespaceChangeNothingAndReadNoSecret(t *testing.T) {
	t.Parallel()
	eachRule(t, func(role string) bool { return strings.HasSuffix(role, "-operator") },
		func(role, resource string, verbs []string) {
			if writes(verbs) || !slices.Contains([]string{"configmaps", "events", "pods", "pods/log"}, resource) {
				t.Errorf("%s may %v %s", role, verbs, resource)
			}
		})
}
