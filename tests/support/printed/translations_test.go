package printed_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/tests/support/printed"
)

const translationsPage = "docs/coming-from-another-operator.md"

// translations are the manifests that stand for those of other operators. make e2e-options also waits
// until they are healthy.
func (u user) translations(t *testing.T) {
	for _, example := range printed.YAML(t, translationsPage, "apiVersion:") {
		if out := u.Run(t,
			"kubectl apply --dry-run=server -f - <<'END'\n"+example+"END"); strings.Contains(out, "Warning") {
			t.Error(out)
		}
	}
}

// kustomize replaces the image of both kinds with the two files of that page.
func (u user) kustomize(t *testing.T) {
	u.Run(t,
		"mkdir overlay && for f in availabilitygroup instance; do echo ---; "+
			"sed 's/server:[^ ]*/server:old/' deploy/samples/$f.yaml; done >overlay/group.yaml")

	for _, file := range []string{"kustomization.yaml", "images.yaml"} {
		u.Run(t, fmt.Sprintf("cat >overlay/%s <<'END'\n%sEND", file, printed.YAML(t, translationsPage, "# "+file)[0]))
	}

	if out := u.Run(t, "kubectl kustomize overlay"); strings.Count(out, "mssql/server:2025") != 2 {
		t.Errorf("the two images were not replaced:\n%s", out)
	}
}
