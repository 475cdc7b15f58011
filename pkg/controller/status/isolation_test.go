package status

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
)

func TestReachesNoOtherReplica_NeedsAManagerThatTestsItsPeers(t *testing.T) {
	t.Parallel()

	group := &v1alpha1.SQLServerAvailabilityGroup{}
	group.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionHealthy, Status: metav1.ConditionFalse}}

	primary := ag.Replica{Name: "shop-0"}
	primary.Local.Reach, primary.Local.Role = ag.ReachOK, ag.RolePrimary

	for level, want := range map[ag.Level]bool{ag.LevelTasks: false, ag.LevelDayTwo: true} {
		secondary := ag.Replica{Name: "shop-1", Manager: ag.ManagerStatus{Level: level, CutOffFrom: primary.Name}}

		report := &agops.Report{}
		report.Snapshot.Replicas = []ag.Replica{primary, secondary}

		facts := GroupFacts{Group: group, Report: report, Now: time.Unix(0, 0)}
		if got := facts.ReachesNoOtherReplica(secondary.Name); got != want {
			t.Errorf("level %d: got %t", level, got)
		}
	}
}
