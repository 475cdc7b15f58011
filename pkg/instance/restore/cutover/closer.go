//go:build linux

package cutover

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverset"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
)

// sessionCheckInterval is the pause between two searches for sessions.
const sessionCheckInterval = 250 * time.Millisecond

// Deps holds what a Closer needs from the rest of the instance manager.
type Deps struct {
	// CheckLastBackups reads the state of the databases, and says which of them BackUpLast would bring to a standby.
	CheckLastBackups func(context.Context) (backup.LastBackups, error)
	// BackUpLast returns when the store has a new backup of each database.
	BackUpLast func(context.Context) ([]chain.Set, error)
	// Save writes the logins and jobs to the store, with [Closer.Closing].
	Save func(context.Context) error
}

// Closer carries out [v1alpha1.AnnotationClosed] on one server. It is safe for concurrent use.
type Closer struct {
	*local.Server
	deps Deps
	wake local.Wake

	closure atomic.Pointer[v1alpha1.Closure]
	check   atomic.Pointer[backup.ClosureCheck]
	closing atomic.Pointer[serverset.Closing]
	report  atomic.Pointer[backup.Closing]
}

// New returns a Closer that acts only while Loop runs.
func New(server *local.Server, deps Deps) *Closer {
	return &Closer{Server: server, deps: deps, wake: local.NewWake()}
}

// Set closes the server to clients, or opens it if closure is nil.
func (c *Closer) Set(closure *v1alpha1.Closure) {
	c.closure.Store(closure)

	if closure != nil {
		c.wake.Signal()
	}
}

// InProgress reports whether the server is closed for a cutover, and the standby has not taken over yet.
func (c *Closer) InProgress() bool {
	closure := c.closure.Load()
	return closure != nil && closure.Stage != v1alpha1.ClosureHandedOver
}

// Closing returns the list of the last backups that this server has taken for a cutover, or nil if they are not
// complete.
func (c *Closer) Closing() *serverset.Closing { return c.closing.Load() }

// Report returns the progress of the closure, or nil if the server is open.
func (c *Closer) Report() *backup.Closing { return c.report.Load() }

// Loop keeps clients out whenever the server is closed for a cutover, until ctx ends. It sends nothing to a server that
// is open.
func (c *Closer) Loop(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-c.wake:
		}

		if closure := c.closure.Load(); closure != nil {
			c.Log.Info("Server is asked to close for a cutover", "standby", closure.Standby, "by", closure.By)
			c.keepClosed(ctx, closure.ID)
		}
	}
}

// keepClosed carries out one closure, the request to close the server for a cutover. At first it only checks that the
// last backups can be taken. Once the Services are closed, it repeatedly ends client sessions and takes them.
//
// It returns when the closure is removed or replaced, or ctx ends.
func (c *Closer) keepClosed(ctx context.Context, closureID string) {
	active := activeClosure{
		Closer:  c,
		session: c.NewSysadminSession(),
		state:   backup.Closing{ID: closureID},
		working: &sync.WaitGroup{},
	}
	defer active.session.Close()

	for {
		closure := c.closure.Load()
		if ctx.Err() != nil || closure == nil || closure.ID != closureID {
			break
		}

		if closure.Stage == v1alpha1.ClosureBegun {
			active.checkIfDue(ctx, *closure)
		} else {
			active.advance(ctx, closure.Stage)
		}

		c.report.Store(new(active.state))
		local.Sleep(ctx, sessionCheckInterval)
	}

	active.discardLastBackups()
	c.report.Store(nil)
	c.check.Store(nil)

	if ctx.Err() == nil {
		c.Log.Info("Server is open again")

		// Clients can commit again, so the store must no longer call those backups the last ones. Save rewrites that
		// list. If it fails, the next log interval tries again.
		if active.lastBackupsPublished {
			c.LogOnce("withdraw the last backups", c.deps.Save(ctx))
		}
	}
}
