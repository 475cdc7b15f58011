package backup

import (
	"fmt"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/topics/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// barWidth is the width of a time line, which is that of the longest usual line below it.
const barWidth = 64

// maxUnusable is how many unusable objects of an archive are named.
const maxUnusable = 5

// formatText returns the text output of `backup list`, which has a time line for each user database of each archive.
// Times are in the zone of now. terminalWidth is 0 if the output is not a terminal.
func (l listing) formatText(now time.Time, terminalWidth int) string {
	var out strings.Builder

	timelineWidth := barWidth
	if terminalWidth > 0 {
		timelineWidth = max(min(timelineWidth, terminalWidth-4), 10)
	}

	fmt.Fprintf(&out, "Store %s · times in %s\n", l.Store, humanize.Zone(now))

	for _, listed := range l.Archives {
		listed.writeText(&out, now, timelineWidth, l.isOfOneDatabase, l.isUnfolded)
	}

	if l.hasDatabases() {
		out.WriteString("\n█ restorable   ░ has a hole   | single backup   · no backup\n")
	}

	return out.String()
}

// writeText writes an archive's title, databases, named backups and unusable objects. The system databases are only
// summed up, unless the user has asked for one database.
func (a listedArchive) writeText(
	out *strings.Builder, now time.Time, timelineWidth int, isOfOneDatabase, isUnfolded bool,
) {
	title := "Archive " + backups.Printable(a.Archive)
	if a.Name != "" {
		title += " of " + backups.Printable(a.Namespace+"/"+a.Name)
	}

	withTimeline, summedUp := splitSystemDatabases(a.Databases)
	if isOfOneDatabase {
		withTimeline = a.Databases
		summedUp = nil
	}

	count := humanize.Count(len(distinctNames(withTimeline)), "database")
	if len(summedUp) > 0 {
		count = humanize.Count(len(distinctNames(withTimeline)), "user database") + " and the system databases"
	}

	bytes := int64(0)
	for _, database := range a.Databases {
		bytes += database.Bytes
	}

	switch {
	case a.Error != "":
		fmt.Fprintf(out, "\n%s cannot be read: %s\n", title, a.Error)
	case len(a.Databases) == 0:
		fmt.Fprintf(out, "\n%s has no backups\n", title)
	default:
		fmt.Fprintf(out, "\n%s · %s · %s\n", title, count, humanize.Size(bytes))
	}

	writeTimelines(out, withTimeline, now, timelineWidth, isUnfolded || isOfOneDatabase)

	for _, line := range backups.DescribeLimits(a.absent, nil) {
		fmt.Fprintf(out, "  ! %s\n", line)
	}

	writeSystemDatabases(out, summedUp, now.Location())

	writeNamedBackups(out, a.Named, now.Location(), isOfOneDatabase)

	for _, text := range a.Unusable[:min(len(a.Unusable), maxUnusable)] {
		fmt.Fprintf(out, "  ! %s\n", backups.Printable(text))
	}

	if more := len(a.Unusable) - maxUnusable; more > 0 {
		fmt.Fprintf(out, "  ! and %d more; -o json lists them\n", more)
	}
}

// writeTimelines writes a scale, and below it the time line of each database. All begin at the oldest window.
// In a long list, databases that are alike share one.
func writeTimelines(out *strings.Builder, databases []listedDatabase, now time.Time, width int, isUnfolded bool) {
	if len(databases) == 0 {
		return
	}

	start := now
	for _, database := range databases {
		for _, window := range database.shown.Windows {
			if !window.Abandoned && window.From.Before(start) {
				start = window.From
			}
		}
	}

	startLabel := humanize.Stamp(start, now.Location())
	fmt.Fprintf(out, "    %s%*s\n", startLabel, max(width-len(startLabel), 4), "now")

	groups := backups.Fold(databases, func(a, b listedDatabase) bool {
		return !isUnfolded && backups.AreAlike(a.shown, b.shown, now)
	})
	for _, alike := range groups {
		writeTimeline(out, alike, start, now, width)
	}

	if len(groups) < len(databases) {
		out.WriteString("  Databases that are alike share a time line; -v shows each.\n")
	}
}

// writeTimeline writes the time line of some databases from start to now, and below it the times that can be restored.
func writeTimeline(out *strings.Builder, alike []listedDatabase, start, now time.Time, width int) {
	var each []backups.Shown

	slowest := alike[0].RestoreSeconds

	for _, database := range alike {
		each = append(each, database.shown)
		if ptr.Deref(database.RestoreSeconds, 0) > ptr.Deref(slowest, 0) {
			slowest = database.RestoreSeconds
		}
	}

	shown := backups.Merge(each)
	fmt.Fprintf(out, "  %s\n    %s\n",
		formatTitle(backups.NamesOf(each), shown, now), backups.Bar(shown.Windows, shown.LastLog, start, now, width))

	if !shown.ListedFrom.IsZero() {
		fmt.Fprintf(out, "    %s\n", backups.DescribeUnlisted(shown.ListedFrom, now.Location()))
	}

	lines := shown.Lines(now)
	if saved := shown.Live.SavedUntil; !saved.IsZero() {
		lines = append(lines, "possible loss "+backups.Loss(saved, now))
	}

	if limit := backups.DescribeLimit(shown.Live); limit != "" && shown.Live.Limit != backup.LimitUnread {
		lines = append(lines, limit)
	} else if shown.Live.State != "" {
		lines = append(lines, shown.Live.State)
	}

	for _, line := range append(lines, backups.RestoreTime(slowest)) {
		fmt.Fprintf(out, "    %s\n", line)
	}
}

// writeNamedBackup writes the lines of `backup list` about one named backup.
func writeNamedBackup(out *strings.Builder, named backup.Named, zone *time.Location) {
	fmt.Fprintf(out, "  Named backup %s\n", backups.Printable(named.Name))

	if len(named.Databases) > 0 {
		fmt.Fprintf(out, "    taken %s · kept until %s · %s\n    %s\n",
			humanize.Stamp(named.Taken, zone), humanize.Stamp(named.KeepUntil, zone),
			humanize.Size(named.Bytes), backups.Printable(serverplan.ListNames(named.Databases)))
	}

	if named.Problem != "" {
		fmt.Fprintf(out, "    ! %s\n", backups.Printable(named.Problem))
	}
}

// formatTitle returns the line above a database's time line, with its name, size and last full backup.
func formatTitle(names string, d backups.Shown, now time.Time) string {
	title := names
	if d.Replica != "" {
		title += " (on " + backups.Printable(d.Replica) + ")"
	}

	title += " · " + humanize.Size(d.Bytes) + " in the store"
	if !d.LastFull.IsZero() {
		title += fmt.Sprintf(" · last full %s (%s of data)",
			humanize.Stamp(d.LastFull, now.Location()), humanize.Size(d.RawBytes))
	}

	return title
}
