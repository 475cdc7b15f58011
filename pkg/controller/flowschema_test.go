package controller

import (
	"os"
	"strings"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

// The documentation has a FlowSchema that administrators apply as it stands.
func TestTheFlowSchemaOfTheDocumentationNamesOurAccounts(t *testing.T) {
	t.Parallel()

	b, err := os.ReadFile("../../docs/reference/limitations.md")
	if err != nil {
		t.Fatal(err)
	}

	_, after, found := strings.Cut(string(b), "```yaml\n")
	text, _, closed := strings.Cut(after, "```")
	if !found || !closed {
		t.Fatal("there is no manifest")
	}

	for _, account := range []string{
		"{namespace: " + manifests.DefaultNamespace + ", name: " + manifests.Name + "}",
		"name: " + v1alpha1.ServiceAccountName("demo") + "}",
	} {
		if !strings.Contains(text, account) {
			t.Errorf("it does not name %s", account)
		}
	}

	a := needAPIServer(t)
	if err := a.cli.Create(
		t.Context(), object(t, text, ""), client.DryRunAll, client.FieldValidation("Strict"),
	); err != nil {
		t.Error(err)
	}
}
