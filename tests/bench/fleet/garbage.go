//go:build linux

package main

import (
	"fmt"
	"math"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
)

// usualGCPercent is high because the farm shares the cores with the controller.
const usualGCPercent = 300

// keepGarbage collects the farm's garbage now, and then not again until the returned function is called
// or memory runs short.
// With 300 groups a collection stalls all servers together for up to two seconds, which real servers never do. The
// controller then rightly checks the groups and replaces the sessions that did not answer.
func (b *bench) keepGarbage() (resume func()) {
	kiB, err := strconv.ParseInt(strings.TrimSuffix(procField("/proc/meminfo", "MemAvailable"), " kB"), 10, 64)
	if err != nil {
		b.report.fail("read the available memory", fmt.Errorf("/proc/meminfo: %w", err))
		return func() {}
	}

	runtime.GC()
	var before runtime.MemStats
	runtime.ReadMemStats(&before)
	debug.SetMemoryLimit(int64(before.Sys-before.HeapReleased) + kiB*1024/4*3)
	debug.SetGCPercent(-1)

	return func() {
		var after runtime.MemStats
		runtime.ReadMemStats(&after)

		if n := after.NumGC - before.NumGC; n > 0 {
			b.report.note("Memory ran short, so the farm collected its garbage during that measurement (collections: "+
				"%d). Each stalls all servers; a lower --real makes less garbage.", n)
		}

		debug.SetGCPercent(usualGCPercent)
		debug.SetMemoryLimit(math.MaxInt64)
	}
}
