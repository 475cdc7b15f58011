package backups

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/api/v1alpha1"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/state/status"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// maxNames is how many databases a line names before it counts them.
const maxNames = 3

// Restorable returns one line that says how much would be lost if the cluster were gone now, and how far back a restore
// can go. It returns "" if another tool takes the backups and nothing is known about them.
func Restorable(state status.Backups, now time.Time) string {
	headline := state.Headline(now)
	waitsForFull := func(r backup.Restorable) bool { return r.Limit == backup.LimitNoFullBackup }

	switch {
	case state.Mode == v1alpha1.BackupDiscardLog:
		return "none: the transaction log is discarded, so nothing can be restored"
	case state.Mode == v1alpha1.BackupExternal && state.Message == "":
		return ""
	case state.Mode == v1alpha1.BackupExternal:
		return "not taken by the operator · " + state.Message
	case !headline.Saved.At.IsZero():
		return describeLoss(headline, state.Now(now)) + describeStart(headline, now)
	case state.Message != "":
		return "unknown: " + state.Message
	case slices.ContainsFunc(headline.Unsaved, waitsForFull):
		return "nothing can be restored yet: waiting for the first full backup"
	case len(headline.Unsaved)+len(headline.Unknown) > 0:
		return "nothing is known to be restorable"
	case len(headline.LeftOut) > 0:
		return "no database is backed up"
	}

	return "there is no database to back up"
}

// describeLoss says how much would be lost of the worst database, and names it if the others would lose less.
func describeLoss(headline backup.Headline, now time.Time) string {
	var worse []string
	if len(headline.Unsaved) > 0 {
		worse = append(worse, "all of "+Names(headline.Unsaved))
	}

	if len(headline.Unknown) > 0 {
		worse = append(worse, "unknown for "+Names(headline.Unknown))
	}

	rest := headline.Saved.At
	if saved := headline.Saved; len(saved.Databases) > 0 {
		worse = append(worse, Loss(saved.At, now)+" of "+Names(saved.Databases))
		rest = saved.Others
	}

	if len(worse) == 0 {
		return "possible loss " + Loss(rest, now)
	}

	return "possible loss: " + strings.Join(worse, "; ") + "; " + Loss(rest, now) + " of the others"
}

// describeStart says how far back a restore can go, and names the databases that cannot go as far as the others. It
// returns "" if that is unknown, or if no database has log backups.
func describeStart(headline backup.Headline, now time.Time) string {
	from := headline.From
	if from.At.IsZero() {
		return ""
	}

	text := " · restorable from " + firstMoment(from.At, headline.Until, now) + ageSuffix(from.At, now)
	if len(from.Databases) > 0 {
		text += " for " + Names(from.Databases) +
			", from " + firstMoment(from.Others, headline.Until, now) + " for the others"
	}

	return text
}

// firstMoment formats the start of a restorable time. It is rounded up to a whole second, if that is restorable too.
func firstMoment(from, until, now time.Time) string {
	if rounded := RoundUp(from, time.Second); !rounded.After(until) {
		from = rounded
	}

	return humanize.ExactIn(from, now.Location())
}

// Exceptions returns a line for each kind of database for which the headline does not hold.
func Exceptions(state status.Backups, now time.Time) []string {
	headline := state.Headline(now)

	var lines []string

	switch {
	case state.Message == "":
	case headline.Saved.At.IsZero(): // The headline has the message.
		return nil
	default:
		lines = []string{"not confirmed: " + state.Message}
	}

	return append(lines, DescribeLimits(state.Restorable, headline.Younger)...)
}

// DescribeLimits returns a line for each reason why some of the databases cannot be restored to every moment.
func DescribeLimits(databases, younger []backup.Restorable) []string {
	var exceptions []string
	byException := map[string][]backup.Restorable{}

	for _, database := range databases {
		exception := DescribeLimit(database)
		if exception == "" && slices.Contains(younger, database) {
			exception = "younger, restorable since the first backup"
		}

		if exception != "" && byException[exception] == nil {
			exceptions = append(exceptions, exception)
		}

		byException[exception] = append(byException[exception], database)
	}

	for i, exception := range exceptions {
		exceptions[i] = exception + ": " + Names(byException[exception])
	}

	return exceptions
}

// DescribeLimit says why a database cannot be restored to every moment until now, or returns "".
func DescribeLimit(database backup.Restorable) string {
	switch database.Limit {
	case backup.LimitExcluded:
		return "excluded from backups"
	case backup.LimitCopy:
		return "copy without backups"
	case backup.LimitNoFullBackup:
		return "no full backup in the store"
	case backup.LimitNoCertificate:
		return "backups need a certificate that is missing or not saved"
	case backup.LimitUnread:
		return cmp.Or(database.State, "not checked yet") + ", backups unknown"
	case backup.LimitBesideGroup:
		return "a restore by name takes the group's database instead"
	case backup.LimitNoLogBackups:
		return "no log backups, restorable only to full and differential backups"
	}

	if database.State != "" {
		return database.State + ", restorable only up to the last backup"
	}

	return ""
}

// RestorableRow returns the cells that describe one database: its name, its possible loss, and its restorable time.
func RestorableRow(database backup.Restorable, state status.Backups, now time.Time) []string {
	loss := "all"
	if !database.SavedUntil.IsZero() {
		loss = Loss(database.SavedUntil, state.Now(now))
	} else if database.Limit == backup.LimitUnread || database.IsLeftOut() {
		loss = "?"
	}

	var times string

	switch window := (backup.Window{From: database.From, Until: database.Until, LiveLog: database.LiveLog}); {
	case database.Until.IsZero():
	case database.From.IsZero(), database.Limit == backup.LimitNoLogBackups:
		times = "to " + humanize.ExactIn(database.Until, now.Location())
	default:
		times = WindowText(window, now.Location())
	}

	return []string{Names([]backup.Restorable{database}), loss, JoinClauses(times, DescribeLimit(database))}
}

// ShortLoss returns the possible loss of a server for a cell of a table, such as "4m12s" or "no backups".
func ShortLoss(state status.Backups, now time.Time) string {
	headline := state.Headline(now)
	excluded := slices.DeleteFunc(headline.LeftOut, func(r backup.Restorable) bool {
		return r.Limit != backup.LimitExcluded
	})

	switch {
	case state.IsExternal:
		return "external"
	case state.Mode != v1alpha1.BackupManaged:
		return "no backups"
	case len(headline.Unsaved) > 0:
		return "all of " + humanize.Count(len(headline.Unsaved), "database")
	case !headline.Saved.At.IsZero():
	case state.Message != "", len(headline.Unknown) > 0:
		return "?"
	case len(excluded) > 0:
		return "no backups"
	default:
		return "-"
	}

	text := Loss(headline.Saved.At, state.Now(now))

	// A database without log backups, or an OFFLINE one, would hide the others for good.
	if worst := headline.Saved.Databases; len(worst) > 0 && DescribeLimit(worst[0]) != "" {
		text += ", others " + Loss(headline.Saved.Others, state.Now(now))
	}

	if len(headline.Unknown) > 0 {
		text += fmt.Sprintf(", %d unknown", len(headline.Unknown))
	}

	if len(excluded) > 0 {
		text += fmt.Sprintf(", %d excluded", len(excluded))
	}

	return text
}

// Loss formats the time whose commits the store may lack. It is rounded up, so that it is never too small.
func Loss(savedUntil, now time.Time) string { return humanize.AtMost(now.Sub(savedUntil)) }

// Names names the first of some databases, and counts the others.
func Names(databases []backup.Restorable) string {
	var names []string
	for _, database := range databases {
		// A comma in a name would make two of it.
		if name := database.Label(); strings.Contains(name, ",") {
			names = append(names, strconv.Quote(name))
		} else {
			names = append(names, Printable(name))
		}
	}

	slices.SortFunc(names, strings.Compare)

	return humanize.Some(names, maxNames)
}

// MomentAgo formats a moment with its age: "2026-12-17T14:02:31Z (41s ago)".
func MomentAgo(at, now time.Time) string {
	return humanize.Stamp(at, now.Location()) + ageSuffix(at, now)
}

func ageSuffix(at, now time.Time) string { return " (" + humanize.Age(now.Sub(at)) + " ago)" }
