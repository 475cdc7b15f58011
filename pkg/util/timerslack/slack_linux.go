package timerslack

import (
	"fmt"
	"syscall"
)

// Relax sets the slack of all threads, which their children inherit. It fails in a build with cgo.
func Relax() error {
	_, _, errno := syscall.AllThreadsSyscall(syscall.SYS_PRCTL, syscall.PR_SET_TIMERSLACK, uintptr(Relaxed), 0)
	if errno != 0 {
		return fmt.Errorf("set the timer slack: %w", errno)
	}

	return nil
}
