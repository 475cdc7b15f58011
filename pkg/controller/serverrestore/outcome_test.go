package serverrestore

import (
	"strings"
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
)

func TestStatusFromReport_GivesTheRangeOfMomentsThatDiffer(t *testing.T) {
	t.Parallel()

	common := time.Date(2027, time.January, 3, 1, 22, 14, 0, time.UTC)

	for _, stage := range []backup.RecoveryStage{backup.RecoveryRestoring, backup.RecoveryJoining} {
		p := pass{status: &v1alpha1.ServerRestoreStatus{}, lacks: new([]string)}
		status := p.statusFromReport(backup.RecoveryReport{
			Stage: stage,
			Until: common,
			Total: 2,
			Databases: []backup.RecoveredDatabase{
				{Name: "crm", Until: common.Add(time.Minute)},
				{Name: "orders", Until: common},
			},
		})

		if !strings.Contains(status.Message, "from 2027-01-03T01:22:14Z to 2027-01-03T01:23:14Z") {
			t.Errorf("%s: %s", stage, status.Message)
		}
	}
}
