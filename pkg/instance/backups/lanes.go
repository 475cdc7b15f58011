//go:build linux

package backups

import (
	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"
)

const (
	maxParallelLogBackups = 4
	// smallDatabase is the size of the data files up to which a database does not wait for the backup of a larger one.
	smallDatabase = 10 << 30
)

// hasCapacityFor reports whether another backup of a kind may run, for a database with so many bytes of data. The
// limits leave the server its resources (B5).
func (a *archiver) hasCapacityFor(kind chain.Kind, dataBytes int64) bool {
	// A full or differential backup waits until the previous one has left the spool. The exception is that a small
	// database may overtake a large one.
	mustWaitFor := func(other *chain.Set) bool {
		mayOvertake := dataBytes <= smallDatabase && other.DatabaseBytes-other.LogBytes > smallDatabase
		return other.Kind != chain.Log && !mayOvertake
	}

	runningLogs := 0
	dataMayBegin := a.archiveIsOpen && !a.storeFailure.Failing()

	for _, job := range a.jobs {
		if job.Kind == chain.Log {
			runningLogs++
			continue
		}

		// The new backup must leave a running one the space that it still needs.
		cost := job.forecast.Cost(0, false)
		stillNeeded := (cost.File + cost.Log) / 100 * int64(100-job.percent)
		dataMayBegin = dataMayBegin &&
			!mustWaitFor(&job.set) &&
			stillNeeded+dataBytes <= a.volumes.SpaceFor(v1alpha1.VolumeBackup).Spare()
	}

	if kind == chain.Log {
		return runningLogs < maxParallelLogBackups || a.Omit.Has(ag.RuleBackupsSpareResources)
	}

	for _, entry := range a.spooledBackups {
		dataMayBegin = dataMayBegin && !mustWaitFor(&entry.set)
	}

	return dataMayBegin || a.Omit.Has(ag.RuleBackupsSpareResources)
}
