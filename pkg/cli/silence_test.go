package cli

import (
	"strings"
	"testing"

	"k8s.io/klog/v2"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/clitest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/terminal/exit"
)

func TestClientLogLevel_ShowsRequestsButNoBodies(t *testing.T) { //nolint:paralleltest // klog is global
	defer klog.CaptureState().Restore()

	never := func(clitest.Request) bool { return false }

	if code, errOut := runOnInstance(t, "login list demo --client-log-level 8", never); code != exit.Usage {
		t.Errorf("level 8: exit %d: %s", code, errOut)
	}

	if _, errOut := runOnInstance(t, "login list demo --v=6", never); !strings.Contains(errOut, "--client-log-level") {
		t.Errorf("--v: %s", errOut)
	}

	_, errOut := runOnInstance(t, "login list demo --client-log-level 6", never)
	if !strings.Contains(errOut, "/namespaces/prod/sqlserverlogins") {
		t.Errorf("level 6: %s", errOut)
	}
}
