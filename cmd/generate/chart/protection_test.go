package chart_test

import (
	"os"
	"strings"
	"testing"

	releases "github.com/kubectl-mssql/kubectl-mssql/tests/released"
)

func TestUninstall_KeepsThePolicyAndItsBinding(t *testing.T) {
	t.Parallel()

	releases.CheckSince(t, "0.5.0", "helm uninstall", func(_ *testing.T, r *releases.Release) {
		r.Broken("it ends the deletion protection", "the policy stays")
	})

	template, err := os.ReadFile("../../../deploy/chart/templates/deletion-protection.yaml")
	if err != nil {
		t.Fatal(err)
	}

	if kept := strings.Count(string(template), "helm.sh/resource-policy: keep"); kept != 2 {
		t.Errorf("Helm keeps %d of the 2 objects", kept)
	}
}
