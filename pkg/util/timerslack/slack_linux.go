package timerslack

import (
	"fmt"
	"syscall"
)

// Relax lets the kernel wake this process's threads slightly late (the timer slack), which saves processor time while
// the process is idle. Child processes inherit the setting. It fails in a build with cgo.
func Relax() error {
	_, _, errno := syscall.AllThreadsSyscall(syscall.SYS_PRCTL, syscall.PR_SET_TIMERSLACK, uintptr(Relaxed), 0)
	if errno != 0 {
		return fmt.Errorf("set the timer slack: %w", errno)
	}

	return nil
}
