//go:build linux

package commitrule

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestStepAside_AReplicaThatLeavesCountsAgainOnlyIfItStays(t *testing.T) {
	t.Parallel()
	a := newAsides()
	a.ask(ag.AsideTask{Replica: "ag1-1", Leaves: true}, 0)
	a.returned(nil, 0)
	a.returned([]string{"ag1-1"}, leaveUnseen-time.Second)

	if _, leaving, _ := a.names(leaveUnseen); len(leaving) != 1 {
		t.Errorf("leaving: %v", leaving)
	}

	a.returned([]string{"ag1-1"}, leaveUnseen)

	if _, leaving, _ := a.names(leaveUnseen); len(leaving) != 0 {
		t.Errorf("still leaving: %v", leaving)
	}
}
