package uninstall

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/manifests"
)

func TestUninstall_SaysThatDeletionProtectionEnds(t *testing.T) {
	t.Parallel()

	a := clitest.Start(t)
	install(t, a, nil, nil)

	protected := group()
	protected.Spec.DeletionProtection = true
	a.Add(t, protected)

	err, text := call(t, a, "--yes")
	if err != nil {
		t.Fatal(err)
	}

	if !strings.Contains(text, "sqlag/prod/sales: can be deleted despite spec.deletionProtection") {
		t.Errorf("the plan does not say so:\n%s", text)
	}

	if a.Get("validatingadmissionpolicies", "", manifests.ProtectionName) != nil {
		t.Error("the policy is left behind")
	}
}

func TestUninstall_NeedsNoRightsOnAdmissionPolicies(t *testing.T) {
	t.Parallel()

	a := clitest.Start(t)
	install(t, a, nil, nil)
	a.Forbid("delete", "validatingadmissionpolicies")

	err, text := call(t, a, "--yes")
	if err != nil {
		t.Fatal(err)
	}

	if !strings.Contains(text, manifests.ProtectionName+" skipped") {
		t.Errorf("it does not say what stays:\n%s", text)
	}
}
