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
	// idleTimeout is how long the process stays without work, silence how long it can be silent with work, and grace
	// how long a canceled transfer is waited for.
	idleTimeout, responseTimeout, cancelGracePeriod time.Duration

	mu              sync.Mutex
	current         *process
	activeTransfers int
	lastID          uint64
	idleTimer       *time.Timer
	closed          bool
}

// NewChild starts no process yet.
func NewChild(start Starter) *Child {
	return &Child{
		start:             start,
		idleTimeout:       10 * time.Second,
		responseTimeout:   2 * time.Minute,
		cancelGracePeriod: 2 * time.Second,
	}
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
	c.stopProcessLocked()
}

// stopProcessLocked needs c.mu.
func (c *Child) stopProcessLocked() {
	if c.idleTimer != nil {
		c.idleTimer.Stop()
	}

	if c.current != nil {
		c.current.closeInput()
		c.current = nil
	}
}

func (c *Child) acquireProcess() (*process, uint64, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.closed {
		return nil, 0, errors.New("the instance manager is stopping")
	}

	if c.current == nil || c.current.isStopped() {
		p, err := startProcess(c.start)
		if err != nil {
			return nil, 0, err
		}

		c.current = p
	}

	c.activeTransfers++
	c.lastID++

	return c.current, c.lastID, nil
}

func (c *Child) releaseProcess() {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.activeTransfers--; c.activeTransfers > 0 || c.closed {
		return
	}

	if c.idleTimer != nil {
		c.idleTimer.Stop()
	}

	c.idleTimer = time.AfterFunc(c.idleTimeout, func() {
		c.mu.Lock()
		defer c.mu.Unlock()

		if c.activeTransfers == 0 {
			c.stopProcessLocked()
		}
	})
}

func (c *Child) runTransfer(ctx context.Context, r request, progress store.Progress) (Content, error) {
	if err := ctx.Err(); err != nil {
		return Content{}, err
	}

	p, id, err := c.acquireProcess()
	if err != nil {
		return Content{}, err
	}
	defer c.releaseProcess()
	r.ID = id
	replies, forget := p.submitRequest(ctx, r)
	defer forget()

	limit := time.NewTimer(c.responseTimeout)
	defer limit.Stop()

	for canceled := ctx.Done(); ; {
		select {
		case <-canceled:
			canceled = nil
			limit.Reset(c.cancelGracePeriod)
		case <-limit.C:
			if ctx.Err() != nil {
				return Content{}, ctx.Err()
			}

			p.killNow()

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
				limit.Reset(c.responseTimeout)
			}
		}
	}
}

type childMover struct {
	child  *Child
	target target
}

func (m childMover) Upload(ctx context.Context, file, key string, progress store.Progress) (Content, error) {
	return m.child.runTransfer(ctx, request{Action: actionUpload, Target: m.target, Key: key, File: file}, progress)
}

func (m childMover) Download(ctx context.Context, key, file string, want Content, progress store.Progress) error {
	_, err := m.child.runTransfer(ctx, request{
		Action: actionDownload,
		Target: m.target,
		Key:    key,
		File:   file,
		Want:   want,
	}, progress)

	return err
}
