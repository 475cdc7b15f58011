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
		"the primary is last": {
			replicas: 3,
			change:   func(g *group) { g.Status.PrimaryReplica = "demo-1" },
			want:     "demo-2, demo-0, demo-1",
			level:    change.Reversible,
		},
		"a single replica": {
			replicas: 1,
			change:   func(*group) {},
			want:     "[{downtime none false}]",
			level:    change.Reversible,
		},
		"a pair": {
			replicas: 2,
			change:   func(*group) {},
			want:     "failover not possible for some seconds",
			level:    change.Reversible,
		},
		"a pair, Required": {
			replicas: 2,
			change:   func(g *group) { g.Spec.Durability = v1alpha1.DurabilityRequired },
			want:     "need every synchronous secondary",
			level:    change.Outage,
		},
		"three, Required": {
			replicas: 3,
			change:   func(g *group) { g.Spec.Durability = v1alpha1.DurabilityRequired },
			want:     "none for the secondaries",
			level:    change.Reversible,
		},
		"clusterType NONE": {
			replicas: 3,
			change:   func(g *group) { g.Spec.ClusterType = v1alpha1.ClusterTypeNone },
			want:     "cannot step aside",
			level:    change.Outage,
		},
		"degraded": {
			replicas: 3,
			change:   func(g *group) { g.Status.Phase = v1alpha1.PhaseDegraded },
			want:     "the group is Degraded now",
			level:    change.Reversible,
		},
	} {
		g := &group{}
		g.Name = "demo"
		g.Spec.Replicas = make([]v1alpha1.AGReplicaSpec, c.replicas)
		g.Status.Phase, g.Status.PrimaryReplica, g.Status.CommitRule = v1alpha1.PhaseHealthy, "demo-0",
			&v1alpha1.CommitRuleStatus{K: 1, Set: g.ReplicaNames()}
		c.change(g)
		p := &change.Plan{Level: change.Reversible}
		planEndpoints(p, g)

		if text := fmt.Sprint(p.Lines); !strings.Contains(text, c.want) || p.Level != c.level {
			t.Errorf("%s: level %d, %s", name, p.Level, text)
		}
	}
}
