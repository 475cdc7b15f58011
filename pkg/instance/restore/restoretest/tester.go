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
	Recheck   func()
	BackUpLog func(ctx context.Context, database string, damaged bool) (chain.Set, error)
}

// Tester carries out the steps of restore tests, one at a time. It is safe for concurrent use.
type Tester struct {
	*local.Server
	deps  Deps
	tasks *task.Queue
	// advances counts the signs that checks make progress.
	advances atomic.Int64

	mu sync.Mutex
	// done is the answer to the task doneID. It is repeated, so that a lost answer does not cost hours of checking.
	done   ag.TaskAnswer
	doneID string
}

// New returns a Tester. Its tasks make progress only while [Tester.Loop] runs.
func New(server *local.Server, deps Deps) *Tester {
	return &Tester{Server: server, deps: deps, tasks: task.NewQueue()}
}

// Ask begins a task of the kind proof, or reports its progress.
func (p *Tester) Ask(request ag.Task) ag.TaskAnswer {
	switch request.Proof.Step {
	case ag.ProofList:
		found, err := p.deps.Testable()
		return task.Finished(ag.TaskAnswer{Testable: found, TotalDatabases: p.deps.Databases()}, err)
	case ag.ProofRecheck:
		p.deps.Recheck()
		return task.Finished(ag.TaskAnswer{}, nil)
	case ag.ProofMark, ag.ProofCheck:
	default:
		return task.Refused("the instance manager of %s does not know the step %q of a restore test",
			p.Identity.Pod, request.Proof.Step)
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	if p.doneID == request.ID {
		return p.done
	}

	answer := p.tasks.StartOrPoll(request)
	answer.Advances = p.advances.Load()
	if answer.State == ag.TaskDone {
		p.doneID = request.ID
		p.done = answer
	}

	return answer
}

// Loop carries out the tasks until ctx ends.
func (p *Tester) Loop(ctx context.Context) {
	p.tasks.Serve(ctx, func(ctx context.Context, request ag.Task, progress func(string, int)) ag.TaskAnswer {
		var answer ag.TaskAnswer
		var err error
		if request.Proof.Step == ag.ProofMark {
			answer.Proofs, err = p.markDatabases(ctx, *request.Proof)
		} else {
			answer.Proofs, err = p.checkDatabases(ctx, *request.Proof, progress)
		}

		return task.Finished(answer, err)
	})
}

// errorAtStep returns an error that names its database and step, also after it has become an answer.
func errorAtStep(database, step string, err error) error {
	return &ag.Error{Kind: ag.ErrUnknown, Message: database + ": " + step + ": " + err.Error()}
}
