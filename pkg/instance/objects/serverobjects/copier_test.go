//go:build linux

package serverobjects

import (
	"sync"
	"testing"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/instancetest"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// testReplica is a copier whose lease state the test sets.
type testReplica struct {
	*Copier
	mu    sync.Mutex
	state lease.State
}

// noRecovery is the Recovery of a server that was not restored from backups.
type noRecovery struct{}

func (noRecovery) LoginObjectName(string) string { return "" }
func (noRecovery) AwaitsLogins() bool            { return false }

func newTestReplica(t testing.TB) *testReplica {
	t.Helper()
	server, _ := instancetest.NewServer(t, t.TempDir())
	m := &testReplica{}
	m.Copier = NewCopier(server, func() lease.State {
		m.mu.Lock()
		defer m.mu.Unlock()

		return m.state
	}, nil, noRecovery{})
	m.beginRun()

	return m
}

// beginRun gives the replica the state of a run that has not read the Lease yet.
func (m *testReplica) beginRun() {
	m.learn(func(lease.State) lease.State {
		return lease.NewState(m.Run, m.Config.UID, m.Timing(), m.Clock.Now(), lease.Persisted{AGUID: m.Config.UID})
	})
}

func (m *testReplica) learn(change func(lease.State) lease.State) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state = change(m.state)
}

// status returns the parts of the instance manager's status that this package and the local server fill.
func (m *testReplica) status() ag.ManagerStatus {
	v := m.View.Snapshot()
	return ag.ManagerStatus{Problems: v.Problems, Objects: m.Status(m.Clock.Now(), v.OwnLoginProblem)}
}
