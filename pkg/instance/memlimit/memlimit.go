package memlimit

import (
	"fmt"
	"maps"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
)

// noMemoryLimit is above what any machine has: cgroup v1 writes "none" as a huge number.
const noMemoryLimit = 1 << 50

// Fit keeps the server's limit within what this container has. The settings
// are those of the present spec; a pod that is older than it, and restarts before it is
// replaced, has less memory than they speak of; and a limit that the namespace or an
// autoscaler sets is in no spec. sqlservr itself does not see every limit.
func Fit(wanted int64, read func(string) ([]byte, error)) int64 {
	limit, ok := containerMemory(read)
	if !ok {
		return wanted
	}
	if own := v1alpha1.ServerMemoryMB(limit); own > 0 && (wanted == 0 || own < wanted) {
		return own
	}
	return wanted
}

// limitSetting is what a person may set instead.
const limitSetting = "memory.memorylimitmb"

// DropExcessive drops a limit of a person's that is more than the whole container has, and says so: the kernel would
// kill the server each time it has filled its cache, and the next primary after it.
func DropExcessive(c config.Config, read func(string) ([]byte, error)) (config.Config, []string) {
	text, set := c.MSSQLConf[limitSetting]
	limit, limited := containerMemory(read)
	wanted, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	if !set || !limited || err != nil || wanted <= limit>>20 {
		return c, nil
	}
	c.MSSQLConf = maps.Clone(c.MSSQLConf)
	delete(c.MSSQLConf, limitSetting)
	return c, []string{fmt.Sprintf("mssqlConf: %s %d is ignored: the container has only %d MB, and the server would be killed for using more. "+
		"Raise the memory limit in spec.resources, or remove the setting", limitSetting, wanted, limit>>20)}
}

// containerMemory is the container's own limit in bytes: of cgroup v2, else of v1.
func containerMemory(read func(string) ([]byte, error)) (int64, bool) {
	for _, file := range []string{"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"} {
		b, err := read(file)
		if err != nil {
			continue
		}
		n, err := strconv.ParseInt(strings.TrimSpace(string(b)), 10, 64)
		if err != nil || n <= 0 || n >= noMemoryLimit {
			return 0, false // "max": there is none
		}
		return n, true
	}
	return 0, false
}

// OfProcess is memory.memorylimitmb, in megabytes; 0 without one.
func OfProcess(c config.Config, read func(string) ([]byte, error)) int64 {
	c, _ = DropExcessive(c, read)
	if text, set := c.MSSQLConf[limitSetting]; set {
		n, _ := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
		return n
	}
	return Fit(c.MemoryLimitMB, read)
}

// noMaxMemory is the server's default: as much as the process may take.
const noMaxMemory = 1<<31 - 1

// MaxServerMemory is what it should be: what a person has set stays.
func MaxServerMemory(now, ours, limit int64) int64 {
	switch {
	case now != noMaxMemory && now != ours:
		return now
	case limit <= 0:
		return noMaxMemory
	}
	return limit * 9 / 10
}
