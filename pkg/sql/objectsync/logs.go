package objectsync

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

const (
	// minReportedLogPercent is the percentage of the volume from which a log without a backup is named. Between backups each log
	// waits for the next one.
	minReportedLogPercent = 10
	// logPercentStep: percentages are rounded, so that a log that grows does not change the status all the time.
	logPercentStep = 10
	// maxReportedLogs bounds the names.
	maxReportedLogs = 20
)

// UnsavedLogs gives the logs that fill much of a volume. Sizes are in bytes, by database.
func UnsavedLogs(names []string, sizes []int64, volume int64) []ag.UnsavedLog {
	var out []ag.UnsavedLog
	for i, name := range names {
		if volume <= 0 || len(out) == maxReportedLogs {
			break
		}

		if percent := min(sizes[i]/max(volume/100, 1), 100); percent >= minReportedLogPercent {
			out = append(out, ag.UnsavedLog{Database: name, Percent: int(percent / logPercentStep * logPercentStep)})
		}
	}

	return out
}
