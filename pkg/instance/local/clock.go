//go:build linux

package local

import (
	"time"

	"golang.org/x/sys/unix"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/lease"
)

// Clock reads the monotonic clock and the wall clock together. Leases use only the monotonic time; the wall time is
// compared with it to detect clock jumps (R6).
type Clock interface {
	Now() lease.Instant
}

// SystemClock is the machine's clock. Its monotonic time counts from the boot.
type SystemClock struct{}

// Now reads the time since the boot and the wall clock.
func (SystemClock) Now() lease.Instant {
	var mono, wall unix.Timespec
	// Unlike Go's monotonic clock, CLOCK_BOOTTIME advances while the machine is suspended, so leases
	// expire during that time too.
	if err := unix.ClockGettime(unix.CLOCK_BOOTTIME, &mono); err != nil {
		_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &mono)
	}

	_ = unix.ClockGettime(unix.CLOCK_REALTIME, &wall) // The call fails only for an unknown clock.

	return lease.Instant{Mono: time.Duration(mono.Nano()), Wall: time.Unix(wall.Unix())}
}
