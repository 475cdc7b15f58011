// Package timerslack lets the kernel end the waits of this process a little late, which saves an idle Go
// process much of its processor time. Whenever a goroutine runs, Go's monitor thread wakes every 20 µs
// plus the slack, which is usually 50 µs.
package timerslack

import "time"

// Relaxed is how late a wait may end. The kernel already takes the same liberty with a wait of two seconds.
const Relaxed = 2 * time.Millisecond
