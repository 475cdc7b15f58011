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

// FitToContainer returns the memory limit for SQL Server in megabytes: wantedMB, or less if this container allows less.
// A wantedMB of 0 means no limit. The container can have less memory than the spec says, for example because an
// autoscaler has set its limit. sqlservr does not see every such limit itself.
func FitToContainer(wantedMB int64, readFile func(string) ([]byte, error)) int64 {
	containerBytes, isLimited := cgroup.MemoryLimit(readFile)
	if !isLimited {
		return wantedMB
	}

	if allowedMB := v1alpha1.ServerMemoryMB(containerBytes); allowedMB > 0 && (wantedMB == 0 || allowedMB < wantedMB) {
		return allowedMB
	}

	return wantedMB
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

// OfProcess returns the memory limit with which sqlservr runs, in megabytes, or 0 if there is none. The user's setting
// in mssqlConf wins if it fits the container. Otherwise the limit is the one that the operator has derived.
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

// MaxServerMemory returns the value for the option max server memory: 90% of the memory limit of the process, or
// unlimited if there is none. A value that a person has set stays. It is recognized by being neither the default nor
// lastSetMB, the last value that the instance manager set.
func MaxServerMemory(currentMB, lastSetMB, processLimitMB int64) int64 {
	switch {
	case currentMB != noMaxMemory && currentMB != lastSetMB:
		return currentMB
	case processLimitMB <= 0:
		return noMaxMemory
	}

	return processLimitMB * 9 / 10
}
