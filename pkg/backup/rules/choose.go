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
	// Commands builds the commands in remedies.
	Commands advice.Server
	Slots    Slots
	// Free is the space into which transaction logs can grow, and SpoolFree and SpoolTotal describe the
	// volume of the spool, in bytes.
	Free, SpoolFree, SpoolTotal int64
	// Store is the failure of the store, if it has one.
	Store Failure
	// Backlog is true if log backups leave the spool more slowly than they come. Conflict is true if the
	// archive is another server's.
	Backlog, Conflict bool
	// Encrypts is true if new backups are encrypted. Held is true if they must be, and cannot be yet.
	Encrypts, Held bool
	// Epoch is that of this primary's term.
	Epoch int64
	// Forced is the newest term that began with a forced failover, or nil.
	Forced *chain.Term
	// Omits reports whether a rule is left out, to prove that it is needed. It can be nil.
	Omits func(rule string) bool
}

// omitsRule reports whether a test has turned off a rule, such as "B3".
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
	// minBridgeInterval is the least time between two data backups that close a hole or start a log chain.
	minBridgeInterval = time.Hour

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

// isDue reports whether a backup that last began at a time must be taken again, because a slot has passed since. It is
// also due if that time is in the future, which proves that the clock went back.
func isDue(last, slot, now time.Time) bool {
	return last.Before(slot) || last.After(now.Add(time.Minute))
}

// NextLogBackup reports whether the transaction log is to be backed up now, or to be discarded, and
// returns that backup.
// The first case that applies decides.
func (d *Database) NextLogBackup(situation Situation) (Choice, bool) {
	choice := Choice{Database: d, Kind: chain.Log, Why: Scheduled}
	canBackUpLog := d.State == "" && d.HasLogs() && !d.NextLog.IsZero()

	switch {
	case !canBackUpLog, d.LogsPaused(situation), d.LogFailure.IsBackingOff(situation.Now):
		return choice, false
	case d.waitsForSeededCopy(situation) && !d.owesFirstLogOfTerm(situation):
		return choice, false
	case situation.Held && !d.NeedsNoLog():
		// A restore can need this log, so it waits until its backup can be encrypted.
		return choice, false
	case situation.Mode == backup.ModeDiscardLog, situation.Held:
		return choice, d.isTimeToDiscardLog()
	case d.spoolIsFull(situation):
		return choice, false
	case d.isLogFilling(situation):
		choice.Why = Filling
		return choice, true
	case d.History == nil && !situation.Store.Failing() && situation.Now.Sub(d.SeenSince) < archiveTimeout:
		// The archive is still being read.
		return choice, false
	case situation.Conflict, d.NeedsNoLog():
		return choice, false
	}

	dueEvenIfIdle := isDue(d.LastLog.At, situation.Slots.Quiet, situation.Now)
	dueIfChanged := isDue(d.LastLog.At, situation.Slots.Log, situation.Now)

	return choice, dueEvenIfIdle || (dueIfChanged && !d.isLogUnchanged())
}

// isTimeToDiscardLog reports whether a log that no restore needs uses so much of its files that it is backed up to NUL.
func (d *Database) isTimeToDiscardLog() bool {
	isAboveLimit := 100*d.Log.Used > discardPercent*d.Log.Size
	factsAreCurrent := d.SeenAt.After(d.LastLog.At)

	return d.Log.Unsaved > 0 && isAboveLimit && factsAreCurrent
}

// isLogFilling reports whether the log is so full that it is backed up without waiting for its slot (B8), provided that
// a backup can free some of it.
func (d *Database) isLogFilling(situation Situation) bool {
	if situation.omitsRule("B8") {
		return false
	}

	return d.Log.Percent(situation.Free) >= fillingPercent && d.Log.Unsaved > 0 && !d.isLogUnchanged()
}

// NeedsNoLog reports whether no restore could use the transaction log, because there is no full backup.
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

// SeedingEnds reports whether a seeding with so many bytes left, at a rate in bytes a second, is about to end.
func SeedingEnds(left, rate int64) bool { return left <= rate*int64(seedingLead/time.Second) }

// waitsForSeededCopy reports whether a log backup waits, because it could free log that a seeded copy
// needs to join (Msg 1412).
func (d *Database) waitsForSeededCopy(situation Situation) bool {
	return d.SeedingEnds &&
		d.Log.Percent(situation.Free) < fillingPercent &&
		situation.Now.Sub(d.seedingEndsSince).Abs() < seedingTimeout
}

// owesFirstLogOfTerm reports whether this primary has yet to continue the log backups of an earlier one. Another
// failover before that can make one log backup cross two recovery forks, which leaves a hole.
func (d *Database) owesFirstLogOfTerm(situation Situation) bool {
	if !d.LastLog.At.IsZero() {
		return false
	}

	if d.History == nil {
		return true
	}

	newestEpoch := d.History.Log.Epoch

	return newestEpoch != 0 && newestEpoch < situation.Epoch
}

// spoolIsFull reports whether a log backup must wait for space. While the store fails or is too slow, log backups stay
// in the spool, but only as long as a tenth of the volume stays free (B9).
func (d *Database) spoolIsFull(situation Situation) bool {
	if !situation.Store.Failing() && !situation.Backlog {
		return false
	}

	freeAfterBackup := situation.SpoolFree - d.Log.Unsaved

	return situation.omitsRule("B9") || freeAfterBackup < situation.SpoolTotal/10
}

// NextDataBackup returns the full or differential backup that is to be taken now, if there is one. The first case that
// applies decides.
func (d *Database) NextDataBackup(situation Situation) (Choice, bool) {
	history := d.History

	serverTakesBackups := situation.Mode == backup.ModeManaged && !situation.Held && !situation.Store.Failing()
	databaseIsReady := d.State == "" && history != nil && !d.DataUnderway
	if !serverTakesBackups || !databaseIsReady || d.DataFailure.IsBackingOff(situation.Now) {
		return Choice{}, false
	}

	if history.Empty() {
		// The first full backup must go to the store, even if SQL Server has a base from a backup to NUL (B6).
		if situation.omitsRule("B6") && d.Base != "" {
			return Choice{}, false
		}

		return d.FullBackup(situation, First), true
	}

	restoredSinceLastFull := history.Full.Start.Before(d.Restored) && d.Restored.Before(situation.Now)
	lacksLogChain := d.HasLogs() && d.NextLog.IsZero()
	differentialIsDue := isDue(history.lastDataBackup().Start, situation.Slots.Differential, situation.Now)

	switch {
	case restoredSinceLastFull:
		return d.FullBackup(situation, First), true
	case d.NeedsEncryptedFull(situation), d.Certificates.OwesFull:
		return d.FullBackup(situation, Encryption), true
	case isDue(history.Full.Start, situation.Slots.Full, situation.Now):
		return d.FullBackup(situation, Scheduled), true
	case d.System:
		return Choice{}, false
	case lacksLogChain && situation.Now.Sub(d.Restarted) >= minBridgeInterval:
		return d.smallestDataBackup(situation, NoLogChain), true
	case d.needsBackupAfterHole(situation):
		return d.smallestDataBackup(situation, Hole), true
	case d.owesFullAfterForcedFailover(situation):
		return d.FullBackup(situation, Scheduled), true
	case differentialIsDue && !d.hasForeignDifferentials(situation):
		return d.smallestDataBackup(situation, Scheduled), true
	case d.owesProvenFull(situation):
		return d.FullBackup(situation, Unproven), true
	}

	return Choice{}, false
}

// FullBackup returns the choice of a full backup. It is copy-only while other software takes differentials, so that
// those keep their base (B7). That of a system database is always copy-only, because it is only for manual use.
func (d *Database) FullBackup(situation Situation, why Why) Choice {
	return Choice{Database: d, Kind: chain.Full, CopyOnly: d.System || d.hasForeignDifferentials(situation), Why: why}
}

// smallestDataBackup returns the choice of a differential if the archive has its base and no other software takes
// differentials, and otherwise that of a full backup.
func (d *Database) smallestDataBackup(situation Situation, why Why) Choice {
	if d.Base == "" || !d.History.HasBase(d.Base) || d.hasForeignDifferentials(situation) {
		return d.FullBackup(situation, why)
	}

	return Choice{Database: d, Kind: chain.Differential, Why: why}
}

// needsBackupAfterHole reports whether a data backup is due because the log chain has a hole, or can have one. A data
// backup follows each hole, at most once an hour (B3).
func (d *Database) needsBackupAfterHole(situation Situation) bool {
	if situation.omitsRule("B3") {
		return false
	}

	lastData := d.History.lastDataBackup()
	lastLog := d.History.Log

	// Each recovery fork of a forced failover counts as a hole, because SQL Server may refuse a log
	// backup that crosses it.
	logIsOfForcedTerm := d.Grouped && situation.Forced != nil && lastLog.Epoch == situation.Forced.Epoch
	logIsOnNewFork := logIsOfForcedTerm && lastLog.Start.After(lastData.Start) && lastLog.Fork != lastData.Fork

	// A term gets a second fork if its primary is promoted again. That fork does not wait for the hour to pass.
	bridgedRecently := situation.Now.Sub(d.Bridged) < minBridgeInterval
	hasUnbridgedFork := logIsOnNewFork && lastLog.Fork != d.BridgedFork
	if (bridgedRecently && !hasUnbridgedFork) || d.LogsPaused(situation) {
		return false
	}

	// After a forced failover, the first log backup comes before the data backup. A log backup that crosses two forks
	// does not show the first of them, so it cannot follow a data backup that was taken on that one.
	followsForcedFailover := d.hadForcedFailoverAfter(situation, lastData) && !d.expectsFirstLogSoon(situation)
	lostAnObject := lastData.Start.Before(d.Lost)
	holeStayedOpen := !d.HoleSince.IsZero() && situation.Now.Sub(d.HoleSince) >= d.holeGracePeriod()

	return logIsOnNewFork || followsForcedFailover || lostAnObject || holeStayedOpen
}

// expectsFirstLogSoon reports whether this instance manager is about to take its first log backup of the database: it
// has taken none, none has failed, and it has not waited long.
func (d *Database) expectsFirstLogSoon(situation Situation) bool {
	hasNotTried := d.LastLog.At.IsZero() && !d.LogFailure.Failing()
	return d.HasLogs() && hasNotTried && situation.Now.Sub(d.SeenSince) < HoleGracePeriod
}

// holeGracePeriod returns how long to wait for the hole to close without a data backup. If it does not close, no moment
// of that time can be restored. So the wait is shorter for a hole from an unproven failover, which rarely closes.
func (d *Database) holeGracePeriod() time.Duration {
	if h := d.History.Hole; h != nil && h.Reason == chain.BrokenLine {
		return brokenLineGracePeriod
	}

	return HoleGracePeriod
}

// hadForcedFailoverAfter reports whether the database has gone through a forced failover since a backup.
func (d *Database) hadForcedFailoverAfter(situation Situation, taken SetSummary) bool {
	return d.Grouped && situation.Forced != nil && taken.Epoch < situation.Forced.Epoch
}

// owesFullAfterForcedFailover reports whether the full backup that follows a forced failover is due: at the next slot
// for a differential, or after a day (B3).
func (d *Database) owesFullAfterForcedFailover(situation Situation) bool {
	if situation.omitsRule("B3") || !d.hadForcedFailoverAfter(situation, d.History.Full) {
		return false
	}

	failoverTime := situation.Forced.Since

	return situation.Slots.Differential.After(failoverTime) || situation.Now.Sub(failoverTime) >= day
}

// RecordBackup records a backup that has succeeded. endBefore is the end of the log in the facts on which
// it was chosen.
func (d *Database) RecordBackup(choice Choice, set chain.Set, endBefore chain.LSN) {
	if choice.Kind == chain.Log {
		d.LastLog = TakenLog{At: set.Start, Last: set.LastLSN, EndBefore: endBefore}
		d.LogFailure = Failure{}

		return
	}

	d.DataFailure = Failure{}
	delete(d.minCost, choice.Kind)
	delete(d.minCost, chain.Differential) // After a full backup, differentials start small again.

	if choice.Why == Hole {
		d.Bridged = set.Start
		d.BridgedFork = set.LastFork
	}

	if choice.Why == Unproven {
		d.provenFullAt = set.Start
	}

	if choice.Why == NoLogChain {
		d.Restarted = set.Start
	}
}

// SortByUrgency sorts backups so that the most urgent comes first (B5). It sorts by cause, and then by the longest time
// since the last backup. Among filling logs, the fullest comes first. The space into which logs can grow is free.
func SortByUrgency(choices []Choice, free int64) {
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
			return cmp.Compare(b.Database.Log.Percent(free), a.Database.Log.Percent(free))
		}

		return cmp.Or(cmp.Compare(rank(a), rank(b)), lastBackupTime(a).Compare(lastBackupTime(b)))
	})
}

// MustCancelDataBackup reports whether the running data backup of the database must be canceled, because it keeps a
// nearly full log from being truncated (B8).
func (d *Database) MustCancelDataBackup(situation Situation) bool {
	return !situation.omitsRule("B8") && d.Log.HeldByBackup && d.Log.Percent(situation.Free) >= fullPercent
}
