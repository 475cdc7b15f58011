//go:build linux

package serverobjects

import (
	"sync"
	"sync/atomic"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/task"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// Recovery is the part that restores a whole server, with its logins, from backups.
type Recovery interface {
	// LoginObjectName returns the name of the SQLServerLogin that had a login on the server from whose backups it came,
	// or "".
	LoginObjectName(sid string) string
	// AwaitsLogins reports whether a contained group has yet to get its logins from backups.
	AwaitsLogins() bool
}

// Copier keeps the logins, SQL Server Agent jobs and messages of this server equal to the primary's, and carries out
// the tasks for the logins of applications.
type Copier struct {
	*local.Server
	leaseState func() lease.State
	recovery   Recovery
	// lister is nil if nothing is copied.
	lister Lister
	logins loginCopies
	jobs   jobCopier
	// roundRequests requests a round now. The loop closes the channel that it receives when that round has ended.
	roundRequests chan chan struct{}
	syncRequest   syncRequest
	handover      handover
	// loginTasks is a separate queue, so that a login does not wait for a database, which may take hours to join.
	loginTasks *task.Queue
	// windowsTasks is a separate queue too, so that no SQL login waits for Active Directory.
	windowsTasks *task.Queue
	// objectNames has the names of SQLServerLogin objects by SID.
	objectNames sync.Map
	// generatedPasswords has, by SID, the password of each such login, or "" if the operator has not generated it.
	generatedPasswords sync.Map
	// verified lets the tasks for logins skip the hashing of a password that has not changed.
	verified verifiedPasswords
	// These are the findings of ContainedGroupLoop.
	insideProblem, machineKeyProblem atomic.Pointer[string]
}

// NewCopier returns a Copier whose loops the caller starts. A nil lister turns the copying off: the caller must then
// not start CopyLoop, and AwaitLogins and SyncNow return immediately.
func NewCopier(server *local.Server, leaseState func() lease.State, lister Lister, recovery Recovery) *Copier {
	cp := &Copier{
		Server:        server,
		leaseState:    leaseState,
		recovery:      recovery,
		lister:        lister,
		roundRequests: make(chan chan struct{}),
		handover:      handover{steps: make(chan func(*local.SysadminSession))},
		loginTasks:    task.NewQueue(),
		windowsTasks:  task.NewQueue(),
	}
	cp.jobs = jobCopier{Server: server, askOthers: cp.askOthers, noteLost: cp.noteLostChanges}

	return cp
}
