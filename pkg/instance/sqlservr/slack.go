//go:build linux

package sqlservr

import (
	"fmt"
	"os"
	"runtime"

	"golang.org/x/sys/unix"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/timerslack"
)

// RelaxTimers sets the timer slack of all threads of this process. Processes that the reaper starts keep
// the slack from before.
// Call it before the first Start. It fails in a build with cgo.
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

// startProcess starts a child with the original timer slack. A child inherits that of the thread that starts it, and
// sqlservr must not wait longer than it asks for.
func (r *Reaper) startProcess(argv []string, attr *os.ProcAttr) (*os.Process, error) {
	if r.childTimerSlack != 0 {
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()

		if err := unix.Prctl(unix.PR_SET_TIMERSLACK, r.childTimerSlack, 0, 0, 0); err != nil {
			return nil, fmt.Errorf("restore the timer slack: %w", err)
		}

		// a failure only costs CPU
		defer func() { _ = unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(timerslack.Relaxed), 0, 0, 0) }()
	}

	return os.StartProcess(argv[0], argv, attr)
}
