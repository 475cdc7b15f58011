package install

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

func TestInstall_WarnsAndContinuesWithoutRightsOnAdmissionPolicies(t *testing.T) {
	t.Parallel()

	a := cluster(t)
	a.Forbid("get", "validatingadmissionpolicies")

	r := call(t, a, "--wait=false", "--preflight=false")
	if r.err != nil {
		t.Fatal(r.err)
	}

	if !strings.Contains(r.errOut, "spec.deletionProtection has no effect") {
		t.Errorf("no warning:\n%s", r.errOut)
	}

	if a.Get("deployments", manifests.DefaultNamespace, manifests.Name) == nil {
		t.Error("the operator is not installed")
	}
}
