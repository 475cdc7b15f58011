package group

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status/statustest"
)

func TestARolloutLetsThePrimaryLeaveADrainedNodeFirst(t *testing.T) {
	t.Parallel()
	g, sc, report := statustest.HealthyGroup()
	f := status.GroupFacts{Group: g, Scope: sc, Report: report, Now: statustest.Now}
	sc.Pods[f.Holder()].Spec.NodeName = "leaving"
	sc.Draining = []string{"leaving"}

	if why := whyRolloutMustWait(f); why != "the primary is about to leave a node that is being drained" {
		t.Errorf("while the primary can leave: %q", why)
	}

	report.Decision.PrimaryStays = "no target"

	if why := whyRolloutMustWait(f); why != "" {
		t.Errorf("while it cannot: %q", why)
	}
}
