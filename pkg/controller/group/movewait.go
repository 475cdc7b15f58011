package group

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/controller/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// switchoverWaits holds, for each group, how long its rollout has delayed the replacement of the primary in order to
// shorten the outage of the switchover.
type switchoverWaits struct {
	mu    sync.Mutex
	waits map[types.UID]ag.MoveWait
}

// whyPrimaryWaits returns why the pod of the replica next is not replaced yet, or "". Only the primary waits, and only
// for a successor. It does not wait if it is restartTarget, the replica that a restart request names.
func (m *switchoverWaits) whyPrimaryWaits(facts status.GroupFacts, next, restartTarget string) string {
	primary := facts.Report.Snapshot.Find(facts.Holder())
	successor := facts.Report.Snapshot.Find(facts.Report.Decision.Successor)
	if primary == nil || successor == nil {
		return ""
	}

	if next != primary.Name || next == restartTarget {
		return ""
	}

	m.mu.Lock()
	defer m.mu.Unlock()

	if m.waits == nil {
		m.waits = map[types.UID]ag.MoveWait{}
	}

	wait := m.waits[facts.Group.UID]
	why := wait.WhyWait(facts.Report.Authority.Epoch, primary, successor, facts.Report.Now)
	m.waits[facts.Group.UID] = wait // Holds has updated the copy

	return why
}

func (m *switchoverWaits) forgetGroup(group types.UID) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.waits, group)
}
