package transfer

import (
	"context"
	"errors"
	"os"
	"sync"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/store"
)

// Starter starts a process that runs [Serve] on the two files. wait returns when the process has exited and says how,
// such as "exited with code 2". kill ends that process and no other.
type Starter func(stdin, stdout *os.File) (wait func() string, kill func(), err error)

// Child runs transfers in one child process. It starts the process with the first transfer, and ends it when idle.
type Child struct {
	start Starter
	// idle is how long the process stays without work, silence how long it can be silent with work, and grace how long
	// a canceled transfer is waited for.
	idle, silence, grace time.Duration

	mu      sync.Mutex
	current *process
	users   int
	lastID  uint64
	retire  *time.Timer
	closed  bool
}

// NewChild starts no process yet.
func NewChild(start Starter) *Child {
	return &Child{start: start, idle: 10 * time.Second, silence: 2 * time.Minute, grace: 2 * time.Second}
}

// For returns the mover for one store. All movers share the process. Progress is reported once a second.
func (c *Child) For(location backup.Location, credentials backup.Credentials) Mover {
	return childMover{child: c, target: target{Location: location, Credentials: credentials}}
}

// Close makes the process cancel its transfers and exit, and refuses further ones. It does not wait.
func (c *Child) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	c.dismiss()
}

// dismiss needs c.mu.
func (c *Child) dismiss() {
	if c.retire != nil {
		c.retire.Stop()
	}

	if c.current != nil {
		c.current.stop()
		c.current = nil
	}
}

func (c *Child) acquire() (*process, uint64, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.closed {
		return nil, 0, errors.New("the instance manager is stopping")
	}

	if c.current == nil || c.current.isOver() {
		p, err := startProcess(c.start)
		if err != nil {
			return nil, 0, err
		}

		c.current = p
	}

	c.users++
	c.lastID++

	return c.current, c.lastID, nil
}

func (c *Child) release() {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.users--; c.users > 0 || c.closed {
		return
	}

	if c.retire != nil {
		c.retire.Stop()
	}

	c.retire = time.AfterFunc(c.idle, func() {
		c.mu.Lock()
		defer c.mu.Unlock()

		if c.users == 0 {
			c.dismiss()
		}
	})
}

func (c *Child) run(ctx context.Context, r request, progress store.Progress) (Content, error) {
	if err := ctx.Err(); err != nil {
		return Content{}, err
	}

	p, id, err := c.acquire()
	if err != nil {
		return Content{}, err
	}
	defer c.release()
	r.ID = id
	replies, forget := p.submit(ctx, r)
	defer forget()

	limit := time.NewTimer(c.silence)
	defer limit.Stop()

	for canceled := ctx.Done(); ; {
		select {
		case <-canceled:
			canceled = nil
			limit.Reset(c.grace)
		case <-limit.C:
			if ctx.Err() != nil {
				return Content{}, ctx.Err()
			}

			p.abandon()

			return Content{}, errors.New("the transfer process stopped responding and was killed")
		case answer := <-replies:
			progress.Report(answer.Done)

			switch {
			case answer.Finished && answer.Failure == nil:
				return answer.Content, nil
			case answer.Finished && ctx.Err() != nil:
				return Content{}, ctx.Err()
			case answer.Finished:
				return Content{}, answer.Failure
			case canceled != nil || ctx.Done() == nil:
				limit.Reset(c.silence)
			}
		}
	}
}

type childMover struct {
	child  *Child
	target target
}

func (m childMover) Upload(ctx context.Context, file, key string, progress store.Progress) (Content, error) {
	return m.child.run(ctx, request{Action: actionUpload, Target: m.target, Key: key, File: file}, progress)
}

func (m childMover) Download(ctx context.Context, key, file string, want Content, progress store.Progress) error {
	_, err := m.child.run(ctx, request{
		Action: actionDownload,
		Target: m.target,
		Key:    key,
		File:   file,
		Want:   want,
	}, progress)

	return err
}
