package chain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Reason says why a moment cannot be restored.
type Reason string

// The reasons of an [Unreachable] and of a [Hole].
const (
	NoBackups    Reason = "NoBackups"
	NoFullBackup Reason = "NoFullBackup"
	TooEarly     Reason = "TooEarly"
	TooLate      Reason = "TooLate"
	MissingLog   Reason = "MissingLog"
	BrokenLine   Reason = "BrokenLine"
	BulkLogged   Reason = "BulkLogged"
	DoubledHour  Reason = "DoubledHour"
	ClockChanged Reason = "ClockChanged"
	UnknownZone  Reason = "UnknownZone"
	OtherName    Reason = "OtherName"
)

var causes = map[Reason]string{
	NoBackups:    "the archive has no backup of a database with that name",
	NoFullBackup: "the archive has no usable full backup of it",
	TooEarly:     "that is before its oldest usable backup",
	TooLate:      "that is after its newest log backup",
	MissingLog:   "a log backup is missing",
	BrokenLine:   "no backup proves how its history continued through a failover or a restore",
	BulkLogged:   "the log backup of that time has bulk-logged changes, so a restore cannot stop inside it",
	DoubledHour:  "the server's clock went back during the log backup of that time, so a restore cannot stop inside it",
	ClockChanged: "the server's clock or its time zone changed during the log backup of that time, " +
		"so a restore cannot stop inside it",
	UnknownZone: "the log backup of that time names a time zone that this release does not know",
	OtherName:   "the database had another name at that time",
}

// Cause returns the reason as a text for the user.
func (r Reason) Cause() string { return causes[r] }

// Unreachable is the error for a moment that cannot be restored.
type Unreachable struct {
	Database string
	// At is zero for the latest moment.
	At     time.Time
	Reason Reason
	// Before and After are the nearest moments that can be restored. Each is zero if there is none.
	Before, After time.Time
	// WaitingIsUseless is true if no log backup that is still to be taken can cover the moment.
	WaitingIsUseless bool
}

func (e *Unreachable) Error() string {
	text := "cannot restore " + e.Database
	if !e.At.IsZero() {
		text += " to " + humanize.Exact(e.At)
	}

	text += ": " + e.Reason.Cause()
	switch {
	case !e.Before.IsZero() && !e.After.IsZero():
		return fmt.Sprintf("%s; the nearest restorable times are %s and %s",
			text, humanize.Exact(e.Before), humanize.Exact(e.After))
	case !e.Before.IsZero():
		return fmt.Sprintf("%s; the latest restorable time is %s", text, humanize.Exact(e.Before))
	case !e.After.IsZero():
		return fmt.Sprintf("%s; the earliest restorable time is %s", text, humanize.Exact(e.After))
	}

	return text
}

// MergeNearestMoments takes over Before and After from the error of another database with the same name, where they are
// nearer to the requested moment.
func (e *Unreachable) MergeNearestMoments(other *Unreachable) {
	e.Before = laterOf(e.Before, other.Before)
	if e.After.IsZero() || (!other.After.IsZero() && other.After.Before(e.After)) {
		e.After = other.After
	}
}

// explainUnreachable builds the error for a moment that cannot be restored. It adds the nearest moments that can, and
// uses them to make the reason of the failed search more precise.
func (h *history) explainUnreachable(database string, at time.Time, reason Reason) *Unreachable {
	failure := &Unreachable{
		Database:         database,
		At:               at,
		Reason:           reason,
		WaitingIsUseless: h.isWaitingUseless(database, at),
	}

	windows := h.findWindows(database)
	for _, window := range windows {
		if window.Until.Before(at) {
			failure.Before = window.Until
		} else if failure.After.IsZero() {
			failure.After = window.From
		}
	}

	hasBackups := slices.ContainsFunc(h.sets, func(set *Set) bool { return set.Database == database })
	restorableBefore := !failure.Before.IsZero()
	restorableAfter := !failure.After.IsZero()
	restorableOnlyAfter := !restorableBefore && restorableAfter

	// The search knew only its own failure. What can be restored around the moment often shows a better reason.
	switch {
	case !hasBackups:
		failure.Reason = NoBackups
	case reason == NoFullBackup && restorableBefore:
		failure.Reason = BrokenLine
	case (reason == NoFullBackup || reason == TooLate) && restorableOnlyAfter:
		failure.Reason = TooEarly
	case reason == TooLate && restorableAfter:
		failure.Reason = MissingLog
	case reason == TooLate && len(windows) == 0:
		failure.Reason = NoFullBackup
	}

	return failure
}

// isWaitingUseless reports whether no future log backup of a database can make a moment restorable. That is so if a log
// backup covers the moment already, or if a forced failover back to an earlier history has abandoned the moment.
func (h *history) isWaitingUseless(database string, at time.Time) bool {
	if at.IsZero() { // The zero time means the latest moment.
		return false
	}

	target := goal{database: database, at: at, minEpoch: h.epochAt(at)}
	reachesMoment := func(set *Set) bool { return target.isReachedBy(set) && h.isRealBackupOfPrimary(set) }

	return slices.ContainsFunc(h.sets, reachesMoment) || h.findReturnThatAbandoned(&Set{Database: database}, at) != nil
}
