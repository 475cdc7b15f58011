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

// FitToContainer returns the wanted limit in megabytes, lowered to what this container allows. The container can
// have less memory than the spec says: the pod may be older, or an autoscaler may have set its limit.
// sqlservr does not see every limit itself.
func FitToContainer(wanted int64, readFile func(string) ([]byte, error)) int64 {
	limit, ok := cgroup.MemoryLimit(readFile)
	if !ok {
		return wanted
	}

	if allowed := v1alpha1.ServerMemoryMB(limit); allowed > 0 && (wanted == 0 || allowed < wanted) {
		return allowed
	}

	return wanted
}

// limitSetting is the setting of mssql.conf with which a user overrides the derived limit.
const limitSetting = "memory.memorylimitmb"

// DropExcessive removes a user's memory limit that exceeds the container's, and returns a problem that says so. With
// such a limit the kernel would kill each primary once its cache is full.
func DropExcessive(cfg config.Config, readFile func(string) ([]byte, error)) (config.Config, []string) {
	text, isSet := cfg.MSSQLConf[limitSetting]
	containerBytes, isLimited := cgroup.MemoryLimit(readFile)
	containerMB := containerBytes >> 20

	wantedMB, err := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
	hasUserLimit := isSet && err == nil

	if !hasUserLimit || !isLimited || wantedMB <= containerMB {
		return cfg, nil
	}

	cfg.MSSQLConf = maps.Clone(cfg.MSSQLConf)
	delete(cfg.MSSQLConf, limitSetting)

	return cfg, []string{
		fmt.Sprintf("mssqlConf: %s %d is ignored: the container has only %d MB, and the server would be killed "+
			"for using more. "+
			"Raise the memory limit in spec.resources, or remove the setting", limitSetting, wantedMB, containerMB),
	}
}

// OfProcess returns the effective memory.memorylimitmb of sqlservr in megabytes, or 0 if there is none.
func OfProcess(cfg config.Config, readFile func(string) ([]byte, error)) int64 {
	cfg, _ = DropExcessive(cfg, readFile)
	if text, isSet := cfg.MSSQLConf[limitSetting]; isSet {
		megabytes, _ := strconv.ParseInt(strings.TrimSpace(text), 10, 64)
		return megabytes
	}

	return FitToContainer(cfg.MemoryLimitMB, readFile)
}

// noMaxMemory is the default of max server memory, which means unlimited.
const noMaxMemory = 1<<31 - 1

// MaxServerMemory returns the value for the option max server memory, in megabytes: 90% of the limit of the process.
// current is the option's value now, and lastSet is the last value that the instance manager set. A value that a person
// has set stays.
func MaxServerMemory(current, lastSet, processLimit int64) int64 {
	switch {
	case current != noMaxMemory && current != lastSet:
		return current
	case processLimit <= 0:
		return noMaxMemory
	}

	return processLimit * 9 / 10
}
