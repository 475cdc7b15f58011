package archive

import (
	"context"
	"time"

	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup"
	"github.com/kubectl-mssql/kubectl-mssql/pkg/backup/chain"
)

const (
	// recentDays covers all that the default retention keeps.
	recentDays = 40
	// maxOlderLogs is how many earlier logs an archive can have and still be listed whole. They cost 500 requests.
	maxOlderLogs = 250_000
)

// chooseListingStart returns the time from which to list a database's backups, or zero to list them all. Listing a very
// large archive takes too many requests, so only its recent weeks are listed. A database that has had several names is
// always listed whole, so that each name shows.
func (r *reader) chooseListingStart(ctx context.Context, family []listedFolder, familyCount int) (time.Time, error) {
	dataBackups := family[0].dataBackups
	if len(family) > 1 || len(dataBackups) == 0 {
		return time.Time{}, nil
	}

	recentStart := dataBackups[len(dataBackups)-1].endTime().Add(-recentDays * day)
	if dataBackups[0].endTime().After(recentStart) {
		return time.Time{}, nil
	}

	// Estimate the number of older log backups in the whole archive from the first page of this database.
	var ends []time.Time
	for log, err := range r.listSets(ctx, family[0].name, chain.Log, "") {
		if err != nil || log.endTime().After(recentStart) {
			return time.Time{}, err
		}

		ends = append(ends, log.endTime())
		if len(ends) < keysPerPage {
			continue
		}

		timePerPage := log.endTime().Sub(ends[0])

		olderPages := recentStart.Sub(ends[0]).Seconds() / timePerPage.Seconds()
		if olderPages*keysPerPage*float64(familyCount) > maxOlderLogs {
			return recentStart, nil
		}

		break
	}

	return time.Time{}, nil
}

// readOutlineFrom returns a database's backup history from a time on, without the sets whose files are missing. The
// zero time means the whole history. The listing begins a day earlier, because what a forced failover has lost shows
// only against the backups before that failover.
func (r *reader) readOutlineFrom(ctx context.Context, family []listedFolder, from time.Time) (*outline, error) {
	within := scope{mergeLogs: true, checkFiles: true}
	if !from.IsZero() {
		within.since = logsNeededFrom(family[0].dataBackups, from.Add(-day))
	}

	return r.readOutline(ctx, family, within)
}

// windowsFrom returns the spans of time to which a database can be restored. It cuts off all that lies before the given
// time.
func (o *outline) windowsFrom(database string, from time.Time) []backup.Window {
	windows := []backup.Window{}
	for _, window := range chain.Windows(o.chainArchive(), database) {
		window.From = laterOf(window.From, from)
		if !window.Until.Before(from) {
			windows = append(windows, backup.Window{
				From:      window.From,
				Until:     window.Until,
				Abandoned: window.Abandoned,
			})
		}
	}

	return windows
}
