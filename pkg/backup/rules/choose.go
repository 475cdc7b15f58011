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

func (s Situation) omitsRule(rule string) bool { return s.Omits != nil && s.Omits(rule) }

// Choice is a backup to take.
type Choice struct {
	Database *Database
	Kind     chain.Kind
	CopyOnly bool
	Why      Why
}

// Why is the cause of a backup. The lower one comes first.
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
	// HoleGracePeriod is how long a hole can close by an upload from another replica, and minBridgeInterval the least time
	// between two data backups for that purpose (B3).
	HoleGracePeriod   = 2 * time.Minute
	minBridgeInterval = time.Hour
	// brokenLineGracePeriod replaces HoleGracePeriod if a term document is missing.
	brokenLineGracePeriod = 30 * time.Second
	// Above fillingPercent a log is backed up at once, and above fullPercent a data backup that holds it
	// is canceled (B8).
	fillingPercent, fullPercent = 70, 90
	// discardPercent is the use of its files above which a log is discarded.
	discardPercent = 50
	// archiveTimeout is how long log backups wait for the archive to be read.
	archiveTimeout = 30 * time.Second
	// Log backups pause from seedingLead before the end of a seeding, and each is at most seedingTimeout late.
	seedingLead, seedingTimeout = 2 * time.Minute, 5 * time.Minute
)

// isDue reports whether a backup that began at last must be taken again. One from the future proves that
// the clock went back.
func isDue(last, slot, now time.Time) bool {
	return last.Before(slot) || last.After(now.Add(time.Minute))
}

// NextLogBackup says whether the transaction log is to be backed up now, or discarded.
func (d *Database) NextLogBackup(s Situation) (Choice, bool) {
	c := Choice{Database: d, Kind: chain.Log, Why: Scheduled}
	switch {
	case d.State != "", !d.HasLogs(), d.NextLog.IsZero(), d.LogsPaused(s), d.LogFailure.Waits(s.Now):
		return c, false
	case d.waitsForSeededCopy(s) && !d.owesFirstLogOfTerm(s), s.Held && !d.NeedsNoLog():
		return c, false
	case s.Mode == backup.ModeDiscardLog, s.Held:
		return c, d.Log.Unsaved > 0 && 100*d.Log.Used > discardPercent*d.Log.Size && d.SeenAt.After(d.LastLog.At)
	case d.spoolIsFull(s):
		return c, false
	case !s.omitsRule("B8") && d.Log.Percent(s.Free) >= fillingPercent && d.Log.Unsaved > 0 && !d.isLogUnchanged():
		c.Why = Filling
		return c, true
	case d.History == nil && !s.Store.Failing() && s.Now.Sub(d.SeenSince) < archiveTimeout:
		return c, false
	case s.Conflict, d.NeedsNoLog():
		return c, false
	}

	return c, isDue(d.LastLog.At, s.Slots.Quiet, s.Now) || (isDue(d.LastLog.At, s.Slots.Log, s.Now) && !d.isLogUnchanged())
}

// NeedsNoLog reports whether no restore could use the transaction log, because there is no full backup.
func (d *Database) NeedsNoLog() bool {
	return d.History != nil && d.History.Empty() && !d.DataUnderway && !d.Renamed
}

// OwesEncrypted reports whether the newest full backup is not encrypted as new ones are.
func (d *Database) OwesEncrypted(s Situation) bool {
	h := d.History

	return h != nil &&
		!h.Empty() &&
		d.State == "" &&
		((s.Encrypts && !h.Full.Encrypted) || (d.DeclaredTDE && !h.Full.TDE))
}

// SeedingEnds reports whether a seeding with so many bytes left, at a rate in bytes a second, is about to end.
func SeedingEnds(left, rate int64) bool { return left <= rate*int64(seedingLead/time.Second) }

// waitsForSeededCopy reports whether a log backup waits, because it could free log that a seeded copy needs to join (Msg 1412).
func (d *Database) waitsForSeededCopy(s Situation) bool {
	return d.SeedingEnds &&
		d.Log.Percent(s.Free) < fillingPercent &&
		s.Now.Sub(d.seedingEndsSince).Abs() < seedingTimeout
}

// owesFirstLogOfTerm reports whether this primary has yet to continue the log backups of an earlier one. Another
// failover before that can make one log backup cross two recovery forks, which leaves a hole.
func (d *Database) owesFirstLogOfTerm(s Situation) bool {
	if !d.LastLog.At.IsZero() {
		return false
	}

	if d.History == nil {
		return true
	}

	newestEpoch := d.History.Log.Epoch

	return newestEpoch != 0 && newestEpoch < s.Epoch
}

// spoolIsFull reports whether a log backup that cannot leave the spool would take the last tenth of the volume (B9).
func (d *Database) spoolIsFull(s Situation) bool {
	return (s.Store.Failing() || s.Backlog) && (s.omitsRule("B9") || s.SpoolFree-d.Log.Unsaved < s.SpoolTotal/10)
}

// NextDataBackup says which full or differential backup is to be taken now.
func (d *Database) NextDataBackup(s Situation) (Choice, bool) {
	h := d.History
	if s.Mode != backup.ModeManaged ||
		s.Held ||
		d.State != "" ||
		h == nil ||
		d.DataUnderway ||
		s.Store.Failing() ||
		d.DataFailure.Waits(s.Now) {
		return Choice{}, false
	}

	switch {
	case h.Empty() && !(s.omitsRule("B6") && d.Base != ""):
		return d.FullBackup(s, First), true
	case h.Empty():
		return Choice{}, false
	case h.Full.Start.Before(d.Restored) && d.Restored.Before(s.Now):
		return d.FullBackup(s, First), true
	case d.OwesEncrypted(s), d.Certificates.OwesFull:
		return d.FullBackup(s, Encryption), true
	case isDue(h.Full.Start, s.Slots.Full, s.Now):
		return d.FullBackup(s, Scheduled), true
	case d.System:
		return Choice{}, false
	case d.HasLogs() && d.NextLog.IsZero() && s.Now.Sub(d.Restarted) >= minBridgeInterval:
		return d.smallestDataBackup(s, NoLogChain), true
	case d.needsBackupAfterHole(s):
		return d.smallestDataBackup(s, Hole), true
	case d.owesFullAfterForcedFailover(s):
		return d.FullBackup(s, Scheduled), true
	case isDue(h.lastDataBackup().Start, s.Slots.Differential, s.Now) && !d.hasForeignDifferentials(s):
		return d.smallestDataBackup(s, Scheduled), true
	case d.owesProvenFull(s):
		return d.FullBackup(s, Unproven), true
	}

	return Choice{}, false
}

// FullBackup is a full backup that leaves the differentials of other software their base (B7). Those of the system
// databases are for people, and never become a base.
func (d *Database) FullBackup(s Situation, why Why) Choice {
	return Choice{Database: d, Kind: chain.Full, CopyOnly: d.System || d.hasForeignDifferentials(s), Why: why}
}

// smallestDataBackup is a differential if the archive has its base, and otherwise a full backup.
func (d *Database) smallestDataBackup(s Situation, why Why) Choice {
	if d.Base == "" || !d.History.HasBase(d.Base) || d.hasForeignDifferentials(s) {
		return d.FullBackup(s, why)
	}

	return Choice{Database: d, Kind: chain.Differential, Why: why}
}

// needsBackupAfterHole is B3. Each fork of a forced term counts as a hole, because SQL Server may refuse a log that crosses it.
// The term has a second one if its primary is promoted again.
func (d *Database) needsBackupAfterHole(s Situation) bool {
	last := d.History.lastDataBackup()

	log := d.History.Log
	forked := d.Grouped &&
		s.Forced != nil &&
		log.Epoch == s.Forced.Epoch &&
		log.Start.After(last.Start) &&
		log.Fork != last.Fork
	if s.omitsRule("B3") ||
		(s.Now.Sub(d.Bridged) < minBridgeInterval && (!forked || log.Fork == d.BridgedFork)) ||
		d.LogsPaused(s) {
		return false
	}

	// The log comes first: one that crosses two forks does not show the first, so it cannot follow a backup on that.
	logged := !d.HasLogs() ||
		!d.LastLog.At.IsZero() ||
		d.LogFailure.Failing() ||
		s.Now.Sub(d.SeenSince) >= HoleGracePeriod

	return forked ||
		(d.hadForcedFailoverAfter(s, last) && logged) ||
		last.Start.Before(d.Lost) ||
		(!d.HoleSince.IsZero() && s.Now.Sub(d.HoleSince) >= d.holeGracePeriod())
}

// holeGracePeriod is how long the hole may close by itself. No moment of that time can be restored if it does not, and an
// unproven line rarely does.
func (d *Database) holeGracePeriod() time.Duration {
	if h := d.History.Hole; h != nil && h.Reason == chain.BrokenLine {
		return brokenLineGracePeriod
	}

	return HoleGracePeriod
}

func (d *Database) hadForcedFailoverAfter(s Situation, m Mark) bool {
	return d.Grouped && s.Forced != nil && m.Epoch < s.Forced.Epoch
}

// owesFullAfterForcedFailover reports whether the full backup after a forced failover is due: at the next slot for a
// differential, or after a day.
func (d *Database) owesFullAfterForcedFailover(s Situation) bool {
	return !s.omitsRule("B3") &&
		d.hadForcedFailoverAfter(s, d.History.Full) &&
		(s.Slots.Differential.After(s.Forced.Since) || s.Now.Sub(s.Forced.Since) >= day)
}

// Took records a backup that has succeeded. endBefore is the end of the log in the facts on which it was chosen.
func (d *Database) Took(c Choice, set chain.Set, endBefore chain.LSN) {
	if c.Kind == chain.Log {
		d.LastLog = TakenLog{At: set.Start, Last: set.LastLSN, EndBefore: endBefore}
		d.LogFailure = Failure{}

		return
	}

	d.DataFailure = Failure{}
	delete(d.minCost, c.Kind)
	delete(d.minCost, chain.Differential) // after a full backup they start small again

	if c.Why == Hole {
		d.Bridged = set.Start
		d.BridgedFork = set.LastFork
	}

	if c.Why == Unproven {
		d.provenFullAt = set.Start
	}

	if c.Why == NoLogChain {
		d.Restarted = set.Start
	}
}

// Order puts the most urgent backup first (B5): by cause, then the fullest log or the longest wait.
func Order(choices []Choice, free int64) {
	waited := func(c Choice) time.Time {
		if c.Kind == chain.Log {
			return c.Database.LastLog.At
		}

		return c.Database.History.lastDataBackup().Start
	}
	rank := func(c Choice) Why {
		if c.Database.System {
			return Scheduled + 1
		}

		return c.Why
	}
	slices.SortStableFunc(choices, func(a, b Choice) int {
		if a.Why == Filling && b.Why == Filling {
			return cmp.Compare(b.Database.Log.Percent(free), a.Database.Log.Percent(free))
		}

		return cmp.Or(cmp.Compare(rank(a), rank(b)), waited(a).Compare(waited(b)))
	})
}

// Starves reports whether the running data backup of the database must give way to its log (B8).
func (d *Database) Starves(s Situation) bool {
	return !s.omitsRule("B8") && d.Log.HeldByBackup && d.Log.Percent(s.Free) >= fullPercent
}
