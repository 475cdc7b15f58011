package hibernate

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/change"
)

func TestThePlanNamesADatabaseThatWakingCanLeaveBehind(t *testing.T) {
	t.Parallel()

	var group v1alpha1.SQLServerAvailabilityGroup
	group.Status.OutsideDatabases = []v1alpha1.OutsideDatabase{{Name: "crm", Reason: v1alpha1.ReasonOnPrimaryOnly}}

	var plan change.Plan
	if addElection(&plan, &group); !strings.Contains(fmt.Sprint(plan), "crm") {
		t.Errorf("got %v", plan)
	}
}
