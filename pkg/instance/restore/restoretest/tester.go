//go:build linux

package restoretest

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/local"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/task"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

// Deps are the parts of the backups that a [Tester] needs.
type Deps struct {
	Testable  func() ([]backup.Testable, error)
	Databases func() int
	Recheck   func(ag.ProofTask)
	BackUpLog func(ctx context.Context, database string, damaged bool) (chain.Set, error)
	// DamagedFiles returns the keys of the backup files that this server has received damaged.
	DamagedFiles func() []string
}

// Tester carries out the steps of restore tests, one at a time. It is safe for concurrent use.
type Tester struct {
	*local.Server
	deps  Deps
	tasks *task.Queue
	// progressCount counts the signs that checks make progress.
	progressCount atomic.Int64

	mu sync.Mutex
	// lastAnswer is the answer to the task lastTaskID. It is repeated, so that a lost answer does not
	// cost hours of checking.
	lastAnswer ag.TaskAnswer
	lastTaskID string
}

// New returns a Tester. Its tasks make progress only while [Tester.Loop] runs.
func New(server *local.Server, deps Deps) *Tester {
	return &Tester{Server: server, deps: deps, tasks: task.NewQueue()}
}

// Ask starts or polls one step of a restore test. Listing and rechecking are answered at once. Marking and checking
// databases take long, so they run in the background, and the caller repeats the request.
func (p *Tester) Ask(request ag.Task) ag.TaskAnswer {
	switch request.Proof.Step {
	case ag.ProofList:
		found, err := p.deps.Testable()
		return task.Finished(ag.TaskAnswer{Testable: found, TotalDatabases: p.deps.Databases()}, err)
	case ag.ProofRecheck:
		p.deps.Recheck(*request.Proof)
		return task.Finished(ag.TaskAnswer{}, nil)
	case ag.ProofMark, ag.ProofCheck:
	default:
		return task.Refused("the instance manager of %s does not know the step %q of a restore test",
			p.Identity.Pod, request.Proof.Step)
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	// Repeat a finished answer, so that a lost reply does not cost hours of checking.
	if p.lastTaskID == request.ID {
		return p.lastAnswer
	}

	answer := p.tasks.StartOrPoll(request)
	answer.Advances = p.progressCount.Load()
	if answer.State == ag.TaskDone {
		p.lastTaskID = request.ID
		p.lastAnswer = answer
	}

	return answer
}

// Loop runs the long steps of restore tests until ctx ends: writing markers on the source server, or checking the
// restored databases.
func (p *Tester) Loop(ctx context.Context) {
	p.tasks.Serve(ctx, func(ctx context.Context, request ag.Task, progress func(string, int)) ag.TaskAnswer {
		var answer ag.TaskAnswer
		var err error
		if request.Proof.Step == ag.ProofMark {
			answer.Proofs, err = p.markDatabases(ctx, *request.Proof)
		} else {
			answer.Proofs, err = p.checkDatabases(ctx, *request.Proof, progress)
			answer.DamagedFiles = p.deps.DamagedFiles()
		}

		return task.Finished(answer, err)
	})
}

// errorAtStep returns an error whose message names the database and the step of the restore test that has failed. The
// names are part of the message, so they survive when the error is sent to the operator.
func errorAtStep(database, step string, err error) error {
	return &ag.Error{Kind: ag.ErrUnknown, Message: database + ": " + step + ": " + err.Error()}
}
