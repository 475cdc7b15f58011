//go:build linux

package backups

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/rules"
)

// Restorable says, from memory, to which times each user database of this server can be restored. It is empty unless
// the operator takes the backups.
func (s *Scheduler) Restorable() []backup.Restorable {
	published := s.publishedReport.Load()
	if published == nil || s.isOfOtherRole(published) {
		return nil
	}

	return published.restorable
}

// restorableOf says to which times a user database can be restored, or why it gets no backups.
func (inv *inventory) restorableOf(db *database, situation rules.Situation) backup.Restorable {
	result := db.Restorable(situation)
	result.Replica = inv.serverNameInArchive(db)

	leftOut := backup.Restorable{Database: db.Name, Replica: result.Replica, State: db.State, Limit: backup.LimitCopy}

	switch db.skipReason {
	case "", skippedAsNew, skippedAsBusy:
		return result
	case skippedAsExcluded:
		leftOut.Limit = backup.LimitExcluded
	}

	return leftOut
}
