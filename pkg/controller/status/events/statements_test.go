package events

import (
	"strings"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
)

func TestARefusedStatementGetsOneWarning(t *testing.T) {
	t.Parallel()

	var healthy, refusing v1alpha1.SQLServerAvailabilityGroupStatus
	refusing.RefusedStatements = []v1alpha1.RefusedStatement{{Name: "Offline", Number: 207}}

	got := append(OfGroup(healthy, refusing, nil), OfGroup(refusing, refusing, nil)...)
	if len(got) != 1 || !strings.Contains(got[0].Note, "Msg 207") {
		t.Errorf("got %v", got)
	}
}
