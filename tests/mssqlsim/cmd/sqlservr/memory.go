package main

import (
	"os"
	"strconv"
	"strings"
)

// minMemoryMB is what SQL Server needs to start (FG 7.1).
const minMemoryMB = 2000

// memoryMB is what the container may use: the smaller of its cgroup's limit and the
// machine's memory; 0 if neither is known. Older builds do not see a limit of cgroup v2.
func memoryMB(read func(string) ([]byte, error), seesV2 bool) int {
	smallest := int64(0)
	lowerTo := func(n int64) {
		if n > 0 && (smallest == 0 || n < smallest) {
			smallest = n
		}
	}

	limits := []string{"/sys/fs/cgroup/memory/memory.limit_in_bytes"}
	if seesV2 {
		limits = append(limits, "/sys/fs/cgroup/memory.max")
	}

	for _, name := range limits {
		if b, err := read(name); err == nil {
			if n, err := strconv.ParseInt(strings.TrimSpace(string(b)), 10, 64); err == nil {
				lowerTo(n >> 20)
			}
		}
	}

	if b, err := read("/proc/meminfo"); err == nil {
		for line := range strings.SplitSeq(string(b), "\n") {
			if rest, ok := strings.CutPrefix(line, "MemTotal:"); ok {
				if n, err := strconv.ParseInt(
					strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(rest), "kB")), 10, 64,
				); err == nil {
					lowerTo(n >> 10)
				}
			}
		}
	}

	return int(smallest)
}

func machineMemoryMB(s *settings) int { return memoryMB(os.ReadFile, seesCgroupV2(s.major, s.version)) }

// seesCgroupV2 reports whether a version sees limits of cgroup v2: 2025, and 2022 from CU20 on.
func seesCgroupV2(major int, version string) bool {
	if major != 16 || version == "" {
		return major >= 16
	}

	build, err := strconv.Atoi(strings.Split(version, ".")[2])

	return err == nil && build >= 4205
}
