//go:build linux

package backups

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/archive"
)

const reasonObjectNotRepaired = "ObjectNotRepaired"

// repairInterval is the pause between two checks of the archive's small objects, and between two reviews of its damage
// notes. Both are to take effect within an hour, and a store bills each of their requests.
const repairInterval = 57 * time.Minute

// repairState is the state of the recurring repair of the archive's small objects.
type repairState struct {
	job backgroundJob
	// last is the result of the last repair, which has worked on archive.
	last    archive.Repairs
	archive *archive.Archive
}

// repairIfDue writes the small objects of the archive again that the store has lost or damaged.
func (m *maintenance) repairIfDue() {
	repair := &m.repair
	if m.inventory.hasUnrepairedLoss {
		m.inventory.hasUnrepairedLoss = false
		repair.job.dueAt = 0
	}

	// The search for earlier archives says whether this one has an origin.
	if !m.isDue(&repair.job) || m.predecessors.job.isRunning {
		return
	}

	// The archive is opened again after an outage or with new credentials, and then a refused write can succeed.
	var earlier archive.Repairs
	if repair.archive == m.store.archive {
		earlier = repair.last
	}

	arch := m.store.archive
	originals := archive.Originals{Origin: m.predecessors.origin, Term: m.store.terms.lastStored}

	m.startBackgroundJob(&repair.job, repairInterval, storeTimeout, func(ctx context.Context) func() {
		result, err := arch.Repair(ctx, originals, earlier)
		m.LogOnce("backups: check of the small objects", err)

		for _, key := range result.Written {
			m.Log.Warn("An object of the archive was missing or damaged, and was written again", "key", key)
		}

		return func() {
			repair.last = result
			repair.archive = arch
			if err != nil {
				repair.job.dueAt = m.monotonicNow() + fileCheckInterval
			}

			var failure error
			if keys := slices.Sorted(maps.Keys(result.Failed)); len(keys) > 0 {
				failure = result.Failed[keys[0]]
			}

			m.recordProblem(reasonObjectNotRepaired, backup.SeverityNote, "cannot repair the archive",
				"put the object back from an earlier object version or a copy of the bucket; "+
					"or delete it once the store allows that, and it is written again within an hour", failure)
		}
	})
}
