package rules

import (
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// These values of [Facts.State] end when the recovery of the database does.
const (
	StateRecovering = "RECOVERING"
	StateNotOpen    = "not open"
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
	unready := &backup.Unready{Database: d.Name, Kind: backup.UnreadyForNow, MayPass: true}
	obstacle, hasObstacle := d.findObstacle(situation)

	switch {
	case hasObstacle && d.State == StateOffline:
		return &backup.Unready{Database: d.Name, Kind: backup.UnreadyLeftOut, Message: obstacle.Message}
	case hasObstacle:
		unready.Kind = backup.UnreadyFails
		unready.Message = obstacle.Message
		unready.MayPass = d.mayStillBeOpening(situation)
	case d.LastBackupIsFull():
		return nil
	case d.History == nil:
		unready.Message = "the backups of " + d.Name + " have not been read yet"
	case !d.hasLeftStoredHistory(situation) && d.nextLogContinuesStore():
		return nil
	case d.DataUnderway:
		unready.Message = "a full or differential backup of " + d.Name + " has not reached the store yet"
	default:
		// This passes if a log backup is still on its way, such as the last one of the previous primary.
		unready.Kind = backup.UnreadyHole
		unready.Message = "the log backups of " + d.Name + " have a hole, which a full or differential backup closes"
	}

	return unready
}

// mayStillBeOpening reports whether the database is being recovered, or has just come to this primary. For a moment, it
// can then show any state, and its backups can fail.
func (d *Database) mayStillBeOpening(situation Situation) bool {
	return d.State == StateRecovering || d.State == StateNotOpen || (d.InGroup && d.isStartingUp(situation))
}

// hasLeftStoredHistory reports whether a forced failover or a restore has begun a recovery fork of which the store has
// no data backup. The LSNs of two forks overlap, so comparing them proves nothing.
func (d *Database) hasLeftStoredHistory(situation Situation) bool {
	return d.hadForcedFailoverAfter(situation, d.History.lastDataBackup()) ||
		d.isLogOnNewFork(situation) ||
		d.wasRestoredSinceLastFull(situation)
}

// nextLogContinuesStore reports whether the next log backup can be restored after the backups of the store, and those
// that this instance manager is still uploading.
func (d *Database) nextLogContinuesStore() bool {
	lastData := d.History.lastDataBackup()
	lastLog := d.History.Log
	begin := d.NextLogBackupLSN

	// A data backup ends anywhere in the log, so a log backup continues it from any earlier LSN.
	storeEnd := lastData.Last
	continuesStore := !storeEnd.Less(begin)

	if storeEndsWithLog := storeEnd.Less(lastLog.Last) && !lastData.Start.After(lastLog.Start); storeEndsWithLog {
		if d.History.Hole != nil || lastLog.Damaged {
			return false
		}

		// A log backup begins exactly where the previous one ended. An earlier LSN can be that of another fork.
		storeEnd = lastLog.Last
		continuesStore = begin == storeEnd
	}

	return continuesStore || d.continuesOwnLogsFrom(storeEnd)
}

// continuesOwnLogsFrom reports whether this instance manager has taken every log backup from an LSN up to the next one.
func (d *Database) continuesOwnLogsFrom(lsn chain.LSN) bool {
	// The facts can be from before its newest log backup, or from after it.
	continuesOwnLogs := d.NextLogBackupLSN == d.LastLog.First || d.NextLogBackupLSN == d.LastLog.Last

	return continuesOwnLogs && !lsn.Less(d.LastLog.UnbrokenFrom)
}
