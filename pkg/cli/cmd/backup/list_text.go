package backup

import (
	"fmt"
	"strings"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/serverplan"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/cli/backups"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/util/humanize"
)

// barWidth is the width of a time line, which is that of the longest usual line below it.
const barWidth = 64

// maxUnusable is how many unusable objects of an archive are named.
const maxUnusable = 5

// formatText prints each archive with a time line for each database, in the zone of now. width is that of
// the terminal, or 0.
func (l listing) formatText(now time.Time, width int) string {
	var b strings.Builder

	bar := barWidth
	if width > 0 {
		bar = max(min(bar, width-4), 10)
	}

	fmt.Fprintf(&b, "Store %s · times in %s\n", l.Store, humanize.Zone(now))

	for _, a := range l.Archives {
		a.writeText(&b, now, bar)
	}

	if l.hasDatabases() {
		b.WriteString("\n█ restorable   ░ has a hole   | single backup   · no backup\n")
	}

	return b.String()
}

func (a listedArchive) writeText(b *strings.Builder, now time.Time, bar int) {
	title := "Archive " + backups.Printable(a.Archive)
	if a.Name != "" {
		title += " of " + backups.Printable(a.Namespace+"/"+a.Name)
	}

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
		fmt.Fprintf(b, "\n%s cannot be read: %s\n", title, a.Error)
	case len(a.Databases) == 0:
		fmt.Fprintf(b, "\n%s has no backups\n", title)
	default:
		fmt.Fprintf(b, "\n%s · %s · %s\n", title, humanize.Count(len(a.Databases), "database"), humanize.Size(bytes))
		first := humanize.Stamp(start, now.Location())
		fmt.Fprintf(b, "    %s%*s\n", first, max(bar-len(first), 4), "now")
	}

	for _, d := range a.Databases {
		fmt.Fprintf(b, "  %s\n    %s\n", d.formatTitle(now), backups.Bar(d.allWindows, d.lastLog, start, now, bar))

		if d.ListedFrom != nil {
			fmt.Fprintf(b, "    %s\n", backups.Unlisted(*d.ListedFrom, now.Location()))
		}

		for _, line := range append(
			backups.WindowLines(d.allWindows, d.lastLog, now), backups.RestoreTime(d.RestoreSeconds),
		) {
			fmt.Fprintf(b, "    %s\n", line)
		}
	}

	for _, n := range a.Named {
		fmt.Fprintf(b, "  Named backup %s\n", backups.Printable(n.Name))

		if len(n.Databases) > 0 {
			fmt.Fprintf(b, "    taken %s · kept until %s · %s\n    %s\n",
				humanize.Stamp(n.Taken, now.Location()), humanize.Stamp(n.KeepUntil, now.Location()),
				humanize.Size(n.Bytes), backups.Printable(serverplan.Some(n.Databases)))
		}

		if n.Problem != "" {
			fmt.Fprintf(b, "    ! %s\n", backups.Printable(n.Problem))
		}
	}

	for _, text := range a.Unusable[:min(len(a.Unusable), maxUnusable)] {
		fmt.Fprintf(b, "  ! %s\n", backups.Printable(text))
	}

	if more := len(a.Unusable) - maxUnusable; more > 0 {
		fmt.Fprintf(b, "  ! and %d more; -o json lists them\n", more)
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
