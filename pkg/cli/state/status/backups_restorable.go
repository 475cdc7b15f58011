package status

import (
	"math"
	"slices"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/managerapi"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// Headline sums up what can be restored, and what would be lost.
func (b Backups) Headline(now time.Time) backup.Headline {
	return backup.NewHeadline(b.Restorable, b.Now(now))
}

// Now returns the time against which to measure a loss. A local clock that is behind the servers' would hide some.
func (b Backups) Now(local time.Time) time.Time {
	if b.serverNow.After(local) {
		return b.serverNow
	}

	return local
}

// mergeRestorable adds the databases that one instance manager backs up. summary is the part of its report that counts.
func (b *Backups) mergeRestorable(replica string, report managerapi.Report, summary *backup.Summary, isPrimary bool) {
	b.serverNow = b.Now(report.Now)

	for _, database := range report.Restorable {
		// A former primary can still report the group's databases.
		if isPrimary || database.Replica != "" {
			b.Restorable = append(b.Restorable, database)
		}
	}

	if len(report.Restorable) == 0 && summary.Known && summary.Databases > 0 {
		b.Restorable = append(b.Restorable, restorableOfRelease080(replica, summary))
	}
}

// restorableOfRelease080 stands for all databases of a pod that reports only their common time.
func restorableOfRelease080(replica string, summary *backup.Summary) backup.Restorable {
	all := backup.Restorable{Database: "the databases of " + replica}

	switch {
	case summary.Waiting > 0:
		all.Limit = backup.LimitNoFullBackup
	case summary.Until.IsZero():
		all.Limit = backup.LimitUnread
	case summary.From.After(summary.Until):
		all.Until, all.SavedUntil = summary.Until, summary.Until
	default:
		all.From, all.Until, all.SavedUntil = summary.From, summary.Until, summary.Until
	}

	return all
}

// setHeadline fills in the members of the document that sum up the databases.
func (b *Backups) setHeadline(primaryReport managerapi.Report, now time.Time) {
	// Without the primary's databases, those of the other replicas would pass for all.
	if b.Message != "" && len(primaryReport.Restorable) == 0 {
		b.Restorable = []backup.Restorable{}
	}

	headline := b.Headline(now)
	if from, until := headline.CommonSpan(); b.Message == "" {
		b.From, b.Until = humanize.Instant(from), humanize.Instant(until)
	}

	if len(headline.Unsaved)+len(headline.Unknown) == 0 && !headline.Saved.At.IsZero() {
		b.PossibleLossSeconds = new(int64(math.Ceil(b.Now(now).Sub(headline.Saved.At).Seconds())))
	}
}

// withoutTimes returns a copy without the times, which change with every backup.
func withoutTimes(databases []backup.Restorable) []backup.Restorable {
	databases = slices.Clone(databases)
	for i, database := range databases {
		databases[i] = backup.Restorable{Database: database.Label(), Limit: database.Limit, State: database.State}
	}

	return databases
}
