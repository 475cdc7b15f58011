package rules

import (
	"slices"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// LastBackupIsFull reports whether the last backup before a cutover must be a full one, because the database has no log
// chain, or the store has nothing that a log backup could continue.
func (d *Database) LastBackupIsFull() bool {
	storeHasNoFull := d.History != nil && d.History.Empty()
	return !d.HasLogs() || d.NextLogBackupLSN.IsZero() || storeHasNoFull
}

// WhyNoLastBackup returns why a standby would not get the last backup of a user database that gets scheduled backups.
// It returns nil only if that backup can be taken, and can be restored with what the store has.
func (d *Database) WhyNoLastBackup(situation Situation) *backup.Unready {
	unready := &backup.Unready{Database: d.Name, Kind: backup.UnreadyForNow}
	obstacle, hasObstacle := d.findObstacle(situation)

	switch {
	case hasObstacle && d.State == StateOffline:
		unready.Kind = backup.UnreadyLeftOut
		unready.Message = obstacle.Message
	case hasObstacle:
		unready.Kind = backup.UnreadyFails
		unready.Message = obstacle.Message
	case d.LastBackupIsFull():
		return nil
	case d.History == nil:
		unready.Message = "the backups of " + d.Name + " have not been read yet"
	case d.nextLogContinuesStore():
		return nil
	default:
		unready.Message = "the log backups of " + d.Name + " have a hole, which a full or differential backup closes"
	}

	return unready
}

// nextLogContinuesStore reports whether the next log backup begins no later than the restorable backups end.
func (d *Database) nextLogContinuesStore() bool {
	history := d.History
	dataEnd := history.lastDataBackup().Last

	if history.Hole != nil && dataEnd.Less(history.Log.Last) {
		return false
	}

	// The newest log backup of this server may still be on its way to the store.
	ends := []chain.LSN{dataEnd, history.Log.Last, d.LastLog.Last}

	return slices.ContainsFunc(ends, func(end chain.LSN) bool { return !end.Less(d.NextLogBackupLSN) })
}
