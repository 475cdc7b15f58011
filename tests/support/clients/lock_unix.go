//go:build unix

package clients

import (
	"os"
	"syscall"
)

// lock waits until no other process holds the file. Closing the file releases it.
func lock(f *os.File) error { return syscall.Flock(int(f.Fd()), syscall.LOCK_EX) }
