package tsql

import (
	"fmt"
	"strconv"
	"time"
)

// ErrorLog reads one whole error log of SQL Server: 0 is the current one, and 1 the one before. The columns are
// LogDate, ProcessInfo and Text. It needs securityadmin or, from 2022 on, VIEW ANY ERROR LOG (FG 3.10).
func ErrorLog(archive int) string {
	return named("ErrorLog", "EXEC sp_readerrorlog "+strconv.Itoa(max(archive, 0))+", 1;")
}

// LogKind says whose log [LogBetween] reads.
type LogKind int

// The logs of SQL Server and of SQL Server Agent.
const (
	ServerLog LogKind = 1
	AgentLog  LogKind = 2
)

// LogBetween reads the entries of one log file between two readings of the server's local clock, oldest first. A zero
// time sets no limit. The columns are those of [ErrorLog], but the Agent's log has ErrorLevel in the place of
// ProcessInfo. A file that does not exist gives Msg 22004 (FG 3.10).
func LogBetween(kind LogKind, archive int, from, to time.Time) string {
	literal := func(t time.Time) string {
		if t.IsZero() {
			return "NULL"
		}

		return "'" + t.Format("2006-01-02T15:04:05") + "'"
	}

	return named("LogBetween", fmt.Sprintf("DECLARE @from datetime = %s, @to datetime = %s;\n"+
		"EXEC master.dbo.xp_readerrorlog %d, %d, NULL, NULL, @from, @to;", literal(from), literal(to), archive, kind))
}

// UTCOffset reads the server's time as utc, and the minutes by which its local clock is ahead as utc_offset.
func UTCOffset() string {
	return named("UTCOffset", "SELECT GETUTCDATE() AS utc, DATEDIFF(minute, GETUTCDATE(), GETDATE()) AS utc_offset;")
}
