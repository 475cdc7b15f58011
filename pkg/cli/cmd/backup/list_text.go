package backup

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// barWidth is the width of a time line, which is that of the longest usual line below it.
const barWidth = 64

// maxUnusable is how many unusable objects of an archive are named.
const maxUnusable = 5

// formatText returns each archive with a time line for each database, in the zone of now. width is that
// of the terminal, or 0.
func (l listing) formatText(now time.Time, width int) string {
	var out strings.Builder

	timelineWidth := barWidth
	if width > 0 {
		timelineWidth = max(min(timelineWidth, width-4), 10)
	}

	fmt.Fprintf(&out, "Store %s · times in %s\n", l.Store, humanize.Zone(now))

	for _, a := range l.Archives {
		a.writeText(&out, now, timelineWidth)
	}

	if l.hasDatabases() {
		out.WriteString("\n█ restorable   ░ has a hole   | single backup   · no backup\n")
	}

	return out.String()
}

// writeText writes an archive's title, databases, named backups and unusable objects.
func (a listedArchive) writeText(out *strings.Builder, now time.Time, timelineWidth int) {
	title := "Archive " + backups.Printable(a.Archive)
	if a.Name != "" {
		title += " of " + backups.Printable(a.Namespace+"/"+a.Name)
	}

	// All time lines of an archive begin at its oldest window.
	start := now
	bytes := int64(0)
	for _, d := range a.Databases {
		bytes += d.Bytes
		if len(d.Windows) > 0 && d.Windows[0].From.Before(start) {
			start = d.Windows[0].From
		}
	}

	switch {
	case a.Error != "":
		fmt.Fprintf(out, "\n%s cannot be read: %s\n", title, a.Error)
	case len(a.Databases) == 0:
		fmt.Fprintf(out, "\n%s has no backups\n", title)
	default:
		fmt.Fprintf(out, "\n%s · %s · %s\n", title, humanize.Count(len(a.Databases), "database"), humanize.Size(bytes))
		first := humanize.Stamp(start, now.Location())
		fmt.Fprintf(out, "    %s%*s\n", first, max(timelineWidth-len(first), 4), "now")
	}

	for _, database := range a.Databases {
		database.writeText(out, start, now, timelineWidth)
	}

	for _, named := range a.Named {
		writeNamedBackup(out, named, now.Location())
	}

	for _, text := range a.Unusable[:min(len(a.Unusable), maxUnusable)] {
		fmt.Fprintf(out, "  ! %s\n", backups.Printable(text))
	}

	if more := len(a.Unusable) - maxUnusable; more > 0 {
		fmt.Fprintf(out, "  ! and %d more; -o json lists them\n", more)
	}
}

// writeText writes a database's time line from start to now, and below it the times that can be restored.
func (d listedDatabase) writeText(out *strings.Builder, start, now time.Time, width int) {
	fmt.Fprintf(out, "  %s\n    %s\n", d.formatTitle(now), backups.Bar(d.allWindows, d.lastLog, start, now, width))

	if d.ListedFrom != nil {
		fmt.Fprintf(out, "    %s\n", backups.DescribeUnlisted(*d.ListedFrom, now.Location()))
	}

	lines := append(backups.WindowLines(d.allWindows, d.lastLog, now), backups.RestoreTime(d.RestoreSeconds))
	for _, line := range lines {
		fmt.Fprintf(out, "    %s\n", line)
	}
}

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

func (d listedDatabase) formatTitle(now time.Time) string {
	title := backups.Printable(d.Name)
	if d.Replica != "" {
		title += " (on " + backups.Printable(d.Replica) + ")"
	}

	title += " · " + humanize.Size(d.Bytes) + " in the store"
	if d.LastFull != nil {
		title += fmt.Sprintf(" · last full %s (%s of data)",
			humanize.Stamp(*d.LastFull, now.Location()), humanize.Size(d.RawBytes))
	}

	return title
}
