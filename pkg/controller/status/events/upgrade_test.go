package events

import (
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestOfUpgrade_WarnsOfStepsThatNoPersonHasConfirmed(t *testing.T) {
	t.Parallel()
	type status = v1alpha1.SQLServerAvailabilityGroupStatus

	moved := func(kind, request string) status {
		return status{
			Version:        "17.0",
			PrimaryReplica: "db-1",
			History:        []v1alpha1.RoleChange{{Kind: kind, From: "db-0", To: "db-1", RequestID: request}},
		}
	}
	begun := status{Version: "16.0", Image: &v1alpha1.ImageStatus{Accepted: "new", Version: "17.0", Previous: "old"}}
	for name, c := range map[string]struct {
		after             status
		automatic, manual string
	}{
		"the start": {after: begun, automatic: v1alpha1.EventMajorUpgrade, manual: ""},
		"a failover": {
			after:     moved(ag.ChangeAutomatic, ""),
			automatic: v1alpha1.EventUpgradedByFailover,
			manual:    v1alpha1.EventUpgradedByFailover,
		},
		"a deleted pod": {
			after:     moved(ag.ChangePlanned, ""),
			automatic: "",
			manual:    v1alpha1.EventUpgradedByFailover,
		},
		"a requested switchover": {after: moved(ag.ChangePlanned, "fo-1"), automatic: "", manual: ""},
	} {
		for mode, want := range map[v1alpha1.MajorVersionRollout]string{
			v1alpha1.MajorVersionAutomatic: c.automatic,
			v1alpha1.MajorVersionManual:    c.manual,
		} {
			g := &v1alpha1.SQLServerAvailabilityGroup{Status: c.after}

			g.Spec.Rollout = &v1alpha1.RolloutSpec{MajorVersion: mode}
			got := ""
			for _, e := range append(OfUpgrade(status{Version: "16.0"}, g), OfUpgrade(c.after, g)...) {
				got += e.Reason
			}

			if got != want {
				t.Errorf("%s, %s: %q", name, mode, got)
			}
		}
	}
}
