package backups

import (
	"fmt"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Restorable says to which times the databases of a server can be restored. It is "" if nothing is known of backups
// that another tool takes.
func Restorable(b status.Backups, now time.Time) string {
	switch {
	case b.Mode == v1alpha1.BackupDiscardLog:
		return "none: the transaction log is discarded, so nothing can be restored"
	case b.Mode == v1alpha1.BackupExternal && b.Message == "":
		return ""
	case b.Mode == v1alpha1.BackupExternal:
		return "not taken by the operator · " + b.Message
	case b.Message != "":
		return "unknown: " + b.Message
	case b.Databases == 0:
		return "there is no database to back up"
	case b.Waiting >= b.Databases:
		return "nothing can be restored yet: waiting for the first full backup"
	case b.Waiting > 0:
		return fmt.Sprintf("%d of %d databases cannot be restored yet: waiting for the first full backup",
			b.Waiting, b.Databases)
	case b.Until == nil && b.LastFull != nil:
		return "no log backups; last full backup " + MomentAgo(*b.LastFull, now)
	case b.Until == nil:
		return "no restorable time is known"
	case b.From != nil && b.From.After(*b.Until):
		return "no moment is common to all databases yet; see backup list"
	}

	if b.From != nil {
		if from := RoundUp(*b.From, time.Second); from.Before(b.Until.Truncate(time.Second)) {
			return "restorable from " + humanize.Stamp(from, now.Location()) + " to " + MomentAgo(*b.Until, now)
		}
	}

	return "restorable to " + LastMoment(b, now) + ageSuffix(*b.Until, now)
}

// LastMoment formats b.Until, which must be set. It rounds down only as far as the result can be restored.
func LastMoment(b status.Backups, now time.Time) string {
	if b.From != nil && RoundUp(*b.From, time.Second).After(*b.Until) {
		return humanize.ExactIn(*b.Until, now.Location())
	}

	return humanize.Stamp(*b.Until, now.Location())
}

// MomentAgo formats a moment with its age: "2026-12-17T14:02:31Z (41s ago)".
func MomentAgo(at, now time.Time) string {
	return humanize.Stamp(at, now.Location()) + ageSuffix(at, now)
}

func ageSuffix(at, now time.Time) string { return " (" + humanize.Age(now.Sub(at)) + " ago)" }
