package objectsync

import "github.com/kubectl-mssql/kubectl-mssql/pkg/sql/ag"

const (
	// minReportedLogPercent is the percentage of the volume from which a log without a backup is named. Between backups
	// each log waits for the next one.
	minReportedLogPercent = 10
	// logPercentStep is the step to which percentages are rounded down, so that a log that grows does not
	// change the status all the time.
	logPercentStep = 10
	// maxReportedLogs limits how many logs are reported.
	maxReportedLogs = 20
)

// UnsavedLogs returns the transaction logs that fill much of a volume because they wait for a log backup. sizes[i] is
// the size of the log of the database names[i]. All sizes are in bytes.
func UnsavedLogs(names []string, sizes []int64, volumeSize int64) []ag.UnsavedLog {
	if volumeSize <= 0 {
		return nil
	}

	onePercent := max(volumeSize/100, 1)

	var logs []ag.UnsavedLog
	for i, name := range names {
		if len(logs) == maxReportedLogs {
			break
		}

		if percent := min(sizes[i]/onePercent, 100); percent >= minReportedLogPercent {
			logs = append(logs, ag.UnsavedLog{Database: name, Percent: int(percent / logPercentStep * logPercentStep)})
		}
	}

	return logs
}
