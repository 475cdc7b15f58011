package rules

import (
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/messages/advice"
)

// Facts is what the server says about one database.
type Facts struct {
	Name, Family string
	// State is empty for a database that can be backed up, and otherwise a word such as OFFLINE.
	State string
	// System is true for master, model and msdb.
	InGroup, System             bool
	Simple, ReadOnly, Encrypted bool
	// NextLogBackupLSN is where the next log backup begins, or zero if no backup has started a log chain.
	NextLogBackupLSN chain.LSN
	// DifferentialBase is the SetGUID of the full backup that is the base of the next differential.
	DifferentialBase string
	// Created is when the database was created, restored or renamed on this server.
	Created time.Time
	// DataBytes is the size of the data files.
	DataBytes int64
	Log       Log
	// SeedingEnds is true from shortly before the end of a seeding until its copy follows.
	SeedingEnds bool
	// IsBeingSeeded is true during a seeding.
	IsBeingSeeded bool
	// Quiet is the idle time to record in the next manifest. [Database.Observe] sets it while the next
	// backup may lie behind a hole.
	Quiet chain.Quiet
}

// Log describes a transaction log. Sizes are in bytes.
type Log struct {
	// Size is that of its files, and Limit what their settings let them grow to.
	Size, Limit int64
	// Used cannot be overwritten, and Unsaved waits for a log backup.
	Used, NotBackedUp int64
	// End is zero if it is unknown.
	End chain.LSN
	// BackedUp is the time of the last log backup by any software, or zero if it is unknown.
	BackedUp time.Time
	// HeldByBackup is true if a running data backup keeps the log from being truncated.
	HeldByBackup bool
}

// Capacity returns the size that the log can reach, given the limits of its files and the free bytes of its volume.
func (l Log) Capacity(freeBytes int64) int64 { return max(l.Size, min(l.Limit, l.Size+freeBytes)) }

// Percent returns how full the log is, in percent of the size to which it can grow with freeBytes left on its volume.
func (l Log) Percent(freeBytes int64) int {
	if capacity := l.Capacity(freeBytes); capacity > 0 {
		return int(100 * l.Used / capacity)
	}

	return 0
}

// Database is all that is known about the backups of one database.
type Database struct {
	Facts
	// SeenSince is when this instance manager became responsible for it, and SeenAt when the facts were asked for.
	SeenSince, SeenAt time.Time
	// History is nil until the archive has been read.
	History *History
	// Certificates follows from the history.
	Certificates Certificates
	// BesideGroup is true for a database on a secondary whose name belongs to one in the group. It does not bound the
	// restorable time of the server.
	BesideGroup bool
	// DeclaredTDE is true once TDE has wholly encrypted it, as the spec asks.
	DeclaredTDE bool
	// LacksProvenFull is true if a replica could not be rebuilt from its newest full backup, for lack of a right MAC.
	LacksProvenFull bool
	// fullForRebuildsAt is when a full backup was last taken for that reason.
	fullForRebuildsAt time.Time
	// Renamed is true if the database had another name a moment ago. Its log chain continues from the full backup that
	// was taken under that name.
	Renamed bool
	// DataUnderway is true from the start of a full or differential backup until the store has it.
	DataUnderway bool
	LastLog      TakenLog
	Foreign      Foreign
	Growth       Growth
	// HoleSince is when the history was first seen to have a hole.
	HoleSince time.Time
	// ObjectLostAt is when one of its objects was last found to be missing from the store.
	ObjectLostAt time.Time
	// FailedTestAt is when a restore test last found one of its backups damaged, or could not restore it.
	FailedTestAt time.Time
	// RestoredAt is when a restore on this server created it. Its earlier backups belong to another history.
	RestoredAt time.Time
	// HoleClosedAt is when a data backup was last taken to close a hole. Restarted is when one was taken to start the
	// log chain, and is reset once the chain exists.
	HoleClosedAt, ChainRestartedAt time.Time
	LogFailure, DataFailure        Failure
	// HoleClosedOnFork is the recovery fork of the backup at Bridged.
	HoleClosedOnFork string
	// minCost is, by kind, the lowest estimate for the next data backup. It comes from attempts that ran out of space.
	minCost map[chain.Kind]Cost
	// seedingEndsSince is when SeedingEnds was first true after the last log backup. Thus a series of seedings delays a
	// log backup only once.
	seedingEndsSince time.Time
	// seedingStoppedAt is when a seeding last had nearly filled the log, whose capacity was capacityAtSeedingStop.
	seedingStoppedAt      time.Time
	capacityAtSeedingStop int64
	// lastIdleState records the last observation at which the store had the whole log.
	lastIdleState chain.Quiet
}

// TakenLog is the newest log backup of this instance manager, in the store or not.
type TakenLog struct {
	At time.Time
	// Last is its last LSN, and EndBefore the end of the log before it began.
	Last, EndBefore chain.LSN
	// First is its first LSN. UnbrokenFrom is the LSN from which on this instance manager has taken every log backup.
	First, UnbrokenFrom chain.LSN
}

// Observe records what the server has reported about the database at a time. It also updates what follows from that:
// the growth of the log, and the time until which an idle database can be restored.
func (d *Database) Observe(facts Facts, at time.Time) {
	if d.SeenSince.IsZero() {
		d.SeenSince = at
	}

	// Only the first seeding after a log backup starts the wait, so that a series of seedings delays the next one only
	// once.
	if facts.SeedingEnds && !d.seedingEndsSince.After(d.LastLog.At) {
		d.seedingEndsSince = at
	}

	// These two compare the new facts with the previous ones.
	d.observeRate(facts, at)
	d.Growth.observeLog(d.Facts, facts, at)

	d.Facts = facts
	d.SeenAt = at
	if !facts.NextLogBackupLSN.IsZero() {
		d.ChainRestartedAt = time.Time{} // The log chain exists, so the attempt to start it is forgotten.
	}

	history := d.History
	if history == nil {
		return
	}

	// While the log does not change, nothing is missing in the store, so SavedUntil advances without a backup.
	if d.isLogUnchanged() && history.isRestorableTo(facts.NextLogBackupLSN) {
		history.SavedUntil = laterOf(history.SavedUntil, at)
		d.lastIdleState = chain.Quiet{LSN: facts.NextLogBackupLSN, Fork: history.Log.Fork, Until: at}

		return
	}

	// A hole may come before the next log backup. No backup would then cover the idle time before the hole, so d.Quiet
	// passes that time to the next manifest, which keeps it restorable.
	if history.Hole != nil || history.Log.Damaged || facts.NextLogBackupLSN != d.LastLog.Last {
		d.Quiet = d.lastIdleState
	}
}

// isLogUnchanged reports whether nothing was written to the log since this instance manager's last log backup. It
// returns false in doubt: if the database is not online, the end of its log is unknown, or another backup was taken
// since.
func (d *Database) isLogUnchanged() bool {
	end := d.Log.End
	if d.State != "" || end.IsZero() || d.NextLogBackupLSN != d.LastLog.Last {
		return false
	}

	// The end is compared with a reading from before that backup. A reading from after it could include a commit that
	// the backup lacks.
	return end.Less(d.NextLogBackupLSN) || end == d.LastLog.EndBefore
}

// HasLogs reports whether the database is meant to have log backups.
func (d *Database) HasLogs() bool {
	readOnlyWithoutLogChain := d.ReadOnly && d.NextLogBackupLSN.IsZero()
	return !d.System && !d.Simple && !readOnlyWithoutLogChain
}

func laterOf(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}

	return a
}

// Failure is the state of work that keeps failing. The zero value means that the last attempt succeeded.
type Failure struct {
	Reason, Message, Remedy string
	Steps                   []advice.Step
	Since, Retry            time.Time
	// IsCostly is true if the attempt that is recorded next has burdened the server, its volumes or the network.
	IsCostly bool
	pause    time.Duration
}

// The pause after a failure doubles from FirstPause to LongestCheapPause, or to LongestPause if the attempts are
// costly.
const (
	FirstPause        = 20 * time.Second
	LongestCheapPause = 40 * time.Second
	LongestPause      = 10 * time.Minute
)

// Failing reports whether the last attempt failed.
func (f Failure) Failing() bool { return !f.Since.IsZero() }

// IsBackingOff reports whether it is too early for the next attempt. A clock that went back does not prolong the pause.
func (f Failure) IsBackingOff(now time.Time) bool {
	return now.Before(f.Retry) && f.Retry.Sub(now) <= f.pause
}

// Record notes a failed attempt, and doubles the pause before the next one. Attempts that fail within one
// pause count once. steps are the parts of a remedy that holds a command.
func (f *Failure) Record(now time.Time, reason, message, remedy string, steps ...advice.Step) {
	f.Reason = reason
	f.Message = message
	f.Remedy = remedy
	f.Steps = steps

	if !f.Failing() {
		f.Since = now
	}

	longest := LongestCheapPause
	if f.IsCostly {
		longest = LongestPause
	}

	if !f.IsBackingOff(now) {
		f.pause = min(max(2*f.pause, FirstPause), longest)
		f.Retry = now.Add(f.pause)
	}
}

// OfferRetry adds the command that ends the pause to the remedy, if that pause is long. Call it after Record.
func (f *Failure) OfferRetry(command string) {
	if f.pause <= LongestCheapPause {
		return
	}

	retry := advice.Do("Once the cause is removed, try again at once", command)
	f.Steps = append(backup.StepsOf(f.Remedy, f.Steps...), retry)
	f.Remedy = backup.RemedyOf(f.Steps...)
}
