package ignoredsettings

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/desired"
)

func TestOtherEdition(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		spec    v1alpha1.Edition
		runs    string
		differs bool
	}{
		{"Developer", "Enterprise Developer Edition (64-bit)", false},
		{"EnterpriseDeveloper", "Developer Edition (64-bit)", false},
		{"StandardDeveloper", "Standard Developer Edition (64-bit)", false},
		{"EnterpriseCore", "Enterprise Edition: Core-based Licensing (64-bit)", false},
		{"Evaluation", "Enterprise Evaluation Edition (64-bit)", false},
		{"Standard", "", false},
		{"Enterprise", "Enterprise Evaluation Edition (64-bit)", true},
		{"Enterprise", "Enterprise Developer Edition (64-bit)", true},
		{"Standard", "Standard Developer Edition (64-bit)", true},
	} {
		r := Running{Server: desired.Server{Spec: &v1alpha1.ServerSpec{Edition: c.spec}, Replicas: []string{"db-0"}}, Editions: map[string]string{"db-0": c.runs}}
		if got := otherEdition(r); len(got) > 0 != c.differs {
			t.Errorf("%s and %q: %q", c.spec, c.runs, got)
		}
	}
}
