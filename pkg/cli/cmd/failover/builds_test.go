package failover

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
)

func TestPlan_NamesATargetWithAnotherBuild(t *testing.T) {
	t.Parallel()

	for to, named := range map[string]bool{"": true, "a-1": true, "a-2": false} {
		o := &Options{To: to}
		p := &change.Plan{}
		o.Group = &v1alpha1.SQLServerAvailabilityGroup{}
		o.Group.Status.Version = "16.0.4200.1"
		o.Group.Status.ReplicaStatuses = []v1alpha1.ReplicaStatus{
			{Name: "a-1", Version: "16.0.4100.1"},
			{Name: "a-2", Version: "16.0.4200.1"},
		}
		o.addVersionEffects(p)

		if text := fmt.Sprint(p.Lines); strings.Contains(text, "a-1 runs SQL Server 16.0.4100.1") != named ||
			strings.Contains(text, "a-2") {
			t.Errorf("--to %q: %s", to, text)
		}
	}
}
