package restoretest

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestInstance_OfAProtectedSourceCanBeDeleted(t *testing.T) {
	t.Parallel()

	g := group("demo")
	g.Spec.DeletionProtection = true

	if sourceOf(g).buildInstance(&v1alpha1.RestoreTestRun{}, "low").Spec.DeletionProtection {
		t.Error("the temporary instance is protected too")
	}
}
