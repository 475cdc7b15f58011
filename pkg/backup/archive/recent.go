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

// chooseHorizon returns from when on one of so many families is listed, or zero for all of it. It estimates the number of
// older logs from the first page. A family with several names is listed whole, so that each name shows.
func (r *reader) chooseHorizon(ctx context.Context, family []folderData, families int) (time.Time, error) {
	data := family[0].dataBackups
	if len(family) > 1 || len(data) == 0 {
		return time.Time{}, nil
	}

	since := data[len(data)-1].endTime().Add(-recentDays * day)
	if data[0].endTime().After(since) {
		return time.Time{}, nil
	}

	var ends []time.Time
	for e, err := range r.listEntries(ctx, family[0].name, chain.Log, "") {
		if err != nil || e.endTime().After(since) {
			return time.Time{}, err
		}

		ends = append(ends, e.endTime())
		if len(ends) == keysPerPage {
			if pages := since.Sub(ends[0]).Seconds() / e.endTime().Sub(
				ends[0],
			).Seconds(); pages*keysPerPage*float64(families) > maxOlderLogs {
				return since, nil
			}

			break
		}
	}

	return time.Time{}, nil
}

// readOutlineFrom is a checked outline that is right about the moments from a horizon on. It begins a day earlier, because
// what a forced failover has lost shows only against the backups before it.
func (r *reader) readOutlineFrom(ctx context.Context, family []folderData, horizon time.Time) (*outline, error) {
	s := scope{mergeLogs: true, checkFiles: true}
	if !horizon.IsZero() {
		s.since = logsNeededFrom(family[0].dataBackups, horizon.Add(-day))
	}

	return r.readOutline(ctx, family, s)
}

// windowsFrom returns those of a database, without the time before a horizon.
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
