package group

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// switchoverWaits holds for each group how long its rollout has waited for a shorter outage.
type switchoverWaits struct {
	mu    sync.Mutex
	waits map[types.UID]ag.MoveWait
}

// whyPrimaryWaits returns why the pod of next is not replaced yet, or "". Only a primary waits, unless a person has named it.
func (m *switchoverWaits) whyPrimaryWaits(f status.GroupFacts, next, ordered string) string {
	primary := f.Report.Snapshot.Find(f.Holder())
	target := f.Report.Snapshot.Find(f.Report.Decision.Successor)
	if primary == nil || target == nil || next != primary.Name || next == ordered {
		return ""
	}

	m.mu.Lock()
	defer m.mu.Unlock()

	if m.waits == nil {
		m.waits = map[types.UID]ag.MoveWait{}
	}

	wait := m.waits[f.Group.UID]
	why := wait.Holds(f.Report.Authority.Epoch, primary, target, f.Report.Now)
	m.waits[f.Group.UID] = wait

	return why
}

func (m *switchoverWaits) forgetGroup(group types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.waits, group)
}
