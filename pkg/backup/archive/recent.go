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

// chooseHorizon returns the time from which a family is listed, or zero to list all of it. The older part is left out
// only if the archive has too many old log backups, which it estimates from the first page of this family and the
// number of families. A family with several names is listed whole, so that each name shows.
func (r *reader) chooseHorizon(ctx context.Context, family []folderData, familyCount int) (time.Time, error) {
	dataBackups := family[0].dataBackups
	if len(family) > 1 || len(dataBackups) == 0 {
		return time.Time{}, nil
	}

	horizon := dataBackups[len(dataBackups)-1].endTime().Add(-recentDays * day)
	if dataBackups[0].endTime().After(horizon) {
		return time.Time{}, nil
	}

	var ends []time.Time
	for log, err := range r.listEntries(ctx, family[0].name, chain.Log, "") {
		if err != nil || log.endTime().After(horizon) {
			return time.Time{}, err
		}

		ends = append(ends, log.endTime())
		if len(ends) < keysPerPage {
			continue
		}

		timePerPage := log.endTime().Sub(ends[0])

		pagesBeforeHorizon := horizon.Sub(ends[0]).Seconds() / timePerPage.Seconds()
		if pagesBeforeHorizon*keysPerPage*float64(familyCount) > maxOlderLogs {
			return horizon, nil
		}

		break
	}

	return time.Time{}, nil
}

// readOutlineFrom returns an outline with checked files that is right about all moments from a horizon on. It begins a
// day earlier, because what a forced failover has lost shows only against the backups before that failover.
func (r *reader) readOutlineFrom(ctx context.Context, family []folderData, horizon time.Time) (*outline, error) {
	s := scope{mergeLogs: true, checkFiles: true}
	if !horizon.IsZero() {
		s.since = logsNeededFrom(family[0].dataBackups, horizon.Add(-day))
	}

	return r.readOutline(ctx, family, s)
}

// windowsFrom returns the spans of time to which a database can be restored, without the time before a horizon.
func (o *outline) windowsFrom(database string, horizon time.Time) []backup.Window {
	all := []backup.Window{}
	for _, w := range chain.Windows(o.chainArchive(), database) {
		w.From = laterOf(w.From, horizon)
		if !w.Until.Before(horizon) {
			all = append(all, backup.Window{From: w.From, Until: w.Until, Abandoned: w.Abandoned})
		}
	}

	return all
}
