package ag

import (
	"slices"
	"time"
)

// Backlog is what a server would have to roll back, and the recoveries that it is running. The instance manager
// measures it separately from the roles. No rule about data loss reads it.
type Backlog struct {
	// Open is nil unless the server is the primary.
	Open *OpenTransactions `json:"open,omitempty"`
	Work []Work            `json:"work,omitempty"`
	// RollsBackOnline is true while a rollback advances in a database that the primary already serves, as in the last
	// phase of a recovery. It is no part of Work, because it does not explain why a database is unavailable.
	RollsBackOnline bool `json:"rollsBackOnline,omitempty"`
}

// OpenTransactions describes the transactions that have written to the group's databases and have not ended.
type OpenTransactions struct {
	OldestSeconds int64 `json:"oldestSeconds"`
	// Database is the database in which they have written the most transaction log, and LogBytes is how much.
	Database string `json:"database,omitempty"`
	LogBytes int64  `json:"logBytes"`
}

// WorkKind names what SQL Server does to a copy before it can be used.
type WorkKind string

// The kinds of work.
const (
	WorkRecovering  WorkKind = "recovering"
	WorkReverting   WorkKind = "reverting"
	WorkRollingBack WorkKind = "rolling back"
)

// Work is the progress of the recovery or rollback of one copy. Percent and LeftSeconds are nil while they are unknown.
type Work struct {
	Database    string   `json:"database"`
	Kind        WorkKind `json:"kind"`
	Percent     *int     `json:"percent"`
	LeftSeconds *int64   `json:"leftSeconds"`
	// Advancing is true if it was seen to make progress within [WorkGracePeriod].
	Advancing bool `json:"advancing"`
}

// WorkGracePeriod is how long work counts as advancing after its last progress, and how long a backlog is valid.
const WorkGracePeriod = 5 * time.Minute

// Advancing reports whether SQL Server was recently seen to make progress with the backlog of any database, such as its
// recovery. It is false for a nil backlog.
func (b *Backlog) Advancing() bool {
	return b != nil && slices.ContainsFunc(b.Work, func(w Work) bool { return w.Advancing })
}

// HasProgressToLose reports whether a stop of the server would interrupt a recovery or a rollback that advances.
func (b *Backlog) HasProgressToLose() bool {
	return b != nil && (b.RollsBackOnline || b.Advancing())
}

// Recovering reports whether the replica is recovering a database, or working off another backlog. A restart of the
// server would throw that progress away.
func (r *Replica) Recovering() bool {
	if r.Manager.Backlog.Advancing() {
		return true
	}

	if slices.ContainsFunc(r.Manager.NotOnline, func(d NotOnline) bool { return d.State == DatabaseRecovering }) {
		return true
	}

	return r.Local.Role == RolePrimary &&
		slices.ContainsFunc(r.Local.Databases, func(d Database) bool { return d.State == DatabaseRecovering })
}

// RecoversOrRollsBack is like [Replica.Recovering], but also counts a rollback in a database that is online.
func (r *Replica) RecoversOrRollsBack() bool {
	return r.Recovering() || r.Manager.Backlog.HasProgressToLose()
}

// IsUndoing reports whether the copy is in either phase of undoing log that the primary lacks. If it is opened or
// promoted now, it may be unable to start (FG 4.9).
func (d Database) IsUndoing() bool {
	return d.Sync == SyncReverting || d.Sync == SyncInitializing
}

// Reverting reports whether the replica undoes log with pages from the primary. An interruption can damage the copy.
func (r *Replica) Reverting() bool {
	return r.SeenByPrimary != nil &&
		r.SeenByPrimary.Connected &&
		slices.ContainsFunc(r.Local.Databases, func(d Database) bool { return d.Sync == SyncReverting })
}
