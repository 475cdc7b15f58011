package rules

import (
	"cmp"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

// Restorable says to which times the database can be restored, from the store alone and with its live log. It is the
// one source of that answer for the screens, the condition and the metrics. The caller names the replica.
func (d *Database) Restorable(situation Situation) backup.Restorable {
	result := backup.Restorable{Database: d.Name, Family: d.Family, State: d.State}

	history := d.History
	if history != nil {
		result.LastBackup = laterOf(history.lastDataBackup().Finish, history.Log.Finish)
	}

	switch {
	case history == nil, d.Certificates.AreUnread:
		result.Limit = backup.LimitUnread
		return result
	case history.Empty():
		result.Limit = backup.LimitNoFullBackup
		return result
	case d.Certificates.NewestUnusable, d.Certificates.UsableFrom.After(history.Until):
		result.Limit = backup.LimitNoCertificate
		return result
	case !d.HasLogs():
		result.Limit = backup.LimitNoLogBackups
		result.From, result.Until = laterOf(history.From, d.Certificates.UsableFrom), history.Until
	default:
		result.From, result.Until, result.LiveLog = d.findNewestSpan(situation)
	}

	result.SavedUntil = history.provenSavedUntil()

	if d.BesideGroup {
		result.Limit = backup.LimitBesideGroup
	}

	// A seeding resets the date of creation too. So does a rename, whose backups begin at most one log backup earlier.
	beginsWithFirstBackup := !history.Span.FollowsGap && cmp.Or(history.Span.From, result.From).Equal(result.From)
	if beginsWithFirstBackup && d.Created.Sub(result.From) < idleLogInterval {
		result.Created = d.Created
	}

	return result
}

// findNewestSpan returns the newest time in which the store alone can restore every moment, and whether the live log
// continues it. from is zero while it is unknown.
func (d *Database) findNewestSpan(situation Situation) (from, until time.Time, isLive bool) {
	history := d.History
	span := history.Span
	isLive = d.canRestoreFromLiveLog(situation)

	endsWithNewestBackup := !span.Until.Before(history.Until)
	endsWithNewestLog := !span.Until.IsZero() && !span.Until.Before(history.Log.End)
	endsAfterDataBackups := !span.Until.Before(history.lastDataBackup().Finish)

	switch {
	case endsWithNewestBackup:
	// A data backup is newer than the span. The next log backup covers the time between the two.
	case endsWithNewestLog && (!isLive || d.nextLogContinues(span.Last)):
	// Only log backups have come since the span was read, and they continue one of its data backups.
	case span.IsOutdated && endsAfterDataBackups:
	case span.IsOutdated:
		return time.Time{}, history.Until, false
	// A restore cannot stop inside the newest log backup, or at its end, because the clock went back.
	case history.Until.Equal(history.Log.End) && !span.Until.IsZero():
		isLive = false
	default: // The newest backup is restored whole, and no log backup leads to it.
		return history.Until, history.Until, isLive
	}

	// The older backups can need a certificate that is missing.
	if usableFrom := d.Certificates.UsableFrom; usableFrom.After(span.From) {
		return usableFrom, laterOf(usableFrom, span.Until), isLive
	}

	return span.From, span.Until, isLive
}

// canRestoreFromLiveLog reports whether a restore could take a log backup now, and use it after those in the store.
func (d *Database) canRestoreFromLiveLog(situation Situation) bool {
	serverCanBackUp := situation.RunsRestores && !situation.WaitsForEncryption && !situation.StoreFailure.Failing()
	// A data backup starts the log chain, and the facts can be older.
	hasLogChain := !d.NextLogBackupLSN.IsZero() || !d.SeenAt.After(d.History.lastDataBackup().Start)
	logCanBeBackedUp := d.State == "" && hasLogChain && !d.LogFailure.Failing() && !d.LogsPaused(situation)

	continuesSpan := d.History.spanEndsWithLog() && d.nextLogContinues(d.History.Span.Last)
	continuesBackups := (continuesSpan || d.nextLogContinuesStore()) && !d.hasLeftStoredHistory(situation)

	return serverCanBackUp && logCanBeBackedUp && continuesBackups
}

// nextLogContinues reports whether the next log backup, after those that this instance manager has taken, continues a
// log backup that ends at an LSN.
func (d *Database) nextLogContinues(end chain.LSN) bool {
	return d.NextLogBackupLSN == end || d.continuesOwnLogsFrom(end)
}
