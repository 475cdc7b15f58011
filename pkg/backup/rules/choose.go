package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// Situation is what holds for all databases of an instance manager.
type Situation struct {
	Now  time.Time
	Mode backup.Mode
	// Replica is the name of this server's pod.
	Replica string
	// RunsRestores is true on a running instance or primary. A restore can back up the log only of its databases.
	RunsRestores bool
	// Commands builds the commands in remedies.
	Commands advice.Server
	Slots    Slots
	// LogVolumeFree is the space into which transaction logs can grow, and SpoolFree and SpoolTotal describe the
	// volume of the spool, in bytes.
	LogVolumeFree, SpoolFree, SpoolTotal int64
	// StoreFailure is the failure of the store, if it has one.
	StoreFailure Failure
	// Backlog is true if log backups leave the spool more slowly than they come. Conflict is true if the
	// archive is another server's.
	Backlog, ArchiveHasOtherOwner bool
	// Encrypts is true if new backups are encrypted. Held is true if they must be, and cannot be yet.
	Encrypts, WaitsForEncryption bool
	// Epoch is that of this primary's term.
	Epoch int64
	// LastForcedTerm is the newest term that began with a forced failover, or nil.
	LastForcedTerm *chain.Term
	// Omits reports whether a rule is left out, to prove that it is needed. It can be nil.
	Omits func(rule string) bool
}

// omitsRule reports whether a test has turned off a backup rule, to show what the rule prevents.
func (s Situation) omitsRule(rule string) bool { return s.Omits != nil && s.Omits(rule) }

// Choice is a backup to take.
type Choice struct {
	Database *Database
	Kind     chain.Kind
	CopyOnly bool
	Why      Why
}

// Why is the cause of a backup. A lower value is more urgent.
type Why int

// The causes of backups.
const (
	Requested Why = iota
	Filling
	First
	NoLogChain
	Hole
	Encryption
	Scheduled
	Unproven
)

func (w Why) String() string {
	return [...]string{
		"requested", "the log fills", "first backup", "no log chain", "hole", "encryption", "schedule", "no right MAC",
	}[w]
}

const (
	// HoleGracePeriod is how long to wait for an upload from another replica to close a hole, before a data backup does
	// (B3).
	HoleGracePeriod = 2 * time.Minute
	// brokenLineGracePeriod replaces HoleGracePeriod if only a term document is missing.
	brokenLineGracePeriod = 30 * time.Second
	// minChainRepairInterval is the least time between two data backups that close a hole or start a log chain.
	minChainRepairInterval = time.Hour

	// fillingPercent is the use of its capacity from which a log is backed up at once (B8).
	fillingPercent = 70
	// fullPercent is the use from which a data backup is canceled that keeps the log from being truncated (B8).
	fullPercent = 90
	// discardPercent is the use of its files above which a log is discarded.
	discardPercent = 50

	// archiveTimeout is how long log backups wait for the archive to be read.
	archiveTimeout = 30 * time.Second
	// seedingLead is how long before the end of a seeding log backups pause.
	seedingLead = 2 * time.Minute
	// seedingTimeout is how long such a pause can delay a log backup.
	seedingTimeout = 5 * time.Minute
)

// isDue reports whether a scheduled backup is due, because the last one began before the newest scheduled time (slot).
// It is also due if the last one began in the future, which proves that the clock went back.
func isDue(lastStart, slot, now time.Time) bool {
	return lastStart.Before(slot) || lastStart.After(now.Add(time.Minute))
}

// NextLogBackup decides whether to back up the transaction log now. It returns the backup, and true if that is due. In
// the mode DiscardLog, the backup only discards the log. The first case that applies decides.
func (d *Database) NextLogBackup(situation Situation) (Choice, bool) {
	choice := Choice{Database: d, Kind: chain.Log, Why: Scheduled}
	canBackUpLog := d.State == "" && d.HasLogs() && !d.NextLogBackupLSN.IsZero()

	switch {
	case !canBackUpLog, d.LogsPaused(situation), d.LogFailure.IsBackingOff(situation.Now):
		return choice, false
	case d.waitsForSeededCopy(situation) && !d.needsFirstLogBackupAsPrimary(situation):
		return choice, false
	// Backups must be encrypted, and cannot be yet.
	case situation.WaitsForEncryption && !d.NeedsNoLog():
		// A restore can need this log, so it waits until its backup can be encrypted.
		return choice, false
	case situation.Mode == backup.ModeDiscardLog, situation.WaitsForEncryption:
		return choice, d.isTimeToDiscardLog()
	case d.spoolIsFull(situation):
		return choice, false
	case d.isLogFilling(situation):
		choice.Why = Filling
		return choice, true
	case d.History == nil && !situation.StoreFailure.Failing() && situation.Now.Sub(d.SeenSince) < archiveTimeout:
		// The archive is still being read.
		return choice, false
	case situation.ArchiveHasOtherOwner, d.NeedsNoLog():
		// The archive belongs to another server, or has no full backup that the log could follow.
		return choice, false
	}

	// An idle database has a slower schedule than one that changes.
	dueEvenIfIdle := isDue(d.LastLog.At, situation.Slots.IdleLog, situation.Now)
	dueIfChanged := isDue(d.LastLog.At, situation.Slots.Log, situation.Now)

	isPassedOver := d.History != nil && d.History.isLogPassedOver()

	return choice, dueEvenIfIdle || (dueIfChanged && (isPassedOver || !d.isLogUnchanged()))
}

// isTimeToDiscardLog reports whether to free space in the transaction log by a backup to NUL. The caller has found that
// no restore needs this log. It is time once more than discardPercent of the log's files is in use.
func (d *Database) isTimeToDiscardLog() bool {
	isAboveLimit := 100*d.Log.Used > discardPercent*d.Log.Size
	// Sizes that were read before the last log backup are outdated.
	factsAreCurrent := d.SeenAt.After(d.LastLog.At)

	return d.Log.NotBackedUp > 0 && isAboveLimit && factsAreCurrent
}

// isLogFilling reports whether the log is so full that it is backed up without waiting for its slot (B8), provided that
// a backup can free some of it.
func (d *Database) isLogFilling(situation Situation) bool {
	if situation.omitsRule(ruleBackUpFillingLog) {
		return false
	}

	return d.Log.Percent(situation.LogVolumeFree) >= fillingPercent && d.Log.NotBackedUp > 0 && !d.isLogUnchanged()
}

// NeedsNoLog reports whether log backups would be useless, because the store has no full backup that they could follow.
// They are still useful if a data backup is on its way, or if the database was renamed and has a full backup under its
// old name.
func (d *Database) NeedsNoLog() bool {
	storeHasNoFull := d.History != nil && d.History.Empty()
	return storeHasNoFull && !d.DataUnderway && !d.Renamed
}

// NeedsEncryptedFull reports whether a full backup is due because the newest one lacks the encryption
// that new ones have.
func (d *Database) NeedsEncryptedFull(situation Situation) bool {
	if d.History == nil || d.History.Empty() || d.State != "" {
		return false
	}

	lacksBackupEncryption := situation.Encrypts && !d.History.Full.Encrypted
	lacksTDE := d.DeclaredTDE && !d.History.Full.TDE

	return lacksBackupEncryption || lacksTDE
}

// SeedingEnds reports whether a seeding is about to end: at its current speed, the rest takes no longer than
// seedingLead.
func SeedingEnds(bytesLeft, bytesPerSecond int64) bool {
	return bytesLeft <= bytesPerSecond*int64(seedingLead/time.Second)
}

// waitsForSeededCopy reports whether a log backup must wait for a seeding that is about to end. The backup could
// truncate log that the new copy needs to join the group (Msg 1412). The wait ends if the log fills up, or after
// seedingTimeout.
func (d *Database) waitsForSeededCopy(situation Situation) bool {
	return d.SeedingEnds &&
		d.Log.Percent(situation.LogVolumeFree) < fillingPercent &&
		situation.Now.Sub(d.seedingEndsSince).Abs() < seedingTimeout
}

// needsFirstLogBackupAsPrimary reports whether this replica has taken no log backup since it took over from an earlier
// primary. That backup is urgent: after a second failover, one log backup could cross two recovery forks, which leaves
// a hole.
func (d *Database) needsFirstLogBackupAsPrimary(situation Situation) bool {
	if !d.LastLog.At.IsZero() {
		return false
	}

	if d.History == nil {
		return true // The archive has not been read yet, so assume that there was an earlier primary.
	}

	// The history lacks the newest log backup if a full or differential backup came after it.
	newestEpoch := cmp.Or(d.History.Log.Epoch, d.History.Full.Epoch)

	return newestEpoch != 0 && newestEpoch < situation.Epoch
}

// spoolIsFull reports whether a log backup must wait for space. While the store fails or is too slow, log backups stay
// in the spool, but only as long as a tenth of the volume stays free (B9).
func (d *Database) spoolIsFull(situation Situation) bool {
	if !situation.StoreFailure.Failing() && !situation.Backlog {
		return false
	}

	freeAfterBackup := situation.SpoolFree - d.Log.NotBackedUp

	return situation.omitsRule(ruleLogBackupsOutlastStoreFailure) || freeAfterBackup < situation.SpoolTotal/10
}

// ExpectsDataBackup reports whether a full backup is due, or any data backup is on its way, and nothing is known to
// stand against it. That is also assumed while the archive has not been read.
func (d *Database) ExpectsDataBackup(slots Slots) bool {
	if d.State != "" || d.DataFailure.Failing() {
		return false
	}

	if d.History == nil || d.History.Empty() {
		return true
	}

	return d.DataUnderway || d.History.Full.Start.Before(slots.Full)
}

// NextDataBackup returns the full or differential backup that is to be taken now, if there is one. The first case that
// applies decides.
func (d *Database) NextDataBackup(situation Situation) (Choice, bool) {
	history := d.History

	// d.State is empty if the database can be backed up.
	serverTakesBackups := situation.Mode == backup.ModeManaged &&
		!situation.WaitsForEncryption &&
		!situation.StoreFailure.Failing()
	databaseIsReady := d.State == "" && history != nil && !d.DataUnderway
	if !serverTakesBackups || !databaseIsReady || d.DataFailure.IsBackingOff(situation.Now) {
		return Choice{}, false
	}

	if history.Empty() {
		// The first full backup must go to the store, even if SQL Server has a base from a backup to NUL (B6).
		if situation.omitsRule(ruleFirstFullBackupIsStored) && d.DifferentialBase != "" {
			return Choice{}, false
		}

		return d.FullBackup(situation, First), true
	}

	lacksLogChain := d.HasLogs() && d.NextLogBackupLSN.IsZero()
	differentialIsDue := isDue(history.lastDataBackup().Start, situation.Slots.Differential, situation.Now)

	// The causes after the case d.System apply only to user databases.
	switch {
	case d.wasRestoredSinceLastFull(situation):
		return d.FullBackup(situation, First), true
	case d.NeedsEncryptedFull(situation), d.Certificates.NeedsFullBackup:
		return d.FullBackup(situation, Encryption), true
	case isDue(history.Full.Start, situation.Slots.Full, situation.Now):
		return d.FullBackup(situation, Scheduled), true
	case d.System:
		return Choice{}, false
	case history.Full.Start.Before(d.FailedTestAt) && !d.FailedTestAt.After(situation.Now):
		return d.FullBackup(situation, Hole), true
	case lacksLogChain && situation.Now.Sub(d.ChainRestartedAt) >= minChainRepairInterval:
		return d.smallestDataBackup(situation, NoLogChain), true
	case d.needsBackupAfterHole(situation):
		return d.smallestDataBackup(situation, Hole), true
	case d.needsFullAfterForcedFailover(situation):
		return d.FullBackup(situation, Scheduled), true
	case differentialIsDue && !d.hasForeignDifferentials(situation):
		return d.smallestDataBackup(situation, Scheduled), true
	// Unproven means that the manifest of the newest full backup has failed authentication.
	case d.needsFullBackupForRebuilds(situation):
		return d.FullBackup(situation, Unproven), true
	}

	return Choice{}, false
}

// FullBackup returns the decision to take a full backup for the given cause. The backup is copy-only while other
// software takes differentials, so that those keep their base (B7). The backup of a system database is always
// copy-only, because it is only for manual use.
func (d *Database) FullBackup(situation Situation, why Why) Choice {
	return Choice{Database: d, Kind: chain.Full, CopyOnly: d.System || d.hasForeignDifferentials(situation), Why: why}
}

// smallestDataBackup chooses a differential backup if that is possible, and otherwise a full backup. A differential
// needs a usable base in the archive, and is not taken while other software takes differentials.
func (d *Database) smallestDataBackup(situation Situation, why Why) Choice {
	hasUsableBase := d.DifferentialBase != "" && d.History.HasBase(d.DifferentialBase) && !d.Certificates.BaseIsOutdated
	if !hasUsableBase || d.hasForeignDifferentials(situation) {
		return d.FullBackup(situation, why)
	}

	return Choice{Database: d, Kind: chain.Differential, Why: why}
}

// needsBackupAfterHole reports whether a data backup is due because the log chain has a hole, or can have one. A data
// backup follows each hole, at most once an hour (B3).
func (d *Database) needsBackupAfterHole(situation Situation) bool {
	if situation.omitsRule(ruleDataBackupFollowsHole) {
		return false
	}

	lastData := d.History.lastDataBackup()
	lastLog := d.History.Log
	logIsOnNewFork := d.isLogOnNewFork(situation)

	// A term gets a second fork if its primary is promoted again. The data backup for that fork is exempt from the
	// limit of one an hour.
	closedHoleRecently := situation.Now.Sub(d.HoleClosedAt) < minChainRepairInterval
	forkLacksDataBackup := logIsOnNewFork && lastLog.Fork != d.HoleClosedOnFork
	if (closedHoleRecently && !forkLacksDataBackup) || d.LogsPaused(situation) {
		return false
	}

	// After a forced failover, the first log backup comes before the data backup. A log backup that crosses two forks
	// does not show the first of them, so it cannot follow a data backup that was taken on that one.
	followsForcedFailover := d.hadForcedFailoverAfter(situation, lastData) && !d.expectsFirstLogSoon(situation)
	backupVanishedFromStore := lastData.Start.Before(d.ObjectLostAt)
	holeStayedOpen := !d.HoleSince.IsZero() && situation.Now.Sub(d.HoleSince) >= d.holeGracePeriod()

	return logIsOnNewFork || followsForcedFailover || backupVanishedFromStore || holeStayedOpen
}

// isLogOnNewFork reports whether a forced failover has put the newest log backup on another recovery fork than the
// newest data backup. That counts as a hole, because SQL Server may refuse a log backup that crosses a fork.
func (d *Database) isLogOnNewFork(situation Situation) bool {
	lastData := d.History.lastDataBackup()
	lastLog := d.History.Log

	logIsOfForcedTerm := d.InGroup && situation.LastForcedTerm != nil && lastLog.Epoch == situation.LastForcedTerm.Epoch

	return logIsOfForcedTerm && lastLog.Start.After(lastData.Start) && lastLog.Fork != lastData.Fork
}

// wasRestoredSinceLastFull reports whether a restore has begun a history of which the store has no full backup.
func (d *Database) wasRestoredSinceLastFull(situation Situation) bool {
	return d.History.Full.Start.Before(d.RestoredAt) && d.RestoredAt.Before(situation.Now)
}

// expectsFirstLogSoon reports whether this instance manager is about to take its first log backup of the database. That
// is assumed for a short time after it became responsible for the database, until its first attempt.
func (d *Database) expectsFirstLogSoon(situation Situation) bool {
	hasNotTried := d.LastLog.At.IsZero() && !d.LogFailure.Failing()
	return d.HasLogs() && hasNotTried && situation.Now.Sub(d.SeenSince) < HoleGracePeriod
}

// holeGracePeriod returns how long to wait for a late upload to close a hole, before a data backup is taken. Waiting
// has a price: if the hole stays, no moment of that time can be restored.
func (d *Database) holeGracePeriod() time.Duration {
	// BrokenLine means that the archive lacks the record of a failover. Such a hole rarely closes, so the wait is
	// shorter.
	if hole := d.History.Hole; hole != nil && hole.Reason == chain.BrokenLine {
		return brokenLineGracePeriod
	}

	return HoleGracePeriod
}

// hadForcedFailoverAfter reports whether the database has gone through a forced failover since a backup.
func (d *Database) hadForcedFailoverAfter(situation Situation, earlierBackup SetSummary) bool {
	return d.InGroup && situation.LastForcedTerm != nil && earlierBackup.Epoch < situation.LastForcedTerm.Epoch
}

// needsFullAfterForcedFailover reports whether a full backup is due because there was a forced failover since the last
// one (B3). It is due when the next differential is scheduled, and a day after the failover at the latest.
func (d *Database) needsFullAfterForcedFailover(situation Situation) bool {
	if situation.omitsRule(ruleDataBackupFollowsHole) || !d.hadForcedFailoverAfter(situation, d.History.Full) {
		return false
	}

	failoverTime := situation.LastForcedTerm.Since

	return situation.Slots.Differential.After(failoverTime) || situation.Now.Sub(failoverTime) >= day
}

// RecordBackup records a successful backup, and clears the failure of earlier attempts. logEndBefore is where the
// transaction log ended before the backup began. It later shows whether the log has changed since.
func (d *Database) RecordBackup(choice Choice, set chain.Set, logEndBefore chain.LSN) {
	if choice.Kind == chain.Log {
		unbrokenFrom := set.FirstLSN
		if set.FirstLSN == d.LastLog.Last {
			unbrokenFrom = d.LastLog.UnbrokenFrom
		}

		d.LastLog = TakenLog{
			At:           set.Start,
			First:        set.FirstLSN,
			Last:         set.LastLSN,
			EndBefore:    logEndBefore,
			UnbrokenFrom: unbrokenFrom,
		}
		d.LogFailure = Failure{}

		return
	}

	d.DataFailure = Failure{}
	delete(d.minCost, choice.Kind)
	delete(d.minCost, chain.Differential) // After a full backup, differentials start small again.

	// Backups for the following causes are limited in frequency, so their times are recorded.
	if choice.Why == Hole {
		d.HoleClosedAt = set.Start
		d.HoleClosedOnFork = set.LastFork
	}

	if choice.Why == Unproven {
		d.fullForRebuildsAt = set.Start
	}

	if choice.Why == NoLogChain {
		d.ChainRestartedAt = set.Start
	}
}

// SortByUrgency sorts backups so that the most urgent comes first (B5). It sorts by cause, and then by the longest time
// since the last backup. Among filling logs, the fullest comes first. freeBytes is the disk space into which logs can
// grow.
func SortByUrgency(choices []Choice, freeBytes int64) {
	lastBackupTime := func(c Choice) time.Time {
		if c.Kind == chain.Log {
			return c.Database.LastLog.At
		}

		return c.Database.History.lastDataBackup().Start
	}
	rank := func(c Choice) Why {
		if c.Database.System {
			return Scheduled + 1 // System databases follow the scheduled backups of the others.
		}

		return c.Why
	}

	slices.SortStableFunc(choices, func(a, b Choice) int {
		if a.Why == Filling && b.Why == Filling {
			return cmp.Compare(b.Database.Log.Percent(freeBytes), a.Database.Log.Percent(freeBytes))
		}

		return cmp.Or(cmp.Compare(rank(a), rank(b)), lastBackupTime(a).Compare(lastBackupTime(b)))
	})
}

// MustCancelDataBackup reports whether the running data backup of the database must be canceled, because it keeps a
// nearly full log from being truncated (B8).
func (d *Database) MustCancelDataBackup(situation Situation) bool {
	return !situation.omitsRule(ruleBackUpFillingLog) &&
		d.Log.HeldByBackup &&
		d.Log.Percent(situation.LogVolumeFree) >= fullPercent
}
