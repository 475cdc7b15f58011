package rotate

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
)

func TestCertificates_ThePlanNamesWhatWritersNotice(t *testing.T) {
	t.Parallel()
	type group = v1alpha1.SQLServerAvailabilityGroup
	for name, c := range map[string]struct {
		replicas int
		change   func(*group)
		want     string
		level    change.Level
	}{
		"the primary is last": {3, func(g *group) { g.Status.PrimaryReplica = "demo-1" }, "demo-2, demo-0, demo-1", change.Reversible},
		"a single replica":    {1, func(*group) {}, "[{downtime none false}]", change.Reversible},
		"a pair":              {2, func(*group) {}, "failover not possible for some seconds", change.Reversible},
		"a pair, Required":    {2, func(g *group) { g.Spec.Durability = v1alpha1.DurabilityRequired }, "need every synchronous secondary", change.Outage},
		"three, Required":     {3, func(g *group) { g.Spec.Durability = v1alpha1.DurabilityRequired }, "none for the secondaries", change.Reversible},
		"clusterType NONE":    {3, func(g *group) { g.Spec.ClusterType = v1alpha1.ClusterTypeNone }, "cannot step aside", change.Outage},
		"degraded":            {3, func(g *group) { g.Status.Phase = v1alpha1.PhaseDegraded }, "the group is Degraded now", change.Reversible},
	} {
		g := &group{}
		g.Name, g.Spec.Replicas = "demo", make([]v1alpha1.AGReplicaSpec, c.replicas)
		g.Status.Phase, g.Status.PrimaryReplica, g.Status.CommitRule = v1alpha1.PhaseHealthy, "demo-0", &v1alpha1.CommitRuleStatus{K: 1, Set: g.ReplicaNames()}
		c.change(g)
		p := &change.Plan{Level: change.Reversible}
		planEndpoints(p, g)
		if text := fmt.Sprint(p.Lines); !strings.Contains(text, c.want) || p.Level != c.level {
			t.Errorf("%s: level %d, %s", name, p.Level, text)
		}
	}
}
