// Package cgroup reads the limits of the container in which this process runs.
package cgroup

import (
	"strconv"
	"strings"
)

// noMemoryLimit is the size from which a limit counts as unlimited. cgroup v1 reports no limit as a huge number.
const noMemoryLimit = 1 << 50

// MemoryLimit returns the container's memory limit in bytes, from cgroup v2 or else v1. It returns false if there is no
// known limit. Outside tests, read is os.ReadFile.
func MemoryLimit(read func(string) ([]byte, error)) (int64, bool) {
	for _, file := range []string{"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"} {
		content, err := read(file)
		if err != nil {
			continue
		}

		limit, err := strconv.ParseInt(strings.TrimSpace(string(content)), 10, 64)
		if err != nil || limit <= 0 || limit >= noMemoryLimit {
			return 0, false // "max" means unlimited
		}

		return limit, true
	}

	return 0, false
}
