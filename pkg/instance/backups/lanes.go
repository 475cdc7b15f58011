//go:build linux

package backups

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

const (
	maxParallelLogBackups = 4
	// smallDatabase is the size of the data files up to which a database does not wait for the backup of a larger one.
	smallDatabase = 10 << 30
)

// hasCapacityFor reports whether a backup of a kind may run, of a database with so many bytes (B5). A
// data backup waits until the last one has left the spool. Only a small one passes a large one, and
// leaves it the space that it still needs.
func (a *archiver) hasCapacityFor(kind chain.Kind, bytes int64) bool {
	blocks := func(s *chain.Set) bool {
		return s.Kind != chain.Log && (bytes > smallDatabase || s.DatabaseBytes-s.LogBytes <= smallDatabase)
	}

	logs := 0
	free := a.opened && !a.storeFailure.Failing()
	for _, j := range a.jobs {
		if j.Kind == chain.Log {
			logs++
			continue
		}

		cost := j.forecast.Cost(0, false)
		left := (cost.File + cost.Log) / 100 * int64(100-j.percent)
		free = free && !blocks(&j.set) && left+bytes <= a.space.Of(v1alpha1.VolumeBackup).Spare()
	}

	if kind == chain.Log {
		return logs < maxParallelLogBackups || a.Omit.Has("B5")
	}

	for _, e := range a.entries {
		free = free && !blocks(&e.set)
	}

	return free || a.Omit.Has("B5")
}
