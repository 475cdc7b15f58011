//go:build linux

package commitrule

import (
	"testing"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

func TestStepAside_AReplicaThatLeavesDoesNotCountAgain(t *testing.T) {
	t.Parallel()
	a := newAsides()
	a.ask(ag.AsideTask{Replica: "ag1-1", Leaves: true}, 0)
	a.returned(nil, 0)
	a.returned([]string{"ag1-1"}, asideUnseen)
	if _, leaving, _ := a.names(time.Second); len(leaving) != 1 {
		t.Errorf("leaving: %v", leaving)
	}
}
