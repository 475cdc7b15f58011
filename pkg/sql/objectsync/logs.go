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

// UnsavedLogs picks the transaction logs that fill so much of the volume that a person should know. The caller passes
// the databases whose logs wait for a log backup; logSizes[i] belongs to databases[i]. All sizes are in bytes.
func UnsavedLogs(databases []string, logSizes []int64, volumeSize int64) []ag.UnsavedLog {
	if volumeSize <= 0 {
		return nil
	}

	onePercent := max(volumeSize/100, 1)

	var logs []ag.UnsavedLog
	for i, database := range databases {
		if len(logs) == maxReportedLogs {
			break
		}

		// The percentage is rounded down, so that a growing log does not change the status all the time.
		if percent := min(logSizes[i]/onePercent, 100); percent >= minReportedLogPercent {
			logs = append(logs, ag.UnsavedLog{
				Database: database,
				Percent:  int(percent / logPercentStep * logPercentStep),
			})
		}
	}

	return logs
}
