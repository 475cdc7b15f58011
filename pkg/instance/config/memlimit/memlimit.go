package memlimit

import (
	"fmt"
	"maps"
	"strconv"
	"strings"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/instance/config"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/cgroup"
)

// Fit returns the wanted limit in megabytes, lowered to what this container allows. The container can
// have less memory than the spec says: the pod may be older, or an autoscaler may have set its limit.
// sqlservr does not see every limit itself.
func Fit(wanted int64, read func(string) ([]byte, error)) int64 {
	limit, ok := cgroup.MemoryLimit(read)
	if !ok {
		return wanted
	}

	if own := v1alpha1.ServerMemoryMB(limit); own > 0 && (wanted == 0 || own < wanted) {
		return own
	}

	return wanted
}

// limitSetting is the setting of mssql.conf with which a user overrides the derived limit.
const limitSetting = "memory.memorylimitmb"

// DropExcessive removes a user's memory limit that exceeds the container's, and returns a problem that says so. With
// such a limit the kernel would kill each primary once its cache is full.
func DropExcessive(c config.Config, read func(string) ([]byte, error)) (config.Config, []string) {
	text, set := c.MSSQLConf[limitSetting]

	limit, limited := cgroup.MemoryLimit(read)
	wanted, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	if !set || !limited || err != nil || wanted <= limit>>20 {
		return c, nil
	}

	c.MSSQLConf = maps.Clone(c.MSSQLConf)
	delete(c.MSSQLConf, limitSetting)

	return c, []string{
		fmt.Sprintf("mssqlConf: %s %d is ignored: the container has only %d MB, and the server would be killed "+
			"for using more. "+
			"Raise the memory limit in spec.resources, or remove the setting", limitSetting, wanted, limit>>20),
	}
}

// OfProcess returns the effective memory.memorylimitmb of sqlservr in megabytes, or 0 if there is none.
func OfProcess(c config.Config, read func(string) ([]byte, error)) int64 {
	c, _ = DropExcessive(c, read)
	if text, set := c.MSSQLConf[limitSetting]; set {
		n, _ := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
		return n
	}

	return Fit(c.MemoryLimitMB, read)
}

// noMaxMemory is the default of max server memory, which means unlimited.
const noMaxMemory = 1<<31 - 1

// MaxServerMemory returns the value to set, in megabytes. now is the current value and ours the last one that the
// instance manager set; a value that a person has set stays.
func MaxServerMemory(now, ours, limit int64) int64 {
	switch {
	case now != noMaxMemory && now != ours:
		return now
	case limit <= 0:
		return noMaxMemory
	}

	return limit * 9 / 10
}
