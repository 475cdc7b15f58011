//go:build linux

package instance

import (
	"context"

	"k8s.io/utils/clock"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/agops"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/mssql"
)

// databaseDeps is what a maintainer needs of the other parts of the run. None of it can kill the server.
type databaseDeps struct {
	leaseState func() lease.State
	// holds reports whether the Lease names this run.
	holds func() bool
	// alone lets commits proceed without the secondaries until done is called.
	alone func(ctx context.Context) (done func(), err error)
	// busy returns the databases on which tasks are working.
	busy func() []string
}

// maintainer joins databases to the group, keeps the record of them, and reports on their backups, logs and users.
type maintainer struct {
	*local.Server
	deps databaseDeps
	// joining limits the time for which joining databases prevent a failover.
	joining agops.Window
}

// newMaintainer returns a maintainer whose loops the caller starts.
func newMaintainer(server *local.Server, deps databaseDeps) *maintainer {
	return &maintainer{Server: server, deps: deps}
}

// join carries out a task for one database, which can take hours. The answer holds what was found even if there is an error.
func (m *maintainer) join(ctx context.Context, t ag.DatabaseTask, progress func(step string, percent int)) (found ag.TaskAnswer, err error) {
	c, owner, err := m.DialStrongest(ctx)
	if err != nil {
		return found, err
	}
	_ = c.Close() // each statement has a session of its own
	j := agops.Joining{
		Resource: m.Config.Name,
		Dial: func(ctx context.Context) (mssql.Conn, error) {
			c, _, err := m.DialStrongest(ctx)
			return c, err
		},
		Clock: clock.RealClock{}, Task: t, Sysadmin: owner != "", Say: progress,
		Record: databaseRecord{m}, Others: m.others, Alone: m.deps.alone, Free: m.freeSpace, Window: &m.joining,
	}
	found.Backup, err = j.Run(ctx)
	found.Differences = j.Differences
	m.sawMissing(j.Task.Name, j.Missing)
	return found, err
}

// knownDatabases returns the record of the databases that were ever in the group.
func (m *maintainer) knownDatabases() ag.DatabaseRecord { return databaseRecord{m}.get() }
