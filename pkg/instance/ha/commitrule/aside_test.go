//go:build linux

package commitrule

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestStepAside_AReplicaThatLeavesCountsAgainOnlyIfItStays(t *testing.T) {
	t.Parallel()
	a := newAsideRequests()
	a.addOrRenew(ag.AsideTask{Replica: "ag1-1", BecomesAsynchronous: true}, 0)
	a.removeReturned(nil, 0)
	a.removeReturned([]string{"ag1-1"}, leaveNoticedWithin-time.Second)

	if _, leaving, _ := a.listCurrent(leaveNoticedWithin); len(leaving) != 1 {
		t.Errorf("leaving: %v", leaving)
	}

	a.removeReturned([]string{"ag1-1"}, leaveNoticedWithin)

	if _, leaving, _ := a.listCurrent(leaveNoticedWithin); len(leaving) != 0 {
		t.Errorf("still leaving: %v", leaving)
	}
}
