//go:build linux

package sqlservr

import (
	"fmt"
	"os"
	"runtime"

	"golang.org/x/sys/unix"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/timerslack"
)

// RelaxTimers raises the timer slack of all threads of this process: the kernel may then delay their timers a little to
// combine wake-ups, which saves CPU. Processes that the reaper starts keep the original slack. Call it before the first
// Start. It fails in a build with cgo.
func (r *Reaper) RelaxTimers() error {
	before, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
	if err != nil {
		return fmt.Errorf("read the timer slack: %w", err)
	}

	if err := timerslack.Relax(); err != nil {
		return err
	}

	r.childTimerSlack = uintptr(before) //nolint:gosec // not negative

	return nil
}

// startProcess starts a child process with the normal timer slack, which is the time by which the kernel may delay a
// timer. The instance manager has raised its own slack to save CPU, but sqlservr needs exact timers. A child inherits
// the slack of the thread that starts it, so this thread gets the normal one for a moment.
func (r *Reaper) startProcess(argv []string, attr *os.ProcAttr) (*os.Process, error) {
	if r.childTimerSlack != 0 { // It is 0 if the slack was never raised.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()

		if err := unix.Prctl(unix.PR_SET_TIMERSLACK, r.childTimerSlack, 0, 0, 0); err != nil {
			return nil, fmt.Errorf("restore the timer slack: %w", err)
		}

		// Relax the timers of this thread again afterwards. A failure only costs CPU.
		defer func() { _ = unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(timerslack.Relaxed), 0, 0, 0) }()
	}

	return os.StartProcess(argv[0], argv, attr)
}
