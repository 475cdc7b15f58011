package check

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/check"
)

func TestProduction_NotesMissingDeletionProtectionWithoutAWarning(t *testing.T) {
	t.Parallel()

	a := withOperator(t, false)
	isTheNote := func(row check.Row) bool { return row.Code == check.CodeNoDeletionProtection }

	for name, resource := range map[string]string{"demo": "sqlserveravailabilitygroups", "one": "sqlserverinstances"} {
		protected := report(t, a, name, "--production")

		a.Change(resource, "default", name, func(u *unstructured.Unstructured) {
			unstructured.RemoveNestedField(u.Object, "spec", "deletionProtection")
		})
		unprotected := report(t, a, name, "--production")

		if !slices.ContainsFunc(unprotected.Notes, isTheNote) {
			t.Errorf("%s: no note among %+v", name, unprotected.Notes)
		}

		if unprotected.Warnings != protected.Warnings {
			t.Errorf("%s: %d warnings, and %d with the field", name, unprotected.Warnings, protected.Warnings)
		}
	}
}
