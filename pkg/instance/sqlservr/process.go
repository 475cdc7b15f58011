//go:build linux

package sqlservr

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// Reaper starts sqlservr and reaps every child process that exits. As process 1, the instance manager inherits orphans,
// so it waits for any child and tracks the ones that it started by PID.
type Reaper struct {
	// Until may shorten a pause of Collect, so that it wakes together with other loops.
	Until func(time.Duration) time.Duration
	// childTimerSlack is the timer slack for children, in nanoseconds, or 0 if they inherit it.
	childTimerSlack uintptr

	mu       sync.Mutex
	children map[int]*Process
	// isProcessOne is true for process 1: a kill then reaches every process of the container.
	isProcessOne bool
}

// NewReaper returns a reaper. The caller must run Collect, or no Process is ever seen to exit.
func NewReaper() *Reaper {
	return &Reaper{
		children:     map[int]*Process{},
		isProcessOne: os.Getpid() == 1,
		Until:        func(d time.Duration) time.Duration { return d },
	}
}

// Process is one run of sqlservr.
type Process struct {
	reaper *Reaper
	PID    int
	// Ended is closed when the process has been reaped. status is valid after that.
	Ended  chan struct{}
	status syscall.WaitStatus
	reaped bool // guarded by r.mu
}

// Start runs argv in its own process group. files become its file descriptors 0, 1, 2 and so on.
func (r *Reaper) Start(argv, env []string, dir string, files []*os.File) (*Process, error) {
	if err := raiseOpenFileLimit(); err != nil {
		return nil, err
	}

	r.mu.Lock() // held until the child is known, so that reap cannot miss its end
	defer r.mu.Unlock()

	p, err := r.startProcess(argv, &os.ProcAttr{
		Dir:   dir,
		Env:   env,
		Files: files,
		Sys:   &syscall.SysProcAttr{Setpgid: true},
	})
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", argv[0], err)
	}

	c := &Process{reaper: r, PID: p.Pid, Ended: make(chan struct{})}
	r.children[c.PID] = c
	_ = p.Release() // collected by reap, not by p.Wait

	return c, nil
}

// maxOpenFiles is the limit of open files that Microsoft recommends for sqlservr.
const maxOpenFiles = 1 << 20

// raiseOpenFileLimit raises the soft limit of open files, which children inherit. Recent container runtimes set it to 1024;
// sqlservr does not raise it, and aborts when it reaches it.
func raiseOpenFileLimit() error {
	var l syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l); err != nil {
		return fmt.Errorf("read the limit of open files: %w", err)
	}

	l.Cur = min(l.Max, maxOpenFiles)
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &l); err != nil {
		return fmt.Errorf("set the limit of open files to %d: %w", l.Cur, err)
	}

	return nil
}

// LeaveNoCoreFiles disables core dumps for this process and its children. A dump contains passwords, and can be larger
// than the free space on the node's disk.
func LeaveNoCoreFiles() error {
	var l syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_CORE, &l); err != nil {
		return fmt.Errorf("read the limit of core files: %w", err)
	}

	l.Cur = 0
	if err := syscall.Setrlimit(syscall.RLIMIT_CORE, &l); err != nil {
		return fmt.Errorf("set the limit of core files to 0: %w", err)
	}

	return nil
}

// reapExitedChildren collects the status of all children that have exited, because one SIGCHLD can stand for several exits.
func (r *Reaper) reapExitedChildren() {
	r.mu.Lock()
	defer r.mu.Unlock()

	for {
		var status syscall.WaitStatus

		pid, err := syscall.Wait4(-1, &status, syscall.WNOHANG, nil)
		if errors.Is(err, syscall.EINTR) {
			continue
		}

		if err != nil || pid <= 0 {
			return
		}

		c := r.children[pid]
		if c == nil || (!status.Exited() && !status.Signaled()) {
			continue
		}

		delete(r.children, pid)
		c.status = status
		c.reaped = true
		close(c.Ended)
	}
}

// Signal sends sig to sqlservr's first process, which passes a SIGTERM on to its own child.
func (c *Process) Signal(sig syscall.Signal) error {
	c.reaper.mu.Lock()
	defer c.reaper.mu.Unlock()

	if c.reaped {
		return os.ErrProcessDone
	}

	return syscall.Kill(c.PID, sig)
}

// Kill sends SIGKILL to the process group of sqlservr, which consists of two processes. If the instance manager is
// process 1, it also kills every other process in the container.
func (c *Process) Kill() {
	c.reaper.mu.Lock()
	defer c.reaper.mu.Unlock()

	if !c.reaped {
		_ = syscall.Kill(-c.PID, syscall.SIGKILL)
		_ = syscall.Kill(c.PID, syscall.SIGKILL)
	}

	if c.reaper.isProcessOne {
		_ = syscall.Kill(-1, syscall.SIGKILL) // does not reach process 1 itself
	}
}

// Sweep kills the rest of sqlservr's process group after its first process has exited. Otherwise the child process can
// survive and keep the volume's lock, unless the container exits too.
func (c *Process) Sweep() {
	c.reaper.mu.Lock()
	defer c.reaper.mu.Unlock()
	_ = syscall.Kill(-c.PID, syscall.SIGKILL) // ESRCH when no process is left, the usual case
}

// exitPollInterval is how often AwaitExit looks for the processes that are left.
const exitPollInterval = 5 * time.Millisecond

// AwaitExit reports whether every process of sqlservr has exited within the limit. After a kill, the second one keeps
// its port and its files until the kernel has freed its memory.
func (c *Process) AwaitExit(limit time.Duration) bool {
	deadline := time.NewTimer(limit)
	poll := time.NewTicker(exitPollInterval)
	defer deadline.Stop()
	defer poll.Stop()

	select {
	case <-c.Ended:
	case <-deadline.C:
		return false
	}

	for !errors.Is(syscall.Kill(-c.PID, 0), syscall.ESRCH) {
		select {
		case <-poll.C:
		case <-deadline.C:
			return false
		}
	}

	return true
}

// ExitCode returns the code that a shell would show. It is valid after Ended is closed.
func (c *Process) ExitCode() int {
	if c.status.Signaled() {
		return 128 + int(c.status.Signal())
	}

	return c.status.ExitStatus()
}

// Describe says how the process exited. It is valid after Ended is closed.
func (c *Process) Describe() string {
	if c.status.Signaled() {
		return fmt.Sprintf(advice.Exited+" because of signal %d (%s)", int(c.status.Signal()), c.status.Signal())
	}

	return fmt.Sprintf(advice.Exited+" with code %d", c.status.ExitStatus())
}

// BecomeSubreaper makes this process adopt its orphaned descendants if it is not process 1, as in a
// shared process namespace or a test.
func BecomeSubreaper() error {
	if os.Getpid() == 1 {
		return nil
	}

	if err := unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0); err != nil {
		return fmt.Errorf("become the parent of orphaned processes: %w", err)
	}

	return nil
}

// Collect reaps children on every SIGCHLD, and every two seconds in case a signal was lost, until ctx ends.
func (r *Reaper) Collect(ctx context.Context) {
	ended := make(chan os.Signal, 1)
	signal.Notify(ended, syscall.SIGCHLD)
	defer signal.Stop(ended)

	for {
		r.reapExitedChildren()

		t := time.NewTimer(r.Until(2 * time.Second))
		select {
		case <-ended:
		case <-t.C:
		case <-ctx.Done():
			t.Stop()
			return
		}

		t.Stop()
	}
}
