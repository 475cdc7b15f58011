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
	// idleTimeout is how long the process stays without work.
	idleTimeout time.Duration
	// responseTimeout is how long the process can send no reply about a transfer before it is killed.
	responseTimeout time.Duration
	// cancelGracePeriod is how long the caller waits for a canceled transfer to end.
	cancelGracePeriod time.Duration

	mu              sync.Mutex
	current         *process
	activeTransfers int
	lastID          uint64
	idleTimer       *time.Timer
	closed          bool
}

// NewChild returns a Child that has not started its process yet.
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

// stopProcessLocked tells the current process to exit, if there is one. The caller holds c.mu.
func (c *Child) stopProcessLocked() {
	if c.idleTimer != nil {
		c.idleTimer.Stop()
	}

	if c.current != nil {
		c.current.closeInput()
		c.current = nil
	}
}

// acquireProcess returns the process, which it starts if needed, and the ID for a new transfer. Unless it fails, the
// caller must call releaseProcess.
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

// releaseProcess notes that a transfer has ended. After the last one it starts the timer that stops an idle process.
func (c *Child) releaseProcess() {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.activeTransfers--
	if c.activeTransfers > 0 || c.closed {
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

// runTransfer sends a request to the child process, passes its progress on, and waits for its result. It kills a
// process that stops replying.
func (c *Child) runTransfer(ctx context.Context, transfer request, progress store.Progress) (Content, error) {
	if err := ctx.Err(); err != nil {
		return Content{}, err
	}

	proc, id, err := c.acquireProcess()
	if err != nil {
		return Content{}, err
	}
	defer c.releaseProcess()

	transfer.ID = id
	replies, forget := proc.submitRequest(ctx, transfer)
	defer forget()

	timeout := time.NewTimer(c.responseTimeout)
	defer timeout.Stop()

	canceled := ctx.Done()
	inGracePeriod := false

	for {
		select {
		case <-canceled:
			canceled = nil // This case must not be chosen again.
			inGracePeriod = true

			timeout.Reset(c.cancelGracePeriod)
		case <-timeout.C:
			if ctx.Err() != nil {
				return Content{}, ctx.Err()
			}

			proc.killNow()

			return Content{}, errors.New("the transfer process stopped responding and was killed")
		case latest := <-replies:
			progress.Report(latest.Done)

			switch {
			case latest.Finished && latest.Failure == nil:
				return latest.Content, nil
			case latest.Finished && ctx.Err() != nil:
				return Content{}, ctx.Err()
			case latest.Finished:
				return Content{}, latest.Failure
			case !inGracePeriod:
				timeout.Reset(c.responseTimeout)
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

func (m childMover) Seal(ctx context.Context, file, sealedFile, recipient string) (Content, error) {
	return m.child.runTransfer(ctx, request{
		Action:     actionSeal,
		Target:     m.target,
		File:       file,
		SealedFile: sealedFile,
		Recipient:  recipient,
	}, nil)
}
